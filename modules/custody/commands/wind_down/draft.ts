/** Makes the file of a wind-down from a ledger and the contract's log (CU68, CU72). */

import type { Ledger } from "../../../../ledger/ledger.ts";
import { custody } from "../../api.ts";
import { windDownOf } from "../../client/claims.ts";
import { type ContractReader, type EvmProvider, PAGE_MAX, readContract } from "../../client/contract.ts";
import { EvmError } from "../../client/evm_error.ts";
import { logHashesOf } from "../../crypto/hashes.ts";
import { deficitOf } from "../../wire/books.ts";
import type { LogEntry, LogHead } from "../../wire/log.ts";
import { addressOf, type EvmAddress } from "../../wire/terms.ts";
import { computeClaims, type Withdrawn } from "./claims.ts";
import { type ReadLedger, rowsIn } from "./tables.ts";

export interface DraftOptions {
  /** Default: the module's. */
  readonly contract?: EvmAddress | undefined;
  /** The operator has named the ledger's height, so it is used even if it may have false money. */
  readonly isHeightChosen?: boolean | undefined;
  readonly laterWithdrawals?: readonly Withdrawn[] | undefined;
}

/** Throws EvmError. */
export async function draftWindDown(ledger: ReadLedger & Pick<Ledger, "height" | "root">, evm: EvmProvider, options: DraftOptions = {}) {
  const [terms] = rowsIn(ledger, custody, "terms");
  const [applied] = rowsIn(ledger, custody, "log");
  if (terms === undefined || applied === undefined) throw new EvmError("badInput", `The chain has no custody at height ${ledger.height}.`);
  const [controls] = rowsIn(ledger, custody, "controls");
  // A repair makes the logs agree at once, and takes the false money back only later.
  if (controls?.isUnderRepair && deficitOf({ ...applied, ...controls }) > 0n && !options.isHeightChosen) {
    const height = controls.sinceHeight > 0 ? `--height ${controls.sinceHeight - 1}, which is` : "a --height";
    throw new EvmError("badInput", `A repair is under way, so false money would become claims. Give ${height} before the false entry.`);
  }
  const { asset, decimals, evmChainId } = terms;
  const { contract = addressOf(terms.contract), laterWithdrawals = [] } = options;
  const reader = readContract(evm, { evmChainId, contract });
  const summary = await reader.summary();
  if (summary.version === 1 || summary.phase === "moved" || summary.phase === "unopened")
    throw new EvmError("badInput", "This contract cannot wind down. Finish `custody owner move`, and name the successor with --contract.");
  const entries = await entriesBetween(reader, { from: applied, to: summary });
  const unpayable = [contract, addressOf(terms.contract), summary.predecessor ?? contract, summary.token];
  const { leaves, ...losses } = computeClaims(ledger, {
    asset,
    entries,
    laterWithdrawals,
    trustee: summary.owner as EvmAddress,
    unpayable,
  });
  const { count, logHash } = summary;
  const file = windDownOf({ evmChainId, contract, decimals, height: ledger.height, stateRoot: ledger.root, count, logHash }, leaves);
  return { file, summary, ...losses };
}

/** The hashes tie the entries to both ends, so a lying EVM node can only cause a proposal that the contract refuses. */
async function entriesBetween(
  reader: ContractReader,
  { from, to }: Readonly<Record<"from" | "to", LogHead>>,
): Promise<readonly LogEntry[]> {
  const entries: LogEntry[] = [];
  for (let after = from.count; after < to.count; after = from.count + entries.length) {
    const page = await reader.entries({ after, max: Math.min(PAGE_MAX, to.count - after), at: "latest" });
    if (page.entries.length === 0) throw new EvmError("behind", "The EVM node's log became shorter while it was read. Try again.");
    entries.push(...page.entries);
  }
  if ((logHashesOf(from.logHash, entries).at(-1) ?? from.logHash) === to.logHash) return entries;
  const advice = "Check with a second EVM node. If it agrees, give a --height before the first false entry.";
  throw new EvmError("otherLog", `The chain has applied entries that the contract does not have. ${advice}`);
}
