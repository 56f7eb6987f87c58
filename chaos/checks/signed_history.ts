/** Everything that honest validators have signed, with the terms of consensus/proof/model.ts. A faulty validator counts as having signed
 *  everything: it could have, and the proof covers that history too. So a certificate exists once its honest signatures do. */

import type { BlockHeader } from "../../types/blocks/block.ts";
import { ZERO_HASH } from "../../types/ids.ts";
import { isRejection, isSkip } from "../../types/votes/skip.ts";
import type { VotePayload } from "../../types/votes/vote.ts";
import { type Expiry, RecentMap } from "../trace/recent_map.ts";
import type { SignedPayload } from "../trace/signer_events.ts";
import { type CheckedCluster, VIEWS_MAX } from "./checker.ts";
import { createQuorum, type Quorum } from "./quorum.ts";

/** A block as a vote names it. */
export interface Named {
  readonly epoch: number;
  readonly view: number;
  readonly height: number;
  readonly blockHash: string;
}

/** What one validator has signed in one view, and the blocks that it has taken for final before the check (SP14). */
export type Signed = Record<SignedPayload["kind"] | "rejection" | "skip" | "finalEarly", readonly Named[]>;

type InView = Pick<Named, "epoch" | "view">;
type Header = Pick<BlockHeader, "epoch" | "view" | "height" | "parentHash" | "parentView" | "end">;

export interface HistoryOptions {
  readonly genesisHash: string;
  /** It may shrink. */
  readonly honest: ReadonlySet<number>;
  /** By epoch. It may grow. */
  readonly epochs: readonly Pick<CheckedCluster, "weights" | "domain">[];
  readonly window?: Expiry | undefined;
}

const NOTHING: Signed = {
  proposal: [],
  vote: [],
  fastVote: [],
  commit: [],
  timeout: [],
  keep: [],
  rejection: [],
  skip: [],
  finalEarly: [],
};

export const isSame = (left: Named, right: Named): boolean => left.blockHash === right.blockHash && left.height === right.height;

const includes = (blocks: readonly Named[], block: Named): boolean => blocks.some((each) => isSame(each, block));

const isDissenting = (signed: Signed, block: Named): boolean =>
  signed.timeout.length > 0 || signed.fastVote.some((each) => !isSame(each, block));

export class SignedHistory {
  readonly #options: HistoryOptions;
  /** By epoch, view and validator. */
  readonly #signed: RecentMap<number, Signed[]>[] = [];
  readonly #quorums: Quorum[] = [];
  readonly #headers: RecentMap<string, Header>;
  /** By closing block: itself and the tail blocks that name it. */
  readonly #ends = new Map<string, readonly Named[]>();
  readonly #foundInvalid = new RecentMap<string, true>(VIEWS_MAX);

  constructor(options: HistoryOptions) {
    this.#options = options;
    this.#headers = new RecentMap(VIEWS_MAX, options.window);
  }

