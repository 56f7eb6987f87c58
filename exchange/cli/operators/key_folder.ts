/** VF7: the folder with one operator's secrets, and the public keys that follow from them. */

import { randomBytes } from "node:crypto";
import { existsSync, mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { usageFailure } from "../../../command/failure.ts";
import { readAccount } from "../../../command/sdk/account.ts";
import { warn } from "../../../command/sdk/outcome.ts";
import { KEY_FILE_COST_MIN } from "../../../crypto/key_file.ts";
import { addressOf, isSecp256k1Key, secp256k1PublicKeyOf } from "../../../crypto/secp256k1.ts";
import { newKeys, readKeyFile, writeKeyFile } from "../../../node/config/key_store.ts";
import { readPassphrase } from "../../../node/config/passphrase.ts";
import { readTextFile } from "../../../node/config/text_file.ts";
import { loadBlsBackend } from "../../../node/machine/bls_backend.ts";
import { publicPartOf } from "../../../node/operator/new_genesis.ts";
import { tryFromHex } from "../../../types/bytes.ts";
import { hasAccount, hasEvmKey, type OperatorJson, type Role } from "../../venue_file/operator_file.ts";

export const PUBLIC_FILE = "operator.json";
export const NODE_KEY_FILE = "keys.json";
const PASSPHRASE_FILE = "passphrase";

/** What an operator has chosen to run and hold. */
export interface Duties {
  readonly operator: number | undefined;
  readonly node: OperatorJson["node"];
  readonly roles: readonly string[];
}

export const seedFileIn = (folder: string, role: string): string => join(folder, `${role}.seed`);
const evmKeyFileIn = (folder: string, role: string): string => join(folder, `${role}.evm.key`);

export const passphraseIn = (folder: string) => readPassphrase("SEALSTONE_PASSPHRASE", join(folder, PASSPHRASE_FILE));

/** Makes the keys that the folder lacks, and replaces none. */
export async function completeKeys(folder: string, { node, roles }: Duties): Promise<void> {
  mkdirSync(folder, { recursive: true, mode: 0o700 });
  for (const role of roles) {
    if (hasAccount(role)) drawSecret(seedFileIn(folder, role));
    if (hasEvmKey(role)) drawSecret(evmKeyFileIn(folder, role));
  }
  const keyFile = join(folder, NODE_KEY_FILE);
  if (node === undefined || existsSync(keyFile)) return;
  drawSecret(join(folder, PASSPHRASE_FILE));
  // A random passphrase cannot be guessed, so it needs no expensive scrypt.
  await writeKeyFile(keyFile, newKeys((await loadBlsBackend()).suite), await passphraseIn(folder), { cost: KEY_FILE_COST_MIN });
}

function drawSecret(file: string): void {
  if (!existsSync(file)) writeFileSync(file, `${randomBytes(32).toString("hex")}\n`, { mode: 0o600, flag: "wx", flush: true });
}

/** Derives them from the secrets themselves. Throws CommandFailure "usage". */
export async function publicKeysIn(folder: string, duties: Duties): Promise<Pick<OperatorJson, "node" | "validator" | "roles">> {
  const { operator, node } = duties;
  const roles: Role[] = [];
  for (const name of duties.roles) {
    const account = hasAccount(name) ? (await readAccount(seedFileIn(folder, name))).id : undefined;
    roles.push({ name, account, evmAddress: hasEvmKey(name) ? await evmAddressOf(evmKeyFileIn(folder, name)) : undefined });
  }
  if (operator === undefined) return { node, roles };
  const keys = await readKeyFile(join(folder, NODE_KEY_FILE), await passphraseIn(folder), warn);
  const { weight: _, ...publicKeys } = await publicPartOf(keys, 1);
  return { node, validator: { operator, ...publicKeys }, roles };
}

async function evmAddressOf(file: string): Promise<string> {
  const key = tryFromHex((await readTextFile(file, "the EVM key")).trim().toLowerCase().replace(/^0x/, ""));
  if (key === undefined || !isSecp256k1Key(key)) throw usageFailure(`${file} must hold an EVM private key as 64 hex digits`);
  return addressOf(secp256k1PublicKeyOf(key));
}

/** A program's secret, such as `evm.url`: its own `witness-1.evm.url`, or else the one for all programs. Empty if neither exists. */
export async function secretIn(folder: string, { role, name }: { readonly role: string; readonly name: string }): Promise<string> {
  const file = [join(folder, `${role}.${name}`), join(folder, name)].find((each) => existsSync(each));
  return file === undefined ? "" : readTextFile(file, "the secret");
}
