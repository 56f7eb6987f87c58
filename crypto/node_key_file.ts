/** The key file of a node whose validator's keys are with a remote signer. It is sealed like a validator's (key_file.ts), under another
 *  format name, and holds no key that signs for the validator. */

import { assert } from "../types/assert.ts";
import { concatBytes, fromHex } from "../types/bytes.ts";
import { type KeyFileFailure, type KeyFileSealing, openSecrets, type Scrypt, sealSecrets } from "./key_file.ts";

export const NODE_KEY_FILE_FORMAT = "sealstone-node-keys";

/** The three secrets have 32 bytes each. */
export interface NodeKeys {
  /** The node's libp2p identity. */
  readonly nodeSeed: Uint8Array;
  /** Its static key for the connection to the signer. */
  readonly linkSecret: Uint8Array;
  readonly sealingSecretKey: Uint8Array;
  /** The validator's public keys. */
  readonly ed25519PublicKey: string;
  readonly blsPublicKey: Uint8Array;
}

/** `publicKeys` are the validator's, and that of `nodeSeed`. */
export function sealNodeKeyFile(keys: Pick<NodeKeys, "nodeSeed" | "linkSecret" | "sealingSecretKey">, sealing: KeyFileSealing): string {
  const secrets = [keys.nodeSeed, keys.linkSecret, keys.sealingSecretKey];
  assert(
    secrets.every(({ length }) => length === 32),
    "a node's secrets have 32 bytes each",
  );
  return sealSecrets(concatBytes(secrets), { ...sealing, format: NODE_KEY_FILE_FORMAT });
}

/** Never throws on any text. */
export function openNodeKeyFile(
  text: string,
  passphrase: string,
  scrypt?: Scrypt,
): { readonly ok: true; readonly keys: NodeKeys } | KeyFileFailure {
  const opened = openSecrets(text, { passphrase, format: NODE_KEY_FILE_FORMAT, scrypt });
  if (!opened.ok) return opened;
  const { secret, publicKeys } = opened;
  const secrets = { nodeSeed: secret.slice(0, 32), linkSecret: secret.slice(32, 64), sealingSecretKey: secret.slice(64, 96) };
  return { ok: true, keys: { ...secrets, ed25519PublicKey: publicKeys.ed25519, blsPublicKey: fromHex(publicKeys.bls) } };
}
