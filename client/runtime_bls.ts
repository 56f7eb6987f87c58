/** CL29, CL30: verifies the signatures of certificates with blst where it loads, and each only once. */

import { createNobleBackend } from "../crypto/bls_noble.ts";
import { BLS_KEY_CACHE_MAX, BLS_PUBLIC_KEY_BYTES, BLS_SIGNATURE_BYTES, isBlsCompressed } from "../crypto/bls_scalar.ts";
import { createKeyCache } from "../crypto/key_cache.ts";
import type { BlsBackend } from "../types/backends.ts";
import { toHex } from "../types/bytes.ts";
import { createBoundedMap } from "../types/collections/bounded_map.ts";
import { inBackground, loadPackage } from "./runtime_packages.ts";

type Verifier = Pick<BlsBackend, "verifyAggregate">;

/** The part of @chainsafe/blst that is used. `fromBytes` throws for an invalid point. */
interface Blst {
  readonly PublicKey: { fromBytes(bytes: Uint8Array, isValidated: boolean): object };
  readonly Signature: { fromBytes(bytes: Uint8Array, isValidated: boolean, isInfinityRefused: boolean): object };
  fastAggregateVerify(message: Uint8Array, keys: object[], signature: object): boolean;
}

let noble: BlsBackend | undefined;
const nativeBls = /* @__PURE__ */ inBackground(loadNativeBls);

/** Uses @noble/curves until blst is loaded. */
export const defaultBls: Verifier = {
  verifyAggregate(...signed) {
    const native = nativeBls();
    if (native !== undefined) return native.verifyAggregate(...signed);
    noble ??= createNobleBackend();
    return noble.verifyAggregate(...signed);
  },
};

export async function loadNativeBls(): Promise<Verifier> {
  const { PublicKey, Signature, fastAggregateVerify } = await loadPackage<Blst>("@chainsafe/blst");
  const keyOf = createKeyCache(BLS_KEY_CACHE_MAX, (bytes) => PublicKey.fromBytes(bytes, true));
  return {
    verifyAggregate(publicKeys, message, signature) {
      const isWhole =
        isBlsCompressed(signature, BLS_SIGNATURE_BYTES) && publicKeys.every((key) => isBlsCompressed(key, BLS_PUBLIC_KEY_BYTES));
      if (!isWhole || publicKeys.length === 0) return false;
      try {
        return fastAggregateVerify(message, publicKeys.map(keyOf) as object[], Signature.fromBytes(signature, true, true));
      } catch {
        return false;
      }
    },
  };
}

/** Proofs that are under way together name a few headers. */
const VERIFIED_MAX = 32;
const remembering = new WeakMap<Verifier, Verifier>();

/** CL30: skips the check for keys, a message and a signature that have passed it lately. */
export function rememberingBls(bls: Verifier | undefined): Verifier | undefined {
  const inner = bls ?? defaultBls;
  const outer = remembering.get(inner) ?? rememberingOf(inner);
  remembering.set(inner, outer);
  return outer;
}

function rememberingOf(bls: Verifier): Verifier {
  const verified = createBoundedMap<string, true>(VERIFIED_MAX);
  return {
    verifyAggregate(publicKeys, message, signature) {
      const name = [message, signature, ...publicKeys].map((bytes) => toHex(bytes)).join();
      if (!verified.has(name) && !bls.verifyAggregate(publicKeys, message, signature)) return false;
      verified.set(name, true);
      return true;
    },
  };
}
