/** Validates decryption results, whether from peers or from block sync, without trusting the source. A seed is self-verifying; a failure
 *  needs a threshold of proven shares from different validators. */

import type { DecryptionResult, OpenResult, ProvenShare, SealingBackend, SealingKey, SeedTask } from "../../../types/sealing/sealing.ts";
import type { SealedItem } from "./interface.ts";

interface Subject {
  readonly suite: SealingBackend;
  readonly key: SealingKey;
  readonly item: SealedItem;
}

/** `seed` means that the shares of a claimed failure do combine to a seed. */
export type FailureVerdict =
  { readonly type: "failed" } | { readonly type: "unproven" } | { readonly type: "seed"; readonly seed: Uint8Array };

export function isSeedRight({ suite, key, item, seed }: Subject & { readonly seed: Uint8Array }): boolean {
  return suite.isSeedOf({ publicKey: key.publicKey, label: item.label, sealed: item.sealed, seed });
}

/** SP15: the right seed, or undefined if the task's source does not give it. Drivers run this on other threads. */
export function findSeed(suite: SealingBackend, { publicKey, label, sealed, source }: SeedTask): Uint8Array | undefined {
  const seed = source.type === "seed" ? source.seed : suite.combine({ shares: source.shares, label, sealed });
  return seed !== undefined && suite.isSeedOf({ publicKey, label, sealed, seed }) ? seed : undefined;
}

export function validateFailure({ suite, key, item, shares }: Subject & { readonly shares: readonly ProvenShare[] }): FailureVerdict {
  if (shares.length !== key.threshold) return { type: "unproven" };
  // Validators must be ascending, so that none counts twice.
  let previous = -1;
  for (const { validator } of shares) {
    if (validator <= previous || validator >= key.shareKeys.length) return { type: "unproven" };
    previous = validator;
  }
  const isProven = shares.every(({ validator, share, proof }) =>
    suite.verifyShares({ shareKey: key.shareKeys[validator] as Uint8Array, sealed: [item.sealed], shares: [share], proof }),
  );
  if (!isProven) return { type: "unproven" };
  const seed = suite.combine({ shares, label: item.label, sealed: item.sealed });
  return seed !== undefined && isSeedRight({ suite, key, item, seed }) ? { type: "seed", seed } : { type: "failed" };
}

export function isDecryptionRight({ suite, key, item, opening }: Subject & { readonly opening: DecryptionResult }): boolean {
  if (opening.type === "seed") return isSeedRight({ suite, key, item, seed: opening.seed });
  return validateFailure({ suite, key, item, shares: opening.shares }).type === "failed";
}

/** Validates all decryption results of a block, in lane order, against the items that the block executes. */
export function validateDecryptions(given: {
  readonly suite: SealingBackend;
  readonly key: SealingKey;
  readonly items: readonly SealedItem[];
  readonly openings: readonly DecryptionResult[];
}): boolean {
  const { suite, key, items, openings } = given;
  if (openings.length !== items.length) return false;
  return items.every((item, position) => isDecryptionRight({ suite, key, item, opening: openings[position] as DecryptionResult }));
}

/** Decrypts a sealed transaction with a decryption result that was already validated. */
export function resultOf({ suite, key, item, opening }: Subject & { readonly opening: DecryptionResult }): OpenResult {
  if (opening.type === "failed") return { ok: false, reason: opening.shares.length === 0 ? "returned" : "badSeed" };
  return suite.open({ publicKey: key.publicKey, label: item.label, sealed: item.sealed, seed: opening.seed });
}
