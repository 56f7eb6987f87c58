/** What a simulated validator needs of the cluster around it. */

import type { Durable } from "../../engine/replica/interface.ts";
import type { ValidatorIndex } from "../../types/ids.ts";
import type { PeerKey, Sender } from "../../types/sender.ts";
import type { TraceEvent, WireMessage } from "../trace/events.ts";
import type { Fixture } from "./fixture.ts";
import type { Hooks } from "./hooks.ts";
import type { Scheduler } from "./scheduler.ts";
import type { TransactionChecker } from "./transaction_checker.ts";

export interface Host {
  readonly fixture: Fixture;
  readonly scheduler: Scheduler;
  readonly transactions: TransactionChecker;
  readonly hooks: Hooks;
  emit(event: TraceEvent): void;
  /** Sends one message; the network decides on its delivery. */
  transmit(from: number, to: number, message: WireMessage, extraDelayUs: number): void;
  /** Called just before and after a write is synced. A fault may stop the validator here. */
  onSave(validator: number, durable: Durable, edge: "before" | "after"): void;
  peerOf(validator: number): PeerKey;
  validatorOf(peer: PeerKey): number | undefined;
  /** The sender of a message, as `receiver` identifies it. */
  senderOf(from: number, receiver: number): Exclude<Sender, { readonly type: "self" }>;
  /** Validators that run and that this one has a link with, in order. */
  linked(validator: number): readonly ValidatorIndex[];
}
