/** E16: the genesis and the inherited state of a chain that continues a halted one. `inherited_state.ts` starts a ledger from them. */

import type { Application, ExecutableBlock } from "../types/application.ts";
import type { Genesis } from "../types/genesis.ts";
import { Epoch } from "../types/ids.ts";
import type { Inheritance } from "./modules/hooks.ts";

export interface HaltedChain {
  readonly genesis: Genesis;
  /** Its last final block, which the ledger has executed. */
  readonly last: Pick<ExecutableBlock, "timeMs" | "rules">;
}

/** The new genesis keeps the name and the validators of the old one. */
export function successorOfLedger(ledger: Application, { genesis: old, last }: HaltedChain): { genesis: Genesis; state: Inheritance } {
  const candidates = ledger.query("candidates");
  const members = candidates.activation?.parameters;
  const state = { ...ledger.snapshot(), candidates: members === undefined ? undefined : candidates.encode() };
  const genesis = {
    ...old,
    // E41: a new chain begins with epoch rules 2.
    ...(members === undefined ? {} : { members: { ...members, epochRules2FromHeight: 1 } }),
    timeMs: last.timeMs,
    epoch: Epoch.ZERO,
    balances: [],
    origin: { chainId: ledger.chainId, height: state.height, stateRoot: state.root },
    parameters: { ...old.parameters, rules: last.rules, builderBondMin: ledger.query("bidderBondMin") },
    listings: undefined,
    // UP8: the state carries its modules, which may be later versions than the old genesis names.
    plan: undefined,
  };
  return { genesis, state };
}
