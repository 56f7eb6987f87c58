/** E16: the state at height 0 of a chain that continues a halted one. Every record is kept. The chain id, the history and the heights change,
 *  because the new chain counts from 0, and each module adapts its own records. */

import { assert } from "../types/assert.ts";
import { applyGenesis, openFeeAssetAccounts } from "./genesis_state.ts";
import { LedgerState, type StateOptions } from "./ledger_state.ts";
import { type Inheritance, WrongInheritance } from "./modules/hooks.ts";
import { restoreState } from "./snapshot.ts";
import { idWords, META } from "./tables/record_layout.ts";

/** The state at height 0 of any chain. `read` is needed where genesis has an origin. Throws WrongInheritance. */
export function firstStateOf(options: StateOptions, read: (() => Inheritance) | undefined): LedgerState {
  const { genesis, modules } = options;
  if (genesis.origin === undefined) {
    const fresh = new LedgerState(options);
    applyGenesis(fresh, genesis, modules);
    return fresh;
  }
  assert(read !== undefined, "E16: a genesis with an origin comes with its state");
  const { chainId, height, stateRoot: root } = genesis.origin;
  const inheritance = read();
  const { manifest, chunks } = inheritance;
  const state = restoreState({ manifest, chunks, height, root }, { ...options, chainId }, 0);
  if (state === undefined) throw new WrongInheritance(`it is not the state with root ${root}`);
  for (const { store } of state.modules) store.inherit?.(inheritance, height);
  state.tree.inherit();
  state.meta.words.set(idWords(options.chainId), META.chainId);
  state.meta.words.fill(0, META.switchMark);
  state.meta.advance(0, genesis.timeMs);
  // X59: the history begins again, with the empty entry of genesis.
  state.history?.load(1, [new Uint8Array(32)]);
  openFeeAssetAccounts(state, state.upgradedGenesis, modules);
  return state;
}
