/** What one end of a bridge sends to the other (BR2), and the results that come back (BR4). */

import { concatBytes } from "../../../../types/bytes.ts";
import { createLayout, type Values } from "../../../../types/modules/layout.ts";
import { t } from "../../../../types/schema/index.ts";
import { OPERATION_BYTES, type Operation, operationToSsz, operationType } from "../../../../types/transactions/transaction.ts";
import { CALL_SLOTS_MAX, PAGE_RESULTS } from "./terms.ts";

export const CALL_BYTES_MAX = CALL_SLOTS_MAX * OPERATION_BYTES;

/** Both ends know a route by its asset's number on the source chain. `isFromHome`, `decimals` and `homeAsset` are 0 in a call without
 *  tokens. `to` is for a transfer, `subaccount` and `market` are for a pledge, and `gas` is for a call; otherwise they are 0. */
export const packetFields = {
  kind: t.enum("transfer", "call", "pledge"),
  isFromHome: t.bool,
  decimals: t.u8,
  homeAsset: t.u32,
  amount: t.u128,
  deadlineMs: t.u64,
  sender: t.account,
  to: t.account,
  market: t.u32,
  subaccount: t.u16,
  gas: t.u16,
};

export type PacketFields = Values<typeof packetFields>;

export interface Packet extends PacketFields {
  /** The slots of a call, 64 bytes each. Empty for the other kinds. */
  readonly operations: Uint8Array;
}

const layout = createLayout("packet", 0, packetFields);
export const PACKET_BYTES_MAX = layout.bytes + CALL_BYTES_MAX;

export function encodePacket(packet: Packet): Uint8Array {
  const bytes = new Uint8Array(layout.bytes + packet.operations.length);
  layout.encode(packet, bytes, 0);
  bytes.set(packet.operations, layout.bytes);
  return bytes;
}

/** Undefined for bytes that are no packet. Never throws. */
export function decodePacket(bytes: Uint8Array): Packet | undefined {
  const fields = bytes.length <= PACKET_BYTES_MAX ? layout.decode(bytes, 0) : undefined;
  const operations = bytes.subarray(layout.bytes);
  if (fields === undefined || operations.length % OPERATION_BYTES !== 0) return undefined;
  return (fields.kind === "call") === operations.length > 0 ? { ...fields, operations } : undefined;
}

/** The argument `operations` of `call`. */
export const encodeCallOperations = (slots: readonly Operation[]): Uint8Array =>
  concatBytes(slots.map((slot) => operationType.serialize(operationToSsz(slot))));

/** BR2: how many records of the outbox a packet takes, from 1 to 32. */
export const recordsOf = (operationBytes: number): number => 1 + Math.ceil(operationBytes / (2 * OPERATION_BYTES));

/** A result's byte is its position here. The first two are deliveries; after any other the sender is refunded. */
export const PACKET_RESULTS = [
  "delivered",
  "claim",
  "malformed",
  "expired",
  "noRoute",
  "belowMinimum",
  "escrowTooSmall",
  "noAccount",
  "tooManyClaims",
  "overLimit",
  "overflow",
  "outOfGas",
  "operationFailed",
  "badPledge",
  "skipped",
] as const;
export type PacketResult = (typeof PACKET_RESULTS)[number];

export const isDelivery = (result: PacketResult): boolean => result === "delivered" || result === "claim";

/** The `page` of `results` and `outcomes` that holds a packet's result. */
export const pageOf = (packet: number): number => Math.floor(packet / PAGE_RESULTS);

/** A packet's result from the `codes` of its page. Undefined: it has none yet. */
export const resultIn = (codes: Uint8Array, packet: number): PacketResult | undefined => PACKET_RESULTS[codes[packet % PAGE_RESULTS] ?? -1];
