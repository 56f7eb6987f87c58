/** Transactions that every validator must refuse: malformed in each way that the parser names, or signed by the wrong key. No client
 *  tracks them. The auditor checks that each is refused and none is ordered. */

import { concatBytes } from "../../types/bytes.ts";
import { TRANSACTION_BYTES_MAX, TRANSACTION_OPERATIONS_MAX } from "../../types/limits.ts";
import { OPERATION_BYTES } from "../../types/transactions/transaction.ts";
import type { Stream } from "../trace/streams.ts";
import type { Client } from "./genesis.ts";
import { compose, copy, payeeOf, transferTo, type WorkloadBase } from "./sending.ts";
import { SIGNATURE_AT } from "./transaction_bytes.ts";

const OPERATIONS_AT = 161;
const REFERENCE_END = OPERATIONS_AT + 63;
const NONCE_END = 69 + 71;
const OVERSIZE = new Uint8Array(TRANSACTION_BYTES_MAX + 1).fill(1);
const EMPTY = new Uint8Array(0);

/** Corrupts a valid transaction of one operation. */
type Lie = (honest: Uint8Array, stream: Stream) => Uint8Array;

const LIES: readonly Lie[] = [
  (honest, stream) => flipped(honest, SIGNATURE_AT + stream.below(64)),
  // Changes another signed field: chain, sender, nonce, expiry height, fee or operations.
  (honest, stream) => flipped(honest, 69 + stream.below(88)),
  (honest, stream) => flipped(honest, OPERATIONS_AT + stream.below(honest.length - OPERATIONS_AT)),
  (honest) => {
    const unsigned = honest.slice();
    unsigned.fill(0, SIGNATURE_AT, SIGNATURE_AT + 64);
    return unsigned;
  },
  (honest, stream) => honest.slice(0, stream.below(honest.length)),
  (honest, stream) => concatBytes([honest, new Uint8Array(stream.between(1, 3))]),
  (honest) => concatBytes([honest, new Uint8Array(OPERATION_BYTES)]),
  (honest) => honest.slice(0, OPERATIONS_AT),
  (honest) => concatBytes([honest, new Uint8Array(OPERATION_BYTES * TRANSACTION_OPERATIONS_MAX)]),
  (honest, stream) => withByte(honest, 0, stream.pick([0, 2, 255])),
  (honest, stream) => flipped(honest, 1 + stream.below(4)),
  (honest, stream) => withByte(honest, stream.pick([NONCE_END, NONCE_END + 8, REFERENCE_END]), 0x20),
  (_honest, stream) => stream.bytes(stream.between(1, 300)),
  () => EMPTY,
  () => OVERSIZE,
];

export function sendLie(workload: WorkloadBase, client: Client, atUs: number): void {
  const { stream } = workload;
  const operations = [transferTo(workload, payeeOf(workload, client))];
  if (stream.chance(0.1)) {
    // Signs in the client's name with another account's key.
    const forger = { account: client.main.account, sign: client.wild.sign, nonce: client.main.nonce };
    return copy(workload, client, compose(workload, forger, operations).bytes, { atUs });
  }
  const honest = compose(workload, client.main, operations, { nonce: client.main.nonce });
  copy(workload, client, stream.pick(LIES)(honest.bytes, stream), { atUs });
}

/** Sends one of the two invalid inputs that the null application has. */
export function sendOpaqueLie(workload: Pick<WorkloadBase, "simulatedClient" | "stream">, client: number, atUs: number): void {
  workload.simulatedClient.sendOnce({ client, bytes: workload.stream.pick([EMPTY, OVERSIZE]) }, atUs);
}

function flipped(honest: Uint8Array, at: number): Uint8Array {
  return withByte(honest, at, (honest[at] as number) ^ 0x40);
}

function withByte(honest: Uint8Array, at: number, value: number): Uint8Array {
  const bytes = honest.slice();
  bytes[at] = value;
  return bytes;
}
