/** The hook by which a module adds its own clients to the workload, in the simulator and in chaos scenarios on real processes. */

import type { ModuleState } from "../../ledger/modules/interface.ts";
import type { Application } from "../../types/application.ts";
import type { BlsBackend, VerifyEd25519 } from "../../types/backends.ts";
import { declaredWeightsOf, gasOfOperations, weightsOf } from "../../types/fees/gas.ts";
import { PART_WEIGHT } from "../../types/fees/work.ts";
import type { AccountId, ChainId, StoreId } from "../../types/ids.ts";
import type { KeyChange } from "../../types/members/member_request.ts";
import type { Operation } from "../../types/transactions/transaction.ts";
import type { ValidatorSet } from "../../types/votes/validator_set.ts";
import type { Scenario } from "../scenario/manifest.ts";
import type { TraceEvent } from "../trace/events.ts";
import type { Ed25519Keys } from "./genesis.ts";
import type { SealedWorkload } from "./sealed_workload.ts";
import type { WorkloadBase } from "./sending.ts";

export interface WorkloadHooks {
  /** For the gas that it declares. */
  readonly state?: ModuleState | undefined;
  /** Schedules the module's transactions. Returns undefined if the scenario has none. Draw from a stream with a name of your own. */
  startWorkload?(context: WorkloadContext): ModuleWorkload | undefined;
  /** Returns a function that gives the operations of one more transaction for a searcher's group, or none. */
  createBundleDrawer?(keys: Pick<WorkloadContext, "scenario" | "ed25519">): (() => readonly Operation[] | undefined) | undefined;
}

/** GW1: the most gas that slots have at any revision, with any version of these modules. */
export function createGasOf(modules: readonly Pick<WorkloadHooks, "state">[]): (slots: readonly Operation[]) => number {
  const weights = weightsOf(
    declaredWeightsOf(
      modules.flatMap(({ state }) => state?.api ?? []),
      [PART_WEIGHT],
    ),
    { hasGasSlots: true },
  );
  return (slots) => gasOfOperations(slots, weights);
}

export interface WorkloadContext {
  readonly scenario: Scenario;
  readonly ed25519: Ed25519Keys;
  readonly workload: WorkloadBase;
  /** Undefined if the scenario sends no sealed transactions. */
  readonly sealed: SealedWorkload | undefined;
  /** No new transaction may start from this time on. It moves forward when faults are healed early. */
  readonly endsAtUs: () => number;
  /** CF3: for how long the scenario's clock has stood still so far. Always 0 in the simulator. */
  readonly lateUs: () => number;
  /** CW5: needed where owners change the validator set. */
  readonly keyChangeOf?: KeyChangeOf | undefined;
  /** The listening address of a real node. Simulated nodes have none. */
  readonly addressOf?: ((node: number) => string) | undefined;
  /** Undefined on real processes. */
  readonly nodes?: SimulatedNodes | undefined;
  /** Simulated nodes have no RPC. */
  readonly askValidator?: AskValidator | undefined;
}

/** For a module that runs a part of its node's code beside each simulated validator. */
export interface SimulatedNodes {
  readonly genesis: ValidatorSet;
  readonly bls: BlsBackend;
  readonly verifyEd25519: VerifyEd25519;
  /** By node. */
  readonly keys: readonly { readonly ed25519PublicKey: string; readonly blsSecretKey: Uint8Array }[];
  /** Undefined while the node is down. Only read it. */
  applicationOf(node: number): Application | undefined;
}

/** Gets a path of a real node's RPC. Waits until the node responds with success, and resolves with the JSON. */
export type AskValidator = (node: number, path: string) => Promise<unknown>;

/** Returns a node's keys and store id with the proof that they belong to `owner`. */
export type KeyChangeOf = (node: number, owner: AccountId, otherStore?: StoreId) => KeyChange;

/** What the clients of a chaos scenario on real processes know of its nodes. */
export interface RealNodes {
  readonly chainId: ChainId;
  /** The RPC addresses of the validators that serve now. */
  readonly urls: () => readonly string[];
  /** Aborts at the end of the run. */
  readonly signal: AbortSignal;
  /** Fails the run: a client has accepted something that is not so. */
  readonly report: (violation: string) => void;
  /** Ends the run with this error, and without a verdict. */
  readonly fail: (error: Error) => void;
  /** Call before a client submits a transaction by itself. The auditor then expects nothing of it, but allows it in a block. */
  readonly noteSubmitted: (bytes: Uint8Array) => void;
}

export interface ModuleWorkload {
  /** On real processes only: runs clients that read over the RPC, until the signal aborts. */
  readNodes?(nodes: RealNodes): Promise<void>;
  observe?(event: TraceEvent): void;
  /** Names what the module's clients still wait for, such as "join of member 4". A run fails if anything is left at its end. */
  outstanding?(): readonly string[];
  /** On real processes only: names what a slow machine has left no time for. That makes the run inconclusive. */
  untested?(): readonly string[];
}
