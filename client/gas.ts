/** GW12: decides whether a transaction gets a gas slot, and how large. A node's estimate is unverified, and the fee cap bounds it (FE16). */

import "./codecs.ts";

import { gasRoute } from "../types/fees/gas_route.ts";
import type { FeeQuote } from "../types/fees/routes.ts";
import { GAS_KIND, type GasEstimate, gasForWork, gasSlot, SLOT_GAS_MAX } from "../types/fees/work.ts";
import { type AccountId, type ChainId, Height } from "../types/ids.ts";
import { TRANSACTION_OPERATIONS_MAX } from "../types/limits.ts";
import { MARKET_OPERATION_KINDS } from "../types/markets/market_operation.ts";
import { isLongKind, LONG_KINDS } from "../types/modules/long_operation.ts";
import { SEALED_OPERATIONS_MAX } from "../types/sealing/envelope.ts";
import { buildTransaction, OPERATION_FLAG_LINKED, type Operation } from "../types/transactions/transaction.ts";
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
const STILL_KINDS: readonly number[] = [place, quoteKind, cancel, cancelAll, cancelAfter, LONG_KINDS.continuation];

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
  // A gas slot would complete a linked chain that its sender has left open.
  return ((operations.at(-1)?.flags ?? 0) & OPERATION_FLAG_LINKED) === 0;
}

/** The operations, with a gas slot where too little gas is likely, or could not be mended by sending them again. */
export async function withGas(
  request: GasRequest,
  how: { readonly quote: FeeQuote | undefined; readonly isSealed: boolean; readonly isSentOnce: boolean },
): Promise<readonly Operation[]> {
  const { operations } = request;
  const { quote, isSealed, isSentOnce } = how;
  if (quote?.work === undefined || !canTakeGasSlot(operations, how)) return operations;
  const gas = gasOf(operations, quote);
  const movers = operations.filter(({ kind }) => !STILL_KINDS.includes(kind)).length;
  // GW4: the last movement is charged afterwards.
  const gasIfWatched = gasForWork(2 * quote.work.perMovement * (movers - 1));
  const isAllOrNone = operations.every(
    ({ flags }, at) =>
      (flags & OPERATION_FLAG_LINKED) !== 0 || (operations[at + 1]?.kind ?? LONG_KINDS.continuation) === LONG_KINDS.continuation,
  );
  const canRepeat = isAllOrNone && !isSentOnce;
  let extra = 0;
  if (isSealed) extra = Math.max(0, gasIfWatched - gas);
  else if (gasIfWatched > gas || (!canRepeat && operations.some(({ kind }) => isLongKind(kind)))) {
    const estimate = await estimateGas(request);
    extra = estimate.ok ? extraGasOf(estimate.value) : Math.max(0, gasIfWatched - gas);
  }
  return extra === 0 ? operations : [...operations, gasSlot(Math.min(extra, SLOT_GAS_MAX))];
}
