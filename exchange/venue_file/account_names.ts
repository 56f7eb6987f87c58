/** The names and ids of a venue's accounts, which are kept beside its network. The file holds no secret. No command updates it,
 *  so an id in the venue file overrides it (VF34), and an account in it may have lost its role (VF35). */

import { existsSync } from "node:fs";
import { join } from "node:path";
import * as z from "zod";
import { hex } from "../../node/config/genesis_file.ts";
import { readJsonFile } from "../../node/config/json_file.ts";
import type { AccountId } from "../../types/ids.ts";
import type { Venue } from "./venue.ts";

export const ACCOUNT_NAMES_FILE = "venue-accounts.json";
/** The EVM addresses of relayers and watchers, by their names. */
export const GAS_PAYERS_FILE = "gas-payers.json";

export const accountNamesText = ({ accounts }: Pick<Venue, "accounts">): string =>
  `${JSON.stringify(Object.fromEntries(accounts.map(({ name, id }) => [name, id])), undefined, 2)}\n`;

/** Throws CommandFailure. */
export async function readAccountNames(directory: string): Promise<ReadonlyMap<string, AccountId>> {
  const names = await readJsonFile(join(directory, ACCOUNT_NAMES_FILE), "the list of the venue's accounts", z.record(z.string(), hex(32)));
  return new Map(Object.entries(names) as [string, AccountId][]);
}

/** Empty if the directory has no such file. The addresses are as written. Throws CommandFailure. */
export async function readGasPayers(directory: string): Promise<ReadonlyMap<string, string>> {
  const file = join(directory, GAS_PAYERS_FILE);
  if (!existsSync(file)) return new Map();
  return new Map(Object.entries(await readJsonFile(file, "the list of relayers and watchers", z.record(z.string(), z.string()))));
}