  addHeader(blockHash: string, header: Header): void {
    if (this.#headers.has(blockHash)) return;
    this.#headers.set(blockHash, header);
    const closingHash = closingHashOf(blockHash, header);
    if (closingHash !== undefined) this.#ends.set(closingHash, [...(this.#ends.get(closingHash) ?? []), { ...header, blockHash }]);
  }

  /** Returns false for a repetition. */
  addSignature(validator: number, payload: SignedPayload): boolean {
    return this.#add(validator, kindOf(payload), payload);
  }

  /** Returns the block, or undefined if its header is not known. */
  addFinalEarly(validator: number, blockHash: string): Named | undefined {
    const header = this.#headers.get(blockHash);
    const block = header && { epoch: header.epoch, view: header.view, height: header.height, blockHash };
    if (block !== undefined) this.#add(validator, "finalEarly", block);
    return block;
  }

  addInvalid(validator: number, blockHash: string): void {
    this.#foundInvalid.set(`${validator} ${blockHash}`, true);
  }

  hasFoundInvalid(validator: number, { blockHash }: Named): boolean {
    return this.#foundInvalid.has(`${validator} ${blockHash}`);
  }

  signedBy(validator: number, { epoch, view }: InView): Signed {
    return this.#signed[epoch]?.get(view)?.[validator] ?? NOTHING;
  }

  hasQc(block: Named): boolean {
    return this.#hasQuorum("vote", block) || this.#hasQuorum("fastVote", block);
  }

  /** An honest validator sends what it signs, so this also asks that nobody else's commit vote has passed for an honest one. */
  hasSentCommits(block: Named): boolean {
    return this.#hasQuorum("commit", block);
  }

  endsEpoch({ blockHash }: Named): boolean {
    return this.#headers.get(blockHash)?.end !== undefined;
  }

  hasNoFcProof(block: Named): boolean {
    const isOpposed = (signed: Signed): boolean =>
      isDissenting(signed, block) || (signed.proposal.length > 1 && includes(signed.proposal, block));
    return this.#quorumOf(block).isBeating(this.#weigh(block, isOpposed));
  }

  isUnanimous(block: Named): boolean {
    const { total, isFast } = this.#quorumOf(block);
    const dissent = this.#weigh(block, (signed) => isDissenting(signed, block));
    return this.#weigh(block, ({ rejection }) => rejection.length > 0) === total && !isFast(total - dissent);
  }

  /** False too if the vote's epoch, view or height is not that of a known header. The next three methods leave that case to this one. */
  hasCertifiedParent({ epoch, view, height, blockHash }: Named): boolean {
    const header = this.#headers.get(blockHash);
    if (header?.epoch !== epoch || header.view !== view || header.height !== height || header.parentView >= view) return false;
    const parent = { epoch, view: header.parentView, height: height - 1, blockHash: header.parentHash };
    return this.#isFirst(header) || this.hasQc(parent) || this.#hasQuorum("keep", parent);
  }

  skipsOnlyTcs(block: Named): boolean {
    const { epoch } = block;
    const { isQuorum } = this.#quorumOf(block);
    const parentView = this.#headers.get(block.blockHash)?.parentView ?? block.view;
    for (let view = parentView + 1; view < block.view; view++) {
      const hasQuorum = (kind: keyof Signed): boolean => isQuorum(this.#weigh({ epoch, view }, (signed) => signed[kind].length > 0));
      if (!hasQuorum("timeout") && !hasQuorum("skip")) return false;
    }
    return true;
  }

  fitsEpochEnd({ blockHash }: Named): boolean {
    const header = this.#headers.get(blockHash);
    if (header === undefined) return true;
    const due = this.#isFirst(header) ? undefined : closingHashOf(header.parentHash, this.#headers.get(header.parentHash));
    return (header.end?.closingHash ?? ZERO_HASH) === (due ?? ZERO_HASH);
  }

  /** True unless the block is the first of its epoch and its parent is no base of that epoch. */
  fitsEpochStart({ epoch, blockHash }: Named): boolean {
    const header = this.#headers.get(blockHash);
    if (header === undefined || !this.#isFirst(header)) return true;
    if (header.parentHash === this.#options.genesisHash) return epoch === 0 && header.parentView === 0;
    const base = this.#headers.get(header.parentHash);
    if (base?.view !== header.parentView || base.end?.nextSetHash !== this.#options.epochs[epoch]?.domain.validatorSetHash) return false;
    return (this.#ends.get(header.parentHash) ?? []).some((end) => end.epoch === epoch - 1 && this.#isDecided(end));
  }

  #add(validator: number, kind: keyof Signed, block: Named): boolean {
    const { epoch, view } = block;
    this.#signed[epoch] ??= new RecentMap(VIEWS_MAX, this.#options.window);
    const all = this.#signed[epoch].get(view) ?? [];
    this.#signed[epoch].set(view, all);
    all[validator] ??= { ...NOTHING };
    if (includes(all[validator][kind], block)) return false;
    all[validator][kind] = [...all[validator][kind], block];
    return true;
  }

  #isFirst({ epoch, parentHash }: Header): boolean {
    return parentHash === this.#options.genesisHash || (this.#headers.get(parentHash)?.epoch ?? epoch) !== epoch;
  }

  #isDecided(block: Named): boolean {
    return (
      this.#hasQuorum("commit", block) || this.#quorumOf(block).isFast(this.#weigh(block, ({ fastVote }) => includes(fastVote, block)))
    );
  }

  #hasQuorum(kind: keyof Signed, block: Named): boolean {
    return this.#quorumOf(block).isQuorum(this.#weigh(block, (signed) => includes(signed[kind], block)));
  }

  #weigh({ epoch, view }: InView, counts: (signed: Signed) => boolean): number {
    const { epochs, honest } = this.#options;
    const all = this.#signed[epoch]?.get(view);
    const add = (sum: number, weight: number, validator: number): number =>
      !honest.has(validator) || counts(all?.[validator] ?? NOTHING) ? sum + weight : sum;
    return epochs[epoch]?.weights.reduce(add, 0) ?? 0;
  }

  /** An epoch that has not begun has no validators, and so no quorum. */
  #quorumOf({ epoch }: InView): Quorum {
    const weights = this.#options.epochs[epoch]?.weights;
    if (weights === undefined) return createQuorum([]);
    this.#quorums[epoch] ??= createQuorum(weights);
    return this.#quorums[epoch];
  }
}

function kindOf(payload: SignedPayload): keyof Signed {
  if (isRejection(payload as VotePayload)) return "rejection";
  return isSkip(payload as VotePayload) ? "skip" : payload.kind;
}

/** The hash of a closing block itself, or the one that a tail block names. */
function closingHashOf(blockHash: string, header: Header | undefined): string | undefined {
  return header?.end?.closingHash === ZERO_HASH ? blockHash : header?.end?.closingHash;
}
