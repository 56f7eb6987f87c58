/** LG13: words an account's fills, fired triggers, margin calls and forced closes. It is pure. */

import { eventsReaderOf, type Notification, type Placed, stampOf } from "../../../../../client/dashboard/notifications.ts";
import { t } from "../../../../../types/schema/index.ts";
import type { Catalog, MarketInfo } from "../../../../client/catalog.ts";
import { priceText, sizeText } from "../../../../client/dashboard/units.ts";
import { cashText, signed } from "../../../markets/panel/numbers.ts";
import type { EndedTrigger, FillKind, MarginFill } from "../../wire/history_routes.ts";
import { side } from "../../wire/query_outputs.ts";

const ofPosition = { subaccount: t.u16, market: t.u32, side, size: t.u32 };
const why = t.enum("takeover", "bankrupt", "deleveraged", "settled");

export const readCalls = eventsReaderOf(t.object({ subaccount: t.u16, equity: t.u64, maintenance: t.u64 }));
export const readLiquidations = eventsReaderOf(t.object(ofPosition));
export const readCloses = eventsReaderOf(t.object({ ...ofPosition, why, price: t.u32 }));

/** A spot fill has no position and no profit. */
type Fill = Placed &
  Pick<MarginFill, "market" | "id" | "side" | "price" | "size"> &
  Partial<Pick<MarginFill, "kind" | "startPosition" | "profit" | "payment">>;

/** Each has the newest first. */
export interface Histories {
  readonly fills: readonly Fill[];
  readonly spotFills: readonly Fill[];
  readonly triggers: readonly EndedTrigger[];
  readonly calls: NonNullable<ReturnType<typeof readCalls>>;
  readonly liquidations: NonNullable<ReturnType<typeof readLiquidations>>;
  readonly closes: NonNullable<ReturnType<typeof readCloses>>;
}

export const FILLS_READ = 50;
/** Fills of one order that follow each other within this time are told as one. */
const RUN_MS = 60_000;
const BELOW_MAINTENANCE = "Your equity fell below the maintenance margin.";

const KINDS: Readonly<Record<FillKind, readonly [level: Notification["level"], title: string, cause?: string]>> = {
  trade: ["info", "Order filled"],
  trigger: ["warning", "Stop or take profit fired"],
  liquidation: ["loss", "Liquidated", BELOW_MAINTENANCE],
  takeover: ["loss", "Liquidated", `${BELOW_MAINTENANCE} Another trader took over.`],
  bankrupt: ["loss", "Liquidated", `${BELOW_MAINTENANCE} The insurance fund took over.`],
  deleveraged: ["loss", "Auto-deleveraged", "A bankrupt position was closed against yours."],
  settled: ["warning", "Settled", "The contract has ended."],
  taken: ["info", "Position taken over"],
  fund: ["info", "Position taken over"],
};

/** Events are read beside the fills, so that a night of later fills hides no stop and no liquidation. One that a listed fill tells of is
 *  left out. */
export function tradeNotificationsOf({ markets }: Pick<Catalog, "markets">, histories: Histories): Notification[] {
  const { fills, spotFills, triggers, calls, liquidations, closes } = histories;
  const marketOf = ({ market }: Pick<Fill, "market">) => markets.find((each) => each.market === market);
  const ofFills = (source: string, listed: readonly Fill[]) =>
    runsOf(listed).map((run) => {
      const isCut = listed.length >= FILLS_READ && run.at(-1) === listed.at(-1);
      const trigger = triggers.find(({ orderId }) => run[0].kind === "trigger" && orderId === run[0].id);
      const told = describeRun(run, { source, market: marketOf(run[0]), isCut });
      return trigger === undefined ? told : { ...told, title: `${nameOf(trigger)} fired` };
    });
  const closed = closes.map(({ fields, ...place }): Fill => ({ ...place, ...fields, kind: fields.why, id: null }));
  const isListed = ({ height, market, kind }: Fill) =>
    fills.some((each) => each.height === height && each.market === market && each.kind === kind);
  const forced = [...fills, ...closed].filter(({ kind = "trade" }) => KINDS[kind][1] === "Liquidated");
  const begun = runsOf(liquidations.map(({ fields, ...place }) => ({ ...place, ...fields, id: null, price: 0 })))
    .map(([newest]) => newest)
    .filter(({ market, timeMs }) => !forced.some((each) => each.market === market && Math.abs(each.timeMs - timeMs) < RUN_MS));
  const unfilled = triggers.filter(
    ({ why, orderId }) => why === "displaced" || (why === "fired" && !fills.some(({ id }) => id === orderId)),
  );
  return [
    ...ofFills("fill", fills),
    ...ofFills("spot", spotFills),
    ...ofFills(
      "fill",
      closed.filter((each) => !isListed(each)),
    ),
    ...begun.map(
      (order): Notification => ({
        ...stampOfFill("fill", { ...order, kind: "liquidation" }),
        level: "loss",
        title: "Liquidation started",
        text: `${BELOW_MAINTENANCE} Your orders were cancelled, and the venue began to close ${marketOf(order)?.symbol ?? "a position"}. Add margin to keep what is left.`,
      }),
    ),
    ...unfilled.map((trigger) => describeTrigger(trigger, marketOf(trigger))),
    ...calls.map(
      (call): Notification => ({
        ...stampOf("call", call),
        level: "warning",
        title: "Margin call",
        text: `Your equity fell to ${Math.floor((100 * call.fields.equity) / (call.fields.maintenance || 1))}% of the maintenance margin. Liquidation starts below 100%. Add margin, or reduce a position.`,
      }),
    ),
  ];
}

