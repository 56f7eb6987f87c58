/** A node's client of its signer. It dials for ever (RS9), reports (RS12), and gives the lease up when the connection ends, a vote or
 *  proposal is refused, or its reports are not confirmed (RS11). RS8: no other request can crowd out a vote. */

import { CommandFailure } from "../../command/failure.ts";
import { type NoiseKeyPair, noiseKeyPairOf } from "../../crypto/noise.ts";
import { BOUNDARIES_MAX, type BoundaryProof } from "../../types/blocks/boundary.ts";
import { type BlockHash, type ChainId, Epoch } from "../../types/ids.ts";
import {
  type ChainProof,
  type FromSigner,
  type Grant,
  type HandoverOutcome,
  isBallotRequest,
  type NodeReport,
  SIGNER_REPORT_MS,
  type SignerStatus,
  type SignRequest,
  type SignResult,
} from "../../types/signer/messages.ts";
import type { SigningStop } from "../../types/votes/signing_stop.ts";
import type { Logger } from "../operator/logger.ts";
import { HANDSHAKE_MS } from "./channel.ts";
import { dialSigner, type SignerLink } from "./dial.ts";
import { HELLO_ID } from "./wire.ts";

export interface SignerClient {
  /** Never rejects. `noLease` at once without the lease, and for all that waits when it is lost. */
  sign(request: SignRequest): Promise<SignResult>;
  show(proof: ChainProof): void;
  /** RS19: `onFetched` follows, unless the lease ends first. Only for a block that the grant lists. */
  fetch(blockHash: BlockHash): void;
  stop(stop: SigningStop): void;
  /** Ends the lease, and calls `onLost`. */
  release(): void;
  /** `sinceMs` is the time of day, as `Date.now()` gives it. */
  readonly state:
    | { readonly type: "unreachable"; readonly sinceMs: number; readonly reason: string }
    | { readonly type: "standby" | "holder"; readonly status: SignerStatus };
  /** Ends a lease without `onLost`. */
  close(): Promise<void>;
}

export interface SignerAccess {
  readonly chainId: ChainId;
  /** "host:port". */
  readonly address: string;
  /** X25519: the signer's public key, and our secret. */
  readonly signerKey: Uint8Array;
  readonly linkSecret: Uint8Array;
}

export interface SignerClientOptions extends SignerAccess {
  readonly report: () => NodeReport;
  /** The proof of an epoch's end, for a signer that is behind and has no holder (RS4). */
  readonly boundary: (epoch: Epoch) => BoundaryProof | undefined;
  readonly onGranted: (grant: Grant) => void;
  readonly onFetched: (blockHash: BlockHash, bytes: Uint8Array | undefined) => void;
  readonly onLost: (reason: string) => void;
  readonly onReleaseAsked: () => void;
  readonly log: Pick<Logger, "info" | "warn">;
}

export const connectSigner = (options: SignerClientOptions): SignerClient => new Client(options);

/** RS14: asks on a connection of its own. Rejects with CommandFailure "environment" if the signer cannot be reached. */
export function askHandover(access: SignerAccess): Promise<HandoverOutcome> {
  return new Promise((resolve, reject) => {
    const timer = setTimeout(() => link.close("it gave no answer"), HANDOVER_ANSWER_MS);
    const link: SignerLink = dialSigner({
      ...access,
      own: noiseKeyPairOf(access.linkSecret),
      onOpen: () => link.send({ type: "handover" }),
      onMessage(message) {
        if (message.type === "handedOver") resolve(message.outcome);
        link.close("it gave another answer");
      },
      onClosed(reason) {
        clearTimeout(timer);
        reject(new CommandFailure("environment", `the signer at ${access.address} cannot be asked: ${reason}`));
      },
    });
  });
}

const HANDOVER_ANSWER_MS = 15_000;
const SIGNER_TOO_OLD = "the signer runs a release that is too old for this node; upgrade the signer";
const REDIAL_MS = 200;
const WATCH_MS = 50;
/** RS11: less than the whole lease, so that our links are normally gone before the standby dials. */
const LEASE_SHARE = 0.8;
/** Requests that may wait for their answers. A validator dials all others at once, and each dial needs one handshake. */
const WAITING_MAX = { ballot: 1_024, link: 128, other: 128 } as const;

type Lane = keyof typeof WAITING_MAX;

const laneOf = (request: SignRequest): Lane => (isBallotRequest(request) ? "ballot" : request.kind === "handshake" ? "link" : "other");

class Client implements SignerClient {
  readonly #options: SignerClientOptions;
  readonly #own: NoiseKeyPair;
  readonly #watch: ReturnType<typeof setInterval>;
  readonly #waiting = new Map<number, { readonly lane: Lane; readonly resolve: (result: SignResult) => void }>();
  readonly #counts: Record<Lane, number> = { ballot: 0, link: 0, other: 0 };
  /** When each unconfirmed report was sent. */
  readonly #reports = new Map<number, number>();
  #link: SignerLink | undefined;
  #isOpen = false;
  #isClosed = false;
  #status: SignerStatus | undefined;
  #lease: number | undefined;
  #outage = { sinceMs: Date.now(), reason: "not connected yet" };
  #lastId = 0;
  /** When to dial, or to report. */
  #dueMs = 0;
  /** When the newest confirmed report was sent. */
  #confirmedMs = 0;

  constructor(options: SignerClientOptions) {
    this.#options = options;
    this.#own = noiseKeyPairOf(options.linkSecret);
    this.#watch = setInterval(() => this.#advance(), WATCH_MS);
    this.#dial();
  }

