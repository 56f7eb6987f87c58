/** The state of custody: as one node reports it, and proven. */

import type { AmountView } from "../../../../client/modules/amounts.ts";
import { inputError, orThrow } from "../../../../client/modules/errors.ts";
import type { ReadOptions } from "../../../../client/modules/interface.ts";
import { idOf } from "../../../../client/modules/session.ts";
import { toHex } from "../../../../types/bytes.ts";
import { type AccountId, type Height, ZERO_HASH } from "../../../../types/ids.ts";
import { moduleAccountOf } from "../../../../types/modules/table_layout.ts";
import { checkIsOpen } from "../../../client/open_accounts.ts";
import { type CustodyLog, custody, type SignedRecord, type WithdrawalRecord } from "../api.ts";
import { boundsLosses, hasControls, hasJournal, hasVoids } from "../versions.ts";
import { deficitOf, NO_CONTROLS, positivePartOf, smallerOf, uncoveredOf } from "../wire/books.ts";
import type { LogHead } from "../wire/log.ts";
import { addressOf, decodeWitnesses, type EvmAddress, NOBODY, type Witness } from "../wire/terms.ts";
import type { SignedWithdrawal } from "../wire/typed_data.ts";
import { hasPosition } from "../wire/votes.ts";
import { amountOf, type CustodyContext, type CustodyTerms, hashOf, required, stateOf, termsOf, UNREAD, versionOf } from "./context.ts";
import type { WalletChecks } from "./wallet.ts";

type Sum = "deposited" | "paid" | "supply" | "waiting" | "unpaid" | "deficit" | "liabilities" | "owed" | "covered" | "reserve" | "withheld";

/** `liabilities` = `supply` + `waiting` + `unpaid`, which the contract must cover. `deficit` is the part of it that no entry of the log
 *  backs: credits that a repair has undone, and payments without a record, less what the venue has `covered`. Accounts owe `owed`. The
 *  `reserve` is what has been covered or collected beyond the deficit. `withheld` is what deposits have lost to forged payments,
 *  and nobody has reimbursed. */
export interface CustodyStatus extends CustodyTerms, LogHead, Readonly<Record<Sum, AmountView>> {
  readonly height: Height;
  readonly timeMs: number;
  /** `reported` is the highest entry on which the witness has voted in this round. */
  readonly witnesses: readonly (Witness & { readonly reported: number; readonly quote: bigint; readonly quotedAtMs: number })[];
  readonly round: number;
  readonly repairs: number;
  /** How many entries have raised an alarm. The events `alarm` say why. */
  readonly alarms: number;
  /** How many withdrawals are unpaid. */
  readonly openCount: number;
  /** How many more a repair holds. */
  readonly heldCount: number;
  /** No entry is applied unless it is empty. */
  readonly stoppedBy: readonly AccountId[];
  /** No withdrawal can be made meanwhile. */
  readonly isUnderRepair: boolean;
  /** CU123: the chain refuses withdrawals, and wallets refuse deposits. Never before version 3, which goes on with a `deficit`. */
  readonly hasDeficit: boolean;
}

/** An unpaid withdrawal. Its amount is in smallest units. */
export interface OpenWithdrawal extends SignedWithdrawal {
  readonly number: number;
  readonly account: AccountId;
  readonly timeMs: number;
}

export interface WithdrawalSignatures extends OpenWithdrawal {
  readonly round: number;
  /** As the witnesses have posted them. The chain has not checked them. */
  readonly signatures: readonly { readonly witness: AccountId; readonly address: EvmAddress; readonly signature: `0x${string}` }[];
}

/** An unpaid withdrawal that its account has cancelled, or whose void a witness has signed. */
export interface VoidSignatures extends Pick<WithdrawalSignatures, "id" | "number" | "round" | "signatures"> {
  readonly isCancelled: boolean;
}

