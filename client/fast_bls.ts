/** BLS in WebAssembly, for programs that verify many certificates: about twice as fast as the SDK's default, and 190 kB more to load. Use
 *  it as `createLightClient({ rpc, chainId, bls: await loadFastBls() })`. Like the default, it rejects points that do not parse, are
 *  infinity or lie outside the subgroup. */

import bls from "bls-eth-wasm";
import { createBoundedMap } from "../types/collections/bounded_map.ts";
import type { ChainTrust } from "./certified_header.ts";

type PublicKey = InstanceType<typeof bls.PublicKey>;

/** The size of the largest validator set. */
const KEYS_MAX = 128;
/** The flag bits in the first byte of an encoded point. */
const [COMPRESSED, INFINITY] = [0x80, 0x40];
const [PUBLIC_KEY_BYTES, SIGNATURE_BYTES] = [48, 96];

/** Loads a faster BLS verifier, in WebAssembly. Rejects if WebAssembly is not allowed, as under some content security policies. */
export async function loadFastBls(): Promise<NonNullable<ChainTrust["bls"]>> {
  await bls.init(bls.BLS12_381);
  bls.verifyPublicKeyOrder(true);
  bls.verifySignatureOrder(true);
  const keys = createBoundedMap<string, PublicKey>(KEYS_MAX);

  /** Throws for an invalid key. */
  function keyOf(bytes: Uint8Array): PublicKey {
    const name = bytes.join();
    const known = keys.get(name);
    if (known !== undefined) return known;
    const key = new bls.PublicKey();
    key.deserialize(bytes);
    keys.set(name, key);
    return key;
  }

  return {
    verifyAggregate(publicKeys, message, signature) {
      const isWhole = isPoint(signature, SIGNATURE_BYTES) && publicKeys.every((key) => isPoint(key, PUBLIC_KEY_BYTES));
      if (!isWhole || publicKeys.length === 0) return false;
      try {
        const parsed = new bls.Signature();
        parsed.deserialize(signature);
        return parsed.fastAggregateVerify(publicKeys.map(keyOf), message);
      } catch {
        return false;
      }
    },
  };
}

const isPoint = (bytes: Uint8Array, length: number): boolean =>
  bytes.length === length && ((bytes[0] as number) & (COMPRESSED | INFINITY)) === COMPRESSED;
