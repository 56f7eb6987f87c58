/** RS7: the node's side of one connection to its signer. */

import { connect } from "node:net";
import { lookUpName } from "../../command/names/resolver.ts";
import { type NoiseKeyPair, openNoise } from "../../crypto/noise.ts";
import { assert } from "../../types/assert.ts";
import type { ChainId } from "../../types/ids.ts";
import type { FromSigner, ToSigner } from "../../types/signer/messages.ts";
import { Channel, CLOSED_BY_PEER, HANDSHAKE_MS, newLinkKeys, parseHostPort, RESPONSE_BYTES } from "./channel.ts";
import { FIELDS_BYTES_MAX } from "./fields.ts";
import { type Hello, prologueOf, readFromSigner, sendToSigner } from "./wire.ts";

export interface SignerLink {
  /** Dropped before `onOpen` and after `onClosed`. */
  send(message: ToSigner | Hello): void;
  close(reason: string): void;
}

export interface DialOptions {
  readonly chainId: ChainId;
  readonly address: string;
  readonly signerKey: Uint8Array;
  readonly own: NoiseKeyPair;
  readonly onOpen: () => void;
  readonly onMessage: (message: FromSigner) => void;
  /** Called once, and never before `dialSigner` has returned. */
  readonly onClosed: (reason: string) => void;
}

/** A signer says nothing to a node that it does not admit, so the node cannot tell these apart. */
const NOT_ADMITTED =
  "the signer closed the connection in the handshake: it has another key, chain or release, or its signer.json does not list this node";

export function dialSigner(options: DialOptions): SignerLink {
  const target = parseHostPort(options.address);
  assert(target !== undefined, "the configuration has checked the signer's address");
  let opening: ReturnType<typeof openNoise>;
  let isOpen = false;
  const socket = connect({ ...target, lookup: lookUpName });
  const timer = setTimeout(() => channel.close(`no handshake within ${HANDSHAKE_MS} ms`), HANDSHAKE_MS);
  const channel: Channel = new Channel(socket, {
    handshakeBytes: RESPONSE_BYTES,
    messageBytesMax: FIELDS_BYTES_MAX,
    onHandshake(response) {
      const session = opening?.finish(response)?.session;
      if (session === undefined) return channel.close("the other side does not have the signer's key");
      clearTimeout(timer);
      channel.secure(session);
      isOpen = true;
      options.onOpen();
    },
    onMessage(received) {
      const message = readFromSigner(received);
      if (message === undefined) channel.close("a message of the signer is malformed");
      else options.onMessage(message);
    },
    onClosed(reason) {
      clearTimeout(timer);
      options.onClosed(!isOpen && reason === CLOSED_BY_PEER ? NOT_ADMITTED : reason);
    },
  });
  socket.once("connect", () => {
    opening = openNoise({
      prologue: prologueOf(options.chainId),
      own: options.own,
      ephemeral: newLinkKeys(),
      remoteKey: options.signerKey,
    });
    if (opening === undefined) channel.close("the signer's key in the configuration is no valid key");
    else channel.sendHandshake(opening.message);
  });
  return { send: (message) => sendToSigner(channel, message), close: (reason) => channel.close(reason) };
}
