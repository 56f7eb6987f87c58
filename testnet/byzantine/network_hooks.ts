/** The hooks around a validator's network: before sending, for each recipient, and on receiving. Without strategies they change nothing.
 *
 *  Strategies know only validators, so messages from full nodes and builders, and gossip to them, pass unchanged. Unsolicited responses
 *  cannot be sent, since between real nodes each response belongs to a request. */

import type { LinkLimits } from "../../chaos/byzantine/counting.ts";
import type { Outgoing } from "../../chaos/byzantine/strategy.ts";
import { kindOf } from "../../chaos/network/wire.ts";
import type { WireMessage } from "../../chaos/trace/events.ts";
import { messageOf } from "../../command/failure.ts";
import { NetworkError } from "../../p2p/errors.ts";
import type { Network, NetworkHandlers } from "../../p2p/interface.ts";
import { ValidatorIndex } from "../../types/ids.ts";
import { encodeMessage, type Message } from "../../types/message.ts";
import type { PeerKey, Sender } from "../../types/sender.ts";
import type { PeerStatus } from "../../types/sync/sync.ts";
import type { FaultyNetwork, OpenFaultyNetwork, OpenNetwork } from "../faults/faulty_network.ts";
import { withInstead } from "../faults/instead.ts";
import type { HookState } from "./hook_state.ts";

export interface NetworkHookParts {
  readonly hookState: HookState;
  readonly view: () => number;
  /** Reports an action of a strategy that could not be performed. */
  readonly onFailure: (detail: string) => void;
}

/** EF3: a status, a request and a response each have one place on a real connection, and only a response can wait there. */
export const REAL_LINKS: Omit<LinkLimits, "reaches"> = {
  sentFor(wanted, honest) {
    const [first] = wanted;
    if (honest.type === "status") return [{ message: first?.message.type === "status" ? first.message : honest, delayMs: 0 }];
    if (honest.type !== "request" && honest.type !== "response") return wanted;
    return first === undefined ? [] : [honest.type === "request" ? { ...first, delayMs: 0 } : first];
  },
  canSend: ({ type }) => type !== "response",
};

/** Wraps `open` with the strategies' hooks. */
export function withNetworkHooks(open: OpenFaultyNetwork, parts: NetworkHookParts): OpenNetwork {
  return async (options) => {
    const { self, validators, numbers, handlers } = options;
    if (self === undefined) return open(options);
    const end = (): number => numbers?.end ?? validators.set.validators.length;
    const others: Others = () => Array.from({ length: end() }, (_, link) => ValidatorIndex.of(link)).filter((link) => link !== self);
    const frames = new WeakMap<Message, Uint8Array>();
    const encodeFrame = (message: Message): Uint8Array => {
      const frame = frames.get(message) ?? encodeMessage(message);
      // Caches the frame, since strategies send one message to each recipient separately, and often.
      if (parts.hookState.strategies !== undefined) frames.set(message, frame);
      return frame;
    };
    const claims = createClaims(others);
    let network: FaultyNetwork | undefined;
    const indexOf = (peer: PeerKey): ValidatorIndex | undefined => network?.peers.find((other) => other.peer === peer)?.validator;
    const { hookState } = parts;
    const passage = createPassage(parts);
    network = await open({ ...options, encodeFrame, handlers: hookHandlers(handlers, { passage, indexOf, claims, hookState }) });
    hookState.reaches = (to) =>
      network.peers.some(({ validator, isLinked, peer }) => validator === to && isLinked && network.isBlockedTo?.(peer) !== true);
    hookState.transmit = createTransmitter(network, { frames, claims, ...parts });
    hookState.broadcast = (message) => {
      for (const to of others())
        for (const each of passage.outgoing(message, to)) hookState.transmit(to, each.message, each.delayMs, each.onDelivered);
    };
    return hookNetwork(network, { hookState, passage, indexOf, others });
  };
}

/** The current link numbers of all other validators. The network drops messages to an unassigned number. */
type Others = () => readonly ValidatorIndex[];

/** Passes messages through the active strategies, if there are any. */
interface Passage {
  outgoing(message: WireMessage, to: ValidatorIndex): readonly Outgoing[];
  incoming(message: WireMessage, from: ValidatorIndex | undefined): readonly WireMessage[];
}

function createPassage({ hookState, view }: NetworkHookParts): Passage {
  return {
    outgoing: (message, to) =>
      hookState.strategies?.outgoing(message, { to, kind: kindOf(message), view: view() }) ?? [{ message, delayMs: 0 }],
    incoming: (message, from) => (from === undefined ? undefined : hookState.strategies?.incoming(message, from)) ?? [message],
  };
}

/** The false status that a strategy wants to announce. A real node periodically sends one status to all peers. */
interface Claims {
  claim(status: PeerStatus): void;
  /** Returns the pending status and clears it. */
  take(): PeerStatus | undefined;
  /** The peer for which the next status is made, in rotation. */
  next(): ValidatorIndex | undefined;
}

function createClaims(others: Others): Claims {
  let claimed: PeerStatus | undefined;
  let turn = 0;
  return {
    claim(status) {
      claimed = status;
    },
    take() {
      const taken = claimed;
      claimed = undefined;
      return taken;
    },
    next() {
      const links = others();
      return links[turn++ % links.length];
    },
  };
}

interface Around {
  readonly hookState: HookState;
  readonly passage: Passage;
  readonly indexOf: (peer: PeerKey) => ValidatorIndex | undefined;
}

