/** TN1 Agreement: at every height that two validators have, block hash and state root are equal.
 *  TN2 Progress: while a quorum is up, blocks become final, since even an idle chain makes one per heartbeat. */

import type { BlockSummary } from "../monitor/rpc_shapes.ts";
import { CheckFailure } from "./failures.ts";

/** Two validators disagree about one height. */
export interface Divergence {
  readonly kind: "block" | "stateRoot";
  readonly height: number;
  readonly first: { readonly validator: number; readonly value: string };
  readonly second: { readonly validator: number; readonly value: string };
}

export interface AgreementCheck {
  /** Ignores heights up to this one, which belong to an earlier run. Call it before `add`. */
  beginAfter(height: number): void;
  /** Takes final blocks of one validator, ascending and without gaps from `nextHeightOf(validator)`; older ones are skipped. */
  add(validator: number, blocks: readonly BlockSummary[]): void;
  /** The first height whose block and state root have not both been taken from this validator. */
  nextHeightOf(validator: number): number;
  /** The validator has no blocks below this height, because it pruned them or began with a snapshot. */
  skipTo(validator: number, oldestHeight: number): void;
  /** After a restart, compares the validator's heights again, except those that all validators have reported. */
  recheck(validator: number): void;
  readonly divergences: readonly Divergence[];
  /** Whether two honest validators disagree. A Byzantine one may differ from the first of them before the second has that height. */
  isBroken(isByzantine: (validator: number) => boolean): boolean;
  /** Highest height that any validator showed as final. */
  readonly height: number;
  /** Transactions in final blocks up to `height`, each block counted once. */
  readonly transactions: number;
  /** Every validator has been compared up to this height. */
  readonly comparedHeight: number;
  /** The number of this run's blocks that were compared. */
  readonly comparedBlocks: number;
}

interface Claim {
  readonly validator: number;
  readonly value: string;
}

interface Claims {
  readonly block: Claim;
  stateRoot: Claim | undefined;
}

/** At most this many divergences are kept. */
const DIVERGENCES_MAX = 100;

export function createAgreementCheck(validators: number): AgreementCheck {
  const next = Array.from({ length: validators }, () => 1);
  const heights = new Map<number, Claims>();
  const divergences = new Map<string, Divergence>();
  let height = 0;
  let transactions = 0;
  let settledHeight = 0;
  let heightBefore = 0;

  function compare(kind: Divergence["kind"], atHeight: number, first: Claim, second: Claim): void {
    if (first.value === second.value || divergences.size >= DIVERGENCES_MAX) return;
    divergences.set(`${kind} ${atHeight} ${second.validator}`, { kind, height: atHeight, first, second });
  }

  function addBlock(validator: number, block: BlockSummary): void {
    const root: Claim | undefined = block.stateRoot === undefined ? undefined : { validator, value: block.stateRoot };
    const known = heights.get(block.height);
    if (known === undefined) {
      heights.set(block.height, { block: { validator, value: block.hash }, stateRoot: root });
      height = Math.max(height, block.height);
      transactions += block.transactionCount;
      return;
    }
    compare("block", block.height, known.block, { validator, value: block.hash });
    if (root === undefined) return;
    if (known.stateRoot === undefined) known.stateRoot = root;
    else compare("stateRoot", block.height, known.stateRoot, root);
  }

  /** A validator that has reported the height without a divergence agrees with the first claim. */
  function claimedBy(validator: number, { kind, height: atHeight, first }: Divergence): readonly string[] {
    const own = divergences.get(`${kind} ${atHeight} ${validator}`);
    if (own !== undefined) return [own.second.value];
    return validator === first.validator || (next[validator] ?? 1) > atHeight ? [first.value] : [];
  }

  /** Forgets heights that every validator has reported, so that a long run stays bounded. */
  function prune(): void {
    const settled = Math.min(...next) - 1;
    for (; settledHeight < settled; settledHeight++) heights.delete(settledHeight + 1);
  }

  return {
    beginAfter(last) {
      next.fill(last + 1);
      [height, settledHeight, heightBefore] = [last, last, last];
    },
    add(validator, blocks) {
      for (const block of blocks) {
        const expected = next[validator] ?? 1;
        if (block.height < expected) continue;
        addBlock(validator, block);
        // Without a state root the block is not executed yet; it is asked for again so that every root gets compared.
        if (block.height === expected && block.stateRoot !== undefined) next[validator] = expected + 1;
      }
      prune();
    },
    nextHeightOf: (validator) => next[validator] ?? 1,
    skipTo(validator, oldestHeight) {
      next[validator] = Math.max(next[validator] ?? 1, oldestHeight);
    },
    recheck(validator) {
      next[validator] = settledHeight + 1;
    },
    get divergences() {
      return [...divergences.values()];
    },
    isBroken(isByzantine) {
      const honest = [...next.keys()].filter((validator) => !isByzantine(validator));
      return divergences.values().some((divergence) => new Set(honest.flatMap((validator) => claimedBy(validator, divergence))).size > 1);
    },
    get height() {
      return height;
    },
    get transactions() {
      return transactions;
    },
    get comparedHeight() {
      return settledHeight;
    },
    get comparedBlocks() {
      return settledHeight - heightBefore;
    },
  };
}

/** What a divergence means, for people. */
export function describeDivergence(divergence: Divergence): string {
  const what = divergence.kind === "block" ? "block" : "state root";
  const { first, second } = divergence;
  return `height ${divergence.height}: validator ${first.validator} has ${what} ${first.value}, validator ${second.validator} has ${second.value}`;
}

/** Throws CommandFailure "safety" when anything differed. */
export function requireAgreement(check: AgreementCheck): void {
  const { divergences } = check;
  if (divergences.length === 0) return;
  const shown = divergences.slice(0, 5).map(describeDivergence);
  const hidden = divergences.length > shown.length ? [`and ${divergences.length - shown.length} more`] : [];
  const name = divergences.some(({ kind }) => kind === "block") ? "agreement" : "stateRoots";
  throw new CheckFailure(name, "safety", ["validators disagree about what is final:", ...shown, ...hidden].join("\n  "));
}

/** Watches that something becomes final while a quorum is up. Times in ms of one monotonic clock. */
export interface ProgressCheck {
  /** Returns how long nothing has become final with a quorum up, or 0 if there is progress. */
  observe(finalHeight: number, hasQuorum: boolean, nowMs: number): number;
}

export function createProgressCheck(nowMs: number): ProgressCheck {
  let height = 0;
  let sinceMs = nowMs;
  return {
    observe(finalHeight, hasQuorum, now) {
      if (finalHeight > height || !hasQuorum) {
        height = Math.max(height, finalHeight);
        sinceMs = now;
      }
      return now - sinceMs;
    },
  };
}
