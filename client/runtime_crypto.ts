/** CL29: on Node and Deno, certificates are verified by blst and transactions are sealed by libsodium. Each is loaded in the background
 *  when it is first wanted. Until then, and wherever it does not load, the callers use @noble/curves. */

import { BLS_KEY_CACHE_MAX, BLS_PUBLIC_KEY_BYTES, BLS_SIGNATURE_BYTES, isBlsCompressed } from "../crypto/bls_scalar.ts";
import { createKeyCache } from "../crypto/key_cache.ts";
import { createCiphertexts } from "../crypto/sealing/ciphertext.ts";
import { createLagrange } from "../crypto/sealing/lagrange.ts";
import { createSodiumGroup, type SodiumModule } from "../crypto/sealing/sodium_group.ts";
import type { SealingSuite } from "../types/sealing/sealing.ts";
import type { BlsSuite } from "../types/suites.ts";

type Verifier = Pick<BlsSuite, "verifyAggregate">;
type Sealer = Pick<SealingSuite, "suite" | "seal" | "isPublicKey">;

/** The part of @chainsafe/blst that is used. `fromBytes` throws for an invalid point. */
interface Blst {
  readonly PublicKey: { fromBytes(bytes: Uint8Array, isValidated: boolean): object };
  readonly Signature: { fromBytes(bytes: Uint8Array, isValidated: boolean, isInfinityRefused: boolean): object };
  fastAggregateVerify(message: Uint8Array, keys: object[], signature: object): boolean;
}

interface Runtime {
  readonly process?: { readonly versions?: { readonly node?: string } };
  readonly Deno?: { readonly permissions?: { querySync?(permission: { readonly name: string }): { readonly state: string } } };
}

/** Without one of these, Deno would ask the user while it loads the packages. */
const DENO_PERMISSIONS = ["read", "env", "sys", "ffi"];

/** The name is a variable, so that bundlers leave these packages out of pages and Workers. Rejects if the package is not at hand. */
async function load<Module>(name: string): Promise<Module> {
  const { process, Deno } = globalThis as Runtime;
  const isAllowed =
    Deno === undefined || DENO_PERMISSIONS.every((each) => Deno.permissions?.querySync?.({ name: each }).state === "granted");
  if (process?.versions?.node === undefined || !isAllowed) throw new Error(`this runtime does not load ${name}`);
  return await import(/* webpackIgnore: true */ /* @vite-ignore */ name);
}

export async function loadNativeBls(): Promise<Verifier> {
  const { PublicKey, Signature, fastAggregateVerify } = await load<Blst>("@chainsafe/blst");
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

export async function loadSodiumSealer(): Promise<Sealer> {
  const { default: sodium } = await load<{ readonly default: SodiumModule & { readonly ready: Promise<void> } }>("libsodium-wrappers-sumo");
  await sodium.ready;
  const group = createSodiumGroup(sodium);
  const { seal } = createCiphertexts(group, createLagrange(group));
  return { suite: group.suite, seal, isPublicKey: (publicKey) => group.parsePoint(publicKey) !== undefined };
}

/** Returns a function that starts the load at its first call, and gives the result once there is one. */
export function inBackground<Value>(loadValue: () => Promise<Value>): () => Value | undefined {
  let value: Value | undefined;
  let hasStarted = false;
  return () => {
    if (!hasStarted)
      loadValue().then(
        (loaded) => {
          value = loaded;
        },
        () => undefined,
      );
    hasStarted = true;
    return value;
  };
}
