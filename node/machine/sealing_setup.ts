/** Sets up sealing (the encrypted mempool, against MEV and front-running) for one node: the suite that genesis names, our secret sealing
 *  key, and the replica's options. It validates the sealing parameters of genesis at startup, before anything runs.
 *
 *  The secret sealing key is derived from the validator's Ed25519 seed, so one key file protects everything. It never leaves this
 *  process. */

import { CommandFailure } from "../../command/failure.ts";
import { createEd25519Signer, ed25519PublicKeyOf, verifyEd25519 } from "../../crypto/ed25519_sodium.ts";
import type { SealingOptions } from "../../engine/replica/sealing/sealing.ts";
import { type CustodyOptions, createCustody } from "../../engine/sealing/keygen/custody.ts";
import type { Keygen } from "../../engine/sealing/keygen/interface.ts";
import { createKeygen } from "../../engine/sealing/keygen/keygen.ts";
import { assert } from "../../types/assert.ts";
import { asciiBytes, concatBytes, toHex } from "../../types/bytes.ts";
import type { Genesis } from "../../types/genesis.ts";
import type { Epoch, ValidatorIndex } from "../../types/ids.ts";
import { type KeyId, SEALING_SUITES, type SealingBackend } from "../../types/sealing/sealing.ts";
import type { SigningDomain } from "../../types/votes/signing.ts";
import { SEALING_CONFIG } from "../limits.ts";

/** The sealing setup that is fixed for a node's lifetime. The DKG state is created at each recovery. */
export interface NodeSealing {
  readonly suite: SealingBackend;
  /** Undefined if the node has local keys and is not a validator at genesis. */
  readonly secretKey: Uint8Array | undefined;
}

/** The keys for checking seals and computing our decryption shares. Our key share never leaves this process. */
export interface SealingKeyInUse {
  readonly publicKey: Uint8Array;
  /** Undefined if we hold no key share: on an observer, or on a validator that a dealer cheated while it was offline. */
  readonly secretShare: Uint8Array | undefined;
  /** The epoch of the key share, as in `OwnShare`. */
  readonly epoch?: Epoch;
}

/** Undefined when the key of this id is not live. */
export function sealingKeyInUse(keygen: Pick<Keygen, "live" | "secretShare"> | undefined, keyId: KeyId): SealingKeyInUse | undefined {
  const key = keygen?.live?.key;
  const handed = keygen?.live?.handed;
  return key?.keyId === keyId
    ? { publicKey: key.publicKey, secretShare: keygen?.secretShare, ...(handed && { epoch: handed.epoch }) }
    : undefined;
}

export const takesSealed = ({ parameters }: Genesis): boolean => parameters.sealingSuite !== SEALING_SUITES.none;

const SECRET_TAG = new Uint8Array(16);
SECRET_TAG.set(asciiBytes("sls/seal-secret"));

export function sealingSecretKeyOf(suite: Pick<SealingBackend, "deriveSecretKey">, ed25519Seed: Uint8Array): Uint8Array {
  return suite.deriveSecretKey(concatBytes([SECRET_TAG, ed25519Seed]));
}

/** The public sealing key of a validator, as genesis lists it: 32 bytes. */
export function sealingPublicKeyOf(suite: SealingBackend, ed25519Seed: Uint8Array): Uint8Array {
  return suite.publicKeyOf(sealingSecretKeyOf(suite, ed25519Seed));
}

/** Throws CommandFailure "usage" for a genesis that asks for sealed transactions and could never have them. */
export function requireSealable(genesis: Genesis, suite: Pick<SealingBackend, "suite" | "isPublicKey">): void {
  if (!takesSealed(genesis)) return;
  const { parameters, validators, application } = genesis;
  if (parameters.sealingSuite !== suite.suite) {
    throw new CommandFailure(
      "usage",
      `genesis: parameters.sealingSuite ${parameters.sealingSuite} is not known; use ${suite.suite}, or 0 for none`,
    );
  }
  if (application !== "ledger") {
    throw new CommandFailure(
      "usage",
      'genesis: sealed transactions need the application "ledger"; set parameters.sealingSuite to 0 for another one',
    );
  }
  const [first] = validators;
  const unequal = validators.findIndex(({ weight }) => weight !== first?.weight);
  if (unequal >= 0) {
    const advice = "give all validators one weight, or set parameters.sealingSuite to 0";
    throw new CommandFailure(
      "usage",
      `genesis: sealing needs equal weights, and validators[${unequal}] has another than validators[0]; ${advice}`,
    );
  }
  const seen = new Map<string, number>();
  for (const [index, { sealingPublicKey }] of validators.entries()) {
    if (!suite.isPublicKey(sealingPublicKey)) {
      throw new CommandFailure(
        "usage",
        `genesis: validators[${index}].sealingPublicKey is no valid sealing key; take it from the output of keygen`,
      );
    }
    const other = seen.get(toHex(sealingPublicKey));
    if (other !== undefined) {
      throw new CommandFailure("usage", `genesis: validators[${index}] and validators[${other}] share a sealing key; each needs its own`);
    }
    seen.set(toHex(sealingPublicKey), index);
  }
}

/** The replica's sealing options, with the DKG at genesis. `recoverReplica` brings it to the final head. */
export function createSealingOptions(given: {
  readonly sealing: NodeSealing;
  readonly genesis: Genesis;
  readonly domain: SigningDomain;
  readonly self: ValidatorIndex | undefined;
  /** Whether the node is a validator at genesis or may become one. The default follows from `self`. */
  readonly isValidator?: boolean;
  /** Undefined with a remote signer, and `publicKeys` are then needed. */
  readonly ed25519Seed: Uint8Array | undefined;
  readonly publicKeys?: { readonly ed25519PublicKey: string };
}): SealingOptions {
  const { sealing, genesis, domain, self, ed25519Seed, isValidator = self !== undefined } = given;
  const { suite } = sealing;
  const ownKeys = (): NonNullable<CustodyOptions["own"]> => {
    if (ed25519Seed === undefined) {
      assert(given.publicKeys !== undefined && sealing.secretKey !== undefined, "a node's key file has the sealing secret");
      return { ed25519PublicKey: given.publicKeys.ed25519PublicKey, sealingSecretKey: sealing.secretKey };
    }
    return {
      ed25519PublicKey: toHex(ed25519PublicKeyOf(ed25519Seed)),
      sealingSecretKey: sealing.secretKey ?? sealingSecretKeyOf(suite, ed25519Seed),
      sign: createEd25519Signer(ed25519Seed),
    };
  };
  const own = isValidator ? ownKeys() : undefined;
  const { validators, parameters } = genesis;
  return {
    suite,
    keygen: createCustody({ suite, verify: verifyEd25519, domain, validators, windowMs: parameters.keygenWindowMs, own, createKeygen }),
    sign: own?.sign,
    config: SEALING_CONFIG,
  };
}
