/** E25: from the validators of genesis to those of today, by the proofs of how each epoch ended. Each is certified by the set before it, so none can be skipped.
 *
 *  Validators of long ago may have lost their keys since, to somebody who ends their epoch in another way. So an end that is older than `BOUNDARY_AGE_MS_MAX` is believed
 *  only below a checkpoint: an epoch whose validators the user knows from somebody whom he trusts. */

import { nextSetOf, provenHeaderOf } from "../crypto/boundary.ts";
import { BOUNDARY_AGE_MS_MAX, type BoundaryProof, boundaryCodec } from "../types/boundary.ts";
import type { Epoch, ValidatorSetHash } from "../types/ids.ts";
import { type CertificateFlaw, type ChainTrust, flawOfCertificate } from "./certified_header.ts";
import type { Answer, RpcFailure } from "./http.ts";

/** As `sealstone validator status` tells it at a node that you trust. */
export interface Checkpoint {
  readonly epoch: number;
  readonly validatorSetHash: string;
}

/** malformedBoundary: no proof of how an epoch ended. checkpointNeeded: the chain is too old to be followed from its genesis alone. otherCheckpoint: that epoch had
 *  other validators, on the chain that this node shows. */
export type BoundaryFlaw = CertificateFlaw | "malformedBoundary" | "checkpointNeeded" | "otherCheckpoint";

export type TrustAnswer =
  | { readonly ok: true; readonly trust: ChainTrust }
  | { readonly ok: false; readonly reason: BoundaryFlaw }
  | { readonly ok: false; readonly reason: "unanswered"; readonly failure: RpcFailure };

export interface ValidatorSets {
  /** Asks the node for what it does not know yet. */
  at(epoch: Epoch): Promise<TrustAnswer>;
}

export function createValidatorSets(options: {
  readonly genesis: ChainTrust;
  /** "genesis": all ends are believed, however old. */
  readonly checkpoint: Checkpoint | "genesis" | undefined;
  readonly ask: (from: Epoch) => Promise<Answer<readonly Uint8Array[]>>;
  readonly nowMs: () => number;
}): ValidatorSets {
  const { genesis, checkpoint } = options;
  const known = new Map<Epoch, ChainTrust>([[genesis.validators.set.epoch, genesis]]);
  let newest = genesis;
  /** The last epoch that ended so long ago. */
  let oldest: Epoch | undefined;

  function follow(bytes: Uint8Array): BoundaryFlaw | undefined {
    const decoded = boundaryCodec.decode(bytes);
    if (!decoded.ok) return "malformedBoundary";
    const proof: BoundaryProof = decoded.value;
    const next = nextSetOf(proof);
    if (next === undefined || proof.closing.epoch !== newest.validators.set.epoch) return "malformedBoundary";
    const flaw = flawOfCertificate(proof.certificate, provenHeaderOf(proof), newest);
    if (flaw !== undefined) return flaw;
    if (options.nowMs() - proof.closing.timeMs > BOUNDARY_AGE_MS_MAX) oldest = proof.closing.epoch;
    newest = { ...genesis, validators: next };
    known.set(next.set.epoch, newest);
    return undefined;
  }

  /** Are the old ends below what the user knows? */
  function flawOfAge(): BoundaryFlaw | undefined {
    if (oldest === undefined || checkpoint === "genesis") return undefined;
    if (checkpoint === undefined || checkpoint.epoch <= oldest) return "checkpointNeeded";
    const hash: ValidatorSetHash | undefined = known.get(checkpoint.epoch as Epoch)?.validators.hash;
    return hash === checkpoint.validatorSetHash ? undefined : "otherCheckpoint";
  }

  return {
    async at(epoch) {
      while (newest.validators.set.epoch < epoch) {
        const answer = await options.ask(newest.validators.set.epoch);
        if (!answer.ok) return { ok: false, reason: "unanswered", failure: answer.failure };
        if (answer.value.length === 0) return { ok: false, reason: "wrongEpoch" };
        for (const bytes of answer.value) {
          const flaw = follow(bytes);
          if (flaw !== undefined) return { ok: false, reason: flaw };
        }
      }
      const flaw = flawOfAge();
      if (flaw !== undefined) return { ok: false, reason: flaw };
      const trust = known.get(epoch);
      return trust === undefined ? { ok: false, reason: "wrongEpoch" } : { ok: true, trust };
    },
  };
}
