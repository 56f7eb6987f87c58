/** libsodium for libp2p's noise, through its `crypto` option. The bytes on the wire are those of noise's own implementation. A frame takes
 *  one call, and is decrypted in place. */

import { Buffer } from "node:buffer";
import { hash, randomBytes } from "node:crypto";
import { type ICryptoInterface, type KeyPair, type NoiseInit, pureJsCrypto } from "@chainsafe/libp2p-noise";
import { SODIUM_NOISE, type SodiumNoise } from "../../crypto/noise_sodium.ts";
import { bytesEqual } from "../../types/bytes.ts";

const KEY_BYTES = 32;
const NONCE_BYTES = 12;
const TAG_BYTES = 16;

/** Where libsodium lacks a function or does not work, the options are empty, and noise uses its own implementation. */
export function noiseOptions(sodium: SodiumNoise = SODIUM_NOISE): Pick<NoiseInit, "crypto"> {
  const crypto = cryptoOf(sodium);
  return isWorking(crypto) ? { crypto } : {};
}

function cryptoOf(sodium: SodiumNoise): ICryptoInterface {
  function keyPairOf(privateKey: Uint8Array): KeyPair {
    const publicKey = new Uint8Array(KEY_BYTES);
    sodium.crypto_scalarmult_base(publicKey, privateKey);
    return { publicKey, privateKey };
  }

  return {
    hashSHA256: (data) => hash("sha256", data.subarray(), "buffer"),
    getHKDF: pureJsCrypto.getHKDF,
    generateX25519KeyPair: () => keyPairOf(randomBytes(KEY_BYTES)),
    generateX25519KeyPairFromSeed: keyPairOf,
    generateX25519SharedKey(privateKey, publicKey) {
      const shared = new Uint8Array(KEY_BYTES);
      sodium.crypto_scalarmult(shared, privateKey.subarray(), publicKey.subarray());
      return shared;
    },
    chaCha20Poly1305Encrypt(plaintext, nonce, associated, key) {
      const frame = Buffer.allocUnsafe(plaintext.byteLength + TAG_BYTES);
      sodium.crypto_aead_chacha20poly1305_ietf_encrypt(frame, joinedIn(frame, plaintext), associated, null, nonce, key);
      return frame;
    },
    // A handshake gives no `into`, since it hashes the ciphertext afterwards.
    chaCha20Poly1305Decrypt(ciphertext, nonce, associated, key, into) {
      if (ciphertext.byteLength < TAG_BYTES) throw new Error("a noise frame is shorter than its tag");
      const plaintext = into ?? new Uint8Array(ciphertext.byteLength - TAG_BYTES);
      sodium.crypto_aead_chacha20poly1305_ietf_decrypt(plaintext, null, ciphertext.subarray(), associated, nonce, key);
      return plaintext;
    },
  };
}

/** The pieces of a list are joined at the start of `space`, which saves a buffer. */
function joinedIn(space: Uint8Array, data: Uint8Array | Iterable<Uint8Array>): Uint8Array {
  if (data instanceof Uint8Array) return data;
  let end = 0;
  for (const piece of data) {
    space.set(piece, end);
    end += piece.length;
  }
  return space.subarray(0, end);
}

/** Calls each of libsodium's functions once, and compares the cipher with noise's portable one. */
function isWorking(crypto: ICryptoInterface): boolean {
  try {
    const { privateKey, publicKey } = crypto.generateX25519KeyPair();
    const rest = [new Uint8Array(NONCE_BYTES), publicKey, crypto.generateX25519SharedKey(privateKey, publicKey)] as const;
    const frame = crypto.chaCha20Poly1305Encrypt(publicKey, ...rest).subarray();
    const expected = pureJsCrypto.chaCha20Poly1305Encrypt(publicKey, ...rest).subarray();
    return bytesEqual(frame, expected) && bytesEqual(crypto.chaCha20Poly1305Decrypt(frame, ...rest).subarray(), publicKey);
  } catch {
    // A function is missing, or the runtime cannot call it.
    return false;
  }
}
