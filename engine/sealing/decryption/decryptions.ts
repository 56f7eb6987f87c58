/** Decrypts the sealed lanes of ordered blocks: sends our shares, combines those of others, verifies and broadcasts seeds, and settles
 *  disputes. Pure: no clock, network, key or storage; the suite is injected. It never decides finality and never skips a position.
 *  O1 A share is sent only after `release`.
 *  O2 The result depends only on the sealed transaction: seeds are self-verifying, and a failure needs a threshold of proven shares.
 *  O3 No honest validator is ever penalized.
 *  O4 No peer can make it hold or compute more than the limits in `interface.ts` allow.
 *  O5 Nothing is computed twice, or without need. */

import { assert } from "../../../types/assert.ts";
import { createBoundedMap } from "../../../types/collections/bounded_map.ts";
import type { BlockHash, ValidatorIndex } from "../../../types/ids.ts";
import type { DecryptionMessage, PositionedShare } from "../../../types/sealing/decryption_message.ts";
import type { DecryptionResult, OpenResult } from "../../../types/sealing/sealing.ts";
import { flushDisputes, openRequests, runProve, runVerify, takeProofRequest, takeProofs } from "./dispute.ts";
import { createEarlyMessages } from "./early.ts";
import {
  BACK_OFF_MAX,
  type DecryptionEffect,
  type DecryptionStatus,
  type Decryptions,
  type DecryptionsOptions,
  HELD_BLOCKS_MAX,
  type HeldBlock,
  RECENT_BLOCKS_MAX,
  STEP_WORK_MAX,
} from "./interface.ts";
import { bypassLateOpeners, findLateOpeners } from "./late_openers.ts";
import { offloadJob, TAKE_BACK_FROM, takeBackTasks, takeFoundSeeds } from "./offload.ts";
import { isAllowed, seedsMessages, statusOf } from "./responses.ts";
import {
  type Allowance,
  type BlockState,
  costOf,
  createBlockState,
  isComplete,
  type Job,
  missingOf,
  ownSharesOf,
  type PositionState,
  type Shared,
} from "./state.ts";
import { isDecryptionRight, resultOf } from "./validate.ts";
import { penalize, queueCombination, runCheck, runCombine, settle, takeClaims, takeShares } from "./work.ts";

export function createDecryptions(options: DecryptionsOptions): Decryptions {
  const { config, validatorCount, self } = options;
  assert(config.openMs > 0, "seeds are waited for");
  assert(config.fewSealed >= 0, "a number of sealed transactions");
  assert(self === undefined || self < validatorCount, "we are one of the validators");
  return new BoundedDecryptions(options);
}

interface RecentBlock {
  readonly openings: readonly DecryptionResult[];
  readonly allowances: Map<ValidatorIndex, Allowance>;
}

class BoundedDecryptions implements Decryptions {
  readonly #shared: Shared;
  readonly #held = new Map<BlockHash, BlockState>();
  readonly #recent = createBoundedMap<BlockHash, RecentBlock>(RECENT_BLOCKS_MAX);
  readonly #early: ReturnType<typeof createEarlyMessages>;

