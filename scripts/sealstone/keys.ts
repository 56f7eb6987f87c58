/** `sealstone keys`: a new account. Its seed goes to a file that only its owner can read, and is never printed. */

import { writeFileSync } from "node:fs";
import process from "node:process";
import type { Command } from "commander";
import { accountFromSeed, generateSeed } from "../../client/index.ts";
import { CommandFailure, messageOf, systemCodeOf } from "../../node/command/failure.ts";
import { printResult } from "../../node/command/options.ts";
import { readTextFile } from "../../node/config/text_file.ts";
import { assert } from "../../types/assert.ts";
import { fromHex, toHex } from "../../types/bytes.ts";

export function addKeys(program: Command): void {
  program
    .command("keys")
    .description("make an account: its seed in a new file, its id on standard output")
    .requiredOption("--out <file>", "the new file; it holds the seed as hex digits, and only you can read it")
    .action(({ out }: { readonly out: string }) => {
      const seed = generateSeed();
      const account = accountFromSeed(seed);
      assert(account !== undefined, "a seed has 32 bytes");
      writeSeed(out, seed);
      printResult({ account: account.id, seedFile: out });
    });
}

function writeSeed(path: string, seed: Uint8Array): void {
  try {
    writeFileSync(path, `${toHex(seed)}\n`, { mode: 0o600, flag: "wx" });
  } catch (error) {
    if (systemCodeOf(error) === "EEXIST")
      throw new CommandFailure("usage", `${path} exists, and keys are never replaced; choose another file`);
    throw new CommandFailure("environment", `${path} cannot be written: ${messageOf(error)}`);
  }
}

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
