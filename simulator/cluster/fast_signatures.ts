/** Deterministic test doubles of the signature backends, a thousand times faster than the curves and with the same laws (SIM4). A BLS
 *  signature is magic ‖ 23 words mixed from the secret key and the message. Aggregation adds word by word modulo 2^32, so it is
 *  associative and commutative, like adding curve points. Verification needs the secret keys, which the backend remembers from
 *  `publicKeyOf`; an unknown key verifies nothing. A forgery without the secret key takes 2^96 tries. Only for simulation and tests: the
 *  holder of the backend could sign for everybody. */

import { sha256 } from "../../crypto/hashes.ts";
import type { BlsBackend, VerifyEd25519 } from "../../types/backends.ts";
import { bytesEqual, concatBytes, toHex } from "../../types/bytes.ts";
import { createSlabs } from "../../types/collections/slab.ts";

const SIGNATURE_BYTES = 96;
const ED25519_SIGNATURE_BYTES = 64;
const MAGIC = 0x5ea1_57e1;
const WORDS = SIGNATURE_BYTES / 4 - 1;
const ED25519_WORDS = ED25519_SIGNATURE_BYTES / 4;

export interface FastBls extends BlsBackend {
  /** How often each check ran, for tests on cost (R11). */
  readonly counts: { verify: number; verifyAggregate: number; aggregate: number };
}

export function createFastBls(): FastBls {
  const keys = createKeyRing();
  const counts = { verify: 0, verifyAggregate: 0, aggregate: 0 };
  const sum = new Int32Array(WORDS);
  const words = new Int32Array(WORDS);

  function publicKeyOf(secretKey: Uint8Array): Uint8Array {
    const publicKey = concatBytes([sha256(concatBytes([Uint8Array.of(1), secretKey])), new Uint8Array(16).fill(0xb1)]);
    keys.remember(publicKey, secretKey);
    return publicKey;
  }

  function holds(publicKeys: readonly Uint8Array[], message: Uint8Array, signature: Uint8Array): boolean {
    if (publicKeys.length === 0 || !isWellFormed(signature)) return false;
    sum.fill(0);
    for (const publicKey of publicKeys) {
      const secret = keys.secretOf(publicKey);
      if (secret === undefined) return false;
      mixInto(words, secret, message);
      for (let index = 0; index < WORDS; index++) sum[index] = (sum[index] as number) + (words[index] as number);
    }
    for (let index = 0; index < WORDS; index++) if (wordAt(signature, index + 1) !== sum[index]) return false;
    return true;
  }

  function sign(secretKey: Uint8Array, message: Uint8Array): Uint8Array {
    mixInto(words, stateOf(secretKey), message);
    return serialize(words);
  }

  function aggregate(signatures: readonly Uint8Array[]): Uint8Array | undefined {
    counts.aggregate++;
    sum.fill(0);
    for (const signature of signatures) {
      if (!isWellFormed(signature)) return undefined;
      for (let index = 0; index < WORDS; index++) sum[index] = (sum[index] as number) + wordAt(signature, index + 1);
    }
    return signatures.length === 0 ? undefined : serialize(sum);
  }

  return {
    name: "fast",
    counts,
    deriveSecretKey: (seed) => sha256(concatBytes([Uint8Array.of(0), seed])),
    isSecretKey: (secretKey) => secretKey.length === 32,
    publicKeyOf,
    isPublicKey: (publicKey) => keys.secretOf(publicKey) !== undefined,
    sign,
    verify(publicKey, message, signature) {
      counts.verify++;
      return holds([publicKey], message, signature);
    },
    aggregate,
    verifyAggregate(publicKeys, message, signature) {
      counts.verifyAggregate++;
      return holds(publicKeys, message, signature);
    },
    certify(publicKeys, message, signatures) {
      const signature = aggregate(signatures);
      counts.verifyAggregate++;
      return signature !== undefined && holds(publicKeys, message, signature) ? signature : undefined;
    },
    verifyBatch: (sets) => sets.length > 0 && sets.every((set) => holds(set.publicKeys, set.message, set.signature)),
    provePossession: (secretKey) => sign(secretKey, publicKeyOf(secretKey)),
    verifyPossession: (publicKey, proof) => holds([publicKey], publicKey, proof),
  };
}

