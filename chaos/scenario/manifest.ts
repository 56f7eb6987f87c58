/** A scenario as plain data: topology, workload, faults, Byzantine validators and the expected outcome. Drivers only read it. All times
 *  are milliseconds of simulated (or real) time since the start of the run; validators are named by index. */

import type { MembersParameters } from "../../types/members/members.ts";
import type { Counterexample } from "../modules/counterexample.ts";
import type { ByzantineRole, Fault } from "./fault_plan.ts";
import type { SignersPlan } from "./signer_plan.ts";
import type { Topology } from "./topology.ts";

export type { MessageName } from "../faults/fields.ts";
export type { FaultAction, FaultType } from "../faults/index.ts";
export type { Role, Target, Targets } from "../faults/roles.ts";
export type * from "./fault_plan.ts";
export * from "./message_kinds.ts";
export type { ScheduleRule } from "./schedule.ts";
export * from "./strategies.ts";
export type { LatencyMatrix, Topology } from "./topology.ts";

export interface Scenario {
  readonly version: 1;
  readonly name: string;
  /** Seeds every stream of randomness; 0 to 2^32 - 1. */
  readonly seed: number;
  /** One per validator, 1 to 128 of them; each 1 to 1,000,000. */
  readonly weights: readonly number[];
  readonly topology: Topology;
  readonly protocol: Protocol;
  readonly application: "ledger" | "null";
  /** Fast finality from genesis on (FF15). A plan in `modules.upgrades` can switch it on later instead. */
  readonly finality?: "fast";
  /** RV1: the revision at genesis. Left out: the latest. */
  readonly revision?: number;
  /** The encrypted mempool, with a key that the validators generate. Optional. Requires the ledger and equal weights. */
  readonly sealing?: SealingPlan;
  /** Builder nodes, numbered after the validators. Optional. Requires the ledger. */
  readonly builders?: readonly BuilderPlan[];
  /** E13: the first `seats` validators are active at genesis, and the others may join. If omitted, the set is fixed. Requires the ledger
   *  and weights of 1. */
  readonly members?: MembersPlan;
  /** Order books and traders. Optional. Requires the ledger. */
  readonly markets?: MarketPlan;
  /** Declared modules, their clients and upgrade plans. Optional. Requires the ledger. */
  readonly modules?: ModulesPlan;
  readonly signers?: SignersPlan;
  readonly workload: Workload;
  readonly faults: readonly Fault[];
  readonly byzantine: readonly ByzantineRole[];
  readonly phases: Phases;
  readonly ties: "fifo" | "shuffle";
  /** pass: all invariants hold and the cluster recovers. stall: nothing may become final while the faults last.
   *  break: so many Byzantine validators that agreement breaks, which the checkers must notice and attribute. */
  readonly expect: "pass" | "stall" | "break";
  /** The run fails unless each of these validators completes a state sync. */
  readonly expectStateSync?: readonly number[];
  /** UA1: from this time to the end of the fault phase, the run must keep up with the same run without the attack. */
  readonly expectSpeed?: { readonly fromMs: number };
  /** SC9: clusters 1, 2, ... beside the one that the other fields describe. Drivers read them with `clustersOf`. */
  readonly clusters?: readonly ClusterPlan[];
  /** A bridge between clusters 0 and 1, with its clients and relayers. */
  readonly bridge?: BridgePlan;
  /** The cluster's number, from 1, in what `clustersOf` returns. No file has it. */
  readonly cluster?: number;
}

export type ClusterPlan = Omit<
  Scenario,
  "version" | "name" | "seed" | "phases" | "ties" | "clusters" | "bridge" | "cluster" | "expectSpeed"
>;

