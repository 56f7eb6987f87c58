/** Noise IK against the Cacophony vectors, and against altered messages. */

import t from "tap";
import { noiseKeyPairOf, openNoise, receiveNoise } from "../../crypto/noise.ts";
import { fromHex, toHex } from "../../types/bytes.ts";
import { readVectors } from "../support/vectors.ts";

const published = readVectors("noise/cacophony-ik.json");

t.test("RS7: the handshake and the transport messages are those of the published vectors", { skip: published.missing }, async (t) => {
  const [vector] = published.vectors.vectors;
  const keys = (name: string) => noiseKeyPairOf(fromHex(vector[name]));
  const [first, second, ...later] = vector.messages;
  const opening = openNoise({
    prologue: fromHex(vector.init_prologue),
    own: keys("init_static"),
    ephemeral: keys("init_ephemeral"),
    remoteKey: fromHex(vector.init_remote_static),
    payload: fromHex(first.payload),
  });
  t.equal(toHex(opening.message), first.ciphertext);
  const received = receiveNoise({ prologue: fromHex(vector.resp_prologue), own: keys("resp_static"), message: opening.message });
  t.same([toHex(received.payload), received.remoteKey], [first.payload, keys("init_static").publicKey]);
  const response = received.respond(keys("resp_ephemeral"), fromHex(second.payload));
  t.equal(toHex(response.message), second.ciphertext);
  const finished = opening.finish(response.message);
  t.equal(toHex(finished.payload), second.payload);
  const sessions = [finished.session, response.session];
  for (const [index, { payload, ciphertext }] of later.entries()) {
    t.equal(toHex(sessions[index % 2].encrypt(fromHex(payload))), ciphertext);
    t.equal(toHex(sessions[1 - (index % 2)].decrypt(fromHex(ciphertext))), payload);
  }
});

t.test("RS7: another prologue or key, and altered, short or repeated messages, are refused without an error", async (t) => {
  const [node, signer, ephemeral, other] = [1, 2, 3, 4].map((byte) => noiseKeyPairOf(new Uint8Array(32).fill(byte)));
  const prologue = Uint8Array.of(1);
  const open = (remoteKey = signer.publicKey) => openNoise({ prologue, own: node, ephemeral, remoteKey });
  const flipped = (bytes: Uint8Array, at: number) => bytes.with(at, bytes[at] ^ 1);
  const opening = open();
  const { message } = opening;
  const altered = [
    ...[0, 40, 95].map((at) => flipped(message, at)),
    ...[0, 31, 70, 95].map((length) => message.slice(0, length)),
    new Uint8Array(96),
  ];
  for (const change of [{ prologue: Uint8Array.of(2) }, { own: other }, ...altered.map((message) => ({ message }))])
    t.equal(receiveNoise({ prologue, own: signer, message, ...change }), undefined);
  t.equal(open(new Uint8Array(32)), undefined, "a key of small order");
  const response = receiveNoise({ prologue, own: signer, message }).respond(other);
  for (const bytes of [flipped(response.message, 40), new Uint8Array(48), new Uint8Array(3)]) t.equal(open().finish(bytes), undefined);
  const sent = opening.finish(response.message).session.encrypt(prologue);
  t.same(
    [flipped(sent, 0), sent, sent].map((each) => response.session.decrypt(each)),
    [undefined, prologue, undefined],
  );
});
