/** Tracks what is still missing of one snapshot, splits it into requests, and validates the responses. Each part is verified on its own,
 *  so any peer may send it, and nothing received is requested again. */

import { hashHeader, sha256 } from "../../../crypto/hashes.ts";
import { assert } from "../../../types/assert.ts";
import { blockCodec } from "../../../types/blocks/block.ts";
import type { BoundaryProof } from "../../../types/blocks/boundary.ts";
import { concatBytes, toHex } from "../../../types/bytes.ts";
import { Height } from "../../../types/ids.ts";
import { RANGE_BLOCKS_MAX, STATE_SYNC_BLOCKS } from "../../../types/limits.ts";
import type { SyncResponse } from "../../../types/sync/sync.ts";
import type { SyncRequest } from "../../../types/sync/sync_request.ts";
import { isBodyUnderRoot, withoutFastJustification } from "../blocks/block_flow.ts";
import type { HashedHeader } from "../blocks/catch_up_state.ts";
import { validatePage } from "../blocks/header_flow.ts";
import type { KeptPart, LoadedHistory } from "./interface.ts";
import type { KnownBlocks } from "./known_blocks.ts";
import type { Offer } from "./offers.ts";

/** Parts per request. A part is usually 64 KiB. */
export const PORTION_PARTS = 16;
/** Bytes of block bodies per request. A full node may send four requests a second, so small blocks are packed into as few requests as
 *  possible. */
const PORTION_BLOCK_BYTES = 2 * 1024 * 1024;

/** `wrong`: the sender sent invalid data. `foreign`: the snapshot is not on the chain of the checkpoint and the proven epoch ends. */
export type Accepted = readonly KeptPart[] | "wrong" | "foreign";

export interface Loading {
  /** The next request for pages that are not yet requested; undefined if there are none now. */
  nextPages(): SyncRequest | undefined;
  /** The same for everything but pages. `withoutBlocks` is for a peer that currently serves no blocks. */
  next(wanted?: { readonly withoutBlocks: boolean }): SyncRequest | undefined;
  /** A response to one of them. What is missing of it comes again. */
  accept(request: SyncRequest, response: SyncResponse): Accepted;
  /** Nobody answered. */
  putBack(request: SyncRequest): void;
  /** Newly known part names that an earlier attempt may have left on disk. Each is returned once. */
  takeUnsought(): readonly string[];
  noteFound(names: ReadonlySet<string>): void;
  /** Hashes lead from the highest known block down to the header that names the snapshot. */
  readonly isLinked: boolean;
  /** Undefined until everything is there. */
  readonly history: Omit<LoadedHistory, "fromEpoch"> | undefined;
  readonly counts: { readonly partsLoaded: number; readonly parts: number };
}

interface LoadingOptions {
  readonly known: KnownBlocks;
  readonly ends: readonly BoundaryProof[];
  readonly recalledBlocks?: number | undefined;
}

/** `ends` covers all epochs from ours up to that of the offer's certificate. If the state names an epochs part, the caller has already
 *  verified and stored it. */
