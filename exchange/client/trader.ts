/** Trades for one account: signs market operations, sends them and follows them to their result. Orders that may trade at once are sealed
 *  against front-running. Operations that only rest, cancel or move funds are sent open, which is faster. */

import "../../client/codecs.ts";

import { createChainKnowledge } from "../../client/chain_knowledge.ts";
import type { Answer } from "../../client/http.ts";
import type { Joinable } from "../../client/joiner.ts";
import {
  canShare,
  createCallJoiner,
  hasModules,
  hasOrder,
  isJoining,
  type JoinSwitch,
  type Part,
  statusOfPart,
} from "../../client/joining.ts";
import { createNodeLightClient } from "../../client/light_client.ts";
import { SPAN_MAX } from "../../client/nonces.ts";
import { createSendQueue } from "../../client/send_queue.ts";
import {
  createSender,
  type DraftOptions,
  SEND_DEADLINE_MS,
  type SendError,
  type SenderOptions,
  type SendResult,
  unanswered,
  unsent,
} from "../../client/sender.ts";
import { isCancelling } from "../../client/sender_state.ts";
import { decodeMarketOperation, MARKET_OPERATION_KINDS } from "../../types/markets/market_operation.ts";
import type { Operation } from "../../types/transactions/transaction.ts";
import { type NewOrder, placeOrder } from "./market_operations.ts";
import { bestPriceFor, nearProven, priceBeyond, SLIPPAGE_PPM } from "./market_preview.ts";
import { withMarkets } from "./market_rpc.ts";
import { type MarksRead, readMarks, sharedRead } from "./marks.ts";
import { type BestPrices, bestPricesIn, createPretradeReader } from "./pretrade.ts";
import type { TradeProof } from "./trader_proof.ts";

/** emptyBook: the other side of the book is empty, and the market has no proven price. unprovenPrice: the node has not proven the markets'
 *  prices (CL61). */
export type TradeFlaw = SendError | "emptyBook" | "unprovenPrice";
export type TradeResult = Exclude<SendResult<TradeFlaw>, Executed> | ReportedTrade;

type Executed = Extract<SendResult, { readonly type: "executed" }>;

/** OL6: a result as one node has reported it. */
export interface ReportedTrade extends Executed {
  readonly proven: "none";
  /** Waits until the validators' certificate confirms this result. A copy of the result lacks this method. */
  prove(options?: { readonly signal?: AbortSignal | undefined }): Promise<TradeProof>;
}

/** A trader joins only orders and quotes. */
export interface TraderOptions extends SenderOptions, JoinSwitch {}

/** The result of a whole transaction. */
type Sent =
  Exclude<SendResult, Executed> | { readonly type: "executed"; readonly result: Executed; readonly prove: ReportedTrade["prove"] };

interface Orders extends Joinable {
  readonly operations: readonly Operation[];
  part?: Part;
}

export interface SendOptions {
  /** By default a transaction is sealed if one of its operations may take liquidity. */
  readonly isSealed?: boolean | undefined;
}

export interface Trader {
  /** Sends all operations in one transaction; linked ones succeed or fail together. Calls may overlap, and are then executed in any
   *  order. */
  send(operations: readonly Operation[], options?: SendOptions): Promise<TradeResult>;
  /** A market order: trades at once, up to `slippagePpm` millionths beyond the best price. The default is 10,000, which is 1 %. The
   *  best price counts only as far as it is near a proven one (CL61). */
  take(
    order: Omit<NewOrder, "price" | "mode" | "tillMs"> & { readonly slippagePpm?: number | undefined },
    options?: SendOptions,
  ): Promise<TradeResult>;
}

const MARKS_PAUSE_MS = 250;

/** What a node responds if it is asked for the book of a market that it does not have. */
const NO_MARKET: Answer<never> = {
  ok: false,
  failure: {
    type: "refused",
    httpStatus: 404,
    code: "notFound",
    message: "there is no such market",
    canRetry: false,
    advice: "see /v1/markets",
  },
};

