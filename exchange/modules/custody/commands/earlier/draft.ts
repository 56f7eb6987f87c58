/** CU27: who is charged what in a repair. The same two states and choices give the same list, so each witness can check it. */

import { formatUnits, InputError } from "../../../../../types/assets/units.ts";
import type { AccountId } from "../../../../../types/ids.ts";
import { custody } from "../../api.ts";
import { deficitOf, isReserved, positivePartOf, smallerOf } from "../../wire/books.ts";
import type { RepairList } from "../../wire/repair_list.ts";
import { ENTRIES_KEPT } from "../../wire/terms.ts";
import { rowsIn } from "../wind_down/tables.ts";
import { Collection, type Expected } from "./collection.ts";
import { exposedAccountsOf } from "./exposure.ts";
import { type Comparison, gainsOf, overviewOf } from "./gains.ts";
import { burnsOf } from "./unowned.ts";

export interface DraftInput extends Comparison {
  /** Their whole gain is taken before that of others. */
  readonly suspects?: readonly AccountId[] | undefined;
  /** They are not charged, so the other gains bear more, and then the venue. */
  readonly spared?: readonly AccountId[] | undefined;
  /** Withdrawals reopen at this deficit. Default: 0. */
  readonly deficitAllowed?: bigint | undefined;
}

export interface Charge extends Expected {
  readonly account: AccountId;
  readonly gain: bigint;
  readonly amount: bigint;
}

/** `deficit` = `burnt` + `inAssets` + `held` + `loss`, unless the venue has covered more than the loss. */
export interface Draft extends Expected {
  readonly list: RepairList;
  /** By account. */
  readonly charges: readonly Charge[];
  readonly deficit: bigint;
  /** The part of `held` that its debtors can still lose to others, or may not have. */
  readonly atRisk: bigint;
  readonly loss: bigint;
}

/** Throws InputError if the states do not fit. */
export function draftRepair(input: DraftInput): Draft {
  const { now, prices, deficitAllowed = 0n } = input;
  const state = overviewOf(now);
  checkStates(input);
  checkUndone(input);
  const { byAccount: gains, falseMoney, unbacked } = gainsOf(input);
  if (unbacked < 0n) throw new InputError("the earlier state has a false entry already; name a lower height");
  const debts = new Map(rowsIn(now, custody, "credits").flatMap(({ account, owed }) => (owed > 0n ? [[account, owed] as const] : [])));
  const amounts = apportion(falseMoney, { ...input, gains, debts, venue: state.feeAccount });
  const collection = new Collection(now, prices);
  const charges: Charge[] = [];
  for (const account of [...new Set([...debts.keys(), ...amounts.keys()])].sort()) {
    const amount = amounts.get(account) ?? 0n;
    const expected = collection.add(account, amount);
    if (amount > 0n) charges.push({ account, gain: gains.get(account) ?? 0n, amount, ...expected });
  }
  const sumOf = (name: keyof Expected | "amount"): bigint => charges.reduce((sum, charge) => sum + charge[name], 0n);
  // Money that was transferred to the module's account still counts as issued, and nobody can withdraw it.
  const destroyed = state.issued - state.supply;
  const deficit = positivePartOf(deficitOf(state) + unbacked - destroyed);
  const burns = burnsOf(input, gains, falseMoney - sumOf("amount"));
  const unowned = burns.reduce((sum, { amount }) => sum + amount, 0n);
  const steps = [...collection.steps, ...burns];
  const { openings } = collection;
  const list = { chainId: state.chainId, progress: state.progress, deficitMax: deficitAllowed + destroyed, unbacked, openings, steps };
  const loss = positivePartOf(deficit - sumOf("amount") - unowned);
  const priced = prices.filter(({ value }) => value > 0n).map(({ asset }) => asset);
  // CU28: the payee of a lost withdrawal owes money that has left the chain.
  const exposed = new Set([...exposedAccountsOf(now, state.asset, ...priced), ...(input.payees?.values() ?? [])]);
  const atRisk = charges.reduce((sum, { account, held }) => (exposed.has(account) ? sum + held : sum), 0n);
  const allowedMax = loss + sumOf("held") - atRisk;
  if (atRisk > 0n && deficitAllowed > allowedMax) {
    const advice = `settle those contracts, or allow at most ${formatUnits(allowedMax, state.decimals)} and cover the rest`;
    throw new InputError(`held money was paid out, or can be lost by positions, vaults, channels, offers, bonds or transfers; ${advice}`);
  }
  return { list, charges, deficit, atRisk, burnt: sumOf("burnt") + unowned, inAssets: sumOf("inAssets"), held: sumOf("held"), loss };
}

