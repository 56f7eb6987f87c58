/** Runs anvil, Foundry's local EVM node, on loopback. */

import { spawn } from "node:child_process";
import { existsSync, realpathSync } from "node:fs";
import { dirname, join } from "node:path";
import process from "node:process";
import { CommandFailure } from "../../../../../command/failure.ts";
import type { EvmProvider } from "../../client/contract.ts";
import { requirePeers } from "./libraries.ts";
import { evmProvider } from "./provider.ts";

export interface Anvil {
  readonly url: string;
  readonly evm: EvmProvider;
  /** Unlocked, with plenty of ether. Their keys are public. */
  readonly wallets: readonly { readonly address: string; readonly privateKey: string }[];
  stop(): Promise<void>;
}

export const ANVIL_PEER = "@foundry-rs/anvil";
export const ANVIL_CHAIN_ID = 31_337;
/** With one slot in an epoch, `finalized` is two blocks behind `latest`. The pruning bounds its memory, and keeps it off the disk. */
const OPTIONS = ["--host", "127.0.0.1", "--slots-in-an-epoch", "1", "--prune-history", "128", "--color", "never"];
/** Ends anvil when its standard input closes, so that it dies with this process even on SIGKILL. */
const TIED_TO_PARENT = 'exec 3<&0; (read _ <&3; kill $$) >/dev/null 2>&1 & exec "$@"';
const START_MS_MAX = 60_000;
const IS_WINDOWS = process.platform === "win32";

/** It mines each transaction at once. Port 0 is any free one. Throws CommandFailure "environment". */
export async function startAnvil({ port }: { readonly port: number }): Promise<Anvil> {
  const line = [binaryOf(), ...OPTIONS, "--port", `${port}`, "--chain-id", `${ANVIL_CHAIN_ID}`];
  const [command = "", ...args] = IS_WINDOWS ? line : ["sh", "-c", TIED_TO_PARENT, "sh", ...line];
  // Detached, since Ctrl-C must leave it running for a testnet's last checks.
  const child = spawn(command, args, { stdio: "pipe", detached: true, windowsHide: true });
  const exited = new Promise<undefined>((resolve) => child.once("close", () => resolve(undefined)).once("error", () => resolve(undefined)));
  const listening = Promise.withResolvers<string>();
  let output = "";
  function onOutput(chunk: unknown): void {
    output += String(chunk);
    const [, address] = /Listening on (127\.0\.0\.1:\d+)\s/.exec(output) ?? [];
    if (address !== undefined) listening.resolve(`http://${address}`);
  }
  for (const stream of [child.stdout, child.stderr]) stream.on("data", onOutput);
  const timer = setTimeout(() => child.kill("SIGKILL"), START_MS_MAX);
  const url = await Promise.race([listening.promise, exited]);
  clearTimeout(timer);
  if (url === undefined) throw new CommandFailure("environment", `anvil did not start: ${output.trim().slice(-300)}`);
  for (const stream of [child.stdout, child.stderr]) stream.off("data", onOutput).resume();
  const listed = (digits: number): string[] => output.match(new RegExp(`(?<=^\\(\\d\\) )0x[0-9a-f]{${digits}}\\b`, "gim")) ?? [];
  const keys = listed(64);
  return {
    url,
    evm: evmProvider(url),
    wallets: listed(40).map((address, index) => ({ address, privateKey: keys[index] ?? "" })),
    async stop() {
      child.kill("SIGKILL");
      await exited;
    },
  };
}

/** The package's install script only finds this file, so it works without that script. */
function binaryOf(): string {
  const [folder = ""] = requirePeers([ANVIL_PEER]);
  const name = `anvil-${process.platform}-${process.arch === "x64" ? "amd64" : process.arch}`;
  const path = join(dirname(realpathSync(folder)), name, "bin", IS_WINDOWS ? "anvil.exe" : "anvil");
  if (existsSync(path)) return path;
  throw new CommandFailure("environment", `${ANVIL_PEER} was installed without @foundry-rs/${name}; it may not exist for this system`);
}
