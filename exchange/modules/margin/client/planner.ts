/** AM1: turns the placement or the change of an order or a trigger into operations, for the SDK, the trading screen, CCXT and the
 *  gateways. It is pure. A plan's operations must be sent atomically. What older chains need is in earlier_chains.ts. */

import type { ModuleOperation } from "../../../../client/modules/interface.ts";
import type { Operation } from "../../../../types/transactions/transaction.ts";
import { cancelOrder, placeOrder } from "../../../client/market_operations.ts";
import { isReduction } from "../../../client/markets/reduction.ts";
import { margin } from "../api.ts";
import { canAmendTriggers, canCancelAllTriggers, mayHaveTriggerOptions } from "../versions.ts";
import { triggerCallOf } from "./calls.ts";
import { mayLookUnused, withCoverKept } from "./earlier_chains.ts";
import { exitsOf, resizedLotsOf } from "./exits.ts";
import {
  type Cancellable,
  coveredLotsOf,
  type Entry,
  isWaitingTrigger,
  type Placed,
  placedOfTrigger,
  type StoredTrigger,
  storedTriggerOf,
  type Terms,
} from "./order_terms.ts";
import { freeTriggerIds } from "./terms.ts";

export type Operations = readonly (ModuleOperation | Operation)[];

/** What a subaccount has open. The bracket that a change concerns is enough. */
export interface Account {
  readonly orders: readonly Entry[];
  readonly triggers: readonly StoredTrigger[];
  /** `size` is negative if short. */
  readonly positions: readonly Readonly<Record<"market" | "size", number>>[];
}

/** Both sizes are open sizes. An option that `next` leaves undefined stays as it is. */
export interface Change {
  readonly old: Placed;
  readonly next: Terms;
  /** The trader has named no size, so a trigger keeps whatever is open by then. */
  readonly keepsSize?: boolean | undefined;
}

export interface Rules {
  /** An order can be made smaller without losing its place in the queue. */
  readonly shrinking: boolean;
  readonly marginVersion: number;
}

/** The ways in which the front ends differ. */
export interface Policy {
  /** Gives the id of a replacement. Without it, a replacement takes the old id. */
  readonly newId?: (() => number) | undefined;
  /** The trader has asked for the new id, so nothing is changed in place. */
  readonly mustReplace?: boolean | undefined;
  /** The exits of an entry follow its size. */
  readonly resizesExits?: boolean | undefined;
}

export interface Plan {
  readonly operations: Operations;
  /** The order or the trigger afterwards, and its exits. */
  readonly after: Placed;
  readonly exits: readonly StoredTrigger[];
  /** Nothing new is placed: the id stays, and so does the place in the queue. */
  readonly isInPlace: boolean;
}

export const EMPTY_ACCOUNT: Account = { orders: [], triggers: [], positions: [] };

export function planPlacement(asked: Placed, { marginVersion }: Pick<Rules, "marginVersion">): Plan {
  const after = withOptions(asked, marginVersion);
  const { market, subaccount, id, side, price, size, mode, isReduceOnly, tillMs } = after;
  const operation =
    after.trigger === undefined
      ? placeOrder({ market, subaccount, id, side, size, price, mode, tillMs, ...(isReduceOnly && { isReduceOnly }) })
      : { api: margin, ...triggerCallOf({ ...storedTriggerOf(after), subaccount }, marginVersion) };
  return { operations: [operation], after, exits: [], isInPlace: false };
}

export const planChange = (account: Account, change: Change, rules: Rules, policy: Policy): Plan =>
  (isWaitingTrigger(change.old) ? planTriggerChange : planOrderChange)(account, change, rules, policy);

export function cancelOperationOf(placed: Cancellable): Operations[number] {
  const { market, subaccount, id, firedId = id } = placed;
  return isWaitingTrigger(placed) ? cancelTriggerOf(placed) : cancelOrder({ market, subaccount, id: firedId });
}

export const cancelTriggerOf = ({ market, subaccount, id }: Cancellable): ModuleOperation => ({
  api: margin,
  name: "cancelTrigger",
  input: { market, subaccount, id },
});

/** `market` may be ALL_MARKETS. An older chain cancels only the trigger 0, so the caller must then list the others and cancel each. */
export function cancelAllTriggersOf(
  scope: Pick<Placed, "market" | "subaccount">,
  { marginVersion }: Pick<Rules, "marginVersion">,
): ModuleOperation {
  if (!canCancelAllTriggers(marginVersion)) return cancelTriggerOf({ ...scope, id: 0 });
  return { api: margin, name: "cancelTriggers", input: { ...scope, fromId: 0, toId: 2 ** 32 - 1 } };
}

/** OM4: the option `sealed` of a transaction that places these. Undefined seals it if the chain can. */
export const sealingOf = (all: readonly (Pick<Terms, "mode"> & { readonly trigger?: object | undefined })[]): false | undefined =>
  all.some(({ mode, trigger }) => mode !== "postOnly" && trigger === undefined) ? undefined : false;

