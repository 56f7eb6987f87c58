/** Key files on disk: encrypted by `crypto/key_file.ts`, mode 0600, and never overwritten. A file that others can read is rejected if the
 *  operator is able to fix that. */

import { randomBytes } from "node:crypto";
import { access, chmod, constants, stat, writeFile } from "node:fs/promises";
import process from "node:process";
import { CommandFailure, messageOf, systemCodeOf } from "../../command/failure.ts";
import { ed25519PublicKeyOf } from "../../crypto/ed25519_sodium.ts";
import {
  KEY_FILE_FORMAT,
  KEY_FILE_NONCE_BYTES,
  KEY_FILE_SALT_BYTES,
  KEY_FILE_VERSION,
  type KeyFileFailure,
  type KeyFileSealing,
  openKeyFile,
  publicKeysOf,
  type Scrypt,
  sealKeyFile,
  type ValidatorKeys,
} from "../../crypto/key_file.ts";
import { NODE_KEY_FILE_FORMAT } from "../../crypto/node_key_file.ts";
import type { BlsBackend } from "../../types/backends.ts";
import { loadBlsBackend } from "../machine/bls_backend.ts";
import type { Warn } from "./json_file.ts";
import { readJson } from "./json_text.ts";
import type { Passphrase } from "./passphrase.ts";
import { scrypt } from "./scrypt.ts";
import { readTextFile } from "./text_file.ts";

const MODE = 0o600;
const PASSPHRASE_CHARACTERS_MIN = 8;

/** Fresh keys from the system's randomness. */
export function newKeys(bls: Pick<BlsBackend, "deriveSecretKey">): ValidatorKeys {
  return {
    blsSecretKey: bls.deriveSecretKey(randomBytes(32)),
    ed25519Seed: new Uint8Array(randomBytes(32)),
    nodeSeed: new Uint8Array(randomBytes(32)),
  };
}

/** The content of a new key file. `cost` is scrypt's log2(N). Throws CommandFailure "usage" for an unsuitable passphrase. */
export async function keyFileText(keys: ValidatorKeys, given: string | Passphrase, options: { readonly cost: number }): Promise<string> {
  const sealing = freshSealing(given, options);
  const { suite: bls } = await loadBlsBackend();
  return sealKeyFile({ keys, publicKeys: publicKeysOf(keys, { bls, ed25519PublicKeyOf }), ...sealing });
}

/** Draws salt and nonce for a new key file. Throws CommandFailure "usage" for an unsuitable passphrase. */
export function freshSealing(given: string | Passphrase, { cost }: { readonly cost: number }): Omit<KeyFileSealing, "publicKeys"> {
  const [passphrase] = passphrasesOf(given);
  if (passphrase.length < PASSPHRASE_CHARACTERS_MIN) {
    throw new CommandFailure("usage", `the passphrase has fewer than ${PASSPHRASE_CHARACTERS_MIN} characters; choose a longer one`);
  }
  if (passphrase.includes("\uFFFD")) {
    throw new CommandFailure(
      "usage",
      "the passphrase holds bytes that are not UTF-8, which another machine may read otherwise; save its file as UTF-8",
    );
  }
  return { passphrase, salt: randomBytes(KEY_FILE_SALT_BYTES), nonce: randomBytes(KEY_FILE_NONCE_BYTES), cost, scrypt };
}

/** Writes a new key file. Throws CommandFailure "usage" when the file exists: keys are never replaced, since a validator that signs again
 *  under other keys, or with a lost store, is a danger to its chain. */
export async function writeKeyFile(
  path: string,
  keys: ValidatorKeys,
  given: string | Passphrase,
  options: { readonly cost: number },
): Promise<void> {
  const text = await keyFileText(keys, given, options);
  try {
    await writeFile(path, text, { mode: MODE, flag: "wx", flush: true });
    // The umask may have narrowed the mode given at creation, so it is set again.
    await chmod(path, MODE);
  } catch (cause) {
    if (systemCodeOf(cause) === "EEXIST") {
      throw new CommandFailure("usage", `key file ${path} exists and is not overwritten; move it away if you really mean to replace it`, {
        cause,
      });
    }
    const advice = systemCodeOf(cause) === "ENOENT" ? "; create its directory first" : "";
    throw new CommandFailure("environment", `key file ${path} cannot be written (${messageOf(cause)})${advice}`, { cause });
  }
}

