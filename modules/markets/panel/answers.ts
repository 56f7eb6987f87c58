/** What a node answers about markets, as far as the page shows it. Read by hand once more, since the SDK's own readers bring along all codecs, which only the
 *  thread that checks proofs needs. */

import { integerOf, type JsonObject, listOf, objectOf, textOf } from "../../../client/json.ts";

export interface ShownMarket {
  readonly market: number;
  readonly base: number;
  readonly quote: number;
  readonly lot: number;
  readonly tickValue: number;
  /** open, noTakers, cancelsOnly. */
  readonly state: string;
  readonly bid: number | undefined;
  readonly ask: number | undefined;
}

export interface Level {
  readonly price: number;
  readonly size: number;
}

export interface ShownBook {
  readonly bids: readonly Level[];
  readonly asks: readonly Level[];
}

export interface Candle {
  readonly startMs: number;
  readonly open: number;
  readonly high: number;
  readonly low: number;
  readonly close: number;
  readonly size: number;
}

export interface Fill {
  readonly height: number;
  readonly index: number;
  readonly timeMs: number;
  readonly price: number;
  readonly size: number;
  /** buy, sell, or both where sealed orders met in the middle. */
  readonly taker: string;
  readonly buyer: string | undefined;
  readonly market: number;
  /** Numbers of their subaccounts. */
  readonly subaccounts: Readonly<Record<"buyer" | "seller", number>>;
}

export interface Held {
  readonly orders: readonly (Level & { readonly market: number; readonly id: number; readonly side: string })[];
}

const LIST_MAX = 65_536;

/** These fields, all of them whole numbers. */
function numbersOf<Name extends string>(value: unknown, names: readonly Name[]): Readonly<Record<Name, number>> | undefined {
  const json = objectOf(value);
  const fields = names.map((name) => [name, integerOf(json?.[name])] as const);
  return fields.some(([, field]) => field === undefined) ? undefined : (Object.fromEntries(fields) as Record<Name, number>);
}

const listIn = <Item>(value: unknown, name: string, read: (item: unknown) => Item | undefined): readonly Item[] | undefined =>
  listOf(objectOf(value)?.[name], read, LIST_MAX);

export const marketsOf = (value: unknown): readonly ShownMarket[] | undefined =>
  listIn(value, "markets", (item) => {
    const json = objectOf(item);
    const numbers = numbersOf(item, ["market", "base", "quote", "lot", "tickValue"]);
    return numbers && { ...numbers, state: textOf(json?.state) ?? "", bid: integerOf(json?.bid), ask: integerOf(json?.ask) };
  });

const levelOf = (item: unknown): Level | undefined => numbersOf(item, ["price", "size"]);

export function bookOf(value: unknown): ShownBook | undefined {
  const [bids, asks] = [listIn(value, "bids", levelOf), listIn(value, "asks", levelOf)];
  return bids === undefined || asks === undefined ? undefined : { bids, asks };
}

export const candlesOf = (value: unknown): readonly Candle[] | undefined =>
  listIn(value, "candles", (item) => numbersOf(item, ["startMs", "open", "high", "low", "close", "size"]));

export interface FillsPage {
  readonly toHeight: number;
  readonly fills: readonly Fill[];
}

export function fillsOf(value: unknown): FillsPage | undefined {
  const fills = listIn(value, "fills", (item) => fillOf(objectOf(item)));
  const toHeight = integerOf(objectOf(value)?.toHeight);
  return fills === undefined || toHeight === undefined ? undefined : { toHeight, fills };
}

function fillOf(json: JsonObject | undefined): Fill | undefined {
  const numbers = numbersOf(json, ["height", "index", "timeMs", "market", "price", "size"]);
  const buyer = objectOf(json?.buyer);
  const subaccounts = { buyer: integerOf(buyer?.subaccount) ?? 0, seller: integerOf(objectOf(json?.seller)?.subaccount) ?? 0 };
  return numbers && { ...numbers, taker: textOf(json?.taker) ?? "", buyer: textOf(buyer?.owner), subaccounts };
}

export function heldOf(value: unknown): Held | undefined {
  const orders = listIn(value, "orders", (item) => {
    const numbers = numbersOf(item, ["market", "id", "price", "size"]);
    return numbers && { ...numbers, side: textOf(objectOf(item)?.side) ?? "" };
  });
  return orders && { orders };
}

const ENDS: Readonly<Record<string, string>> = {
  unfilled: "found nobody at its price",
  wouldTake: "would have traded at once, and was only to rest",
  cancelled: "is cancelled",
};

/** What became of an order, in words. */
export function outcomeOf(value: unknown): string | undefined {
  const sizes = numbersOf(value, ["filledSize", "openSize"]);
  if (sizes === undefined) return undefined;
  if (sizes.openSize === 0) return "the order is filled";
  const why = textOf(objectOf(value)?.why);
  const rest = why === undefined ? "waits in the book" : (ENDS[why] ?? `is gone (${why})`);
  return `${sizes.filledSize === 0 ? "the order" : `${sizes.filledSize} lots are filled, the rest`} ${rest}`;
}
