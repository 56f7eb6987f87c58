/** A peer without any known key that completes libp2p's encryption, as anybody can, and then breaks the rules inside it: with frames of yamux, and with bytes on
 *  the streams of each protocol, before or after a full node's handshake. */

import { randomBytes } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import type { Connection, MessageStream } from "@libp2p/interface";
import { multiaddr } from "@multiformats/multiaddr";
import { encode } from "it-length-prefixed";
import { validatorSetContext } from "../../../crypto/hashes.ts";
import { genesisSchema, validatorFromJson } from "../../../node/config/genesis_file.ts";
import type { NetworkOptions } from "../../../p2p/options.ts";
import { shakeHandsAsDialer } from "../../../p2p/peers/handshake.ts";
import { CLOCK_PROTOCOL } from "../../../p2p/requests/inquiries.ts";
import { createHost, type Host } from "../../../p2p/transport/host.ts";
import { consensusTopic, HANDSHAKE_PROTOCOL, LINK_PROTOCOLS, REQUEST_PROTOCOLS, SESSION_BYTES } from "../../../p2p/wire.ts";
import { concatBytes } from "../../../types/bytes.ts";
import { type ChainId, Epoch } from "../../../types/ids.ts";
import { encodeMessage } from "../../../types/message.ts";
import { hostOptions, voteMessage } from "../../p2p/support.ts";
import { hostedWith } from "../modules.ts";
import type { Prng } from "../prng.ts";
import { ascii, mutate, pick } from "./delivery.ts";

export type Chain = Pick<NetworkOptions, "chainId" | "validators">;

export interface Stranger {
  readonly host: Host;
  readonly connection: Connection;
  /** Writes below yamux, into the encrypted connection. */
  readonly encrypted: MessageStream;
  /** Resolves to whether it was accepted as a full node. */
  shakeHands(): Promise<boolean>;
}

export const YAMUX = { data: 0, windowUpdate: 1, ping: 2, syn: 1, rst: 8 } as const;

const GOSSIP_PROTOCOL = "/meshsub/1.2.0";
const INQUIRY_PROTOCOLS = [CLOCK_PROTOCOL, ...hostedWith().flatMap(({ node }) => node.inquiry?.(undefined).protocol ?? [])];
const PROTOCOLS = [HANDSHAKE_PROTOCOL, ...LINK_PROTOCOLS, ...REQUEST_PROTOCOLS, ...INQUIRY_PROTOCOLS, GOSSIP_PROTOCOL, "/ipfs/id/1.0.0"];
const DEADLINE_MS = 10_000;
const STREAMS = 8;
const PAUSE_MS = 20;

export async function chainAt(rpcPort: number): Promise<Chain> {
  const response = await fetch(`http://127.0.0.1:${rpcPort}/v1/genesis`, { redirect: "error", signal: AbortSignal.timeout(DEADLINE_MS) });
  const { chainId, genesis } = (await response.json()) as { readonly chainId: ChainId; readonly genesis: unknown };
  const { validators, epoch } = genesisSchema.parse(genesis);
  return { chainId, validators: validatorSetContext({ epoch: Epoch.of(epoch), validators: validators.map(validatorFromJson) }) };
}

/** With a new peer id each time, since the last one may be banned. `transport` is "" or "/ws". The caller stops `host`. */
export async function connectStranger(chain: Chain, to: { readonly port: number; readonly transport: string }): Promise<Stranger> {
  const address = `/ip4/127.0.0.1/tcp/${to.port}${to.transport}`;
  const base = hostOptions(0);
  const peers = base.self === undefined ? [] : [{ validator: base.self, addresses: [address] }];
  const options = { ...base, ...chain, self: undefined, signHandshake: undefined, nodeSeed: randomBytes(32), listen: [], peers };
  const host = await createHost(options, () => false);
  await host.start();
  const connection = await host.dial(multiaddr(address), { signal: AbortSignal.timeout(DEADLINE_MS) }).catch(async (error: unknown) => {
    await host.stop();
    throw error;
  });
  const keyOf = ({ publicKey }: Connection["remotePeer"]): Uint8Array => publicKey?.raw ?? new Uint8Array(32);
  const keys = { ownNodeKey: keyOf(host.peerId), remoteNodeKey: keyOf(connection.remotePeer) };
  return {
    host,
    connection,
    encrypted: (connection as unknown as { readonly muxer: { readonly maConn: MessageStream } }).muxer.maConn,
    async shakeHands() {
      const signal = AbortSignal.timeout(DEADLINE_MS);
      const context = { ...options, ...keys, session: randomBytes(SESSION_BYTES), check: () => undefined };
      return (await shakeHandsAsDialer(await connection.newStream(HANDSHAKE_PROTOCOL, { signal }), context, signal)).ok;
    },
  };
}

