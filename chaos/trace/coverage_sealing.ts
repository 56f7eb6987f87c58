/** Coverage points of the encrypted mempool, derived from trace events. */

import { TRANSACTION_KINDS } from "../../types/application.ts";
import { ZERO_HASH } from "../../types/ids.ts";
import { signedKeygenMessageCodec } from "../../types/sealing/keygen.ts";
import type { Count } from "./coverage_validator.ts";
import type { TraceEvent, TraceEventOf } from "./events.ts";

/** Takes every trace event. */
export function createSealingCoverage(count: Count): (event: TraceEvent) => void {
  /** By validator: the highest height of a block that it has ordered and then sent shares of. */
  const shares = new Map<number, number>();
  /** By validator: the blocks that it has ordered last. */
  const ordered = new Map<number, TraceEventOf<"ordered">["blocks"]>();

  function onSaved({ durable }: TraceEventOf<"saved">): void {
    for (const { openings } of durable.operations) if (openings.some(({ type }) => type === "failed")) count("failureProven");
    for (const { block } of durable.blocks) if (block.transactions.some(isOfLaterRound)) count("keygenSecondRound");
  }

  function onSent({ from, message }: TraceEventOf<"sent">): void {
    if (message.type !== "shares") return;
    const height = ordered.get(from)?.find(({ blockHash }) => blockHash === message.blockHash)?.height ?? 0;
    shares.set(from, Math.max(height, shares.get(from) ?? 0));
  }

  return (event) => {
    switch (event.type) {
      case "saved":
        return onSaved(event);
      case "ordered":
        return void ordered.set(event.validator, event.blocks);
      case "sent":
        return onSent(event);
      case "keyLive":
        return count("sealingKeyMade");
      case "delivered":
        if (event.kind === "openingRequest") count("openedAllToAll");
        if (event.kind === "proofs") count("disputeHeld");
        return;
      case "finalized":
        for (const { header } of event.blocks) {
          if (header.sealedCount > 0) count("sealedLaneFinal");
          if (header.keyId !== (ZERO_HASH as string) && header.listsRoot === (ZERO_HASH as string)) count("sealedLaneSuspended");
        }
        return;
      case "penalized":
        if (event.reason === "invalidOpening") count("badOpeningRefused");
        if (event.reason === "invalidList") count("badListRefused");
        return;
      case "started":
        if ((shares.get(event.validator) ?? 0) > event.finalHeight) count("restartedWithShares");
        return;
      default:
        return;
    }
  };
}

function isOfLaterRound(bytes: Uint8Array): boolean {
  if (bytes[0] !== TRANSACTION_KINDS.keygen) return false;
  const decoded = signedKeygenMessageCodec.decode(bytes);
  return decoded.ok && decoded.value.message.round > 0;
}
