/** SIM10: a validator's signer and its two nodes. Decides which node has the validator's links, and routes messages accordingly. A node
 *  without them is a full node (RS9). */

import type { Topology } from "../../chaos/scenario/manifest.ts";
import { nodesOfValidator, validatorOfNode } from "../../chaos/scenario/signer_plan.ts";
import type { TraceEvent, WireMessage } from "../../chaos/trace/events.ts";
import { createStream } from "../../chaos/trace/streams.ts";
import { FaultWatch } from "../../engine/replica/lease/fault_watch.ts";
import { reportOf } from "../../engine/replica/lease/report.ts";
import { type NodeReport, SIGNER_LEASE_MS } from "../../types/signer/messages.ts";
import type { Host, RemoteParts, RemoteSigning } from "../cluster/host.ts";
import type { SimulatedValidator } from "../cluster/simulated_validator.ts";
import { createRemoteSigning } from "./remote_signing.ts";
import { SimulatedClient } from "./signer_client.ts";
import { SimulatedSigner } from "./signer_process.ts";

/** `takeoverMs` in p2p/limits.ts: so long peers wait for the answer to a ping. */
const TAKEOVER_US = 2_000_000;
/** SB3: peers ping a quiet link after at most this time. */
const QUIET_US = 500_000;
/** SB1: round trips for TCP, the encryption and the multiplexer; then until a peer has our proof; then until it can use the link. */
const ROUND_TRIPS = { connect: 4, prove: 2.5, link: 1 } as const;
const REDIAL_US = 100_000;
/** The time to open the network again. */
const REOPEN_US: readonly [number, number] = [20_000, 300_000];

/** What full nodes send and receive too. */
const PUBLIC: readonly WireMessage["type"][] = ["proposal", "certificate", "transactions", "status", "request", "response"];

export interface PairNode {
  readonly node: number;
  isActive: boolean;
  hasLinks: boolean;
  /** The fault `splitBrain`. */
  isDeaf: boolean;
  /** The fault `stuckWorkers`, with the time at which they first got something to check. */
  stuckWorkers: { sinceUs?: number } | undefined;
  /** The fault `lose`: it has no uplink, and does not start again. */
  isLost: boolean;
  /** Its network is being opened again, so it sends and receives nothing. */
  isDialing: boolean;
  /** SB1: since when it has been connecting as a standby. */
  standbySinceUs: number;
  activeSinceUs: number;
  /** When it last had a working link with another validator. */
  heardUs: number;
  /** Counts its changes of role, so that an attempt to link ends with its role. */
  changes: number;
  client: SimulatedClient | undefined;
}

const STOPPED = { isActive: false, hasLinks: false, isDeaf: false, stuckWorkers: undefined, isDialing: false, client: undefined } as const;

export interface Pair {
  readonly validator: number;
  readonly signer: SimulatedSigner;
  readonly nodes: readonly PairNode[];
  /** A node has dropped its links while it was cut off, so its peers still hold them. */
  hasStaleLinks: boolean;
  /** EF2: the messages that stuck workers have dropped, and the reports that a deaf node has not sent. */
  readonly dropped: { messages: number; reports: number };
}

export interface PairsParts {
  readonly host: Host;
  readonly nodeAt: (node: number) => SimulatedValidator;
  /** Drops the node's connections and opens them again. */
  readonly reconnect: (node: number) => void;
}

export class Pairs {
  readonly #parts: PairsParts;
  readonly #pairs = new Map<number, Pair>();
  readonly #byNode = new Map<number, { readonly pair: Pair; readonly own: PairNode }>();
  readonly #stream;
  /** Every dial pays the longest one of the topology. */
  readonly #roundTripUs: number;

  constructor(parts: PairsParts) {
    const { scenario } = parts.host.fixture;
    this.#parts = parts;
    this.#stream = createStream(scenario.seed, "pairs");
    this.#roundTripUs = 1_000 * longestRoundTripMs(scenario.topology);
    for (const validator of scenario.signers?.validators ?? []) {
      const numbers = nodesOfValidator(scenario, validator);
      const nodes = numbers.map((node) => ({
        node,
        ...STOPPED,
        isLost: false,
        standbySinceUs: 0,
        activeSinceUs: 0,
        heardUs: 0,
        changes: 0,
      }));
      const pair = {
        validator,
        signer: new SimulatedSigner(parts.host, { validator, nodes: numbers }),
        nodes,
        hasStaleLinks: false,
        dropped: { messages: 0, reports: 0 },
      };
      this.#pairs.set(validator, pair);
      for (const own of nodes) this.#byNode.set(own.node, { pair, own });
    }
  }

