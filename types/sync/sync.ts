/** Messages of the request/response protocols: status, pages of headers, blocks, certificates, transactions. Each response is checked
 *  against its request (failure 7).
 *
 *  Block sync first requests headers, from a certified block down to the requester's head, page by page, each checked by hash on arrival.
 *  It then requests the blocks from any number of peers; their decryption results may come in parts. `CHAIN_REQUESTS` use a protocol of
 *  their own. */

import { assert, unreachable } from "../assert.ts";
import {
  BLOCK_BYTES_MAX,
  type Block,
  type BlockHeader,
  blockCodec,
  blockHeaderCodec,
  ENDING_HEADERS,
  type HeaderForm,
  PLAIN_HEADERS,
} from "../blocks/block.ts";
import { BOUNDARIES_MAX, type BoundaryProof, boundaryCodec } from "../blocks/boundary.ts";
import { type Codec, defineCodec, eitherCodec, hashFromBytes, hashToBytes, ssz } from "../codec.ts";
import { type BlockHash, Epoch, Height, View } from "../ids.ts";
import {
  BODY_REQUEST_TRANSACTIONS_MAX,
  PAGE_HEADERS_MAX,
  RANGE_BLOCKS_MAX,
  RANGE_BYTES_MAX,
  RANGE_CERTIFICATES_MAX,
  RANGE_HEADERS_MAX,
  RESPONSE_BYTES_MAX,
  TRANSACTION_BYTES_MAX,
} from "../limits.ts";
import { decryptionsCodec, FAILED_SHARES_MAX, PROVEN_SHARE_BYTES } from "../sealing/decryption_message.ts";
import type { DecryptionResult } from "../sealing/sealing.ts";
import { isFinalityKind } from "../votes/fast_finality.ts";
import { CERTIFICATE_BYTES, type Certificate, certificateFromSsz, certificateToSsz, certificateType } from "../votes/vote.ts";
import { headOfParts, partsIn } from "./parts_response.ts";
import { REQUEST_TYPES, type SyncRequest } from "./sync_request.ts";

/** A peer's chain status. It is exchanged on connect, periodically when the height changes, and on request. */
export interface PeerStatus {
  readonly epoch: Epoch;
  readonly view: View;
  readonly finalHeight: Height;
  readonly finalHash: BlockHash;
  /** Lowest height whose block this peer can serve. */
  readonly oldestHeight: Height;
}

export type SyncResponse =
  | { readonly type: "status"; readonly status: PeerStatus }
  /** Ascending, each the parent of the next. The certificate is there when the request named no last block, or when they end with another one. */
  | { readonly type: "headers"; readonly headers: readonly BlockHeader[]; readonly certificate: Certificate | undefined }
  /** As many of the requested blocks as fit, from the first on, with their decryption results. The last block's decryption results may be
   *  incomplete, and a block that the server has not opened comes without any. */
  | { readonly type: "blocks"; readonly blocks: readonly Block[]; readonly openings: readonly (readonly DecryptionResult[])[] }
  | { readonly type: "block"; readonly block: Block | undefined }
  | { readonly type: "timeoutCertificates"; readonly certificates: readonly Certificate[] }
  | { readonly type: "transactions"; readonly transactions: readonly Uint8Array[] }
  /** Proofs of consecutive epochs, at most BOUNDARIES_MAX. */
  | { readonly type: "boundaries"; readonly proofs: readonly BoundaryProof[] }
  /** The headers run from the first that names the snapshot's height and root up to the one that the CC certifies; none means that there
   *  is no such snapshot. `manifest` comes in chunks, preceded by the name of the DKG state. */
  | {
      readonly type: "snapshot";
      readonly headers: readonly BlockHeader[];
      readonly certificate: Certificate | undefined;
      readonly manifest: readonly Uint8Array[];
    }
  /** The requested parts, from the first on, as far as the server has them. */
  | { readonly type: "parts"; readonly parts: readonly Uint8Array[] }
  /** The DKG state, in chunks. */
  | { readonly type: "keygen"; readonly pieces: readonly Uint8Array[] };

/** Does the response say that the peer has none of what was requested? */
export function isEmptyResponse(response: SyncResponse): boolean {
  switch (response.type) {
    case "status":
      return false;
    case "headers":
      return response.headers.length === 0;
    case "blocks":
      return response.openings.length === 0;
    case "block":
      return response.block === undefined;
    case "timeoutCertificates":
      return response.certificates.length === 0;
    case "transactions":
      return response.transactions.length === 0;
    case "boundaries":
      return response.proofs.length === 0;
    case "snapshot":
      return response.headers.length === 0;
    case "parts":
      return response.parts.length === 0;
    case "keygen":
      return response.pieces.length === 0;
    default:
      return unreachable(response);
  }
}

/** The requests that travel on a protocol of their own. */
export const CHAIN_REQUESTS: ReadonlySet<SyncRequest["type"]> = new Set(["headers", "blocks", "snapshot", "parts", "keygen"]);

