/** Noise_IK_25519_ChaChaPoly_SHA256, for the connection to a remote signer. Pure: the caller draws the ephemeral keys.
 *
 *    initiator → responder   e, es, s, ss     (the initiator knows the responder's static key)
 *    responder → initiator   e, ee, se
 *
 *  The first message can be replayed. Only a transport message shows that the initiator is there.
 *  Source: The Noise Protocol Framework, revision 34, sections 5, 7.5 and 12. */

import { x25519 } from "@noble/curves/ed25519.js";
import { hkdf } from "@noble/hashes/hkdf.js";
import { sha256 } from "@noble/hashes/sha2.js";
import { asciiBytes, concatBytes } from "../types/bytes.ts";
import { SODIUM_NOISE } from "./noise_sodium.ts";

export const NOISE_KEY_BYTES = 32;
export const NOISE_TAG_BYTES = 16;
export const NOISE_MESSAGE_BYTES_MAX = 65_535;

export interface NoiseKeyPair {
  readonly secretKey: Uint8Array;
  readonly publicKey: Uint8Array;
}

/** Any 32 random bytes are a secret key. */
export const noiseKeyPairOf = (secretKey: Uint8Array): NoiseKeyPair => ({ secretKey, publicKey: x25519.getPublicKey(secretKey) });

/** The two directions of an open connection. Messages must be decrypted in the order of their encryption. The result is written to
 *  the start of `into` if that is given, which may be where the input starts. */
export interface NoiseSession {
  encrypt(plaintext: Uint8Array, into?: Uint8Array): Uint8Array;
  /** Undefined for a message that is forged, altered, repeated or out of order. */
  decrypt(ciphertext: Uint8Array, into?: Uint8Array): Uint8Array | undefined;
}

export interface NoiseOpening {
  readonly message: Uint8Array;
  /** Takes the response, once. Undefined unless it is from the holder of the responder's key. */
  finish(response: Uint8Array): { readonly payload: Uint8Array; readonly session: NoiseSession } | undefined;
}

export interface ReceivedOpening {
  /** The initiator's static key. */
  readonly remoteKey: Uint8Array;
  readonly payload: Uint8Array;
  /** Call it once, if that key is admitted. */
  respond(ephemeral: NoiseKeyPair, payload?: Uint8Array): { readonly message: Uint8Array; readonly session: NoiseSession };
}

/** Undefined if `remoteKey` is a point of small order. */
export function openNoise(given: {
  readonly prologue: Uint8Array;
  readonly own: NoiseKeyPair;
  readonly ephemeral: NoiseKeyPair;
  readonly remoteKey: Uint8Array;
  readonly payload?: Uint8Array;
}): NoiseOpening | undefined {
  const { own, ephemeral, remoteKey } = given;
  const state = new SymmetricState(given.prologue, remoteKey);
  state.mixHash(ephemeral.publicKey);
  if (!state.mixSecret(ephemeral, remoteKey)) return undefined;
  const sealedKey = state.encrypt(own.publicKey);
  state.mixSecret(own, remoteKey);
  return {
    message: concatBytes([ephemeral.publicKey, sealedKey, state.encrypt(given.payload ?? NOTHING)]),
    finish(response) {
      const remoteEphemeral = response.subarray(0, NOISE_KEY_BYTES);
      state.mixHash(remoteEphemeral);
      if (!state.mixSecret(ephemeral, remoteEphemeral) || !state.mixSecret(own, remoteEphemeral)) return undefined;
      const payload = state.decrypt(response.subarray(NOISE_KEY_BYTES));
      return payload && { payload, session: state.split({ isInitiator: true }) };
    },
  };
}

/** Undefined unless the message is an opening for our key and this prologue. Never throws. */
export function receiveNoise(given: {
  readonly prologue: Uint8Array;
  readonly own: NoiseKeyPair;
  readonly message: Uint8Array;
}): ReceivedOpening | undefined {
  const { own, message } = given;
  const payloadAt = 2 * NOISE_KEY_BYTES + NOISE_TAG_BYTES;
  const state = new SymmetricState(given.prologue, own.publicKey);
  const remoteEphemeral = message.slice(0, NOISE_KEY_BYTES);
  state.mixHash(remoteEphemeral);
  if (!state.mixSecret(own, remoteEphemeral)) return undefined;
  const remoteKey = state.decrypt(message.subarray(NOISE_KEY_BYTES, payloadAt));
  if (remoteKey === undefined || !state.mixSecret(own, remoteKey)) return undefined;
  const payload = state.decrypt(message.subarray(payloadAt));
  if (payload === undefined) return undefined;
  return {
    remoteKey,
    payload,
    respond(ephemeral, ownPayload = NOTHING) {
      state.mixHash(ephemeral.publicKey);
      state.mixSecret(ephemeral, remoteEphemeral);
      state.mixSecret(ephemeral, remoteKey);
      return { message: concatBytes([ephemeral.publicKey, state.encrypt(ownPayload)]), session: state.split({ isInitiator: false }) };
    },
  };
}

