/** The remote signer (SPEC.md): takes the nodes' messages, and returns what to record and what to send. Pure: its driver owns the
 *  connections (RS7), the files (RS5, RS15) and the clock. RS3: whatever depends on the record is marked to wait for the sync. */

import { assert, unreachable } from "../../types/assert.ts";
import {
  type FromSigner,
  type Grant,
  type HandoverOutcome,
  isBallotRequest,
  SIGNER_SOLE_LEASE_MS,
  type SignerStatus,
  type SignRequest,
  type ToSigner,
} from "../../types/signer/messages.ts";
import { namesBlock } from "../../types/votes/skip.ts";
import { VotedBlocks } from "./blocks.ts";
import { positionAfter, proofsOf } from "./chain.ts";
import type {
  SignerChange,
  SignerEffect,
  SignerInput,
  SignerMachine,
  SignerOptions,
  SignerState,
  SignerStep,
  VotedBlock,
} from "./interface.ts";
import { beginHandover, endLease, grantLease, isLeaseOver, type Lease, type LinkedNode } from "./lease.ts";
import { answerRequest, refused } from "./requests.ts";
import { applyChange, epochOf } from "./state.ts";

export const createSignerMachine = (options: SignerOptions): SignerMachine => new Signer(options);

class Signer implements SignerMachine {
  readonly #options: SignerOptions;
  readonly #lease: Lease;
  /** For each node, the highest number of a connection that it has used. */
  readonly #newest: number[];
  readonly #blocks: VotedBlocks;
  #state: SignerState;
  #block: VotedBlock | undefined;
  #change: SignerChange | undefined;
  #effects: SignerEffect[] = [];

  constructor(options: SignerOptions) {
    const { nodes } = options;
    const leaseMs = nodes.length === 1 ? Math.max(options.leaseMs, SIGNER_SOLE_LEASE_MS) : options.leaseMs;
    this.#options = options;
    this.#state = options.state;
    this.#blocks = new VotedBlocks(options.blocks);
    this.#newest = nodes.map(() => -1);
    this.#lease = { leaseMs, nodes: nodes.map(() => undefined), holder: undefined, lastNumber: 0, pausedUntilMs: 0, handover: undefined };
  }