const statusType = ssz.container(
  { epoch: ssz.uint64, view: ssz.uint64, finalHeight: ssz.uint64, finalHash: ssz.bytes(32), oldestHeight: ssz.uint64 },
  "PeerStatus",
);

const responseFieldsOf = (form: HeaderForm) => ({
  type: ssz.uint8,
  status: ssz.list(statusType, 1),
  blocks: ssz.list(ssz.byteList(BLOCK_BYTES_MAX), RANGE_BLOCKS_MAX),
  openings: ssz.list(ssz.byteList(RANGE_BYTES_MAX), RANGE_BLOCKS_MAX),
  headers: ssz.list(form.type, RANGE_HEADERS_MAX),
  certificates: ssz.list(certificateType, RANGE_CERTIFICATES_MAX),
  transactions: ssz.list(ssz.byteList(TRANSACTION_BYTES_MAX), BODY_REQUEST_TRANSACTIONS_MAX),
});
const responseType = ssz.container(responseFieldsOf(PLAIN_HEADERS), "SyncResponse");
const endingResponseType = ssz.container(
  { ...responseFieldsOf(ENDING_HEADERS), boundaries: ssz.list(ssz.byteList(boundaryCodec.bytesMax), BOUNDARIES_MAX) },
  "EndingSyncResponse",
);

type ResponseSsz = ReturnType<typeof responseType.defaultValue>;

function responseToSsz(response: SyncResponse, { toSsz: headerToSsz }: HeaderForm): ResponseSsz {
  const type = REQUEST_TYPES.indexOf(response.type);
  const flat: ResponseSsz = { type, status: [], blocks: [], openings: [], headers: [], certificates: [], transactions: [] };
  switch (response.type) {
    case "status":
      return { ...flat, status: [{ ...response.status, finalHash: hashToBytes(response.status.finalHash) }] };
    case "headers": {
      const proof = response.certificate;
      return { ...flat, headers: response.headers.map(headerToSsz), certificates: proof === undefined ? [] : [certificateToSsz(proof)] };
    }
    case "blocks":
      return { ...flat, blocks: response.blocks.map(blockCodec.encode), openings: response.openings.map(decryptionsCodec.encode) };
    case "block":
      return { ...flat, blocks: response.block === undefined ? [] : [blockCodec.encode(response.block)] };
    case "timeoutCertificates":
      return { ...flat, certificates: response.certificates.map(certificateToSsz) };
    case "transactions":
      return { ...flat, transactions: [...response.transactions] };
    case "boundaries":
      return flat;
    case "snapshot": {
      const { headers, certificate, manifest } = response;
      const proof = certificate === undefined ? [] : [certificateToSsz(certificate)];
      return { ...flat, headers: headers.map(headerToSsz), certificates: proof, transactions: [...manifest] };
    }
    case "parts":
      return { ...flat, transactions: [...response.parts] };
    case "keygen":
      return { ...flat, transactions: [...response.pieces] };
  }
}

function decodeAll<T, S>(values: readonly S[], decode: (value: S) => T | undefined): readonly T[] | undefined {
  const decoded: T[] = [];
  for (const value of values) {
    const item = decode(value);
    if (item === undefined) return undefined;
    decoded.push(item);
  }
  return decoded;
}

function responseFromSsz(value: ResponseSsz, { fromSsz: headerFromSsz }: HeaderForm): SyncResponse | undefined {
  const type = REQUEST_TYPES[value.type];
  const blocks = decodeAll(value.blocks, (bytes) => {
    const decoded = blockCodec.decode(bytes);
    return decoded.ok ? decoded.value : undefined;
  });
  const openings = decodeAll(value.openings, (bytes) => {
    const decoded = decryptionsCodec.decode(bytes);
    return decoded.ok ? decoded.value : undefined;
  });
  const headers = decodeAll(value.headers, headerFromSsz);
  const certificates = decodeAll(value.certificates, certificateFromSsz);
  const [status] = value.status;
  if (type === undefined || blocks === undefined || openings === undefined || headers === undefined || certificates === undefined)
    return undefined;
  const [firstBlock] = blocks;
  const [firstCertificate] = certificates;
  // Each type uses only its own fields; anything in another one is not canonical.
  const uses = fieldsUsed(value);
  switch (type) {
    case "status":
      if (uses !== "s" || status === undefined) return undefined;
      return {
        type,
        status: {
          epoch: Epoch.of(status.epoch),
          view: View.of(status.view),
          finalHeight: Height.of(status.finalHeight),
          finalHash: hashFromBytes(status.finalHash),
          oldestHeight: Height.of(status.oldestHeight),
        },
      };
    case "headers":
      if (certificates.length > 1 || (uses !== "h" && uses !== "hc" && uses !== "")) return undefined;
      if (firstCertificate !== undefined && !isFinalityKind(firstCertificate.ballot.kind)) return undefined;
      return { type, headers, certificate: firstCertificate };
    case "blocks": {
      const isPart = uses === "o" && openings.length === 1;
      return isPart || ((uses === "bo" || uses === "") && openings.length === blocks.length) ? { type, blocks, openings } : undefined;
    }
    case "block":
      return (uses === "b" && blocks.length === 1) || uses === "" ? { type, block: firstBlock } : undefined;
    case "timeoutCertificates":
      return uses === "c" || uses === "" ? { type, certificates } : undefined;
    case "transactions":
      return uses === "t" || uses === "" ? { type, transactions: value.transactions } : undefined;
    case "boundaries":
      return undefined;
    case "snapshot":
      if ((uses !== "hct" && uses !== "") || certificates.length > 1 || (uses === "hct" && !isFinalityKind(firstCertificate?.ballot.kind)))
        return undefined;
      return { type, headers, certificate: firstCertificate, manifest: value.transactions };
    case "parts":
      return uses === "t" || uses === "" ? { type, parts: value.transactions } : undefined;
    case "keygen":
      return uses === "t" || uses === "" ? { type, pieces: value.transactions } : undefined;
  }
}

