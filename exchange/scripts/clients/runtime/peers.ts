/** The network between nodes, in memory, in place of libp2p. Full nodes are connected to the validators, and not to each other. */

import { NetworkError } from "../../../../p2p/errors.ts";
import type { createNetwork } from "../../../../p2p/network.ts";
import { assert } from "../../../../types/assert.ts";
import type { ValidatorIndex } from "../../../../types/ids.ts";
import { decodeMessage, encodeMessage, type Message } from "../../../../types/message.ts";
import { later, programs } from "./clock.ts";

type Network = Awaited<ReturnType<typeof createNetwork>>;
type Options = Parameters<typeof createNetwork>[0];
type Sender = Parameters<Network["penalize"]>[0];

/** What faults do to a node's connections with its peers. */
export interface PeerHost {
  network?: MemoryNetwork | undefined;
  isCut: boolean;
  /** It is cut off for the rest of the run. */
  isStale: boolean;
  /** It receives everything this much later. */
  lagMs: number;
  /** Its peers serve it no blocks until it asks for a snapshot. A run is too short for a real lead, which takes long to execute. */
  needsSnapshot: boolean;
}

const HOP_MS = 10;
const STATUS_MS = 500;

export class MemoryNetwork implements Network {
  readonly self = programs.getStore()?.name as Network["self"];
  readonly addresses = [];
  readonly unreachable = [];
  readonly validatorSeenMs = 0;
  readonly #program = programs.getStore();
  readonly #host: PeerHost;
  readonly #validator: ValidatorIndex | undefined;
  readonly #handlers: Options["handlers"];
  readonly #connected = new Map<MemoryNetwork, Network["peers"][number]["status"]>();
  readonly #timer: ReturnType<typeof setInterval>;
  #dueMs = 0;

  constructor(host: PeerHost, all: readonly PeerHost[], { self, handlers }: Options) {
    this.#host = host;
    this.#validator = self;
    this.#handlers = handlers;
    this.#timer = setInterval(() => this.#connect(all), STATUS_MS);
    host.network = this;
  }

  get peers(): Network["peers"] {
    const unmeasured = { builder: undefined, addresses: [], score: 0, roundTripMs: undefined, clockAheadMs: undefined, queuedBytes: 0 };
    return [...this.#connected].map(([other, status]) => {
      return { ...unmeasured, peer: other.self, validator: other.#validator, isLinked: this.#isLinked(other), status };
    });
  }

  broadcast(message: Message): void {
    const isPublic = this.#validator !== undefined && ["proposal", "certificate"].includes(message.type);
    this.#sendTo((other) => this.#isLinked(other) || (isPublic && other.#handlers.wantsGossip()), message);
  }

  send(validator: ValidatorIndex, message: Message): void {
    this.#sendTo((other) => this.#isLinked(other) && other.#validator === validator, message);
  }

  publishTransactions(transactions: readonly Uint8Array[]): void {
    if (transactions.length > 0) this.#sendTo(() => true, { type: "transactions", transactions: [...transactions] });
  }

  request(...[peer, request, { deadlineMs }]: Parameters<Network["request"]>): ReturnType<Network["request"]> {
    return new Promise((resolve, reject) => {
      const fail = (code: "gone" | "deadline" | "refused"): void => reject(new NetworkError({ code, detail: code, cause: undefined }));
      const other = [...this.#connected.keys()].find(({ self }) => self === peer);
      if (other === undefined) return fail("gone");
      setTimeout(fail, deadlineMs, "deadline");
      const respond = (response: Awaited<ReturnType<Network["request"]>>): void => this.#deliver(this, () => resolve(response));
      if (request.type === "parts") this.#host.needsSnapshot = false;
      if (request.type === "blocks" && this.#host.needsSnapshot) return respond({ type: "blocks", blocks: [], openings: [] });
      this.#deliver(other, () => other.#handlers.onRequest(this.#senderFor(other), request).then(respond, () => fail("refused")));
    });
  }

  exchange(): Promise<Uint8Array> {
    return Promise.reject(new NetworkError({ code: "refused", detail: "no module of this chain has a protocol", cause: undefined }));
  }

  /** All nodes are honest, and the validators never change. */
  readonly penalize = (): void => undefined;
  readonly renumber = (): void => undefined;

  stop(): Promise<void> {
    clearInterval(this.#timer);
    if (this.#host.network === this) this.#host.network = undefined;
    return Promise.resolve();
  }

  get #isUp(): boolean {
    return this.#host.network === this && !this.#host.isCut && !this.#host.isStale;
  }

  #isLinked(other: MemoryNetwork): boolean {
    return this.#validator !== undefined && other.#validator !== undefined;
  }

  #senderFor(other: MemoryNetwork): Sender {
    const [validator, peer] = [this.#validator, this.self];
    return validator !== undefined && this.#isLinked(other) ? { type: "validator", validator, peer } : { type: "relay", peer };
  }

  #deliver(to: MemoryNetwork, act: () => unknown): void {
    to.#dueMs = Math.max(to.#dueMs, performance.now() + HOP_MS + to.#host.lagMs);
    if (this.#isUp) later(to.#program, to.#dueMs - performance.now(), () => to.#isUp && act());
  }

  #sendTo(isWanted: (other: MemoryNetwork) => boolean, message: Message): void {
    const receivers = [...this.#connected.keys()].filter(isWanted);
    if (receivers.length === 0) return;
    const decoded = decodeMessage(encodeMessage(message).slice());
    assert(decoded.ok, "a node's own message decodes");
    const copy = decoded.message;
    for (const to of receivers)
      this.#deliver(to, () =>
        copy.type === "transactions" && !this.#isLinked(to)
          ? to.#handlers.onGossipedTransactions(this.#senderFor(to), copy.transactions)
          : to.#handlers.onMessage(this.#senderFor(to), copy),
      );
  }

  #connect(all: readonly PeerHost[]): void {
    for (const other of this.#connected.keys()) {
      if (this.#isUp && other.#isUp) continue;
      this.#connected.delete(other);
      if (this.#isLinked(other)) this.#handlers.onValidatorLink(other.#validator as ValidatorIndex, false);
      this.#handlers.onPeerGone(other.self);
    }
    for (const { network: other } of all) {
      if (other === undefined || other === this || !this.#isUp || !other.#isUp) continue;
      if ((this.#validator ?? other.#validator) === undefined) continue;
      const isNew = !this.#connected.has(other);
      const status = other.#validator === undefined ? undefined : other.#handlers.currentStatus();
      this.#connected.set(other, status);
      if (isNew && this.#isLinked(other)) this.#handlers.onValidatorLink(other.#validator as ValidatorIndex, true);
      if (status !== undefined) this.#deliver(this, () => this.#handlers.onPeerStatus(other.self, status));
    }
  }
}