  get state(): SignerClient["state"] {
    if (this.#status === undefined) return { type: "unreachable", ...this.#outage };
    return { type: this.#lease === undefined ? "standby" : "holder", status: this.#status };
  }

  sign(request: SignRequest): Promise<SignResult> {
    const lease = this.#lease;
    if (lease === undefined) return Promise.resolve({ ok: false, refusal: "noLease" });
    const lane = laneOf(request);
    return new Promise((resolve) => {
      const id = ++this.#lastId;
      this.#waiting.set(id, { lane, resolve });
      if (++this.#counts[lane] > WAITING_MAX[lane]) this.#onSigned(id, { ok: false, refusal: "busy" });
      else this.#link?.send({ type: "sign", id, lease, request });
    });
  }

  show(proof: ChainProof): void {
    if (this.#isOpen) this.#link?.send({ type: "show", proof });
  }

  fetch(blockHash: BlockHash): void {
    if (this.#lease !== undefined) this.#link?.send({ type: "fetch", lease: this.#lease, blockHash });
  }

  stop(stop: SigningStop): void {
    if (this.#lease !== undefined) this.#link?.send({ type: "stop", lease: this.#lease, stop });
  }

  release(reason = "this node released it"): void {
    if (this.#lease !== undefined) this.#link?.send({ type: "release", lease: this.#lease });
    this.#lose(reason);
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    clearInterval(this.#watch);
    this.#link?.close("this node is stopping");
  }

  #advance(): void {
    const nowMs = performance.now();
    const leaseMs = this.#status?.leaseMs ?? 0;
    const patienceMs = this.#lease === undefined ? Math.max(leaseMs, HANDSHAKE_MS) : LEASE_SHARE * leaseMs;
    if (this.#isOpen && nowMs - this.#confirmedMs > patienceMs) this.#link?.close(`no report was confirmed for ${patienceMs} ms`);
    if (nowMs < this.#dueMs) return;
    if (this.#link === undefined) this.#dial();
    else if (this.#isOpen) this.#report();
  }

  #dial(): void {
    this.#link = dialSigner({
      ...this.#options,
      own: this.#own,
      onOpen: () => {
        this.#isOpen = true;
        this.#confirmedMs = performance.now();
        this.#link?.send({ type: "hello" });
        this.#report();
      },
      onMessage: (message) => this.#onMessage(message),
      onClosed: (reason) => this.#onClosed(reason),
    });
  }

  #report(): void {
    const [id, nowMs] = [++this.#lastId, performance.now()];
    // Half a turn early, or the timer's jitter would make every report a turn late.
    this.#dueMs = nowMs + SIGNER_REPORT_MS - WATCH_MS / 2;
    this.#reports.set(id, nowMs);
    this.#link?.send({ type: "report", id, report: this.#options.report() });
  }

  #onMessage(message: FromSigner): void {
    // RS21: only a signer that does not know the hello answers it.
    if (message.type === "signed" && message.id === HELLO_ID) return this.#link?.close(SIGNER_TOO_OLD);
    if (message.type === "status") this.#onStatus(message.id, message.status);
    if (message.type === "signed") this.#onSigned(message.id, message.result);
    if (message.type === "fetched" && message.lease === this.#lease) this.#options.onFetched(message.blockHash, message.block);
    if (message.type === "revoked" && message.lease === this.#lease) this.#lose("the signer took it back");
    if (message.type === "releaseAsked" && message.lease === this.#lease) this.#options.onReleaseAsked();
    if (message.type !== "granted") return;
    this.#lose("the signer granted a new one");
    this.#lease = message.grant.lease;
    this.#options.onGranted(message.grant);
  }

  #onStatus(id: number, status: SignerStatus): void {
    const { log, address, boundary } = this.#options;
    if (this.#status === undefined) log.info({ address, name: status.you }, "connected to the signer");
    this.#status = status;
    this.#confirmedMs = this.#reports.get(id) ?? this.#confirmedMs;
    this.#reports.delete(id);
    if (status.holder !== undefined) return;
    const untilEpoch = Math.min(this.#options.report().epoch, status.epoch + BOUNDARIES_MAX);
    for (let epoch = status.epoch; epoch < untilEpoch; epoch = Epoch.next(epoch)) {
      const proof = boundary(epoch);
      if (proof === undefined) break;
      this.show({ type: "boundary", proof });
    }
  }

  #onSigned(id: number, result: SignResult): void {
    const waiting = this.#waiting.get(id);
    if (waiting === undefined) return;
    this.#waiting.delete(id);
    this.#counts[waiting.lane] -= 1;
    waiting.resolve(result);
    if (!result.ok && waiting.lane === "ballot") this.release(`the signer refused a vote or proposal (${result.refusal})`);
  }

  #onClosed(reason: string): void {
    const { log, address } = this.#options;
    const wasReached = this.#status !== undefined;
    if (!this.#isClosed && (wasReached || reason !== this.#outage.reason)) log.warn({ address, reason }, "the signer cannot be reached");
    this.#outage = { sinceMs: wasReached ? Date.now() : this.#outage.sinceMs, reason };
    this.#link = undefined;
    this.#isOpen = false;
    this.#status = undefined;
    this.#reports.clear();
    this.#dueMs = performance.now() + REDIAL_MS;
    this.#lose(reason);
  }

  #lose(reason: string): void {
    if (this.#lease === undefined) return;
    this.#lease = undefined;
    for (const id of [...this.#waiting.keys()]) this.#onSigned(id, { ok: false, refusal: "noLease" });
    if (!this.#isClosed) this.#options.onLost(reason);
  }
}
