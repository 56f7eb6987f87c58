/** The checks that are not tests: format and lint, promises, tidy, types on both compilers.
 *  Each is a tool run as its own process by the runtime that runs the gate. */

import { existsSync, readdirSync, readFileSync } from "node:fs";
import { basename, join, sep } from "node:path";
import { findNpm } from "../../command/npm.ts";
import { CACHE } from "../../command/paths.ts";
import { OWN_RUNTIME, PROJECT_ROOT, type Runtime, scriptArgs } from "../../command/runtimes.ts";
import { CANARY } from "../../simulator/mutants/canary.ts";
import { hasIpv6Loopback, IPV6_VARIABLE } from "../../testnet/network/loopback.ts";
import { hasBlocksToRun, manualPages, readPage } from "../docs/blocks.ts";
import { hasCommit, PREVIOUS_RELEASE } from "../previous_release.ts";
import type { Gate } from "./durations.ts";
import { hasPeerInLongGate } from "./environment.ts";

export type CheckGroup = "lint" | "tidy" | "types" | "simulate" | "mutants" | "package";

export interface Check {
  readonly name: string;
  readonly group: CheckGroup;
  readonly gate: Gate;
  /** Whether it finds the optional peers and programs. */
  readonly hasPeers: boolean;
  readonly command: string;
  readonly args: readonly string[];
  readonly env?: Readonly<Record<string, string>>;
  /** Set if a run with a budget may leave it out: the paths whose change makes it run early. */
  readonly rotatesAs?: readonly string[];
  /** It measures speed, so nothing runs beside it. */
  readonly isExclusive?: true;
}

/** Chaos scenarios on real processes. The quick gate's covers messages; these cover connections, processes and a changing validator set. */
const LONG_SCENARIOS = ["broken_connections", "one_key_twice", "members_partition"];
/** Scenarios with all validators on Deno and over IPv6: the relay, a restart, builders and a remote signer. */
const DENO_SCENARIOS = ["broken_connections", "all_killed", "builders_calm", "signer_refuses_conflicts"];
/** The projects of these folders have the same options, without the types of any runtime. One program checks what they share only once.
 *  `crypto` stays apart, because the types of sodium-native would bring Node's into the others. */
const PURE_PROJECT = "scripts/gate/tsconfig.pure.json";
/** The house rules and simulations make much short-lived garbage, and need a tenth less time with a large young generation. */
const LARGE_HEAP_SCRIPTS = /\/(tidy\.ts|simulate\.ts)$/;
export const LARGE_HEAP_FLAGS = ["--min-semi-space-size=64", "--max-semi-space-size=64"];
/** CM5: every operation succeeds in one of them, and the first has all modules. */
const COVERING_SEEDS = "1..3";
/** A slice takes two to ten minutes. */
const MUTANT_SLICES = 40;
/** As one task those pages would be the longest of the rotation, which must keep that much time free in every turn. */
const PREVIOUS_MANUAL_SHARDS = 4;
/** A change in one of these files or folders selects the checks that rotate as them. */
const SUBJECTS = {
  package: ["package.json", "cli/", "exchange/cli/", "scripts/entries/", "scripts/package/"],
  site: ["docs/.vitepress/", "scripts/docs/site/"],
  clients: ["client/", "exchange/client/", "exchange/integrations/orders/", "exchange/scripts/clients/"],
  allModules: ["chaos/combined/", "simulator/combined/", "simulator/costs/", "exchange/modules/"],
  speed: ["chaos/speed/", "consensus/", "engine/mempool/", "node/ingress/"],
  processes: ["p2p/", "testnet/scenarios/"],
  deno: ["deno.lock", "p2p/transport/listeners.ts", "testnet/network/loopback.ts"],
} as const;

