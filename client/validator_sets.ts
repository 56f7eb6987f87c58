/** E25: from the validators of genesis to those of today, by the proofs of how each epoch ended. Each is certified by the set before it, so none can be skipped.
 *
 *  Validators of long ago may have lost their keys since, to somebody who ends their epoch in another way. So an end that is older than `BOUNDARY_AGE_MS_MAX` is believed
 *  only below a checkpoint: an epoch whose validators the user knows from somebody whom he trusts. A checkpoint names a set and no block, so earlier sets could still sign another end that
 *  leads to it: they show the way there, and certify nothing else. */

import { nextSetOf, provenHeaderOf } from "../crypto/boundary.ts";
import { hashHeader } from "../crypto/hashes.ts";
import { type BlockHeader, isTail } from "../types/block.ts";
import { BOUNDARY_AGE_MS_MAX, type BoundaryProof, boundaryCodec } from "../types/boundary.ts";
import { Epoch } from "../types/ids.ts";
import { type CertificateFlaw, type ChainTrust, flawOfCertificate } from "./certified_header.ts";
import type { Answer, RpcFailure } from "./http.ts";

/** As `sealstone validator status` tells it at a node that you trust. */
export interface Checkpoint {
  readonly epoch: number;
  readonly validatorSetHash: string;
}

/** malformedBoundary: no proof of how an epoch ended. checkpointNeeded: the chain is too old to be followed from its genesis alone. otherCheckpoint: that epoch had
 *  other validators, on the chain that this node shows. retiredSet: signed by validators from before the checkpoint, or whose epoch ended more than ten days ago. */
export type BoundaryFlaw = CertificateFlaw | "malformedBoundary" | "checkpointNeeded" | "otherCheckpoint" | "retiredSet";

export type TrustAnswer =
  | { readonly ok: true; readonly trust: ChainTrust }
  | { readonly ok: false; readonly reason: BoundaryFlaw }
  | { readonly ok: false; readonly reason: "unanswered"; readonly failure: RpcFailure };

export interface ValidatorSets {
  /** Asks the node for what it does not know yet. */
  at(epoch: Epoch): Promise<TrustAnswer>;
  /** Who can certify this header. E6: nobody, where it comes after the end of its epoch. */
  of(header: BlockHeader): Promise<TrustAnswer>;
  /** E6, E7: is this the block with which its epoch ended, by the proof of that end? Its certificate may be over a tail block, which no node shows as a block. */
  hasEndedWith(header: BlockHeader): Promise<boolean>;
}

/** The first headers of an epoch name no sealing key (E3), so for a moment the newest proof of it is one of the epoch before. */
const HANDOVER_MS = 60_000;

export function createValidatorSets(options: {
  readonly genesis: ChainTrust;
  /** "genesis": all ends are believed, however old. */
  readonly checkpoint: Checkpoint | "genesis" | undefined;
  readonly ask: (from: Epoch) => Promise<Answer<readonly Uint8Array[]>>;
  readonly nowMs: () => number;
}): ValidatorSets {
  const { genesis, checkpoint } = options;
  const first = genesis.validators.set.epoch;
  const trusted = typeof checkpoint === "object" ? checkpoint : undefined;
  /** How each epoch ended from the first on, and who came then. */
  const ends: { readonly closing: BlockHeader; readonly next: ChainTrust; readonly isOld: boolean }[] = [];
  const trustIn = (epoch: number): ChainTrust | undefined => (epoch === first ? genesis : ends[epoch - first - 1]?.next);
  const newest = (): ChainTrust => ends.at(-1)?.next ?? genesis;

  function follow(bytes: Uint8Array): BoundaryFlaw | undefined {
    const decoded = boundaryCodec.decode(bytes);
    if (!decoded.ok) return "malformedBoundary";
    const proof: BoundaryProof = decoded.value;
    const { closing } = proof;
    const validators = nextSetOf(proof);
    if (validators === undefined || closing.epoch !== newest().validators.set.epoch) return "malformedBoundary";
    const flaw = flawOfCertificate(proof.certificate, provenHeaderOf(proof), newest());
    if (flaw !== undefined) return flaw;
    ends.push({ closing, next: { ...genesis, validators }, isOld: options.nowMs() - closing.timeMs > BOUNDARY_AGE_MS_MAX });
    return undefined;
  }

  async function followTo(epoch: number): Promise<TrustAnswer | undefined> {
    for (let from = newest(); from.validators.set.epoch < epoch; from = newest()) {
      const answer = await options.ask(from.validators.set.epoch);
      // Another call has come further meanwhile.
      if (newest().validators.set.epoch > from.validators.set.epoch) continue;
      if (!answer.ok) return { ok: false, reason: "unanswered", failure: answer.failure };
      if (answer.value.length === 0) return { ok: false, reason: "wrongEpoch" };
      for (const bytes of answer.value) {
        const flaw = follow(bytes);
        if (flaw !== undefined) return { ok: false, reason: flaw };
      }
    }
    return undefined;
  }

  /** The checkpoint has to fit however young the ends say they are: whoever forges one chooses its time. */
  function flawOfCheckpoint(): BoundaryFlaw | undefined {
    if (trusted !== undefined && trustIn(trusted.epoch)?.validators.hash !== trusted.validatorSetHash) {
      // The next node that answers may be on the right chain.
      ends.length = 0;
      return "otherCheckpoint";
    }
    const isOldAbove = ends.some(({ closing, isOld }) => isOld && closing.epoch >= (trusted?.epoch ?? first));
    return isOldAbove && checkpoint !== "genesis" ? "checkpointNeeded" : undefined;
  }

  async function at(epoch: Epoch): Promise<TrustAnswer> {
    const refused = await followTo(Math.max(epoch, trusted?.epoch ?? first));
    if (refused !== undefined) return refused;
    const flaw = flawOfCheckpoint();
    if (flaw !== undefined) return { ok: false, reason: flaw };
    const trust = trustIn(epoch);
    return trust === undefined ? { ok: false, reason: "wrongEpoch" } : { ok: true, trust };
  }

  /** By the clock of now: a client may run for longer than a set is believed. */
  function isRetired(epoch: Epoch): boolean {
    const closing = ends[epoch - first]?.closing;
    if (checkpoint === "genesis" || closing === undefined) return false;
    return epoch < (trusted?.epoch ?? first) || options.nowMs() - closing.timeMs > BOUNDARY_AGE_MS_MAX;
  }

  return {
    at,
    async of(header) {
      const answer = await at(header.epoch);
      if (!answer.ok) return answer;
      const closing = ends[header.epoch - first]?.closing;
      const isAfterEnd = closing !== undefined && (header.height > closing.height || header.timeMs > closing.timeMs);
      if (isAfterEnd || isTail(header)) return { ok: false, reason: "wrongEpoch" };
      if (isRetired(header.epoch)) return { ok: false, reason: "retiredSet" };
      const isReplaced = closing !== undefined && options.nowMs() - closing.timeMs > HANDOVER_MS;
      return isReplaced ? { ok: true, trust: { ...answer.trust, isReplaced } } : answer;
    },
    async hasEndedWith(header) {
      const next = await at(Epoch.next(header.epoch));
      const closing = ends[header.epoch - first]?.closing;
      return next.ok && closing !== undefined && !isRetired(header.epoch) && hashHeader(closing) === hashHeader(header);
    },
  };
}
