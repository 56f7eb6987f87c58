/** KN3: says what this machine lacks for `chaos --kernel`, before anything starts. */

import { accessSync, constants, existsSync } from "node:fs";
import { join } from "node:path";
import process from "node:process";
import { CommandFailure, messageOf } from "../../command/failure.ts";
import { PROGRAMS, runTool, toolPath } from "./tools.ts";

/** The arguments of `unshare`. When the first process in these namespaces ends, the kernel ends the others and frees all that they made. */
export const OWN_NAMESPACES = ["--net", "--mount", "--propagation=private", "--pid", "--fork", "--mount-proc", "--kill-child"] as const;

export interface Machine {
  readonly platform: string;
  hasProgram(name: string): boolean;
  /** Throws if this process may not. */
  tryNamespaces(): void;
  /** Throws if this process may not. */
  tryLoopDevices(): void;
}

const THIS_MACHINE: Machine = {
  platform: process.platform,
  hasProgram: (name) =>
    toolPath()
      .split(":")
      .some((folder) => existsSync(join(folder, name))),
  tryNamespaces: () => void runTool(["unshare", ...OWN_NAMESPACES, "ip", "link", "set", "lo", "up"]),
  tryLoopDevices: () => accessSync("/dev/loop-control", constants.W_OK),
};

/** One line for each thing that is missing. */
export function findMissing(machine = THIS_MACHINE): readonly string[] {
  if (machine.platform !== "linux") return [`Linux: this is ${machine.platform}; use a Linux virtual machine`];
  const absent = Object.entries(PROGRAMS).filter(([name]) => !machine.hasProgram(name));
  const canTry = absent.every(([name]) => name !== "unshare" && name !== "ip");
  const rights = "the right to create namespaces: run it as root, and a container with --privileged";
  return [
    ...absent.map(([name, debian]) => `the program ${name}, which is not installed: its package is ${debian}`),
    ...(canTry ? unless(machine.tryNamespaces, rights) : []),
    ...unless(machine.tryLoopDevices, "loop devices: run it as root, on a kernel that has them"),
  ];
}

/** Throws CommandFailure "environment". */
export function requireKernel(machine = THIS_MACHINE): void {
  const missing = findMissing(machine);
  if (missing.length > 0) throw new CommandFailure("environment", `--kernel needs\n  ${missing.join("\n  ")}\nNothing was started.`);
}

function unless(attempt: () => void, missing: string): readonly string[] {
  try {
    attempt();
    return [];
  } catch (error) {
    return [`${missing} (${messageOf(error).replace("--kernel: ", "")})`];
  }
}