function checkStates({ before, now }: Comparison): void {
  const first = overviewOf(before);
  const { count } = overviewOf(now);
  if (rowsIn(now, custody, "controls")[0]?.isUnderRepair !== true)
    throw new InputError("no repair is under way in this state; wait for the height of the repair's plan");
  const known = rowsIn(now, custody, "journal").find(({ entry }) => entry === first.count)?.entryHash ?? first.logHash;
  if (first.count > count || known !== first.logHash)
    throw new InputError("the earlier state has a false entry already; name a lower height");
  if (count - first.count > ENTRIES_KEPT)
    throw new InputError(`more than ${ENTRIES_KEPT} entries lie between the states; name a lower --height`);
}

/** CU13: a list corrects only deposits that were too old to undo. Such a cover hides the deficit, and such a payment has ended a record. */
function checkUndone({ before, now }: Comparison): void {
  const first = overviewOf(before);
  const last = overviewOf(now);
  let covered = last.covered - first.covered;
  let paid = last.paid - last.unmatched - (first.paid - first.unmatched);
  for (const { entry, effect, entryAmount } of rowsIn(now, custody, "journal"))
    if (entry > first.count && effect === "cover") covered -= entryAmount;
  for (const { entry, effect, amount } of rowsIn(now, custody, "entries")) if (entry > first.count && effect === "payment") paid -= amount;
  if (covered > 0n || paid > 0n)
    throw new InputError("false covers or payments were too old to undo, so no list is safe; wind down from before the false entry");
}

interface Parties extends Pick<DraftInput, "suspects" | "spared"> {
  readonly gains: ReadonlyMap<AccountId, bigint>;
  readonly debts: ReadonlyMap<AccountId, bigint>;
  readonly venue: AccountId;
}

/** Shares the false money among those who have gained. Nobody's share exceeds its gain. */
function apportion(falseMoney: bigint, { gains, debts, venue, suspects = [], spared = [] }: Parties): ReadonlyMap<AccountId, bigint> {
  const shares = new Map<AccountId, bigint>();
  let left = positivePartOf(falseMoney);
  const isOutOfReach = (account: AccountId): boolean => isReserved(account) || account === venue;
  const restOf = (account: AccountId): bigint =>
    spared.includes(account) ? 0n : positivePartOf(gains.get(account) ?? 0n) - (shares.get(account) ?? 0n);

  /** Takes from each of them up to its limit, and in proportion to these limits if less is left. */
  function takeFrom(accounts: Iterable<AccountId>, limitOf: (account: AccountId) => bigint): void {
    const limits = [...new Set(accounts)].flatMap((account) => (isOutOfReach(account) ? [] : [{ account, limit: limitOf(account) }]));
    const total = limits.reduce((sum, { limit }) => sum + limit, 0n);
    const taken = smallerOf(left, total);
    for (const { account, limit } of taken === 0n ? [] : limits) {
      const share = (limit * taken) / total;
      if (share > 0n) shares.set(account, (shares.get(account) ?? 0n) + share);
    }
    left -= taken;
  }

  takeFrom(debts.keys(), (account) => smallerOf(restOf(account), debts.get(account) ?? 0n));
  takeFrom(suspects, restOf);
  const outOfReach = [...gains].reduce((sum, [account, gain]) => (isOutOfReach(account) ? sum + gain : sum), 0n);
  left = positivePartOf(left - positivePartOf(outOfReach));
  takeFrom(gains.keys(), restOf);
  return shares;
}
