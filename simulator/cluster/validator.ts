/** One simulated validator: the shipped replica under the driver's contract (node/driver/driver.ts), in simulated time. A turn steps its
 *  inputs in order, persists their results in one write that takes time, and only then performs their effects (R9, SIM3). A fault may
 *  stop it between any two of these points. It has no double-sign guard like node/driver/signer.ts: it signs whatever the replica
 *  decides. */

import type { ByzantineMachine } from "../../chaos/byzantine/byzantine_validator.ts";
import { kindOf } from "../../chaos/network/wire.ts";
import { validatorOfNode } from "../../chaos/scenario/signer_plan.ts";
import type { WireMessage } from "../../chaos/trace/events.ts";
import type { Durable, Replica, ReplicaEffect, ReplicaInput, ReplicaTimer } from "../../engine/replica/interface.ts";
import type { Keygen } from "../../engine/sealing/keygen/interface.ts";
import { FEEDBACK_ROUNDS_MAX } from "../../node/driver/driver.ts";
import { DELAY_MS_MAX, DurableBatch } from "../../node/driver/durable_batch.ts";
import type { InputQueue, QueuedInput } from "../../node/driver/input_queue.ts";
import { createLatestMessages } from "../../node/driver/latest_messages.ts";
import type { Application } from "../../types/application.ts";
import { assert } from "../../types/assert.ts";
import { ValidatorIndex } from "../../types/ids.ts";
import type { PeerStatus } from "../../types/sync/sync.ts";
import { acceptMessage } from "./accept_message.ts";
import { assemble, emptyDisk } from "./assembly.ts";
import type { SimulatedDisk } from "./disk.ts";
import { createDiskConditions, type DiskChange, type DiskConditions } from "./disk_conditions.ts";
import { FailedRead, unlessReadFails } from "./disk_errors.ts";
import { createEffects, type Effects, isForBuilders } from "./effects.ts";
import type { Host } from "./host.ts";
import { createKeyUpdates } from "./key_updates.ts";
import { LedgerStall, ledgerThreadOf } from "./ledger_thread.ts";
import { returnLentBytes } from "./lent_bytes.ts";
import { createLocalClock, type LocalClock } from "./local_clock.ts";
import { verifyLaterOf } from "./proof_verifiers.ts";
import { createRequests, createResponses, type Requests } from "./requests.ts";
import { reportSaved } from "./saved_events.ts";
import type { SimulatedValidator, ValidatorOptions, ValidatorState } from "./simulated_validator.ts";
import { storeSnapshot } from "./snapshots.ts";
import { createTimerTickets } from "./timer_tickets.ts";
import { createWatchedQueue } from "./watched_queue.ts";

export const createSimulatedValidator = (options: ValidatorOptions): SimulatedValidator => new Validator(options);

class Validator implements SimulatedValidator {
  readonly index: ValidatorIndex;
  readonly clock: LocalClock;
  state: ValidatorState = "down";
  life = 0;
  wrongBlocks = 0;
  isSigning: boolean;
  replica: Replica | undefined;
  application: Application | undefined;
  keygen: Keygen | undefined;
  answer: SimulatedValidator["answer"];
  disk: SimulatedDisk;
  readonly diskConditions: DiskConditions;
  readonly ledgerStall = new LedgerStall();
  writeSinceUs: number | undefined;
  readonly #options: ValidatorOptions;
  readonly #host: Host;
  readonly #byzantine: ByzantineMachine | undefined;
  readonly #requests: Requests;
  #queue: InputQueue;
  #timers = createTimerTickets();
  #latest = createLatestMessages();
  #effects: Effects | undefined;
  #feedback: ReplicaInput[] = [];
  readonly #batch = new DurableBatch();
  /** Cached, since only a step changes it. */
  #status: Replica["status"] | undefined;
  /** What became due while the process was frozen. */
  #onResume: (() => void)[] = [];
  readonly #reportKey = createKeyUpdates();

