/** Tracks which validator set signs at which height, starting from the set in our own state (E25). Each boundary proof is certified by
 *  the previous set, so none can be skipped. Every peer supplies its own proofs, so that conflicting ends of an epoch are detected
 *  whichever arrives first. It sends no requests and blames no peer. */

import { isFinalityProven } from "../../../consensus/certificate_check.ts";
import { extendBoundariesHash, nextSetOf } from "../../../crypto/boundary.ts";
import { hashHeader } from "../../../crypto/hashes.ts";
import type { BlsBackend } from "../../../types/backends.ts";
import type { BoundaryProof } from "../../../types/blocks/boundary.ts";
import { type BlockHash, type ChainId, Epoch, type Height } from "../../../types/ids.ts";
import type { PeerKey } from "../../../types/sender.ts";
import { domainOf } from "../../../types/votes/signing.ts";
import type { ValidatorSetContext } from "../../../types/votes/validator_set.ts";
import type { Certificate } from "../../../types/votes/vote.ts";
import type { Checkpoint, ReachedSet, TwoEnds } from "./interface.ts";

/** The validator sets from ours on, as far as they are proved. */
export interface Succession {
  /** The boundary proof of every epoch but the newest, ascending. */
  readonly ends: readonly BoundaryProof[];
  /** The set that certifies the block of this height. Heights below our own chain's end get our own set. */
  validatorsAt(height: Height): ValidatorSetContext;
  /** A certificate counts only at the heights of its own epoch. */
  isFinalityProven(certificate: Certificate): boolean;
}

/** `foreign`: the proofs are certified, but differ from those that the checkpoint names. */
export type Followed = "right" | "wrong" | "foreign" | TwoEnds;

export interface FollowedSets {
  /** The newest epoch whose set this peer has proved. */
  provenBy(peer: PeerKey): Epoch;
  /** Verifies a peer's proofs of consecutive epochs, starting at `provenBy(peer)`. */
  follow(peer: PeerKey, proofs: readonly BoundaryProof[]): Followed;
  /** Has anybody proved that this epoch is over? */
  hasEnded(epoch: Epoch): boolean;
  /** The validator sets that this peer's snapshot is checked against. Undefined until the peer has proved the sets up to the
   *  checkpoint's. */
  successionOf(peer: PeerKey): Succession | undefined;
  /** Discards earlier sets after our own chain has reached a later epoch. */
  startFrom(own: ReachedSet): void;
  forget(peer: PeerKey): void;
}

/** What certificates are checked with. */
export interface SetsOptions {
  readonly chainId: ChainId;
  readonly bls: BlsBackend;
  readonly own: ReachedSet;
  readonly checkpoint: Checkpoint | undefined;
}

/** A verified boundary proof. */
interface End {
  readonly proof: BoundaryProof;
  readonly blockHash: BlockHash;
  readonly before: ReachedSet;
  readonly next: ReachedSet;
}

export function createFollowedSets(options: SetsOptions): FollowedSets {
  const { chainId, bls, checkpoint } = options;
  let { own } = options;
  const ownEpoch = (): Epoch => own.validators.set.epoch;
  /** The epoch ends that each peer has proved, from our epoch on. */
  const paths = new Map<PeerKey, End[]>();
  /** The epoch ends from the trusted epoch on, whoever proved them. Before that epoch retired keys may have signed anything, so one
   *  peer's proofs do not count for another. */
  const common = new Map<Epoch, End>();
  const trustedEpoch = (): number => Math.max(ownEpoch(), checkpoint?.epoch ?? 0);

  const isSignedBy = (certificate: Certificate, signers: ValidatorSetContext): boolean =>
    isFinalityProven(certificate, { domain: domainOf(chainId, signers), validators: signers, bls });

  /** The signature is checked once, however many peers show the same end. */
  function verify(proof: BoundaryProof, path: readonly End[]): End | undefined {
    const last = path.at(-1);
    const before = last?.next ?? own;
    if (proof.closing.epoch !== before.validators.set.epoch || proof.closing.height <= (last?.proof.closing.height ?? 0)) return undefined;
    const boundariesHash = extendBoundariesHash(before.boundariesHash, proof);
    const same = [...paths.values()].map((other) => other[path.length]).find((end) => end?.next.boundariesHash === boundariesHash);
    if (same !== undefined) return same;
    const validators = nextSetOf(proof);
    if (validators === undefined || !isSignedBy(proof.certificate, before.validators)) return undefined;
    return { proof, blockHash: hashHeader(proof.closing), before, next: { validators, boundariesHash } };
  }

  function leadsToCheckpoint({ proof: { closing }, next }: End): boolean {
    if (checkpoint?.epoch === undefined || closing.epoch >= checkpoint.epoch) return true;
    return (
      closing.height <= checkpoint.height && (closing.epoch + 1 < checkpoint.epoch || next.boundariesHash === checkpoint.boundariesHash)
    );
  }

  function followOne(proof: BoundaryProof, path: End[]): Followed {
    const end = verify(proof, path);
    if (end === undefined) return "wrong";
    if (!leadsToCheckpoint(end)) return "foreign";
    const { epoch } = proof.closing;
    const known = common.get(epoch) ?? end;
    if (known.blockHash !== end.blockHash) return { epoch, blocks: [known.blockHash, end.blockHash] };
    if (epoch >= trustedEpoch()) common.set(epoch, known);
    path.push(end);
    return "right";
  }

  return {
    provenBy: (peer) => Epoch.of(ownEpoch() + (paths.get(peer)?.length ?? 0)),
    follow(peer, proofs) {
      const path = paths.get(peer) ?? [];
      paths.set(peer, path);
      for (const proof of proofs) {
        const followed = followOne(proof, path);
        if (followed !== "right") return followed;
      }
      return "right";
    },
    hasEnded: (epoch) => epoch < trustedEpoch() || common.has(epoch),
    successionOf(peer) {
      const first = own.validators;
      const count = trustedEpoch() - first.set.epoch;
      const below = paths.get(peer)?.slice(0, count) ?? [];
      if (below.length < count) return undefined;
      const ends = [...below, ...common.values()];
      const validatorsAt = (height: Height): ValidatorSetContext =>
        ends.findLast(({ proof }) => proof.closing.height < height)?.next.validators ?? first;
      return {
        ends: ends.map(({ proof }) => proof),
        validatorsAt,
        isFinalityProven: (certificate) => isSignedBy(certificate, validatorsAt(certificate.ballot.height)),
      };
    },
    startFrom(later) {
      const passed = later.validators.set.epoch - ownEpoch();
      own = later;
      const isOurs = (end: End | undefined): boolean => end?.before.boundariesHash === own.boundariesHash;
      for (const [peer, path] of paths) paths.set(peer, isOurs(path[passed]) ? path.slice(passed) : []);
      const isForeign = common.has(ownEpoch()) && !isOurs(common.get(ownEpoch()));
      for (const epoch of common.keys()) if (isForeign || epoch < ownEpoch()) common.delete(epoch);
    },
    forget: (peer) => void paths.delete(peer),
  };
}
