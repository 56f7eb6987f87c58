/** Collects, by transaction, the decryption shares of sealed transactions and bundles that honest validators have sent, across all
 *  blocks. Checks nothing. */

import type { PositionedShare } from "../../types/sealing/decryption_message.ts";
import type { TraceEvent, WireMessage } from "../trace/events.ts";
import { RecentMap } from "../trace/recent_map.ts";
import type { CheckedCluster } from "./checker.ts";
import type { SealedBlocks } from "./sealed_blocks.ts";

export interface LeakedShares {
  readonly id: string;
  /** By the validator whose share it is. */
  readonly shares: ReadonlyMap<number, Uint8Array>;
  /** Blocks that order the transaction and that shares came for. */
  readonly blocks: ReadonlySet<string>;
}

export interface Leaks {
  /** Returns all leaked shares of each transaction for which this trace event carries a share. The same trace event may be passed several
   *  times. */
  read(event: TraceEvent): readonly LeakedShares[];
  of(id: string): LeakedShares | undefined;
}

const TRANSACTIONS_MAX = 16_384;

export function createLeaks({ honest }: Pick<CheckedCluster, "honest">, blocks: SealedBlocks): Leaks {
  const leaked = new RecentMap<string, { readonly id: string; readonly shares: Map<number, Uint8Array>; readonly blocks: Set<string> }>(
    TRANSACTIONS_MAX,
    blocks.window,
  );
  let last: TraceEvent | undefined;
  let shown: readonly LeakedShares[] = [];

  return {
    read(event) {
      if (event === last) return shown;
      last = event;
      shown = [];
      if (event.type !== "sent" || !honest.has(event.from)) return shown;
      const sent = sentSharesOf(event.message);
      if (sent === undefined || blocks.isOld(sent.blockHash)) return shown;
      const opened = blocks.of(sent.blockHash)?.positions ?? [];
      shown = sent.shares.flatMap(({ position, share }) => {
        const id = opened[position];
        if (id === undefined) return [];
        const known = leaked.get(id) ?? { id, shares: new Map<number, Uint8Array>(), blocks: new Set<string>() };
        leaked.set(id, known);
        known.shares.set(event.from, share);
        known.blocks.add(sent.blockHash);
        return [known];
      });
      return shown;
    },
    of: (id) => leaked.get(id),
  };
}

/** The shares that a message carries, with a proof or without. */
export function sentSharesOf(
  message: WireMessage,
): { readonly blockHash: string; readonly shares: readonly PositionedShare[] } | undefined {
  const { type } = message;
  if (type === "shares") return { blockHash: message.blockHash, shares: message.shares };
  if (type !== "proofs") return undefined;
  return { blockHash: message.blockHash, shares: message.batches.flatMap(({ shares }) => shares) };
}
