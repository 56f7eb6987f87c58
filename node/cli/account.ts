/** Reads the account that a command signs with. */

import { accountFromSeed } from "../../client/index.ts";
import { fromHex } from "../../types/bytes.ts";
import { CommandFailure } from "../command/failure.ts";
import { readTextFile } from "../config/text_file.ts";

/** The account of a seed file, or of SEALSTONE_SEED where none is named. Throws CommandFailure "usage". */
export async function readAccount(seedFile: string | undefined): Promise<NonNullable<ReturnType<typeof accountFromSeed>>> {
  const source = seedFile ?? "SEALSTONE_SEED";
  const text = seedFile === undefined ? process.env.SEALSTONE_SEED : await readTextFile(seedFile, "seed");
  if (text === undefined) throw new CommandFailure("usage", "whose account? Name its file with --seed-file, or set SEALSTONE_SEED");
  const digits = text.trim().toLowerCase().replace(/^0x/, "");
  const account = /^[0-9a-f]{64}$/.test(digits) ? accountFromSeed(fromHex(digits)) : undefined;
  if (account === undefined) throw new CommandFailure("usage", `${source} must hold a seed as 64 hex digits`);
  return account;
}