/** Cluster 0 is the home of the route's asset, and cluster 1 has its vouchers. */
export interface BridgePlan {
  /** Packets per second, both ways together, once the route is open. */
  readonly perSecond: number;
  /** Relative shares. `pledge` includes releases. */
  readonly mix: Readonly<Record<"transfer" | "call" | "pledge", number>>;
  /** A packet's deadline lies this long after it is sent. */
  readonly validMs: number;
  /** The size of the token bucket at each end, in transfers of the greatest amount that the clients send. */
  readonly bucket: number;
  readonly relayers: readonly RelayerPlan[];
  /** From this time a quorum of cluster 1 also signs a second chain, whose packets pay out of home's escrow. */
  readonly forkAtMs?: number;
}

export const RELAYER_STRATEGIES = ["honest", "lying"] as const;

export interface RelayerPlan {
  readonly strategy: (typeof RELAYER_STRATEGIES)[number];
  /** It is dead for this time, and until the heal at most. */
  readonly down?: { readonly atMs: number; readonly forMs: number };
}

export interface Protocol {
  readonly deltaMsMin: number;
  readonly deltaMsMax: number;
  readonly heartbeatMs: number;
  readonly proposeDelayMs: number;
  readonly resendMs: number;
  readonly blockTransactionsMax: number;
  /** Transactions that a validator's pool holds at most. */
  readonly poolTransactionsMax: number;
  readonly snapshotBlocks: number;
  /** Time of one durable write, drawn uniformly. */
  readonly syncMs: readonly [number, number];
  /** EL5: from a request to the ledger until its reply. Left out, the ledger replies within the step. */
  readonly ledgerMs?: readonly [number, number];
  /** CL75: each node begins a barrier at this interval. Left out, none does. */
  readonly barrierMs?: number | undefined;
  /** Size limit in bytes for the blocks of one catch-up response. Defaults to that of real nodes. A small limit makes responses end
   *  within a block. */
  readonly answerBytesMax?: number | undefined;
  /** The chain begins with the first rules of the protocol and changes to the latest at this height (R15); 0: never. Left out: it begins with the latest. */
  readonly newRulesFromHeight?: number | undefined;
  /** The distance between common heights (E26). Defaults to that of real nodes, which no run reaches. */
  readonly commonHeightsApart?: number | undefined;
  /** A validator whose peers are this many heights ahead uses state sync (E30). If omitted, it does so only when they have pruned blocks
   *  that it lacks. */
  readonly joiningLead?: number | undefined;
  /** Nodes prune all blocks that they can do without (`pruning.ts`). */
  readonly prunes?: boolean | undefined;
  /** A validator that starts behind the others gets a checkpoint this many heights below their head (E25). If omitted, it gets none. */
  readonly checkpointDepth?: number | undefined;
  /** SP14: commit votes are checked when the chain has paused for this long. If omitted, they are checked before a block is final. */
  readonly proofDelayMs?: number | undefined;
  /** LT6: the nodes' setting of this name. */
  readonly roundTripMs?: number | undefined;
  /** SP11: this many validators, counted from the first, share signature checks. If omitted, none does. */
  readonly sharedChecks?: number | undefined;
  /** SP12: the signatures that each of them samples. Defaults to the rate of real nodes, which samples all that a run sends. */
  readonly samplesPerSecond?: number | undefined;
}

export interface MembersPlan {
  /** E38: the height from which the chain has members. If omitted, from genesis. */
  readonly fromHeight?: number | undefined;
  readonly seats: number;
  readonly parameters: MembersParameters;
  readonly changes: readonly MemberChange[];
  /** E43: the owners of these validators ask for a store that no node has, so they are newcomers again and again and never prove readiness. */
  readonly silent?: readonly number[] | undefined;
}

/** A request by members' owners. A member is named by the validator whose key owns it. join: it registers, and all owners vote for it.
 *  expel: all vote against it. rotate: it moves to the keys and store of `to`, which may be itself, to register its own store. */
export type MemberChange = { readonly atMs: number; readonly validator: number } & (
  | { readonly type: "join" | "leave" | "expel" }
  | { readonly type: "rotate"; readonly to: number }
);

