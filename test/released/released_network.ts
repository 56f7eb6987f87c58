/** Unpacks a network that a release left behind, and moves its ports to free ones; everything else stays as it was written. */

import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type t from "tap";
import { chooseFreePorts } from "../../testnet/network/ports.ts";
import { fromHex } from "../../types/bytes.ts";
import type { AccountId, ChainId } from "../../types/ids.ts";
import { unpack } from "./archive.ts";

/** What the release that wrote the network answered about its chain. */
export interface Recorded {
  readonly chainId: ChainId;
  readonly finalHeight: number;
  readonly stateRoot: string;
  readonly sealingKey: string;
  readonly blocks: readonly Readonly<Record<string, unknown>>[];
  /** Without the builder's own, which changes with every block that it builds. */
  readonly accounts: readonly { readonly account: string; readonly record: object }[];
}

export const FEE_ASSET = 1;
export const RELEASED_PASSPHRASE = "sealstone-testnet";
const NODES = ["v0", "v1", "v2", "v3", "b0"] as const;

export interface FundedAccount {
  readonly id: AccountId;
  readonly seed: Uint8Array;
}

export interface ReleasedNetwork {
  readonly directory: string;
  readonly recorded: Recorded;
  /** Funded in the fee asset. */
  readonly accounts: readonly FundedAccount[];
}

/** The network in a directory of its own, which is removed when `test` ends. */
export async function openRelease(test: Pick<typeof t, "teardown">): Promise<ReleasedNetwork> {
  const directory = mkdtempSync(join(tmpdir(), "sealstone-released-"));
  test.teardown(() => rmSync(directory, { recursive: true, force: true }));
  unpack("network_35ac78c.tar.br", directory);
  await moveToFreePorts(NODES.map((name) => join(directory, name, "config.json")));
  const readJson = (name: string): unknown => JSON.parse(readFileSync(join(directory, name), "utf8"));
  const { accounts } = readJson("accounts.json") as {
    readonly accounts: readonly { readonly account: AccountId; readonly seed: string }[];
  };
  return {
    directory,
    recorded: readJson("recorded.json") as Recorded,
    accounts: accounts.map(({ account, seed }) => ({ id: account, seed: fromHex(seed) })),
  };
}

/** In an address, or in JSON with or without spaces. Port 0 already means a free one. */
const PORT = /(?<=\/tcp\/|"port":\s*)[1-9]\d*/g;

/** The same port in two files stays one port. */
export async function moveToFreePorts(files: readonly string[]): Promise<void> {
  const texts = files.map((file) => readFileSync(file, "utf8"));
  const old = [...new Set(texts.flatMap((text) => text.match(PORT) ?? []))];
  const free = await chooseFreePorts(old.length);
  const moved = new Map(old.map((port, index) => [port, String(free[index])]));
  for (const [index, file] of files.entries())
    writeFileSync(
      file,
      (texts[index] ?? "").replace(PORT, (port) => moved.get(port) ?? port),
    );
}
