/** OM9: what became of a trigger, from the margin module's events and the owner's fills. Every node has those, while the history of
 *  triggers begins when a node is upgraded to the release that has it. The functions throw ClientError. */

import type { Client } from "../../../client/modules/client.ts";
import { inputError, orThrow } from "../../../client/modules/errors.ts";
import type { Failure } from "../../../client/modules/failures.ts";
import type { SubaccountId } from "../../../types/markets/terms.ts";
import { PAGE_COUNT_MAX } from "../../../types/rpc/module_routes.ts";
import type { Fill, OrderStatus } from "../../client/market_answers.ts";
import { readMarkets } from "../../client/terms.ts";
import type { MarginContext } from "../../modules/margin/client/context.ts";
import { FOR_AMENDING } from "../../modules/margin/client/earlier_chains.ts";
import { canAmendTriggers, lacksTriggerOptions } from "../../modules/margin/versions.ts";
import type { EndedTrigger } from "../../modules/margin/wire/history_routes.ts";
import { placedTermsOf } from "../../modules/margin/wire/trigger_events.ts";
import { TRIGGERED_ORDER_ID_FIRST } from "../../types/markets/history_routes.ts";
import { TRADES_PAGE_MAX } from "../../types/markets/routes.ts";
import type { TriggerChange } from "../../types/markets/trigger_change.ts";
import type { KnownOrder } from "./sent_orders.ts";

/** Only an end that comes from an event has `sequence`. */
export type TriggerEnd = Omit<EndedTrigger, "index"> & { readonly sequence?: number };

export type FiredOutcome = Pick<
  OrderStatus,
  "status" | "why" | "filledSize" | "openSize" | "averagePrice" | "fees" | "placedMs" | "timeMs"
>;

type ReadEvents<Event> = (filter: {
  readonly where: { readonly owner: string };
  readonly before: string | undefined;
  readonly count: number;
}) => Promise<Failure | { readonly ok: true; readonly value: { readonly events: readonly Event[]; readonly next: string | undefined } }>;

const EVENT_PAGES_MAX = 20;
const FILL_PAGES_MAX = 100;

/** The newest end that fits, without its terms. */
export async function findEndEvent({ module }: MarginContext, account: SubaccountId, fits: (end: TriggerEnd) => boolean) {
  for await (const { height, timeMs, fields } of eventsOf(module.events.triggerEnded, account)) {
    const { id, market, why, sequence } = fields;
    const end: TriggerEnd = {
      height,
      timeMs,
      id,
      market,
      why,
      sequence,
      terms: null,
      orderId: why === "fired" ? TRIGGERED_ORDER_ID_FIRST + sequence : null,
    };
    if (fits(end)) return end;
  }
  return undefined;
}

/** A history lacks terms only if it began after the placement, which then lies in an earlier block than the end. */
export async function findPlacedTerms(
  context: MarginContext,
  account: SubaccountId,
  end: TriggerEnd | { readonly sequence: number },
): Promise<EndedTrigger["terms"]> {
  for await (const { height, timeMs, fields } of eventsOf(context.module.events.triggerPlaced, account)) {
    const { id, sequence } = fields;
    const isMeant = "id" in end && end.sequence === undefined ? id === end.id && height < end.height : sequence === end.sequence;
    if (!isMeant) continue;
    const amended = await findUpdate(context, account, { sequence, change: "amended" });
    return { placedMs: timeMs, ...placedTermsOf(amended ?? fields, amended ?? (await findOptions(context, account, sequence))) };
  }
  return null;
}

/** A trigger as it was at its last change of this kind. Only a chain that can amend triggers reports their changes. */
export async function findUpdate(
  context: MarginContext,
  account: SubaccountId,
  { sequence, change }: Pick<TriggerChange, "change"> & { readonly sequence: number },
) {
  if (!canAmendTriggers(await context.version(FOR_AMENDING))) return undefined;
  for await (const { fields } of eventsOf(context.module.events.triggerUpdated, account)) {
    if (fields.sequence === sequence && fields.change === change) return fields;
    if (fields.sequence <= sequence && fields.change === "placed") break;
  }
  return undefined;
}

async function findOptions(context: MarginContext, account: SubaccountId, sequence: number) {
  if (lacksTriggerOptions(await context.version())) return undefined;
  for await (const { fields } of eventsOf(context.module.events.triggerOptionsSet, account)) {
    if (fields.sequence <= sequence) return fields.sequence === sequence ? fields : undefined;
  }
  return undefined;
}

/** Adds up the fills of the order that a trigger sent at `height`. `restingSize` is what the book still has of it. */
export async function sumFiredFills(
  client: Client,
  { account, side, size = 0, firedId }: KnownOrder,
  { height, restingSize }: { readonly height: number; readonly restingSize: number | undefined },
): Promise<FiredOutcome> {
  const { fills, isComplete } = await readFills(client, account, (page) => (page.at(-1)?.height ?? 0) < height);
  if (!isComplete) throw inputError(`cannot add up a trigger that fired more than ${fills.length} trades ago.`);
  const own = fills.map((fill) => ({ ...fill, ...(side === "buy" ? fill.buyer : fill.seller) })).filter(({ id }) => id === firedId);
  const sumOf = (pick: (fill: (typeof own)[number]) => number): number => own.reduce((sum, fill) => sum + pick(fill), 0);
  const [filledSize, openSize] = [sumOf((fill) => fill.size), restingSize ?? own[0]?.left ?? size];
  const averagePrice = filledSize === 0 ? undefined : sumOf((fill) => fill.size * fill.price) / filledSize;
  const status = restingSize !== undefined ? "open" : openSize === 0 ? "filled" : "gone";
  const sums = { filledSize, openSize, averagePrice, fees: sumOf(({ fee }) => fee) };
  return { ...sums, status, why: status === "gone" ? "unfilled" : undefined, placedMs: undefined, timeMs: own[0]?.timeMs };
}

/** The owner's trades, the newest first, until `isEnough` accepts a page. It is incomplete if that takes over 10,000. Unlike the history
 *  of an account's trades, these have both parties. */
export async function readFills(client: Client, { owner }: SubaccountId, isEnough: (page: readonly Fill[]) => boolean | Promise<boolean>) {
  const fills: Fill[] = [];
  let before: string | undefined;
  for (let count = 0; count < FILL_PAGES_MAX; count++) {
    const page = await readMarkets(client, (rpc) => rpc.fills({ account: owner, before, count: TRADES_PAGE_MAX }));
    fills.push(...page.fills);
    if ((await isEnough(page.fills)) || page.next === undefined) return { fills, isComplete: true };
    before = page.next;
  }
  return { fills, isComplete: false };
}

/** The subaccount's events among the owner's latest 2,000, the newest first. */
async function* eventsOf<Event extends { readonly fields: { readonly subaccount: number } }>(
  read: ReadEvents<Event>,
  { owner, number }: SubaccountId,
): AsyncGenerator<Event> {
  let before: string | undefined;
  for (let page = 0; page < EVENT_PAGES_MAX; page++) {
    const answer = await read({ where: { owner }, before, count: PAGE_COUNT_MAX });
    const { events, next } = orThrow(answer, { what: "The triggers could not be read" }).value;
    yield* events.filter(({ fields }) => fields.subaccount === number);
    if (next === undefined) return;
    before = next;
  }
}
