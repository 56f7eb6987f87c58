/** Trades for one account: signs operations on markets, sends them and follows them to their result. What may trade at once is sealed, so that nobody can
 *  react to it before its place is final; what only rests, cancels or moves money is sent open, which is quicker. */

import "./codecs.ts";

import { type ChainId, Height } from "../types/ids.ts";
import { decodeMarketOperation, MARKET_OPERATION_KINDS } from "../types/markets/market_operation.ts";
import type { Side } from "../types/markets/markets.ts";
import type { SealingKey } from "../types/sealing/sealing.ts";
import type { Operation } from "../types/transactions/transaction.ts";
import type { ChainTrust } from "./certified_header.ts";
import { type FollowResult, submitAndFollow } from "./follow.ts";
import type { GenesisAnswer } from "./genesis.ts";
import type { RpcFailure } from "./http.ts";
import type { KeyProofFlaw } from "./key_proof.ts";
import type { Account } from "./keys.ts";
import { createLightClient, type LightClientOptions, type LightFlaw } from "./light_client.ts";
import { type NewOrder, placeOrder } from "./market_operations.ts";
import { type PreparedTransaction, signOpen } from "./open.ts";
import type { OperationFlaw } from "./operations.ts";
import type { Rpc } from "./rpc.ts";
import { feeFor, type Sealer, type SealFlaw, sealTransaction } from "./seal.ts";
import { RENEWAL_MS } from "./validator_sets.ts";

/** otherChain: the node runs another chain. generating: the validators make their sealing key. emptyBook: there is nobody to trade with. Others: the key is
 *  not the validators', or the operations cannot be signed. */
export type TradeFlaw = "generating" | "emptyBook" | "replacedKey" | LightFlaw | KeyProofFlaw | SealFlaw | OperationFlaw;

export type TradeResult =
  | Executed
  /** `transaction`: to follow it further, or to send it again: its nonce lets it count once (X15). */
  | (Exclude<FollowResult, Executed> & { readonly transaction: PreparedTransaction })
  | { readonly type: "notSent"; readonly reason: TradeFlaw }
  | { readonly type: "notSent"; readonly reason: "unanswered"; readonly failure: RpcFailure };

type Executed = Extract<FollowResult, { readonly type: "executed" }>;

export interface TraderOptions {
  readonly rpc: Rpc;
  readonly chainId: ChainId;
  readonly account: Account;
  /** How long an order is followed; it may be executed later all the same. Left out: 30 s. */
  readonly deadlineMs?: number | undefined;
  /** Left out: what runs everywhere. */
  readonly suite?: Sealer | undefined;
  readonly bls?: ChainTrust["bls"];
  /** As for the light client, which tells whose sealing key counts. */
  readonly checkpoint?: LightClientOptions["checkpoint"];
  /** Left out: the runtime's clock. */
  readonly nowMs?: (() => number) | undefined;
}

export interface SendOptions {
  /** Left out: sealed if one of the operations may take. */
  readonly isSealed?: boolean | undefined;
}

export interface Trader {
  /** All in one transaction. Linked ones succeed together. Calls may overlap, and are then executed in any order. */
  send(operations: readonly Operation[], options?: SendOptions): Promise<TradeResult>;
  /** Takes what the book has at once, up to `slippagePpm` millionths beyond its best price (left out: 10,000, which is 1 %). */
  take(
    order: Omit<NewOrder, "price" | "mode" | "tillMs"> & { readonly slippagePpm?: number | undefined },
    options?: SendOptions,
  ): Promise<TradeResult>;
}

const DEADLINE_MS = 30_000;
const PAUSES = { pauseMsMin: 20, pauseMsMax: 500 } as const;
const EXPIRES_AFTER = 300;
/** X28: all look alike who seal up to so many operations. */
const COMMON_GAS_LIMIT = 3;
const COMMON_SIZE_CLASS = 0;
const SLIPPAGE_PPM = 10_000;
const PRICE_MAX = 2 ** 30 - 1;
/** Validators may change their key; an old one is refused. */
const KEY_MS = 60_000;

type Unsent = Extract<TradeResult, { readonly type: "notSent" }>;
const unsent = (reason: TradeFlaw): Unsent => ({ type: "notSent", reason });
const unanswered = (failure: RpcFailure): Unsent => ({ type: "notSent", reason: "unanswered", failure });

