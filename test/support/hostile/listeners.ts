/** Sends a bounded number of hostile connections to each listener that is named, all on 127.0.0.1. */

import { createPrng } from "../prng.ts";
import { createSender, type Sender, type Target } from "./delivery.ts";
import {
  controlRequests,
  eventSocketRequests,
  httpRequests,
  orderLinkRequests,
  peerRequests,
  peerSocketRequests,
  type Requests,
} from "./requests.ts";
import { type Chain, chainAt, connectStranger, misbehave } from "./stranger.ts";

/** Ports, but for `control`. What is left out gets nothing. */
export interface Listeners {
  /** Of a node. The chain is read from there too. */
  readonly rpc: number;
  /** libp2p of that node, over TCP and over `/ws`. */
  readonly tcp?: number | undefined;
  readonly ws?: number | undefined;
  readonly gateway?: number | undefined;
  readonly dashboard?: number | undefined;
  /** The path of a testnet's control socket. */
  readonly control?: string | undefined;
}

export interface Amount {
  readonly seed: number;
  /** Connections of each kind to each listener. */
  readonly count: number;
}

export interface HostileRun {
  /** By listener: how often each thing happened. */
  readonly counts: Readonly<Record<string, Readonly<Record<string, number>>>>;
  /** Some connections are still open, silent and unread. This closes them. */
  release(): void;
}

const AT_ONCE = 16;
/** One encrypted connection costs as much as so many plain ones. */
const STRANGER_COST = 20;

export async function sendHostile(listeners: Listeners, amount: Amount): Promise<HostileRun> {
  const { rpc, tcp, ws, gateway, dashboard, control } = listeners;
  const chain = await chainAt(rpc);
  const at = (port: number | undefined): Target | undefined => (port === undefined ? undefined : { port });
  const plain: readonly (readonly [name: string, target: Target | undefined, requests: Requests])[] = [
    ["rpc", at(rpc), httpRequests],
    ["event socket", at(rpc), eventSocketRequests],
    ["tcp", at(tcp), peerRequests],
    ["ws", at(ws), peerSocketRequests],
    ["gateway", at(gateway), httpRequests],
    ["dashboard", at(dashboard), httpRequests],
    ["control", control === undefined ? undefined : { path: control }, controlRequests],
    ["order link", at(rpc), orderLinkRequests],
    ["order link of the gateway", at(gateway), orderLinkRequests],
    ["order link of the dashboard", at(dashboard), orderLinkRequests],
  ];
  const senders = new Map<string, Sender>();
  const seeds = createPrng(amount.seed);
  const senderFor = (name: string): Sender => senders.set(name, createSender(createPrng(seeds.below(2 ** 32)))).get(name) as Sender;
  // First, while no silent connection takes the place of a handshake.
  for (const [name, port, transport] of [["encrypted tcp", tcp, ""] as const, ["encrypted ws", ws, "/ws"] as const])
    if (port !== undefined) await sendStrangers(senderFor(name), { chain, port, transport, ...amount, seed: seeds.below(2 ** 32) });
  for (const [name, target, requests] of plain) {
    if (target === undefined) continue;
    const [sender, prng] = [senderFor(name), createPrng(seeds.below(2 ** 32))];
    let left = amount.count;
    const work = async (): Promise<void> => {
      while (left-- > 0) await sender.send(target, requests(prng));
    };
    await Promise.all(Array.from({ length: AT_ONCE }, work));
  }
  return {
    counts: Object.fromEntries([...senders].map(([name, { counts }]) => [name, Object.fromEntries([...counts].sort())])),
    release() {
      for (const sender of senders.values()) sender.release();
    },
  };
}

async function sendStrangers(sender: Sender, given: Amount & { readonly chain: Chain; readonly port: number; readonly transport: string }) {
  const { chain } = given;
  for (let index = 0; index < given.count / STRANGER_COST; index++) {
    const stranger = await connectStranger(chain, given).catch(() => undefined);
    sender.count(stranger === undefined ? "refused" : "encrypted");
    if (stranger === undefined) continue;
    try {
      if (index % 3 !== 2 && (await stranger.shakeHands())) sender.count("full node");
      await misbehave(stranger, { prng: createPrng(given.seed + index), chainId: chain.chainId });
    } catch {
      // The node has closed the connection under our writes.
      sender.count("cut off");
    } finally {
      await stranger.host.stop();
    }
  }
}
