/** Hands an asset to another issuer (X331), and caps its supply (X550). Only the modules venue and settlement find this in their
 *  context, as `issuers`. */

import { assert } from "../../types/assert.ts";
import type { AccountId } from "../../types/ids.ts";
import { isKeylessAccountId } from "../../types/modules/table_layout.ts";
import { AMOUNT_WORDS, readAmount, writeAmount } from "../bank/amounts.ts";
import { accountKey } from "../genesis_state.ts";
import type { LedgerState } from "../ledger_state.ts";
import { ACCOUNT, ACCOUNT_FLAG_CAPPED, ACCOUNT_FLAG_ISSUER } from "../tables/record_layout.ts";
import { recordOffset } from "../tables/record_table.ts";
import type { DeclaredModules } from "./callbacks.ts";
import type { Frame } from "./frame.ts";

interface IssuerChange {
  readonly asset: number;
  readonly issuer: AccountId;
}

export interface IssuerAccess {
  /** Undefined if the asset is not registered. `isFounder`: the genesis names this account as an issuer. */
  issuerOf(asset: number): { readonly issuer: AccountId; readonly isFounder: boolean } | undefined;
  replace(change: IssuerChange): "ok" | "issuerFixed" | "badIssuer";
  /** Whether a cap would hold: the issuer must be able to pay fees, and a pending transfer is posted without a check. */
  canCap(asset: number): boolean;
  /** While the supply is capped, each payment by the issuer in the asset fails for lack of funds. The asset must be registered. */
  setCapped(asset: number, cap: { readonly isCapped: boolean }): void;
}

/** The callbacks `issuerListener` of a declared module. They run as part of the operation that has replaced the issuer. */
export interface IssuerListener {
  afterReplace(asset: number): void;
}

type Runtime = Pick<DeclaredModules, "calleeOf"> & { readonly frame: Frame };

const REPLACE_WORK = 8;

export const issuerAccessOf = (state: LedgerState, runtime: Runtime): IssuerAccess => ({
  issuerOf(asset) {
    runtime.frame.spend(1);
    if (!state.assets.has(asset)) return undefined;
    const { issuer } = state.assets.describe(asset);
    return { issuer, isFounder: state.options.genesis.assets.some((each) => each.issuer === issuer) };
  },
  replace(change) {
    runtime.frame.spendToWrite(REPLACE_WORK);
    let outcome: ReturnType<IssuerAccess["replace"]>;
    try {
      outcome = replaceIssuer(state, change);
    } catch (error) {
      return runtime.frame.halt(error);
    }
    const listener = outcome === "ok" ? runtime.calleeOf<IssuerListener>("issuerListener") : undefined;
    listener?.run(() => listener.callbacks.afterReplace(change.asset));
    return outcome;
  },
  canCap(asset) {
    runtime.frame.spend(1);
    const slot = issuerSlotOf(state, asset);
    const pending = readAmount(state.accounts.table.words(slot), recordOffset(slot) + ACCOUNT.debitsPending);
    return pending === 0n && asset !== state.options.genesis.parameters.feeAsset;
  },
  setCapped(asset, cap) {
    runtime.frame.spendToWrite(1);
    setCapped(state, issuerSlotOf(state, asset), cap);
  },
});

const issuerSlotOf = ({ accounts, assets }: LedgerState, asset: number): number =>
  accounts.find(accountKey(assets.describe(asset).issuer, asset));

function setCapped({ accounts }: LedgerState, slot: number, { isCapped }: { readonly isCapped: boolean }): void {
  const flags = accounts.table.word(slot, ACCOUNT.flags) & ~ACCOUNT_FLAG_CAPPED;
  accounts.setWord(slot, ACCOUNT.flags, isCapped ? flags | ACCOUNT_FLAG_CAPPED : flags);
}

function replaceIssuer(state: LedgerState, { asset, issuer }: IssuerChange): ReturnType<IssuerAccess["replace"]> {
  const { accounts, assets, changes } = state;
  if (!assets.has(asset)) return "badIssuer";
  const present = assets.describe(asset).issuer;
  if (isKeylessAccountId(present)) return "issuerFixed";
  const key = accountKey(issuer, asset);
  const from = accounts.find(accountKey(present, asset));
  const to = accounts.find(key);
  if (to === 0 || to === from || isKeylessAccountId(issuer)) return "badIssuer";

  // Pending transfers stay covered. If they were a reason to refuse, a thief could keep the asset by always having one.
  const totalOf = (slot: number, field: number): bigint => readAmount(accounts.table.words(slot), recordOffset(slot) + field);
  const pending = totalOf(from, ACCOUNT.debitsPending);
  const owed = totalOf(from, ACCOUNT.debitsPosted) + pending - totalOf(from, ACCOUNT.creditsPosted);
  const redeemed = totalOf(to, ACCOUNT.creditsPosted) - totalOf(to, ACCOUNT.debitsPosted);
  const debt = new Uint32Array(AMOUNT_WORDS);
  writeAmount(debt, 0, owed);
  const overflows = !accounts.canDebit(to, debt, 0) || !accounts.canCredit(from, debt, 0);
  if (overflows && !changes.issuerTotalsRestart) return "badIssuer";
  for (const slot of [from, to]) accounts.setWord(slot, ACCOUNT.flags, accounts.table.word(slot, ACCOUNT.flags) ^ ACCOUNT_FLAG_ISSUER);
  if ((accounts.table.word(from, ACCOUNT.flags) & ACCOUNT_FLAG_CAPPED) !== 0)
    for (const slot of [from, to]) setCapped(state, slot, { isCapped: slot === to });

  // A thief can run the totals up to their limit, but the balances always fit. So the totals restart from those (X331).
  if (overflows) for (const slot of [from, to]) setPosted(state, slot, 0n);
  const isExact = accounts.move(to, from, debt, 0);
  assert(isExact, "L7: an amount in range does not carry");
  if (overflows) {
    setPosted(state, from, pending);
    setPosted(state, to, redeemed - owed);
  }

  // The issuer's account names whoever paid the asset's deposit (L23).
  const depositor = accounts.depositorOf(from);
  accounts.setWord(from, ACCOUNT.depositor, accounts.depositorOf(to));
  accounts.setWord(to, ACCOUNT.depositor, depositor);
  assets.setIssuer(asset, key, to);
  return "ok";
}

/** Writes the smallest posted totals with credits − debits = `balance`. */
function setPosted({ accounts }: LedgerState, slot: number, balance: bigint): void {
  const words = new Uint32Array(AMOUNT_WORDS);
  const write = (field: number, total: bigint): void => {
    writeAmount(words, 0, total > 0n ? total : 0n);
    for (const [at, word] of words.entries()) accounts.setWord(slot, field + at, word);
  };
  write(ACCOUNT.creditsPosted, balance);
  write(ACCOUNT.debitsPosted, -balance);
}
