/** Replays a LOBSTER message file of Nasdaq on the ledger's book. The ledger decides who trades and what the best level is. The file only
 *  says which orders come and go, and which maker Nasdaq chose. */

import type { ExecutionResult } from "../../../../types/application.ts";
import { assert } from "../../../../types/assert.ts";
import type { AccountId } from "../../../../types/ids.ts";
import { encodeMarketOperation, type MarketOperation } from "../../../../types/markets/market_operation.ts";
import type { Side } from "../../../../types/markets/terms.ts";
import { decodeMarketEvents } from "../../../types/markets/market_event.ts";
import { TRADERS, VENUE } from "../sim/compared_chain.ts";
import type { LocalChain } from "../sim/local_chain.ts";
import { CASH, COIN, MARKET, order, takes } from "./market_fixture.ts";

type Plan = readonly [sender: AccountId, ...operations: readonly MarketOperation[]];

interface Message {
  readonly type: "new" | "reduced" | "deleted" | "executed";
  readonly id: number;
  readonly size: number;
  /** In cents. */
  readonly price: number;
  readonly side: Side;
}

export interface Replayed {
  /** Ask, its size, bid and its size after each block. */
  readonly tops: readonly string[];
  readonly executions: number;
  /** The executions in which the ledger filled the order that Nasdaq names, and no other. */
  readonly namedMakers: number;
}

const TYPES = [undefined, "new", "reduced", "deleted", "executed"] as const;
/** One subaccount cannot hold all open orders (X11). */
const SUBACCOUNTS = 4;
const GRAINS = 2 * 10 ** 11;
const [MAKER, TAKER] = TRADERS as [AccountId, AccountId];
/** A cent is a tick, and a scaled base unit of the quote asset. */
const CENTS_OF_UNIT = 100;
const FILE_PRICE_OF_CENT = 100;
const OPERATIONS_MAX = 500;

export function replayMessages(chain: LocalChain, csv: string): Replayed {
  openMarket(chain);
  const replay = new Replay(chain);
  const messages = parseMessages(csv);
  for (const message of withUnseenOrders(messages)) {
    // The book of the orders from before the file is no part of the hour.
    if (message === messages[0]) replay.tops.length = 0;
    replay.apply(message);
  }
  return replay;
}

/** Leaves out the rows that repeat the one before. */
export const changesOf = (rows: readonly string[]): readonly string[] => rows.filter((row, at) => row !== rows[at - 1]);

/** The length of a longest common subsequence, by Myers' algorithm. */
export function countCommon(left: readonly string[], right: readonly string[]): number {
  const furthest = new Map([[1, 0]]);
  for (let edits = 0; ; edits++) {
    for (let diagonal = -edits; diagonal <= edits; diagonal += 2) {
      let at = Math.max((furthest.get(diagonal - 1) ?? -2) + 1, furthest.get(diagonal + 1) ?? -1);
      while (at < left.length && left[at] === right[at - diagonal]) at++;
      if (at >= left.length && at - diagonal >= right.length) return (left.length + right.length - edits) / 2;
      furthest.set(diagonal, at);
    }
  }
}

/** Executions of hidden orders do not concern the book. */
function parseMessages(csv: string): readonly Message[] {
  return csv.split("\n").flatMap((line) => {
    const [, code = 0, id = 0, size = 0, price = 0, direction] = line.split(",").map(Number);
    const type = TYPES[code];
    return type === undefined ? [] : [{ type, id, size, price: price / FILE_PRICE_OF_CENT, side: direction === 1 ? "buy" : "sell" }];
  });
}

/** Some orders were placed before the file begins, or outside its 50 levels. Each enters before the first order with a higher id, with
 *  the size that the file takes from it later. */
function withUnseenOrders(messages: readonly Message[]): readonly Message[] {
  const seen = new Set(messages.filter(({ type }) => type === "new").map(({ id }) => id));
  const unseen = [
    ...Map.groupBy(
      messages.filter(({ id }) => !seen.has(id)),
      ({ id }) => id,
    ).values(),
  ]
    .map((own): Message => ({ ...(own[0] as Message), type: "new", size: own.reduce((sum, { size }) => sum + size, 0) }))
    .sort((left, right) => right.id - left.id);
  return messages.flatMap((message) => {
    const earlier: Message[] = [];
    while ((unseen.at(-1)?.id ?? Number.POSITIVE_INFINITY) <= message.id) earlier.push(unseen.pop() as Message);
    return [...earlier, message];
  });
}

