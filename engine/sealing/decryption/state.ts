/** The state of one block whose sealed lane is being opened, and queries on it. Updates of more than one field belong in `work.ts` and
 *  `dispute.ts`. */

import type { ValidatorIndex } from "../../../types/ids.ts";
import type { PositionedDecryption, PositionedShare, ProofBatch, ProofRequest } from "../../../types/sealing/decryption_message.ts";
import type { DecryptionResult, OpenResult, PositionedSeedTask, SealingBackend, SeedTask, Share } from "../../../types/sealing/sealing.ts";
import {
  type DecryptionConfig,
  type DecryptionEffect,
  type HeldBlock,
  type SealedItem,
  SMALL_SET_FACTOR,
  SMALL_SET_MAX,
} from "./interface.ts";

export interface HeldShare {
  readonly share: Uint8Array;
  /** Its sender proved it, alone or in a batch. */
  isProven: boolean;
  /** A proof of this share alone, as a failed decryption requires. */
  proof: Uint8Array | undefined;
}

export interface PositionState {
  readonly position: number;
  readonly item: SealedItem;
  /** The validator that combines the shares and broadcasts the seed. */
  readonly opener: ValidatorIndex;
  /** O6: its opener is late, so we gather the shares ourselves. */
  isBypassed: boolean;
  opening: DecryptionResult | undefined;
  result: OpenResult | undefined;
  /** One share per validator; emptied when the position is open and nobody is under suspicion. */
  readonly shares: Map<ValidatorIndex, HeldShare>;
  /** A combination is in the job queue. */
  isQueued: boolean;
  /** A combination gave no seed: from now on only proven shares are combined. */
  isDisputed: boolean;
  /** Proven shares give no seed either: threshold proofs of this position alone are being gathered. */
  isUnsealable: boolean;
  /** Validators of the wrong combination that have not proven their share. */
  readonly suspects: Set<ValidatorIndex>;
  /** A validator was caught whose share caused, or may have caused, the failed combination. */
  isExplained: boolean;
  /** SP15: its jobs run here, because the block is small or the driver has had its try. */
  isLocal: boolean;
  /** SP15: what the driver is working on, and the jobs that wait for the result. */
  offloaded: { readonly source: SeedTask["source"]; readonly jobs: Job[] } | undefined;
}

/** Proofs that were asked for over one list of positions. */
export interface AskedProof {
  readonly positions: readonly number[];
  readonly answered: Set<ValidatorIndex>;
}

/** How much was served to one peer in the current window. */
export interface Allowance {
  windowStartMs: number;
  positions: number;
}

export interface BlockState {
  readonly block: HeldBlock;
  readonly positions: readonly PositionState[];
  /** Shares go to everybody at once; everybody combines. */
  readonly isFew: boolean;
  openedCount: number;
  isReleased: boolean;
  secretShare: Uint8Array | undefined;
  ownShares: readonly Uint8Array[] | undefined;
  isFinal: boolean;
  isFallBack: boolean;
  /** When the fall-back begins or repeats; undefined while the block is not final or when it is open. */
  dueMs: number | undefined;
  /** O6: when the openers that have sent nothing are late; undefined like `dueMs`, and after that time. */
  lateMs: number | undefined;
  backOff: number;
  isDropped: boolean;
  /** Validators that sent a provably wrong share. Only proven shares are accepted from them. */
  readonly caught: Set<ValidatorIndex>;
  /** Validators that sent a wrong seed or a false failure. No more decryption results are accepted from them. */
  readonly liars: Set<ValidatorIndex>;
  /** Claimed decryption results in the job queue, by `claimKeyOf`. */
  readonly claims: Set<number>;
  /** By `keyOfPositions`. */
  readonly asked: Map<string, AskedProof>;
  readonly requests: ProofRequest[];
  /** Positions whose combination failed in this step. Proofs are requested at its end. */
  wrong: number[];
  unsealable: number[];
  found: PositionedDecryption[];
  /** SP15: tasks of this step for the driver. */
  readonly tasks: PositionedSeedTask[];
  /** Our own proofs by `keyOfPositions`, and how many positions each peer made us prove. */
  readonly proofs: Map<string, ProofBatch>;
  readonly provenFor: Map<ValidatorIndex, number>;
  readonly allowances: Map<ValidatorIndex, Allowance>;
  /** The number of queued proof requests per peer. */
  readonly answering: Map<ValidatorIndex, number>;
}

export type Job =
  | { readonly type: "combine"; readonly state: BlockState; readonly position: PositionState }
  | { readonly type: "check"; readonly state: BlockState; readonly from: ValidatorIndex; readonly claim: PositionedDecryption }
  | { readonly type: "verify"; readonly state: BlockState; readonly from: ValidatorIndex; readonly batch: ProofBatch }
  | { readonly type: "prove"; readonly state: BlockState; readonly from: ValidatorIndex; readonly request: ProofRequest };