function hookHandlers(
  handlers: NetworkHandlers,
  { passage, indexOf, claims, hookState }: Around & { readonly claims: Claims },
): NetworkHandlers {
  const indexOfSender = (sender: Sender): ValidatorIndex | undefined => {
    if (sender.type === "validator") return sender.validator;
    return sender.type === "relay" ? indexOf(sender.peer) : undefined;
  };
  let requestCount = 0;
  return {
    ...handlers,
    onMessage(sender, message) {
      for (const seen of passage.incoming(message, indexOfSender(sender))) if (isFrame(seen)) handlers.onMessage(sender, seen);
    },
    async onGossipedTransactions(sender, transactions) {
      const [seen] = passage.incoming({ type: "transactions", transactions }, indexOfSender(sender));
      return seen?.type === "transactions" && handlers.onGossipedTransactions(sender, seen.transactions);
    },
    onPeerStatus(peer, status) {
      for (const seen of passage.incoming({ type: "status", status }, indexOf(peer)))
        if (seen.type === "status") handlers.onPeerStatus(peer, seen.status);
    },
    async onRequest(sender, request) {
      const from = indexOfSender(sender);
      // A strategy tells by this number which request a response belongs to.
      const requestId = requestCount++;
      const [seen] = passage.incoming({ type: "request", requestId, request }, from);
      if (seen?.type !== "request") return never();
      const response = await handlers.onRequest(sender, seen.request);
      if (from === undefined) return response;
      const answer = passage.outgoing({ type: "response", requestId, response }, from)[0];
      if (answer?.message.type !== "response") return never();
      if (answer.delayMs > 0) await new Promise((resolve) => setTimeout(resolve, answer.delayMs));
      answer.onDelivered?.();
      return answer.message.response;
    },
    currentStatus() {
      const status = claims.take() ?? handlers.currentStatus();
      const to = claims.next();
      const reported = to === undefined ? undefined : passage.outgoing({ type: "status", status }, to)[0];
      if (to !== undefined && hookState.reaches(to)) reported?.onDelivered?.();
      return reported?.message.type === "status" ? reported.message.status : status;
    },
  };
}

/** Leaves the requester waiting until its deadline. */
const never = (): Promise<never> => new Promise(() => undefined);

const isFrame = (message: WireMessage): message is Message =>
  message.type !== "status" && message.type !== "request" && message.type !== "response" && message.type !== "bytes";

function createTransmitter(
  network: Network,
  { frames, claims, hookState, onFailure }: { readonly frames: WeakMap<Message, Uint8Array>; readonly claims: Claims } & NetworkHookParts,
): HookState["transmit"] {
  function transmitNow(to: ValidatorIndex, message: WireMessage): void {
    if (isFrame(message)) return network.send(to, message);
    switch (message.type) {
      case "bytes": {
        const stand: Message = { type: "transactions", transactions: [] };
        frames.set(stand, message.frame);
        return network.send(to, stand);
      }
      case "status":
        return claims.claim(message.status);
      case "request": {
        const peer = network.peers.find(({ validator }) => validator === to)?.peer;
        const bounds = { deadlineMs: UNANSWERED_MS, signal: new AbortController().signal };
        // No strategy reads the response.
        if (peer !== undefined) network.request(peer, message.request, bounds).catch(() => undefined);
        return;
      }
      case "response":
        return onFailure("an answer that nobody asked for has no way here");
      default:
        return message satisfies never;
    }
  }
  function transmit(to: ValidatorIndex, message: WireMessage, onDelivered: Outgoing["onDelivered"]): void {
    try {
      transmitNow(to, message);
      if (onDelivered !== undefined && hookState.reaches(to)) onDelivered();
    } catch (error) {
      onFailure(`a ${message.type} cannot be encoded: ${messageOf(error)}`);
    }
  }
  return (to, message, delayMs, onDelivered) => {
    if (delayMs === 0) transmit(to, message, onDelivered);
    else setTimeout(() => transmit(to, message, onDelivered), delayMs);
  };
}

const UNANSWERED_MS = 2_000;

function hookNetwork(network: Network, { hookState, passage, indexOf, others }: Around & { readonly others: Others }): Network {
  const isKeptBack = (message: Message): boolean =>
    (message.type === "vote" && hookState.keptBack.has(message.vote)) ||
    (message.type === "proposal" && hookState.keptBack.has(message.proposal));
  return withInstead(network, {
    broadcast(message, except) {
      if (isKeptBack(message)) return;
      if (hookState.strategies === undefined) network.broadcast(message, except);
      else hookState.broadcast(message);
    },
    send(to, message) {
      if (isKeptBack(message)) return;
      for (const each of passage.outgoing(message, to)) hookState.transmit(to, each.message, each.delayMs, each.onDelivered);
    },
    publishTransactions(transactions, hashes, priority) {
      const message = { type: "transactions", transactions } as const;
      const wanted = hookState.strategies === undefined ? [] : others().map((to) => ({ to, outgoing: passage.outgoing(message, to) }));
      const isUnchanged = wanted.every(
        ({ outgoing: [first, ...more] }) => first?.message === message && first.delayMs === 0 && more.length === 0,
      );
      if (isUnchanged) return network.publishTransactions(transactions, hashes, priority);
      for (const { to, outgoing } of wanted)
        for (const each of outgoing) hookState.transmit(to, each.message, each.delayMs, each.onDelivered);
    },
    async request(peer, request, bounds) {
      const to = indexOf(peer);
      if (to === undefined) return network.request(peer, request, bounds);
      const asked = passage.outgoing({ type: "request", requestId: 0, request }, to)[0];
      if (hookState.reaches(to)) asked?.onDelivered?.();
      const response = asked?.message.type === "request" ? await network.request(peer, asked.message.request, bounds) : undefined;
      const seen = response === undefined ? undefined : passage.incoming({ type: "response", requestId: 0, response }, to)[0];
      if (seen?.type === "response") return seen.response;
      throw new NetworkError({ code: "gone", detail: "a strategy of this validator hides the answer from its machine", cause: undefined });
    },
  });
}
