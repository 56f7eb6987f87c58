/** Share release: an honest validator sends its decryption shares of a block only once the block is irrevocable, regardless of its own
 *  votes. It computes them again after a restart or a takeover, and never sends two different shares of one position (SL4). */

import { bytesEqual } from "../../types/bytes.ts";
import type { PositionedShare } from "../../types/sealing/decryption_message.ts";
import type { TraceEventOf } from "../trace/events.ts";
import { ANY_COUNT, RecentMap } from "../trace/recent_map.ts";
import type { CheckedCluster, Checker, Violation } from "./checker.ts";
import { sentSharesOf } from "./leaked_shares.ts";
import { SEALED_BLOCK_EVENTS, type SealedBlocks } from "./sealed_blocks.ts";
import type { Irrevocable } from "./secrecy.ts";
import { brief, reporterOf } from "./violations.ts";

const reportViolation = reporterOf("secrecy", "safety");

export function createShareDisciplineChecker(
  { honest }: Pick<CheckedCluster, "honest">,
  { blocks, irrevocable }: { readonly blocks: SealedBlocks; readonly irrevocable: Irrevocable },
): Checker {
  /** By validator and block hash, then by position. */
  const sentBefore = new RecentMap<string, Map<number, Uint8Array>>(ANY_COUNT, blocks.window);

  function onShares(event: TraceEventOf<"sent">, blockHash: string, shares: readonly PositionedShare[]): Violation | undefined {
    const { atUs, from } = event;
    const what = `Validator ${from} sent shares of block ${brief(blockHash)}`;
    if (!irrevocable.has(blockHash)) return reportViolation(atUs, [from], `${what}, which can still be lost.`);
    const known = sentBefore.get(`${from} ${blockHash}`) ?? new Map<number, Uint8Array>();
    sentBefore.set(`${from} ${blockHash}`, known);
    for (const { position, share } of shares) {
      if (!bytesEqual(known.get(position) ?? share, share))
        return reportViolation(atUs, [from], `${what} of which position ${position} is not the one that it sent before.`);
      known.set(position, share);
    }
    return undefined;
  }

  return {
    invariant: "secrecy",
    interests: [...SEALED_BLOCK_EVENTS, "signedVote", "sent"],
    observe(event) {
      blocks.read(event);
      irrevocable.read(event);
      if (event.type !== "sent" || !honest.has(event.from)) return undefined;
      const sent = sentSharesOf(event.message);
      return sent === undefined || blocks.isOld(sent.blockHash) ? undefined : onShares(event, sent.blockHash, sent.shares);
    },
  };
}