function openMarket(chain: LocalChain): void {
  const listing: Plan = [
    VENUE,
    { type: "assetAdmit", asset: COIN, grainDigits: 0, unit: 0 },
    { type: "assetAdmit", asset: CASH, grainDigits: 0, unit: CENTS_OF_UNIT },
    { type: "marketOpen", market: MARKET, base: COIN, quote: CASH, lot: 1, tickValue: 1 },
  ];
  const funding = Array.from({ length: SUBACCOUNTS }, (_, subaccount): MarketOperation[] => [
    { type: "subaccountOpen", subaccount },
    ...[COIN, CASH].map((asset) => ({ type: "deposit", subaccount, asset, grains: GRAINS }) as const),
  ]).flat();
  execute(chain, [listing, [MAKER, ...funding], [TAKER, ...funding]]);
}

function execute(chain: LocalChain, plans: readonly Plan[]): ExecutionResult {
  const open = plans.map(([sender, ...operations]) => ({ sender, operations: operations.map(encodeMarketOperation) }));
  const result = chain.ledger.execute(chain.compose({ afterMs: 100, open }).block);
  for (const { code } of result.receipts) assert(code === 0, "the ledger accepts every message");
  return result;
}

/** Messages behind the best level share a block with the next one that concerns it. They are `limit` orders, which rest in the order of
 *  their block (X21). */
class Replay implements Replayed {
  readonly tops: string[] = [];
  executions = 0;
  namedMakers = 0;
  readonly #chain: LocalChain;
  /** The open orders by the file: for each side and price by id, in the order of their arrival. */
  readonly #open = { buy: new Map<number, Map<number, Message>>(), sell: new Map<number, Map<number, Message>>() };
  #pending: MarketOperation[] = [];
  #best = { buy: 0, sell: Number.POSITIVE_INFINITY };

  constructor(chain: LocalChain) {
    this.#chain = chain;
  }

  apply(message: Message): void {
    const { type, id, side, price } = message;
    if (type === "executed") return this.#execute(message);
    if (type === "new") {
      this.#levelOf(message).set(id, message);
      this.#pending.push(placeOf(message));
    } else if (type === "deleted") {
      this.#levelOf(message).delete(id);
      this.#pending.push(cancelOf(message));
    } else {
      this.#reduce(message);
      this.#reenter(message, this.#queueAt(message));
    }
    const isBehind = side === "buy" ? price < this.#best.buy : price > this.#best.sell;
    if (!isBehind || this.#pending.length > OPERATIONS_MAX) this.#runBlock([]);
  }

  #execute(message: Message): void {
    const { id, side, price, size } = message;
    const fills = this.#runBlock([[TAKER, takes(0, side === "buy" ? "sell" : "buy", price, size)]]);
    const makers = fills.map(({ buyer, seller }) => (side === "buy" ? buyer : seller));
    const queue = this.#queueAt(message);
    this.#reduce(message);
    this.executions += 1;
    if (fills.length === 1 && makers[0]?.id === id && fills[0]?.size === size) this.namedMakers += 1;
    else {
      // The file goes on with Nasdaq's choice, so the level is set to that.
      const resting = queue.filter((each) => !makers.some((maker) => maker.id === each.id && maker.left === 0));
      this.#reenter(message, resting);
    }
  }

  #reduce(message: Message): void {
    const { id, size } = message;
    const level = this.#levelOf(message);
    const before = level.get(id) as Message;
    if (before.size > size) level.set(id, { ...before, size: before.size - size });
    else level.delete(id);
  }

  /** On Nasdaq a reduced order keeps its place, and here it does not (X23). So the whole level enters again in its order. */
  #reenter(level: Message, resting: readonly Message[]): void {
    this.#pending.push(...resting.map(cancelOf), ...this.#queueAt(level).map(placeOf));
  }

  #queueAt(message: Message): readonly Message[] {
    return [...this.#levelOf(message).values()];
  }

  #levelOf({ side, price }: Message): Map<number, Message> {
    const level = this.#open[side].get(price) ?? new Map<number, Message>();
    this.#open[side].set(price, level);
    return level;
  }

  #runBlock(takers: readonly Plan[]) {
    const makers: readonly Plan[] = this.#pending.length === 0 ? [] : [[MAKER, ...this.#pending]];
    this.#pending = [];
    const { events } = execute(this.#chain, [...makers, ...takers]);
    const { asks: [ask] = [], bids: [bid] = [] } = this.#chain.markets.book({ market: MARKET, depth: 1 }) ?? {};
    this.#best = { buy: bid?.price ?? 0, sell: ask?.price ?? Number.POSITIVE_INFINITY };
    if (ask !== undefined && bid !== undefined)
      this.tops.push([ask, bid].flatMap(({ price, size }) => [price * FILE_PRICE_OF_CENT, size]).join());
    return (decodeMarketEvents(events?.bytes ?? new Uint8Array(0)) ?? []).filter((event) => event.type === "fill");
  }
}

const placeOf = ({ id, side, price, size }: Message): MarketOperation => order(id, side, price, size, { subaccount: id % SUBACCOUNTS });
const cancelOf = ({ id }: Message): MarketOperation => ({ type: "cancel", subaccount: id % SUBACCOUNTS, market: MARKET, id, openSize: 0 });
