/** `sealstone account create`: a new account. Its seed goes to a file that only its owner can read, and is never printed. */

import { writeFileSync } from "node:fs";
import type { Command } from "commander";
import { accountFromSeed, generateSeed } from "../client/keys.ts";
import { CommandFailure, messageOf, systemCodeOf } from "../command/failure.ts";
import { type JsonChoice, printResult } from "../command/result.ts";
import { assert } from "../types/assert.ts";
import { toHex } from "../types/bytes.ts";

export function addKeys(parent: Command): void {
  parent
    .command("create")
    .description("create an account that can pay and trade (for a validator's keys, see validator keygen)")
    .requiredOption("--out <file>", "the new file for the account's secret seed; only you can read it, and it is never replaced")
    .action(({ out, json }: JsonChoice & { readonly out: string }) => {
      const seed = generateSeed();
      const account = accountFromSeed(seed);
      assert(account !== undefined, "a seed has 32 bytes");
      writeSeed(out, seed);
      printResult({ account: account.id, seedFile: out }, { json, text: `Wrote the secret seed to ${out}. The account is\n${account.id}` });
    });
}

export function writeSeed(path: string, seed: Uint8Array): void {
  try {
    writeFileSync(path, `${toHex(seed)}\n`, { mode: 0o600, flag: "wx" });
  } catch (error) {
    if (systemCodeOf(error) === "EEXIST")
      throw new CommandFailure("usage", `${path} exists, and keys are never replaced; choose another file`);
    throw new CommandFailure("environment", `${path} cannot be written: ${messageOf(error)}`);
  }
}
