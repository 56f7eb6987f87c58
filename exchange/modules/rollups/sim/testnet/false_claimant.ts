/** A claimant that keeps claiming false roots, and defends each as well as it can. The wrong step is the first, the last or any other, in
 *  turn. It also disputes its own claim, in the hope that winning against itself confirms it. */

import { ZERO_HASH } from "../../../../../types/ids.ts";
import type { ChainView, Clock, RollupChain } from "../../node/offchain/chain.ts";
import type { Follower } from "../../node/offchain/follower.ts";
import { InFlight } from "../../node/offchain/in_flight.ts";
import { type Move, nextClaim, nextMoves, type Roots } from "../../replica/moves.ts";
import { falseRoots } from "../false_roots.ts";

/** From the claim's block until the claimant sees that it is gone. */
export interface Refutation {
  readonly steps: number;
  readonly ms: number;
}

const PAUSE_MS = { inDispute: 20, idle: 200 } as const;

export class FalseClaimant {
  readonly refutations: Refutation[] = [];
  /** It makes no more claims than so many. */
  claimsMax = Number.POSITIVE_INFINITY;
  /** Whether it had a claim or a stake when it last looked. */
  isInvolved = false;
  readonly #chain: RollupChain;
  readonly #follower: Follower;
  readonly #stepsMin: number;
  /** By the keys of their moves. */
  readonly #inFlight: InFlight<readonly string[]>;
  #claims = 0;
  #wrongStep = 0;
  #roots: Roots | undefined;
  #open: { readonly steps: number; readonly atMs: number; hasDisputed: boolean } | undefined;

  /** Somebody else advances the follower. A claim covers at least `stepsMin` steps. */
  constructor(chain: RollupChain, { follower, clock }: { readonly follower: Follower; readonly clock: Clock }, stepsMin: number) {
    this.#chain = chain;
    this.#follower = follower;
    this.#stepsMin = Math.max(1, stepsMin);
    this.#inFlight = new InFlight(clock);
  }

  async round(): Promise<number> {
    const [chain, { account }] = [this.#chain, this.#chain];
    this.#inFlight.check();
    const sent = this.#inFlight.labels().flat();
    const view = await chain.view();
    const own = view.claims.find(({ claimant }) => claimant === account);
    this.isInvolved = own !== undefined || view.disputes.some(({ challenger }) => challenger === account);
    if (own === undefined && this.#open !== undefined) {
      this.refutations.push({ steps: this.#open.steps, ms: Math.round(performance.now() - this.#open.atMs) });
      this.#open = undefined;
    }
    // A claim may arrive although its transaction gave no result.
    if (own !== undefined) this.#open ??= { steps: own.steps - own.fromSteps, atMs: performance.now(), hasDisputed: false };
    if (!this.isInvolved) return this.#claim(view);
    if (own !== undefined && this.#open?.hasDisputed === false) {
      this.#open.hasDisputed = true;
      await chain.send([{ operation: "dispute", input: { rollup: view.rollup, claim: own.claim, step: own.steps, root: ZERO_HASH } }]);
      return 0;
    }
    const moves = nextMoves({ ...view, claims: own === undefined ? [] : [own] }, { account, replica: this.#roots as Roots })
      .filter(({ key }) => !sent.includes(key))
      // Against itself it rejects every root, so that the first step decides. If that is the wrong one, it stalls there.
      .map((move): Move => (move.operation === "choose" ? { ...move, input: { ...move.input, root: ZERO_HASH } } : move))
      .filter(({ operation, input }) => operation !== "prove" || input.challenger !== account || input.step !== this.#wrongStep);
    const proof = moves.find(({ operation }) => operation === "prove");
    const next = proof === undefined ? moves : [proof];
    const keys = next.map(({ key }) => key);
    if (next.length > 0) await this.#inFlight.add(keys, chain.send(next));
    return PAUSE_MS.inDispute;
  }

  async #claim(view: ChainView): Promise<number> {
    const { replica } = this.#follower;
    const steps = replica.last.steps - view.finalSteps;
    if (this.#claims >= this.claimsMax || steps < this.#stepsMin || this.#follower.final === undefined) return PAUSE_MS.idle;
    const wrongStep = view.finalSteps + ([Math.floor(Math.random() * steps), 0, steps - 1][this.#claims % 3] as number);
    const roots = falseRoots(replica, wrongStep);
    const claim = nextClaim(view, { account: this.#chain.account, replica: roots }, 1);
    if (claim === undefined) return PAUSE_MS.idle;
    [this.#roots, this.#wrongStep, this.isInvolved] = [roots, wrongStep, true];
    const [result] = await this.#chain.send([claim]);
    if (result !== "ok") return PAUSE_MS.idle;
    this.#claims++;
    this.#open = { steps, atMs: performance.now(), hasDisputed: false };
    return 0;
  }
}
