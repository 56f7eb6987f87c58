/** Collects what a relay shows of one end of a bridge (BR4). A node, a simulator or a test does that with the chain's state.
 *  The other end and the relayer check it. */

import { sha256 } from "../../../../crypto/hashes.ts";
import { verifyTableProof } from "../../../../crypto/table_proof.ts";
import { concatBytes, toHex } from "../../../../types/bytes.ts";
import { type StateRoot, ZERO_HASH } from "../../../../types/ids.ts";
import type { Values } from "../../../../types/modules/declaration.ts";
import { type BridgeRecord, bridges } from "../api.ts";
import { type Evidence, evidenceBytesOf, type RelayProofs } from "../wire/evidence.ts";
import { encodePacket, type PacketFields, pageOf } from "../wire/packet.ts";
import { BLOCK_CALL_GAS_MAX, EVIDENCE_BYTES_MAX, PAGE_RESULTS, RELAY_PACKETS_MAX } from "../wire/terms.ts";
import { nextHeadOf } from "./packets.ts";

export interface RelaySource {
  /** `prove` of the frozen modules, for the state that the relay's header names. */
  prove(module: string, table: string, key: Values): { readonly value: Values | undefined; readonly proof: Uint8Array } | undefined;
  /** The tables of `bridges` in that state or a later one. */
  readonly tables: Readonly<Record<string, { get(key: Values): Values | undefined }>>;
}

export interface RelayRequest {
  readonly bridge: string;
  /** `received` of the end that gets the relay. */
  readonly from: number;
  readonly countMax?: number | undefined;
  /** `proofsBytesMaxOf`. */
  readonly bytesMax: number;
}

/** At least the size of a proof of one entry of `outbox`, with the fixed part of the proofs. */
const NEXT_PROOF_BYTES = 2_560;
const OFFSET_BYTES = 4;
const NO_BYTES: Uint8Array = new Uint8Array(0);

/** The bytes that are left for the proofs beside this header and validator set. With 128 validators any one packet still fits. */
export const proofsBytesMaxOf = (evidence: Omit<Evidence, "proofs">): number => EVIDENCE_BYTES_MAX - evidenceBytesOf(evidence);

/** The results, and as many packets as fit. Undefined: that state has no such bridge, or its results have been dropped since. */
export function collectRelayProofs(source: RelaySource, request: RelayRequest): RelayProofs | undefined {
  const { bridge, from, countMax = RELAY_PACKETS_MAX } = request;
  const proven = source.prove(bridges.name, "bridges", { bridge });
  const record = proven?.value as BridgeRecord | undefined;
  if (proven === undefined || record === undefined) return undefined;
  const results = readResults((page) => source.tables.results?.get({ bridge, page })?.codes as Uint8Array | undefined, record);
  if (toHex(sha256(results)) !== record.resultsHash) return undefined;
  const none = { record: proven.proof, results, first: 0, previous: ZERO_HASH, packets: [], next: NO_BYTES };
  // The packets that this chain has settled since are gone, and the other end has run them.
  const first = Math.max(from, source.tables.bridges?.get({ bridge })?.settled as number);
  const end = Math.min(record.sent, first + Math.min(countMax, RELAY_PACKETS_MAX));
  const packets: Uint8Array[] = [];
  let bytesLeft = request.bytesMax - proven.proof.length - results.length - NEXT_PROOF_BYTES;
  let gasLeft = BLOCK_CALL_GAS_MAX;
  const timeMs = (source.tables.clock?.get({})?.timeMs as number | undefined) ?? 0;
  for (let packet = first; packet < end; packet++) {
    const fields = source.tables.outbox?.get({ bridge, packet }) as PacketFields;
    const operations = (source.tables.calls?.get({ bridge, packet })?.operations as Uint8Array | undefined) ?? NO_BYTES;
    const bytes = encodePacket({ ...fields, operations });
    bytesLeft -= OFFSET_BYTES + bytes.length;
    // BR36: a call that has expired runs nothing.
    if (timeMs < fields.deadlineMs) gasLeft -= fields.gas;
    if (bytesLeft < 0 || gasLeft < 0) break;
    packets.push(bytes);
  }
  if (packets.length === 0) return none;
  const packet = first + packets.length;
  const next = packet === record.sent ? NO_BYTES : source.prove(bridges.name, "outbox", { bridge, packet })?.proof;
  const previous = source.tables.outbox?.get({ bridge, packet: first })?.previous as string;
  return next && { ...none, first, previous, packets, next };
}

/** An end's record, with the state root that it is proven under. */
export interface ProvenRecord {
  readonly bridge: string;
  readonly root: StateRoot;
  readonly peer: BridgeRecord;
}

/** BR31: whether these are the results that the record names. */
export const areResultsOf = (peer: BridgeRecord, results: Uint8Array): boolean =>
  results.length === peer.received - peer.acknowledged && toHex(sha256(results)) === peer.resultsHash;

/** BR31: the heads before each packet and after the last. Undefined: they do not lead to a head that is proven. */
export function provenHeadsOf({ bridge, root, peer }: ProvenRecord, { first, previous, packets, next }: RelayProofs): string[] | undefined {
  const packet = first + packets.length;
  if (packet > peer.sent) return undefined;
  const heads = [previous];
  for (const bytes of packets) heads.push(nextHeadOf(heads.at(-1) as string, bytes));
  if (packet === peer.sent) return heads.at(-1) === peer.sentHead ? heads : undefined;
  const entry = verifyTableProof({ root, api: bridges, table: bridges.tables.outbox, key: { bridge, packet }, proof: next });
  return entry.ok && entry.value?.previous === heads.at(-1) ? heads : undefined;
}

/** The result bytes from `acknowledged` up to `received`. They are fewer if a page is missing. */
export function readResults(
  codesOf: (page: number) => Uint8Array | undefined,
  { acknowledged, received }: Pick<BridgeRecord, "acknowledged" | "received">,
): Uint8Array {
  const parts: Uint8Array[] = [];
  for (let page = pageOf(acknowledged); page * PAGE_RESULTS < received; page++) {
    const start = page * PAGE_RESULTS;
    parts.push((codesOf(page) ?? NO_BYTES).subarray(Math.max(0, acknowledged - start), received - start));
  }
  return concatBytes(parts);
}
