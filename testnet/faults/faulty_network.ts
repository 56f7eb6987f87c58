/** A node's network with a fault port: everything that its peers send passes the port between `p2p/` and the node. Faults are
 *  applied to a message once, by its receiver, and to a request and its response by the requester. The connections stay open: nothing
 *  arrives over a cut link, and no node is notified.
 *
 *  TN8: the port is only for a cluster on one machine. With any other configuration the node does not start, unless its namespace
 *  is one of `chaos --kernel`. KN4: there the port leaves the loss of packets to the kernel. */

import type { WireMessage } from "../../chaos/trace/events.ts";
import { CommandFailure } from "../../command/failure.ts";
import { NetworkError } from "../../p2p/errors.ts";
import type { Network, NetworkHandlers } from "../../p2p/interface.ts";
import type { NetworkOptions } from "../../p2p/options.ts";
import { ValidatorIndex } from "../../types/ids.ts";
import type { PeerKey, Sender } from "../../types/sender.ts";
import { isInNodeNamespace } from "../kernel/addresses.ts";
import { isPacketLoss } from "../kernel/packet_loss.ts";
import type { Roster } from "../trace/roster.ts";
import { type CountingFeed, ofLinks } from "./in_force.ts";
import { createFaultPort, type FaultPort } from "./port.ts";

export type OpenNetwork = (options: NetworkOptions) => Promise<Network>;

export interface FaultyNetwork extends Network {
  /** Whether the peer's port will drop all that we send it. Absent on a node that no fault can name. */
  readonly isBlockedTo?: (peer: PeerKey) => boolean;
}

export type OpenFaultyNetwork = (options: NetworkOptions) => Promise<FaultyNetwork>;

/** Wraps `open` with fault injection. Links with full nodes are unaffected, since no fault can name them. With a roster, faults name
 *  its nodes: builders too (CF30), and nodes that are not validators now. */
export function withFaults(open: OpenNetwork, feed: CountingFeed, roster?: Roster): OpenFaultyNetwork {
  return async (options) => {
    const isUnderKernel = isInNodeNamespace();
    if (!options.isLocalCluster && !isUnderKernel) {
      throw new CommandFailure(
        "usage",
        "this configuration has addresses beyond this machine: only a testnet on one machine may run with faults; start it with npm run validator",
      );
    }
    const { handlers } = options;
    const self = roster?.self ?? options.self;
    if (self === undefined) return open(options);
    const { validators = options.validators.set.validators.length, builders = 0, keys } = roster ?? {};
    const notifyLink = (other: number, state: "up" | "down"): void => {
      if (other >= validators) return;
      const link = keys === undefined ? ValidatorIndex.of(other) : options.numbers?.numberOf(keys[other] ?? "");
      if (link !== undefined && options.self !== undefined) handlers.onValidatorLink(link, state === "up");
    };
    const port = createFaultPort({
      self,
      count: validators + builders,
      seed: self,
      nowMs: options.nowMs,
      after: (ms, act) => void setTimeout(act, ms),
      onOpen: (other) => notifyLink(other, "up"),
      onEffects: (id, more) => feed.countEffect(id, more),
    });
    const indices = new Map<PeerKey, ValidatorIndex>();
    let network: Network | undefined;
    /** Undefined for a peer that no fault can name. A validator's peer key is the same for as long as it has its keys. */
    const indexOf = (peer: PeerKey): number | undefined => {
      if (roster !== undefined) return roster.nodeOf(peer);
      const index = indices.get(peer) ?? network?.peers.find((other) => other.peer === peer)?.validator;
      if (index !== undefined) indices.set(peer, index);
      return index;
    };
    const from: Receive = (sender, message, arrive) => {
      const index = roster === undefined && sender.type === "validator" ? sender.validator : indexOf(sender.peer);
      if (index === undefined) arrive();
      else port.carry({ from: index, to: self }, message, arrive);
    };
    const isCutOff = (peer: PeerKey): boolean => !port.isOpen({ from: indexOf(peer) ?? self, to: self });
    /** E2: where the set changes, a link that a fault cuts does not count for readiness, as in the simulator. */
    const isWorking = (other: number): boolean =>
      keys === undefined || (port.isOpen({ from: other, to: self }) && port.isOpen({ from: self, to: other }));
    feed.follow((faults) => {
      port.set(ofLinks(faults).filter(({ action }) => !(isUnderKernel && isPacketLoss(action))));
      if (network !== undefined) for (const other of keys?.keys() ?? []) if (!isWorking(other)) notifyLink(other, "down");
    });
    network = await open({ ...options, isCutOff, handlers: faultyHandlers(handlers, from) });
    roster?.announce(network.self);
    return faultyRequests(network, { self, port, indexOf, isWorking });
  };
}

