/** Connects a replica to its signer's client. RS10, RS11: grants and losses become inputs, and the replica decides when the node becomes active.
 *  RS14: in a handover the links are closed before the lease is released. */

import type { StoreId } from "../../types/ids.ts";
import type { Grant } from "../../types/signer/messages.ts";
import type { Logger } from "../operator/logger.ts";
import { connectSigner, type SignerAccess, type SignerClient } from "../signer/client.ts";
import type { LeaseNode, RemoteSigner, SignerEffect } from "./interface.ts";
import { createLeaseRequests, type LeaseRequests } from "./requests.ts";

export const createRemoteSigner = (access: SignerAccess, log: Pick<Logger, "info" | "warn">, connect = connectSigner): RemoteSigner =>
  new LeaseHolder({ access, log, connect });

interface Options {
  readonly access: SignerAccess;
  readonly log: Pick<Logger, "info" | "warn">;
  readonly connect: typeof connectSigner;
}

class LeaseHolder implements RemoteSigner {
  readonly #options: Options;
  readonly #startMs = Date.now();
  #link: { readonly client: SignerClient; readonly node: LeaseNode } | undefined;
  /** The client's present grant. */
  #grant: Grant | undefined;
  /** Set once the replica has stepped that grant. A core made from an earlier grant must not use a later lease: the new core's record would
   *  lack what it signs, and would take that for a foreign signature. */
  #requests: LeaseRequests | undefined;
  /** The grant that a `releaseLease` effect gives up. */
  #releasing: Grant | undefined;
  #linksClosed: Promise<void> = Promise.resolve();
  #store: StoreId | undefined;
  #isActive = false;
  #hasQuorum = false;

  constructor(options: Options) {
    this.#options = options;
  }

  get isActive(): boolean {
    return this.#isActive;
  }

  get hasQuorum(): boolean {
    return this.#hasQuorum;
  }

  get connection(): SignerClient["state"] {
    return this.#link?.client.state ?? { type: "unreachable", sinceMs: this.#startMs, reason: "not connected yet" };
  }

  get store(): StoreId | undefined {
    const { connection } = this;
    if (connection.type !== "unreachable") this.#store = connection.status.store;
    return this.#store;
  }

  readonly sign: RemoteSigner["sign"] = async (request) => {
    const result = this.#isActive ? await this.#link?.client.sign(request) : undefined;
    return result?.ok === true ? result.signature : undefined;
  };

  connect(node: LeaseNode): void {
    const { access, log, connect } = this.#options;
    const client = connect({
      ...access,
      log,
      report: () => {
        const report = node.report();
        this.#hasQuorum = report.hasQuorum;
        return report;
      },
      boundary: node.boundary,
      onGranted: (grant) => {
        this.#setGrant(grant);
        log.info({ lease: grant.lease, epoch: grant.epoch }, "got the signer's lease");
        node.submit({ type: "leaseGranted", grant });
      },
      onLost: (reason) => {
        this.#setGrant(undefined);
        log.warn({ reason }, "lost the signer's lease");
        node.submit({ type: "leaseLost" });
        // RS11: the replica may hang in a write, and peers refuse the standby for as long as our links answer pings.
        if (this.#isActive) this.#changeRole(false);
      },
      onFetched: (blockHash, bytes) => node.submit({ type: "signerBlock", blockHash, bytes }),
      onReleaseAsked: () => node.submit({ type: "releaseAsked" }),
    });
    this.#link = { client, node };
  }

  readonly onStep: RemoteSigner["onStep"] = (input, effects) => {
    this.#link?.node.onStep?.(input);
    if (input.type === "leaseGranted" && input.grant === this.#grant && this.#link !== undefined)
      this.#requests = createLeaseRequests(this.#link.client, this.#link.node);
    for (const effect of effects) {
      if (effect.type !== "releaseLease") this.#requests?.note(effect);
      else if (this.#requests !== undefined) {
        this.#releasing = this.#grant;
        this.#endRequests();
      }
    }
  };

  perform(effect: SignerEffect): void {
    if (effect.type === "signVote" || effect.type === "signProposal") this.#requests?.onWritten(effect);
    else if (effect.type === "roleChanged" && effect.isActive !== this.#isActive) this.#changeRole(effect.isActive);
    else if (effect.type === "releaseLease") void this.#linksClosed.then(() => this.#release());
  }

  stop(): void {
    this.#setGrant(undefined);
    void this.#link?.client.close();
  }

  #changeRole(isActive: boolean): void {
    this.#isActive = isActive;
    this.#options.log.info(isActive ? "is the validator's active node now" : "follows as a full node now");
    this.#linksClosed = this.#link?.node.changeRole() ?? this.#linksClosed;
  }

  #release(): void {
    if (this.#grant !== undefined && this.#grant === this.#releasing) this.#link?.client.release();
  }

  #setGrant(grant: Grant | undefined): void {
    this.#grant = grant;
    this.#store = grant?.store ?? this.#store;
    this.#endRequests();
  }

  #endRequests(): void {
    this.#requests?.end();
    this.#requests = undefined;
  }
}