type Run = [newest: Fill, ...earlier: Fill[]];

function runsOf(fills: readonly Fill[]): readonly Run[] {
  const runs: Run[] = [];
  for (const fill of fills) {
    const run = runs.findLast(([newest]) => (["market", "id", "kind", "side"] as const).every((key) => newest[key] === fill[key]));
    if (run !== undefined && (run.at(-1) as Fill).timeMs - fill.timeMs < RUN_MS) run.push(fill);
    else runs.push([fill]);
  }
  return runs;
}

/** A fill and the event of its block have the same id, so a dismissed banner stays away when the fill is no longer listed. */
function stampOfFill(source: string, fill: Placed & Pick<Fill, "kind" | "market" | "id">) {
  const { kind = "trade", market, id } = fill;
  return stampOf(`${source}-${kind}-${market}`, { ...fill, index: kind === "liquidation" ? 0 : (id ?? 0) });
}

function describeRun(
  run: Run,
  { source, market, isCut }: Readonly<{ source: string; market: MarketInfo | undefined; isCut: boolean }>,
): Notification {
  const [newest] = run;
  const [level, title, cause] = KINDS[newest.kind ?? "trade"];
  const sumOf = (of: (fill: Fill) => number): number => run.reduce((sum, fill) => sum + of(fill), 0);
  const verb = newest.side === "buy" ? "Bought" : "Sold";
  const sentences = [cause];
  if (market === undefined) sentences.push(`${verb} in a market that is not listed here.`);
  else {
    const lots = sumOf(({ size }) => size);
    const ticks = Math.round(sumOf(({ size, price }) => size * price) / lots);
    const realized = sumOf(({ profit = 0, payment = 0 }) => profit + payment);
    const name = market.isContract ? market.symbol : market.base.symbol;
    sentences.push(
      `${verb} ${isCut ? "at least " : ""}${sizeText(market, lots)} ${name} at ${priceText(market, ticks)} ${market.quote.symbol}.`,
    );
    if (realized !== 0) sentences.push(`Realized ${signed(cashText(market.quote, realized))}.`);
    if (level !== "info" && newest.startPosition !== undefined) {
      const left = newest.startPosition + (newest.side === "buy" ? newest.size : -newest.size);
      sentences.push(
        left === 0 ? "That closed the position." : `That left you ${left > 0 ? "long" : "short"} ${sizeText(market, Math.abs(left))}.`,
      );
    }
  }
  return { ...stampOfFill(source, newest), level, title, text: sentences.join(" ").trim() };
}

const nameOf = ({ terms }: EndedTrigger): string =>
  terms === null ? "Stop or take profit" : terms.kind === "stop" ? "Stop" : "Take profit";

function describeTrigger(trigger: EndedTrigger, market: MarketInfo | undefined): Notification {
  const { terms, why, orderId } = trigger;
  const order = terms && market ? `Your order to ${terms.side} ${market.symbol} at ${priceText(market, terms.triggerPrice)}` : "Your order";
  const hasFired = why === "fired";
  return {
    ...stampOfFill("fill", { ...trigger, kind: "trigger", id: orderId ?? trigger.id }),
    level: "warning",
    title: `${nameOf(trigger)} ${hasFired ? "fired" : "removed"}`,
    text: `${order} ${hasFired ? "was sent, but is not among your latest fills" : "was removed, because the venue is at its capacity"}. Check your position.`,
  };
}
