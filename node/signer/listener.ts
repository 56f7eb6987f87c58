/** RS7: the signer's only listener. It admits the configured nodes, and bounds what anybody else can cost: the number of unfinished
 *  handshakes, their time, and the share of the processor for their key agreements. An admitted connection is never pushed out by them. */

import { type AddressInfo, createServer, type Socket } from "node:net";
import { keepAccepting } from "../../command/accepting.ts";
import { CommandFailure, messageOf } from "../../command/failure.ts";
import { type NoiseKeyPair, receiveNoise } from "../../crypto/noise.ts";
import { bytesEqual, toHex } from "../../types/bytes.ts";
import type { ChainId } from "../../types/ids.ts";
import { Channel, type ChannelMessage, formatHostPort, HANDSHAKE_MS, newLinkKeys, OPENING_BYTES } from "./channel.ts";
import { prologueOf, TO_SIGNER_BYTES_MAX } from "./wire.ts";

export const UNFINISHED_MAX = 64;
/** After a key agreement, the next one waits so many times as long as it took. */
const AGREEMENT_PAUSE_FACTOR = 4;
const AGREEMENT_PAUSE_MS_MAX = 100;

export interface ConnectionHandlers {
  readonly onMessage: (message: ChannelMessage) => void;
  readonly onClosed: (reason: string) => void;
}

export interface ListenerOptions {
  readonly host: string;
  readonly port: number;
  readonly chainId: ChainId;
  readonly own: NoiseKeyPair;
  readonly nodeKeys: readonly Uint8Array[];
  /** Called just before a node's first encrypted message is passed on, because its opening may have been a replay. */
  readonly onAdmitted: (channel: Channel, node: number) => ConnectionHandlers;
  /** An opening was invalid, or from a key that is not configured. */
  readonly onRefused: (what: { readonly from: string; readonly key: string | undefined }) => void;
}

export interface Listener {
  readonly address: string;
  /** Admitted connections are their owner's to close. */
  close(): void;
}

interface Unfinished {
  readonly from: string;
  readonly channel: Channel;
  /** Set while it waits for its key agreement. */
  opening: Uint8Array | undefined;
  node: number | undefined;
}

/** Rejects with CommandFailure "environment" if the address cannot be listened on. */
export async function listen(options: ListenerOptions): Promise<Listener> {
  const { host, port } = options;
  const handshakes = new Handshakes(options);
  const server = createServer((socket) => handshakes.accept(socket));
  await new Promise<void>((resolve, reject) => {
    // The listener stays, so that a later error, such as a failed accept, does not end the signer.
    server.on("error", (cause) => {
      const message = `the signer cannot listen on ${formatHostPort(host, port)} (${messageOf(cause)}); free the port, or change "listen"`;
      reject(new CommandFailure("environment", message, { cause }));
    });
    server.listen({ host, port }, resolve);
  });
  keepAccepting(server);
  return {
    address: formatHostPort(host, (server.address() as AddressInfo).port),
    close() {
      server.close();
      handshakes.close();
    },
  };
}

class Handshakes {
  readonly #options: ListenerOptions;
  /** Oldest first. */
  readonly #unfinished = new Set<Unfinished>();
  #pause: ReturnType<typeof setTimeout> | undefined;

  constructor(options: ListenerOptions) {
    this.#options = options;
  }

  accept(socket: Socket): void {
    let handlers: ConnectionHandlers | undefined;
    const timer = setTimeout(() => channel.close("the handshake took too long"), HANDSHAKE_MS);
    const finish = (): void => {
      clearTimeout(timer);
      this.#unfinished.delete(entry);
    };
    const channel: Channel = new Channel(socket, {
      handshakeBytes: OPENING_BYTES,
      messageBytesMax: TO_SIGNER_BYTES_MAX,
      onHandshake: (opening) => {
        entry.opening = opening;
        if (this.#pause === undefined) this.#agreeNext();
      },
      onMessage: (message) => {
        if (handlers === undefined && entry.node !== undefined) {
          finish();
          handlers = this.#options.onAdmitted(channel, entry.node);
        }
        handlers?.onMessage(message);
      },
      onClosed: (reason) => (handlers === undefined ? finish() : handlers.onClosed(reason)),
    });
    const entry: Unfinished = { from: socket.remoteAddress ?? "", channel, opening: undefined, node: undefined };
    this.#unfinished.add(entry);
    if (this.#unfinished.size <= UNFINISHED_MAX) return;
    // The busiest addresses lose their oldest, and a silent one before one that has sent its opening. If a tie went against the newest,
    // one idle socket from each of enough addresses would keep every node out.
    const groups = this.#bySource();
    const busiest = groups.filter(({ length }) => length === groups.at(-1)?.length).flat();
    const silent = busiest.find((each) => each !== entry && each.opening === undefined && each.node === undefined);
    (silent ?? busiest[0])?.channel.close("too many handshakes");
  }

  close(): void {
    clearTimeout(this.#pause);
    for (const { channel } of this.#unfinished) channel.close("the signer is stopping");
  }

  /** The address with the fewest goes first, so that a flood from elsewhere does not delay a node. */
  #agreeNext(): void {
    this.#pause = undefined;
    const entry = this.#bySource()
      .flat()
      .find(({ opening }) => opening !== undefined);
    if (entry?.opening === undefined) return;
    const startMs = performance.now();
    this.#agree(entry, entry.opening);
    const pauseMs = Math.min(AGREEMENT_PAUSE_FACTOR * (performance.now() - startMs), AGREEMENT_PAUSE_MS_MAX);
    this.#pause = setTimeout(() => this.#agreeNext(), pauseMs);
  }

  #agree(entry: Unfinished, message: Uint8Array): void {
    const { chainId, own, nodeKeys, onRefused } = this.#options;
    entry.opening = undefined;
    const received = receiveNoise({ prologue: prologueOf(chainId), own, message });
    const node = nodeKeys.findIndex((key) => received !== undefined && bytesEqual(key, received.remoteKey));
    if (received === undefined || node < 0) {
      onRefused({ from: entry.from, key: received && toHex(received.remoteKey) });
      entry.channel.close("not admitted");
      return;
    }
    const response = received.respond(newLinkKeys());
    entry.node = node;
    entry.channel.sendHandshake(response.message);
    entry.channel.secure(response.session);
  }

  /** Ascending by the number of handshakes of an address. */
  #bySource(): readonly (readonly Unfinished[])[] {
    return [...Map.groupBy(this.#unfinished, ({ from }) => from).values()].sort((left, right) => left.length - right.length);
  }
}