  pairOf(validator: number): Pair | undefined {
    return this.#pairs.get(validator);
  }

  isLost(node: number): boolean {
    return this.#byNode.get(node)?.own.isLost === true;
  }

  /** The validator whose links this node has. */
  linkOf(node: number): number | undefined {
    return this.#byNode.get(node)?.own.hasLinks === false ? undefined : validatorOfNode(this.#parts.host.fixture.scenario, node);
  }

  /** The other validators that this node has a connection with. */
  reachedBy(node: number): readonly number[] {
    const { linked, fixture } = this.#parts.host;
    const own = validatorOfNode(fixture.scenario, node);
    return linked(node)
      .flatMap((other) => this.linkOf(other) ?? [])
      .filter((validator) => validator !== own);
  }

  /** The nodes that get a message. One for validators only goes to whichever node has that validator's links. */
  receiversOf(message: WireMessage, link: { readonly from: number; readonly to: number }): readonly number[] {
    return this.#routeOf(message, link).filter((node) => this.isLost(node) === this.isLost(link.from));
  }

  #routeOf(message: WireMessage, { from, to }: { readonly from: number; readonly to: number }): readonly number[] {
    const sender = this.#byNode.get(from);
    const receiver = this.#byNode.get(to);
    if (sender?.own.isDialing === true) return [];
    if (receiver?.own.stuckWorkers !== undefined && needsWorkers(message)) {
      receiver.own.stuckWorkers.sinceUs ??= this.#parts.host.scheduler.nowUs + this.#roundTripUs / 2;
      receiver.pair.dropped.messages++;
      return [];
    }
    if (PUBLIC.includes(message.type)) return receiver?.own.isDialing === true ? [] : [to];
    const nodes = to === receiver?.pair.validator ? receiver.pair.nodes : receiver && [receiver.own];
    if (message.type === "boundary") return nodes?.map(({ node }) => node).filter((node) => node !== from) ?? [to];
    if (sender !== undefined && (!sender.own.hasLinks || sender.pair === receiver?.pair)) return [];
    return nodes?.filter(({ hasLinks }) => hasLinks).map(({ node }) => node) ?? [to];
  }

  /** Undefined for a node with local keys. */
  connect(parts: RemoteParts): RemoteSigning | undefined {
    const { node } = parts;
    const { host, nodeAt } = this.#parts;
    const found = this.#byNode.get(node);
    if (found === undefined || !nodeAt(node).isSigning) return undefined;
    const { pair, own } = found;
    const watch = new FaultWatch();
    const nowMs = (): number => host.scheduler.nowUs / 1_000;
    own.standbySinceUs = host.scheduler.nowUs;
    const client = new SimulatedClient({
      ...parts,
      input: (input) => {
        parts.input(input);
        if (input.type === "leaseLost" && nodeAt(node).state === "up") this.#onRole(pair, own, { isActive: false });
      },
      signer: pair.signer,
      nowMs,
      isDeaf: () => own.isDeaf,
      onReportDropped: () => pair.dropped.reports++,
      report: () => this.#reportOf(parts, found, watch),
    });
    own.client = client;
    const signing = createRemoteSigning(parts, { client, onRole: (isActive) => this.#onRole(pair, own, { isActive }) });
    return {
      ...signing,
      afterStep(input, effects) {
        watch.noteStep(input, nowMs());
        signing.afterStep(input, effects);
      },
    };
  }

  /** A process that ends closes its links and its connection to the signer. */
  observe(event: TraceEvent): void {
    const own = event.type === "stopped" || event.type === "halted" ? this.#byNode.get(event.validator)?.own : undefined;
    if (own === undefined) return;
    own.client?.close();
    Object.assign(own, { ...STOPPED, changes: own.changes + 1 });
  }

  /** RS12, RS13, as node/lease/setup.ts. */
  #reportOf({ node, replica }: RemoteParts, { pair, own }: { readonly pair: Pair; readonly own: PairNode }, watch: FaultWatch): NodeReport {
    const { host, nodeAt } = this.#parts;
    const { nowUs } = host.scheduler;
    const { storeKeys } = host.fixture;
    const isHeard = (other: number): boolean => this.linkOf(other) !== undefined && nodeAt(other).state === "up";
    if (own.hasLinks && host.linked(node).some(isHeard)) own.heardUs = nowUs + this.#roundTripUs / 2;
    const known = {
      status: replica.status,
      validators: replica.checkingContext.set.validators,
      ownKey: storeKeys[pair.validator] as string,
      linked: new Set(this.reachedBy(node).map((validator) => storeKeys[validator] as string)),
    };
    const roleAsHolder = own.isActive ? "active" : "waiting";
    const fault = watch.sample({
      ...known,
      role: own.client?.lease !== undefined ? roleAsHolder : own.client?.isLeaseHeld === true ? "standby" : "free",
      nowMs: nowUs / 1_000,
      leaseMs: SIGNER_LEASE_MS,
      workerSilentMs: (nowUs - (own.stuckWorkers?.sinceUs ?? nowUs)) / 1_000,
      hasWaitingInputs: nodeAt(node).inputQueueLength > 0,
      validatorSeenMs: own.heardUs / 1_000,
    });
    const vouchedHeight = Math.max(0, ...host.linked(node).map((other) => nodeAt(other).application?.height ?? 0));
    return reportOf({ ...known, fault, vouchedHeight, isLoadingSnapshot: false });
  }

  #onRole(pair: Pair, own: PairNode, { isActive }: { readonly isActive: boolean }): void {
    if (isActive === own.isActive) return;
    const { host, reconnect, nodeAt } = this.#parts;
    const { scheduler } = host;
    const { node } = own;
    host.emit({ type: "signer", atUs: scheduler.nowUs, validator: pair.validator, node, what: { type: "role", isActive } });
    pair.hasStaleLinks ||= own.hasLinks && host.linked(node).length === 0;
    Object.assign(own, { isActive, hasLinks: false, isDialing: true, changes: own.changes + 1 });
    const { changes } = own;
    const openedUs = scheduler.nowUs + this.#stream.between(...REOPEN_US);
    if (isActive) own.activeSinceUs = scheduler.nowUs;
    else own.standbySinceUs = openedUs;
    const provenUs =
      Math.max(openedUs, own.standbySinceUs + ROUND_TRIPS.connect * this.#roundTripUs) + ROUND_TRIPS.prove * this.#roundTripUs;
    const linkUs = ROUND_TRIPS.link * this.#roundTripUs;
    const quietUs = Math.max(own.standbySinceUs, ...pair.nodes.map(({ heardUs }) => heardUs));
    const replacesUs = Math.min(provenUs, quietUs + QUIET_US) + TAKEOVER_US + linkUs;
    const dial = (): void => {
      if (own.changes !== changes) return;
      const isTaken = pair.hasStaleLinks || pair.nodes.some(({ hasLinks }) => hasLinks);
      if (nodeAt(node).state !== "up" || (isActive && isTaken && scheduler.nowUs < replacesUs)) return scheduler.after(REDIAL_US, dial);
      if (isActive) {
        // With `splitBrain` both keep their links, which does the most harm.
        for (const each of pair.nodes) each.hasLinks = each === own || (each.hasLinks && each.isDeaf);
        pair.hasStaleLinks = false;
      }
      own.isDialing = false;
      reconnect(node);
    };
    scheduler.after(Math.round(provenUs + linkUs - scheduler.nowUs), dial);
  }
}

/** Whether the message brings transactions, whose signatures a node's workers check. */
const needsWorkers = (message: WireMessage): boolean =>
  message.type === "transactions" || (message.type === "response" && ["transactions", "block"].includes(message.response.type));

function longestRoundTripMs(topology: Topology): number {
  if (topology.type === "uniform") return topology.delayMs[0] + topology.delayMs[1];
  const { regions, roundTripMs } = topology.matrix;
  const used = topology.regions.map((region) => regions.indexOf(region));
  return Math.max(...used.flatMap((from) => used.map((to) => roundTripMs[from]?.[to] ?? 0)));
}
