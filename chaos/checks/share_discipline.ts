/** Share release: an honest validator sends its decryption shares of a block only once the block is irrevocable, regardless of its own
 *  votes. The same bytes were on its disk before, possibly from before a restart, and it never produces two different sets of shares for
 *  one block. */

import { bytesEqual } from "../../types/bytes.ts";
import type { PositionedShare } from "../../types/sealing/decryption_message.ts";
import type { TraceEventOf } from "../trace/events.ts";
import { ANY_COUNT, RecentMap } from "../trace/recent_map.ts";
import type { CheckedCluster, Checker, Violation } from "./checker.ts";
import { sentSharesOf } from "./leaked_shares.ts";
import { SEALED_BLOCK_EVENTS, type SealedBlocks } from "./sealed_blocks.ts";
import type { Irrevocable } from "./secrecy.ts";
import { brief, reporterOf } from "./violations.ts";
import { wipedBy } from "./wiped.ts";

const SHARE_BYTES = 32;
const reportViolation = reporterOf("secrecy", "safety");

interface Known {
  readonly stored: RecentMap<string, Uint8Array>;
}

export function createShareDisciplineChecker(
  { honest, weights }: Pick<CheckedCluster, "honest" | "weights">,
  { blocks, irrevocable }: { readonly blocks: SealedBlocks; readonly irrevocable: Irrevocable },
): Checker {
  const validators = weights.map((): Known => ({ stored: new RecentMap(ANY_COUNT, blocks.window) }));
  const knownOf = (validator: number): Known => validators[validator] as Known;

  function onSaved({ atUs, validator, durable }: TraceEventOf<"saved">): Violation | undefined {
    const { stored } = knownOf(validator);
    for (const { blockHash, shares } of durable.shares) {
      const before = stored.get(blockHash);
      stored.set(blockHash, shares);
      // Version byte, then one share after the other without a prefix of their own.
      if (before !== undefined && !bytesEqual(before, shares)) {
        return reportViolation(atUs, [validator], `Validator ${validator} stored other shares of block ${brief(blockHash)} than before.`);
      }
    }
    return undefined;
  }

  function onShares(event: TraceEventOf<"sent">, blockHash: string, shares: readonly PositionedShare[]): Violation | undefined {
    const { atUs, from } = event;
    const { stored } = knownOf(from);
    const what = `Validator ${from} sent shares of block ${brief(blockHash)}`;
    if (!irrevocable.has(blockHash)) return reportViolation(atUs, [from], `${what}, which can still be lost.`);
    const bytes = stored.get(blockHash);
    if (bytes === undefined) return reportViolation(atUs, [from], `${what} that are not on its disk.`);
    const first = bytes.length % SHARE_BYTES;
    for (const { position, share } of shares) {
      const at = first + position * SHARE_BYTES;
      if (!bytesEqual(bytes.subarray(at, at + SHARE_BYTES), share)) {
        return reportViolation(atUs, [from], `${what} of which position ${position} is not the one on its disk.`);
      }
    }
    return undefined;
  }

  return {
    invariant: "secrecy",
    interests: [...SEALED_BLOCK_EVENTS, "signedVote", "sent", "stopped", "fault"],
    observe(event) {
      blocks.read(event);
      irrevocable.read(event);
      const wiped = wipedBy(event);
      if (wiped !== undefined) knownOf(wiped).stored.clear();
      if (event.type === "saved" && honest.has(event.validator)) return onSaved(event);
      if (event.type !== "sent" || !honest.has(event.from)) return undefined;
      const sent = sentSharesOf(event.message);
      return sent === undefined || blocks.isOld(sent.blockHash) ? undefined : onShares(event, sent.blockHash, sent.shares);
    },
  };
}
