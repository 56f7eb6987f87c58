/** A simulated node's client of its signer, as node/signer/client.ts: it dials for ever (RS9), reports (RS12), and gives the lease up when
 *  the connection ends, a vote or proposal is refused, or its reports are not confirmed (RS11). */

import { Epoch } from "../../types/ids.ts";
import {
  type FromSigner,
  isBallotRequest,
  type NodeReport,
  SIGNER_LEASE_MS,
  SIGNER_REPORT_MS,
  type SignerStatus,
  type SignRequest,
  type ToSigner,
} from "../../types/signer/messages.ts";
import type { RemoteParts } from "../cluster/host.ts";
import type { SignerLink, SimulatedSigner } from "./signer_process.ts";

const WATCH_MS = 50;
const PATIENCE_MS = 0.8 * SIGNER_LEASE_MS;

export interface ClientOptions extends RemoteParts {
  readonly signer: SimulatedSigner;
  readonly nowMs: () => number;
  readonly report: () => NodeReport;
  /** The fault `splitBrain`: the node sends no reports, and keeps a lease that has ended. */
  readonly isDeaf: () => boolean;
  readonly onReportDropped: () => void;
}

export class SimulatedClient {
  lease: number | undefined;
  /** The last status on this connection has named a holder. */
  isLeaseHeld = false;
  readonly #options: ClientOptions;
  readonly #waiting = new Map<number, { readonly isBallot: boolean; readonly done: (signature: Uint8Array | undefined) => void }>();
  readonly #reports = new Map<number, number>();
  #link: SignerLink | undefined;
  #lastId = 0;
  #dueMs = 0;
  #confirmedMs = 0;

  constructor(options: ClientOptions) {
    this.#options = options;
  }

  /** Call it once, when the process runs. */
  watch(): void {
    const { after, nowMs, isDeaf } = this.#options;
    after(WATCH_MS, () => this.watch());
    if (isDeaf()) {
      if (nowMs() >= this.#dueMs) this.#options.onReportDropped();
      return;
    }
    if (this.#link !== undefined && nowMs() - this.#confirmedMs > PATIENCE_MS) this.close();
    if (nowMs() < this.#dueMs) return;
    this.#dueMs = nowMs() + SIGNER_REPORT_MS;
    if (this.#link === undefined) this.#dial();
    if (this.#link === undefined) return;
    this.#reports.set(++this.#lastId, nowMs());
    this.#link.send({ type: "report", id: this.#lastId, report: this.#options.report() });
  }

  /** `done` is not called once the lease is lost. */
  sign(request: SignRequest, done: (signature: Uint8Array | undefined) => void): void {
    if (this.lease === undefined) return;
    this.#waiting.set(++this.#lastId, { isBallot: isBallotRequest(request), done });
    this.send({ type: "sign", id: this.#lastId, lease: this.lease, request });
  }

  send(message: ToSigner): void {
    this.#link?.send(message);
  }

  release(): void {
    if (this.lease !== undefined) this.send({ type: "release", lease: this.lease });
    this.#lose();
  }

  close(): void {
    this.#link?.close();
    this.#link = undefined;
    this.isLeaseHeld = false;
    this.#reports.clear();
    this.#lose();
  }

  #dial(): void {
    const { signer, node, after, nowMs } = this.#options;
    const link = signer.connect(node, (message) =>
      after(0, () => {
        if (this.#link !== link) return;
        if (message === "closed") this.close();
        else this.#onMessage(message);
      }),
    );
    this.#link = link;
    this.#confirmedMs = nowMs();
  }

  #onMessage(message: FromSigner): void {
    const { input, isDeaf } = this.#options;
    if (message.type === "status") this.#onStatus(message.id, message.status);
    if (message.type === "signed") this.#onSigned(message);
    if (message.type === "fetched" && message.lease === this.lease)
      input({ type: "signerBlock", blockHash: message.blockHash, bytes: message.block });
    if (message.type === "revoked" && message.lease === this.lease && !isDeaf()) this.#lose();
    if (message.type === "releaseAsked" && message.lease === this.lease) input({ type: "releaseAsked" });
    if (message.type !== "granted") return;
    this.#lose();
    this.lease = message.grant.lease;
    input({ type: "leaseGranted", grant: message.grant });
  }

  #onStatus(id: number, status: SignerStatus): void {
    this.#confirmedMs = this.#reports.get(id) ?? this.#confirmedMs;
    this.#reports.delete(id);
    this.isLeaseHeld = status.holder !== undefined;
    if (this.isLeaseHeld) return;
    for (let epoch = status.epoch; epoch < this.#options.report().epoch; epoch = Epoch.next(epoch)) {
      const proof = this.#options.boundary(epoch);
      if (proof !== undefined) this.send({ type: "show", proof: { type: "boundary", proof } });
    }
  }

  #onSigned({ id, result }: Extract<FromSigner, { type: "signed" }>): void {
    const waiting = this.#waiting.get(id);
    this.#waiting.delete(id);
    waiting?.done(result.ok ? result.signature : undefined);
    if (!result.ok && waiting?.isBallot === true && !this.#options.isDeaf()) this.release();
  }

  #lose(): void {
    if (this.lease === undefined) return;
    this.lease = undefined;
    this.#waiting.clear();
    this.#options.input({ type: "leaseLost" });
  }
}
