/** The histories of an account as rows, for the tables and for their CSV files. It is pure. */

import { capitalized, dateText, grouped, spelledOut } from "../../../../../client/dashboard/words.ts";
import { formatUnits } from "../../../../../client/units.ts";
import type { Side } from "../../../../../types/markets/terms.ts";
import { type Catalog, formatGrains, formatPrice, formatSize, type MarketInfo } from "../../../../client/catalog.ts";
import { orderHistoryRoute, tradeHistoryRoute } from "../../../../types/markets/history_routes.ts";
import { signed, smallFundsIn, toneOf } from "../../../markets/panel/numbers.ts";
import { FILL_WORDS } from "../../client/history_views.ts";
import { TRIGGER_WORDS } from "../../client/view_parts.ts";
import { fundingPaymentsRoute, marginFillsRoute, triggerHistoryRoute } from "../../wire/history_routes.ts";
import type { Own } from "./own.ts";

/** `exact` goes into a file, and `shown` onto the screen. */
export interface Cell {
  readonly exact: string;
  readonly shown: string;
  readonly isNumber?: true;
  readonly tone?: string;
}

/** What the proof of a fill must show. */
export interface FillClaim extends Readonly<Record<"height" | "index" | "market" | "price" | "size" | "subaccount", number>> {
  readonly side: Side;
}

export interface Row {
  readonly cells: readonly Cell[];
  readonly fill?: FillClaim | undefined;
  readonly order?: Readonly<Record<"market" | "id" | "placedMs" | "timeMs", number> & { why: string | null }>;
}

export interface Page<Entry> {
  readonly entries: readonly Entry[];
  readonly next: string | null;
  readonly knownFromMs: number;
}

export interface History {
  /** The columns after the time and the market. */
  readonly heads: readonly string[];
  /** Ends with `?` or `&`. */
  pathOf(own: Pick<Own, "owner" | "subaccount">): string;
  read(json: unknown, catalog: Catalog): Page<Row> | undefined;
}

const text = (words: string, tone = ""): Cell => ({ exact: words, shown: capitalized(words), tone });
const number = (exact: string, shown = grouped(exact)): Cell => ({ exact, shown, isNumber: true });
const NONE: Cell = { exact: "", shown: "–" };
const sideOf = (side: Side): Cell => text(side, side);
const price = (market: MarketInfo, ticks: number | null): Cell => (ticks === null ? NONE : number(formatPrice(market, ticks)));
const size = (market: MarketInfo, lots: number): Cell => number(formatSize(market, lots));
const money = ({ quote }: MarketInfo, grains: number | bigint): Cell =>
  number(formatGrains(quote, grains), smallFundsIn(quote, formatGrains(quote, grains)));
const gain = (market: MarketInfo, grains: number): Cell => ({
  ...money(market, grains),
  shown: signed(money(market, grains).shown),
  tone: toneOf(grains),
});

const traded = (market: MarketInfo, fill: Readonly<Record<"price" | "size" | "fee", number>>): Cell[] => [
  price(market, fill.price),
  size(market, fill.size),
  money(market, BigInt(fill.price) * BigInt(fill.size) * BigInt(market.tickValue)),
  money(market, fill.fee),
];

/** An entry of a market that the catalog lacks keeps its row, with its time and the market's number. */
function pageOf<Entry extends { readonly market: number; readonly timeMs: number }>(
  page: Omit<Page<never>, "entries"> | undefined,
  { entries = [], catalog }: { readonly entries: readonly Entry[] | undefined; readonly catalog: Catalog },
  rowOf: (entry: Entry, market: MarketInfo) => Row,
): Page<Row> | undefined {
  const rows = entries.map((entry) => {
    const market = catalog.markets.find((each) => each.market === entry.market);
    const row = market && rowOf(entry, market);
    const time = { exact: new Date(entry.timeMs).toISOString(), shown: dateText(entry.timeMs), tone: "dim" };
    return { ...row, cells: [time, text(market?.symbol ?? `market ${entry.market}`), ...(row?.cells ?? [])] };
  });
  return page && { next: page.next, knownFromMs: page.knownFromMs, entries: rows };
}

export const marginPathOf = ({ owner, subaccount }: Pick<Own, "owner" | "subaccount">, name: string): string =>
  `/v1/margin/accounts/${owner}/${subaccount}/${name}?`;

const STATUS_FROM_END = -2;
const ENDS: Readonly<Record<string, string>> = {
  time: "expired",
  unfilled: "no match",
  wouldTake: "would have taken",
  money: "no funds or position",
};

const ordersIn = (subaccountOf: (own: Pick<Own, "subaccount">) => number): History => ({
  heads: ["Side", "Type", "Size", "Filled", "Limit price", "Average price", "Fee", "Status", "Order id"],
  pathOf: (own) => `/v1/accounts/${own.owner}/orders?subaccount=${subaccountOf(own)}&`,
  read(json, catalog) {
    const page = orderHistoryRoute.response.read(json);
    return pageOf(page, { entries: page?.orders, catalog }, (order, market) => ({
      order,
      cells: [
        sideOf(order.side),
        text(order.origin),
        size(market, order.filledSize + order.openSize),
        size(market, order.filledSize),
        price(market, order.price),
        price(market, order.averagePrice),
        money(market, order.fees),
        text(order.why === null ? order.status : (ENDS[order.why] ?? spelledOut(order.why))),
        { ...number(`${order.id}`, `${order.id}`), tone: "dim" },
      ],
    }));
  },
});