/** All checks. Without Deno its compiler's check is left out. Without the solver the proof is too, but a complete run then fails. */
export function listChecks(deno: Runtime | undefined, { isComplete = false } = {}): Check[] {
  const tool = (name: string, group: CheckGroup, script: string, ...args: readonly string[]): Check => ({
    name,
    group,
    gate: "quick",
    hasPeers: false,
    command: process.execPath,
    args: [
      ...(OWN_RUNTIME === "node" && LARGE_HEAP_SCRIPTS.test(script) ? LARGE_HEAP_FLAGS : []),
      ...scriptArgs(OWN_RUNTIME, script, args),
    ],
  });
  const tsc = (name: string, folder: string): Check => {
    const cache = join(CACHE, "types", `${name.replace(/\W/g, "_")}.tsbuildinfo`);
    return tool(name, "types", "node_modules/@typescript/native/bin/tsc", "-p", folder, "--incremental", "--tsBuildInfoFile", cache);
  };
  const checks = [
    ...[
      tool("biome check", "lint", "node_modules/@biomejs/biome/bin/biome", "check", "--error-on-warnings", "."),
      tool("oxlint", "lint", "node_modules/oxlint/bin/oxlint", "--type-aware"),
      tool("knip", "lint", "node_modules/knip/bin/knip.js", "--no-progress"),
      tool("tidy", "tidy", "scripts/tidy.ts"),
      tool("the manual: reference, code blocks and sidebar", "tidy", "scripts/docs.ts", "check"),
      tsc("tsc", "."),
    ].map(longWithoutPeers),
    ...simulations(tool),
    // Without the solver, test/consensus/proof.test.ts reports the skip.
    ...(isComplete || hasPeerInLongGate("z3-solver") ? [long(tool("the safety proof", "simulate", "scripts/prove.ts"))] : []),
    ...mutantSlices(tool).map(long),
    ...packageChecks(tool).map(long),
    long(tsc("tsc consensus, engine, ledger and types", PURE_PROJECT)),
    ...nestedProjects().map((folder) => long(tsc(`tsc ${folder}`, folder))),
  ];
  if (deno !== undefined) {
    const command = deno.executable;
    checks.push(...DENO_SCENARIOS.map((name) => long(onDeno(tool, name))));
    checks.push({
      name: "deno check",
      group: "types",
      gate: "long",
      hasPeers: true,
      command,
      args: ["check", "--quiet", ...sourceFolders()],
    });
    checks.push({
      name: "the client for JSR",
      group: "package",
      gate: "long",
      hasPeers: true,
      command,
      // The SDK's response types are inferred from the route declarations, which JSR calls slow types.
      // From Deno 2.9.10 on this command downloads a program at each first use, so package.json stays at 2.9.9.
      args: ["publish", "--dry-run", "--allow-dirty", "--allow-slow-types", "--quiet"],
    });
  }
  return checks;
}

const long = (check: Check): Check => ({ ...check, gate: "long", hasPeers: true });
const longWithoutPeers = (check: Check): Check => ({ ...check, gate: "long" });
const rotating = (check: Check, rotatesAs: readonly string[]): Check => ({ ...check, rotatesAs });

type MakeCheck = (name: string, group: CheckGroup, script: string, ...args: readonly string[]) => Check;

/** Over IPv4 on a machine without `::1`. */
function onDeno(tool: MakeCheck, scenario: string): Check {
  const check = tool(`chaos on Deno, ${scenario}`, "simulate", "scripts/chaos.ts", "--scenario", scenario, "--runtime", "deno");
  return { ...rotating(check, SUBJECTS.deno), env: hasIpv6Loopback() ? { [IPV6_VARIABLE]: "1" } : {} };
}

const ALL_WITH_SIGNERS = ["--signers", "--finality", "fast", "--epochs", "--seeds", "13..15"];

/** Bounded parts of the long sweeps, which are commands of their own: seeds, the exhaustive small Twins, chaos scenarios, and one planted bug that must be
 *  caught. */
function simulations(tool: MakeCheck): Check[] {
  const combined = (name: string, ...args: readonly string[]): Check =>
    tool(`simulate combined modules, ${name}`, "simulate", "scripts/simulate.ts", "--combined", ...args);
  // They need Node. CCXT and FIX take part only in a check that has peers.
  const clients = (seeds: string): Check[] =>
    OWN_RUNTIME === "node"
      ? [tool(`simulate clients, seeds ${seeds}`, "simulate", "scripts/simulate.ts", "--clients", "--seeds", seeds)]
      : [];
  const quick = [
    tool("simulate seeds 1 to 20", "simulate", "scripts/simulate.ts", "--seeds", "1..20"),
    tool("simulate seeds 1 to 10 with fast finality", "simulate", "scripts/simulate.ts", "--finality", "fast", "--seeds", "1..10"),
    tool("chaos, a partition of real processes", "simulate", "scripts/chaos.ts", "--scenario", "halves"),
  ];
  const scenarios = LONG_SCENARIOS.flatMap((name) => ["--scenario", name]);
  const others = [
    ...clients("5..5"),
    ...clients("8..12").map((check) => rotating(check, SUBJECTS.clients)),
    tool("simulate seeds 21 to 100", "simulate", "scripts/simulate.ts", "--seeds", "21..100"),
    tool("simulate 10 seeds whose validator sets change", "simulate", "scripts/simulate.ts", "--epochs", "--seeds", "10"),
    tool("simulate 10 seeds with remote signers", "simulate", "scripts/simulate.ts", "--signers", "--seeds", "10"),
    tool("simulate 10 seeds of what moves a lease", "simulate", "scripts/simulate.ts", "--leases", "--seeds", "10"),
    tool("simulate 3 seeds with signers, fast finality and changing sets", "simulate", "scripts/simulate.ts", ...ALL_WITH_SIGNERS),
    tool("simulate seeds 11 to 35 with fast finality", "simulate", "scripts/simulate.ts", "--finality", "fast", "--seeds", "11..35"),
    tool(
      "simulate 5 seeds with fast finality whose sets change",
      "simulate",
      "scripts/simulate.ts",
      "--finality",
      "fast",
      "--epochs",
      "--seeds",
      "5",
    ),
    tool("simulate 4 seeds with real signatures and sealing", "simulate", "scripts/simulate.ts", "--seeds", "5..8", "--bls"),
    combined("one seed on one ledger", "--no-consensus", "--seed", "3"),
    rotating(combined("every operation", "--no-consensus", "--every-operation", "--seeds", COVERING_SEEDS), SUBJECTS.allModules),
    combined("one seed on a cluster", "--seed", "3"),
    rotating(tool("simulate costs of operations and tables", "simulate", "scripts/simulate.ts", "--costs"), SUBJECTS.allModules),
    tool("twins, exhaustive and small", "simulate", "scripts/twins.ts", "--rounds", "2", "--phases", "1", "--exhaustive"),
    rotating(tool("chaos, three more scenarios on real processes", "simulate", "scripts/chaos.ts", ...scenarios), SUBJECTS.processes),
    tool("chaos, builders under partitions", "simulate", "scripts/chaos.ts", "--scenario", "builders_partition"),
    tool("mutants, the canary", "simulate", "scripts/mutants.ts", "--only", CANARY),
    tool("simulate 2 seeds of speed under attack", "simulate", "scripts/simulate.ts", "--attacks", "--seeds", "1..2"),
  ];
  const speed = tool(
    "chaos, speed under attack on real processes",
    "simulate",
    "scripts/chaos.ts",
    "--scenario",
    "slow_leader_and_squatter",
  );
  return [
    ...quick,
    ...clients("1..3").map(longWithoutPeers),
    ...others.map(long),
    long({ ...rotating(speed, SUBJECTS.speed), isExclusive: true }),
  ].map(onOneCore);
}

