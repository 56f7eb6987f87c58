/** OM16: decides which triggers travel in the ciphertext of their entry, and which wait for its result. */

import { TRIGGER_WAIT_MS_MAX } from "../../modules/margin/client/pending_entries.ts";
import type { Order, Placing, Request } from "./order.ts";
import { sealingOf, type Terms } from "./terms.ts";

type Kind = Pick<Terms, "market" | "mode" | "trigger">;

/** A group is never parted, so these keep it within the 256 gas and 63 slots of a ciphertext. A trigger has 64 gas. */
const GROUP_TRIGGERS_MAX = 3;
const GROUP_ORDERS_MAX = 16;

/** An order that is encrypted. */
export const isEntry = (terms: Parameters<typeof sealingOf>[0][number] | undefined): boolean =>
  terms !== undefined && sealingOf([terms]) !== false;

/** Of orders that are sent together: by market, the `group` of those entries and triggers that share a ciphertext. */
export function groupsOf(all: readonly Kind[]): ReadonlyMap<number, object> {
  const groups = new Map<number, object>();
  for (const [market, own] of Map.groupBy(all, ({ market }) => market)) {
    const [entries, triggers] = [own.filter(isEntry).length, own.filter(({ trigger }) => trigger !== undefined).length];
    if (entries > 0 && entries <= GROUP_ORDERS_MAX && triggers > 0 && triggers <= GROUP_TRIGGERS_MAX) groups.set(market, {});
  }
  return groups;
}

/** One call to the SDK: a request, or those of an entry and its exits. */
export interface Call<Data> {
  readonly all: readonly [Placing<Data>, ...Placing<Data>[]];
  /** With it the call is encrypted, also if it is a trigger. */
  readonly group?: object | undefined;
}

interface Arranged<Data> {
  readonly begun: readonly Call<Data>[];
  /** The triggers of the other calls, of which the first may begin at `untilMs`. */
  readonly waiting: readonly Placing<Data>[];
  readonly untilMs: number;
}

/** `due` has all orders with a request. */
export function arrange<Data>(calls: readonly Call<Data>[], due: Iterable<Order<Data>>): Arranged<Data> {
  const waiting: Placing<Data>[] = [];
  let untilMs = Number.POSITIVE_INFINITY;
  if (!calls.some(({ all: [first] }) => showsEntry(first))) return { begun: calls, waiting, untilMs };
  const entries = [...due].flatMap(({ request }) => (request !== undefined && isEntry(request.terms) ? request : []));
  const fresh = new Set(calls.flatMap(({ all }) => all.flatMap(({ request }) => (request.signed === undefined ? request : []))));
  // An entry of an earlier ciphertext may be decrypted after this one.
  const busyMarkets = new Set(entries.flatMap((request) => (fresh.has(request) ? [] : request.terms?.market)));
  const groups = groupsOf([...fresh].flatMap(({ terms }) => (terms === undefined || busyMarkets.has(terms.market) ? [] : terms)));
  const groupOf = ({ terms }: Request<Data>) => terms && groups.get(terms.market);
  const begun = calls.flatMap((call) => {
    const [first] = call.all;
    const { request } = first;
    if (!showsEntry(first)) return isEntry(request.terms) ? { ...call, group: groupOf(request) } : call;
    // An amendment may have the gas of three triggers.
    if (request.type === "place" && groupOf(request) !== undefined) return { ...call, group: groupOf(request) };
    const lastMs = request.sentMs + TRIGGER_WAIT_MS_MAX;
    if (Date.now() >= lastMs || !entries.some(({ sentMs }) => sentMs <= request.sentMs)) return call;
    untilMs = Math.min(untilMs, lastMs);
    waiting.push(first);
    return [];
  });
  return { begun, waiting, untilMs };
}

/** Whether a call that was begun together with `other` must not reach the SDK before it. A request without terms may be an entry. */
export function mustAwait<Data>({ all: [first], group }: Call<Data>, other: Call<Data>): boolean {
  if (group !== undefined) return other.group === group;
  const { terms } = other.all[0].request;
  return showsEntry(first) && (terms === undefined || isEntry(terms));
}

/** A trigger that is new or grows. One that only moves says nothing about a new order, and is urgent. */
const showsEntry = ({ order, request: { terms, signed } }: Placing<unknown>): boolean =>
  terms?.trigger !== undefined && signed === undefined && !order.mustCancel && terms.size > (order.placement?.size ?? 0);
