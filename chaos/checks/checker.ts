/** The checker interface. A checker observes a run's trace events in order and reports violations of one invariant. Checkers test the
 *  consequences of the rules with their own arithmetic, so that they do not repeat the product's mistakes. */

import type { BlsBackend, VerifyEd25519 } from "../../types/backends.ts";
import type { BlockHeader } from "../../types/blocks/block.ts";
import type { ChainId } from "../../types/ids.ts";
import type { SealingBackend } from "../../types/sealing/sealing.ts";
import type { SigningDomain } from "../../types/votes/signing.ts";
import type { Counterexample } from "../modules/counterexample.ts";
import type { TraceEvent, TraceEventType, WireMessage } from "../trace/events.ts";
import type { Observation } from "../verdict/verdict.ts";
import type { CheckWindow } from "./window.ts";

export const INVARIANTS = [
  "agreement",
  "ancestry",
  "oneCertificate",
  "commitExcludesTimeout",
  "validity",
  "blockTime",
  "oneVerdict",
  "stateRoots",
  "barriers",
  "signedOnce",
  "premises",
  "recordBeforeSignature",
  "heardFirst",
  "noHonestAccused",
  "attribution",
  "noProgressWhenCut",
  "expectedStall",
  "progress",
  "participation",
  "speed",
  "conservation",
  "executedOnce",
  "everyTransactionAnswered",
  "outcomes",
  "determinism",
  "application",
  "secrecy",
  "sealedLane",
  "noCensorship",
  "sameOpenings",
  "bids",
  "bonds",
  "bounds",
  "noCrash",
] as const;
export type Invariant = (typeof INVARIANTS)[number];

export interface Violation {
  /** No checker reports `expectedBreak`: the verdict does, if none has seen a conflict. */
  readonly invariant: Invariant | "expectedBreak";
  /** Decides the exit code: crash 127, liveness 128, safety 129. */
  readonly kind: "safety" | "liveness" | "crash";
  readonly atUs: number;
  /** Absent if the scenario has only one. */
  readonly cluster?: number;
  /** The validators involved. */
  readonly validators: readonly number[];
  /** Two honest validators, or two CCs, hold different blocks of one height as final. */
  readonly isConflict?: true;
  /** One or two plain sentences with heights, views and hashes. */
  readonly detail: string;
  /** DB1: the operations of an application that led to it. */
  readonly counterexample?: Counterexample;
}

/** What checkers may know of the cluster. */
export interface CheckedCluster {
  readonly weights: readonly number[];
  readonly domain: SigningDomain;
  readonly chainId: ChainId;
  /** Public keys by validator, as genesis has them. */
  readonly blsPublicKeys: readonly Uint8Array[];
  readonly ed25519PublicKeys: readonly Uint8Array[];
  readonly bls: Pick<BlsBackend, "verify" | "verifyAggregate" | "verifyPossession">;
  readonly verifyEd25519: VerifyEd25519;
  /** The sealing primitives that the eavesdropper uses. */
  readonly sealingSuite: Pick<SealingBackend, "publicKeyOf" | "shareOf" | "combine" | "isSeedOf" | "check">;
  readonly genesisHash: string;
  /** RV1: the revision at genesis, where it is known. */
  readonly revision?: number;
  /** Validators without a Byzantine strategy. */
  readonly honest: ReadonlySet<number>;
  /** Honest replicas whose store was rolled back undetectably. They may equivocate until they notice, so they are not in `honest`. */
  readonly suspects?: ReadonlySet<number>;
  readonly expect: "pass" | "stall" | "break";
  /** The membership of one epoch, on a chain whose set changes. Validators keep their node numbers, and inactive ones weigh 0. If absent,
   *  each validator's index is its node number. */
  readonly membership?: EpochMembership;
  /** CF17: absent in the simulator. */
  readonly window?: CheckWindow | undefined;
}

export interface EpochMembership {
  /** The node number for each validator index. Signed messages carry validator indices. */
  readonly seats: readonly number[];
  /** The previous epoch's closing block, whose hash is `genesisHash`; undefined in the first epoch. */
  readonly root: BlockHeader | undefined;
}

/** Selects all trace events of one type, or the sent or delivered messages of one type. */
export type Interest = TraceEventType | `${"sent" | "delivered"} ${WireMessage["type"]}`;

export interface Checker {
  readonly invariant: Invariant;
  /** The trace events that `observe` needs; it ignores all others. If absent, all trace events. */
  readonly interests?: readonly Interest[];
  /** The checker also receives the trace events of builders' nodes and links. */
  readonly observesBuilders?: true;
  /** The first violation that this trace event shows. */
  observe(event: TraceEvent): Violation | undefined;
  /** Reports a violation that can be seen only at the end of the run. */
  finish?(atUs: number): Violation | undefined;
  /** VD4: what it has looked at, where `subjects.ts` does not count that. Undefined if it does not apply to the run. */
  observed?(): Observed | undefined;
  /** The checkers to which it passes its trace events. */
  parts?(): readonly Checker[];
}

export type Observed = Pick<Observation, "count" | "incomplete" | "isRequired">;

/** Views that a checker remembers: far more than any validator keeps records of. */
export const VIEWS_MAX = 65_536;
