/** GW12: decides whether a transaction gets a gas slot, and how large. A node's estimate is unverified, and the fee cap bounds it (FE16). */

import "./codecs.ts";

import { gasRoute } from "../types/fees/gas_route.ts";
import type { FeeQuote } from "../types/fees/routes.ts";
import { GAS_KIND, type GasEstimate, gasForWork, gasSlot, PART_KIND, SLOT_GAS_MAX } from "../types/fees/work.ts";
import { type AccountId, type ChainId, Height } from "../types/ids.ts";
import { TRANSACTION_OPERATIONS_MAX } from "../types/limits.ts";
import { MARKET_OPERATION_KINDS } from "../types/markets/market_operation.ts";
import { orderWorkRoute } from "../types/markets/order_work.ts";
import { isLongKind, LONG_KINDS } from "../types/modules/long_operation.ts";
import { SEALED_OPERATIONS_MAX } from "../types/sealing/envelope.ts";
import { buildTransaction, OPERATION_FLAG_LINKED, OPERATION_KINDS, type Operation } from "../types/transactions/transaction.ts";
import { gasOf } from "./fees.ts";
import type { Answer } from "./http.ts";
import { findOperationsError } from "./operations.ts";
import type { Rpc } from "./rpc.ts";

export interface GasRequest {
  readonly rpc: Pick<Rpc, "call">;
  readonly chainId: ChainId;
  readonly sender: AccountId;
  readonly operations: readonly Operation[];
  readonly signal?: AbortSignal | undefined;
}

const { place, quote: quoteKind, cancel, cancelAll, cancelAfter } = MARKET_OPERATION_KINDS;
/** They move no money between the ledger's accounts. */
const STILL_KINDS: readonly number[] = [place, quoteKind, cancel, cancelAll, cancelAfter];
const ORDER_WORK_MS = 10_000;

/** Asks a node how much gas the operations need now. The node sees them, so do not ask about what you mean to seal. */
export function estimateGas({ rpc, chainId, sender, operations, signal }: GasRequest): Promise<Answer<GasEstimate>> {
  const payload = { chainId, sender, nonce: 0, expiryHeight: Height.of(0), feeMax: 0n, operations };
  const bytes = buildTransaction({ payload, sign: () => new Uint8Array(64) });
  return rpc.call(gasRoute, {}, { body: { contentType: "application/octet-stream", bytes }, signal });
}

/** The gas to add after an estimate, with a quarter more for changes of the state. 0: none is needed. */
export const extraGasOf = ({ gas, gasNeeded }: Pick<GasEstimate, "gas" | "gasNeeded">): number =>
  gasNeeded > gas ? Math.min(SLOT_GAS_MAX, Math.ceil(1.25 * gasNeeded) - gas) : 0;

/** Whether one more slot fits, and the caller has not chosen the gas itself. */
export function canTakeGasSlot(operations: readonly Operation[], { isSealed }: { readonly isSealed: boolean }): boolean {
  const slotsMax = isSealed ? SEALED_OPERATIONS_MAX : TRANSACTION_OPERATIONS_MAX;
  if (findOperationsError(operations, slotsMax - 1) !== undefined || operations.some(({ kind }) => kind === GAS_KIND)) return false;
  // GW19: it would count for the last part alone.
  if (hasParts(operations)) return false;
  // A gas slot would complete a linked chain that its sender has left open.
  return ((operations.at(-1)?.flags ?? 0) & OPERATION_FLAG_LINKED) === 0;
}

export const hasParts = (operations: readonly Operation[]): boolean => operations.some(({ kind }) => kind === PART_KIND);

/** GW19, GW20: whether the chain has parts and lane entries, by a node's word. */
export const quotesParts = (quote: FeeQuote | undefined): boolean =>
  [quote?.weights, quote?.furtherWeights].some((weights) => weights?.some(({ kind }) => kind === PART_KIND));

/** GW4: the most sides of recorded movements that count before the last operation begins, whose own are charged afterwards. A `post`
 *  also returns a deposit to the payer. */
export const sideCountOf = (operations: readonly Operation[]): number =>
  operations
    .filter(({ kind }) => kind !== LONG_KINDS.continuation)
    .slice(0, -1)
    .reduce((sum, { kind }) => sum + (STILL_KINDS.includes(kind) ? 0 : kind === OPERATION_KINDS.post ? 3 : 2), 0);

export const isAllOrNone = (operations: readonly Operation[]): boolean =>
  operations.every(
    ({ flags }, at) =>
      (flags & OPERATION_FLAG_LINKED) !== 0 || (operations[at + 1]?.kind ?? LONG_KINDS.continuation) === LONG_KINDS.continuation,
  );

/** CL68: returns a function that gives the gas which a large margin account's orders need beyond their own in a busy block (X132). A node
 *  that does not answer gives 0. The orders share their allowance with the movements beside them, each side of which takes `perMovement`. */
export function createOrderGas(rpc: GasRequest["rpc"], account: AccountId) {
  const known = new Map<number, { readonly untilMs: number; readonly work: Promise<number> }>();
  function workOf({ index: subaccount }: Operation): Promise<number> {
    const nowMs = performance.now();
    const kept = known.get(subaccount);
    if (kept !== undefined && nowMs < kept.untilMs) return kept.work;
    const work = rpc.call(orderWorkRoute, { account, subaccount }).then((answer) => (answer.ok && answer.value.orderWork) || 0);
    known.set(subaccount, { untilMs: nowMs + ORDER_WORK_MS, work });
    return work;
  }
  return async (operations: readonly Operation[], perMovement = 0): Promise<number> => {
    const works = await Promise.all(operations.filter(({ kind }) => kind === place || kind === quoteKind).map(workOf));
    const plain = operations.filter(({ kind }) => !isLongKind(kind));
    const work = works.reduce((sum, each) => sum + each, perMovement * sideCountOf(plain));
    return works.length === 0 ? 0 : Math.max(0, gasForWork(work) - plain.length);
  };
}

/** The operations, with a gas slot where too little gas is likely, or could not be mended by sending them again. */
export async function withGas(
  request: GasRequest,
  how: {
    readonly quote: FeeQuote | undefined;
    readonly isSealed: boolean;
    readonly isSentOnce: boolean;
    /** CL68: given for joined calls, also if it is 0. They depend on no estimate. */
    readonly orderGas?: number | undefined;
  },
): Promise<readonly Operation[]> {
  const { operations } = request;
  const { quote, isSealed, isSentOnce, orderGas } = how;
  if (quote?.work === undefined || !canTakeGasSlot(operations, how)) return operations;
  const gas = gasOf(operations, quote);
  const gasIfWatched = gasForWork(quote.work.perMovement * sideCountOf(operations));
  const canRepeat = isAllOrNone(operations) && !isSentOnce;
  let extra = 0;
  if (isSealed || orderGas !== undefined) extra = Math.max(gasIfWatched - gas, orderGas ?? 0);
  else if (gasIfWatched > gas || (!canRepeat && operations.some(({ kind }) => isLongKind(kind)))) {
    const estimate = await estimateGas(request);
    extra = estimate.ok ? extraGasOf(estimate.value) : Math.max(0, gasIfWatched - gas);
  }
  return extra === 0 ? operations : [...operations, gasSlot(Math.min(extra, SLOT_GAS_MAX))];
}