export function createTrader(options: TraderOptions): Trader {
  const { rpc, chainId, account, deadlineMs = DEADLINE_MS, nowMs = () => Date.now() } = options;
  const light = createLightClient({ rpc, chainId, bls: options.bls, checkpoint: options.checkpoint, nowMs });
  let renewedMs: number | undefined;
  let chain: GenesisAnswer | undefined;
  let key: { readonly value: SealingKey; readonly untilMs: number } | undefined;

  async function learnChain(): Promise<GenesisAnswer | Unsent> {
    if (chain !== undefined) return chain;
    const answer = await rpc.genesis();
    if (!answer.ok) return unanswered(answer.failure);
    if (answer.value.chainId !== chainId) return unsent("otherChain");
    chain = answer.value;
    return chain;
  }

  async function learnKey(): Promise<SealingKey | Unsent> {
    if (key !== undefined && performance.now() < key.untilMs) return key.value;
    const answer = await rpc.sealing();
    if (!answer.ok) return unanswered(answer.failure);
    if (answer.value.type === "generating") return unsent("generating");
    const proven = await light.sealingKey(answer.value.proof);
    if (!proven.ok) return proven.reason === "unanswered" ? unanswered(proven.failure) : unsent(proven.reason);
    key = { value: proven.value, untilMs: performance.now() + KEY_MS };
    return key.value;
  }

  async function prepare(operations: readonly Operation[], isSealed: boolean): Promise<PreparedTransaction | Unsent> {
    const known = await learnChain();
    if ("type" in known) return known;
    const { parameters } = known.genesis;
    const [status, own] = await Promise.all([rpc.status(), rpc.account({ account: account.id, asset: parameters.feeAsset })]);
    if (!status.ok) return unanswered(status.failure);
    if (!own.ok) return unanswered(own.failure);
    renewedMs ??= nowMs();
    if (nowMs() - renewedMs > RENEWAL_MS) {
      renewedMs = nowMs();
      // CL9: a trader that seals nothing for ten days has followed the validators all the same. An open order needs no verdict.
      await light.trustOf(own.value.certified);
    }
    const { finalHeight } = status.value;
    const { base, used } = own.value.nonces ?? { base: 0, used: [] };
    const expiryHeight = Height.plus(finalHeight, EXPIRES_AFTER);
    const common = { account, chainId, finalHeight, nonce: (used.at(-1) ?? base - 1) + 1, expiryHeight, operations };
    const made = isSealed
      ? await seal(known, common)
      : signOpen({ ...common, feeMax: BigInt(feeFor(parameters, { gasLimit: operations.length })) });
    if ("type" in made) return made;
    return made.ok ? made.transaction : unsent(made.reason);
  }

  async function seal(known: GenesisAnswer, common: Omit<Parameters<typeof sealTransaction>[0], "key" | "gasLimit" | "fee">) {
    const live = await learnKey();
    if ("type" in live) return live;
    const isCommon = common.operations.length <= COMMON_GAS_LIMIT;
    const gasLimit = isCommon ? COMMON_GAS_LIMIT : common.operations.length;
    const sizeClass = isCommon ? COMMON_SIZE_CLASS : undefined;
    const fee = feeFor(known.genesis.parameters, { gasLimit });
    return sealTransaction({ ...common, key: live, gasLimit, fee, sizeClass, suite: options.suite });
  }

  async function signAndFollow(operations: readonly Operation[], isSealed: boolean): Promise<TradeResult> {
    const transaction = await prepare(operations, isSealed);
    if ("type" in transaction) return transaction;
    const result = await submitAndFollow(rpc, transaction, { deadlineMs, ...PAUSES });
    return result.type === "executed" ? result : { ...result, transaction };
  }

  async function send(operations: readonly Operation[], { isSealed = operations.some(mayTake) }: SendOptions = {}): Promise<TradeResult> {
    const result = await signAndFollow(operations, isSealed);
    // The key may be the reason.
    if (isSealed && result.type !== "executed") key = undefined;
    return result;
  }

  return {
    send,
    async take({ slippagePpm = SLIPPAGE_PPM, ...order }, how) {
      const book = await rpc.book({ market: order.market, depth: 1 });
      if (!book.ok) return unanswered(book.failure);
      const [best] = order.side === "buy" ? book.value.asks : book.value.bids;
      if (best === undefined) return unsent("emptyBook");
      return send([placeOrder({ ...order, mode: "immediateOrCancel", price: beyond(order.side, best.price, slippagePpm) })], how);
    },
  };
}

/** May others gain by knowing it before its place is final? */
function mayTake(operation: Operation): boolean {
  if (operation.kind !== MARKET_OPERATION_KINDS.place) return false;
  const decoded = decodeMarketOperation(operation);
  return decoded?.type === "place" && decoded.mode !== "postOnly";
}

function beyond(side: Side, price: number, ppm: number): number {
  const width = Math.ceil((price * ppm) / 1_000_000);
  return side === "buy" ? Math.min(PRICE_MAX, price + width) : Math.max(1, price - width);
}
