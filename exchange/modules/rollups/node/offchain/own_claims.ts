/** OR32: follows the claims of one account. Once one of them is refuted, the account claims no more, and its replica is replayed. */

import { createBoundedMap } from "../../../../../types/collections/bounded_map.ts";
import type { ChainView, Report, RollupChain } from "./chain.ts";
import type { Follower } from "./follower.ts";

/** `refuted` is the rollup's count when the claim was last seen open. */
interface Seen {
  readonly batches: number;
  readonly refuted: number;
}

/** A node can invent claims. */
const FOLLOWED_MAX = 1_024;

const REPLAYED = {
  same: "The replay has led to the same root. Either a move came too late, or this software computes other roots than the chain.",
  corrected: "The replay has led to another root, which now holds. Receipts for batches that are not final may be wrong.",
} as const;

export class OwnClaims {
  readonly #parts: { readonly chain: RollupChain; readonly follower: Follower; readonly report: Report };
  readonly #open = createBoundedMap<number, Seen>(FOLLOWED_MAX);
  /** Those that the last view lacks, while it counts a new refutation. */
  #missing = new Map<number, Seen>();
  /** How far the furthest refuted claim has reached. */
  #lostBatches = 0;

  constructor(parts: { readonly chain: RollupChain; readonly follower: Follower; readonly report: Report }) {
    this.#parts = parts;
  }

  /** Until a final root has confirmed the replica as far as the refuted claims went. */
  get isStopped(): boolean {
    return (this.#parts.follower.final?.batches ?? 0) < this.#lostBatches;
  }

  get mayClaim(): boolean {
    return this.#missing.size === 0 && !this.isStopped;
  }

  note({ claims, claimed, refuted, finalBatches }: ChainView): void {
    const { chain, follower } = this.#parts;
    const listed = new Set(claims.map(({ claim }) => claim));
    this.#missing = new Map();
    for (const [claim, seen] of [...this.#open.entries()]) {
      // A node that is behind has not seen the claim yet.
      if (listed.has(claim) || (claimed < claim && finalBatches < seen.batches)) continue;
      if (finalBatches < seen.batches && refuted > seen.refuted) this.#missing.set(claim, seen);
      else this.#open.delete(claim);
    }
    const count = Math.max(refuted, follower.record?.refuted ?? 0);
    for (const { claim, claimant, batches } of claims)
      if (claimant === chain.account && batches <= follower.replica.last.batches) this.#open.set(claim, { batches, refuted: count });
  }

  /** Has a refutation proven, or a node could stop the claims for free. Returns true while a replay goes on. Throws ChainError. */
  async review(): Promise<boolean> {
    const { chain, follower, report } = this.#parts;
    const proven = this.#missing.size === 0 ? undefined : await chain.provenRecord();
    for (const [claim, { batches, refuted }] of this.#missing) {
      if (proven === undefined || proven.refuted <= refuted || proven.finalBatches >= batches) continue;
      this.#open.delete(claim);
      this.#lostBatches = Math.max(this.#lostBatches, batches);
      const next = `It makes no claim until ${this.#lostBatches} batches are final or it is started again, and replays from the final state.`;
      report({ type: "error", reason: "claimLost", message: `This account's claim ${claim} is refuted, and its bond is lost. ${next}` });
      follower.startReplay();
    }
    const outcome = follower.continueReplay();
    if (outcome === "same" || outcome === "corrected") report({ type: "error", reason: "replayed", message: REPLAYED[outcome] });
    return outcome === "replaying";
  }
}
