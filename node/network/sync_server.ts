/** Serves peers' sync requests: final headers and blocks from the store, with the decryption results of their sealed lanes and bundles, and
 *  non-final ones from the replica's memory. */

import type { Replica } from "../../engine/replica/interface.ts";
import type { Store } from "../../storage/interface.ts";
import { BID_BYTES_MAX, BUNDLE_BYTES_MAX } from "../../types/blocks/bid.ts";
import { type Block, type BlockHeader, decryptionCountOf } from "../../types/blocks/block.ts";
import { BOUNDARIES_MAX, type BoundaryProof } from "../../types/blocks/boundary.ts";
import { createBoundedMap } from "../../types/collections/bounded_map.ts";
import { type BlockHash, Epoch, Height } from "../../types/ids.ts";
import { PAGE_HEADERS_MAX, RANGE_HEADERS_MAX } from "../../types/limits.ts";
import { decryptionBytesOf } from "../../types/sealing/decryption_message.ts";
import { LIST_ENTRY_BYTES } from "../../types/sealing/inclusion_list.ts";
import type { DecryptionResult } from "../../types/sealing/sealing.ts";
import type { PeerStatus, SyncResponse } from "../../types/sync/sync.ts";
import type { SyncRequest } from "../../types/sync/sync_request.ts";
import { CERTIFICATE_BYTES, type Certificate } from "../../types/votes/vote.ts";
import { createSnapshotServer, type SlicedResponse, servePages } from "./snapshot_server.ts";
import { runInSlices } from "./time_slices.ts";

export interface SyncServerOptions {
  readonly store: Pick<Store, "finalHeight" | "finality" | "blockAt" | "blockByHash" | "heightOf" | "operation" | "boundary" | "snapshots">;
  readonly commonHeightsApart: number;
  readonly replica: Pick<Replica, "answer" | "heldBlock" | "isJustified">;
  readonly currentStatus: () => PeerStatus;
  /** The size limit of a response's blocks and decryption results, in bytes. One block and one decryption result are always sent. */
  readonly answerBytesMax: number;
}

/** Blocks read from the store before the event loop may get its turn. */
const SLICE = 8;
/** What a block's encoding holds besides its transactions and lists, at most. */
const BLOCK_OVERHEAD_BYTES = 512 + 17 * CERTIFICATE_BYTES;
/** The fixed size of an inclusion list, and the size of an entry that no two lists share. */
const LIST_OVERHEAD_BYTES = 96;
const LISTED_BYTES = LIST_ENTRY_BYTES + 2;
/** The size of a bid without its bundle. */
const BID_OVERHEAD_BYTES = BID_BYTES_MAX - BUNDLE_BYTES_MAX;
/** The size of the cache of final headers. Peers that catch up below one distant certificate request the same headers for range after
 *  range. */
const HEADERS_CACHED_MAX = 2 * RANGE_HEADERS_MAX;
/** The heights below an FC that are searched for a CC. */
const COMMIT_SEARCH_MAX = 64;

/** `onSlice` gets each span of time for which the request has had the main thread. */
export type SyncServer = (request: SyncRequest, onSlice?: (ms: number) => void) => Promise<SyncResponse>;

/** The server as a node uses it: large ranges are read in slices. */
export function createSyncServer(options: SyncServerOptions): SyncServer {
  const answer = createSlicedSyncServer(options);
  return (request, onSlice) =>
    request.type === "parts" ? servePages(options.store, request.names) : runInSlices(answer(request), undefined, onSlice);
}

