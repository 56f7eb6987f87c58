/** An operation as the RPC shows it. Nodes write it, and the dashboard compares it with the proven bytes. */

import { type AccountId, ZERO_HASH } from "../ids.ts";
import { decodeMarketOperation, hasAccountField } from "../markets/market_operation.ts";
import { operationFields } from "../rpc/transactions.ts";
import type { Infer } from "../schema/index.ts";
import { OPERATION_KINDS, type Operation } from "./transaction.ts";

const KIND_NAMES = new Map<number, string>(Object.entries(OPERATION_KINDS).map(([name, kind]) => [kind, name]));

export const operationJson = (operation: Operation): unknown => operationFields.write(describeOperation(operation));

/** An operation on markets has its own fields in `terms`. */
export function describeOperation(operation: Operation): Infer<typeof operationFields> {
  const { kind, flags, asset, account } = operation;
  const ofMarkets = decodeMarketOperation(operation);
  if (ofMarkets === undefined) return { ...operation, kind: KIND_NAMES.get(kind) ?? String(kind) };
  const { type, ...terms } = ofMarkets;
  const named = hasAccountField(kind) ? account : (ZERO_HASH as string as AccountId);
  return { kind: type, flags, index: 0, asset: "asset" in terms ? asset : 0, account: named, amount: 0n, reference: 0, terms };
}
