/** What a transaction takes from its sender in the fee asset, read from its bytes, for the pools and for block building. It validates nothing and reads no
 *  balance. */

import { type GasCounter, NO_FEES, type ParsedTransaction, TRANSACTION_KINDS, type TransactionFees } from "../../types/application.ts";
import type { GasTerms } from "../../types/fees/gas.ts";
import { gasOfSlots, type Weights } from "../../types/fees/gas.ts";
import { TRANSACTION_GAS } from "../../types/fees/work.ts";
import type { Genesis } from "../../types/genesis.ts";
import { LONG_KINDS, SLOT } from "../../types/modules/long_operation.ts";
import { mayLockDeposits } from "../../types/modules/rows.ts";
import { moduleAccountOf } from "../../types/modules/table_layout.ts";
import { OPERATION_BYTES, OPERATION_KINDS } from "../../types/transactions/transaction.ts";
import { isAmountZero } from "../bank/amounts.ts";
import type { FeeMeter } from "../fees/fee_meter.ts";
import { accountKey } from "../genesis_state.ts";
import type { LedgerState } from "../ledger_state.ts";
import type { Dispatch } from "../modules/dispatch.ts";
import type { ModuleRuntime } from "../modules/runtime.ts";
import { ACCOUNT } from "../tables/record_layout.ts";
import { recordOffset } from "../tables/record_table.ts";
import { hasFreeNonce, OPERATION, OPERATIONS_AT, operationCountOf, PAYLOAD, PAYLOAD_AT } from "./transaction_bytes.ts";

const FEE_MAX_AT = PAYLOAD_AT + 4 * PAYLOAD.feeMax;
const ASSET_IN_OPERATION = 4 * OPERATION.asset;
const AMOUNT_IN_OPERATION = 4 * OPERATION.amount;

export interface CostTerms {
  readonly state: LedgerState;
  readonly parameters: Genesis["parameters"];
  readonly dispatch: Dispatch;
  readonly runtime: Pick<ModuleRuntime, "tenancy" | "environment">;
  readonly meter: FeeMeter;
}

/** L2 for an open transaction, L14 for a sealed one. */
export function feesOf(transaction: ParsedTransaction, terms: CostTerms): TransactionFees {
  const { bytes, operationCount, sealed, keygen } = transaction;
  if (keygen !== undefined) return NO_FEES;
  if (sealed !== undefined) return { fee: BigInt(sealed.fee), offered: BigInt(sealed.fee) };
  const handler = terms.dispatch.transactions[bytes[0] as number];
  if (handler !== undefined && handler.envelopeOf === undefined) return NO_FEES;
  const offered = handler?.envelopeOf?.(transaction).feeMax ?? offerOf(bytes, 0);
  return feesFor(terms.meter, { gas: gasOf(transaction, terms.meter.weights), operationCount, offered });
}

/** `feesOf` for an open transaction where it lies. */
export function feesOfOpen(bytes: Uint8Array, start: number, end: number, { meter }: CostTerms): TransactionFees {
  const gas = gasOfSlots(bytes, start + OPERATIONS_AT, end, meter.weights);
  return feesFor(meter, { gas, operationCount: operationCountOf(end - start), offered: offerOf(bytes, start) });
}

function feesFor(
  meter: FeeMeter,
  { gas, operationCount, offered }: { gas: number; operationCount: number; offered: bigint },
): TransactionFees {
  if (!meter.isOn) return { fee: BigInt(meter.fixedFee(gas, operationCount)), offered };
  meter.priceGas(gas, operationCount, "open");
  const atFloors = BigInt(meter.floorCost);
  return meter.hasTargets ? { fee: offered, offered, atFloors } : { fee: atFloors, offered };
}

/** FE13, GW6, GW7: undefined without weights. */
export function gasCounterOf({ weights, isPriced }: GasTerms): GasCounter | undefined {
  if (weights.isFlat) return undefined;
  const each = isPriced ? TRANSACTION_GAS : 0;
  const inPlace = (bytes: Uint8Array, start: number, end: number): number => each + gasOfSlots(bytes, start + OPERATIONS_AT, end, weights);
  return Object.assign((transaction: ParsedTransaction) => each + gasOf(transaction, weights), { inPlace, terms: { weights, isPriced } });
}

/** FE13: a transaction of a module's own kind has no slots, and a sealed one hides them. */
export function gasOf({ bytes, operationCount }: ParsedTransaction, weights: Weights): number {
  if (bytes[0] === TRANSACTION_KINDS.open) return gasOfSlots(bytes, OPERATIONS_AT, bytes.length, weights);
  return weights.transactions[bytes[0] as number] === 1 ? operationCount : (weights.transactions[bytes[0] as number] as number);
}

function offerOf(bytes: Uint8Array, start: number): bigint {
  return viewOf(bytes).getBigUint64(start + FEE_MAX_AT, true);
}

let viewed: { readonly bytes: Uint8Array; readonly view: DataView } | undefined;

/** The transactions of a precheck lie in one buffer, and making a view costs more than reading one of them. */
function viewOf(bytes: Uint8Array): DataView {
  if (viewed?.bytes !== bytes) viewed = { bytes, view: new DataView(bytes.buffer, bytes.byteOffset, bytes.length) };
  return viewed.view;
}