/** X16: the cancel names the open size, so a fill that comes first fails the whole change. */
function planOrderChange(account: Account, { old, next }: Change, rules: Rules, policy: Policy): Plan {
  const { market, subaccount } = old;
  const entry = { ...old, id: old.firedId ?? old.id };
  const isInPlace = rules.shrinking && !policy.mustReplace && next.trigger === undefined && isReduction(old, next);
  const placing = isInPlace ? undefined : planPlacement({ ...next, id: policy.newId?.() ?? old.id, firedId: undefined }, rules);
  const after = placing?.after ?? { ...old, size: next.size };
  const cancel = cancelOrder({ market, subaccount, id: entry.id, openSize: old.size, ...(isInPlace && { keptSize: next.size }) });
  const operations = [cancel, ...(placing?.operations ?? [])];
  const before = exitsOf(entry, account.triggers);
  if (after.id !== old.id && before.some(({ isExit }) => isExit))
    operations.push({ api: margin, name: "moveExits", input: { market, subaccount, entryId: entry.id, newEntryId: after.id } });
  const exits = before.map((stored) => {
    const exit = placedOfTrigger(stored.isExit ? { ...stored, entryId: after.id } : stored, subaccount);
    const size = policy.resizesExits ? resizedLotsOf(stored, entry, next.size) : exit.size;
    const resizing = size === exit.size ? undefined : planChange(EMPTY_ACCOUNT, { old: exit, next: { ...exit, size } }, rules, {});
    operations.push(...(resizing?.operations ?? []));
    return storedTriggerOf(resizing?.after ?? exit);
  });
  return { operations, after, exits, isInPlace };
}

/** AM2: in place where the chain can, and without losing cover either way. */
function planTriggerChange(account: Account, change: Change, rules: Rules, policy: Policy): Plan {
  const { old } = change;
  const stored = account.triggers.find(({ id }) => id === old.id);
  const size = change.keepsSize && !change.next.followsPosition ? (stored ?? old).size : change.next.size;
  const next = withOptions({ ...withKeptOptions(change), size }, rules.marginVersion);
  const coveredMin = stored === undefined ? 0 : coveredMinOf(account, stored, next);
  const canAmend = canAmendTriggers(rules.marginVersion);
  const canKeepId = (terms: Terms): boolean =>
    terms.trigger === undefined || !mayLookUnused(old, storedTriggerOf({ ...terms, id: old.id }), account.orders);
  const isAmendable = fixedTermsOf(old) === fixedTermsOf(next) && (next.persists || !stored?.hasFired);
  if (canAmend && isAmendable && !policy.mustReplace && canKeepId(next)) {
    const after = { ...next, id: old.id };
    const sizes = change.keepsSize ? { openSize: 0, size: 0 } : { openSize: old.size, size };
    return { operations: [amendTriggerOf(after, { ...sizes, coveredMin })], after, exits: [], isInPlace: true };
  }
  const terms = withCoverKept(next, Math.max(coveredMin, stored === undefined ? 0 : coveredLotsOf(stored)), account.orders);
  const id = policy.newId?.() ?? (canKeepId(terms) ? old.id : freeTriggerIds(account.triggers)[0]);
  const placing = planPlacement({ ...terms, id }, rules);
  // The cancel of a trigger names no size. An amendment that changes nothing does, and so fails after a fill.
  const guard = canAmend && old.persists ? [amendTriggerOf(old, { openSize: old.size, size: 0, coveredMin: 0 })] : [];
  return { ...placing, operations: [...guard, cancelTriggerOf(old), ...placing.operations] };
}

/** What `amendTrigger` cannot change. */
const fixedTermsOf = ({ market, subaccount, side, trigger, isReduceOnly, entryId }: Terms): string =>
  [market, subaccount, side, trigger?.kind, isReduceOnly, entryId].join();

/** An exit without pending lots has missed its entry's further fills. So when it grows, it covers the position at once. */
function coveredMinOf({ positions }: Account, old: StoredTrigger, { market, side, size }: Terms): number {
  if (!old.isExit || coveredLotsOf(old) < old.size || size <= old.size) return 0;
  const position = positions.find((each) => each.market === market)?.size ?? 0;
  return Math.min(size, Math.max(0, side === "sell" ? position : -position));
}

/** A trigger follows its position until it gets a size. */
function withKeptOptions({ old, next, keepsSize }: Change): Terms {
  const { persists = old.persists === true, followsPosition = old.followsPosition && keepsSize, entryId = old.entryId } = next;
  return { ...next, persists, followsPosition, entryId };
}

/** The options that the chain takes. A reduce-only trigger persists by default, unless it rests (X262). */
function withOptions<Asked extends Terms>(asked: Asked, version: number): Asked {
  if (asked.trigger === undefined || !asked.isReduceOnly || !mayHaveTriggerOptions(version))
    return { ...asked, persists: undefined, followsPosition: undefined, entryId: undefined };
  const persists = asked.mode !== "limit" && asked.persists !== false;
  return { ...asked, persists, entryId: asked.followsPosition ? undefined : asked.entryId };
}

function amendTriggerOf(placed: Placed, sizes: Readonly<Record<"openSize" | "size" | "coveredMin", number>>): ModuleOperation {
  const { id, market, triggerPrice, limit, rests = false, persists = false, followsPosition = false } = storedTriggerOf(placed);
  const input = { subaccount: placed.subaccount, market, id, ...sizes, triggerPrice, limit, rests, persists, followsPosition };
  return { api: margin, name: "amendTrigger", input };
}