  step(input: SignerInput, nowMs: number): SignerStep {
    this.#block = undefined;
    this.#change = undefined;
    this.#effects = [];
    if (input.type === "message") this.#onMessage(input, nowMs);
    if (input.type === "closed") this.#unlink(this.#lease.nodes.find((node) => node?.connection === input.connection));
    const executedHeight = Math.min(...this.#lease.nodes.map((node) => node?.latest?.report.finalHeight ?? 0));
    const droppedBlocks = this.#blocks.prune(this.#state.position, executedHeight);
    this.#advanceLease(nowMs);
    return { block: this.#block, change: this.#change, droppedBlocks, effects: this.#effects };
  }

  #onMessage({ connection, node: index, message }: Extract<SignerInput, { type: "message" }>, nowMs: number): void {
    assert(index < this.#newest.length, "RS7: the driver admits only the configured nodes");
    if (message.type === "handover") {
      this.#onHandover({ node: index, connection, nowMs });
      return;
    }
    const node = this.#link({ index, connection });
    if (node === undefined) this.#effects.push({ type: "close", connection });
    else this.#onNodeMessage(node, message, nowMs);
  }

  #onNodeMessage(node: LinkedNode, message: Exclude<ToSigner, { type: "handover" }>, nowMs: number): void {
    const { connection } = node;
    const { holder } = this.#lease;
    const { position } = this.#state;
    const hasLease = "lease" in message && holder?.node === node && holder.lease === message.lease;
    switch (message.type) {
      case "report": {
        node.latest = { report: message.report, atMs: nowMs };
        const status = this.#statusFor(node);
        this.#effects.push({ type: "send", connection, message: { type: "status", id: message.id, status }, awaitsSync: false });
        break;
      }
      case "sign": {
        const { result, change } = hasLease ? answerRequest(message.request, this.#state, this.#options) : refused("noLease");
        if (change !== undefined) this.#record(change);
        if (result.ok) this.#storeBlockOf(message.request, message.lease);
        // A repetition waits too: the entry that it repeats may not be synced yet.
        const awaitsSync = isBallotRequest(message.request);
        this.#effects.push({ type: "send", connection, message: { type: "signed", id: message.id, result }, awaitsSync });
        break;
      }
      case "show": {
        const next = holder === undefined || holder.node === node ? positionAfter(position, message.proof, this.#options) : undefined;
        if (next !== undefined) this.#record({ type: "position", position: next });
        break;
      }
      case "stop":
        // RS18: only the signer knows that a record was lost, and such a stop cannot be dismissed.
        if (message.stop.kind === "store") break;
        if (hasLease && position.stop === undefined) this.#record({ type: "position", position: { ...position, stop: message.stop } });
        break;
      case "release":
        if (hasLease) endLease(this.#lease);
        break;
      case "fetch": {
        const { lease, blockHash } = message;
        const block = hasLease ? this.#blocks.bytesOf(blockHash) : undefined;
        this.#sendSynced(connection, { type: "fetched", lease, blockHash, ...(block && { block }) });
        break;
      }
      default:
        unreachable(message);
    }
  }

  /** RS19: a repetition may bring the block of a vote that was recorded without it. */
  #storeBlockOf(request: SignRequest, lease: number): void {
    if (request.kind !== "vote" || request.block === undefined || request.ballot.kind === "commit" || !namesBlock(request.ballot)) return;
    const { kind: _, ...name } = request.ballot;
    const block = { ...name, bytes: request.block };
    if (this.#blocks.add(block, this.#state.position, lease)) this.#block = block;
  }

  /** RS7: a node's newer connection replaces its older one. Undefined for a connection that was replaced or has closed. */
  #link({ index, connection }: Omit<LinkedNode, "latest">): LinkedNode | undefined {
    const present = this.#lease.nodes[index];
    if (present?.connection === connection) return present;
    if (connection <= (this.#newest[index] ?? -1)) return undefined;
    if (present !== undefined) this.#effects.push({ type: "close", connection: present.connection });
    this.#unlink(present);
    this.#newest[index] = connection;
    this.#lease.nodes[index] = { index, connection, latest: undefined };
    return this.#lease.nodes[index];
  }

  #unlink(node: LinkedNode | undefined): void {
    if (node === undefined) return;
    if (this.#lease.holder?.node === node) endLease(this.#lease);
    this.#lease.nodes[node.index] = undefined;
  }

  #onHandover(asked: Parameters<typeof beginHandover>[1]): void {
    const earlier = this.#lease.handover;
    const holder = beginHandover(this.#lease, asked);
    if (typeof holder === "string") {
      this.#sendSynced(asked.connection, { type: "handedOver", outcome: holder });
      return;
    }
    if (earlier !== undefined) this.#sendSynced(earlier.connection, { type: "handedOver", outcome: "timedOut" });
    this.#sendSynced(holder.node.connection, { type: "releaseAsked", lease: holder.lease });
  }

  #advanceLease(nowMs: number): void {
    const lease = this.#lease;
    if (lease.holder !== undefined && isLeaseOver(lease, lease.holder, nowMs)) {
      this.#sendSynced(lease.holder.node.connection, { type: "revoked", lease: lease.holder.lease });
      endLease(lease);
    }
    const granted = lease.holder === undefined ? grantLease(lease, { epoch: epochOf(this.#state), nowMs }) : undefined;
    if (granted !== undefined) this.#sendSynced(granted.node.connection, { type: "granted", grant: this.#grantOf(granted.lease) });
    const { handover } = lease;
    if (handover === undefined) return;
    const outcome: HandoverOutcome = lease.holder?.node.index === handover.to ? "done" : "timedOut";
    if (outcome === "timedOut" && nowMs < handover.untilMs) return;
    this.#sendSynced(handover.connection, { type: "handedOver", outcome });
    lease.handover = undefined;
  }

  #grantOf(lease: number): Grant {
    const { position, records } = this.#state;
    const { store, floor, resumedAbove, stop } = position;
    const held = { records, proofs: proofsOf(position), blocks: this.#blocks.names };
    return { lease, store, epoch: epochOf(this.#state), floor, resumedAbove, stop, ...held };
  }

  #statusFor({ index }: LinkedNode): SignerStatus {
    const { nodes } = this.#options;
    const { store, stop } = this.#state.position;
    const { holder, leaseMs } = this.#lease;
    const names = { you: nodes[index] ?? "", holder: holder && nodes[holder.node.index] };
    return { store, epoch: epochOf(this.#state), stop, ...names, nodeCount: nodes.length, leaseMs };
  }

  #record(change: SignerChange): void {
    assert(this.#change === undefined, "a step makes one change at most");
    this.#change = change;
    this.#state = applyChange(this.#state, change);
  }

  /** RS12: a grant lacks no entry of an earlier request, and no message about a lease overtakes its grant. */
  #sendSynced(connection: number, message: FromSigner): void {
    this.#effects.push({ type: "send", connection, message, awaitsSync: true });
  }
}