/** Passes a received message through the fault port. */
type Receive = (sender: Exclude<Sender, { readonly type: "self" }>, message: WireMessage, arrive: () => void) => void;

function faultyHandlers(handlers: NetworkHandlers, from: Receive): NetworkHandlers {
  return {
    ...handlers,
    onMessage(sender, message) {
      if (sender.type === "self") handlers.onMessage(sender, message);
      else from(sender, message, () => handlers.onMessage(sender, message));
    },
    async onGossipedTransactions(sender, transactions) {
      if (sender.type === "self") return handlers.onGossipedTransactions(sender, transactions);
      // Delayed transactions count as lost for gossip validation, so we do not forward them.
      let checked: Promise<boolean> | undefined;
      from(sender, { type: "transactions", transactions }, () => {
        checked = handlers.onGossipedTransactions(sender, transactions);
      });
      return checked ?? false;
    },
    onPeerStatus: (peer, status) => from({ type: "relay", peer }, { type: "status", status }, () => handlers.onPeerStatus(peer, status)),
  };
}

/** Passes requests and their responses through the fault port too. A lost one fails at its deadline. */
function faultyRequests(
  network: Network,
  {
    self,
    port,
    indexOf,
    isWorking,
  }: {
    readonly self: number;
    readonly port: FaultPort;
    readonly indexOf: (peer: PeerKey) => number | undefined;
    readonly isWorking: (other: number) => boolean;
  },
): FaultyNetwork {
  return {
    isBlockedTo: (peer) => !port.isOpen({ from: self, to: indexOf(peer) ?? self }),
    self: network.self,
    get addresses() {
      return network.addresses;
    },
    get peers() {
      return network.peers.map((info) => (isWorking(indexOf(info.peer) ?? self) ? info : { ...info, isLinked: false }));
    },
    get unreachable() {
      return network.unreachable;
    },
    get validatorSeenMs() {
      return network.validatorSeenMs;
    },
    get closed() {
      return network.closed;
    },
    broadcast: (message, except) => network.broadcast(message, except),
    send: (validator, message) => network.send(validator, message),
    publishTransactions: (...published) => network.publishTransactions(...published),
    exchange: (...request) => network.exchange(...request),
    penalize: (sender, reason) => network.penalize(sender, reason),
    renumber: (peers) => network.renumber(peers),
    async request(peer, request, bounds) {
      const other = indexOf(peer);
      if (other === undefined) return network.request(peer, request, bounds);
      const pass = (way: { readonly from: number; readonly to: number }, message: WireMessage): Promise<void> =>
        untilDeadline(bounds, (arrive) => port.carry(way, message, arrive));
      await pass({ from: self, to: other }, { type: "request", requestId: 0, request });
      const response = await network.request(peer, request, bounds);
      await pass({ from: other, to: self }, { type: "response", requestId: 0, response });
      return response;
    },
    stop() {
      port.stop();
      return network.stop();
    },
  };
}

async function untilDeadline(
  { deadlineMs, signal }: { readonly deadlineMs: number; readonly signal: AbortSignal },
  begin: (arrive: () => void) => void,
): Promise<void> {
  const { promise, resolve, reject } = Promise.withResolvers<void>();
  const fail = (code: "deadline" | "aborted"): void =>
    reject(new NetworkError({ code, detail: "a fault of the testnet holds it back", cause: undefined }));
  const onAbort = (): void => fail("aborted");
  const timer = setTimeout(() => fail("deadline"), deadlineMs);
  signal.addEventListener("abort", onAbort, { once: true });
  begin(resolve);
  try {
    await promise;
  } finally {
    clearTimeout(timer);
    signal.removeEventListener("abort", onAbort);
  }
}
