/** The interface through which the cluster and its faults control one simulated validator. */

import type { ByzantineMachine } from "../../chaos/byzantine/byzantine_validator.ts";
import type { TraceEventOf, WireMessage } from "../../chaos/trace/events.ts";
import type { ReplicaConfig } from "../../engine/replica/config.ts";
import type { Replica, ReplicaInput } from "../../engine/replica/interface.ts";
import type { Keygen } from "../../engine/sealing/keygen/interface.ts";
import type { Application } from "../../types/application.ts";
import type { Opportunity } from "../../types/blocks/building.ts";
import type { ValidatorIndex } from "../../types/ids.ts";
import type { PeerStatus, SyncResponse } from "../../types/sync/sync.ts";
import type { SyncRequest } from "../../types/sync/sync_request.ts";
import type { SimulatedDisk } from "./disk.ts";
import type { DiskChange, DiskConditions } from "./disk_conditions.ts";
import type { Host } from "./host.ts";
import type { LedgerStall } from "./ledger_thread.ts";
import type { LocalClock } from "./local_clock.ts";

export type ValidatorState = "down" | "up" | "paused" | "refused" | "halted";

export interface ValidatorOptions {
  readonly index: number;
  readonly host: Host;
  readonly config: () => ReplicaConfig;
  readonly byzantineValidator: (machine: {
    readonly status: () => Replica["status"];
    readonly secretShare: () => Uint8Array | undefined;
  }) => ByzantineMachine | undefined;
  /** Called on a builder's node for each block that it may bid for. Omitted for a validator. */
  readonly onBuildable?: (opportunity: Opportunity) => void;
}

export interface SimulatedValidator {
  readonly index: ValidatorIndex;
  readonly state: ValidatorState;
  readonly life: number;
  /** False for an observer: a validator whose store was wiped. */
  readonly isSigning: boolean;
  readonly replica: Replica | undefined;
  /** The replica's application. */
  readonly application: Application | undefined;
  /** The replica's part in the DKG; undefined on a chain without sealing. */
  readonly keygen: Keygen | undefined;
  /** May be replaced while the validator is down. */
  disk: SimulatedDisk;
  readonly clock: LocalClock;
  /** EF2: the blocks that the fault `wrongResult` has made it execute wrongly. */
  wrongBlocks: number;
  start(): void;
  stop(options: { readonly why: TraceEventOf<"stopped">["why"]; readonly unsynced: "kept" | "lost" | "torn" }): void;
  pause(): void;
  resume(): void;
  /** Replaces the store by an empty one; the next start is an observer's. */
  wipe(): void;
  setDisk(change: DiskChange): void;
  readonly diskConditions: DiskConditions;
  /** When the write in progress began. */
  readonly writeSinceUs: number | undefined;
  readonly ledgerStall: LedgerStall;
  receive(message: WireMessage, from: number): void;
  /** Queues an input for the replica. */
  input(input: ReplicaInput): void;
  /** Serves a sync request; undefined while the validator is down. A failed read gives no response. */
  readonly answer: ((request: SyncRequest) => SyncResponse | undefined) | undefined;
  /** One transaction, or a request of several that fit a batch. */
  submit(bytes: Uint8Array | readonly Uint8Array[], client: number): void;
  /** Sends a newly linked peer the messages that it missed. */
  greet(peer: number): void;
  reportStatus(peer: number): void;
  notePeerGone(peer: number): void;
  /** These two are available only while the validator runs. */
  readonly machineStatus: Replica["status"];
  readonly status: PeerStatus;
  readonly inputQueueLength: number;
}
