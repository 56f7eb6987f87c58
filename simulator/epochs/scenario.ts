/** A story of changing validator sets: who is there, who asks for what and when, what goes wrong, and how far the chain has to come. */

import type { Durable } from "../../engine/replica/interface.ts";
import type { AccountId } from "../../types/ids.ts";
import type { MemberOperation } from "../../types/members/member_request.ts";
import type { MembersParameters } from "../../types/members/members.ts";
import type { KeygenCheat } from "../byzantine/strategy.ts";
import type { SimulatedCluster } from "../cluster/cluster.ts";
import type { Hooks } from "../cluster/hooks.ts";
import type { World } from "../cluster/world.ts";
import type { Fact } from "../trace/facts.ts";

/** What stories may do beside letting time pass. Members are named by the number of the node whose keys they have. */
export interface Stage {
  readonly cluster: SimulatedCluster;
  readonly hooks: Hooks;
  /** `node` asks for a seat, and all who have one are for it. */
  join(node: number): void;
  leave(node: number): void;
  /** All who have a seat want this one to go. */
  expel(node: number): void;
  /** A request of this member's owner, sent to every node that runs. */
  ask(node: number, operation: MemberOperation): void;
  /** The same, signed and sent nowhere. */
  requestOf(node: number, operation: MemberOperation): Uint8Array;
  onFact(listener: (fact: Fact) => void): void;
  /** What has to be true at the end, in a sentence. */
  expect(what: string, verifyHeldSignatures: () => boolean): void;
  accountOf(node: number): AccountId;
  /** Of its account. */
  nextNonce(node: number): number;
  /** The epoch that the node stands in; undefined while it is down. */
  epochOf(node: number): number | undefined;
  crash(node: number, unsynced?: "kept" | "lost"): void;
  start(node: number): void;
  after(ms: number, act: () => void): void;
  /** Called at the edges of each write. */
  onSave(listener: (node: number, durable: Durable, edge: "before" | "after") => void): void;
}

export interface EpochScenario {
  readonly name: string;
  /** What it is about, in one sentence. */
  readonly about: string;
  readonly seed?: number;
  readonly seats: number;
  /** With those that may get a seat. */
  readonly nodes: number;
  readonly parameters?: Partial<MembersParameters>;
  /** E38. Left out: the chain begins with members. */
  readonly membersFromHeight?: number;
  /** Others may blame these. */
  readonly liars?: readonly number[];
  /** Between two transfers. */
  readonly transferMs?: number;
  /** Snapshots are taken every so many heights. */
  readonly snapshotBlocks?: number;
  /** Whoever is so many heights behind begins with a snapshot of others. Left out: nobody does. */
  readonly joiningLead?: number;
  /** These have to. */
  readonly joiners?: readonly number[];
  /** Left out: the chain takes no sealed transactions. */
  readonly sealing?: ScenarioSealing;
  readonly play: (stage: Stage) => void;
  /** So many nodes never come back. */
  readonly lost?: number;
  /** All others have to get to this epoch, and the chain to go on in it. */
  readonly epochs: number;
  readonly withinMs?: number;
}

export interface ScenarioSealing {
  /** Between two sealed transactions. */
  readonly everyMs?: number;
  /** Pools are lost in this story, so the client sends the same bytes again. Otherwise it sends them once. */
  readonly isResending?: boolean;
  readonly hasBuilder?: boolean;
  /** E19, E44: the story ends with another key than it began with. */
  readonly isKeyReplaced?: boolean;
  /** How this node takes part in key generations; undefined: as it should. `isFirst`: there is no key yet. */
  readonly cheatOf?: (node: number, given: { readonly suite: World["suite"]; readonly isFirst: () => boolean }) => KeygenCheat | undefined;
}