/** Creates a low-level trader, which signs, sends and follows the market operations of one account. */
export function createTrader(options: TraderOptions): Trader {
  const { deadlineMs = SEND_DEADLINE_MS } = options;
  const rpc = withMarkets(options.rpc);
  const light = createNodeLightClient(options, createChainKnowledge());
  const sender = createSender(options, light);
  const readPretrade = createPretradeReader();
  const provenMarks = sharedRead(() => awaitMarks(() => readMarks(rpc.call, light), deadlineMs));
  const inTurn = createSendQueue<Sent>({ deadlineMs, inFlightMax: SPAN_MAX, tooOld: () => unsent("waitedTooLong") });
  const joinerOf = ({ isSealed }: { readonly isSealed: boolean }) =>
    createCallJoiner<Orders, Sent>((calls, { canPart }) => {
      const all: Operation[] = [];
      for (const call of calls) {
        call.part = { first: all.length, count: call.size };
        all.push(...call.operations);
      }
      return sendInTurn(all, { isSealed, canPart });
    });
  const joiners = { open: joinerOf({ isSealed: false }), sealed: joinerOf({ isSealed: true }) };

  async function sendNow(operations: readonly Operation[], how: DraftOptions): Promise<Sent> {
    const first = await sender.prepare(operations, how);
    if ("type" in first) return first;
    const result = await sender.follow(first, { via: rpc });
    if (result.type !== "executed") return result;
    const { status, transaction = first } = result;
    const prove: ReportedTrade["prove"] = async ({ signal } = {}) =>
      (await import("./trader_proof.ts")).proveTrade({ ...options, light }, { transaction, status, signal });
    return { type: "executed", result, prove };
  }

  // CL25: a cancel never waits behind an order that is stuck.
  const sendInTurn: typeof sendNow = (operations, how) =>
    isCancelling(operations) ? sendNow(operations, how) : inTurn(operations, () => sendNow(operations, how));

  async function send(operations: readonly Operation[], { isSealed = operations.some(mayTake) }: SendOptions = {}): Promise<TradeResult> {
    const isShareable = isJoining(options) && canShare({ slots: operations }, { isSealed, isAsked: false });
    // GW2: the operation of a module could exceed the allowance, and fail all that follow it.
    const isJoined = isShareable && hasOrder(operations) && !hasModules(operations);
    const call: Orders = { operations, size: operations.length, isPrompt: !isSealed };
    const sent = await (isJoined ? joiners[isSealed ? "sealed" : "open"](call) : sendInTurn(operations, { isSealed }));
    if (sent.type !== "executed") return sent;
    const { result, prove } = sent;
    const status = call.part === undefined ? result.status : statusOfPart(result.status, call.part);
    // The method is not enumerable, so that a result can still be cloned and compared.
    return Object.defineProperty({ ...result, status, proven: "none" }, "prove", { value: prove }) as ReportedTrade;
  }

  /** CL47: whatever the node says, no request names the market of an encrypted order. */
  async function bestPricesOf(market: number, { isSealed = true }: SendOptions = {}): Promise<Answer<BestPrices>> {
    if (!isSealed) return rpc.book({ market, depth: 1 });
    const all = await readPretrade(rpc, {});
    if (!all.ok) return all;
    return market >= 1 && market <= all.value.lastMarket ? { ok: true, value: bestPricesIn(all.value, market) } : NO_MARKET;
  }

  return {
    send,
    async take({ slippagePpm = SLIPPAGE_PPM, ...order }, how) {
      const [book, marks] = await Promise.all([bestPricesOf(order.market, how), provenMarks()]);
      if (!book.ok) return unanswered(book.failure);
      if (!marks.ok) return "failure" in marks ? unanswered(marks.failure) : unsent("unprovenPrice");
      const best = nearProven(order.side, bestPriceFor(order.side, book.value), marks.value.prices.get(order.market));
      if (best === undefined) return unsent("emptyBook");
      return send([placeOrder({ ...order, mode: "immediateOrCancel", price: priceBeyond(order.side, best, slippagePpm) })], how);
    },
  };
}

/** A node that has just started has no certified state for a few blocks. */
async function awaitMarks(read: () => Promise<MarksRead>, deadlineMs: number): Promise<MarksRead> {
  for (const endMs = performance.now() + deadlineMs; ; await new Promise((resolve) => setTimeout(resolve, MARKS_PAUSE_MS))) {
    const marks = await read();
    if (marks.ok || !["behind", "notCertified"].includes(marks.reason) || performance.now() >= endMs) return marks;
  }
}

/** True for an order that may trade at once, which others could front-run. */
function mayTake(operation: Operation): boolean {
  if (operation.kind !== MARKET_OPERATION_KINDS.place) return false;
  const decoded = decodeMarketOperation(operation);
  return decoded?.type === "place" && decoded.mode !== "postOnly";
}
