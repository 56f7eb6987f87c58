/** E25, CL9: follows validator sets from a trusted one to the current one, by the proofs of each epoch's end. Each set is certified by
 *  the previous one, so none can be skipped. Retired validators may have lost their keys (a long-range attack), and a node can hide that
 *  they have left. So a set is trusted for `BOUNDARY_AGE_MS_MAX` after it was last known to be active: from genesis, a checkpoint, or a
 *  header that it certified while trusted. Sets before a checkpoint are never trusted, so nothing that they signed is verified or kept. */

import { nextSetOf, provenHeaderOf } from "../crypto/boundary.ts";
import { hashHeader } from "../crypto/hashes.ts";
import { type BlockHeader, isTail } from "../types/blocks/block.ts";
import { BOUNDARY_AGE_MS_MAX, boundaryCodec } from "../types/blocks/boundary.ts";
import { Epoch } from "../types/ids.ts";
import type { Certificate } from "../types/votes/vote.ts";
import { type CertificateError, type ChainTrust, findCertificateError } from "./certified_header.ts";
import type { Answer, RpcFailure } from "./http.ts";

/** As `sealstone checkpoint --client` prints it for a node that you trust. */
export interface Checkpoint {
  readonly epoch: number;
  readonly validatorSetHash: string;
  /** When this set was active, in ms since 1970; the checkpoint expires ten days later. Left out: you vouch that it is active when the client first uses it. */
  readonly timeMs?: number | undefined;
}

/** malformedBoundary: the proof of an epoch's end is missing or malformed. checkpointNeeded: all that the client trusts is more than ten
 *  days old. otherCheckpoint: on this node's chain, the checkpoint's epoch had other validators. retiredSet: signed by validators from
 *  before the checkpoint, or whose epoch ended more than ten days ago. */
export type BoundaryError = CertificateError | "malformedBoundary" | "checkpointNeeded" | "otherCheckpoint" | "retiredSet";

export type TrustAnswer =
  | { readonly ok: true; readonly trust: ChainTrust }
  | { readonly ok: false; readonly reason: BoundaryError }
  | { readonly ok: false; readonly reason: "unanswered"; readonly failure: RpcFailure };

export interface ValidatorSets {
  /** The set of an epoch. Fetches the missing epoch boundaries from the node. */
  at(epoch: Epoch): Promise<TrustAnswer>;
  /** The set that can certify this header. E6: there is none for a header after the end of its epoch. A valid `certificate` over the
   *  header renews the trust in that set. */
  of(header: BlockHeader, certificate?: Certificate): Promise<TrustAnswer>;
  /** E6, E7: whether the proof of an epoch's end names this block as its last. That proof's certificate may be over a tail block, which
   *  no node serves as a block. */
  hasEndedWith(header: BlockHeader): Promise<boolean>;
  /** True if the chain is known to have members and the checkpoint is not "genesis". */
  canExpire(): boolean;
  /** The same sets, fetched through another node. What one node has proven holds for all (CL10). */
  through(ask: AskBoundaries): ValidatorSets;
}

type AskBoundaries = (from: Epoch) => Promise<Answer<readonly Uint8Array[]>>;
type Refusal = Exclude<TrustAnswer, { readonly ok: true }>;

export interface ValidatorSetsOptions {
  readonly genesis: ChainTrust;
  /** The genesis time, if the genesis has members. Otherwise its set is assumed to be permanent, until a checkpoint or the end of an
   *  epoch shows otherwise. */
  readonly membersSinceMs?: number | undefined;
  /** "genesis" trusts all sets, however old. */
  readonly checkpoint: Checkpoint | "genesis" | undefined;
  readonly ask: AskBoundaries;
  readonly nowMs: () => number;
}

/** The first headers of an epoch name no sealing key (E3), so for a moment the newest proof of it is one of the epoch before. */
const HANDOVER_MS = 60_000;
/** Renewing costs a second check of a certificate, so it is done no more often than this. */
export const RENEWAL_MS = 3_600_000;

export function createValidatorSets(options: ValidatorSetsOptions): ValidatorSets {
  return setsThrough(options.ask, createKnownSets(options), options.nowMs);
}

/** The verified validator sets, from any node. */
interface KnownSets {
  /** The epoch of the checkpoint, or of genesis. */
  readonly first: number;
  /** Undefined: the set of the checkpoint has yet to be fetched. */
  newestEpoch(): Epoch | undefined;
  trustIn(epoch: Epoch): ChainTrust | undefined;
  closingOf(epoch: Epoch): BlockHeader | undefined;
  /** Applies the proof of the newest epoch's end. The first call takes the proof that names the checkpoint's set. */
  follow(bytes: Uint8Array): BoundaryError | undefined;
  renew(header: BlockHeader, isCertified: () => boolean): void;
  /** Why no set is trusted, if none is. */
  flaw(): BoundaryError | undefined;
  isRetired(epoch: Epoch): boolean;
  canExpire(): boolean;
}

