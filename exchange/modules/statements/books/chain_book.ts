/** BR21 The chain's book: the proven movements of an account, and the repairs that its float has paid for it. */

import { formatUnits } from "../../../../types/assets/units.ts";
import type { AccountId } from "../../../../types/ids.ts";
import { FEE_ACCOUNT } from "../../../../types/transactions/transaction.ts";
import type { Moved } from "../api.ts";
import { type Entry, type KnownBook, sumOf } from "./book.ts";
import { type BookAsset, counted } from "./reading.ts";

/** What is used of the SDK's statement. */
export interface Movements {
  readonly account: AccountId;
  readonly fromMs: number;
  readonly cutOffMs: number;
  readonly opening: bigint;
  readonly closing: bigint;
  readonly entries: readonly { readonly event: Moved }[];
}

export interface ChainBookOptions {
  readonly asset: BookAsset;
  /** The float's id, and its movements if it is watched. */
  readonly float?: { readonly account: AccountId; readonly movements: Movements | undefined } | undefined;
  readonly comparesFees: boolean;
}

/** The float's transfers with a reference. Its owner takes money out without one. */
export const repairsIn = (float: Movements | undefined): readonly Moved[] =>
  (float?.entries ?? []).flatMap(({ event }) => (event.kind === "transfer" && !event.isCredit && event.reference !== 0 ? [event] : []));

/** BR21: also what the chain charges beside a transaction's fee, such as rent. */
const isFee = ({ kind, isCredit, counterparty }: Moved): boolean =>
  kind === "fee" || (kind === "other" && !isCredit && counterparty === FEE_ACCOUNT);

export function chainBookOf(own: Movements, { asset, float, comparesFees }: ChainBookOptions): KnownBook {
  const [entries, fees]: [Entry[], Entry[]] = [[], []];
  for (const { event } of own.entries) {
    const isRepair = event.isCredit && event.reference !== 0 && event.counterparty === float?.account;
    const entry = isRepair ? { ...entryOf(event), counterparty: undefined, text: "a repair from the float" } : entryOf(event);
    (isFee(event) && !comparesFees ? fees : entries).push(entry);
  }
  const paid = repairsIn(float?.movements)
    .filter(({ counterparty, timeMs }) => counterparty !== own.account && timeMs >= own.fromMs)
    .map((event) => ({ ...entryOf(event), position: `the float's ${entryOf(event).position}`, text: "a repair by the float" }));
  const feeNote = `Fees left out: ${fees.length}, together ${formatUnits(sumOf(fees), asset.decimals)}; --fees compares them.`;
  return {
    status: "known",
    name: "the chain",
    entries: entries.concat(paid),
    opening: own.opening,
    closing: own.closing,
    unlisted: sumOf(fees) - sumOf(paid),
    fromMs: own.fromMs,
    cutOffMs: Math.min(own.cutOffMs, float?.movements?.cutOffMs ?? Infinity),
    notes: [...(fees.length === 0 ? [] : [feeNote]), ...counted("Payments that the float has made for the account", paid.length)],
  };
}

const entryOf = (event: Moved): Entry => ({
  position: `movement ${event.sequence} in block ${event.height}`,
  timeMs: event.timeMs,
  amount: event.isCredit ? event.amount : -event.amount,
  reference: event.reference || undefined,
  counterparty: event.counterparty,
  text: event.kind === "fee" ? "a fee" : undefined,
  proof: event,
});
