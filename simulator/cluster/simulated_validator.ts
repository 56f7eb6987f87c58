/** What the cluster and its faults do with one simulated validator. */

import type { Replica, ReplicaInput } from "../../engine/replica/interface.ts";
import type { Keygen } from "../../engine/sealing/keygen/interface.ts";
import type { Application } from "../../types/application.ts";
import type { ValidatorIndex } from "../../types/ids.ts";
import type { PeerStatus, SyncResponse } from "../../types/sync/sync.ts";
import type { SyncRequest } from "../../types/sync/sync_request.ts";
import type { WireMessage } from "../trace/facts.ts";
import type { SimulatedDisk } from "./disk.ts";
import type { LocalClock } from "./local_clock.ts";

export type ValidatorState = "down" | "up" | "paused" | "refused" | "halted";

export interface SimulatedValidator {
  readonly index: ValidatorIndex;
  readonly state: ValidatorState;
  readonly life: number;
  /** False for an observer: a validator whose store was wiped. */
  readonly isSigning: boolean;
  readonly replica: Replica | undefined;
  /** The application of its machine. */
  readonly application: Application | undefined;
  /** Its machine's part in making the sealing key; undefined where the chain seals nothing. */
  readonly keygen: Keygen | undefined;
  /** May be exchanged while it is down. */
  disk: SimulatedDisk;
  readonly clock: LocalClock;
  start(): void;
  stop(options: { readonly why: "crash" | "upgrade" | "diskFull" | "wipe" | "end"; readonly unsynced: "kept" | "lost" | "torn" }): void;
  pause(): void;
  resume(): void;
  /** Replaces the store by an empty one; the next start is an observer's. */
  wipe(): void;
  setDisk(change: { readonly isFull?: boolean; readonly syncMs?: readonly [number, number] }): void;
  receive(message: WireMessage, from: number): void;
  /** Gives its machine an input in its turn. */
  input(input: ReplicaInput): void;
  /** What it tells who catches up; undefined while it is down. */
  readonly answer: ((request: SyncRequest) => SyncResponse) | undefined;
  submit(bytes: Uint8Array, client: number): void;
  /** What a peer misses whose link has just come up. */
  greet(peer: number): void;
  reportStatus(peer: number): void;
  notePeerGone(peer: number): void;
  /** These two only while it runs. */
  readonly machineStatus: Replica["status"];
  readonly status: PeerStatus;
  readonly inputQueueLength: number;
}
