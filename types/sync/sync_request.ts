/** The encoding of requests between nodes. The responses are in sync.ts. */

import type { ChunkName } from "../application.ts";
import { fromHex, toHex } from "../bytes.ts";
import { type Codec, defineCodec, hashFromBytes, hashToBytes, ssz } from "../codec.ts";
import { type BlockHash, Epoch, Height, type TransactionHash, View } from "../ids.ts";
import { BLOCK_DECRYPTIONS_MAX, BODY_REQUEST_TRANSACTIONS_MAX, RANGE_BLOCKS_MAX, RANGE_CERTIFICATES_MAX } from "../limits.ts";

/** Parts per request. A part is usually 64 KiB. */
export const PARTS_ASKED_MAX = 64;

/** Requests and responses share their type numbers. Number 1 is no longer in use. */
export const REQUEST_TYPES: readonly (SyncRequest["type"] | undefined)[] = [
  "status",
  undefined,
  "block",
  "timeoutCertificates",
  "transactions",
  "headers",
  "blocks",
  "boundaries",
  "snapshot",
  "parts",
  "keygen",
];

/** One flat shape for all requests: unused fields are zero or empty, which the canonical rule of each type checks. */
const requestType = ssz.container(
  { type: ssz.uint8, from: ssz.uint64, to: ssz.uint64, hashes: ssz.list(ssz.bytes(32), BODY_REQUEST_TRANSACTIONS_MAX) },
  "SyncRequest",
);

type RequestSsz = ReturnType<typeof requestType.defaultValue>;

function requestToSsz(request: SyncRequest): RequestSsz {
  const flat = { type: REQUEST_TYPES.indexOf(request.type), from: 0, to: 0, hashes: [] as Uint8Array[] };
  switch (request.type) {
    case "status":
      return flat;
    case "headers":
      return { ...flat, from: request.fromHeight, hashes: request.last === undefined ? [] : [hashToBytes(request.last)] };
    case "blocks":
      return { ...flat, from: request.fromHeight, to: request.openingsFrom, hashes: request.hashes.map(hashToBytes) };
    case "block":
      return { ...flat, hashes: [hashToBytes(request.hash)] };
    case "timeoutCertificates":
      return { ...flat, from: request.fromView, to: request.toView };
    case "transactions":
      return { ...flat, hashes: request.hashes.map(hashToBytes) };
    case "boundaries":
      return { ...flat, from: request.fromEpoch };
    case "snapshot":
      return { ...flat, from: request.fromHeight };
    case "parts":
      return { ...flat, hashes: request.names.map(fromHex) };
    case "keygen":
      return { ...flat, hashes: [fromHex(request.name)] };
  }
}

function requestFromSsz(value: RequestSsz): SyncRequest | undefined {
  const type = REQUEST_TYPES[value.type];
  const [first] = value.hashes;
  const isRangeless = value.from === 0 && value.to === 0;
  if (type === "status") return isRangeless && first === undefined ? { type } : undefined;
  if (type === "timeoutCertificates") {
    const isBounded = value.to >= value.from && value.to - value.from < RANGE_CERTIFICATES_MAX && first === undefined;
    return isBounded ? { type, fromView: View.of(value.from), toView: View.of(value.to) } : undefined;
  }
  if (type === "headers") {
    const isBounded = value.from > 0 && value.to === 0 && value.hashes.length <= 1;
    return isBounded
      ? { type, fromHeight: Height.of(value.from), last: first === undefined ? undefined : hashFromBytes(first) }
      : undefined;
  }
  if (type === "blocks") return blocksRequestFromSsz(value);
  if (type === "boundaries") return value.to === 0 && first === undefined ? { type, fromEpoch: Epoch.of(value.from) } : undefined;
  if (type === "snapshot")
    return value.from > 0 && value.to === 0 && first === undefined ? { type, fromHeight: Height.of(value.from) } : undefined;
  if (!isRangeless || first === undefined) return undefined;
  if (type === "block") return value.hashes.length === 1 ? { type, hash: hashFromBytes(first) } : undefined;
  if (type === "keygen") return value.hashes.length === 1 ? { type, name: toHex<ChunkName>(first) } : undefined;
  if (type === "parts")
    return value.hashes.length <= PARTS_ASKED_MAX ? { type, names: value.hashes.map((name) => toHex<ChunkName>(name)) } : undefined;
  return type === "transactions" ? { type, hashes: value.hashes.map((hash) => hashFromBytes<TransactionHash>(hash)) } : undefined;
}

function blocksRequestFromSsz({ from, to: openingsFrom, hashes }: RequestSsz): SyncRequest | undefined {
  const isBounded = from > 0 && hashes.length > 0 && hashes.length <= RANGE_BLOCKS_MAX;
  if (!isBounded || openingsFrom >= BLOCK_DECRYPTIONS_MAX || (openingsFrom > 0 && hashes.length > 1)) return undefined;
  return { type: "blocks", fromHeight: Height.of(from), hashes: hashes.map((hash) => hashFromBytes<BlockHash>(hash)), openingsFrom };
}

export const syncRequestCodec: Codec<SyncRequest> = defineCodec({
  name: "SyncRequest",
  version: 1,
  type: requestType,
  bytesMax: 1 + 21 + BODY_REQUEST_TRANSACTIONS_MAX * 32,
  toSsz: requestToSsz,
  fromSsz: requestFromSsz,
});

export type SyncRequest =
  | { readonly type: "status" }
  /** Headers that end with `last` and go down to `fromHeight` at the lowest. Without `last` they end with the block of a CC that makes
   *  `fromHeight` final, the highest that fits a page or else the nearest. */
  | { readonly type: "headers"; readonly fromHeight: Height; readonly last: BlockHash | undefined }
  /** Blocks of consecutive heights from `fromHeight` on, with their decryption results. If `openingsFrom` is above 0, only the decryption
   *  results of the single named block, from that position on. */
  | { readonly type: "blocks"; readonly fromHeight: Height; readonly hashes: readonly BlockHash[]; readonly openingsFrom: number }
  /** One block by hash, final or not. */
  | { readonly type: "block"; readonly hash: BlockHash }
  /** Timeout certificates of views in [fromView, toView]. */
  | { readonly type: "timeoutCertificates"; readonly fromView: View; readonly toView: View }
  /** Transactions of a proposed block by hash. */
  | { readonly type: "transactions"; readonly hashes: readonly TransactionHash[] }
  /** Boundary proofs from this epoch on (E11). */
  | { readonly type: "boundaries"; readonly fromEpoch: Epoch }
  /** The newest snapshot of a common height from `fromHeight` on, with what proves its root (E26). */
  | { readonly type: "snapshot"; readonly fromHeight: Height }
  /** Parts of snapshots by name: chunks of the application's state. */
  | { readonly type: "parts"; readonly names: readonly ChunkName[] }
  /** The DKG state, by its SHA-256. */
  | { readonly type: "keygen"; readonly name: ChunkName };