/** A value of the state after the block `height`. `timeMs` is the time of the certified header that names this state. */
export interface ProvenAt<Value> {
  readonly value: Value;
  readonly height: Height;
  readonly timeMs: number;
}

export async function status(context: CustodyContext, options?: ReadOptions): Promise<CustodyStatus> {
  const state = await stateOf(context, options);
  const { height, timeMs, count, logHash, round, repairs, alarms, openCount, heldCount, isUnderRepair, supply, waiting, unpaid } = state;
  const witnesses = state.witnesses.map((each) => ({ ...each, address: addressOf(each.address) }));
  const terms = await termsOf(context, state, witnesses);
  const sums = {
    deposited: amountOf(terms, state.deposited),
    paid: amountOf(terms, state.paid),
    supply: amountOf(terms, supply),
    waiting: amountOf(terms, waiting),
    unpaid: amountOf(terms, unpaid),
    liabilities: amountOf(terms, supply + waiting + unpaid),
    deficit: amountOf(terms, uncoveredOf(state)),
    reserve: amountOf(terms, positivePartOf(-deficitOf(state))),
    owed: amountOf(terms, state.owed),
    covered: amountOf(terms, state.covered + state.burnt),
    withheld: amountOf(terms, state.withheld),
  };
  const stopping = witnesses.filter((_, position) => hasPosition(state.stoppingWitnesses, position)).map(({ account }) => account);
  const stoppedBy = [state.stoppingGuardian, ...stopping].filter((account) => account !== NOBODY);
  return {
    ...terms,
    witnesses,
    height,
    timeMs,
    count,
    logHash,
    round,
    repairs,
    alarms,
    openCount,
    heldCount,
    stoppedBy,
    isUnderRepair,
    hasDeficit: boundsLosses(state.version) && sums.deficit.units > 0n,
    ...sums,
  };
}

export async function proveTerms(context: CustodyContext, options?: ReadOptions): Promise<CustodyTerms> {
  const stored = required(orThrow(await context.raw.terms.prove({}, options), UNREAD).value);
  const version = await versionOf(context, options);
  const controls = hasControls(version) ? required(orThrow(await context.raw.controls.prove({}, options), UNREAD).value) : NO_CONTROLS;
  return termsOf(context, { ...stored, ...controls, version }, required(decodeWitnesses(stored.witnesses)));
}

/** The checks are not enumerable, so the terms can still be cloned, compared and posted to a worker. */
export async function walletTerms(context: CustodyContext, options?: ReadOptions): Promise<CustodyTerms & WalletChecks> {
  const terms = await proveTerms(context, options);
  const checks: WalletChecks = {
    askDeficit: (signal) => hasProvenDeficit(context, terms.asset, { signal }),
    checkAccount: (account, { open, signal }) =>
      checkIsOpen(context.client, { account: idOf(account, "account"), role: "account", assets: [terms.asset], open, signal }),
  };
  const hidden = { askDeficit: { value: checks.askDeficit }, checkAccount: { value: checks.checkAccount } };
  return Object.defineProperties(terms, hidden) as CustodyTerms & WalletChecks;
}

/** CU123: `hasDeficit` of the status, from proofs. */
async function hasProvenDeficit(context: CustodyContext, asset: number, options: ReadOptions): Promise<boolean> {
  if (!boundsLosses(await versionOf(context, options))) return false;
  const { value: deficit } = await proveDeficit(context, options);
  if (deficit <= 0n) return false;
  // Money that was transferred to the module's account covers too. The issuer's balance is the negative supply.
  const { value: log, height } = await proveLog(context, options);
  const issuer = await context.client.balance({ account: moduleAccountOf(custody.id), asset, ...options, minHeight: height });
  return deficit > log.issued + issuer.units;
}

export async function proveLog({ raw }: CustodyContext, options?: ReadOptions): Promise<ProvenAt<CustodyLog>> {
  const { value, height, header } = orThrow(await raw.log.prove({}, options), UNREAD);
  return { value: required(value), height, timeMs: header.timeMs };
}