/** The lists that hold something, one letter each, in the order of the container. */
function fieldsUsed({ status, blocks, openings, headers, certificates, transactions }: ResponseSsz): string {
  const lists: readonly (readonly [string, readonly unknown[]])[] = [
    ["s", status],
    ["b", blocks],
    ["o", openings],
    ["h", headers],
    ["c", certificates],
    ["t", transactions],
  ];
  return lists.map(([letter, list]) => (list.length > 0 ? letter : "")).join("");
}

const RANGE_OVERHEAD_BYTES =
  1 + 25 + 64 + RANGE_BLOCKS_MAX * 8 + RANGE_HEADERS_MAX * blockHeaderCodec.bytesMax + RANGE_CERTIFICATES_MAX * CERTIFICATE_BYTES;
assert(RANGE_OVERHEAD_BYTES + RANGE_BYTES_MAX <= RESPONSE_BYTES_MAX, "a range with its headers and its proof fits a response");
assert(
  BLOCK_BYTES_MAX + 10 + FAILED_SHARES_MAX * PROVEN_SHARE_BYTES < RANGE_BYTES_MAX,
  "a response holds any block and an opening at least",
);

/** The maximum size of a response without blocks or transactions. */
const BARE_RESPONSE_BYTES = 1 + 25 + 64 + PAGE_HEADERS_MAX * blockHeaderCodec.bytesMax + RANGE_CERTIFICATES_MAX * CERTIFICATE_BYTES;

/** The maximum size of an encoded response to a request of this type. */
export function answerBytesMax(type: SyncRequest["type"]): number {
  return type === "status" || type === "headers" || type === "timeoutCertificates" ? BARE_RESPONSE_BYTES : RESPONSE_BYTES_MAX;
}

const RESPONSE_SSZ_BYTES_MAX = RANGE_OVERHEAD_BYTES + RANGE_BYTES_MAX;

/** The response format that can carry epoch-end headers. */
const endingResponseCodec: Codec<SyncResponse> = defineCodec({
  name: "SyncResponse",
  bytesMax: RESPONSE_SSZ_BYTES_MAX,
  version: 3,
  type: endingResponseType,
  toSsz: (response: SyncResponse) => ({
    ...responseToSsz(response, ENDING_HEADERS),
    boundaries: response.type === "boundaries" ? response.proofs.map(boundaryCodec.encode) : [],
  }),
  fromSsz: ({ boundaries, ...value }) => {
    if (REQUEST_TYPES[value.type] !== "boundaries") return boundaries.length > 0 ? undefined : responseFromSsz(value, ENDING_HEADERS);
    const proofs = decodeAll(boundaries, (bytes) => {
      const decoded = boundaryCodec.decode(bytes);
      return decoded.ok ? decoded.value : undefined;
    });
    return proofs === undefined || fieldsUsed(value) !== "" ? undefined : { type: "boundaries", proofs };
  },
});

export const syncResponseCodec: Codec<SyncResponse> = eitherCodec({
  earlier: defineCodec({
    name: "SyncResponse",
    bytesMax: RESPONSE_SSZ_BYTES_MAX,
    version: 2,
    type: responseType,
    toSsz: (response: SyncResponse) => responseToSsz(response, PLAIN_HEADERS),
    fromSsz: (value) => responseFromSsz(value, PLAIN_HEADERS),
  }),
  later: endingResponseCodec,
  needsLater(response) {
    if (response.type === "boundaries") return true;
    return (response.type === "headers" || response.type === "snapshot") && response.headers.some(({ end }) => end !== undefined);
  },
});

/** The codec's bytes as a list of chunks, which include the pages themselves without copying. */
export function encodeResponseInPlace(response: SyncResponse): readonly Uint8Array[] {
  if (response.type !== "parts") return [syncResponseCodec.encode(response)];
  return [headOfParts(response.parts, syncResponseCodec.version), ...response.parts];
}

/** Decodes like the codec, but pages are views of `bytes`, so the caller must never write to them again. */
export function decodeResponseInPlace(bytes: Uint8Array): ReturnType<typeof syncResponseCodec.decode> {
  const parts = partsIn(bytes, syncResponseCodec.version);
  return parts === undefined ? syncResponseCodec.decode(bytes) : { ok: true, value: { type: "parts", parts } };
}
