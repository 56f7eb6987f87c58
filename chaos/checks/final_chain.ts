/** Rebuilds the final chain, with its headers, from what honest validators save and report. The first claim for a height wins;
 *  `agreement.ts` reports conflicts. */

import { hashHeader } from "../../crypto/hashes.ts";
import type { BlockHeader } from "../../types/blocks/block.ts";
import type { TraceEvent, TraceEventType } from "../trace/events.ts";
import { ANY_COUNT, RecentMap } from "../trace/recent_map.ts";
import type { CheckedCluster } from "./checker.ts";

export interface FinalBlockSeen {
  readonly height: number;
  readonly blockHash: string;
  readonly header: BlockHeader;
  /** The parent's header; undefined for a child of genesis. */
  readonly parent: BlockHeader | undefined;
  /** The validator that finalized the block first. */
  readonly validator: number;
}

export interface FinalChain {
  /** Blocks that this trace event made final for the first time, ascending without a gap. The same list for the same trace event. */
  read(event: TraceEvent): readonly FinalBlockSeen[];
  /** Returns a header seen in any trace event, by its recomputed hash. Old headers are forgotten. */
  header(blockHash: string): BlockHeader | undefined;
  hashAt(height: number): string | undefined;
  /** Hashes a header once, however many validators hold it. */
  hashOf(header: BlockHeader): string;
}

/** Trace events that show headers or finality. */
export const CHAIN_EVENTS: readonly TraceEventType[] = ["signedProposal", "saved", "finalized"];

/** Headers below the final head that are kept, in heights: nobody extends a block further down. */
const HEADERS_KEPT = 64;
/** Headers further ahead are fabricated: no validator holds an unfinalized chain of that length. */
const HEADERS_AHEAD_MAX = 8_192;
const NOTHING: readonly FinalBlockSeen[] = [];

export function createFinalChain(cluster: Pick<CheckedCluster, "honest" | "genesisHash" | "membership" | "window">): FinalChain {
  const headers = new Map<string, BlockHeader>();
  const byHeight = new Map<number, string[]>();
  const claims = new RecentMap<number, { readonly hash: string; readonly validator: number }>(ANY_COUNT, cluster.window);
  const hashOf = createHeaderHasher();
  let head = cluster.membership?.root;
  let finalHeight: number = head?.height ?? 0;
  claim(finalHeight, cluster.genesisHash, -1);
  if (head !== undefined) learn(head);
  let lastEvent: TraceEvent | undefined;
  let found: FinalBlockSeen[] | undefined;

  function learn(header: BlockHeader): void {
    if (header.height <= finalHeight - HEADERS_KEPT || header.height > finalHeight + HEADERS_AHEAD_MAX) return;
    const hash = hashOf(header);
    if (headers.has(hash)) return;
    headers.set(hash, header);
    const siblings = byHeight.get(header.height);
    if (siblings === undefined) byHeight.set(header.height, [hash]);
    else siblings.push(hash);
  }

  function claim(height: number, blockHash: string, validator: number): void {
    if (!claims.has(height)) claims.set(height, { hash: blockHash, validator });
  }

  function advance(): void {
    for (let next = claims.get(finalHeight + 1); next !== undefined; next = claims.get(finalHeight + 1)) {
      const { hash, validator } = next;
      const header = headers.get(hash);
      if (header === undefined) return;
      finalHeight++;
      found ??= [];
      found.push({ height: finalHeight, blockHash: hash, header, parent: head, validator });
      head = header;
      const oldHeight = finalHeight - HEADERS_KEPT;
      for (const old of byHeight.get(oldHeight) ?? []) headers.delete(old);
      byHeight.delete(oldHeight);
    }
  }

  return {
    read(event) {
      if (event === lastEvent) return found ?? NOTHING;
      lastEvent = event;
      found = undefined;
      switch (event.type) {
        case "signedProposal":
          learn(event.proposal.header);
          break;
        case "saved":
          if (!cluster.honest.has(event.validator)) break;
          for (const { block } of event.durable.blocks) learn(block.header);
          for (const { height, blockHash } of event.durable.finality) claim(height, blockHash, event.validator);
          break;
        case "finalized":
          if (!cluster.honest.has(event.validator)) break;
          for (const { header, blockHash } of event.blocks) {
            learn(header);
            claim(header.height, blockHash, event.validator);
          }
          break;
        default:
          break;
      }
      advance();
      return found ?? NOTHING;
    },
    header: (blockHash) => headers.get(blockHash),
    hashAt: (height) => claims.get(height)?.hash,
    hashOf,
  };
}

/** Hashes a header once, however many validators hold it. */
export function createHeaderHasher(): (header: BlockHeader) => string {
  const known = new WeakMap<BlockHeader, string>();
  return (header) => {
    const before = known.get(header);
    if (before !== undefined) return before;
    const hash = hashHeader(header);
    known.set(header, hash);
    return hash;
  };
}
