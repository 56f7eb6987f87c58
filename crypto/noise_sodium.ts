/** libsodium's primitives for Noise: X25519 and ChaCha20-Poly1305. The package's types lack the cipher, and ask for Buffer where any
 *  Uint8Array serves. */

import sodium from "sodium-native";

/** Each function writes its first argument. The cipher's output may be the memory of its input. */
export interface SodiumNoise {
  crypto_scalarmult_base(publicKey: Uint8Array, secretKey: Uint8Array): void;
  /** Throws if the public key has small order. */
  crypto_scalarmult(shared: Uint8Array, secretKey: Uint8Array, publicKey: Uint8Array): void;
  crypto_aead_chacha20poly1305_ietf_encrypt(
    ciphertext: Uint8Array,
    plaintext: Uint8Array,
    associated: Uint8Array,
    unused: null,
    nonce: Uint8Array,
    key: Uint8Array,
  ): number;
  /** Throws if the tag is wrong. */
  crypto_aead_chacha20poly1305_ietf_decrypt(
    plaintext: Uint8Array,
    unused: null,
    ciphertext: Uint8Array,
    associated: Uint8Array,
    nonce: Uint8Array,
    key: Uint8Array,
  ): number;
}

export const SODIUM_NOISE = sodium as unknown as SodiumNoise;