/** X16: the chain amends an order by cancelling it and placing one with its id, in the same block. */
export function withAmendments(rows: readonly Row[], open: Own["orders"]): readonly Row[] {
  const orders = [...open, ...rows.flatMap(({ order }) => order ?? [])];
  const counts = new Map<string, number>();
  for (const { market, id, placedMs } of orders)
    counts.set(`${market} ${id} ${placedMs}`, (counts.get(`${market} ${id} ${placedMs}`) ?? 0) + 1);
  return rows.map((row) => {
    if (row.order?.why !== "cancelled") return row;
    const { market, id, placedMs, timeMs } = row.order;
    // An order that was placed and cancelled in one block is not its own successor.
    const hasSuccessor = (counts.get(`${market} ${id} ${timeMs}`) ?? 0) > (placedMs === timeMs ? 1 : 0);
    return hasSuccessor ? { ...row, cells: row.cells.with(STATUS_FROM_END, text("amended")) } : row;
  });
}

const TRIGGERS: History = {
  heads: ["Side", "Type", "Size", "Trigger price", "Limit price", "Status"],
  pathOf: (own) => marginPathOf(own, "triggers"),
  read(json, catalog) {
    const page = triggerHistoryRoute.response.read(json);
    return pageOf(page, { entries: page?.triggers, catalog }, ({ terms, why }, market) => {
      const prices = terms && [price(market, terms.triggerPrice), price(market, terms.limit)];
      const cells = terms && prices && [sideOf(terms.side), text(TRIGGER_WORDS[terms.kind]), size(market, terms.size), ...prices];
      return { cells: [...(cells ?? Array<Cell>(5).fill(NONE)), text(spelledOut(why))] };
    });
  },
};

const MARGIN_FILLS: History = {
  heads: ["Side", "Type", "Price", "Size", "Value", "Fee", "Realized profit", "Payment"],
  pathOf: (own) => marginPathOf(own, "fills"),
  read(json, catalog) {
    const page = marginFillsRoute.response.read(json);
    return pageOf(page, { entries: page?.fills, catalog }, (fill, market) => ({
      cells: [
        sideOf(fill.side),
        text(fill.kind === "trade" ? roleOf(fill.role) : FILL_WORDS[fill.kind]),
        ...traded(market, fill),
        gain(market, fill.profit),
        fill.payment === 0 ? { ...number("0"), shown: "–" } : gain(market, fill.payment),
      ],
      fill: fill.event === null ? undefined : { ...fill, index: fill.event },
    }));
  },
};

const roleOf = (role: string | null): string => (role === "maker" || role === "taker" ? role : "crossed");

const SPOT_FILLS: History = {
  heads: ["Side", "Type", "Price", "Size", "Value", "Fee"],
  pathOf: ({ owner }) => `/v1/accounts/${owner}/trades?subaccount=0&`,
  read(json, catalog) {
    const page = tradeHistoryRoute.response.read(json);
    return pageOf(page, { entries: page?.trades, catalog }, (fill, market) => ({
      cells: [sideOf(fill.side), text(roleOf(fill.role)), ...traded(market, fill)],
      fill,
    }));
  },
};

const FUNDING: History = {
  heads: ["Position", "Rate (%)", "Received"],
  pathOf: (own) => marginPathOf(own, "funding"),
  read(json, catalog) {
    const page = fundingPaymentsRoute.response.read(json);
    const entries = page?.payments.map((payment) => ({ ...payment, timeMs: payment.startMs }));
    return pageOf(page, { entries, catalog }, (payment, market) => ({
      cells: [
        { ...size(market, payment.size), tone: toneOf(payment.size) },
        number(formatUnits(payment.ratePpb, 7)),
        gain(market, -payment.paid),
      ],
    }));
  },
};

/** By tab, and by the choice within it. */
export const HISTORIES = {
  "Order history": { Perpetuals: ordersIn(({ subaccount }) => subaccount), Triggers: TRIGGERS, Spot: ordersIn(() => 0) },
  Fills: { Perpetuals: MARGIN_FILLS, Spot: SPOT_FILLS },
  Funding: { Perpetuals: FUNDING },
} as const;

export const headsOf = ({ heads }: History): readonly string[] => ["Time", "Market", ...heads];

/** RFC 4180, with a byte-order mark so that spreadsheets read it as UTF-8. */
export function csvOf(history: History, rows: readonly Row[]): string {
  const heads = headsOf(history);
  const fieldOf = (cell = NONE): string => (cell.isNumber ? cell.exact : csvTextOf(cell.exact));
  const lines = [heads.map((head) => csvTextOf(head)), ...rows.map(({ cells }) => heads.map((_, at) => fieldOf(cells[at])))];
  return `\uFEFF${lines.map((line) => `${line.join(",")}\r\n`).join("")}`;
}

/** A spreadsheet computes a cell that begins with one of these signs, and in some countries it splits a line at semicolons. */
function csvTextOf(words: string): string {
  const inert = words.replace(/\p{Cc}/gu, " ").replace(/(^|;)(?=[\s"]*[=+\-@＝＋－＠])/g, "$1'");
  return inert === "" ? "" : `"${inert.replaceAll('"', '""')}"`;
}
