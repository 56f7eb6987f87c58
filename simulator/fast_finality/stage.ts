/** What the script of a scenario can do to a cluster, and ask about its past. */

import { viewOf } from "../../chaos/network/wire.ts";
import type { Observer, TraceEvent, TraceEventOf, TraceEventType, WireMessage } from "../../chaos/trace/events.ts";
import { hashHeader } from "../../crypto/hashes.ts";
import type { BlockHeader, Proposal } from "../../types/blocks/block.ts";
import type { SyncResponse } from "../../types/sync/sync.ts";
import type { SyncRequest } from "../../types/sync/sync_request.ts";
import { Signers } from "../../types/votes/validator_set.ts";
import { type Certificate, timeoutPayload, type VoteKind } from "../../types/votes/vote.ts";
import type { SimulatedCluster } from "../cluster/cluster.ts";
import type { Passing } from "../cluster/hooks.ts";
import { signProposal, signVote } from "../cluster/signing.ts";

type Loss = (passing: Passing & { readonly view: number }) => boolean;

export class Stage {
  readonly cluster: SimulatedCluster;
  readonly honest: readonly number[];
  readonly #events: TraceEvent[] = [];
  readonly #observers: Observer[] = [];
  readonly #losses = new Set<Loss>();
  /** The script's own messages, which are never lost. */
  readonly #scripted = new WeakSet<WireMessage>();

  constructor(cluster: SimulatedCluster) {
    const { weights, byzantine } = cluster.fixture.scenario;
    this.cluster = cluster;
    this.honest = [...weights.keys()].filter((index) => byzantine.every(({ validator }) => validator !== index));
    cluster.hooks.filter = (passing) =>
      this.#scripted.has(passing.message) || ![...this.#losses].some((isLost) => isLost({ ...passing, view: viewOf(passing.message) }));
  }

  observe(event: TraceEvent): void {
    this.#events.push(event);
    for (const observer of this.#observers) observer(event);
  }

  /** With 0, `act` runs when the present step of a replica is over. */
  after(ms: number, act: () => void): void {
    this.cluster.scheduler.after(ms * 1_000, act);
  }

  onEvent(observer: Observer): void {
    this.#observers.push(observer);
  }

  /** Loses these messages for `forMs`, or else until the faults end. */
  drop(isLost: Loss, forMs?: number): void {
    this.#losses.add(isLost);
    if (forMs !== undefined) this.after(forMs, () => this.#losses.delete(isLost));
  }

  /** From now on the Byzantine validators send only what the script sends for them. */
  silenceByzantine(): void {
    this.drop(({ from }) => !this.honest.includes(from));
  }

  crash(validator: number): void {
    this.cluster.stopValidator(validator, { why: "crash", unsynced: "kept" });
  }

  send(from: number, receivers: readonly number[], message: WireMessage): void {
    this.#scripted.add(message);
    for (const to of receivers) this.cluster.transmit(from, to, message);
  }

  /** A Byzantine validator signs a vote payload in the header's view, and sends it to all honest ones. */
  cast(validator: number, kind: VoteKind, header: BlockHeader): void {
    const { epoch, view, height } = header;
    const ballot = kind === "timeout" ? timeoutPayload(epoch, view) : { kind, epoch, view, height, blockHash: hashHeader(header) };
    const vote = signVote(this.cluster.fixture, validator, ballot);
    this.cluster.emit({ type: "signedVote", atUs: this.cluster.scheduler.nowUs, validator, vote, isResend: false });
    this.send(validator, this.honest, { type: "vote", vote });
  }

  /** The Byzantine proposer signs a block. */
  sign(unsigned: Omit<Proposal, "signature">): Proposal {
    const validator = unsigned.header.proposer;
    const proposal = signProposal(this.cluster.fixture, validator, unsigned);
    this.cluster.emit({ type: "signedProposal", atUs: this.cluster.scheduler.nowUs, validator, proposal });
    return proposal;
  }

  /** Responds for a silenced validator. */
  serve(validator: number, respond: (request: SyncRequest) => SyncResponse | undefined): void {
    this.onEvent((event) => {
      if (event.type !== "delivered" || event.to !== validator || event.message.type !== "request") return;
      const { requestId, request } = event.message;
      const response = respond(request);
      if (response !== undefined) this.after(0, () => this.send(validator, [event.from], { type: "response", requestId, response }));
    });
  }

  events<Type extends TraceEventType>(type: Type): TraceEventOf<Type>[] {
    return this.#events.filter((event): event is TraceEventOf<Type> => event.type === type);
  }

  /** Honest vote payloads for this block; for timeouts, of its view. */
  ballots(kind: VoteKind, header: BlockHeader): TraceEventOf<"signedVote">[] {
    return this.events("signedVote").filter(({ validator, vote }) => this.honest.includes(validator) && isAbout(vote, kind, header));
  }

  /** Whether exactly these honest validators have signed such a vote payload. */
  isSignedBy(validators: readonly number[], kind: VoteKind, header: BlockHeader): boolean {
    const signers = new Set(this.ballots(kind, header).map(({ validator }) => validator));
    return signers.size === validators.length && validators.every((validator) => signers.has(validator));
  }

  /** The certificates of such vote payloads that a validator has made or accepted, in order. */
  certificates(validator: number, kind: VoteKind, header: BlockHeader): Certificate[] {
    return this.events("certificate").flatMap((event) =>
      event.validator === validator && isAbout(event.certificate, kind, header) ? [event.certificate] : [],
    );
  }

  /** The different weights of a validator's certificates of fast votes for the block, in order. */
  fastWeights(validator: number, header: BlockHeader): number[] {
    return [...new Set(this.certificates(validator, "fastVote", header).map(({ signers }) => Signers.indices(signers).length))];
  }

  /** Whether each of these validators left the header's view by such a certificate. */
  haveLeft(validators: readonly number[], by: TraceEventOf<"enteredView">["by"], { view }: BlockHeader): boolean {
    return validators.every((validator) =>
      this.events("enteredView").some((event) => event.validator === validator && event.view === view + 1 && event.by === by),
    );
  }

  /** The certificate by which the block is final and executed at a validator. */
  finalityOf(validator: number, header: BlockHeader): Certificate | undefined {
    const wanted = hashHeader(header);
    const blocks = this.events("finalized").flatMap((event) => (event.validator === validator ? event.blocks : []));
    return blocks.find(({ blockHash }) => blockHash === wanted)?.certificate;
  }
}

const isAbout = ({ ballot }: Pick<Certificate, "ballot">, kind: VoteKind, header: BlockHeader): boolean =>
  ballot.kind === kind && ballot.view === header.view && (kind === "timeout" || ballot.blockHash === hashHeader(header));