/** Reads and decrypts a key file with the first passphrase candidate that fits. Throws CommandFailure "usage" with a hint on a wrong
 *  passphrase, a damaged file or loose permissions. Loose permissions that a platform chose only go to `warn`. */
export function readKeyFile(path: string, passphrase: string | Passphrase, warn?: Warn): Promise<ValidatorKeys> {
  return readSealedFile(path, { passphrase, warn, format: KEY_FILE_FORMAT, open: openKeyFile });
}

type Opened<Keys> = { readonly ok: true; readonly keys: Keys } | KeyFileFailure;
type Open<Keys> = (text: string, passphrase: string, scrypt: Scrypt) => Opened<Keys>;

/** What to say of a key file of this format where the other one is needed. */
const MISPLACED: ReadonlyMap<unknown, string> = new Map([
  [
    KEY_FILE_FORMAT,
    "holds a validator's keys, which a node with a signer must not have; name the file that `sealstone signer import` or `add-node` wrote",
  ],
  [
    NODE_KEY_FILE_FORMAT,
    "is that of a node with a remote signer, and has no signing keys; the validator's key file is in the signer's folder",
  ],
]);

/** `readKeyFile` for either format. */
export async function readSealedFile<Keys>(
  path: string,
  how: { readonly passphrase: string | Passphrase; readonly warn: Warn | undefined; readonly format: string; readonly open: Open<Keys> },
): Promise<Keys> {
  const { passphrase, warn } = how;
  const json = readJson(await readTextFile(path, "key file"));
  await requirePrivate(path, warn);
  if (!json.ok)
    throw new CommandFailure("usage", `key file ${path} is damaged or no key file; restore it from your backup (${json.message})`);
  const format = (json.value as { readonly format?: unknown } | null)?.format;
  if (format !== how.format && MISPLACED.has(format)) throw new CommandFailure("usage", `key file ${path} ${MISPLACED.get(format)}`);
  const opened = openWithAny(how.open, JSON.stringify(json.value, withoutBigint), passphrasesOf(passphrase));
  if (opened.ok) return opened.keys;
  switch (opened.reason) {
    case "wrongPassphrase":
      throw new CommandFailure(
        "usage",
        `key file ${path} does not open with this passphrase; check the passphrase (or the file was altered)`,
      );
    case "malformed":
      throw new CommandFailure("usage", `key file ${path} is damaged or no key file; restore it from your backup`);
    case "unknownVersion": {
      const found = `key file ${path} is of version ${(json.value as { readonly version: number }).version}, and this release reads version ${KEY_FILE_VERSION}`;
      throw new CommandFailure("usage", `${found}; start the release that wrote it`);
    }
  }
}

function openWithAny<Keys>(open: Open<Keys>, text: string, [first, ...others]: Passphrase): Opened<Keys> {
  let opened = open(text, first, scrypt);
  for (const passphrase of others) {
    if (opened.ok || opened.reason !== "wrongPassphrase") break;
    opened = open(text, passphrase, scrypt);
  }
  return opened;
}

/** A valid key file has no number that large. */
const withoutBigint = (_: string, value: unknown): unknown => (typeof value === "bigint" ? null : value);

const passphrasesOf = (given: string | Passphrase): Passphrase => (typeof given === "string" ? [given] : given);

/** Container platforms mount secrets as group-readable, or as world-readable and read-only. The operator cannot change the mode there. */
export async function requirePrivate(path: string, warn: Warn | undefined): Promise<void> {
  if (process.platform === "win32") return;
  const mode = (await stat(path)).mode & 0o777;
  if ((mode & 0o077) === 0) return;
  const what = `key file ${path} can be read by other users (mode ${mode.toString(8).padStart(4, "0")})`;
  const isGroupOnly = (mode & 0o027) === 0;
  if (!isGroupOnly && (await canWrite(path, mode))) throw new CommandFailure("usage", `${what}; run: chmod 600 ${path}`);
  warn?.(`${what}; mount it with mode 0400 for this user if the platform can`);
}

async function canWrite(path: string, mode: number): Promise<boolean> {
  // Root can write even a file without write permission, so the mode is checked first.
  if ((mode & 0o222) === 0) return false;
  try {
    await access(path, constants.W_OK);
    return true;
  } catch {
    // The file belongs to another user, or is on a read-only file system.
    return false;
  }
}