export function yamuxHeader(fields: {
  readonly type: number;
  readonly flag: number;
  readonly id: number;
  readonly length: number;
}): Uint8Array {
  const header = Buffer.from([0, fields.type, 0, fields.flag, ...new Uint8Array(8)]);
  header.writeUInt32BE(fields.id, 4);
  header.writeUInt32BE(fields.length, 8);
  return header;
}

/** Rejects when the node ends the connection first, which is its right. */
export async function misbehave(stranger: Stranger, { prng, chainId }: { readonly prng: Prng; readonly chainId: ChainId }): Promise<void> {
  const { connection, encrypted } = stranger;
  for (let count = 0; count < STREAMS && connection.status === "open"; count++) {
    const protocol = pick(prng, PROTOCOLS);
    const bytes = mutate(prng, protocol === GOSSIP_PROTOCOL ? gossipOf(prng, chainId) : messageOf(prng));
    const ending = prng.below(3);
    const stream = await connection.newStream(protocol, { signal: AbortSignal.timeout(DEADLINE_MS) }).catch(() => undefined);
    if (stream?.writeStatus !== "writable") continue;
    stream.send(bytes);
    if (ending === 0) stream.abort(new Error("reset on purpose"));
    if (ending === 1) stream.close().catch(() => undefined);
  }
  await sleep(PAUSE_MS);
  encrypted.send(yamuxFramesOf(prng));
  await sleep(PAUSE_MS);
  if (prng.below(2) === 0) connection.abort(new Error("reset on purpose"));
}

const prefixed = (bytes: Uint8Array): Uint8Array => encode.single(bytes).subarray();

function messageOf(prng: Prng): Uint8Array {
  const body = concatBytes([Uint8Array.of(prng.below(8)), pick(prng, [prng.bytes(prng.below(120)), new Uint8Array(prng.below(48))])]);
  return pick(prng, [prefixed(body), prefixed(body), body, new Uint8Array(12).fill(0xff)]);
}

/** An RPC of gossipsub, in protobuf: one subscription and one message. */
function gossipOf(prng: Prng, chainId: ChainId): Uint8Array {
  const field = (number: number, ...bytes: Uint8Array[]): Uint8Array =>
    concatBytes([Uint8Array.of((number << 3) | 2), prefixed(concatBytes(bytes))]);
  const topic = ascii(consensusTopic(chainId));
  const vote = mutate(prng, encodeMessage(voteMessage(prng.below(6), pick(prng, [1, prng.below(1_000), 2 ** 40]))));
  return prefixed(concatBytes([field(1, Uint8Array.of(8, 1), field(2, topic)), field(2, field(2, vote), field(4, topic))]));
}

function yamuxFramesOf(prng: Prng): Uint8Array {
  const many = (count: number, make: (index: number) => Uint8Array): Uint8Array =>
    concatBytes(Array.from({ length: count }, (_, at) => make(at)));
  const any = (): Uint8Array =>
    yamuxHeader({ type: prng.below(4), flag: prng.below(16), id: prng.below(24), length: pick(prng, [0, 0, 1, 2 ** 32 - 1]) });
  return pick(prng, [
    () => many(20, any),
    () => many(20, any),
    () => prng.bytes(1 + prng.below(100)),
    () => many(5_000, (length) => yamuxHeader({ type: YAMUX.ping, flag: YAMUX.syn, id: 0, length })),
    () =>
      many(2_000, (at) => yamuxHeader({ type: YAMUX.windowUpdate, flag: YAMUX.syn | (YAMUX.rst * (at % 2)), id: 101 + 2 * at, length: 0 })),
    () => concatBytes([yamuxHeader({ type: YAMUX.data, flag: YAMUX.syn, id: 101, length: 2 ** 32 - 1 }), new Uint8Array(200_000)]),
  ])();
}
