/** SIM10: a validator's signer and its two nodes. Decides which node has the validator's links, and routes messages accordingly. A node
 *  without them is a full node (RS9). */

import { isQuorum } from "../../types/votes/validator_set.ts";
import type { Host, RemoteParts, RemoteSigning } from "../cluster/host.ts";
import type { SimulatedValidator } from "../cluster/simulated_validator.ts";
import { nodesOfValidator, validatorOfNode } from "../scenario/signer_plan.ts";
import type { TraceEvent, WireMessage } from "../trace/events.ts";
import { createStream } from "../trace/streams.ts";
import { createRemoteSigning } from "./remote_signing.ts";
import { SimulatedClient } from "./signer_client.ts";
import { SimulatedSigner } from "./signer_process.ts";

/** `takeoverMs` in p2p/limits.ts: so long peers keep a link that they have not seen closed. */
const TAKEOVER_US = 2_000_000;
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
  /** Counts its changes of role, so that an attempt to link ends with its role. */
  changes: number;
  client: SimulatedClient | undefined;
}

export interface Pair {
  readonly validator: number;
  readonly signer: SimulatedSigner;
  readonly nodes: readonly PairNode[];
  /** A node has dropped its links while it was cut off, so its peers still hold them. */
  hasStaleLinks: boolean;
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

  constructor(parts: PairsParts) {
    const { scenario } = parts.host.fixture;
    this.#parts = parts;
    this.#stream = createStream(scenario.seed, "pairs");
    for (const validator of scenario.signers?.validators ?? []) {
      const numbers = nodesOfValidator(scenario, validator);
      const nodes = numbers.map((node) => ({ node, isActive: false, hasLinks: false, isDeaf: false, changes: 0, client: undefined }));
      const pair = { validator, signer: new SimulatedSigner(parts.host, { validator, nodes: numbers }), nodes, hasStaleLinks: false };
      this.#pairs.set(validator, pair);
      for (const own of nodes) this.#byNode.set(own.node, { pair, own });
    }
  }

  pairOf(validator: number): Pair | undefined {
    return this.#pairs.get(validator);
  }

  /** The validator whose links this node has. */
  linkOf(node: number): number | undefined {
    return this.#byNode.get(node)?.own.hasLinks === false ? undefined : validatorOfNode(this.#parts.host.fixture.scenario, node);
  }

  /** The nodes that get a message. One for validators only goes to whichever node has that validator's links. */
  receiversOf(message: WireMessage, { from, to }: { readonly from: number; readonly to: number }): readonly number[] {
    if (PUBLIC.includes(message.type)) return [to];
    const [sender, receiver] = [this.#byNode.get(from), this.#byNode.get(to)];
    const nodes = to === receiver?.pair.validator ? receiver.pair.nodes : receiver && [receiver.own];
    if (message.type === "boundary") return nodes?.map(({ node }) => node).filter((node) => node !== from) ?? [to];
    if (sender !== undefined && (!sender.own.hasLinks || sender.pair === receiver?.pair)) return [];
    return nodes?.filter(({ hasLinks }) => hasLinks).map(({ node }) => node) ?? [to];
  }

  /** Undefined for a node with local keys. */
  connect(parts: RemoteParts): RemoteSigning | undefined {
    const { node, replica } = parts;
    const { host, nodeAt } = this.#parts;
    const found = this.#byNode.get(node);
    if (found === undefined || !nodeAt(node).isSigning) return undefined;
    const { pair, own } = found;
    const client = new SimulatedClient({
      ...parts,
      signer: pair.signer,
      nowMs: () => host.scheduler.nowUs / 1_000,
      isDeaf: () => own.isDeaf,
      report: () => {
        const { epoch, finalHeight, isCatchingUp, hasDiverged } = replica.status;
        return { epoch, finalHeight, hasQuorum: this.#hasQuorum(parts, pair.validator), canWork: !isCatchingUp && !hasDiverged };
      },
    });
    own.client = client;
    return createRemoteSigning(parts, { client, onRole: (isActive) => this.#onRole(pair, own, { isActive }) });
  }

  /** A process that ends closes its links and its connection to the signer. */
  observe(event: TraceEvent): void {
    const own = event.type === "stopped" || event.type === "halted" ? this.#byNode.get(event.validator)?.own : undefined;
    if (own === undefined) return;
    own.client?.close();
    Object.assign(own, { isActive: false, hasLinks: false, isDeaf: false, changes: own.changes + 1, client: undefined });
  }

  #hasQuorum({ node, replica }: RemoteParts, validator: number): boolean {
    const { linked, fixture } = this.#parts.host;
    const keys = [validator, ...linked(node).flatMap((other) => this.linkOf(other) ?? [])].map((each) => fixture.storeKeys[each]);
    const { validators } = replica.checkingContext.set;
    const weightOf = (some: typeof validators): number => some.reduce((sum, { weight }) => sum + weight, 0);
    return isQuorum(weightOf(validators.filter(({ ed25519PublicKey }) => keys.includes(ed25519PublicKey))), weightOf(validators));
  }

  #onRole(pair: Pair, own: PairNode, { isActive }: { readonly isActive: boolean }): void {
    const { host, reconnect, nodeAt } = this.#parts;
    const { scheduler } = host;
    const { node } = own;
    host.emit({ type: "signer", atUs: scheduler.nowUs, validator: pair.validator, node, what: { type: "role", isActive } });
    pair.hasStaleLinks ||= own.hasLinks && host.linked(node).length === 0;
    Object.assign(own, { isActive, hasLinks: false, changes: own.changes + 1 });
    const { changes } = own;
    const reopenUs = this.#stream.between(...REOPEN_US);
    const replacesUs = scheduler.nowUs + reopenUs + TAKEOVER_US;
    const dial = (): void => {
      if (own.changes !== changes) return;
      const isTaken = pair.hasStaleLinks || pair.nodes.some(({ hasLinks }) => hasLinks);
      if (nodeAt(node).state !== "up" || (isActive && isTaken && scheduler.nowUs < replacesUs)) return scheduler.after(REDIAL_US, dial);
      if (isActive) {
        // With `splitBrain` both keep their links, which does the most harm.
        for (const each of pair.nodes) each.hasLinks = each === own || (each.hasLinks && each.isDeaf);
        pair.hasStaleLinks = false;
      }
      reconnect(node);
    };
    scheduler.after(reopenUs, dial);
  }
}