export function createLoading(
  { snapshot, plan, certificate, last, lastHeight }: Offer,
  { known, ends, recalledBlocks = STATE_SYNC_BLOCKS }: LoadingOptions,
): Loading {
  const firstHeight = Height.of(Math.max(1, snapshot.height - recalledBlocks + 1));
  /** Headers are fetched from the highest block known by hash down to the lowest one needed. */
  let next = known.highest.hash;
  let lowest = Number.POSITIVE_INFINITY;
  const targetHeight = Math.min(firstHeight, known.lowestHeight ?? firstHeight);
  const descending: HashedHeader[] = [];
  /** Each part's index in the plan, by name. */
  const parts = new Map(plan.names.map((name, index) => [name as string, index]));
  /** The parts that are still missing, in plan order. */
  const missingParts = new Set(parts.keys());
  const blocks = new Map<string, HashedHeader>();
  const missing = new Set<string>([...parts.keys(), snapshot.keygenName]);
  const asked = new Set<string>();
  let unsought: readonly string[] = [...missing];
  /** Parts that may be on disk already, because their lookup is pending or still to come. */
  const uncertain = new Set(unsought);
  if (plan.epochs !== undefined) missing.delete(snapshot.keygenName);
  let sought: readonly string[] | undefined;
  let isHeadersAsked = false;
  const hasAllHeaders = (): boolean => lowest === targetHeight;

  const isFree = (name: string): boolean => missing.has(name) && !asked.has(name) && !uncertain.has(name);

  function takeParts(): string[] {
    const taken: string[] = [];
    for (const name of missingParts) {
      if (taken.length === PORTION_PARTS) break;
      if (isFree(name)) taken.push(name);
    }
    for (const name of taken) asked.add(name);
    return taken;
  }

  /** Takes blocks of consecutive heights. */
  function takeBlocks(): HashedHeader["blockHash"][] {
    const taken: HashedHeader["blockHash"][] = [];
    let bytes = 0;
    for (const { blockHash, header } of blocks.values()) {
      if (taken.length === RANGE_BLOCKS_MAX || bytes >= PORTION_BLOCK_BYTES || (!isFree(blockHash) && taken.length > 0)) break;
      if (!isFree(blockHash)) continue;
      taken.push(blockHash);
      bytes += header.bodyBytes;
    }
    for (const name of taken) asked.add(name);
    return taken;
  }

  function acceptHeaders(response: Extract<SyncResponse, { readonly type: "headers" }>): "wrong" | "foreign" | readonly [] {
    const page = validatePage(response.headers, next);
    if (page === undefined) return "wrong";
    for (const entry of page) {
      const { height, parentHash } = entry.header;
      if (!known.fits(entry)) return "foreign";
      if (height <= snapshot.height && height >= firstHeight) descending.push(entry);
      lowest = height;
      next = parentHash;
      if (hasAllHeaders()) break;
    }
    if (!hasAllHeaders()) return [];
    for (const entry of descending.toReversed()) blocks.set(entry.blockHash, entry);
    for (const name of blocks.keys()) for (const set of [missing, uncertain]) set.add(name);
    unsought = [...unsought, ...blocks.keys()];
    return [];
  }

  function noteHere(name: string): void {
    missing.delete(name);
    missingParts.delete(name);
  }

  function keep(entries: readonly KeptPart[]): readonly KeptPart[] {
    for (const { name } of entries) noteHere(name);
    return entries;
  }

  function accept(request: SyncRequest, response: SyncResponse): Accepted {
    putBack(request);
    // A late response may contain headers that another peer has delivered since.
    if (request.type === "headers" && response.type === "headers") return request.last === next ? acceptHeaders(response) : [];
    if (request.type === "parts" && response.type === "parts") {
      const named = response.parts.map((bytes, index) => ({ name: request.names[index] as string, bytes }));
      return named.every(({ name, bytes }) => plan.isChunk(parts.get(name) ?? -1, bytes)) ? keep(named) : "wrong";
    }
    if (request.type === "keygen" && response.type === "keygen") {
      const bytes = concatBytes(response.pieces);
      if (toHex(sha256(bytes)) === request.name) return keep([{ name: request.name, bytes }]);
      // A peer that lacks the part sends no bytes.
      return bytes.length === 0 ? [] : "wrong";
    }
    if (request.type !== "blocks" || response.type !== "blocks") return "wrong";
    const isRight = response.blocks.every((block, index) => hashHeader(block.header) === request.hashes[index] && isBodyUnderRoot(block));
    const stored = response.blocks.map(withoutFastJustification);
    return isRight
      ? keep(stored.map((block, index) => ({ name: request.hashes[index] as string, bytes: blockCodec.encode(block) })))
      : "wrong";
  }

  function putBack(request: SyncRequest): void {
    if (request.type === "headers") isHeadersAsked = false;
    const names = request.type === "parts" ? request.names : request.type === "blocks" ? request.hashes : [];
    for (const name of request.type === "keygen" ? [request.name] : names) asked.delete(name);
  }

  return {
    nextPages() {
      const names = takeParts() as (typeof plan.names)[number][];
      return names.length === 0 ? undefined : { type: "parts", names };
    },
    next({ withoutBlocks } = { withoutBlocks: false }) {
      const { keygenName: name } = snapshot;
      if (isFree(name)) {
        asked.add(name);
        return { type: "keygen", name };
      }
      if (!hasAllHeaders() && !isHeadersAsked) {
        isHeadersAsked = true;
        return { type: "headers", fromHeight: Height.of(targetHeight), last: next };
      }
      const hashes = withoutBlocks || missing.size === missingParts.size ? [] : takeBlocks();
      const first = blocks.get(hashes[0] ?? "");
      return first && { type: "blocks", fromHeight: first.header.height, hashes, openingsFrom: 0 };
    },
    accept,
    putBack,
    takeUnsought() {
      if (sought !== undefined || unsought.length === 0) return [];
      sought = unsought;
      unsought = [];
      return sought;
    },
    noteFound(names) {
      for (const name of sought ?? []) uncertain.delete(name);
      sought = undefined;
      for (const name of names) noteHere(name);
    },
    get isLinked() {
      return known.highest.hash === last || lowest <= lastHeight + 1;
    },
    get history() {
      return hasAllHeaders() && missing.size === 0 ? historyOf({ snapshot, certificate }, [...blocks.values()], ends) : undefined;
    },
    get counts() {
      const blockCount = snapshot.height - firstHeight + 1;
      return { partsLoaded: parts.size + 1 + blocks.size - missing.size, parts: parts.size + 1 + blockCount };
    },
  };
}

function historyOf(
  { snapshot, certificate }: Pick<Offer, "snapshot" | "certificate">,
  blocks: readonly HashedHeader[],
  ends: readonly BoundaryProof[],
): Loading["history"] {
  const epoch = blocks.at(-1)?.header.epoch;
  if (epoch === undefined) return undefined;
  // A certificate that is stored with a block is of its epoch.
  const stored = certificate.ballot.epoch === epoch ? certificate : ends.find(({ closing }) => closing.epoch === epoch)?.certificate;
  assert(stored !== undefined, "the epochs before that of the certificate were followed");
  return {
    snapshot,
    blocks: blocks.map(({ blockHash }) => blockHash),
    certificate: stored,
    boundaries: ends.filter(({ closing }) => closing.height <= snapshot.height),
  };
}