/** What a job costs in group multiplications, roughly. */
export function costOf(job: Job): number {
  const { threshold } = job.state.block.key;
  switch (job.type) {
    case "combine":
      return threshold + 4;
    case "check":
      return job.claim.opening.type === "seed" ? 3 : 5 * threshold + 4;
    case "verify":
      return 2 * job.batch.shares.length + 4;
    case "prove":
      return 3 * job.request.positions.length + 3;
  }
}

/** State shared by all parts of the decryption machine. */
export interface Shared {
  readonly suite: SealingBackend;
  readonly self: ValidatorIndex | undefined;
  readonly validatorCount: number;
  readonly config: DecryptionConfig;
  /** Validators that were caught in some block or never cleared a suspicion. Their shares are used last, and only in the fallback, until
   *  one proves correct. */
  readonly distrusted: Set<ValidatorIndex>;
  /** O6: the late openers, the oldest first, each with the number of blocks in which it is still bypassed. */
  readonly late: Map<ValidatorIndex, number>;
  readonly jobs: Job[];
  effects: DecryptionEffect[];
}

export function createBlockState(shared: Shared, block: HeldBlock): BlockState {
  const isLocal = block.items.length < shared.config.offloadMin;
  const positions = block.items.map((item, position): PositionState => {
    const opener = ((block.view + position) % shared.validatorCount) as ValidatorIndex;
    return {
      position,
      item,
      opener,
      isBypassed: false,
      opening: undefined,
      result: undefined,
      shares: new Map(),
      suspects: new Set(),
      isQueued: false,
      isDisputed: false,
      isUnsealable: false,
      isExplained: false,
      isLocal,
      offloaded: undefined,
    };
  });
  return {
    block,
    positions,
    isFew: isFew(shared, positions.length),
    openedCount: 0,
    isReleased: false,
    secretShare: undefined,
    ownShares: undefined,
    isFinal: false,
    isFallBack: false,
    dueMs: undefined,
    lateMs: undefined,
    backOff: 1,
    isDropped: false,
    caught: new Set(),
    liars: new Set(),
    claims: new Set(),
    asked: new Map(),
    requests: [],
    wrong: [],
    unsealable: [],
    found: [],
    tasks: [],
    proofs: new Map(),
    provenFor: new Map(),
    allowances: new Map(),
    answering: new Map(),
  };
}

export const isComplete = (state: BlockState): boolean => state.openedCount === state.positions.length;
export const keyOfPositions = (positions: readonly number[]): string => positions.join();
export const claimKeyOf = (from: ValidatorIndex, position: number): number => position * 256 + from;

export const missingOf = (state: BlockState): readonly PositionState[] => state.positions.filter(({ opening }) => opening === undefined);

function isFew({ config, validatorCount }: Shared, positionCount: number): boolean {
  return positionCount < config.fewSealed * (validatorCount <= SMALL_SET_MAX ? SMALL_SET_FACTOR : 1);
}

/** Do we combine this position's shares ourselves? */
export const isGathering = (shared: Shared, state: BlockState, position: PositionState): boolean =>
  position.opener === shared.self || state.isFew || state.isFallBack || position.isBypassed;

/** Our own shares of these positions that are still of use. */
export function ownSharesOf(state: BlockState, positions: readonly PositionState[]): readonly PositionedShare[] {
  const { ownShares } = state;
  if (ownShares === undefined) return [];
  return positions
    .filter(({ opening }) => opening === undefined)
    .map(({ position }) => ({ position, share: ownShares[position] as Uint8Array }));
}

/** Picks a threshold of shares to combine: proven ones first, then those of trusted validators, then (in the fallback) those of
 *  distrusted ones; ties by validator index. Undefined while there are too few. */
export function chooseShares(shared: Shared, state: BlockState, position: PositionState): readonly Share[] | undefined {
  const { threshold } = state.block.key;
  if (position.shares.size < threshold) return undefined;
  const usable: { readonly validator: ValidatorIndex; readonly share: Uint8Array; readonly rank: number }[] = [];
  for (const [validator, { share, isProven }] of position.shares) {
    const rank = isProven ? 0 : shared.distrusted.has(validator) ? 2 : 1;
    const isAllowed = isProven || (!position.isDisputed && !state.caught.has(validator) && (rank === 1 || state.isFallBack));
    if (isAllowed) usable.push({ validator, share, rank });
  }
  if (usable.length < threshold) return undefined;
  usable.sort((left, right) => left.rank - right.rank || left.validator - right.validator);
  return usable.slice(0, threshold).map(({ validator, share }) => ({ validator, share }));
}