/** The Ed25519 double: 64 bytes mixed from secret key and message. It remembers keys in the same way. */
export function createFastEd25519(): {
  publicKeyOf(secretKey: Uint8Array): Uint8Array;
  sign(secretKey: Uint8Array, message: Uint8Array): Uint8Array;
  readonly verify: VerifyEd25519;
} {
  const keys = createKeyRing();
  const words = new Int32Array(ED25519_WORDS);

  function signWith(secret: KeyState, message: Uint8Array): Uint8Array {
    mixInto(words, secret, message);
    const signature = new Uint8Array(ED25519_SIGNATURE_BYTES);
    for (let index = 0; index < ED25519_WORDS; index++) putWord(signature, index, words[index] as number);
    return signature;
  }

  return {
    publicKeyOf(secretKey) {
      const publicKey = sha256(concatBytes([Uint8Array.of(3), secretKey]));
      keys.remember(publicKey, secretKey);
      return publicKey;
    },
    sign: (secretKey, message) => signWith(stateOf(secretKey), message),
    verify(publicKey, message, signature) {
      const secret = keys.secretOf(publicKey);
      return secret !== undefined && bytesEqual(signWith(secret, message), signature);
    },
  };
}

/** The first 128 bits of a secret key, which seed the mixing. */
type KeyState = Readonly<Record<"a" | "b" | "c" | "d", number>>;

interface KeyRing {
  remember(publicKey: Uint8Array, secretKey: Uint8Array): void;
  secretOf(publicKey: Uint8Array): KeyState | undefined;
}

function createKeyRing(): KeyRing {
  const secrets = new Map<string, KeyState>();
  const byIdentity = new WeakMap<Uint8Array, KeyState>();
  return {
    remember: (publicKey, secretKey) => secrets.set(toHex(publicKey), stateOf(secretKey)),
    secretOf(publicKey) {
      const known = byIdentity.get(publicKey);
      if (known !== undefined) return known;
      const found = secrets.get(toHex(publicKey));
      // Keys of a validator set are the same arrays all along; callers never write to them.
      if (found !== undefined) byIdentity.set(publicKey, found);
      return found;
    },
  };
}

function stateOf(secretKey: Uint8Array): KeyState {
  const bigEndian = (at: number): number =>
    ((secretKey[at] as number) << 24) |
    ((secretKey[at + 1] as number) << 16) |
    ((secretKey[at + 2] as number) << 8) |
    (secretKey[at + 3] as number);
  return { a: bigEndian(0), b: bigEndian(4), c: bigEndian(8), d: bigEndian(12) };
}

/** Fills `words` from key and message: four lanes of 32 bits take the message in and are then squeezed. */
function mixInto(words: Int32Array, secret: KeyState, message: Uint8Array): void {
  let { a, b, c, d } = secret;
  const { length } = message;
  for (let index = 0; index + 3 < length; index += 4) {
    const word = wordAt(message, index >> 2);
    a = Math.imul(a ^ word, 0x9e37_79b1) ^ (b >>> 15);
    b = Math.imul(b + word, 0x85eb_ca77) ^ (c >>> 13);
    c = Math.imul(c ^ a, 0xc2b2_ae3d) ^ (d >>> 16);
    d = Math.imul(d + b, 0x27d4_eb2f) ^ (a >>> 14);
  }
  for (let index = length & ~3; index < length; index++) {
    a = Math.imul(a ^ (message[index] as number), 0x9e37_79b1);
    d = Math.imul(d + a, 0x27d4_eb2f) ^ (a >>> 14);
  }
  a ^= length;
  for (let index = 0; index < words.length; index++) {
    a = Math.imul(a ^ (a >>> 16) ^ d, 0x85eb_ca6b);
    b = Math.imul(b ^ (b >>> 13) ^ a, 0xc2b2_ae35);
    c = Math.imul(c ^ (c >>> 16) ^ b, 0x9e37_79b1);
    d = Math.imul(d ^ (d >>> 15) ^ c, 0x27d4_eb2f);
    words[index] = a ^ b ^ c ^ d;
  }
}

/** The empty sum (the point at infinity) is not well formed. */
function isWellFormed(signature: Uint8Array): boolean {
  if (signature.length !== SIGNATURE_BYTES || wordAt(signature, 0) !== MAGIC) return false;
  for (let index = 1; index <= WORDS; index++) if (wordAt(signature, index) !== 0) return true;
  return false;
}

const signatureOfLength = createSlabs();

function serialize(words: Int32Array): Uint8Array {
  const bytes = signatureOfLength(SIGNATURE_BYTES);
  putWord(bytes, 0, MAGIC);
  for (let index = 0; index < WORDS; index++) putWord(bytes, index + 1, words[index] as number);
  return bytes;
}

/** Little-endian. Creating a DataView would cost more than reading all words of a signature. */
function wordAt(bytes: Uint8Array, index: number): number {
  const at = 4 * index;
  return (bytes[at] as number) | ((bytes[at + 1] as number) << 8) | ((bytes[at + 2] as number) << 16) | ((bytes[at + 3] as number) << 24);
}

function putWord(bytes: Uint8Array, index: number, word: number): void {
  for (let byte = 0; byte < 4; byte++) bytes[4 * index + byte] = word >> (8 * byte);
}
