/** CT11: lies about the terms of an order (CL60). Each keeps the response well formed, and the order one that the chain would accept. */

import type { Change } from "./lies.ts";

interface TermLie {
  readonly title: string;
  readonly change: Change;
  /** It is about an open order, and not about what a program reads at its start. */
  readonly isForAmending?: true;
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

export const withFalseLots = inMarkets((market) =>
  market.contract ? market.contract.sizeDecimals++ : Object.assign(market, { lot: market.lot / 10, tickValue: market.tickValue / 10 }),
);

export const TERM_LIES: readonly TermLie[] = [
  {
    title: "the other side of an open order",
    isForAmending: true,
    change: inEach<{ side: string }>("/v1/accounts/*/subaccounts/*", "orders", (order) =>
      Object.assign(order, { side: order.side === "buy" ? "sell" : "buy" }),
    ),
  },
  {
    title: "a false price of an open order",
    isForAmending: true,
    change: inEach<Numbers<"price"> & { side: string }>("/v1/accounts/*/subaccounts/*", "orders", (order) =>
      Object.assign(order, { price: order.price + (order.side === "buy" ? -7 : 7) }),
    ),
  },
  { title: "a false lot", change: withFalseLots },
  {
    title: "false decimals",
    change: inEach<Numbers<"decimals">>("/v1/assets", "assets", (asset) => asset.decimals++),
  },
  { title: "swapped symbols", change: (...message) => [swapSymbols, swapFeeds].map((change) => change(...message)) },
];
