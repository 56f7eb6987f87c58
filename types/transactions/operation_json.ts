/** An operation as the RPC tells it, for nodes that write it and for clients that compare it with what was proven. */

import { ZERO_HASH } from "../ids.ts";
import { decodeMarketOperation, hasAccountField } from "../markets/market_operation.ts";
import { OPERATION_KINDS, type Operation } from "./transaction.ts";

const KIND_NAMES = new Map<number, string>(Object.entries(OPERATION_KINDS).map(([name, kind]) => [kind, name]));

/** One on markets has its own fields in `terms`. */
export function operationJson(operation: Operation): Readonly<Record<string, unknown>> {
  const { kind, flags, asset, account, amount } = operation;
  const ofMarkets = decodeMarketOperation(operation);
  if (ofMarkets === undefined) return { ...operation, kind: KIND_NAMES.get(kind) ?? String(kind), amount: amount.toString() };
  const { type, ...terms } = ofMarkets;
  const named = hasAccountField(kind) ? account : ZERO_HASH;
  return { kind: type, flags, index: 0, asset: "asset" in terms ? asset : 0, account: named, amount: "0", reference: 0, terms };
}