export interface ModulesPlan {
  /** Transactions per simulated second, for all modules together. Half of them are sealed where the chain seals. */
  readonly perSecond: number;
  /** Active from height 0. */
  readonly genesis: readonly ModuleChoice[];
  readonly upgrades: readonly UpgradeStep[];
  /** UP7: these validators do not have these versions, and stop before a plan's height. */
  readonly lacking: readonly (ModuleChoice & { readonly validator: number })[];
  /** For clients that report prices: one for each second of trading, of which only the ratios matter. The last one stays. */
  readonly prices?: readonly number[];
  /** With lending: clients that hold two perpetuals, or a perpetual against collateral, in one account. */
  readonly hedgers?: number;
  /** When the venue switches to segregated margin; 0: it begins with that. Its second perpetual is then isolated. */
  readonly segregateAtMs?: number;
  /** CM1: the modules' clients share the chain, scripts send their rare operations, and restored twins follow it. */
  readonly isCombined?: boolean;
  /** DB1: it runs before the cluster starts. */
  readonly counterexample?: Counterexample;
}

export interface ModuleChoice {
  readonly name: string;
  /** Left out: the newest. */
  readonly version?: number;
  /** As JSON. Left out: they are drawn from the seed. */
  readonly parameters?: Readonly<Record<string, unknown>>;
}

export interface UpgradeStep {
  /** The plan is submitted at this time, or when the step before it is over. */
  readonly atMs: number;
  /** The plan's height is this far above the final height at submission. */
  readonly heightsAhead: number;
  readonly modules: readonly ModuleChoice[];
  readonly defect?: (typeof PLAN_DEFECTS)[number];
  /** False: the next step does not wait for the plan's height, and so replaces the plan. */
  readonly isAwaited: boolean;
}

/** Described in ../modules/scenario_schema.ts. */
export const PLAN_DEFECTS = [
  "noQuorum",
  "otherChain",
  "forged",
  "replayed",
  "tooLate",
  "notAlone",
  "wrongVersion",
  "badParameters",
] as const;

export interface SealingPlan {
  /** How long each DKG phase waits for slow validators, in block time. */
  readonly keygenWindowMs: number;
  /** Blocks with fewer sealed transactions send their shares to everybody at once. Eight times as many among four (O7). */
  readonly fewSealed: number;
  /** After a block is final, validators wait this long for seeds before they broadcast their shares. */
  readonly openMs: number;
  /** A newer inclusion list of one view waits this long for the proposal. */
  readonly listIntervalMs: number;
  /** Sealed transactions that a validator's pool holds at most. */
  readonly poolTransactionsMax: number;
  /** Sealed transactions per simulated second, all clients of the workload together, once there is a key. */
  readonly perSecond: number;
  /** Relative shares of each kind of sealed transaction. */
  readonly mix: Readonly<Record<SealedKind, number>>;
  /** CW8: at each of these times, the clients together send `count` ciphertexts of size classes 7 and 8. */
  readonly largeBursts?: readonly { readonly atMs: number; readonly count: number }[];
}

export interface BuilderPlan {
  readonly strategy: BuilderStrategyName;
  /** The user's file that composes its blocks. Absolute, once the scenario's file is read. */
  readonly file?: string;
  /** It runs byzantine/failing_builder.ts. */
  readonly fails?: true;
  /** The bond that the builder registers with, in the smallest unit of the fee asset. */
  readonly bond: number;
  /** Bundles that searchers submit to it per simulated second. */
  readonly bundlesPerSecond: number;
  /** The time to build and seal a bid, drawn uniformly. */
  readonly buildMs: readonly [number, number];
  /** Chance that a Byzantine builder misbehaves on an opportunity; otherwise it bids as `plain` does. */
  readonly chance: number;
  /** SC15: the run is conclusive even if the strategy has no effect. */
  readonly isOptional?: true;
}