  constructor(options: ValidatorOptions) {
    const { host } = options;
    this.#options = options;
    this.isSigning = options.onBuildable === undefined;
    this.#host = host;
    this.index = ValidatorIndex.of(options.index);
    this.clock = createLocalClock(() => host.scheduler.nowUs);
    this.#queue = createWatchedQueue(options);
    this.disk = emptyDisk(host.fixture, options.index);
    this.diskConditions = createDiskConditions(host.fixture.scenario, options.index);
    this.#byzantine = options.byzantineValidator({ status: () => this.machineStatus, secretShare: () => this.keygen?.secretShare });
    this.#requests = createRequests({
      self: options.index,
      host,
      input: (input) => this.input(input),
      whenRunning: (act) => this.#whenRunning(act),
    });
  }

  get inputQueueLength(): number {
    return this.#queue.length;
  }

  get machineStatus(): Replica["status"] {
    this.#status ??= this.#running().status;
    return this.#status;
  }

  get status(): PeerStatus {
    const { epoch, view, provenHeight, provenHash } = this.machineStatus;
    return { epoch, view, finalHeight: provenHeight, finalHash: provenHash, oldestHeight: this.disk.store.oldestHeight };
  }

  start(): void {
    if (this.state === "down") this.#guard(() => this.#start());
  }

  #start(): void {
    const { isSigning, index: validator } = this;
    const { nowUs: atUs } = this.#host.scheduler;
    const self = isSigning ? (validatorOfNode(this.#host.fixture.scenario, validator) as ValidatorIndex) : undefined;
    this.#byzantine?.started();
    const cheat = this.#byzantine?.keygenCheat();
    const verifyLater = verifyLaterOf(this, this.#host.scheduler);
    const connectLedger = ledgerThreadOf(this, this.#host, this.#after);
    const config = this.#options.config();
    const assembly = assemble({ fixture: this.#host.fixture, disk: this.disk, self, config, cheat, verifyLater, connectLedger });
    if (!assembly.ok) {
      this.state = "refused";
      return this.#host.emit({ type: "refusedStart", atUs, validator, reason: assembly.reason });
    }
    const { replica, restoredHeight, rewritten } = assembly;
    this.keygen = assembly.keygen;
    this.application = assembly.application;
    if (rewritten !== undefined) reportSaved(this.#host, this.index, rewritten);
    this.#connect(replica);
    this.state = "up";
    this.life++;
    const from = restoredHeight === undefined ? {} : { restoredHeight };
    this.#host.emit({ type: "started", atUs, validator, life: this.life, finalHeight: replica.status.executedHeight, isSigning, ...from });
    this.#queue.pushFirst([{ type: "start" }]);
    this.#pump();
  }

  stop({ why, unsynced }: Parameters<SimulatedValidator["stop"]>[0]): void {
    if (this.state !== "up" && this.state !== "paused") return;
    this.state = "down";
    const remains = this.#guard(() => this.disk.crash(unsynced));
    if (remains === undefined) return;
    if (remains.kept !== undefined) reportSaved(this.#host, this.index, remains.kept);
    this.#forget();
    this.#host.emit({ type: "stopped", atUs: this.#host.scheduler.nowUs, validator: this.index, why, lostWrites: remains.lostWrites });
  }

  pause(): void {
    if (this.state === "up") this.state = "paused";
  }

  resume(): void {
    if (this.state !== "paused") return;
    this.state = "up";
    const due = this.#onResume;
    this.#onResume = [];
    this.#guard(() => {
      for (const act of due) act();
    });
    this.#pump();
  }

  wipe(): void {
    this.disk = emptyDisk(this.#host.fixture, this.index);
    this.isSigning = false;
  }

  setDisk(change: DiskChange): void {
    this.diskConditions.set(change);
  }

  receive(message: WireMessage, from: number): void {
    if (this.state !== "up" && this.state !== "paused") return;
    const seen = this.#byzantine === undefined ? [message] : this.#byzantine.incoming(message, ValidatorIndex.of(from));
    this.#guard(() => {
      for (const each of seen) this.#accept(each, from);
    });
    this.#pump();
  }

  submit(bytes: Uint8Array | readonly Uint8Array[], client: number): void {
    this.#guard(() => this.#effects?.fromClient(bytes instanceof Uint8Array ? [bytes] : bytes, client));
    this.#pump();
  }

  greet(peer: number): void {
    this.#whenRunning(() => {
      const link = this.#host.linkOf(peer);
      if (link !== undefined) this.input({ type: "signaturesRequest", by: ValidatorIndex.of(link) });
      for (const message of this.#latest.all()) if (link !== undefined || isForBuilders(message)) this.#send(peer, message);
      this.reportStatus(peer);
    });
  }

  reportStatus(peer: number): void {
    this.#send(peer, { type: "status", status: this.status });
  }

  notePeerGone(peer: number): void {
    this.input({ type: "peerGone", peer: this.#host.peerOf(peer) });
  }

  /** Wires a replica to its disk, network and clients. */
  #connect(replica: Replica): void {
    const store = this.diskConditions.errors.around(this.disk.store);
    this.replica = replica;
    this.answer = unlessReadFails(createResponses(this.#host, { store, replica, currentStatus: () => this.status }));
    this.#effects = createEffects({
      index: this.index,
      host: this.#host,
      byzantineValidator: this.#byzantine,
      latest: this.#latest,
      requests: this.#requests,
      replica,
      application: this.application,
      store,
      secretShare: () => this.keygen?.secretShare,
      saveSnapshot: (snapshot) => storeSnapshot(this.#host, this, snapshot),
      input: (input) => this.#queue.push({ input, ticket: undefined }),
      buildable: (opportunity) => this.#options.onBuildable?.(opportunity),
      send: (to, message) => this.#send(to, message),
      after: this.#after,
    });
  }

  #running(): Replica {
    assert(this.replica !== undefined, "the validator runs");
    return this.replica;
  }

  #forget(): void {
    this.replica = this.#status = undefined;
    this.#effects = undefined;
    this.answer = undefined;
    this.#queue = createWatchedQueue(this.#options);
    this.#timers = createTimerTickets();
    this.#latest = createLatestMessages();
    this.#feedback = [];
    this.writeSinceUs = undefined;
    this.ledgerStall.forget();
    this.#batch.take();
    this.#onResume = [];
    this.#requests.clear();
  }

  input(input: ReplicaInput): void {
    if (this.replica === undefined) return;
    this.#queue.push({ input, ticket: undefined });
    this.#pump();
  }

  #accept(message: WireMessage, from: number): void {
    if (this.#effects === undefined) return;
    acceptMessage(message, {
      from,
      sender: this.#host.senderOf(from, this.index),
      effects: this.#effects,
      requests: this.#requests,
      serve: (request) => this.#whenRunning(() => this.#serve(request, from)),
      input: (input) => this.#queue.push({ input, ticket: undefined }),
    });
  }

  #serve({ requestId, request }: Extract<WireMessage, { type: "request" }>, from: number): void {
    const response = this.answer?.(request);
    if (response !== undefined) this.#send(from, { type: "response", requestId, response });
  }

  #send(to: number, message: WireMessage): void {
    if (this.#byzantine === undefined) return this.#host.transmit(this.index, to, message, 0);
    const { view } = this.machineStatus;
    for (const outgoing of this.#byzantine.outgoing(message, { to: ValidatorIndex.of(to), kind: kindOf(message), view })) {
      this.#host.transmit(this.index, to, outgoing.message, outgoing.delayMs * 1_000, outgoing.onDelivered);
    }
  }

  #whenRunning(act: () => void): void {
    if (this.state === "paused") this.#onResume.push(act);
    else act();
  }

  #pump(): void {
    for (let round = 0; this.state === "up" && this.writeSinceUs === undefined; round++) {
      if (this.#queue.length === 0 && (round > 0 || this.#batch.isEmpty)) return;
      if (round === FEEDBACK_ROUNDS_MAX) return this.#host.scheduler.after(0, () => this.#pump());
      this.#guard(() => this.#turn());
    }
  }

  #turn(): void {
    const { scheduler } = this.#host;
    const inputs = this.#queue.takeAll();
    for (const queued of inputs) {
      this.#step(queued);
      if (this.state !== "up") return;
    }
    if (this.#batch.shouldWait(scheduler.nowUs / 1_000))
      return inputs.length === 0 ? undefined : scheduler.after(DELAY_MS_MAX * 1_000 + 1, () => this.#pump());
    const { durable, effects } = this.#batch.take();
    if (durable === undefined) return this.#perform(effects);
    this.#save(durable, effects);
  }

  #step({ input, ticket }: QueuedInput): void {
    if (ticket !== undefined && !this.#timers.isCurrent(ticket)) return;
    const step = this.#running().step(this.#host.hooks.receive?.(this.index, input) ?? input, this.clock.now());
    this.#status = undefined;
    this.#reportKey(this, this.#host);
    this.#effects?.remote?.afterStep(input, step.effects);
    for (const effect of step.effects) {
      if (effect.type === "setTimer" || effect.type === "cancelTimer") this.#timers.invalidate(effect.timer);
    }
    const ready = this.#batch.add(step);
    if (this.#batch.isEmpty) this.#perform(ready);
  }

  #save(durable: Durable, effects: readonly ReplicaEffect[]): void {
    const { life } = this;
    this.writeSinceUs = this.#host.scheduler.nowUs;
    this.#host.onSave(this.index, durable, "before");
    if (this.life !== life || this.replica === undefined) return;
    const written = this.#byzantine === undefined ? durable : this.#byzantine.persisted(durable);
    if (written !== undefined) this.disk.begin(written);
    this.#host.scheduler.after(this.diskConditions.nextWriteUs(), () => {
      if (this.life !== life || this.replica === undefined) return;
      this.#whenRunning(() => this.#saved(written, durable, effects));
    });
  }

  #saved(written: Durable | undefined, durable: Durable, effects: readonly ReplicaEffect[]): void {
    const { life } = this;
    if (this.diskConditions.refusesWrite()) return this.stop({ why: "diskFull", unsynced: "lost" });
    const unsynced = this.diskConditions.errors.failSync();
    if (unsynced !== undefined) return this.stop({ why: "diskError", unsynced });
    returnLentBytes(durable, this.#running());
    if (written !== undefined) {
      const isSaved = this.#guard(() => {
        this.disk.commit();
        return true;
      });
      if (isSaved !== true) return;
      reportSaved(this.#host, this.index, written);
    }
    this.writeSinceUs = undefined;
    this.#host.onSave(this.index, durable, "after");
    if (this.life !== life || this.replica === undefined) return;
    this.#whenRunning(() => {
      this.#guard(() => this.#perform(effects));
      this.#pump();
    });
  }

  #perform(effects: readonly ReplicaEffect[]): void {
    for (const effect of effects) {
      if (this.state !== "up" || this.#effects === undefined) return;
      if (this.#host.hooks.intercept?.(this.index, effect) === true) continue;
      if (effect.type === "setTimer") this.#arm(effect.timer, effect.afterMs);
      else if (effect.type !== "cancelTimer") this.#effects.perform(effect, (signed) => this.#feedback.push(signed));
      if (effect.type === "enteredView") this.#byzantine?.viewEntered(effect.view);
    }
    if (this.#feedback.length === 0) return;
    this.#queue.pushFirst(this.#feedback);
    this.#feedback = [];
  }

  #arm(timer: ReplicaTimer, afterMs: number): void {
    const ticket = this.#timers.ticketOf(timer);
    this.#inThisLife(afterMs, () => {
      if (!this.#timers.isCurrent(ticket)) return;
      this.#queue.push({ input: { type: "timer", timer }, ticket });
      this.#pump();
    });
  }

  readonly #after = (ms: number, act: () => void): void =>
    this.#inThisLife(ms, () => {
      this.#whenRunning(() => this.#guard(act));
      this.#pump();
    });

  #inThisLife(afterMs: number, act: () => void): void {
    const { life } = this;
    this.#host.scheduler.after(this.clock.durationUs(Math.max(0, afterMs)), () => {
      if (this.life === life && this.replica !== undefined) act();
    });
  }

  /** Runs product code. An exception is a bug or a store error, and halts the process. */
  #guard<Result>(act: () => Result): Result | undefined {
    try {
      return act();
    } catch (error) {
      if (error instanceof FailedRead) return void this.stop({ why: "diskError", unsynced: "kept" });
      this.state = "halted";
      this.#forget();
      const cause = error instanceof Error ? { error: `${error.name}: ${error.message}`, errorName: error.name } : { error: String(error) };
      this.#host.emit({ type: "halted", atUs: this.#host.scheduler.nowUs, validator: this.index, ...cause });
      return undefined;
    }
  }
}
