/** DM2 Draws the slots of a transaction for declared modules: one operation, several, or a linked chain, and sometimes a run of slots that the kernel
 *  must reject. Predicts nothing. */

import type { ModuleApi } from "../../types/modules/declaration.ts";
import { encodePayload } from "../../types/modules/layout.ts";
import { encodeLongOperation, LONG_KINDS, type LongOperation } from "../../types/modules/long_operation.ts";
import { OPERATION_FLAG_LINKED, type Operation } from "../../types/transactions/transaction.ts";
import type { Stream } from "../trace/streams.ts";
import { createValueSampler, type ValueSource } from "./random_values.ts";

export interface OperationDrawer {
  /** The slots of one well-formed operation. The module must declare an operation. */
  operation(api: ModuleApi, sender?: string): Operation[];
  /** The slots of a transaction. `other` gives an operation of the kernel, such as a transfer, to mix in. `first` is the
   *  first operation, which is otherwise drawn too. */
  transaction(api: ModuleApi, sender: string, other: () => Operation, first?: LongOperation): Operation[];
}

const SEVERAL_CHANCE = 0.3;
const LINKED_CHANCE = 0.6;
const OTHER_CHANCE = 0.2;
const BROKEN_CHANCE = 0.08;
/** Further operations are added only while a transaction has fewer slots than this. */
const SLOTS_SOFT_MAX = 64;

export function createOperationDrawer(source: ValueSource): OperationDrawer {
  const { stream } = source;
  const sampleValues = createValueSampler(source);

  function sampleLong(api: ModuleApi, sender: string | undefined): LongOperation {
    const layout = stream.pick(Object.values(api.operations));
    const payload = encodePayload(layout, sampleValues(layout, sender));
    return { module: api.id, operation: layout.number, payload };
  }

  function sampleRun(api: ModuleApi, sender: string, long = sampleLong(api, sender)): Operation[] {
    if (!stream.chance(BROKEN_CHANCE)) return encodeLongOperation(long);
    if (stream.chance(0.6)) return stream.pick(BROKEN_RUNS)(encodeLongOperation(long), stream);
    const { payload } = long;
    const changes = [
      { module: stream.below(256) },
      { operation: Math.min(255, Object.keys(api.operations).length) },
      { payload: payload.subarray(1) },
      { payload: Uint8Array.of(...payload.subarray(0, 200), 0) },
      { payload: stream.bytes(payload.length) },
    ];
    return encodeLongOperation({ ...long, ...stream.pick(changes) });
  }

  return {
    operation: (api, sender) => encodeLongOperation(sampleLong(api, sender)),
    transaction(api, sender, other, first) {
      const slots = sampleRun(api, sender, first);
      const isLinked = stream.chance(LINKED_CHANCE);
      for (let more = stream.chance(SEVERAL_CHANCE) ? stream.between(1, 3) : 0; more > 0; more--) {
        const next = stream.chance(OTHER_CHANCE) ? [other()] : sampleRun(api, sender);
        if (slots.length + next.length >= SLOTS_SOFT_MAX) break;
        const last = slots.pop() as Operation;
        slots.push(isLinked ? { ...last, flags: last.flags | OPERATION_FLAG_LINKED } : last, ...next);
      }
      return slots;
    },
  };
}

type BreakRun = (slots: Operation[], stream: Stream) => Operation[];

const emptyContinuation = (like: Operation): Operation => ({
  ...like,
  kind: LONG_KINDS.continuation,
  index: 0,
  asset: 0,
  account: "0".repeat(64) as Operation["account"],
  amount: 0n,
});

function changeOne(change: (slot: Operation) => Partial<Operation>): BreakRun {
  return (slots, stream) => {
    const at = stream.below(slots.length);
    return slots.with(at, { ...(slots[at] as Operation), ...change(slots[at] as Operation) });
  };
}

const BROKEN_RUNS: readonly BreakRun[] = [
  // A slot too few, a slot too many, and no head.
  (slots) => slots.slice(0, Math.max(1, slots.length - 1)),
  (slots) => [...slots, emptyContinuation(slots[0] as Operation)],
  (slots) => [emptyContinuation(slots[0] as Operation), ...slots.slice(1)],
  // Bytes that must be zero: the last eight of a slot, two of a continuation, and those behind the payload.
  changeOne(() => ({ reference: 1 })),
  changeOne(({ index }) => ({ index: index ^ 0x100 })),
  (slots) => slots.with(-1, { ...(slots.at(-1) as Operation), amount: (slots.at(-1) as Operation).amount | (1n << 127n) }),
  // A reserved flag, and the linked flag on any slot of the run.
  changeOne(() => ({ flags: 2 })),
  changeOne(() => ({ flags: OPERATION_FLAG_LINKED })),
];
