/** One remote signer in simulated time: the shipped machine, with a disk whose syncs take time (RS3) and ordered connections to its nodes.
 *  Every vote and proposal that it releases becomes a trace event, whether or not a node sends it on. */

import { holdsVotePayload } from "../../chaos/checks/recorded_first.ts";
import type { SignedPayload, SignerEvent } from "../../chaos/trace/signer_events.ts";
import { createStream, type Stream } from "../../chaos/trace/streams.ts";
import { hashHeader } from "../../crypto/hashes.ts";
import { finalViewOf } from "../../engine/signer/blocks.ts";
import type { SignerEffect, SignerInput, SignerMachine, SignerState, SignerStep, VotedBlock } from "../../engine/signer/interface.ts";
import { createSignerMachine } from "../../engine/signer/signer.ts";
import { applyChange, newSignerState } from "../../engine/signer/state.ts";
import { decodeBlockInPlace } from "../../types/blocks/block_parts.ts";
import { type BallotRequest, type FromSigner, isBallotRequest, SIGNER_LEASE_MS, type ToSigner } from "../../types/signer/messages.ts";
import { emptyDisk } from "../cluster/assembly.ts";
import type { Host } from "../cluster/host.ts";
import { createHostileNode, FIRST_HOSTILE_ID, type HostileNode } from "./hostile_node.ts";
import { canSkipFastVoteOf } from "./invented_requests.ts";

const TICK_US = 50_000;
const DELAY_US: readonly [number, number] = [50, 1_000];

/** A node's end of a connection. */
export interface SignerLink {
  send(message: ToSigner): void;
  close(): void;
}

interface Connection {
  readonly id: number;
  readonly node: number;
  readonly receive: (message: FromSigner | "closed") => void;
  readonly ballots: Map<number, { readonly lease: number; readonly request: BallotRequest }>;
  /** When the last message arrives, in each direction. */
  readonly dueUs: { signer: number; node: number };
  /** A message was lost, so nothing more gets through. */
  isDead: boolean;
}

interface Write {
  readonly steps: SignerStep[];
  readonly effects: SignerEffect[];
}

export class SimulatedSigner {
  /** Nodes that do not reach it. */
  readonly cutOff = new Set<number>();
  /** It dies in its next write of a safety record, before or after the sync. */
  diesAt: "before" | "after" | undefined;
  isHolderHostile = false;
  /** For tests: its grants list no blocks, as if they had not fitted its bounds. */
  hidesBlocks = false;
  onGrant: ((node: number) => void) | undefined;
  /** EF2: what faults have done to it. */
  readonly counts = { deaths: 0, conflicts: 0, invented: 0, handovers: 0 };
  readonly #host: Host;
  readonly #validator: number;
  readonly #nodes: readonly number[];
  readonly #stream: Stream;
  readonly #hostile: HostileNode;
  readonly #connections = new Map<number, Connection>();
  #disk: SignerState;
  readonly #blocks: VotedBlock[] = [];
  #machine: SignerMachine | undefined;
  #next: Write = { steps: [], effects: [] };
  #isSyncing = false;
  #lastConnection = 0;

  constructor(host: Host, { validator, nodes }: { readonly validator: number; readonly nodes: readonly number[] }) {
    const { fixture } = host;
    this.#host = host;
    this.#validator = validator;
    this.#nodes = nodes;
    this.#stream = createStream(fixture.scenario.seed, `signer/${validator}`);
    this.#hostile = createHostileNode(this.#stream);
    this.#disk = newSignerState({ genesis: fixture.validators, store: emptyDisk(fixture, validator).storeId, isStopped: false });
    this.start();
    this.#tick();
  }

