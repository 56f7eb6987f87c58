/** The table of open orders and triggers, which can be amended and cancelled. */

import { Table } from "../../../../../client/dashboard/look/table.tsx";
import { capitalized, dateText, numberText } from "../../../../../client/dashboard/words.ts";
import { formatPrice, formatSize, type MarketInfo } from "../../../../client/catalog.ts";
import { priceText, sizeText } from "../../../../client/dashboard/units.ts";
import { grainsIn } from "../../../markets/panel/numbers.ts";
import { TRIGGER_WORDS } from "../../client/view_parts.ts";
import type { StoredContract } from "../../client/views.ts";
import type { Step, Trigger } from "../tasks.ts";
import { amendingOf, amendingTriggerOf, cancellingOf } from "./changes.ts";
import { middleOf } from "./checks.ts";
import type { Edit, TableProps } from "./editing.tsx";
import type { OpenOrder } from "./own.ts";

interface OrdersProps extends TableProps {
  readonly contracts: readonly StoredContract[];
}

/** An order or a trigger. `price` is the one that can be amended. */
interface Waiting extends Pick<OpenOrder, "side" | "size" | "price"> {
  readonly key: string;
  readonly market: MarketInfo;
  readonly type: string;
  readonly limit: number;
  readonly condition: string;
  readonly placedMs: number | null;
  readonly cancelling: readonly Step[];
  readonly stepsOf: Edit["stepsOf"];
}

const HEADS = ["Market", "Side", "Type", "Size", "Limit price", "Value", "Trigger", "Placed", "Action"];
const SHOWN_MAX = 200;

export function Orders(props: OrdersProps) {
  const { screen, own } = props;
  const each = <Item extends { readonly market: number }>(items: readonly Item[], of: (item: Item, market: MarketInfo) => Waiting) =>
    items.flatMap((item) => screen.catalog.markets.filter(({ market }) => market === item.market).map((market) => of(item, market)));
  const all = [
    ...each(own.health?.triggers ?? [], (trigger, market) => ofTrigger(props, trigger, market)),
    ...each(own.orders.slice(0, SHOWN_MAX), (order, market) => ofOrder(props, order, market)),
  ];
  if (all.length === 0) return <p class="empty">No open orders.</p>;
  return (
    <>
      <Table label="Open orders" heads={HEADS} rows={all.map((waiting) => rowOf(props, waiting))} keys={all.map(({ key }) => key)} />
      <p class="tools">
        {own.orders.length > SHOWN_MAX && `${numberText(own.orders.length - SHOWN_MAX)} more orders are open.`}
        <button type="button" title="Also stop and take-profit orders" onClick={() => cancelAll(props)}>
          Cancel all
        </button>
      </p>
    </>
  );
}

function cancelAll({ screen, own, send }: OrdersProps): void {
  const isSpot = ({ market }: OpenOrder): boolean => screen.catalog.markets.some((each) => each.market === market && !each.isContract);
  const all: Step[] = [{ type: "cancelAll" }];
  const triggers = (own.health?.triggers ?? []).map((trigger): Step[] => [{ type: "cancelTrigger", trigger }]);
  if (own.orders.some(isSpot)) send("Cancelling spot orders…", {}, [all]);
  if (triggers.length > 0 || !own.orders.every(isSpot)) send("Cancelling orders…", { isContract: true }, [all, ...triggers]);
}

function ofOrder({ own }: OrdersProps, order: OpenOrder, market: MarketInfo): Waiting {
  return {
    ...order,
    key: `${order.market} ${order.id}`,
    market,
    type: `${order.isPostOnly ? "post-only" : "limit"}${order.isReduceOnly ? ", reduce only" : ""}`,
    limit: order.price,
    condition: "–",
    cancelling: cancellingOf(order, own.health),
    // The order is amended as the trader saw it, so the chain refuses the change if a part has filled since.
    stepsOf: ([price, size], { health }) => amendingOf(market, order, { price, size }, health),
  };
}

function ofTrigger({ contracts }: OrdersProps, trigger: Trigger, market: MarketInfo): Waiting {
  const { id, kind, side, triggerPrice, isReduceOnly } = trigger;
  const mark = contracts.find((each) => each.market === trigger.market)?.mark;
  return {
    ...trigger,
    key: `trigger ${id}`,
    market,
    type: `${TRIGGER_WORDS[kind]}${trigger.rests ? " limit" : ""}${isReduceOnly ? ", reduce only" : ""}${trigger.followsPosition ? ", whole position" : ""}`,
    price: triggerPrice,
    condition: `Mark ${(kind === "stop") === (side === "sell") ? "≤" : "≥"} ${priceText(market, triggerPrice)}`,
    placedMs: null,
    cancelling: [{ type: "cancelTrigger", trigger }],
    stepsOf: ([price, size], latest) =>
      mark === undefined ? undefined : amendingTriggerOf(market, trigger, { price, size }, mark, latest),
  };
}

function rowOf({ screen, send, edit, contracts }: OrdersProps, waiting: Waiting) {
  const { market, side, type, size, price, limit, condition, placedMs, cancelling, stepsOf } = waiting;
  const name = `${type.split(",")[0]} ${side} of ${sizeText(market, size)} ${market.symbol} at ${priceText(market, price)}`;
  const isTrigger = condition !== "–";
  const amendment: Edit = {
    title: `Amend ${name}`,
    market,
    fields: [
      { label: isTrigger ? "New trigger price" : "New price", unit: market.quote.symbol, value: formatPrice(market, price) },
      { label: "New size", unit: market.base.symbol, value: formatSize(market, size) },
    ],
    note: isTrigger
      ? "The limit price keeps its distance from the trigger price."
      : "A new price or a larger size loses the place in the queue.",
    reference: contracts.find((each) => each.market === market.market)?.mark ?? middleOf(market.bid, market.ask),
    stepsOf,
  };
  return [
    <a key="market" href={screen.linkOf(market)}>
      {market.symbol}
    </a>,
    <span key="side" class={side}>
      {capitalized(side)}
    </span>,
    capitalized(type),
    sizeText(market, size),
    priceText(market, limit),
    grainsIn(market.quote, BigInt(size) * BigInt(price) * BigInt(market.tickValue)),
    condition,
    placedMs === null ? "–" : dateText(placedMs),
    <>
      <button type="button" aria-label={`Amend ${name}`} onClick={() => edit(amendment)}>
        Amend
      </button>{" "}
      <button type="button" aria-label={`Cancel ${name}`} onClick={() => send(`Cancelling the ${name}…`, market, [cancelling])}>
        Cancel
      </button>
    </>,
  ];
}
