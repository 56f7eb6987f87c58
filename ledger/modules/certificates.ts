/** MK28: runs the hook `verify` of the operation under way, and remembers what the signature backend has said. */

import { sha256 } from "../../crypto/hashes.ts";
import { assert } from "../../types/assert.ts";
import type { BlsBackend } from "../../types/backends.ts";
import { concatBytes, toHex } from "../../types/bytes.ts";
import { createBoundedMap } from "../../types/collections/bounded_map.ts";

export type AggregateVerifier = Pick<BlsBackend, "verifyAggregate">;

/** Whether the certificates in an operation's arguments hold. It may read nothing but its arguments. */
export type VerifyHook = (words: Uint32Array, at: number, bls: AggregateVerifier) => boolean;

const RESULTS_MAX = 256;

/** A builder's dry run and relayers that race show one certificate several times. `suite` is needed once a certificate is checked. */
export function createCachedVerifier(suite: AggregateVerifier | undefined): AggregateVerifier {
  const results = createBoundedMap<string, boolean>(RESULTS_MAX);
  return {
    verifyAggregate(publicKeys, message, signature) {
      assert(suite !== undefined, "MK28: a ledger whose modules verify certificates was given the suites");
      const parts = [message, signature, ...publicKeys];
      const key = `${parts.map(({ length }) => length).join()} ${toHex(sha256(concatBytes(parts)))}`;
      const result = results.get(key) ?? suite.verifyAggregate(publicKeys, message, signature);
      results.set(key, result);
      return result;
    },
  };
}