/** The server without promises, for drivers with virtual time. */
export function createSlicedSyncServer(options: SyncServerOptions): (request: SyncRequest) => SlicedResponse {
  const { store, replica, answerBytesMax } = options;

  const headers = createBoundedMap<Height, BlockHeader>(HEADERS_CACHED_MAX);
  const responseOfSnapshots = createSnapshotServer(options);

  /** A page that ends with `last`, or with the block of a certificate that proves `fromHeight`. */
  function* headersTo({ fromHeight, last }: Extract<SyncRequest, { type: "headers" }>): SlicedResponse {
    const certificate = last === undefined ? proofOf(fromHeight) : undefined;
    const found: BlockHeader[] = [];
    for (let hash = last ?? certificate?.ballot.blockHash; hash !== undefined && found.length < PAGE_HEADERS_MAX;) {
      const header = headerOf(hash, found.at(-1));
      if (header === undefined || header.height < fromHeight) break;
      found.push(header);
      if (found.length % SLICE === 0) yield;
      hash = header.parentHash;
    }
    return { type: "headers", headers: found.reverse(), certificate: found.length === 0 ? undefined : certificate };
  }

  /** E11: the consecutive epoch boundary proofs that the store has. */
  function boundariesFrom(fromEpoch: Epoch): readonly BoundaryProof[] {
    const proofs: BoundaryProof[] = [];
    for (let epoch = fromEpoch; proofs.length < BOUNDARIES_MAX; epoch = Epoch.next(epoch)) {
      const proof = store.boundary(epoch);
      if (proof === undefined) break;
      proofs.push(proof);
    }
    return proofs;
  }

  /** The certificate of the highest certified block within a page from `fromHeight`, or else the nearest one beyond. It stays within one
   *  epoch, whose validator set the requester knows (E11). */
  function proofOf(fromHeight: Height): Certificate | undefined {
    const last = Math.min(store.finalHeight, fromHeight + PAGE_HEADERS_MAX - 1);
    if (last < fromHeight) return undefined;
    let best = store.finality(fromHeight)?.certificate;
    const epoch = best?.ballot.epoch;
    for (let [low, high] = [fromHeight + 1, last]; low <= high;) {
      const middle = Math.floor((low + high) / 2);
      const certificate = store.finality(Height.of(middle))?.certificate;
      const isWithin = certificate !== undefined && certificate.ballot.height <= last && certificate.ballot.epoch === epoch;
      if (isWithin) best = certificate;
      if (isWithin) low = middle + 1;
      else high = middle - 1;
    }
    return best?.ballot.kind === "fastVote" ? (commitBelow(best, fromHeight) ?? best) : best;
  }

  /** FF14: the requester stores one certificate for the whole page, and some of its clients take only CCs. */
  function commitBelow({ ballot }: Certificate, fromHeight: Height): Certificate | undefined {
    for (let height = ballot.height - 1; height >= Math.max(fromHeight, ballot.height - COMMIT_SEARCH_MAX); height--) {
      const certificate = store.finality(Height.of(height))?.certificate;
      if (certificate?.ballot.kind === "commit") return certificate;
    }
    return undefined;
  }

  /** Final headers are cached by height. `child` is the next header, if known. */
  function headerOf(hash: BlockHash, child: BlockHeader | undefined): BlockHeader | undefined {
    const height = child === undefined ? store.heightOf(hash) : Height.previous(child.height);
    if (height !== undefined && height > 0 && store.finality(height)?.blockHash === hash) return finalHeader(height);
    return (replica.heldBlock(hash) ?? store.blockByHash(hash))?.header;
  }

  /** Reads as many of the named blocks as fit, each with its decryption results. The last block's decryption results may continue in the
   *  next response. A block comes with at least one decryption result, because none would mean that it is not decrypted here. */
  function* blocksOf({ fromHeight, hashes, openingsFrom }: Extract<SyncRequest, { type: "blocks" }>): SlicedResponse {
    const blocks: Block[] = [];
    const openings: DecryptionResult[][] = [];
    let bytes = 0;
    for (const [index, hash] of hashes.entries()) {
      const height = Height.plus(fromHeight, index);
      const isFinal = store.finality(height)?.blockHash === hash;
      const block = isFinal ? store.blockAt(height) : (replica.heldBlock(hash) ?? store.blockByHash(hash));
      if (block === undefined || block.header.height !== height) break;
      const all = (isFinal ? openingsOf(block) : undefined) ?? [];
      const rest = all.slice(openingsFrom);
      const part = rest.slice(0, 1);
      if (openingsFrom === 0) bytes += bytesOf(block);
      for (const opening of part) bytes += decryptionBytesOf(opening);
      if (index > 0 && bytes > answerBytesMax) break;
      for (const opening of rest.slice(1)) {
        bytes += decryptionBytesOf(opening);
        if (bytes > answerBytesMax) break;
        part.push(opening);
      }
      if (openingsFrom === 0) blocks.push(block);
      if (openingsFrom === 0 || part.length > 0) openings.push(part);
      if (part.length < rest.length) break;
      if (index % SLICE === SLICE - 1) yield;
    }
    return { type: "blocks", blocks, openings };
  }

  /** Undefined: the block has a sealed lane or a bundle and is not executed here. */
  function openingsOf({ header }: Block): readonly DecryptionResult[] | undefined {
    const count = decryptionCountOf(header);
    if (count === 0) return [];
    const openings = store.operation(header.height)?.openings;
    return openings?.length === count ? openings : undefined;
  }

  function finalHeader(height: Height): BlockHeader | undefined {
    const known = headers.get(height);
    if (known !== undefined) return known;
    const header = store.blockAt(height)?.header;
    if (header === undefined) return undefined;
    headers.set(height, header);
    return header;
  }

  /** The requester also verifies the block's justification, which the hash does not cover, and blames us if it is invalid. A block from
   *  catch-up carries the justification that another peer sent. */
  function block(hash: BlockHash): SyncResponse {
    const found = replica.heldBlock(hash) ?? store.blockByHash(hash);
    return { type: "block", block: found !== undefined && replica.isJustified(found) ? found : undefined };
  }

  return function* (request) {
    switch (request.type) {
      case "status":
        return { type: "status", status: options.currentStatus() };
      case "block":
        return block(request.hash);
      case "headers":
        return yield* headersTo(request);
      case "blocks":
        return yield* blocksOf(request);
      case "boundaries":
        return { type: "boundaries", proofs: boundariesFrom(request.fromEpoch) };
      case "timeoutCertificates":
        return replica.answer(request) ?? { type: "timeoutCertificates", certificates: [] };
      case "transactions":
        return replica.answer(request) ?? { type: "transactions", transactions: [] };
      case "snapshot":
      case "parts":
      case "keygen":
        return yield* responseOfSnapshots(request);
    }
  };
}

/** An upper bound on the block's encoded size. */
function bytesOf({ header, lists, bid }: Block): number {
  const listed = lists.reduce((total, { entries }) => total + LIST_OVERHEAD_BYTES + LISTED_BYTES * entries.length, 0);
  const bidBytes = bid === undefined ? 0 : BID_OVERHEAD_BYTES + bid.bundle.length;
  return header.bodyBytes + 4 * header.transactionCount + BLOCK_OVERHEAD_BYTES + listed + bidBytes;
}
