/** HG17: the file `gateway.json`, which `setup` writes once. It has the agents' seeds and the bot's key, and never the owner's. */

import { existsSync, mkdirSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { z } from "zod";
import { CommandFailure, messageOf, usageFailure } from "../../../command/failure.ts";
import { accountOfKeys } from "../../../command/sdk/account.ts";
import { createEd25519Signer } from "../../../crypto/ed25519_sodium.ts";
import { hedgeOf } from "../../../crypto/sealing/hedge.ts";
import { isSecp256k1Key } from "../../../crypto/secp256k1.ts";
import { readTextFile } from "../../../node/config/text_file.ts";
import { fromHex } from "../../../types/bytes.ts";
import type { AccountId } from "../../../types/ids.ts";
import { parse, parseJson, Refused } from "./requests.ts";

export const SETTINGS_FILE = "gateway.json";
export const KINDS = ["spot", "perp"] as const;

const hex = z.string().regex(/^[\da-f]{64}$/, { error: "expected 64 hex digits", abort: true });
const u16 = z.int().min(0).max(65_535);
const schema = z.strictObject({
  chain: hex,
  owner: hex.transform((id) => id as AccountId),
  quote: z.int().nonnegative(),
  port: u16.min(1),
  subaccounts: z.strictObject({ spot: u16, perp: u16 }),
  agentSeeds: z.strictObject({ spot: hex, perp: hex }),
  botKey: hex.refine((key) => isSecp256k1Key(fromHex(key)), "expected a key of secp256k1"),
});

export type Settings = z.output<typeof schema>;

export const hasSettings = (directory: string): boolean => existsSync(join(directory, SETTINGS_FILE));

/** Throws CommandFailure "usage". */
export async function readSettings(directory: string): Promise<Settings> {
  const path = join(directory, SETTINGS_FILE);
  if (!hasSettings(directory)) throw usageFailure(`${path} does not exist; "sealstone hyperliquid setup" writes it`);
  try {
    return parse(schema, parseJson(await readTextFile(path, "settings")), "settings");
  } catch (error) {
    throw error instanceof Refused ? usageFailure(`${path} is damaged. ${error.message}`) : error;
  }
}

/** Writes all of the file or nothing, readable only by its owner. Throws CommandFailure "environment". */
export function writeSecretFile(directory: string, name: string, json: object): void {
  const path = join(directory, name);
  try {
    mkdirSync(directory, { recursive: true, mode: 0o700 });
    rmSync(`${path}.new`, { force: true });
    writeFileSync(`${path}.new`, `${JSON.stringify(json, undefined, 2)}\n`, { mode: 0o600, flag: "wx", flush: true });
    renameSync(`${path}.new`, path);
  } catch (cause) {
    throw new CommandFailure("environment", `${path} cannot be written: ${messageOf(cause)}`, { cause });
  }
}

/** Throws CommandFailure "environment". */
export function removeSecretFile(directory: string, name: string): void {
  const path = join(directory, name);
  try {
    for (const each of [`${path}.new`, path]) rmSync(each, { force: true });
  } catch (cause) {
    throw new CommandFailure("environment", `${path} cannot be deleted: ${messageOf(cause)}`, { cause });
  }
}

/** It signs natively, since the SDK's portable code would take longer than all else that an order needs. */
export function agentOf({ agentSeeds }: Pick<Settings, "agentSeeds">, kind: (typeof KINDS)[number]) {
  const seed = fromHex(agentSeeds[kind]);
  return { id: accountOfKeys({ ed25519Seed: seed }).id, sign: createEd25519Signer(seed), hedge: hedgeOf(seed) };
}
