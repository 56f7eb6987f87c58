/** BLS by WebAssembly says of everything what the suite of the SDK says. */

import { bls12_381 } from "@noble/curves/bls12-381.js";
import t from "tap";
import { loadFastBls } from "../../client/fast_bls.ts";
import { loadNativeBls, rememberingBls } from "../../client/runtime_bls.ts";
import { createNobleBackend } from "../../crypto/bls_noble.ts";

/** The points with the smallest x that lie on the curves; they are outside the subgroups, as nearly all points are. */
const compressed = (length: number, x: number) =>
  Uint8Array.from({ length }, (_, index) => (index === 0 ? 0x80 : index === length - 1 ? x : 0));
const [strayKey, straySignature] = [compressed(48, 4), compressed(96, 2)];

t.test(
  "CL29 CL30: loadFastBls, blst and remembered checks: the same verdicts on right, wrong, malformed and infinite signatures and keys",
  async (t) => {
    const fast = await loadFastBls();
    const native = await loadNativeBls();
    const counted = t.captureFn(native.verifyAggregate);
    const bls = { verifyAggregate: counted };
    const slow = createNobleBackend();
    const secrets = [1, 2, 3].map((byte) => slow.deriveSecretKey(new Uint8Array(32).fill(byte)));
    const keys = secrets.map(slow.publicKeyOf);
    const message = new Uint8Array(150).fill(9);
    const signature = slow.aggregate(secrets.map((secret) => slow.sign(secret, message)));
    if (signature === undefined) throw new Error("there are signatures");
    const infinity = (length: number) => Uint8Array.from({ length }, (_, index) => (index === 0 ? 0xc0 : 0));
    // Adds up to infinity with the first key.
    const opposite = bls12_381.G1.Point.fromBytes(keys[0] as Uint8Array)
      .negate()
      .toBytes(true);
    const cases: readonly (readonly [string, readonly Uint8Array[], Uint8Array, Uint8Array])[] = [
      ["right", keys, message, signature],
      ["again", keys, message, signature],
      ["a signer too few", keys.slice(1), message, signature],
      ["another message", keys, message.subarray(1), signature],
      ["nobody", [], message, signature],
      ["infinity as signature", keys, message, infinity(96)],
      ["infinity as key", [infinity(48)], message, infinity(96)],
      ["keys that cancel each other", [keys[0] as Uint8Array, opposite], message, infinity(96)],
      ["a short signature", keys, message, signature.subarray(1)],
      ["a signature outside the subgroup", keys, message, straySignature],
      ["a key outside the subgroup", [...keys, strayKey], message, signature],
      ["no signature", keys, message, new Uint8Array(96)],
    ];
    for (const [name, publicKeys, text, proof] of cases) {
      const verdict = fast.verifyAggregate(publicKeys, text, proof);
      t.equal(verdict, name === "right" || name === "again", name);
      t.equal(verdict, slow.verifyAggregate(publicKeys, text, proof), `${name}, by the other one`);
      t.equal(verdict, native.verifyAggregate(publicKeys, text, proof), `${name}, by blst`);
      for (const time of ["once", "twice"]) t.equal(verdict, rememberingBls(bls).verifyAggregate(publicKeys, text, proof), time);
    }
    t.equal(counted.calls.length, 1 + 2 * (cases.length - 2), "the right one is checked once, and each wrong one every time");
  },
);
