/** libsodium under libp2p's noise, against noise's own implementation. */

import { noise } from "@chainsafe/libp2p-noise";
import * as fc from "fast-check";
import t from "tap";
import { Uint8ArrayList } from "uint8arraylist";
import { SODIUM_NOISE } from "../../crypto/noise_sodium.ts";
import { noiseOptions } from "../../p2p/transport/noise_crypto.ts";
import { toHex } from "../../types/bytes.ts";
import { holds } from "../support/property.ts";

/** What noise calls, once it has taken its options. */
const cryptoOf = (options) => noise(options)({ logger: { forComponent: () => undefined } }).crypto;
const own = cryptoOf({});
const ours = cryptoOf(noiseOptions());

const bytesOf = (length: number) => Uint8Array.from({ length }, (_, index) => (7 * index) % 251);
const hexOf = (data) => toHex(data.subarray());
const listOf = (bytes: Uint8Array, cut: number) => new Uint8ArrayList(bytes.slice(0, cut), bytes.slice(cut));
const REST = [bytesOf(12), new Uint8Array(0), bytesOf(32)];

t.test("noiseOptions: libsodium is used on this runtime", async (t) => {
  t.ok(noiseOptions().crypto);
  t.not(ours.encrypt, own.encrypt);
});

t.test("noiseOptions: frames of any length, whole or in pieces, are those of noise's own cipher, and decrypt in place", async (t) => {
  const lengths = fc.oneof(fc.nat(1_300), fc.constantFrom(0, 4_080, 65_519));
  const exactly = (length: number) => fc.uint8Array({ minLength: length, maxLength: length });
  const rests = fc.tuple(exactly(12), fc.oneof(exactly(0), exactly(32)), exactly(32));
  await holds(
    t,
    fc.property(lengths, fc.nat(1_400), rests, (length, cut, rest) => {
      const plain = bytesOf(length);
      const frame = Uint8Array.from(own.encrypt(plain, ...rest).subarray());
      const expected = toHex(frame);
      const sealed = [ours.encrypt(plain, ...rest), ours.encrypt(listOf(plain, cut), ...rest)];
      const opened = [ours.decrypt(frame, ...rest), ours.decrypt(listOf(frame, cut), ...rest)];
      const isUnchanged = toHex(frame) === expected;
      opened.push(ours.decrypt(frame, ...rest, frame.subarray(0, length)));
      return (
        isUnchanged && sealed.every((each) => hexOf(each) === expected) && opened.every((each) => hexOf(each) === toHex(bytesOf(length)))
      );
    }),
    60,
  );
});

t.test("noiseOptions: both refuse a wrong tag, text, nonce, key or associated data, and a frame that is cut short", async (t) => {
  const flipped = (bytes: Uint8Array, at: number) => bytes.map((byte, index) => (index === at ? byte ^ 1 : byte));
  for (const length of [1, 5_000]) {
    const frame = Uint8Array.from(own.encrypt(bytesOf(length), ...REST).subarray());
    const cases = {
      "start of the tag": [flipped(frame, length), ...REST],
      "end of the tag": [flipped(frame, length + 15), ...REST],
      text: [flipped(frame, 0), ...REST],
      nonce: [frame, ...REST.with(0, flipped(REST[0], 4))],
      "associated data": [frame, ...REST.with(1, bytesOf(1))],
      key: [frame, ...REST.with(2, flipped(REST[2], 0))],
      "last byte missing": [frame.subarray(0, -1), ...REST],
      "shorter than a tag": [frame.subarray(0, 15), ...REST],
    };
    for (const [name, [bytes, ...rest]] of Object.entries(cases)) {
      for (const crypto of [own, ours]) t.throws(() => crypto.decrypt(bytes, ...rest), undefined, `${name}, ${length} bytes`);
      const copy = bytes.slice();
      t.throws(() => ours.decrypt(copy, ...rest, copy.subarray(0, -16)), undefined, `${name}, in place`);
    }
  }
});

t.test("noiseOptions: keys and hashes agree with noise's own, and both refuse a key of small order", async (t) => {
  const [mine, theirs] = [ours.generateKeypair(), own.generateKeypair()];
  t.equal(hexOf(ours.dh(mine, listOf(theirs.publicKey, 5))), hexOf(own.dh(theirs, mine.publicKey)));
  t.not(hexOf(ours.generateKeypair().privateKey), hexOf(mine.privateKey));
  t.equal(hexOf(ours.hash(listOf(bytesOf(99), 32))), hexOf(own.hash(bytesOf(99))));
  for (const crypto of [own, ours]) t.throws(() => crypto.dh(mine, new Uint8Array(32)));
});

t.test("noiseOptions: where libsodium is missing, lacks a function or writes nothing, noise keeps its own", async (t) => {
  t.strictSame(noiseOptions({}), {});
  const aead = "crypto_aead_chacha20poly1305_ietf";
  for (const name of ["crypto_scalarmult_base", "crypto_scalarmult", `${aead}_encrypt`, `${aead}_decrypt`])
    t.strictSame(noiseOptions({ ...SODIUM_NOISE, [name]: undefined }), {}, name);
  for (const name of [`${aead}_encrypt`, `${aead}_decrypt`]) t.strictSame(noiseOptions({ ...SODIUM_NOISE, [name]: () => 0 }), {}, name);
});
