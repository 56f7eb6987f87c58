/** BR48: waits for the proven results of packets. All that wait at one end share one request and one check of a certificate for each
 *  state. */

import { pause } from "../../../../client/events.ts";
import { ClientError } from "../../../../client/modules/errors.ts";
import type { Receipt } from "../../../../client/modules/interface.ts";
import { isDelivery, type PacketResult, pageOf, resultIn } from "../wire/packet.ts";
import { type End, ignoreClientError, proveEnd, WAIT_MS } from "./end.ts";
import type { Ends } from "./pairing.ts";

/** The receipt of the transaction that sent a packet, with the packet's proven result. */
export interface PacketReceipt extends Receipt {
  readonly packet: number;
  /** "delivered"; "claim", if the money is held on the peer until its claim is due; or why the packet failed. */
  readonly result: PacketResult;
  /** False: nothing happened on the peer, and the refund has been made. */
  readonly isDelivered: boolean;
}

export interface ResultOptions {
  /** How long to wait for the packet's result. Default: one minute. */
  readonly waitMs?: number | undefined;
  readonly signal?: AbortSignal | undefined;
}

/** forgotten: the end keeps only the last 4,096 results. Undefined: the signal has aborted. */
type Awaited = PacketResult | "forgotten" | undefined;
type AwaitResult = (packet: number, signal: AbortSignal) => Promise<Awaited>;

interface Sent {
  readonly packet: number;
  readonly peerChain: string;
}

const RESULT_WAIT_MS = 60_000;
const RETRY_MS = 250;

export function createResults({ here, peer }: Ends): (receipt: Receipt, options: ResultOptions) => Promise<PacketReceipt> {
  const atPeer = createWatcher(peer, { table: "results", counter: "received" });
  const atHome = createWatcher(here, { table: "outcomes", counter: "settled" });

  /** A delivery counts as soon as the peer proves it, a failure only with its refund. */
  async function resultOf({ packet, peerChain }: Sent, signal: AbortSignal): Promise<Awaited> {
    // A third chain may have a bridge of the same name, with other packets.
    const isPeer = (await peer.client.chain().catch(ignoreClientError))?.chainId === peerChain;
    const early = isPeer ? await atPeer(packet, signal).catch(ignoreClientError) : undefined;
    if (early !== undefined && early !== "forgotten" && isDelivery(early)) return early;
    while (!signal.aborted) {
      const result = await atHome(packet, signal).catch(ignoreClientError);
      if (result !== undefined) return result;
      await pause(RETRY_MS, signal);
    }
    return undefined;
  }

  return async function follow(receipt, options): Promise<PacketReceipt> {
    const { waitMs = RESULT_WAIT_MS } = options;
    const ending = new AbortController();
    const timer = setTimeout(() => ending.abort(), waitMs);
    const signal = AbortSignal.any([ending.signal, ...(options.signal === undefined ? [] : [options.signal])]);
    try {
      const sent = await packetOf(here, receipt, signal);
      const [packet, result] = [sent?.packet, sent && (await resultOf(sent, signal))];
      if (packet !== undefined && result !== undefined && result !== "forgotten")
        return { ...receipt, packet, result, isDelivered: isDelivery(result) };
      const retry = (again: Pick<ResultOptions, "signal"> = {}) => follow(receipt, { waitMs, signal: again.signal });
      throw pendingError({ bridge: here.bridge, receipt, packet, isOld: result === "forgotten", retry });
    } finally {
      clearTimeout(timer);
    }
  };
}

/** The ticket proves which packet a transaction has sent. A node that named another one could make a payment look refunded. */
async function packetOf(end: End, { hash, height }: Receipt, signal: AbortSignal): Promise<Sent | undefined> {
  while (!signal.aborted) {
    const proven = await proveEnd(end, { height, transaction: hash, signal }).catch(ignoreClientError);
    if (proven !== undefined) {
      const ticket = [...proven.tickets.values()].find(({ transaction }) => transaction === hash);
      return ticket && { packet: ticket.packet, peerChain: proven.record.peerChain };
    }
    await pause(RETRY_MS, signal);
  }
  return undefined;
}

function pendingError(given: {
  readonly bridge: string;
  readonly receipt: Receipt;
  readonly packet: number | undefined;
  readonly isOld: boolean;
  readonly retry: () => Promise<Receipt>;
}): ClientError {
  const { bridge, receipt, packet, isOld, retry } = given;
  const where = isOld
    ? "Its result is too old to be proven; the event `settled` has it."
    : "It is delivered or refunded when a relayer runs.";
  const advice = `${where} Do not send it again. See \`sealstone bridge show ${bridge}\`.`;
  const subject = packet === undefined ? `The packet of transaction ${receipt.hash}` : `Packet ${packet}`;
  return new ClientError(`${subject} was sent in block ${receipt.height}, and has no proven result yet. ${advice}`, {
    type: "unfinished",
    reason: "packetPending",
    advice,
    receipt,
    mayHappenUntil: receipt.height,
    retry,
  });
}

interface Waiter {
  readonly packet: number;
  readonly resolve: (result: Awaited) => void;
  readonly reject: (error: unknown) => void;
}

function createWatcher(
  end: End,
  { table, counter }: { readonly table: "results" | "outcomes"; readonly counter: "received" | "settled" },
): AwaitResult {
  const waiters = new Set<Waiter>();
  /** The request under way, and the lowest packet that it asks for. */
  let asking: { readonly first: number; readonly ending: AbortController } | undefined;

  async function ask(first: number, signal: AbortSignal): Promise<void> {
    const proven = await proveEnd(end, { [counter]: first + 1, [table]: first, waitMs: WAIT_MS, signal });
    const answered = [...waiters].filter(({ packet }) => packet >= first && packet < proven.record[counter]);
    for (const { packet, resolve } of answered) {
      const codes = proven[table].get(pageOf(packet))?.codes;
      resolve((codes && resultIn(codes, packet)) ?? "forgotten");
    }
    // A node need not hold a request.
    if (answered.length === 0) await pause(RETRY_MS, signal);
  }

  async function run(): Promise<void> {
    while (waiters.size > 0) {
      const first = [...waiters].reduce((lowest, { packet }) => Math.min(lowest, packet), Number.POSITIVE_INFINITY);
      const ending = new AbortController();
      asking = { first, ending };
      await ask(first, ending.signal).catch((error: unknown) => {
        if (!ending.signal.aborted) for (const { reject } of waiters) reject(error);
      });
    }
    asking = undefined;
  }

  return (packet, signal) =>
    new Promise((resolve, reject) => {
      if (signal.aborted) return resolve(undefined);
      const leaving =
        <T>(settle: (value: T) => void) =>
        (value: T): void => {
          signal.removeEventListener("abort", abort);
          waiters.delete(waiter);
          if (waiters.size === 0) asking?.ending.abort();
          settle(value);
        };
      const waiter = { packet, resolve: leaving(resolve), reject: leaving(reject) };
      const abort = (): void => waiter.resolve(undefined);
      signal.addEventListener("abort", abort);
      waiters.add(waiter);
      if (asking === undefined) void run();
      else if (packet < asking.first) asking.ending.abort();
    });
}