export async function proveDeficit(context: CustodyContext, options?: ReadOptions): Promise<ProvenAt<bigint>> {
  const before = await proveLog(context, options);
  if (!hasControls(await versionOf(context, options))) return { ...before, value: deficitOf({ ...before.value, ...NO_CONTROLS }) };
  const { value, height } = orThrow(await context.raw.controls.prove({}, { ...options, minHeight: before.height }), UNREAD);
  // The two rows may be of different heights, so the log is proven on both sides of the other.
  const after = await proveLog(context, { ...options, minHeight: height });
  const [first, second] = [deficitOf({ ...before.value, ...required(value) }), deficitOf({ ...after.value, ...required(value) })];
  return { ...before, value: smallerOf(first, second) };
}

export async function proveWithdrawal(
  { raw }: CustodyContext,
  given: string,
  options?: ReadOptions,
): Promise<ProvenAt<OpenWithdrawal | undefined>> {
  const id = hashOf(given, "id");
  const { value, height, header } = orThrow(await raw.withdrawals.prove({ id }, options), UNREAD);
  return { value: value && recordOf({ id, ...value }), height, timeMs: header.timeMs };
}

export async function withdrawal({ raw }: CustodyContext, id: string, options?: ReadOptions): Promise<WithdrawalSignatures | undefined> {
  const { value } = orThrow(await raw.withdrawal({ id: hashOf(id, "id") }, options), UNREAD);
  return value && signaturesOf(value, value.round);
}

export async function* open(
  { raw }: CustodyContext,
  { unsignedBy: given, ...options }: ReadOptions & { readonly unsignedBy?: string | undefined } = {},
): AsyncGenerator<WithdrawalSignatures, void, undefined> {
  const unsignedBy = given === undefined ? NOBODY : idOf(given, "unsignedBy");
  for (let from: string = ZERO_HASH; ;) {
    const { value } = orThrow(await raw.open({ from, unsignedBy }, options), UNREAD);
    if (value === undefined) throw inputError(`${unsignedBy} is no witness. An upgrade plan sets the list.`);
    for (const record of value.withdrawals) yield signaturesOf(record, value.round);
    // A cursor that does not advance would never end.
    if (value.next === null || value.next <= from) return;
    from = value.next;
  }
}

export async function* voids(context: CustodyContext, options?: ReadOptions): AsyncGenerator<VoidSignatures, void, undefined> {
  if (!hasVoids(await versionOf(context, options))) return;
  for (let from: string = ZERO_HASH; ;) {
    const page = required(orThrow(await context.raw.voiding({ from }, options), UNREAD).value);
    for (const each of page.voids) yield { ...each, round: page.round, signatures: inHex(each.signatures) };
    if (page.next === null || page.next <= from) return;
    from = page.next;
  }
}

export async function logHashAt(context: CustodyContext, entry: number, options?: ReadOptions): Promise<string | undefined> {
  const { value } = orThrow(await context.raw.entries.get({ entry }, options), UNREAD);
  if (value !== undefined || !hasJournal(await versionOf(context, options))) return value?.logHash;
  return orThrow(await context.raw.journal.get({ entry }, options), UNREAD).value?.entryHash;
}

function recordOf({ id, number, account, to, amount, count, logHash, timeMs }: WithdrawalRecord & { readonly id: string }): OpenWithdrawal {
  return { id, number, account, to: addressOf(to), amount, count, logHash, timeMs };
}

const signaturesOf = (record: SignedRecord, round: number): WithdrawalSignatures => ({
  ...recordOf(record),
  round,
  signatures: inHex(record.signatures),
});

const inHex = (signatures: SignedRecord["signatures"]): WithdrawalSignatures["signatures"] =>
  signatures.map(({ witness, address, signature }) => ({ witness, address: addressOf(address), signature: `0x${toHex(signature)}` }));