/** The gate gives each task one core, and a run of seeds would take all. */
const onOneCore = (check: Check): Check =>
  check.args.includes("--seeds") && !check.args.includes("--clients") ? { ...check, args: [...check.args, "--cores", "1"] } : check;

/** Each planted bug that names a scenario or a test. Any change of timing can make a scenario miss its bug, so the search then goes on. */
function mutantSlices(tool: MakeCheck): Check[] {
  return Array.from({ length: MUTANT_SLICES }, (_, index) => {
    const slice = `${index + 1}/${MUTANT_SLICES}`;
    return tool(`mutants, slice ${slice}`, "mutants", "scripts/mutants.ts", "--quick", "--slice", slice);
  });
}

/** These need npm and Node, so they are left out with Deno alone. */
function packageChecks(tool: MakeCheck): Check[] {
  if (findNpm() === undefined) return [];
  const all = manualPages().map(readPage);
  const pages = all.filter((page) => hasBlocksToRun(page) && !page.installsPackage).map(({ path }) => path);
  const installing = all.filter((page) => page.installsPackage).map(({ path }) => path);
  const previous = Array.from({ length: hasCommit(PREVIOUS_RELEASE) ? PREVIOUS_MANUAL_SHARDS : 0 }, (_, index) => {
    const shard = `${index + 1}/${PREVIOUS_MANUAL_SHARDS}`;
    return tool(`the previous release's code blocks, ${shard}`, "package", "scripts/docs.ts", "run", "--previous", "--shard", shard);
  });
  return [
    rotating(tool("the package, installed and run", "package", "scripts/package.ts", "--check"), [...SUBJECTS.package, ...installing]),
    ...pages.map((path) => rotating(tool(`the code blocks of ${path}`, "package", "scripts/docs.ts", "run", path), [path])),
    ...previous.map((check) => rotating(check, ["README.md", "docs/", "exchange/docs/"])),
    rotating(tool("the manual's site, built and searched", "package", "scripts/docs.ts", "build"), [...SUBJECTS.site, ...manualPages()]),
  ];
}

const WITH_TESTS_INSIDE = ["modules", "exchange"];

/** Only sources are type-checked, not tests. */
function sourceFolders(): string[] {
  const folders = readdirSync(PROJECT_ROOT).filter((name) => existsSync(join(PROJECT_ROOT, name, "README.md")));
  const besideTests = WITH_TESTS_INSIDE.flatMap((folder) =>
    readdirSync(join(PROJECT_ROOT, folder), { recursive: true, encoding: "utf8" })
      .filter((path) => /\.tsx?$/.test(path) && !path.split(sep).includes("test"))
      .map((path) => join(folder, path)),
  );
  return [...folders.filter((name) => name !== "test" && !WITH_TESTS_INSIDE.includes(name)), ...besideTests];
}

/** The folders with a TypeScript project of their own, unless the pure project has them. Those of `modules/` and `exchange/` have no files. */
function nestedProjects(): string[] {
  const folders = readdirSync(PROJECT_ROOT, { withFileTypes: true }).filter(
    (entry) => entry.isDirectory() && entry.name !== "node_modules" && !WITH_TESTS_INSIDE.includes(entry.name),
  );
  const pure = pureFolders();
  return [...folders.map((entry) => entry.name), "client/dashboard"].filter(
    (name) => existsSync(join(PROJECT_ROOT, name, "tsconfig.json")) && !pure.includes(name),
  );
}

export function pureFolders(): string[] {
  const { include } = JSON.parse(readFileSync(join(PROJECT_ROOT, PURE_PROJECT), "utf8")) as { include: readonly string[] };
  return include.filter((path) => !path.includes("*")).map((path) => basename(path));
}
