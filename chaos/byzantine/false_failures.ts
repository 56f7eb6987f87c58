/** Falsely claims that sealed transactions cannot be decrypted: with unproven shares, with its own share repeated in others' names, with
 *  too few shares, or with valid proofs of other positions. A failure is accepted only with n − f proven shares of different validators. */

import { hashHeader } from "../../crypto/hashes.ts";
import { type BlockHash, type TransactionHash, ValidatorIndex } from "../../types/ids.ts";
import type { PositionedDecryption } from "../../types/sealing/decryption_message.ts";
import type { ProvenShare } from "../../types/sealing/sealing.ts";
import { createFifoMap, createSample } from "./memory.ts";
import { createSealedParts } from "./sealed_parts.ts";
import type { ByzantineContext, Strategy } from "./strategy.ts";
import { othersOf, unchanged } from "./vote_payloads.ts";

const NO_TRANSACTION = "" as TransactionHash;

export function createFalseFailures(): Strategy {
  const shares = createSample<Uint8Array>({ earlyMax: 4, lateMax: 32 });
  /** Proven shares received from other validators. */
  const proven = createSample<ProvenShare>({ earlyMax: 4, lateMax: 32 });

  const parts = createSealedParts();
  /** The transaction ids of each sealed lane seen. */
  const lanes = createFifoMap<BlockHash, readonly TransactionHash[]>(64);

  /** Its own share with a valid proof: one of the n − f that it would need. */
  function ownShare(blockHash: BlockHash, position: number, { sealing, self }: ByzantineContext): ProvenShare | undefined {
    const sealed = parts.of(lanes.get(blockHash)?.[position] ?? NO_TRANSACTION);
    const secretShare = sealing?.secretShare();
    if (sealing === undefined || sealed === undefined || secretShare === undefined) return undefined;
    const share = sealing.suite.shareOf(secretShare, sealed);
    return { validator: self, share, proof: sealing.suite.proveShares({ secretShare, sealed: [sealed] }) };
  }

  function failure(blockHash: BlockHash, position: number, context: ByzantineContext): PositionedDecryption {
    const { stream, count } = context;
    const own = stream.chance(0.4) ? ownShare(blockHash, position, context) : undefined;
    if (own !== undefined) return { position, opening: { type: "failed", shares: [own] } };
    const needed = count - Math.floor((count - 1) / 3);
    const said = Math.max(1, stream.chance(0.3) ? needed - 1 : needed);
    const everybody = Array.from({ length: count }, (_, index) => ValidatorIndex.of(index)).slice(0, said);
    const invented = everybody.map((validator): ProvenShare => {
      const known = proven.pick(stream);
      if (known !== undefined && stream.chance(0.5)) return { ...known, validator };
      const share = shares.pick(stream) ?? stream.bytes(32);
      return { validator, share, proof: stream.bytes(64) };
    });
    return { position, opening: { type: "failed", shares: invented } };
  }

  function claim(blockHash: BlockHash, sealedCount: number, context: ByzantineContext): void {
    const { stream, status } = context;
    const positions = Array.from({ length: sealedCount }, (_, index) => index).filter(() => stream.chance(0.7));
    if (positions.length === 0) return;
    context.note(status.view, `claims that ${positions.length} sealed transactions cannot be opened`);
    const openings = positions.map((position) => failure(blockHash, position, context));
    for (const to of othersOf(context)) context.send(to, { type: "seeds", blockHash, openings }, stream.below(20));
  }

  return {
    onSend(message, _route, context) {
      parts.see(message, context.sealing?.suite);
      if (message.type !== "seeds" || !context.acts(context.status.view)) return unchanged(message);
      context.note(context.status.view, "tells failures in place of seeds");
      return unchanged({ ...message, openings: message.openings.map(({ position }) => failure(message.blockHash, position, context)) });
    },
    onReceive(message, from, context) {
      parts.see(message, context.sealing?.suite);
      if (message.type === "proposal") {
        const { header, transactionHashes } = message.proposal;
        lanes.put(hashHeader(header), transactionHashes.slice(0, header.sealedCount));
      }
      if (message.type === "shares") for (const { share } of message.shares) shares.add(share);
      if (message.type === "proofs") {
        for (const {
          shares: [first],
          proof,
        } of message.batches)
          if (first !== undefined) proven.add({ validator: from, share: first.share, proof });
      }
      if (message.type === "proposal" && message.proposal.header.sealedCount > 0 && context.acts(context.status.view)) {
        claim(hashHeader(message.proposal.header), message.proposal.header.sealedCount, context);
      }
      return [message];
    },
  };
}