const NOTHING = new Uint8Array(0);
/** It has exactly the length of a hash, and so is the first hash itself. */
const PROTOCOL_NAME = asciiBytes("Noise_IK_25519_ChaChaPoly_SHA256");

/** Every block that a validator votes for passes this cipher (RS19), so it is libsodium's. */
const { crypto_aead_chacha20poly1305_ietf_encrypt: encrypt, crypto_aead_chacha20poly1305_ietf_decrypt: decrypt } = SODIUM_NOISE;

const outputOf = (length: number, into: Uint8Array | undefined): Uint8Array => into?.subarray(0, length) ?? new Uint8Array(length);

class CipherState {
  readonly #key: Uint8Array;
  #count = 0n;

  constructor(key: Uint8Array) {
    this.#key = key;
  }

  encrypt(plaintext: Uint8Array, associated: Uint8Array, into?: Uint8Array): Uint8Array {
    const ciphertext = outputOf(plaintext.length + NOISE_TAG_BYTES, into);
    encrypt(ciphertext, plaintext, associated, null, this.#nonce(), this.#key);
    this.#count += 1n;
    return ciphertext;
  }

  decrypt(ciphertext: Uint8Array, associated: Uint8Array, into?: Uint8Array): Uint8Array | undefined {
    if (ciphertext.length < NOISE_TAG_BYTES) return undefined;
    const plaintext = outputOf(ciphertext.length - NOISE_TAG_BYTES, into);
    try {
      decrypt(plaintext, null, ciphertext, associated, this.#nonce(), this.#key);
      this.#count += 1n;
      return plaintext;
    } catch {
      // The cipher throws when the tag is wrong.
      return undefined;
    }
  }

  #nonce(): Uint8Array {
    const nonce = new Uint8Array(12);
    new DataView(nonce.buffer).setBigUint64(4, this.#count, true);
    return nonce;
  }
}

class SymmetricState {
  #hash: Uint8Array = PROTOCOL_NAME;
  #chainingKey: Uint8Array = PROTOCOL_NAME;
  /** IK mixes a secret before it encrypts anything, so this key is never used. */
  #cipher = new CipherState(NOTHING);

  constructor(prologue: Uint8Array, responderKey: Uint8Array) {
    this.mixHash(prologue);
    this.mixHash(responderKey);
  }

  mixHash(bytes: Uint8Array): void {
    this.#hash = sha256(concatBytes([this.#hash, bytes]));
  }

  /** False if `publicKey` has the wrong length or a small order, for which the curve throws. */
  mixSecret({ secretKey }: NoiseKeyPair, publicKey: Uint8Array): boolean {
    let secret: Uint8Array;
    try {
      secret = x25519.getSharedSecret(secretKey, publicKey);
    } catch {
      return false;
    }
    const [chainingKey, key] = this.#derive(secret);
    this.#chainingKey = chainingKey;
    this.#cipher = new CipherState(key);
    return true;
  }

  encrypt(plaintext: Uint8Array): Uint8Array {
    const ciphertext = this.#cipher.encrypt(plaintext, this.#hash);
    this.mixHash(ciphertext);
    return ciphertext;
  }

  decrypt(ciphertext: Uint8Array): Uint8Array | undefined {
    const plaintext = this.#cipher.decrypt(ciphertext, this.#hash);
    this.mixHash(ciphertext);
    return plaintext;
  }

  split({ isInitiator }: { readonly isInitiator: boolean }): NoiseSession {
    const [first, second] = this.#derive(NOTHING);
    const sending = new CipherState(isInitiator ? first : second);
    const receiving = new CipherState(isInitiator ? second : first);
    return {
      encrypt: (plaintext, into) => sending.encrypt(plaintext, NOTHING, into),
      decrypt: (ciphertext, into) => receiving.decrypt(ciphertext, NOTHING, into),
    };
  }

  #derive(secret: Uint8Array): readonly [Uint8Array, Uint8Array] {
    const keys = hkdf(sha256, secret, this.#chainingKey, NOTHING, 2 * NOISE_KEY_BYTES);
    return [keys.subarray(0, NOISE_KEY_BYTES), keys.subarray(NOISE_KEY_BYTES)];
  }
}
