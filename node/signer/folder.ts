/** Makes a signer's folder, and the key files of its nodes. Every file is written atomically and durably, with mode 0600. */

import { randomBytes } from "node:crypto";
import { basename, dirname, join, resolve } from "node:path";
import { usageFailure } from "../../command/failure.ts";
import { ed25519PublicKeyOf } from "../../crypto/ed25519_sodium.ts";
import { chainIdOf, validatorSetContext } from "../../crypto/hashes.ts";
import { KEY_FILE_COST_DEFAULT, publicKeysOf, type ValidatorKeys } from "../../crypto/key_file.ts";
import { sealNodeKeyFile } from "../../crypto/node_key_file.ts";
import { newSignerState } from "../../engine/signer/state.ts";
import { type Files, replaceNow } from "../../storage/files/files.ts";
import { createRealFiles } from "../../storage/files/real_files.ts";
import { toHex } from "../../types/bytes.ts";
import { FILE_BYTES_MAX } from "../../types/file_limits.ts";
import type { Genesis } from "../../types/genesis.ts";
import type { StoreId } from "../../types/ids.ts";
import { STORE_ID_BYTES } from "../../types/members/members.ts";
import { readGenesis } from "../config/genesis_file.ts";
import { readJson } from "../config/json_text.ts";
import { freshSealing, keyFileText } from "../config/key_store.ts";
import type { Passphrase } from "../config/passphrase.ts";
import { readBytes, readTextFile } from "../config/text_file.ts";
import { loadBlsBackend } from "../machine/bls_backend.ts";
import { loadSealingBackend } from "../machine/sealing_backend.ts";
import { sealingSecretKeyOf } from "../machine/sealing_setup.ts";
import { newLinkKeys } from "./channel.ts";
import { SIGNER_FILES, type SignerConfigFile } from "./config.ts";
import { JOURNAL_FILE } from "./journal.ts";
import { RecordFile, recordDirectoryOf } from "./record.ts";
import type { SignerRecord } from "./record_format.ts";

/** For keys that have never signed on this chain, as in a testnet. Writes the folder, and each node's key file at `keyFile`. The first
 *  node keeps the peer id of `keys`. Returns the signer's public key, in hex. */
export async function createSignerFolder(given: {
  readonly folder: string;
  /** The path of the genesis file. */
  readonly genesis: string;
  readonly keys: ValidatorKeys;
  readonly passphrase: string;
  readonly cost?: number;
  readonly listen: string;
  readonly leaseMs?: number | undefined;
  readonly requireProofs?: boolean;
  readonly nodes: readonly { readonly name: string; readonly keyFile: string }[];
}): Promise<{ readonly signerKey: string }> {
  const { folder, keys, passphrase, listen, leaseMs, cost = KEY_FILE_COST_DEFAULT } = given;
  const files = createRealFiles();
  requireNoRecord(files, folder);
  const record = newRecord(await readGenesis(given.genesis), { validatorKey: validatorKeyOf(keys), isStopped: false });
  const nodes = [];
  for (const [index, { name, keyFile }] of given.nodes.entries()) {
    const made = await newNodeKeyFile(keys, { passphrase, cost, nodeSeed: index === 0 ? keys.nodeSeed : undefined });
    writeFileNow(files, keyFile, made.text);
    nodes.push({ name, key: made.key });
  }
  const keyFile = await keyFileText(keys, passphrase, { cost });
  const signerKey = writeFolder(files, folder, {
    genesis: await readBytes(given.genesis, "genesis", FILE_BYTES_MAX),
    keyFile,
    config: { listen, leaseMs, requireProofs: given.requireProofs, nodes },
  });
  RecordFile.create({ files, folder, counterFile: undefined }, record).close();
  return { signerKey };
}

/** Writes all of a folder but its record. Returns the signer's public key, in hex. */
export function writeFolder(
  files: Files,
  folder: string,
  content: {
    readonly genesis: Uint8Array;
    /** Left out: it is there already. */
    readonly keyFile?: string | Uint8Array;
    readonly config: Omit<SignerConfigFile, "genesis" | "keyFile">;
  },
): string {
  const link = newLinkKeys();
  const config: SignerConfigFile = { genesis: SIGNER_FILES.genesis, keyFile: SIGNER_FILES.keys, ...content.config };
  writeFileNow(files, join(folder, SIGNER_FILES.genesis), content.genesis);
  if (content.keyFile !== undefined) writeFileNow(files, join(folder, SIGNER_FILES.keys), content.keyFile);
  writeFileNow(files, join(folder, SIGNER_FILES.link), `${toHex(link.secretKey)}\n`);
  writeFileNow(files, join(folder, SIGNER_FILES.config), `${JSON.stringify(config, undefined, 2)}\n`);
  files.syncDirectory(dirname(resolve(folder)));
  return toHex(link.publicKey);
}

/** RS5: an active record at the genesis, with a new id. */
export function newRecord(chain: Genesis, own: { readonly validatorKey: string; readonly isStopped: boolean }): SignerRecord {
  const genesis = validatorSetContext({ epoch: chain.epoch, validators: chain.validators });
  const state = newSignerState({ genesis, store: toHex<StoreId>(randomBytes(STORE_ID_BYTES)), isStopped: own.isStopped });
  const token = toHex(randomBytes(STORE_ID_BYTES));
  return { chainId: chainIdOf(chain), genesis, validatorKey: own.validatorKey, token, phase: "active", exportMark: "", state };
}

/** The text of a node's key file, and its public key for `nodes` in signer.json. Without `nodeSeed` it gets a new peer id. */
export async function newNodeKeyFile(
  keys: ValidatorKeys,
  how: { readonly passphrase: string | Passphrase; readonly cost: number; readonly nodeSeed?: Uint8Array | undefined },
): Promise<{ readonly text: string; readonly key: string }> {
  const { nodeSeed = new Uint8Array(randomBytes(32)) } = how;
  const link = newLinkKeys();
  const sealingSecretKey = sealingSecretKeyOf(await loadSealingBackend(), keys.ed25519Seed);
  const publicKeys = publicKeysOf({ ...keys, nodeSeed }, { bls: (await loadBlsBackend()).suite, ed25519PublicKeyOf });
  const sealing = { ...freshSealing(how.passphrase, how), publicKeys };
  return { text: sealNodeKeyFile({ nodeSeed, linkSecret: link.secretKey, sealingSecretKey }, sealing), key: toHex(link.publicKey) };
}

/** The scrypt cost of a key file that has been opened. A node's key file gets that of its validator's. */
export async function costOfKeyFile(path: string): Promise<number> {
  const json = readJson(await readTextFile(path, "key file"));
  return json.ok ? (json.value as { readonly scrypt: { readonly cost: number } }).scrypt.cost : KEY_FILE_COST_DEFAULT;
}

export const validatorKeyOf = (keys: ValidatorKeys): string => toHex(ed25519PublicKeyOf(keys.ed25519Seed));

export function requireNoRecord(files: Files, folder: string): void {
  if (files.exists(join(recordDirectoryOf(folder), JOURNAL_FILE)))
    throw usageFailure(`${folder} has a signer's record already, which is never overwritten; name a new folder`);
}

export function writeFileNow(files: Files, path: string, content: string | Uint8Array): void {
  const directory = dirname(resolve(path));
  files.makeDirectory(directory);
  replaceNow(files, { directory, name: basename(path), bytes: typeof content === "string" ? new TextEncoder().encode(content) : content });
}
