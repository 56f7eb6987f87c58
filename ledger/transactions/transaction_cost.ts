/** What a transaction takes from its sender in the fee asset, read from its bytes: for pools and for whoever builds a block. It judges nothing and knows no
 *  balance. */

import type { ParsedTransaction, TransactionFees } from "../../types/application.ts";
import type { Genesis } from "../../types/genesis.ts";
import { MARKET_OPERATION_KINDS } from "../../types/markets/market_operation.ts";
import { OPERATION_BYTES, OPERATION_KINDS } from "../../types/transactions/transaction.ts";
import { OPERATION, OPERATIONS_AT, PAYLOAD, PAYLOAD_AT } from "./transaction_bytes.ts";

const FEE_MAX_AT = PAYLOAD_AT + 4 * PAYLOAD.feeMax;
const ASSET_IN_OPERATION = 4 * OPERATION.asset;
const AMOUNT_IN_OPERATION = 4 * OPERATION.amount;
const GRAINS_IN_OPERATION = 4 * OPERATION.reference;

const NO_FEES: TransactionFees = { fee: 0n, offered: 0n };

/** L2 for an open transaction, L14 for a sealed one. */
export function feesOf(
  { bytes, operationCount, sealed, keygen, member, report }: ParsedTransaction,
  { feePerTransaction, feePerOperation }: Genesis["parameters"],
): TransactionFees {
  if (keygen !== undefined || report !== undefined) return NO_FEES;
  if (sealed !== undefined) return { fee: BigInt(sealed.fee), offered: BigInt(sealed.fee) };
  const fee = BigInt(feePerTransaction + feePerOperation * operationCount);
  if (member !== undefined) return { fee, offered: member.feeMax };
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  return { fee, offered: view.getBigUint64(FEE_MAX_AT, true) };
}

/** What markets take of the fee asset, in its smallest unit. */
export interface MarketCosts {
  /** X12. */
  readonly subaccount: bigint;
  /** Of a grain that is deposited; 0: the markets do not take the fee asset. */
  readonly grain: bigint;
}

export const NO_MARKETS: MarketCosts = { subaccount: 0n, grain: 0n };

/** By which operations are priced. */
export interface CostTerms {
  readonly parameters: Genesis["parameters"];
  readonly markets: MarketCosts;
}

/** The most that its operations take from the sender, beside the fee. Nobody can say it of a sealed one: 0. */
export function spendingOf({ bytes, sealed, keygen, member, report }: ParsedTransaction, terms: CostTerms): bigint {
  if (member?.operation.type === "bond") return member.operation.amount;
  if (sealed !== undefined || keygen !== undefined || member !== undefined || report !== undefined) return 0n;
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  let spending = 0n;
  for (let at = OPERATIONS_AT; at < bytes.length; at += OPERATION_BYTES) spending += spentAt(view, at, terms);
  return spending;
}

/** More than anybody owns in an account that is closed. */
const ALL = 1n << 127n;

function spentAt(view: DataView, at: number, { parameters, markets }: CostTerms): bigint {
  const { feeAsset, accountDeposit, assetDeposit } = parameters;
  const isFeeAsset = view.getUint32(at + ASSET_IN_OPERATION, true) === feeAsset;
  const amountAt = at + AMOUNT_IN_OPERATION;
  const amount = (): bigint => view.getBigUint64(amountAt, true) + (view.getBigUint64(amountAt + 8, true) << 64n);
  switch (view.getUint8(at)) {
    case OPERATION_KINDS.transfer:
    case OPERATION_KINDS.pend:
      return isFeeAsset ? amount() : 0n;
    case OPERATION_KINDS.builderRegister:
      return amount();
    // L23: twice where an account can leave nonces behind.
    case OPERATION_KINDS.openAccount:
      return isFeeAsset ? 2n * accountDeposit : accountDeposit;
    case OPERATION_KINDS.registerAsset:
      return assetDeposit + accountDeposit;
    case MARKET_OPERATION_KINDS.subaccountOpen:
      return markets.subaccount;
    case MARKET_OPERATION_KINDS.deposit:
      return isFeeAsset ? markets.grain * view.getBigUint64(at + GRAINS_IN_OPERATION, true) : 0n;
    case OPERATION_KINDS.closeAccount:
    case OPERATION_KINDS.closeAsset:
      return isFeeAsset ? ALL : 0n;
    default:
      return 0n;
  }
}
