/** The environment of every process that the gate starts: no colours, no network lookups, and a compile cache. tap's own timeout is too
 *  short for a busy machine, and run_job.ts raises it further for a slow file. */

import { existsSync } from "node:fs";
import { homedir } from "node:os";
import { delimiter, join } from "node:path";
import process from "node:process";
import { KEPT_VARIABLE } from "../../chaos/kept/option.ts";
import { CACHE } from "../../command/paths.ts";
import { PEERS_VARIABLE } from "../../command/peers.ts";
import { COMPILE_CACHE } from "../../command/runtimes.ts";

export const GATE_ENVIRONMENT: Readonly<Record<string, string>> = {
  TAP_TIMEOUT: "420",
  NO_COLOR: "1",
  // Hides what `sealstone install` has put into the checkout.
  [PEERS_VARIABLE]: join(CACHE, "no-peers"),
  // Many tests fail a run on purpose.
  [KEPT_VARIABLE]: "off",
  DENO_NO_UPDATE_CHECK: "1",
  NODE_COMPILE_CACHE: COMPILE_CACHE,
};

/** Where .ci/run installs the optional peers and programs. */
const INSTALLED = join(homedir(), ".cache");
const PEERS = join(INSTALLED, "sealstone-peers", "node_modules");
const PROGRAMS = [
  join(INSTALLED, "sealstone-engines", "bin"),
  join(INSTALLED, "sealstone-workerd", "node_modules", ".bin"),
  join(homedir(), ".cargo", "bin"),
];

export const hasPeerInLongGate = (name: string): boolean => existsSync(join(PEERS, name));

/** Long tasks find what .ci/run has installed. Short ones never find its peers, since some test what users see without them. */
export function environmentOf({ hasPeers }: { readonly hasPeers: boolean }): Readonly<Record<string, string | undefined>> {
  const listed = (name: string): string[] => (process.env[name] ?? "").split(delimiter).filter((path) => path !== "");
  const own = listed("NODE_PATH").filter((path) => path !== PEERS);
  if (!hasPeers) return { ...GATE_ENVIRONMENT, NODE_PATH: own.join(delimiter) || undefined };
  return { ...GATE_ENVIRONMENT, NODE_PATH: [...own, PEERS].join(delimiter), PATH: [...listed("PATH"), ...PROGRAMS].join(delimiter) };
}