export interface MarketPlan {
  /** FE6: spam and cancels take the place of the traders. */
  readonly flood?: boolean;
  /** Transactions of all traders together per simulated second; half of them sealed where the chain seals. */
  readonly perSecond: number;
  /** The version of the markets at genesis. Left out: the newest. */
  readonly version?: number;
  /** When an operator submits the plan that upgrades version 1. */
  readonly upgradeAtMs?: number;
  /** How many of the strategies that game the markets are played, chosen by the seed. */
  readonly strategies?: number;
}

/** plain and aggressive are the shipped strategies. lateBids: bids after the cut-off. unheldTails: unencrypted parts of transactions that
 *  nobody else has. overbidding: bids beyond the bond, singly or in sum. wrongTails: the root of another unencrypted part. brokenBundles:
 *  bundles that fail their check. rubbishBundles: valid encryptions of something that is not a bundle. badGroups: malformed or badly signed
 *  transactions. twoFaced: several bids with one sequence number. foreignBids: bids for another height, parent, chain or account, or
 *  without a valid signature. emptyPromises: a share of revenue that never arrives. splitGroups: single transactions taken out of
 *  searchers' groups. */
export const BUILDER_STRATEGIES = [
  "plain",
  "aggressive",
  "lateBids",
  "unheldTails",
  "overbidding",
  "wrongTails",
  "brokenBundles",
  "rubbishBundles",
  "badGroups",
  "twoFaced",
  "foreignBids",
  "emptyPromises",
  "splitGroups",
] as const;
export type BuilderStrategyName = (typeof BUILDER_STRATEGIES)[number];

/** valid: bundles that execute. failing: ordered and charged, but FAILED or without effect, with a specific code. refused: transactions
 *  that every validator must reject. copied: copies of others' bytes or ciphertexts. */
export const SEALED_KINDS = ["valid", "failing", "refused", "copied"] as const;
export type SealedKind = (typeof SEALED_KINDS)[number];

export interface Workload {
  /** Clients, each with accounts of its own. 0: no transactions. */
  readonly clients: number;
  /** Transactions per simulated second, all clients together. */
  readonly perSecond: number;
  /** A different rate for a limited time. */
  readonly burst?: { readonly atMs: number; readonly forMs: number; readonly perSecond: number };
  /** CW6: a hostile client with so many accounts, which offers so many transactions per second while its nonce windows have room. */
  readonly squatter?: { readonly accounts: number; readonly perSecond: number };
  /** CF11: so many clients of the SDK write and read a register. Only real processes run them. */
  readonly consistency?: { readonly clients: number };
  /** CF21: clients of `runScenario` send transactions that the harness does not see submitted. No file can say so. */
  readonly hasOutsideClients?: true;
  /** Simulated validators run the node's admission control, as real ones always do. A squatter implies it. */
  readonly admissionControl?: boolean;
  /** With the null application: each arrival is one request of so many payloads of this size. Otherwise it is one small payload. */
  readonly request?: { readonly count: number; readonly bytes: number };
  /** Relative shares of what clients send; see chaos/workload. */
  readonly mix: Readonly<Record<WorkloadKind, number>>;
}

/** transfer: plain. linked: chains that succeed or fail together. pend: pending transfers, posted, voided or left to expire. invalid:
 *  fails with a specific result code. duplicate: the same bytes again, to any validator. replay: an old nonce or a final transaction
 *  again. lie: malformed or badly signed bytes. promised: one balance spent several times. dear: a high-fee transaction. */
export const WORKLOAD_KINDS = ["transfer", "linked", "pend", "invalid", "duplicate", "replay", "lie", "promised", "dear"] as const;
export type WorkloadKind = (typeof WORKLOAD_KINDS)[number];

export interface Phases {
  /** Faults begin only within this time, from 0. */
  readonly faultsMs: number;
  /** Then a core with a quorum heals, while everybody else stays as bad as before: it must gain `coreHeights` final heights. */
  readonly coreHeights: number;
  /** Limit on the views that the core may need for this, and afterwards the whole cluster. */
  readonly viewsMax: number;
  /** Then all faults heal. Within this time all honest validators must agree, and every submission must have an outcome. */
  readonly settleMsMax: number;
}
