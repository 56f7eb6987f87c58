/** The slots of the operations that programs run, and VM11: which those may be. */

import { writeHex } from "../../../../types/bytes.ts";
import type { AccountId } from "../../../../types/ids.ts";
import { MARKET_OPERATION_KINDS as MARKET_KINDS } from "../../../../types/markets/market_operation.ts";
import { HUB } from "../../../../types/markets/root_limits.ts";
import { encodeLongOperation } from "../../../../types/modules/long_operation.ts";
import type { Changes } from "../../../../types/revisions.ts";
import { t } from "../../../../types/schema/index.ts";
import { OPERATION_BYTES, OPERATION_KINDS, type Operation } from "../../../../types/transactions/transaction.ts";
import { shards } from "../../../types/shards/shards.ts";
import { margin } from "../../margin/api.ts";
import { settlement } from "../../settlement/api.ts";

const { deposit, withdraw, move, setMode, closeAccount, setTopUp, placeTrigger, cancelTrigger } = margin.operations;
/** By 256 times the module's id plus the operation's number. */
const LONG_OPERATIONS: ReadonlySet<number> = new Set(
  [deposit, withdraw, move, setMode, closeAccount, setTopUp, placeTrigger, cancelTrigger].map(({ number }) => 256 * margin.id + number),
);

/** Those of later versions, each with the first version that has it. */
const LATER_OPERATIONS: ReadonlyMap<number, number> = new Map([
  [256 * margin.id + margin.operations.placeTriggerOrder.number, 2],
  [256 * margin.id + margin.operations.amendTrigger.number, 3],
  [256 * margin.id + margin.operations.cancelTriggers.number, 3],
]);

/** SH15, X116: what brings a program's money back to it. */
const TRANSFER = 256 * shards.id + shards.operations.transfer.number;
const COLLECT = 256 * settlement.id + settlement.operations.collect.number;

/** The markets' kinds behind `quote` are the venue's. */
const isKindOpen = (kind: number): boolean =>
  kind === OPERATION_KINDS.openAccount || (kind >= MARKET_KINDS.subaccountOpen && kind <= MARKET_KINDS.quote);

/** What `operate` runs for these arguments. Undefined: programs may not. */
export function operatedSlotsOf(kind: number, input: Uint8Array, changes: Changes, marginVersion: () => number): Uint8Array | undefined {
  if (kind === 0) return input.length === OPERATION_BYTES && isKindOpen(input[0] as number) ? input : undefined;
  const fromVersion = LATER_OPERATIONS.get(kind);
  const isMargin = LONG_OPERATIONS.has(kind) || (fromVersion !== undefined && marginVersion() >= fromVersion);
  if (!isMargin && !(changes.keylessFundsReturn && isReturning(kind, input))) return undefined;
  return bytesOf(encodeLongOperation({ module: kind >>> 8, operation: kind & 0xff, payload: input }));
}

/** A transfer must lead to the hub. */
function isReturning(kind: number, input: Uint8Array): boolean {
  return kind === COLLECT || (kind === TRANSFER && input[shards.operations.transfer.offsets.to] === HUB);
}

export const transferSlotOf = (account: AccountId, asset: number, amount: bigint): Uint8Array =>
  bytesOf([{ kind: OPERATION_KINDS.transfer, flags: 0, index: 0, asset, account, amount, reference: 0 }]);

export const openingSlotOf = (account: AccountId, asset: number): Uint8Array =>
  bytesOf([{ kind: OPERATION_KINDS.openAccount, flags: 0, index: 0, asset, account, amount: 0n, reference: 0 }]);

function bytesOf(operations: readonly Operation[]): Uint8Array {
  const bytes = new Uint8Array(OPERATION_BYTES * operations.length);
  for (const [slot, { kind, index, asset, account, amount }] of operations.entries()) {
    const at = OPERATION_BYTES * slot;
    bytes[at] = kind;
    t.u16.encode(index, bytes, at + 2);
    t.u32.encode(asset, bytes, at + 4);
    writeHex(account, bytes, at + 8);
    t.u128.encode(amount, bytes, at + 40);
  }
  return bytes;
}
