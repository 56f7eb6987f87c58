/** Visits a peer port under a new peer id each time, and leaves without the handshake. A visit causes all the state that libp2p keeps
 *  for a peer: a record, an observed address, a subscription, a message and a backoff of years. One host makes all visits, to be cheap. */

import { RPC } from "@chainsafe/libp2p-gossipsub/message";
import { noise } from "@chainsafe/libp2p-noise";
import { generateKeyPair, publicKeyToProtobuf } from "@libp2p/crypto/keys";
import type { PublicKey } from "@libp2p/interface";
import { tcp } from "@libp2p/tcp";
import { yamux } from "@libp2p/yamux";
import { type Multiaddr, multiaddr } from "@multiformats/multiaddr";
import { encode } from "it-length-prefixed";
import { createLibp2p } from "libp2p";
import { transactionsTopic } from "../../../p2p/wire.ts";
import { asciiBytes, concatBytes } from "../../../types/bytes.ts";
import type { ChainId } from "../../../types/ids.ts";

export interface Visitor {
  /** `beforeLeaving` runs while the connection is open. Returns the key of this visit. */
  visit(address: Multiaddr, beforeLeaving?: (key: PublicKey) => Promise<void>): Promise<PublicKey>;
  stop(): Promise<void>;
}

const field = (number: number, bytes: Uint8Array): Uint8Array => concatBytes([Uint8Array.of((number << 3) | 2, bytes.length), bytes]);

export async function startVisitor(chainId: ChainId): Promise<Visitor> {
  const host = await createLibp2p({
    transports: [tcp()],
    connectionEncrypters: [noise()],
    streamMuxers: [yamux()],
    connectionMonitor: { enabled: false },
  });
  const topic = transactionsTopic(chainId);
  let identified = Promise.withResolvers<void>();
  let visits = 0;
  await host.handle("/ipfs/id/1.0.0", async (stream) => {
    const key = publicKeyToProtobuf(host.components.privateKey.publicKey);
    // Only text in a message: nobody connects to it.
    const observed = multiaddr(`/ip4/11.0.0.1/tcp/${1 + (visits % 65_535)}/ws`).bytes;
    stream.send(encode.single(concatBytes([field(1, key), field(3, asciiBytes("/other")), field(4, observed)])));
    await stream.close();
    identified.resolve();
  });
  return {
    async visit(address, beforeLeaving) {
      const privateKey = await generateKeyPair("Ed25519");
      host.components.privateKey = privateKey;
      identified = Promise.withResolvers();
      visits++;
      const connection = await host.dial(address, { force: true });
      connection.addEventListener("close", () => identified.resolve());
      const stream = await connection.newStream("/meshsub/1.2.0");
      const control = { ihave: [], iwant: [], graft: [], idontwant: [], prune: [{ topicID: topic, peers: [], backoff: 2 ** 30 }] };
      const messages = [{ topic, data: privateKey.publicKey.raw }];
      stream.send(encode.single(RPC.encode({ subscriptions: [{ topic, subscribe: true }], messages, control })));
      await Promise.all([stream.close(), identified.promise]);
      await beforeLeaving?.(privateKey.publicKey);
      await connection.close();
      return privateKey.publicKey;
    },
    stop: async () => void (await host.stop()),
  };
}