/** The most that the operations take from the sender beside the fee. It is 0 for a sealed transaction, whose content is unknown, and
 *  a long operation counts as 0, because only its handler knows. */
export function spendingOf(transaction: ParsedTransaction, terms: CostTerms): bigint {
  const { bytes, sealed, keygen } = transaction;
  if (sealed !== undefined || keygen !== undefined) return 0n;
  const handler = terms.dispatch.transactions[bytes[0] as number];
  return handler === undefined ? spendingOfOpen(bytes, 0, bytes.length, terms) : (handler.spendingOf?.(transaction) ?? 0n);
}

export function spendingOfOpen(bytes: Uint8Array, start: number, end: number, terms: CostTerms): bigint {
  const view = viewOf(bytes);
  let spending = 0n;
  // Transfers below 2^32 are added up without BigInt. The sum of a transaction's is exact.
  let small = 0;
  for (let at = start + OPERATIONS_AT; at < end; at += OPERATION_BYTES) {
    if (isSmallTransfer(view, at, terms.parameters.feeAsset)) small += view.getUint32(at + AMOUNT_IN_OPERATION, true);
    else spending += spentAt(view, at, terms);
  }
  return spending + BigInt(small);
}

/** MK12: whether the transaction calls a module that has paid out in the fee asset. Anybody can open and credit its account. */
export function hidesSpending({ bytes, sealed, keygen }: ParsedTransaction, terms: CostTerms): boolean {
  if (sealed !== undefined || keygen !== undefined || terms.dispatch.transactions[bytes[0] as number] !== undefined) return false;
  return openHidesSpending(bytes, 0, bytes.length, terms);
}

export function openHidesSpending(bytes: Uint8Array, start: number, end: number, { state, parameters }: CostTerms): boolean {
  const { tree, accounts } = state;
  if (hasFreeNonce(bytes, start)) return false;
  let head = start + OPERATIONS_AT;
  while (head < end && bytes[head + SLOT.kind] !== LONG_KINDS.head) head += OPERATION_BYTES;
  if (head >= end) return false;
  const own = bytes.subarray(start, end);
  return tree.modules.some(({ api }) => {
    const isCalled = callsModule(own, api.id);
    // RW5: only the handler knows how many rows it adds.
    if (isCalled && state.deposits.isOn && mayLockDeposits(api, (id) => tree.moduleOf(id)?.api.version)) return true;
    const slot = isCalled ? accounts.find(accountKey(moduleAccountOf(api.id), parameters.feeAsset)) : 0;
    return slot !== 0 && !isAmountZero(accounts.table.words(slot), recordOffset(slot) + ACCOUNT.debitsPosted);
  });
}

function isSmallTransfer(view: DataView, at: number, asset: number): boolean {
  if (view.getUint8(at) !== OPERATION_KINDS.transfer || view.getUint32(at + ASSET_IN_OPERATION, true) !== asset) return false;
  const amountAt = at + AMOUNT_IN_OPERATION;
  return (view.getInt32(amountAt + 4) | view.getInt32(amountAt + 8) | view.getInt32(amountAt + 12)) === 0;
}

function callsModule(bytes: Uint8Array, id: number): boolean {
  for (let at = OPERATIONS_AT; at < bytes.length; at += OPERATION_BYTES) {
    if (bytes[at + SLOT.kind] === LONG_KINDS.head && bytes[at + SLOT.module] === id) return true;
  }
  return false;
}

/** The amount field of the operation at byte `at`. */
export function amountAt(view: DataView, at: number): bigint {
  return view.getBigUint64(at + AMOUNT_IN_OPERATION, true) + (view.getBigUint64(at + AMOUNT_IN_OPERATION + 8, true) << 64n);
}

/** An upper bound on the balance of an account that is being closed. */
const ALL = 1n << 127n;

function spentAt(view: DataView, at: number, { state, parameters, dispatch, runtime }: CostTerms): bigint {
  const { feeAsset, accountDeposit, assetDeposit } = parameters;
  const isFeeAsset = view.getUint32(at + ASSET_IN_OPERATION, true) === feeAsset;
  const kind = view.getUint8(at);
  switch (kind === OPERATION_KINDS.reserve && state.changes.bindingReservations ? OPERATION_KINDS.pend : kind) {
    case OPERATION_KINDS.transfer:
      return isFeeAsset ? amountAt(view, at) : 0n;
    // RW5: the price may double before the operation runs.
    case OPERATION_KINDS.pend:
      return (isFeeAsset ? amountAt(view, at) : 0n) + 2n * state.pendingDeposit;
    // L23: the deposit is doubled for an account that can send, whose nonce window outlives it.
    case OPERATION_KINDS.openAccount:
      return (isFeeAsset ? 2n * accountDeposit : accountDeposit) + (runtime.tenancy?.openingRent ?? 0n);
    case OPERATION_KINDS.registerAsset:
      return assetDeposit + accountDeposit;
    case OPERATION_KINDS.closeAccount:
    case OPERATION_KINDS.closeAsset:
      return isFeeAsset ? ALL : 0n;
    default:
      return dispatch.operations[kind]?.spendingOf(view, at) ?? 0n;
  }
}