function createKnownSets({ genesis, membersSinceMs, checkpoint, nowMs }: ValidatorSetsOptions): KnownSets {
  const trusted = typeof checkpoint === "object" ? checkpoint : undefined;
  const genesisEpoch = genesis.validators.set.epoch;
  const first = trusted?.epoch ?? genesisEpoch;
  const isAboveGenesis = Number.isSafeInteger(first) && first > genesisEpoch;
  const isOfGenesis = first === genesisEpoch && (trusted === undefined || trusted.validatorSetHash === genesis.validators.hash);
  /** Both lists are indexed by epoch, starting at the first. */
  const sets: ChainTrust[] = isOfGenesis ? [genesis] : [];
  const closings: BlockHeader[] = [];
  /** When a trusted set was last known to be active. */
  let activeMs = Math.min(nowMs(), (trusted === undefined ? membersSinceMs : trusted.timeMs) ?? nowMs());

  const canChange = (): boolean => membersSinceMs !== undefined || trusted?.timeMs !== undefined || isAboveGenesis || closings.length > 0;
  /** Uses the current time, since a client may outlive its trust in a set. NaN counts as old. */
  const isOld = (timeMs: number): boolean => checkpoint !== "genesis" && !(nowMs() - timeMs <= BOUNDARY_AGE_MS_MAX);
  const isExpired = (): boolean => canChange() && isOld(activeMs);

  function follow(bytes: Uint8Array): BoundaryError | undefined {
    const decoded = boundaryCodec.decode(bytes);
    const validators = decoded.ok ? nextSetOf(decoded.value) : undefined;
    if (!decoded.ok || validators === undefined) return "malformedBoundary";
    const { closing, certificate } = decoded.value;
    const newest = sets.at(-1);
    if (closing.epoch !== first + sets.length - 1) return "malformedBoundary";
    if (newest === undefined) {
      // Only the hash counts. Whoever holds the previous set's keys can choose the rest of this proof, including its time.
      if (validators.hash !== trusted?.validatorSetHash) return "otherCheckpoint";
    } else {
      if (isExpired()) return "checkpointNeeded";
      const flaw = findCertificateError(certificate, provenHeaderOf(decoded.value), newest);
      if (flaw !== undefined) return flaw;
      closings.push(closing);
      // An old epoch end shows that the set had retired, even if a checkpoint without a time vouched for it.
      activeMs = isOld(closing.timeMs) ? closing.timeMs : Math.max(activeMs, Math.min(nowMs(), closing.timeMs));
    }
    sets.push({ ...genesis, validators });
    return undefined;
  }

  return {
    first,
    follow,
    canExpire: () => canChange() && checkpoint !== "genesis",
    newestEpoch: () => sets.at(-1)?.validators.set.epoch,
    trustIn: (epoch) => sets[epoch - first],
    closingOf: (epoch) => closings[epoch - first],
    renew(header, isCertified) {
      const timeMs = Math.min(nowMs(), header.timeMs);
      if (!isExpired() && timeMs - activeMs > RENEWAL_MS && isCertified()) activeMs = timeMs;
    },
    flaw() {
      if (!isOfGenesis && !isAboveGenesis) return "otherCheckpoint";
      return isExpired() ? "checkpointNeeded" : undefined;
    },
    isRetired(epoch) {
      const closing = closings[epoch - first];
      return closing !== undefined && isOld(closing.timeMs);
    },
  };
}

function setsThrough(ask: AskBoundaries, known: KnownSets, nowMs: () => number): ValidatorSets {
  async function followTo(epoch: Epoch): Promise<Refusal | undefined> {
    for (let from = known.newestEpoch(); known.flaw() === undefined && (from === undefined || from < epoch); from = known.newestEpoch()) {
      const answer = await ask(from ?? Epoch.of(known.first - 1));
      // A concurrent call has advanced in the meantime.
      if (known.newestEpoch() !== from) continue;
      if (!answer.ok) return { ok: false, reason: "unanswered", failure: answer.failure };
      if (answer.value.length === 0) return refuse("wrongEpoch");
      for (const bytes of answer.value) {
        const flaw = known.follow(bytes);
        if (flaw !== undefined) return refuse(flaw);
      }
    }
    const flaw = known.flaw();
    return flaw === undefined ? undefined : refuse(flaw);
  }

  async function at(epoch: Epoch): Promise<TrustAnswer> {
    const refused = await followTo(epoch);
    if (refused !== undefined) return refused;
    const trust = known.trustIn(epoch);
    return trust === undefined ? refuse(known.canExpire() ? "retiredSet" : "wrongEpoch") : { ok: true, trust };
  }

  return {
    at,
    canExpire: known.canExpire,
    through: (other) => setsThrough(other, known, nowMs),
    async of(header, certificate) {
      const answer = await at(header.epoch);
      if (!answer.ok) return answer;
      const closing = known.closingOf(header.epoch);
      const isAfterEnd = closing !== undefined && (header.height > closing.height || header.timeMs > closing.timeMs);
      if (isAfterEnd || isTail(header)) return refuse("wrongEpoch");
      if (known.isRetired(header.epoch)) return refuse("retiredSet");
      known.renew(header, () => certificate !== undefined && findCertificateError(certificate, header, answer.trust) === undefined);
      const isReplaced = closing !== undefined && nowMs() - closing.timeMs > HANDOVER_MS;
      return isReplaced ? { ok: true, trust: { ...answer.trust, isReplaced } } : answer;
    },
    async hasEndedWith(header) {
      const next = await at(Epoch.next(header.epoch));
      const closing = known.closingOf(header.epoch);
      return next.ok && closing !== undefined && !known.isRetired(header.epoch) && hashHeader(closing) === hashHeader(header);
    },
  };
}

const refuse = (reason: BoundaryError): Refusal => ({ ok: false, reason });
