/** The benchmark report: calibrates this machine, measures parts and whole clusters, prints a table and writes it as JSON.
 *  `npm run bench -- [--only NAME] [--seconds N] [--json]`. Never a test: nothing fails for being slow. */

import { cpus, platform, release } from "node:os";
import { EXIT_CODES } from "../../node/command/failure.ts";
import { choiceOf, helpOf, integerOf, readOptions } from "../../node/command/options.ts";
import { runCommand } from "../../node/command/run.ts";
import { OWN_RUNTIME, PROJECT_ROOT } from "../../node/command/runtimes.ts";
import { BUILT_CLUSTER_BENCH } from "./built_cluster.ts";
import { calibrate } from "./calibration.ts";
import { CLUSTER_BENCHES } from "./cluster.ts";
import { COMPONENT_BENCHES, figuresOf } from "./components.ts";
import { RECOVERY_BENCHES } from "./recovery.ts";
import { describeReport, type Figure, type Report, reportJson, type Section, writeReport } from "./report.ts";
import { SEALED_CLUSTER_BENCH } from "./sealed_cluster.ts";

const CLUSTERS = [...CLUSTER_BENCHES, SEALED_CLUSTER_BENCH, BUILT_CLUSTER_BENCH, ...RECOVERY_BENCHES];
const NAMES = ["calibration", ...[...COMPONENT_BENCHES, ...CLUSTERS].map(({ name }) => name)];
const SECONDS = 30;
const SECONDS_MAX = 3_600;

const OPTIONS = {
  only: { type: "string", multiple: true, value: "NAME", about: `${NAMES.join(", ")}; may be repeated` },
  seconds: { type: "string", value: "N", about: `length of each cluster run (${SECONDS})` },
  json: { type: "boolean", about: "the report as JSON on standard output, the table on standard error" },
  help: { type: "boolean", short: "h", about: "this text" },
} as const;

const USAGE = helpOf(OPTIONS, {
  usage: "npm run bench -- [options]        (with Deno: deno task bench [options])",
  about: "Measures this machine, parts of the project and whole clusters, and reports the figures relative to the machine.",
  examples: ["npm run bench -- --only loaded --seconds 20"],
});

interface Options {
  readonly only: readonly string[];
  readonly seconds: number;
  readonly json: boolean;
}

async function main(args: readonly string[]): Promise<number> {
  const options = readBenchOptions(args);
  if (options === undefined) {
    process.stdout.write(`${USAGE}\n`);
    return EXIT_CODES.ok;
  }
  const startedAt = new Date().toISOString();
  const isWanted = ({ name }: { readonly name: string }): boolean => options.only.length === 0 || options.only.includes(name);
  say("calibrating");
  const calibration = await calibrate();
  const sections: Section[] = [];
  for (const bench of COMPONENT_BENCHES.filter(isWanted)) {
    sections.push(await sectionOf(bench, async () => figuresOf(await bench.run(), bench.relativeTo)));
  }
  for (const bench of CLUSTERS.filter(isWanted)) {
    sections.push(await sectionOf(bench, () => bench.run(options.seconds, say)));
  }
  const report: Report = { startedAt, machine: describeMachine(), calibration, sections };
  const path = writeReport(report, PROJECT_ROOT);
  (options.json ? process.stderr : process.stdout).write(`${describeReport(report)}\n\n${path}\n`);
  if (options.json) process.stdout.write(`${reportJson(report)}\n`);
  return sections.some(({ failure }) => failure !== undefined) ? 1 : 0;
}

/** A bench that fails is reported as failed; the others still run. */
async function sectionOf(bench: { readonly name: string; readonly about: string }, run: () => Promise<Figure[]>): Promise<Section> {
  const { name, about } = bench;
  say(`${name}: ${about}`);
  try {
    return { name, about, figures: await run(), failure: undefined };
  } catch (error) {
    return { name, about, figures: [], failure: error instanceof Error ? error.message : String(error) };
  }
}

function describeMachine(): Report["machine"] {
  const [first] = cpus();
  const version = OWN_RUNTIME === "deno" ? process.versions.deno : process.versions.node;
  return {
    cores: cpus().length,
    cpu: first?.model.trim() ?? "unknown",
    runtime: `${OWN_RUNTIME} ${version}`,
    platform: `${platform()} ${release()}`,
  };
}

/** Returns undefined for `--help`. */
function readBenchOptions(args: readonly string[]): Options | undefined {
  const values = readOptions(args, OPTIONS);
  if (values.help === true) return undefined;
  return {
    only: (values.only ?? []).map((name) => choiceOf(name, { name: "--only", allowed: NAMES, fallback: "calibration" })),
    seconds: integerOf(values.seconds, { name: "--seconds", min: 1, max: SECONDS_MAX, fallback: SECONDS }),
    json: values.json === true,
  };
}

/** Progress and advice go to standard error: standard output is for the report. */
function say(line: string): void {
  process.stderr.write(`${line}\n`);
}

await runCommand({ name: "bench", run: main });
