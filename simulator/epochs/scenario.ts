/** A scenario with changing validator sets: its nodes, the membership requests and their times, its faults, and how far the chain must
 *  get. */

import type { KeygenCheat } from "../../chaos/byzantine/strategy.ts";
import type { TraceEvent } from "../../chaos/trace/events.ts";
import type { Fixture } from "../../chaos/workload/fixture.ts";
import type { Durable } from "../../engine/replica/interface.ts";
import type { AccountId } from "../../types/ids.ts";
import type { MemberOperation } from "../../types/members/member_request.ts";
import type { MembersParameters } from "../../types/members/members.ts";
import type { SimulatedCluster } from "../cluster/cluster.ts";
import type { Hooks } from "../cluster/hooks.ts";

/** The actions available to a scenario. A member is named by the number of the node whose keys it has. */
export interface Stage {
  readonly cluster: SimulatedCluster;
  readonly hooks: Hooks;
  /** `node` registers as a candidate, and all others vote to admit it. */
  join(node: number): void;
  leave(node: number): void;
  /** All others vote to expel `node`. */
  expel(node: number): void;
  /** A request of this member's owner, sent to every node that runs. */
  ask(node: number, operation: MemberOperation): void;
  /** Signs such a request without sending it. */
  requestOf(node: number, operation: MemberOperation): Uint8Array;
  onEvent(listener: (event: TraceEvent) => void): void;
  /** Registers a condition that must hold at the end; `what` states it in a sentence. */
  expect(what: string, isTrue: () => boolean): void;
  accountOf(node: number): AccountId;
  /** The next nonce of the node's account. */
  nextNonce(node: number): number;
  /** The node's current epoch; undefined while it is down. */
  epochOf(node: number): number | undefined;
  crash(node: number, unsynced?: "kept" | "lost"): void;
  start(node: number): void;
  after(ms: number, act: () => void): void;
  /** Called before and after each write. */
  onSave(listener: (node: number, durable: Durable, edge: "before" | "after") => void): void;
}

export interface EpochScenario {
  readonly name: string;
  /** What it is about, in one sentence. */
  readonly about: string;
  readonly seed?: number;
  readonly seats: number;
  /** All nodes, including those that may become validators later. */
  readonly nodes: number;
  readonly parameters?: Partial<MembersParameters>;
  /** E38: the height from which the chain has members. If omitted, from genesis. */
  readonly membersFromHeight?: number;
  /** E45: the chain begins without members and builders. The scenario submits a plan that activates them. */
  readonly isActivatedByPlan?: boolean;
  /** Nodes that others may report or penalize. */
  readonly liars?: readonly number[];
  /** The interval between transfers. */
  readonly transferMs?: number;
  /** Snapshots are taken every so many heights. */
  readonly snapshotBlocks?: number;
  /** A node that is this many heights behind uses state sync. If omitted, none does. */
  readonly joiningLead?: number;
  /** Nodes that must use state sync. */
  readonly stateSyncNodes?: readonly number[];
  /** Left out: the chain takes no sealed transactions. */
  readonly sealing?: ScenarioSealing;
  readonly play: (stage: Stage) => void;
  /** So many nodes never come back. */
  readonly lost?: number;
  /** All other nodes must reach this epoch, and the chain must continue in it. */
  readonly epochs: number;
  readonly withinMs?: number;
}

export interface ScenarioSealing {
  /** The interval between sealed transactions. */
  readonly everyMs?: number;
  /** The scenario loses mempools, so the client resends the same bytes. By default it sends them once. */
  readonly isResending?: boolean;
  readonly hasBuilder?: boolean;
  /** E19, E44: the scenario ends with another sealing key than it began with. */
  readonly isKeyReplaced?: boolean;
  /** This node's behaviour in each DKG; undefined if it is honest. `isFirst`: there is no key yet. */
  readonly cheatOf?: (
    node: number,
    given: { readonly suite: Fixture["suite"]; readonly isFirst: () => boolean },
  ) => KeygenCheat | undefined;
}
