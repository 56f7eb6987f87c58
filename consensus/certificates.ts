/** Stores the verified certificates above the last final view, and the final block's own QC or KC, which the next proposal needs. Only
 *  verified certificates get here and finality prunes them, so a forger cannot fill the store (R10).
 *
 *  A quorum of prepare votes (kind "vote") or of fast votes is a QC, which certifies a block. A quorum of commit votes is a CC, which
 *  finalizes it, and of timeouts a TC, which skips the view. An FC has the fast votes of all validators but about one, and counts as both
 *  QC and CC (FF3).
 *
 *  A validator that cast a fast vote may not time out, and signs a *keep vote* instead. A quorum of those is a KC: the next leader may
 *  build on its block, which is not final yet. A view can have KCs for several blocks (FF12). */

import { type BlockHash, type ValidatorIndex, View } from "../types/ids.ts";
import { isParentKind, isVoteKind, provesFinality } from "../types/votes/fast_finality.ts";
import { Signers, type ValidatorSetContext } from "../types/votes/validator_set.ts";
import type { Certificate } from "../types/votes/vote.ts";
import type { Writable } from "../types/writable.ts";

/** A view has one slot of each. vote: its QC, of either kind of vote. commit: its CC or FC. timeout: its TC. */
export type CertificateSlot = "vote" | "commit" | "timeout";

/** A certificate, or the votes that would make one. */
export type Tallied = Pick<Certificate, "ballot" | "signers">;

export interface Certificates {
  of(slot: CertificateSlot, view: View): Certificate | undefined;
  /** The QC of this block, or else its KC. */
  ofBlock(view: View, blockHash: BlockHash): Certificate | undefined;
  /** Whether the view has a TC or a KC. */
  isFailed(view: View): boolean;
  /** Compares a certificate with the stored ones. held: it adds nothing. conflicting: one of its slots has a certificate for another
   *  block. */
  compare(tallied: Tallied): "new" | "held" | "conflicting";
  /** Stores the certificate in each of its slots that is still empty. */
  add(certificate: Certificate): void;
  /** QCs and KCs, the highest view first, and a view's QC before its KCs. */
  quorums(): readonly Certificate[];
  /** The CCs and FCs whose blocks are not final here yet, the highest view first. `prune` removes each when its block becomes final. */
  commits(): readonly Certificate[];
  /** The QC or KC of the highest view. */
  readonly highestQuorum: Certificate | undefined;
  /** The lowest view in (parentView, view) without a TC. Undefined if every skipped view has one, as a proposal requires (R1). */
  firstMissingTimeout(range: { readonly parentView: View; readonly view: View }): View | undefined;
  /** TCs with views in [fromView, toView], ascending, at most `countMax`. */
  timeouts(range: { readonly fromView: View; readonly toView: View; readonly countMax: number }): readonly Certificate[];
  /** The certificates that `validator` has signed: the newest `countMax` each of `quorums`, `commits` and the TCs. */
  signedBy(validator: ValidatorIndex, countMax: number): readonly Certificate[];
  prune(finalView: View): void;
}

export function createCertificates(validators: ValidatorSetContext, recoveredFinalView: View): Certificates {
  const bySlot: Readonly<Record<CertificateSlot, Map<View, Certificate>>> = { vote: new Map(), commit: new Map(), timeout: new Map() };
  const kept = new Map<View, readonly Certificate[]>();
  let prunedView = recoveredFinalView;

  function slotsOf(tallied: Tallied): readonly CertificateSlot[] {
    const { kind, view } = tallied.ballot;
    // A late FC of the final block serves only as its QC. In the commit slot it would look like a block that awaits finality.
    if (kind === "fastVote") return view > prunedView && provesFinality(tallied, validators) ? ["vote", "commit"] : ["vote"];
    return kind === "keep" ? [] : [kind];
  }

  const certificates: Writable<Certificates> = {
    highestQuorum: undefined,
    of: (slot, view) => bySlot[slot].get(view),
    ofBlock(view, blockHash) {
      const quorum = bySlot.vote.get(view);
      return quorum?.ballot.blockHash === blockHash ? quorum : kept.get(view)?.find(({ ballot }) => ballot.blockHash === blockHash);
    },
    isFailed: (view) => bySlot.timeout.has(view) || kept.has(view),
    compare(tallied) {
      const { kind, view, blockHash } = tallied.ballot;
      if (kind === "keep") return certificates.ofBlock(view, blockHash) === undefined ? "new" : "held";
      const known = slotsOf(tallied).map((slot) => bySlot[slot].get(view));
      if (known.some((each) => each !== undefined && each.ballot.blockHash !== blockHash)) return "conflicting";
      return known.includes(undefined) ? "new" : "held";
    },
    add(certificate) {
      const { kind, view } = certificate.ballot;
      for (const slot of slotsOf(certificate)) if (!bySlot[slot].has(view)) bySlot[slot].set(view, certificate);
      if (kind === "keep") kept.set(view, [...(kept.get(view) ?? NONE), certificate]);
      const highestView = certificates.highestQuorum?.ballot.view ?? -1;
      // Both a QC and a KC can justify a child block. Within one view the QC is preferred, so it replaces a KC.
      if (isVoteKind(kind) ? view >= highestView : isParentKind(kind) && view > highestView) certificates.highestQuorum = certificate;
    },
    quorums: () => (kept.size === 0 ? descending(bySlot.vote) : [...bySlot.vote.values(), ...kept.values()].flat().sort(byViewDescending)),
    commits: () => descending(bySlot.commit),
    firstMissingTimeout({ parentView, view }) {
      for (let skipped = View.next(parentView); skipped < view; skipped = View.next(skipped)) {
        if (!bySlot.timeout.has(skipped)) return skipped;
      }
      return undefined;
    },
    timeouts({ fromView, toView, countMax }) {
      const held = [...bySlot.timeout.values()].filter(({ ballot }) => ballot.view >= fromView && ballot.view <= toView);
      return held.sort((left, right) => left.ballot.view - right.ballot.view).slice(0, countMax);
    },
    signedBy(validator, countMax) {
      const lists = [certificates.quorums(), certificates.commits(), descending(bySlot.timeout)];
      return lists.flatMap((list) => list.filter(({ signers }) => Signers.has(signers, validator)).slice(0, countMax));
    },
    prune(finalView) {
      prunedView = finalView;
      // The final view keeps its QC and KCs, since a proposal on the final block must carry one of them.
      for (const view of bySlot.vote.keys()) if (view < finalView) bySlot.vote.delete(view);
      for (const view of kept.keys()) if (view < finalView) kept.delete(view);
      for (const view of bySlot.timeout.keys()) if (view <= finalView) bySlot.timeout.delete(view);
      for (const view of bySlot.commit.keys()) if (view <= finalView) bySlot.commit.delete(view);
      if ((certificates.highestQuorum?.ballot.view ?? 0) < finalView) certificates.highestQuorum = undefined;
    },
  };
  return certificates;
}

const NONE: readonly Certificate[] = [];

const byViewDescending = (left: Certificate, right: Certificate): number => right.ballot.view - left.ballot.view;

function descending(certificates: ReadonlyMap<View, Certificate>): readonly Certificate[] {
  if (certificates.size === 0) return NONE;
  const all = [...certificates.values()];
  return all.length < 2 ? all : all.sort(byViewDescending);
}
