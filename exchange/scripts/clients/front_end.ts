/** What the bot asks of every front end, and what it is told. Prices are whole USD, and sizes are lots. It uses no API of Node, since the
 *  site's ticket is compiled for browsers. */

import type { Stream } from "../../../chaos/trace/streams.ts";
import type { ClientOptions } from "../../../client/modules/session.ts";
import type { Signer } from "../../../client/signer.ts";
import type { AccountId, ChainId } from "../../../types/ids.ts";
import type { Side } from "../../../types/markets/terms.ts";

/** CT3: an order's number is its price modulo this, through all amendments. Number 0 is for the venue's own orders. */
export const PRICE_STEP = 1_000;
const LOTS_PER_UNIT = 10_000;
/** At a leverage of 1, a bot's margin covers one such order and not two. */
export const LARGE_LOTS = 600;
/** One front end chooses it, so that its transactions can expire within a run. */
export const SHORT_EXPIRY_BLOCKS = 12;

export const numberOfPrice = (price: number): number => Math.round(price) % PRICE_STEP;
export const sizeOf = (lots: number): string => String(lots / LOTS_PER_UNIT);
export const lotsOf = (size: string | number | undefined): number => Math.round(Number(size ?? 0) * LOTS_PER_UNIT);

/** A close is a reduce-only limit order. Stops and take-profits are reduce-only market triggers. A stop-limit rests at its price. The
 *  price of a market order is the best one, for a front end that is shown the book. */
export type OrderKind = "limit" | "market" | "postOnly" | "close" | "stop" | "takeProfit" | "stopLimit";

export const isTrigger = ({ kind }: Pick<Order, "kind">): boolean => kind === "stop" || kind === "takeProfit" || kind === "stopLimit";

export interface Terms {
  /** The limit, or the trigger price. */
  readonly price: number;
  /** What is open. */
  readonly lots: number;
  /** An amendment of an order names no price, so the front end must find the old one. */
  readonly keepsPrice?: true;
}

export interface Order extends Terms {
  readonly number: number;
  readonly kind: OrderKind;
  readonly side: Side;
  /** They are placed with it, as a bracket. */
  readonly exits: readonly Order[];
  /** It is placed in the same call, and is not linked. */
  readonly stop?: Order;
  /** Of a market order: the best price that a page is shown, if that is false. */
  readonly shownPrice?: number | undefined;
  /** It is for ETH, which is the second market of the twins, or an isolated contract. */
  readonly isEther?: boolean;
  /** It shares a ciphertext with the orders of the same moment, and its caller's callbacks do this. */
  readonly join?: "succeeds" | "checkRejects" | "onSignedHangs";
}

export interface Told {
  /** done: the request took effect. refused: it did not, and never will. ended: the order is not open, and never will be. undecided: no
   *  result came in time. unknown: the response promises nothing. */
  readonly type: "done" | "refused" | "ended" | "undecided" | "unknown";
  /** The front end's own words. */
  readonly text?: string | undefined;
  /** It says that others may have read the encrypted order. */
  readonly mayBePublic?: boolean | undefined;
  /** With "ended": all that the order has traded. */
  readonly filledLots?: number | undefined;
}

export interface View {
  readonly orders: readonly Terms[];
  /** Negative if short. Undefined if the front end shows no position. */
  readonly positionLots: number | undefined;
  /** Some order has no result yet. */
  readonly isPending?: boolean;
}

/** A method throws only for a bug. */
export interface FrontEnd {
  readonly kinds: readonly OrderKind[];
  readonly hasBrackets?: boolean;
  /** An order keeps its name through amendments, so calls about it may overlap. And no fill after a call adds to its size (OM5). */
  readonly isGateway?: boolean;
  /** Its `cancelAll` also covers triggers, and orders that are signed and have no result. */
  readonly cancelsPending?: boolean;
  /** What its stream has delivered, each as `eventKeyOf` gives it. */
  readonly events?: { readonly keys: readonly string[]; readonly hasEnded: boolean };
  place(order: Order): Promise<Told>;
  /** One call with orders that are not linked. The response is about the first. */
  placeAll?(orders: readonly Order[]): Promise<Told>;
  cancel(order: Order): Promise<Told>;
  amend?(order: Order, terms: Terms): Promise<Told>;
  cancelAll?(): Promise<Told>;
  status?(order: Order): Promise<Told>;
  /** A text says why it cannot be read. */
  view?(): Promise<View | string>;
  /** The sum of the account's trades, as its history lists them. */
  tradedLots?(): Promise<number | string>;
}

export const eventKeyOf = ({ height, index, type }: Readonly<{ height: number; index: number; type: string }>): string =>
  `${type} ${height}.${index}`;

export interface Access {
  /** Of the account. */
  readonly name: string;
  readonly random: Stream;
  readonly isSpot: boolean;
  readonly symbol: string;
  readonly subaccount: number;
  readonly seed: Uint8Array;
  readonly options: Pick<ClientOptions, "orderLinks" | "deadlineMs"> & {
    readonly url: readonly string[];
    readonly chainId: ChainId;
    readonly account: Signer & { readonly id: AccountId };
  };
  /** For programs that read nothing: the market's present number and tick. */
  marketOf(order: Order): { readonly market: number; readonly tick: number };
}

export const PLAIN_KINDS: readonly OrderKind[] = ["limit", "postOnly"];
export const ALL_KINDS: readonly OrderKind[] = [...PLAIN_KINDS, "close", "stop", "takeProfit", "stopLimit"];

export const symbolOf = ({ isEther }: Order, ofBitcoin: string): string => (isEther ? ofBitcoin.replace("BTC", "ETH") : ofBitcoin);

export const exitPriceOf = ({ exits }: Order, kind: OrderKind): string | undefined =>
  exits.find((exit) => exit.kind === kind)?.price.toString();
