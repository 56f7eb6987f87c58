/** An operation as the RPC shows it. Nodes write it, and the dashboard compares it with the proven bytes. */

import { GAS_KIND, PART_KIND } from "../fees/work.ts";
import { type AccountId, ZERO_HASH } from "../ids.ts";
import { decodeMarketOperation, hasAccountField } from "../markets/market_operation.ts";
import type { ModuleApi } from "../modules/declaration.ts";
import { decodeLongOperation, isLongKind, LONG_KINDS } from "../modules/long_operation.ts";
import { describeLongOperation } from "../modules/operation_text.ts";
import type { operationFields } from "../rpc/transactions.ts";
import type { Infer } from "../schema/index.ts";
import { OPERATION_KINDS, type Operation } from "./transaction.ts";

const KIND_NAMES = new Map<number, string>(
  Object.entries({ ...OPERATION_KINDS, gas: GAS_KIND, part: PART_KIND }).map(([name, kind]) => [kind, name]),
);

const NOBODY = ZERO_HASH as string as AccountId;

export interface ShownOperation {
  /** The position of the operation's first slot. */
  readonly position: number;
  readonly fields: Infer<typeof operationFields>;
  /** The accounts that the operation names. */
  readonly accounts: readonly AccountId[];
}

/** The operations of a transaction, read as far as they are asked for. A long operation that one of `apis` decodes is one item; otherwise each slot is.
 *  `apis` is undefined on a chain that has never had an upgrade plan, where the kinds of long operations mean nothing. */
export function* shownOperations(
  slots: Pick<readonly Operation[], "length" | "at">,
  apis: readonly ModuleApi[] | undefined,
): Generator<ShownOperation> {
  for (let position = 0; position < slots.length;) {
    const run = [slots.at(position) as Operation];
    const { kind, flags } = run[0] as Operation;
    const isLong = apis !== undefined && isLongKind(kind);
    while (isLong && position + run.length < slots.length) {
      const next = slots.at(position + run.length) as Operation;
      if (next.kind !== LONG_KINDS.continuation) break;
      run.push(next);
    }
    const long = isLong ? decodeLongOperation(run) : undefined;
    const described = long && apis && describeLongOperation(long, apis);
    if (described === undefined) {
      for (const slot of run) yield { position: position++, fields: describeOperation(slot), accounts: [slot.account] };
      continue;
    }
    const { accounts, ...named } = described;
    const unused = { index: 0, asset: 0, account: NOBODY, amount: 0n, reference: 0 };
    const fields = { ...named, flags: run.at(-1)?.flags ?? flags, ...unused, slots: run.length };
    yield { position, fields, accounts };
    position += run.length;
  }
}

/** An operation on markets has its own fields in `terms`. */
function describeOperation(operation: Operation): Infer<typeof operationFields> {
  const { kind, flags, asset, account } = operation;
  const ofMarkets = decodeMarketOperation(operation);
  if (ofMarkets === undefined) return { ...operation, kind: KIND_NAMES.get(kind) ?? String(kind) };
  const { type, ...terms } = ofMarkets;
  const named = hasAccountField(kind) ? account : NOBODY;
  return { kind: type, flags, index: 0, asset: "asset" in terms ? asset : 0, account: named, amount: 0n, reference: 0, terms };
}
