/** The files of a network at genesis, and orders that are signed for it in advance. All runs of a load start from a copy of them. */

import { randomBytes } from "node:crypto";
import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import process from "node:process";
import { OWN_RUNTIME, scriptArgs } from "../../../../command/runtimes.ts";
import { openKeyFile, publicKeysInKeyFile, sealKeyFile } from "../../../../crypto/key_file.ts";
import type { Checkout } from "../../../../scripts/bench/checkout.ts";
import { runChild } from "../../../../scripts/bench/child.ts";
import { inDirectory } from "../../../../scripts/bench/harness.ts";
import { assert } from "../../../../types/assert.ts";
import type { ChainId } from "../../../../types/ids.ts";
import { recordsIn, transactionsMessageOf } from "../../../../types/rpc/order_link.ts";
import { LOADS, type LoadName, PRICES_CSV, signLoad, VALIDATORS, venueOf } from "./loads.ts";

export interface PreparedChain {
  readonly load: LoadName;
  readonly directory: string;
}

/** Each run replaces the ports from here on by free ones. */
export const FIRST_PORT = 4_001;
const INIT_DEADLINE_MS = 600_000;
const KEY_COST_MIN = 10;

export const validatorFolders = (network: string): readonly string[] =>
  Array.from({ length: VALIDATORS }, (_, index) => join(network, "127.0.0.1", `v${index}`));

/** `founder` writes the genesis, unless the directory has one. */
export async function prepareChain({ load, directory }: PreparedChain, founder: Checkout, signal: AbortSignal): Promise<void> {
  if (existsSync(join(directory, "net"))) return;
  mkdirSync(directory, { recursive: true });
  await inDirectory(async (cwd) => {
    writeFileSync(join(cwd, "prices.csv"), PRICES_CSV);
    writeFileSync(join(cwd, "venue.yaml"), JSON.stringify(venueOf(load), null, 1));
    const init = ["network", "init", join(cwd, "net"), "--venue", join(cwd, "venue.yaml"), "--port", String(FIRST_PORT)];
    const args = scriptArgs(OWN_RUNTIME, join(founder.root, "scripts/sealstone.ts"), init);
    const { exitCode, errors } = await runChild({ command: process.execPath, args, cwd, signal, deadlineMs: INIT_DEADLINE_MS });
    if (exitCode !== 0) throw new Error(`${founder.name} cannot write the venue: ${errors.join("\n")}`);
    for (const folder of validatorFolders(join(cwd, "net"))) cheapenKey(folder);
    renameSync(join(cwd, "net"), join(directory, "net"));
  }, dirname(directory));
}

/** The deposits, and at least `count` orders. They are signed only if the directory has too few. */
export function signedLoad({ load, directory }: PreparedChain, chainId: ChainId, count: number): readonly Uint8Array[] {
  const file = join(directory, `orders-${chainId}`);
  const kept = existsSync(file) ? readFileSync(file) : new Uint8Array(0);
  const records = recordsIn(new DataView(kept.buffer, kept.byteOffset, kept.length), Number.POSITIVE_INFINITY) ?? [];
  if (records.length >= LOADS[load].accounts + count) return records.map(({ start, end }) => kept.subarray(start, end));
  const signed = [...signLoad(load, chainId, count)];
  writeFileSync(file, transactionsMessageOf(signed));
  return signed;
}

/** Opening a key at the usual cost would take much of a run's time, and count as its memory. */
function cheapenKey(folder: string): void {
  const file = join(folder, "keys.json");
  const text = readFileSync(file, "utf8");
  const passphrase = readFileSync(join(folder, "passphrase"), "utf8").trim();
  const opened = openKeyFile(text, passphrase);
  const publicKeys = publicKeysInKeyFile(text);
  assert(opened.ok && publicKeys !== undefined, "a new key file opens");
  writeFileSync(
    file,
    sealKeyFile({ keys: opened.keys, passphrase, publicKeys, salt: randomBytes(32), nonce: randomBytes(24), cost: KEY_COST_MIN }),
  );
}
