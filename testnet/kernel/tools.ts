/** Runs the system programs that drive the kernel. Each call has a deadline, and a failure quotes the program. */

import { execFile, execFileSync } from "node:child_process";
import process from "node:process";
import { promisify } from "node:util";
import { CommandFailure, messageOf } from "../../command/failure.ts";

export type Words = readonly [program: string, ...args: string[]];

/** Each program, with the Debian package that has it. */
export const PROGRAMS = {
  unshare: "util-linux",
  nsenter: "util-linux",
  setpriv: "util-linux",
  fallocate: "util-linux",
  findmnt: "util-linux",
  mount: "mount",
  umount: "mount",
  ip: "iproute2",
  ss: "iproute2",
  nft: "nftables",
  "mkfs.ext4": "e2fsprogs",
  cp: "coreutils",
  sync: "coreutils",
} as const;

const DEADLINE_MS = 60_000;

/** An ordinary user's PATH may lack the folders of `nft` and `mkfs.ext4`. */
export const toolPath = (): string => [process.env.PATH ?? "/usr/bin:/bin", "/usr/sbin", "/sbin"].join(":");

const optionsOf = () => ({ encoding: "utf8", timeout: DEADLINE_MS, env: { PATH: toolPath(), LC_ALL: "C" } }) as const;

/** Returns the standard output. It blocks, so a fault is in force before the validator that has reached its trigger goes on. Throws
 *  CommandFailure "environment". */
export function runTool([program, ...args]: Words, input = ""): string {
  try {
    return execFileSync(program, args, { ...optionsOf(), input, stdio: "pipe" });
  } catch (cause) {
    throw failureOf(program, cause);
  }
}

/** `runTool` for work whose time grows with a store. */
export async function runSlowTool([program, ...args]: Words): Promise<void> {
  await promisify(execFile)(program, args, optionsOf()).catch((cause: unknown) => {
    throw failureOf(program, cause);
  });
}

function failureOf(program: string, cause: unknown): CommandFailure {
  const said = String((cause as { readonly stderr?: unknown }).stderr ?? "").trim();
  return new CommandFailure("environment", `--kernel: ${program} failed: ${said === "" ? messageOf(cause) : said}`, { cause });
}
