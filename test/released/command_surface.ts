/** The commands of the package and of the checkout, with their flags. */

import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { findRuntime } from "../../command/runtimes.ts";
import { assert } from "../../types/assert.ts";
import type { Listing } from "./comparison.ts";

const keysIn = (file: string, field: string): string[] =>
  Object.keys(JSON.parse(readFileSync(new URL(`../../${file}`, import.meta.url), "utf8"))[field]);

/** `commands` are started one by one; the subcommands that commander knows of are listed with them. */
export function listCommands(commands: readonly string[]): Listing {
  const node = findRuntime("node");
  assert(node !== undefined, "Node is installed with the project");
  const probe = fileURLToPath(new URL("command_probe.ts", import.meta.url));
  const flags = JSON.parse(
    execFileSync(node.executable, [probe, ...commands], { encoding: "utf8", stdio: "pipe", timeout: 200_000 }),
  ) as Listing;
  return { "npm scripts": keysIn("package.json", "scripts"), "deno tasks": keysIn("deno.json", "tasks"), ...flags };
}

const below = (command: string, names: string): string[] => [command, ...names.split(" ").map((name) => `${command} ${name}`)];

/** The commands that have a parser of their own. */
export const COMMANDS = [
  ...below("sealstone", "chaos simulate genesis"),
  // It is a noun, whose default subcommand takes the flags.
  "sealstone fees",
  ...below("sealstone validator", "keygen genesis status register rotate leave approve address owner bond unbond handover"),
  ...below("sealstone signer", "run status init add-node import export reset resume").slice(1),
  ...below("sealstone builder", "keygen register unbond withdraw"),
  ...below("sealstone testnet", "export up status logs stop kill restart pause resume load down backup wipe rollback add twin"),
  ...below("sealstone testnet", "partition cut delay drop duplicate reorder bandwidth stall heal byzantine").slice(1),
  ...below("sealstone testnet", "reset half-open freeze").slice(1),
  ...below("npm run", "test testnet chaos twins simulate validator builder bench mutants markets package").slice(1),
  ...below("npm run", "margin fuzz docs screenshots").slice(1),
];

/** Lines for a running testnet of seven validators. */
export const TESTNET_LINES = [
  ...["status", "stop 2", "kill 2", "restart 2", "pause 1", "resume 1", "backup 2", "wipe 2", "rollback 2", "add", "twin 3", "load 500"],
  ...["partition 0,1,2/3,4,5,6", "cut 0-3", "cut 3-all", "heal", "down", "kill active2", "stop standby2", "restart signer2"],
  ...["delay 0-3 200ms", "delay all 100..300ms", "drop 0:3 30%", "duplicate 0>3 10%", "reorder 0,1-2,3 20% 100ms", "bandwidth 0-3 100kB"],
  ...["stall 0:3", "reset 0-3", "half-open 0:3", "freeze 0-3", "byzantine 3 equivocating_leader", "byzantine 3 vote_withholding,sync_lies"],
  ...["delay 0-3 100ms..300ms", "halfOpen 0:3", "kill 2 unsynced=torn", "byzantine 3 doubleVote", "clockSkew 2 5s", "clockSkew 2 by=-5s"],
  ...["byzantine 3 honest", "slowDisk 1 200ms", "diskFull 1", "bitFlip 2", "truncate 2", "rollback 2 saves=20"],
  ...["diskError 1", "diskError 1 operation=read", "diskError 1 once=true reboot=true"],
];

/** The commands that release 0.7.0 accepted and did not teach. docs/reference/release-changes.md has their present names. */
export const WITHDRAWN_COMMANDS = [
  ...below("sealstone", "keygen keys balance faucet markets market ticker book orders fills buy sell cancel deposit withdraw").slice(1),
  ...below("sealstone", "order-limit place contract positions takeover backstop feeds reporter vault collateral resume surveil").slice(1),
  ...below("sealstone", "renew revive cold forecast offer offers accept decline collect dividend dividends reconcile relay").slice(1),
  ...below("sealstone", "pledge release margin").slice(1),
  ...below("sealstone testnet", "clock disk damage").slice(1),
];