  start(): void {
    const { chainId, validators, bls, ed25519, checked, storeKeys, blsSecretKeys, ed25519SecretKeys } = this.#host.fixture;
    const validator = this.#validator;
    this.diesAt = undefined;
    this.#machine ??= createSignerMachine({
      chainId,
      genesis: validators,
      own: { ed25519PublicKey: storeKeys[validator] as string, blsPublicKey: checked.blsPublicKeys[validator] as Uint8Array },
      signEd25519: (message) => ed25519.sign(ed25519SecretKeys[validator] as Uint8Array, message),
      signBls: (message) => bls.sign(blsSecretKeys[validator] as Uint8Array, message),
      bls,
      nodes: this.#nodes.map(String),
      leaseMs: SIGNER_LEASE_MS,
      requiresProofs: true,
      wallMs: () => this.#host.scheduler.nowUs / 1_000,
      state: this.#disk,
      blocks: this.#blocks,
    });
  }

  /** Undefined while the signer is down or out of reach. */
  connect(node: number, receive: Connection["receive"]): SignerLink | undefined {
    if (this.#machine === undefined || this.cutOff.has(node)) return undefined;
    const id = ++this.#lastConnection;
    const connection: Connection = { id, node, receive, ballots: new Map(), dueUs: { signer: 0, node: 0 }, isDead: false };
    this.#connections.set(id, connection);
    return {
      send: (message) => this.#carry(connection, "signer", () => this.#receive(connection, message)),
      close: () =>
        this.#carry(connection, "signer", () => {
          if (this.#connections.delete(id)) this.#step({ type: "closed", connection: id });
        }),
    };
  }

  /** Whether the node has a connection that works. */
  isReachedBy(node: number): boolean {
    return !this.cutOff.has(node) && [...this.#connections.values()].findLast((each) => each.node === node)?.isDead === false;
  }

  /** The fault `hostile`: the last requests of the holder. */
  takeInventedRequests({ node, lease }: { readonly node: number; readonly lease: number }): void {
    const connection = [...this.#connections.values()].findLast((each) => each.node === node);
    if (connection === undefined) return;
    const { fixture } = this.#host;
    const how = { hasFastVotes: canSkipFastVoteOf(fixture, this.#validator), seed: fixture.scenario.seed };
    const invented = this.#hostile.invent(lease, how);
    this.counts.invented += invented.length;
    for (const message of invented) this.#receive(connection, message);
  }

  #carry(connection: Connection, to: "signer" | "node", deliver: () => void): void {
    const { scheduler } = this.#host;
    connection.isDead ||= this.cutOff.has(connection.node);
    if (connection.isDead) return;
    connection.dueUs[to] = Math.max(connection.dueUs[to] + 1, scheduler.nowUs + this.#stream.between(...DELAY_US));
    scheduler.after(connection.dueUs[to] - scheduler.nowUs, deliver);
  }

  #receive(connection: Connection, message: ToSigner): void {
    if (!this.#connections.has(connection.id)) return;
    if (message.type === "handover") this.counts.handovers++;
    if (message.type === "show") this.#hostile.noteProof(message.proof);
    if (message.type === "sign" && isBallotRequest(message.request))
      connection.ballots.set(message.id, { lease: message.lease, request: message.request });
    this.#step({ type: "message", connection: connection.id, node: this.#nodes.indexOf(connection.node), message });
  }

  #tick(): void {
    this.#host.scheduler.after(TICK_US, () => this.#tick());
    this.#step({ type: "tick" });
  }

  #step(input: SignerInput): void {
    if (this.#machine === undefined) return;
    const step = this.#machine.step(input, this.#host.scheduler.nowUs / 1_000);
    this.#next.steps.push(step);
    for (const effect of step.effects) {
      const granted = effect.type === "send" && effect.message.type === "granted" ? this.#connections.get(effect.connection) : undefined;
      if (granted !== undefined) this.onGrant?.(granted.node);
      if (effect.type === "send" && effect.awaitsSync) this.#next.effects.push(effect);
      else this.#perform(effect);
    }
    this.#sync();
  }

  #sync(): void {
    if (this.#isSyncing) return;
    const { steps, effects } = this.#next;
    this.#next = { steps: [], effects: [] };
    if (steps.every(({ block, change }) => block === undefined && change === undefined)) {
      this.#write(steps);
      for (const effect of effects) this.#perform(effect);
      return;
    }
    const [min, max] = this.#host.fixture.scenario.protocol.syncMs;
    this.#isSyncing = true;
    this.#host.scheduler.after(Math.round((min + this.#stream.real() * (max - min)) * 1_000), () => {
      const diesAt = steps.some(({ change }) => change?.type === "record") ? this.diesAt : undefined;
      this.#isSyncing = false;
      if (diesAt !== "before") this.#write(steps);
      if (diesAt !== undefined) return this.#die();
      for (const effect of effects) this.#perform(effect);
      this.#sync();
    });
  }

  #write(steps: readonly SignerStep[]): void {
    const wasStopped = this.#disk.position.stop !== undefined;
    for (const { block, change, droppedBlocks } of steps) {
      if (block !== undefined) this.#blocks.push(block);
      if (change !== undefined) this.#disk = applyChange(this.#disk, change);
      this.#blocks.splice(0, droppedBlocks);
    }
    if (!wasStopped && this.#disk.position.stop !== undefined) this.#emit(this.#validator, { type: "stopped" });
  }

  #die(): void {
    this.counts.deaths++;
    this.#machine = undefined;
    this.#next = { steps: [], effects: [] };
    this.#emit(this.#validator, { type: "died" });
    for (const id of [...this.#connections.keys()]) this.#perform({ type: "close", connection: id });
  }

  #perform(effect: SignerEffect): void {
    const connection = this.#connections.get(effect.connection);
    if (connection === undefined) return;
    if (effect.type === "close") this.#connections.delete(connection.id);
    const message = effect.type === "close" ? "closed" : effect.message;
    if (message !== "closed" && message.type === "signed") this.#noteAnswer(connection, message);
    const isHidden = this.hidesBlocks && message !== "closed" && message.type === "granted";
    const sent = isHidden ? { ...message, grant: { ...message.grant, blocks: [] } } : message;
    this.#carry(connection, "node", () => connection.receive(sent));
  }

  #noteAnswer(connection: Connection, { id, result }: Extract<FromSigner, { type: "signed" }>): void {
    const asked = connection.ballots.get(id);
    if (asked === undefined) return;
    connection.ballots.delete(id);
    const payload = payloadOf(asked.request);
    const isHostile = id >= FIRST_HOSTILE_ID;
    const onDisk = { isRecorded: this.#isRecorded(payload), hasBlock: this.#hasBlock(payload) };
    if (result.ok) this.#emit(connection.node, { type: "released", payload, ...onDisk, isHostile });
    else if (!isHostile) this.#emit(connection.node, { type: "refused", payload, refusal: result.refusal });
    if (!result.ok || isHostile) return;
    this.#hostile.noteSigned(asked.request);
    if (!this.isHolderHostile) return;
    const conflicts = this.#hostile.attack(asked.lease);
    this.counts.conflicts += conflicts.length;
    for (const message of conflicts) this.#carry(connection, "signer", () => this.#receive(connection, message));
  }

  /** A write that follows in the same sync may close the view for good, and drop its record. */
  #isRecorded(payload: SignedPayload): boolean {
    const { position, records } = this.#disk;
    if (payload.epoch < position.validators.set.epoch || payload.view <= position.floor) return true;
    const record = records.findLast(({ view }) => view === payload.view);
    return payload.kind === "proposal"
      ? record?.proposedHash === payload.blockHash
      : holdsVotePayload(record, { ...payload, kind: payload.kind });
  }

  #hasBlock({ view, blockHash }: SignedPayload): boolean {
    const stored = this.#blocks.findLast((block) => block.blockHash === blockHash);
    const header = stored && decodeBlockInPlace(stored.bytes)?.header;
    return header === undefined ? view <= finalViewOf(this.#disk.position) : hashHeader(header) === blockHash;
  }

  #emit(node: number, what: SignerEvent): void {
    this.#host.emit({ type: "signer", atUs: this.#host.scheduler.nowUs, validator: this.#validator, node, what });
  }
}

function payloadOf(request: BallotRequest): SignedPayload {
  if (request.kind === "vote") return request.ballot;
  const { epoch, view, height } = request.header;
  return { kind: "proposal", epoch, view, height, blockHash: hashHeader(request.header) };
}
