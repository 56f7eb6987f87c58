/** CL27: signs with the runtime's Ed25519, which is ten times as fast as JavaScript and derives its key once. A key uses it only after it
 *  has given the same signature as @noble/curves, since some browsers randomize theirs. */

import { signEd25519 } from "../crypto/ed25519_noble.ts";
import { bytesEqual, concatBytes, fromHex } from "../types/bytes.ts";
import { inBackground, loadPackage } from "./runtime_packages.ts";

type Sign = (message: Uint8Array) => Uint8Array;
type SignLater = (message: Uint8Array<ArrayBuffer>) => Uint8Array | Promise<ArrayBuffer>;

/** The part of `node:crypto` that is used. */
interface NodeCrypto {
  createPrivateKey(key: { readonly key: Uint8Array; readonly format: "der"; readonly type: "pkcs8" }): object;
  sign(algorithm: null, message: Uint8Array, key: object): Uint8Array;
}

/** The part of `sodium-native` that is used. */
interface Sodium {
  crypto_sign_seed_keypair(publicKey: Uint8Array, secretKey: Uint8Array, seed: Uint8Array): void;
  crypto_sign_detached(signature: Uint8Array, message: Uint8Array, secretKey: Uint8Array): void;
}

/** libsodium signs in half the time of `node:crypto`. Loading it pays only for a key that has signed this often. */
export const BUSY_SIGNATURES = 256;

const sodium = /* @__PURE__ */ inBackground(async () => (await loadPackage<{ readonly default: Sodium }>("sodium-native")).default);

/** RFC 8410: what precedes the seed in a private key. */
const PKCS8_PREFIX = "302e020100300506032b657004220420";
const pkcs8Of = (seed: Uint8Array): Uint8Array<ArrayBuffer> => new Uint8Array(concatBytes([fromHex(PKCS8_PREFIX), seed]));

/** The WebCrypto form of each function that `signerOfSeed` has made, where there is no `node:crypto`. */
const laterForms = new WeakMap<object, SignLater>();

/** A function that gives the same signatures as `sign`, sooner but perhaps as a promise. Undefined if there is none. */
export const laterFormOf = (sign: object): SignLater | undefined => laterForms.get(sign);

export function signerOfSeed(seed: Uint8Array): Sign {
  const portable: Sign = (message) => signEd25519(seed, message);
  const { process } = globalThis as { process?: { getBuiltinModule?(name: string): unknown } };
  const native = process?.getBuiltinModule?.("node:crypto") as NodeCrypto | undefined;
  if (native === undefined) {
    laterForms.set(portable, webSignerOf(seed));
    return portable;
  }
  let sign: Sign = (message) => {
    const expected = portable(message);
    sign = nativeSignerOf(native, seed, { message, expected }) ?? portable;
    return expected;
  };
  let countToBusy = BUSY_SIGNATURES;
  return (message) => {
    const signature = sign(message);
    const loaded = --countToBusy <= 0 ? sodium() : undefined;
    if (loaded === undefined) return signature;
    countToBusy = Number.POSITIVE_INFINITY;
    sign = sodiumSignerOf(loaded, seed, { message, expected: signature }) ?? sign;
    return signature;
  };
}

interface Probe {
  readonly message: Uint8Array;
  readonly expected: Uint8Array;
}

function nativeSignerOf(native: NodeCrypto, seed: Uint8Array, { message, expected }: Probe): Sign | undefined {
  try {
    const key = native.createPrivateKey({ key: pkcs8Of(seed), format: "der", type: "pkcs8" });
    const sign: Sign = (each) => new Uint8Array(native.sign(null, each, key));
    return bytesEqual(sign(message), expected) ? sign : undefined;
  } catch {
    // Some runtimes have the module without Ed25519.
    return undefined;
  }
}

function sodiumSignerOf(library: Sodium, seed: Uint8Array, { message, expected }: Probe): Sign | undefined {
  // Arrays this small live on the heap, and would be moved off it for each call.
  const [secretKey, signature] = [new Uint8Array(new ArrayBuffer(64)), new Uint8Array(new ArrayBuffer(64))];
  const sign: Sign = (each) => {
    // On Deno, the binding cannot read shared memory.
    library.crypto_sign_detached(signature, each.buffer instanceof ArrayBuffer ? each : each.slice(), secretKey);
    return signature.slice();
  };
  try {
    library.crypto_sign_seed_keypair(new Uint8Array(32), secretKey, new Uint8Array(seed));
    return bytesEqual(sign(message), expected) ? sign : undefined;
  } catch {
    // The key goes on with the signer that it has.
    return undefined;
  }
}

/** Signs in JavaScript until WebCrypto has passed its check, and for good if it fails. */
function webSignerOf(seed: Uint8Array): SignLater {
  let key: Awaited<ReturnType<typeof webKeyOf>>;
  let isChecked = false;
  return (message) => {
    if (key !== undefined) return crypto.subtle.sign("Ed25519", key, message);
    const expected = signEd25519(seed, message);
    if (!isChecked)
      void webKeyOf(seed, { message, expected }).then((checked) => {
        key = checked;
      });
    isChecked = true;
    return expected;
  };
}

async function webKeyOf(seed: Uint8Array, { message, expected }: Probe) {
  try {
    const key = await crypto.subtle.importKey("pkcs8", pkcs8Of(seed), "Ed25519", false, ["sign"]);
    return bytesEqual(new Uint8Array(await crypto.subtle.sign("Ed25519", key, new Uint8Array(message))), expected) ? key : undefined;
  } catch {
    // Older browsers lack Ed25519, and a page without HTTPS lacks WebCrypto.
    return undefined;
  }
}
