/** The node's identity: its chain, its keys, and its validator index. It is validated at startup, so that a wrong file causes a clear
 *  error instead of a network that ignores us. */

import { CommandFailure } from "../../command/failure.ts";
import { ed25519PublicKeyOf } from "../../crypto/ed25519_sodium.ts";
import { chainIdOf } from "../../crypto/hashes.ts";
import type { ValidatorKeys } from "../../crypto/key_file.ts";
import type { NodeKeys } from "../../crypto/node_key_file.ts";
import { assert } from "../../types/assert.ts";
import type { BlsBackend } from "../../types/backends.ts";
import { bytesEqual, fromHex, toHex } from "../../types/bytes.ts";
import type { Genesis } from "../../types/genesis.ts";
import { type AccountId, type ChainId, ValidatorIndex } from "../../types/ids.ts";
import type { Validator } from "../../types/votes/validator_set.ts";
import { loadBlsBackend } from "../machine/bls_backend.ts";
import { loadSealingBackend } from "../machine/sealing_backend.ts";
import { type NodeSealing, requireSealable, sealingSecretKeyOf, takesSealed } from "../machine/sealing_setup.ts";
import type { Logger } from "../operator/logger.ts";
import type { SignerAccess } from "../signer/client.ts";
import type { NodeConfig } from "./config.ts";
import { readGenesis } from "./genesis_file.ts";
import type { Warn } from "./json_file.ts";
import { readKeyFile } from "./key_store.ts";
import type { Passphrase } from "./passphrase.ts";
import { withMembers } from "./switches.ts";

export type PublicKeys = Pick<Validator, "ed25519PublicKey" | "blsPublicKey">;

export interface NodeIdentity {
  readonly genesis: Genesis;
  readonly chainId: ChainId;
  readonly bls: BlsBackend;
  /** Undefined with a remote signer. */
  readonly keys: ValidatorKeys | undefined;
  /** Undefined with local keys. */
  readonly signerAccess: SignerAccess | undefined;
  readonly publicKeys: PublicKeys;
  /** The seed of the libp2p identity under which it proves a key. */
  readonly nodeSeed: Uint8Array;
  /** The validator index at genesis. Undefined for an observer, and for a validator that becomes active later. */
  readonly self: ValidatorIndex | undefined;
  /** True if the node signs in every epoch in which it is active. */
  readonly isValidator: boolean;
  /** The key file's account if this node is a builder, otherwise undefined. */
  readonly builder: AccountId | undefined;
  /** Undefined on a chain without sealed transactions. */
  readonly sealing: NodeSealing | undefined;
  /** The key that the store is bound to: the validator's Ed25519 key, or an observer's node key. */
  readonly storeKey: string;
}

/** Throws CommandFailure "usage" that names the file and what is wrong with it. */
export async function readIdentity(config: NodeConfig, passphrase: string | Passphrase, log: Logger): Promise<NodeIdentity> {
  const warn = (message: string): void => log.warn(message);
  const [genesis, own, loaded] = await Promise.all([
    readGenesis(config.genesis, warn),
    readOwnKeys(config, passphrase, warn),
    loadBlsBackend(),
  ]);
  if (loaded.warning !== undefined) log.warn(loaded.warning);
  const bls = loaded.suite;
  requirePossession(genesis.validators, bls);
  const chain = withMembers(genesis, config.members);
  const self = config.observer
    ? undefined
    : findValidatorIndex({ keys: own, genesis: chain, bls, keyFile: config.keyFile, upgradedChain: config.upgradedChain });
  const sealing = await sealingOf(chain, { self, keys: own, keyFile: config.keyFile });
  const chainId = chainIdOf(genesis);
  const keys = hasSecrets(own) ? own : undefined;
  const signerAccess = hasSecrets(own) ? undefined : signerAccessOf(config, { chainId, keys: own });
  const builder = config.builder && keys && builderAccountOf(genesis, keys, config);
  const isValidator = !config.observer;
  const publicKeys = publicKeysIn(own, bls);
  const { nodeSeed } = own;
  const storeKey = isValidator ? publicKeys.ed25519PublicKey : toHex(ed25519PublicKeyOf(nodeSeed));
  return { genesis, chainId, bls, keys, signerAccess, publicKeys, nodeSeed, self, isValidator, builder, sealing, storeKey };
}

/** A validator's keys, or those of a node with a remote signer. */
type OwnKeys = ValidatorKeys | NodeKeys;

export const hasSecrets = (keys: OwnKeys): keys is ValidatorKeys => "ed25519Seed" in keys;

/** Reads the kind of key file that the configuration needs. */
export async function readOwnKeys({ keyFile, signer }: NodeConfig, passphrase: string | Passphrase, warn: Warn): Promise<OwnKeys> {
  if (signer === undefined) return readKeyFile(keyFile, passphrase, warn);
  return (await import("../signer/node_keys.ts")).readNodeKeyFile(keyFile, passphrase, warn);
}

export function signerAccessOf({ signer }: NodeConfig, own: { readonly chainId: ChainId; readonly keys: NodeKeys }): SignerAccess {
  assert(signer !== undefined, "a node's key file is read only for a configuration with a signer");
  return { chainId: own.chainId, address: signer.address, signerKey: fromHex(signer.key), linkSecret: own.keys.linkSecret };
}

