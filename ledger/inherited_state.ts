/** E16: the state at height 0 of a chain that goes on where another one stood still. Every record stays. What changes is what named the old chain: its id, its
 *  members, the history of its markets, and its heights, since the new one counts from 0. */

import { SUBACCOUNT } from "../modules/markets/state/market_layout.ts";
import type { MarketsState } from "../modules/markets/state/markets_state.ts";
import { MemberStore } from "../modules/members/state/member_store.ts";
import type { StateSnapshot } from "../types/application.ts";
import { assert } from "../types/assert.ts";
import type { Genesis } from "../types/genesis.ts";
import { MEMBER_BOND_ACCOUNT } from "../types/transactions/transaction.ts";
import { AMOUNT_WORDS, readInteger, writeAmount, writeInteger } from "./bank/amounts.ts";
import { accountKey, applyGenesis, ensureAccount, openFeeAssetAccounts } from "./genesis_state.ts";
import { LedgerState, type StateOptions } from "./ledger_state.ts";
import { restoreState } from "./snapshot.ts";
import { BUILDER, idWords, META } from "./tables/record_layout.ts";
import { recordOffset } from "./tables/record_table.ts";

/** What the old chain left. */
export interface Inheritance extends Pick<StateSnapshot, "manifest" | "chunks"> {
  /** Their table, encoded, if it had any. */
  readonly members?: Uint8Array | undefined;
}

/** It is not the state that genesis names as its origin. */
export class WrongInheritance extends Error {
  override readonly name = "WrongInheritance";
}

/** Of any chain. `read` is needed where genesis has an origin; throws WrongInheritance. */
export function firstStateOf(genesis: Genesis, options: StateOptions, read: (() => Inheritance) | undefined): LedgerState {
  const { origin, markets } = genesis;
  if (origin === undefined) {
    const fresh = new LedgerState(options);
    applyGenesis(fresh, genesis);
    return fresh;
  }
  assert(read !== undefined, "E16: a genesis with an origin comes with its state");
  const { chainId, height, stateRoot: root } = origin;
  const old = { ...options, chainId, markets: markets && { fromHeight: 0, parameters: markets } };
  const { members, ...pages } = read();
  const state = restoreState({ ...pages, height, root }, old);
  if (state === undefined) throw new WrongInheritance(`it is not the state with root ${root}`);
  returnBonds(state, members, genesis.parameters.feeAsset);
  state.meta.words.set(idWords(options.chainId), META.chainId);
  state.meta.words.fill(0, META.switchMark);
  state.meta.advance(0, genesis.timeMs);
  recountBuilders(state, height);
  if (state.markets !== undefined) recountMarkets(state.markets, height);
  openFeeAssetAccounts(state, genesis);
  return state;
}

/** The old members end with their chain, and no evidence can reach them any more. What finds no room in 128 bits stays. */
function returnBonds(state: LedgerState, encoded: Uint8Array | undefined, feeAsset: number): void {
  const members = new MemberStore(() => state.meta, 0);
  if (members.epochDigest === undefined) return;
  if (encoded === undefined || !members.restore(encoded)) throw new WrongInheritance("its members are not those that the state names");
  const { accounts } = state;
  const payer = accounts.find(accountKey(MEMBER_BOND_ACCOUNT, feeAsset));
  const amount = new Uint32Array(AMOUNT_WORDS);
  for (const { owner, bond, unbonding } of members.all) {
    if (bond + unbonding === 0n) continue;
    const payee = ensureAccount(state, accountKey(owner, feeAsset));
    writeAmount(amount, 0, bond + unbonding);
    if (accounts.canCredit(payee, amount, 0)) accounts.move(payer, payee, amount, 0);
  }
}

/** A box lasts for the heights that were left of it. An unbonding begins anew, and failures are forgotten. */
function recountBuilders({ builders: { table } }: LedgerState, lastHeight: number): void {
  for (let slot = 1; slot < table.count; slot++) {
    const [words, at] = [table.prepare(slot), recordOffset(slot)];
    writeInteger(words, at + BUILDER.unbondingHeight, Math.min(1, readInteger(words, at + BUILDER.unbondingHeight)));
    writeInteger(words, at + BUILDER.boxedUntil, Math.max(0, readInteger(words, at + BUILDER.boxedUntil) - lastHeight));
    words.fill(0, at + BUILDER.failures, at + BUILDER.boxedUntil);
  }
}

/** X26: a silent trader's orders end after the heights that were left. */
function recountMarkets({ subaccounts, history }: MarketsState, lastHeight: number): void {
  for (let slot = 1; slot < subaccounts.table.count; slot++) {
    const height = subaccounts.getInteger(slot, SUBACCOUNT.cancelAfter);
    if (height !== 0) subaccounts.setInteger(slot, SUBACCOUNT.cancelAfter, Math.max(1, height - lastHeight));
  }
  // X59: the empty entry of genesis.
  history.load(1, [new Uint8Array(32)]);
}