  constructor({ suite, self, validatorCount, config }: DecryptionsOptions) {
    this.#shared = {
      suite,
      self,
      validatorCount,
      config,
      distrusted: new Set(),
      late: new Map(),
      jobs: [],
      effects: [],
    };
    this.#early = createEarlyMessages(validatorCount);
  }

  hold(block: HeldBlock): { readonly isHeld: boolean; readonly effects: readonly DecryptionEffect[] } {
    const { blockHash } = block;
    if (this.#held.has(blockHash)) return { isHeld: true, effects: [] };
    assert(block.key.shareKeys.length === this.#shared.validatorCount, "the key has a share for each validator");
    if (!this.#makeRoom()) return { isHeld: false, effects: [] };
    const state = createBlockState(this.#shared, block);
    this.#held.set(blockHash, state);
    if (isComplete(state)) this.#shared.effects.push({ type: "opened", blockHash });
    for (const { from, message } of this.#early.take(blockHash)) this.#take(state, { from, message, nowMs: 0 });
    return { isHeld: true, effects: this.#run() };
  }

  isHeld(blockHash: BlockHash): boolean {
    return this.#held.has(blockHash);
  }

  release({ blockHash, secretShare }: Parameters<Decryptions["release"]>[0]): readonly DecryptionEffect[] {
    const state = this.#held.get(blockHash);
    if (state === undefined || state.isReleased) return [];
    state.isReleased = true;
    state.secretShare = secretShare;
    // A block that is already open needs no shares from us.
    if (secretShare === undefined || isComplete(state)) return [];
    const ownShares = state.positions.map(({ item }) => item.share ?? this.#shared.suite.shareOf(secretShare, item.sealed));
    return this.#handOut(state, ownShares);
  }

  #handOut(state: BlockState, ownShares: readonly Uint8Array[]): readonly DecryptionEffect[] {
    const { self } = this.#shared;
    assert(self !== undefined, "only a validator has shares");
    state.ownShares = ownShares;
    const { blockHash } = state.block;
    const shares = ownSharesOf(state, state.positions);
    if (state.isFew || state.isFallBack) {
      this.#broadcast({ type: "shares", blockHash, shares });
    } else {
      const byOpener = new Map<ValidatorIndex, PositionedShare[]>();
      for (const share of shares) {
        const { opener } = state.positions[share.position] as PositionState;
        const same = byOpener.get(opener);
        if (same === undefined) byOpener.set(opener, [share]);
        else same.push(share);
      }
      byOpener.delete(self);
      for (const [to, each] of byOpener)
        this.#shared.effects.push({ type: "send", to, message: { type: "shares", blockHash, shares: each } });
    }
    takeShares(this.#shared, state, self, shares);
    return this.#run();
  }

  finalize({ blockHash, nowMs, seedsWithinMs }: Parameters<Decryptions["finalize"]>[0]): readonly DecryptionEffect[] {
    const state = this.#held.get(blockHash);
    if (state === undefined || state.isFinal) return [];
    state.isFinal = true;
    if (isComplete(state)) return [];
    state.dueMs = nowMs + this.#shared.config.openMs;
    if (state.isFew || this.#shared.self === undefined) return [];
    if (seedsWithinMs < this.#shared.config.openMs) state.lateMs = nowMs + seedsWithinMs;
    bypassLateOpeners(this.#shared, state);
    return this.#run();
  }

  receive(given: Parameters<Decryptions["receive"]>[0]): readonly DecryptionEffect[] {
    const { from, message } = given;
    assert(from < this.#shared.validatorCount, "the link names a validator");
    assert(from !== this.#shared.self, "nobody has a link to itself");
    const state = this.#held.get(message.blockHash);
    if (state !== undefined) this.#take(state, given);
    else if (this.#recent.has(message.blockHash)) this.#answerRecent(given);
    else if (message.type === "shares" || message.type === "seeds") this.#early.add(from, message);
    return this.#run();
  }

  #take(state: BlockState, { from, message, nowMs }: Parameters<Decryptions["receive"]>[0]): void {
    // Positions are ascending, so checking the last one covers all. Proofs are matched against our requests instead.
    const last = lastPositionOf(message);
    if (last !== undefined && last >= state.positions.length) {
      penalize(this.#shared, from, "wrongPosition");
      return;
    }
    const shared = this.#shared;
    switch (message.type) {
      case "shares":
        return takeShares(shared, state, from, message.shares);
      case "seeds":
        return takeClaims(shared, state, from, message.openings);
      case "proofs":
        return takeProofs(shared, state, from, message);
      case "proofRequest":
        if (this.#isAllowed(state.allowances, { from, message, nowMs, positionCount: state.positions.length })) {
          takeProofRequest(shared, state, from, message);
        }
        return;
      case "openingRequest":
        if (this.#isAllowed(state.allowances, { from, message, nowMs, positionCount: state.positions.length })) {
          this.#answer(state, { from, positions: message.positions });
        }
        return;
    }
  }

  #isAllowed(
    allowances: Map<ValidatorIndex, Allowance>,
    given: Parameters<Decryptions["receive"]>[0] & { readonly positionCount: number },
  ): boolean {
    const { from, message, nowMs, positionCount } = given;
    if (message.type !== "openingRequest" && message.type !== "proofRequest") return false;
    const asked = message.positions.length;
    return isAllowed(allowances, { from, asked, nowMs, positionCount, windowMs: this.#shared.config.openMs });
  }

  #answer(state: BlockState, { from, positions }: { readonly from: ValidatorIndex; readonly positions: readonly number[] }): void {
    const { blockHash } = state.block;
    const asked = positions.map((position) => state.positions[position] as PositionState);
    const known = asked.flatMap(({ position, opening }) => (opening === undefined ? [] : [{ position, opening }]));
    for (const message of seedsMessages(blockHash, known)) this.#shared.effects.push({ type: "send", to: from, message });
    const shares = ownSharesOf(state, asked);
    if (shares.length > 0) this.#shared.effects.push({ type: "send", to: from, message: { type: "shares", blockHash, shares } });
  }

  /** A peer that asks about a block we have already opened gets its decryption results, even if it asked for proofs. */
  #answerRecent(given: Parameters<Decryptions["receive"]>[0]): void {
    const { from, message } = given;
    const recent = this.#recent.get(message.blockHash);
    if (recent === undefined) return;
    const positionCount = recent.openings.length;
    if (message.type !== "openingRequest" && message.type !== "proofRequest") return;
    const last = lastPositionOf(message);
    if (last !== undefined && last >= positionCount) {
      penalize(this.#shared, from, "wrongPosition");
      return;
    }
    if (!this.#isAllowed(recent.allowances, { ...given, positionCount })) return;
    const known = message.positions.map((position) => ({ position, opening: recent.openings[position] as DecryptionResult }));
    for (const answer of seedsMessages(message.blockHash, known)) this.#shared.effects.push({ type: "send", to: from, message: answer });
  }

  timer(nowMs: number): readonly DecryptionEffect[] {
    for (const state of this.#held.values()) if (state.lateMs !== undefined && state.lateMs <= nowMs) findLateOpeners(this.#shared, state);
    for (const state of this.#held.values()) if (state.dueMs !== undefined && state.dueMs <= nowMs) this.#fallBack(state, nowMs);
    return this.#run();
  }

  get dueMs(): number | undefined {
    let least: number | undefined;
    for (const { dueMs, lateMs = dueMs } of this.#held.values())
      if (lateMs !== undefined && (least === undefined || lateMs < least)) least = lateMs;
    return least;
  }

  /** Seeds did not come in time: everybody sends shares to everybody, asks for decryption results, and combines. */
  #fallBack(state: BlockState, nowMs: number): void {
    state.isFallBack = true;
    if (state.backOff >= TAKE_BACK_FROM) takeBackTasks(this.#shared, state);
    state.dueMs = nowMs + this.#shared.config.openMs * state.backOff;
    state.backOff = Math.min(state.backOff * 2, BACK_OFF_MAX);
    const { blockHash } = state.block;
    const missing = missingOf(state);
    const shares = ownSharesOf(state, missing);
    if (shares.length > 0) this.#broadcast({ type: "shares", blockHash, shares });
    this.#broadcast({ type: "openingRequest", blockHash, positions: missing.map(({ position }) => position) });
    for (const request of openRequests(state)) this.#broadcast(request);
    for (const position of missing) queueCombination(this.#shared, state, position);
  }

  #broadcast(message: DecryptionMessage): void {
    this.#shared.effects.push({ type: "broadcast", message });
  }

  proceed(): readonly DecryptionEffect[] {
    return this.#run();
  }

  takeSeeds({ blockHash, found }: Parameters<Decryptions["takeSeeds"]>[0]): readonly DecryptionEffect[] {
    const state = this.#held.get(blockHash);
    if (state !== undefined) takeFoundSeeds(this.#shared, state, found);
    return this.#run();
  }

  /** Runs jobs until none is left or the step's work limit is reached, then sends the results. */
  #run(): readonly DecryptionEffect[] {
    const { jobs } = this.#shared;
    let work = 0;
    let next = 0;
    do {
      for (; next < jobs.length && work < STEP_WORK_MAX; next++) {
        const job = jobs[next] as Job;
        if (job.state.isDropped || offloadJob(this.#shared, job)) continue;
        work += costOf(job);
        this.#do(job);
      }
      for (const state of this.#held.values()) this.#flush(state);
    } while (next < jobs.length && work < STEP_WORK_MAX);
    jobs.splice(0, next);
    if (jobs.length > 0) this.#shared.effects.push({ type: "proceed" });
    const { effects } = this.#shared;
    this.#shared.effects = [];
    return effects;
  }

  #do(job: Job): void {
    switch (job.type) {
      case "combine":
        return runCombine(this.#shared, job.state, job.position);
      case "check":
        return runCheck(this.#shared, job.state, job.from, job.claim);
      case "verify":
        return runVerify(this.#shared, job.state, job.from, job.batch);
      case "prove":
        return runProve(this.#shared, job.state, job.from, job.request);
    }
  }

  #flush(state: BlockState): void {
    flushDisputes(this.#shared, state);
    const { found } = state;
    state.found = [];
    found.sort((left, right) => left.position - right.position);
    for (const message of seedsMessages(state.block.blockHash, found)) this.#broadcast(message);
    if (state.tasks.length > 0)
      this.#shared.effects.push({ type: "findSeeds", blockHash: state.block.blockHash, tasks: state.tasks.splice(0) });
  }

  adopt({ blockHash, openings }: Parameters<Decryptions["adopt"]>[0]): {
    readonly ok: boolean;
    readonly effects: readonly DecryptionEffect[];
  } {
    const state = this.#held.get(blockHash);
    if (state === undefined || openings.length !== state.positions.length) return { ok: false, effects: [] };
    const { key } = state.block;
    const missing = missingOf(state);
    const decryptionAt = (position: PositionState): DecryptionResult => openings[position.position] as DecryptionResult;
    const isRight = missing.every((each) =>
      isDecryptionRight({ suite: this.#shared.suite, key, item: each.item, opening: decryptionAt(each) }),
    );
    if (!isRight) return { ok: false, effects: [] };
    for (const position of missing) settle(this.#shared, state, position, decryptionAt(position));
    return { ok: true, effects: this.#run() };
  }

  restoreDecryptions({ blockHash, openings }: Parameters<Decryptions["restoreDecryptions"]>[0]): void {
    this.#remember(blockHash, openings);
  }

  #remember(blockHash: BlockHash, openings: readonly DecryptionResult[]): void {
    this.#recent.set(blockHash, { openings, allowances: new Map() });
  }

  openingsOf(blockHash: BlockHash): readonly DecryptionResult[] | undefined {
    const state = this.#held.get(blockHash);
    if (state === undefined) return this.#recent.get(blockHash)?.openings;
    return isComplete(state) ? state.positions.map(({ opening }) => opening as DecryptionResult) : undefined;
  }

  resultsOf(blockHash: BlockHash): readonly OpenResult[] | undefined {
    const state = this.#held.get(blockHash);
    if (state === undefined || !isComplete(state)) return undefined;
    const { suite } = this.#shared;
    return state.positions.map((position) => {
      const { item, opening } = position;
      position.result ??= resultOf({ suite, key: state.block.key, item, opening: opening as DecryptionResult });
      return position.result;
    });
  }

  forget(blockHash: BlockHash): void {
    const openings = this.openingsOf(blockHash);
    const state = this.#held.get(blockHash);
    if (state === undefined) return;
    if (openings !== undefined) this.#remember(blockHash, openings);
    this.#drop(state);
  }

  #drop(state: BlockState): void {
    state.isDropped = true;
    this.#held.delete(state.block.blockHash);
    // Suspects that never proved their shares are not penalized, but their shares are used last.
    for (const { suspects } of state.positions) for (const validator of suspects) this.#shared.distrusted.add(validator);
  }

  /** Makes space for a new block by evicting the non-final block with the lowest view. */
  #makeRoom(): boolean {
    if (this.#held.size < HELD_BLOCKS_MAX) return true;
    let victim: BlockState | undefined;
    for (const state of this.#held.values()) {
      if (!state.isFinal && (victim === undefined || state.block.view < victim.block.view)) victim = state;
    }
    if (victim === undefined) return false;
    this.#drop(victim);
    return true;
  }

  status(): readonly DecryptionStatus[] {
    const states = [...this.#held.values()].sort(
      ({ block: left }, { block: right }) => left.height - right.height || (left.blockHash < right.blockHash ? -1 : 1),
    );
    return states.map((state) => statusOf(this.#shared, state));
  }
}

function lastPositionOf(message: DecryptionMessage): number | undefined {
  switch (message.type) {
    case "shares":
      return message.shares.at(-1)?.position;
    case "seeds":
      return message.openings.at(-1)?.position;
    case "openingRequest":
    case "proofRequest":
      return message.positions.at(-1);
    case "proofs":
      return undefined;
  }
}
