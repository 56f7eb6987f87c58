/** CT11: lies about the terms of an order (CL60). Each keeps the response well formed, and the order one that the chain would accept. */

import type { Change } from "./lies.ts";

export interface TermLie {
  readonly title: string;
  readonly change: Change;
  /** The calls that meet it: new orders of these kinds, or an amendment of the first such one. */
  readonly kinds: readonly ("limit" | "market" | "stop")[];
  readonly isForAmending?: true;
  /** It is about what a program reads at its start. */
  readonly isForStarting?: true;
  /** The factor by which a page's subscription falsifies the best price, against the trader. */
  readonly worsening?: number;
}

type Numbers<Name extends string> = Record<Name, number>;
type Listed = Numbers<"base" | "lot" | "tickValue"> & { contract?: { feed: string; sizeDecimals: number } };

/** Changes each entry of a list in the body of a route. */
const inEach =
  <Entry>(route: string, list: string, change: (entry: Entry) => unknown): Change =>
  (kind, { body }) => {
    for (const entry of kind === route ? (Object(body)[list] ?? []) : []) change(entry);
  };

const inMarkets = (change: (market: Listed) => unknown): Change => inEach("/v1/markets", "markets", change);
const swapped = (text: string): string => text.replace(/BTC|ETH/, (name) => (name === "BTC" ? "ETH" : "BTC"));

const swapSymbols = inEach<{ symbol: string }>("/v1/assets", "assets", (asset) => Object.assign(asset, { symbol: swapped(asset.symbol) }));
const swapFeeds = inMarkets(({ contract }) => contract && Object.assign(contract, { feed: swapped(contract.feed) }));

/** Changes each entry of a list in the output of one of margin's queries. */
const inOutput =
  <Entry>(query: string, list: string, change: (entry: Entry) => unknown): Change =>
  (kind, { body }) => {
    for (const entry of kind.endsWith(`/${query}`) ? (Object(body).output?.[list] ?? []) : []) change(entry);
  };

/** It is within the chain's band, so that only the client can refuse it. */
const WORSENING = 1.08;
const worse = (side: string, price: number): number => Math.round(side === "buy" ? price * WORSENING : price / WORSENING);
/** The twins buy in the first market, and sell in the second. */
const sideIn = (market: number): string => (market === 1 ? "buy" : "sell");

const worseBooks = inEach<Numbers<"market" | "bid" | "ask">>("/v1/pretrade", "prices", (each) =>
  Object.assign(each, { bid: each.bid && worse("sell", each.bid), ask: each.ask && worse("buy", each.ask) }),
);
const worseMarks = inOutput<Numbers<"market" | "mark">>("contracts", "contracts", (each) =>
  Object.assign(each, { mark: worse(sideIn(each.market), each.mark) }),
);

const together =
  (...changes: readonly Change[]): Change =>
  (...message) => {
    for (const change of changes) change(...message);
  };

const AT_START = { kinds: ["limit", "market", "stop"], isForStarting: true } as const;

export const withFalseLots = inMarkets((market) =>
  market.contract ? market.contract.sizeDecimals++ : Object.assign(market, { lot: market.lot / 10, tickValue: market.tickValue / 10 }),
);

export const TERM_LIES: readonly TermLie[] = [
  {
    title: "the other side of an open order",
    kinds: ["limit"],
    isForAmending: true,
    change: inEach<{ side: string }>("/v1/accounts/*/subaccounts/*", "orders", (order) =>
      Object.assign(order, { side: order.side === "buy" ? "sell" : "buy" }),
    ),
  },
  {
    title: "a false price of an open order",
    kinds: ["limit"],
    isForAmending: true,
    change: inEach<Numbers<"price"> & { side: string }>("/v1/accounts/*/subaccounts/*", "orders", (order) =>
      Object.assign(order, { price: order.price + (order.side === "buy" ? -7 : 7) }),
    ),
  },
  { title: "worse best prices and marks", kinds: ["market", "stop"], worsening: WORSENING, change: together(worseBooks, worseMarks) },
  {
    title: "empty books",
    kinds: ["market"],
    change: (kind, { body }) => kind === "/v1/pretrade" && Object.assign(Object(body), { prices: [] }),
  },
  {
    title: "a larger position",
    kinds: ["stop"],
    change: inOutput<Numbers<"size">>("health", "positions", (position) => Object.assign(position, { size: 10 * position.size })),
  },
  {
    title: "false prices of a trigger",
    kinds: ["stop"],
    isForAmending: true,
    change: inOutput<Numbers<"triggerPrice" | "limit"> & { side: string }>("health", "triggers", (each) =>
      Object.assign(each, { triggerPrice: worse(each.side, each.triggerPrice), limit: worse(each.side, each.limit) }),
    ),
  },
  { title: "a false lot", ...AT_START, change: withFalseLots },
  {
    title: "false decimals",
    ...AT_START,
    change: inEach<Numbers<"decimals">>("/v1/assets", "assets", (asset) => asset.decimals++),
  },
  { title: "swapped symbols", ...AT_START, change: together(swapSymbols, swapFeeds) },
];
