/** Coverage points of the encrypted mempool, derived from trace events. */

import { TRANSACTION_KINDS } from "../../types/application.ts";
import { ZERO_HASH } from "../../types/ids.ts";
import { signedKeygenMessageCodec } from "../../types/sealing/keygen.ts";
import type { Count } from "./coverage_validator.ts";
import type { TraceEvent, TraceEventOf } from "./events.ts";

/** Takes every trace event. */
export function createSealingCoverage(count: Count): (event: TraceEvent) => void {
  /** By validator: the highest height of a block whose shares it has stored. */
  const shares = new Map<number, number>();

  function onSaved({ validator, durable }: TraceEventOf<"saved">): void {
    for (const { height } of durable.shares) shares.set(validator, Math.max(height, shares.get(validator) ?? 0));
    for (const { openings } of durable.operations) if (openings.some(({ type }) => type === "failed")) count("failureProven");
    for (const { block } of durable.blocks) if (block.transactions.some(isOfLaterRound)) count("keygenSecondRound");
  }

  return (event) => {
    switch (event.type) {
      case "saved":
        return onSaved(event);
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
