/** Runs a test in a network namespace that has only loopback. Hyperliquid's clients default to the real exchange, so they never run
 *  outside one. */

import { execFile, spawnSync } from "node:child_process";
import { existsSync } from "node:fs";
import { homedir, networkInterfaces } from "node:os";
import { join } from "node:path";
import process from "node:process";
import { promisify } from "node:util";
import t, { type Test } from "tap";

/** `.ci/run` installs the clients there. */
const PYTHON = join(homedir(), ".cache", "sealstone-python", "bots", "bin", "python");
const NO_FREQTRADE = !existsSync(join(PYTHON, "../freqtrade")) && `Freqtrade is not installed for ${PYTHON}`;
const INSIDE = "SEALSTONE_TEST_ISOLATED";
const UNSHARE = ["--map-root-user", "--net"];
/** Brings loopback up (SIOCSIFFLAGS), and then becomes the command. */
const LAUNCHER = `import fcntl, os, socket, struct, sys
fcntl.ioctl(socket.socket(), 0x8914, struct.pack("16sH22x", b"lo", 1))
os.execv(sys.argv[1], sys.argv[1:])`;

/** `file` is the calling test file, which is run again inside. `missing` says which client is not installed. */
export function testIsolated(file: string, title: string, body: (t: Test) => Promise<void>, missing: string | false = NO_FREQTRADE): void {
  t.setTimeout(400_000);
  if (process.env[INSIDE] !== undefined) return void t.test(title, { timeout: 400_000 }, body);
  const skip = whyNot(missing);
  if (skip !== undefined) return void t.test(title, { skip }, () => {});
  // Without cached bytecode, each client would compile for a minute.
  const kept = Object.entries(process.env).filter(([name]) => !/_proxy$|^PYTHON/i.test(name));
  const env = { ...Object.fromEntries(kept), [INSIDE]: "1" };
  void t.spawn("unshare", [...UNSHARE, "python3", "-c", LAUNCHER, process.execPath, file], { env, timeout: 400_000 }, "without a route");
}

/** The interpreter that has the clients. Throws outside the namespace. */
export function python(interpreter = PYTHON): string {
  if (process.env[INSIDE] !== undefined && Object.keys(networkInterfaces()).join() === "lo") return interpreter;
  throw new Error("Hyperliquid's clients run only in a network namespace without a route");
}

export const runPython = async (args: readonly string[], cwd: string, interpreter?: string): Promise<string> =>
  (await promisify(execFile)(python(interpreter), args, { cwd, timeout: 180_000 })).stdout;

function whyNot(missing: string | false): string | undefined {
  if ("Deno" in globalThis) return "Hyperliquid's clients run beside Node only";
  if (missing !== false) return missing;
  if (spawnSync("python3", ["--version"]).status !== 0) return "python3 is not installed";
  return spawnSync("unshare", [...UNSHARE, "true"]).status === 0 ? undefined : "this machine allows no network namespace";
}