function publicKeysIn(keys: OwnKeys, bls: BlsBackend): PublicKeys {
  if (!hasSecrets(keys)) return { ed25519PublicKey: keys.ed25519PublicKey, blsPublicKey: keys.blsPublicKey };
  return { ed25519PublicKey: toHex(ed25519PublicKeyOf(keys.ed25519Seed)), blsPublicKey: bls.publicKeyOf(keys.blsSecretKey) };
}

/** Undefined if the keys are not in the genesis set, and may become active later (E13). */
export function findValidatorIndex(options: {
  readonly keys: OwnKeys;
  readonly genesis: Genesis;
  readonly bls: BlsBackend;
  readonly keyFile: string;
  readonly upgradedChain: boolean;
}): ValidatorIndex | undefined {
  const { genesis, keys, bls } = options;
  const { validators, members } = genesis;
  const own = publicKeysIn(keys, bls);
  const isKnown = validators.some(
    (validator) => validator.ed25519PublicKey === own.ed25519PublicKey || bytesEqual(validator.blsPublicKey, own.blsPublicKey),
  );
  return (members !== undefined || options.upgradedChain) && !isKnown ? undefined : findValidator({ ...options, validators });
}

/** The account whose key the file holds. Throws CommandFailure "usage" on a chain that takes no builders. */
export function builderAccountOf(
  genesis: Genesis,
  keys: Pick<ValidatorKeys, "ed25519Seed">,
  { upgradedChain }: Pick<NodeConfig, "upgradedChain">,
): AccountId {
  if (genesis.parameters.builderBondMin === 0n && !upgradedChain) {
    const advice = 'leave "builder" out to follow the chain, or name a genesis whose "builderBondMin" is above 0';
    throw new CommandFailure(
      "usage",
      `this chain takes no builders; ${advice}; if an upgrade plan activated them, set "upgradedChain": true`,
    );
  }
  return toHex(ed25519PublicKeyOf(keys.ed25519Seed)) as AccountId;
}

/** Undefined on a chain without sealed transactions. Throws CommandFailure "usage" if genesis lists a sealing key for us that our seed
 *  does not give, since we could never decrypt our DKG shares. */
export async function sealingOf(
  genesis: Genesis,
  own: { readonly self: ValidatorIndex | undefined; readonly keys: OwnKeys; readonly keyFile: string },
): Promise<NodeSealing | undefined> {
  if (!takesSealed(genesis)) return undefined;
  const suite = await loadSealingBackend();
  requireSealable(genesis, suite);
  const { self, keys, keyFile } = own;
  if (self === undefined) return { suite, secretKey: hasSecrets(keys) ? undefined : keys.sealingSecretKey };
  const secretKey = hasSecrets(keys) ? sealingSecretKeyOf(suite, keys.ed25519Seed) : keys.sealingSecretKey;
  const listed = genesis.validators[self]?.sealingPublicKey;
  if (listed === undefined || !bytesEqual(listed, suite.publicKeyOf(secretKey))) {
    const advice = "use the public part that keygen printed for this key file, and make genesis again";
    throw new CommandFailure(
      "usage",
      `key file ${keyFile}: genesis lists another sealing key for validator ${self} than this file gives; ${advice}`,
    );
  }
  return { suite, secretKey };
}

/** The index of the validator that holds `keys`. */
export function findValidator(options: {
  readonly keys: OwnKeys;
  readonly validators: readonly Validator[];
  readonly bls: BlsBackend;
  readonly keyFile: string;
}): ValidatorIndex {
  const { keys, validators, bls, keyFile } = options;
  const { blsPublicKey, ed25519PublicKey } = publicKeysIn(keys, bls);
  const byBls = validators.findIndex((validator) => bytesEqual(validator.blsPublicKey, blsPublicKey));
  const byEd25519 = validators.findIndex((validator) => validator.ed25519PublicKey === ed25519PublicKey);
  if (byBls !== byEd25519) {
    throw new CommandFailure("usage", `key file ${keyFile}: its BLS key and its Ed25519 key are not of one validator of the genesis`);
  }
  if (byBls < 0) {
    const advice = 'use the key file that the genesis was made from, or set "observer": true to follow the chain without signing';
    throw new CommandFailure(
      "usage",
      `key file ${keyFile}: its keys are of no validator of the genesis; ${advice}; if an upgrade plan activated members, set "upgradedChain": true to run a candidate`,
    );
  }
  return ValidatorIndex.of(byBls);
}

/** Without a proof of possession an aggregate could be forged with a rogue key: such a genesis is refused. */
export function requirePossession(validators: readonly Validator[], bls: BlsBackend): void {
  for (const [index, { blsPublicKey, blsPossession }] of validators.entries()) {
    if (!bls.isPublicKey(blsPublicKey)) throw new CommandFailure("usage", `genesis: validators[${index}].blsPublicKey is no valid BLS key`);
    if (!bls.verifyPossession(blsPublicKey, blsPossession)) {
      throw new CommandFailure("usage", `genesis: validators[${index}].blsPossession does not prove possession of its BLS key`);
    }
  }
}
