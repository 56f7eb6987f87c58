/** Benchmarks of a whole cluster: each is one run of the testnet as a child process, read from the last line that it prints
 *  with `--json`. Four validators, whatever this machine has in cores: they share them, as the figures say. */

import { EXIT_CODES } from "../../command/failure.ts";
import { OWN_RUNTIME, PROJECT_ROOT, scriptArgs } from "../../command/runtimes.ts";
import type { WarmUp } from "../../testnet/monitor/warm_up.ts";
import { runChild } from "./child.ts";
import { type Figure, figure } from "./report.ts";
import type { WarmUpPlan } from "./warm_ups.ts";

/** The fields of a testnet summary that are read here. */
export interface TestnetSummary {
  readonly ok: boolean;
  readonly firstFinalMs: number | null;
  /** With --warm-up only. */
  readonly warmUp?: WarmUp;
  readonly finalityMs: { readonly p50: number | null; readonly p99: number | null };
  readonly txPerSecond: number;
  readonly operationsPerSecond: number;
  readonly payloadMBPerSecond: number;
  readonly cpuMsPerView: number | null;
  readonly cpu: readonly number[];
  readonly memoryBytes: readonly { readonly first: number; readonly last: number }[];
  /** With --sealed only. */
  readonly sealed?: {
    readonly perSecond: number;
    readonly operationsPerSecond: number;
    readonly finalityMs: { readonly p50: number | null; readonly p99: number | null };
    readonly openMs: { readonly p50: number | null; readonly p99: number | null };
  };
  /** With --builders only. */
  readonly builders?: {
    readonly builtShare: number | null;
    readonly bidToProposalMs: { readonly p50: number | null };
    readonly killed?: { readonly viewsLostAfter: number };
  };
  readonly catchUp?: { readonly blocks: number; readonly blocksPerSecond: number };
}

export interface ClusterBench {
  readonly name: string;
  readonly about: string;
  /** `seconds` is the duration of each testnet run. `say` receives its text output. */
  readonly run: (seconds: number, say: (line: string) => void, warmUps: WarmUpPlan) => Promise<Figure[]>;
}

/** One run of the testnet. */
export interface RunPlan<Summary = TestnetSummary> {
  readonly name: string;
  readonly about: string;
  /** Arguments of the testnet besides --json and --duration. */
  readonly args: readonly string[];
  /** Runs shorter than this show nothing. */
  readonly secondsMin: number;
  /** It has no load to warm up with. */
  readonly isIdle?: true;
  readonly read: (summary: Summary) => Figure[];
}

const PLANS: readonly RunPlan[] = [
  {
    name: "idle",
    about: "four validators with nothing to order",
    args: ["--load", "0"],
    isIdle: true,
    secondsMin: 10,
    read: ({ firstFinalMs, cpu, memoryBytes }) => [
      figure("first final block", firstFinalMs, "ms", "≤ 2000"),
      figure("idle CPU, busiest validator", percent(maxOf(cpu)), "% of a core", "≤ 2"),
      figure("idle memory, largest validator", megabytes(maxOf(memoryBytes.map(({ last }) => last))), "MB", "≤ 200"),
    ],
  },
  {
    name: "quiet",
    about: "2 transfers per second: finality without queueing",
    args: ["--load", "2"],
    secondsMin: 10,
    read: (summary) => finalityFigures("quiet", summary, undefined),
  },
  {
    name: "loaded",
    about: "200 transfers per second",
    args: ["--load", "200"],
    secondsMin: 10,
    read: (summary) => [
      ...finalityFigures("200 tx/s", summary, "≤ 25"),
      {
        name: "CPU per view at 200 tx/s, mean validator",
        value: summary.cpuMsPerView,
        unit: "ms",
        relativeTo: "blsVerifyUs",
        target: undefined,
      },
      ...memoryFigures("200 tx/s", summary),
    ],
  },
  {
    name: "transfers",
    about: "as many signed transfers as fit, one operation each",
    args: ["--load", "6000"],
    secondsMin: 10,
    read: (summary) => [
      { name: "signed transfers", value: summary.txPerSecond, unit: "tx/s", relativeTo: "ed25519VerifyUs", target: "≥ 2000" },
      ...finalityFigures("saturated", summary, undefined),
      ...memoryFigures("saturated", summary),
    ],
  },
  {
    name: "operations",
    about: "as many operations as fit, 64 under one signature",
    args: ["--load", "3000", "--operations-per-transaction", "64"],
    secondsMin: 10,
    read: (summary) => [
      {
        name: "operations, 64 per transaction",
        value: summary.operationsPerSecond,
        unit: "op/s",
        relativeTo: "hash64Us",
        target: "≥ 100000",
      },
      ...memoryFigures("operations", summary),
    ],
  },
  {
    name: "ordering",
    about: "null application, payloads of 512 bytes: ordering only",
    args: ["--load", "60000", "--application", "null", "--payload-bytes", "512"],
    secondsMin: 10,
    read: (summary) => [
      { name: "ordered payload", value: summary.payloadMBPerSecond, unit: "MB/s", relativeTo: "hash64Us", target: "≥ 20" },
      { name: "ordered payloads", value: summary.txPerSecond, unit: "tx/s", relativeTo: "hash64Us", target: undefined },
      ...finalityFigures("ordering", summary, undefined),
    ],
  },
  {
    name: "catch-up",
    about: "a validator is killed a third into the run and restarted at two thirds, under 200 tx/s",
    args: ["--load", "200", "--kill-one"],
    secondsMin: 30,
    read: ({ catchUp }) => [
      { name: "catch-up", value: catchUp?.blocksPerSecond ?? null, unit: "blocks/s", relativeTo: "blsVerifyUs", target: undefined },
      figure("catch-up, blocks fetched", catchUp?.blocks, "blocks"),
    ],
  },
];

export const TESTNET_SCRIPT = "scripts/testnet.ts";
/** What a run may take beyond its duration: start, settling, the comparison of all validators. */
const GRACE_MS = 180_000;

export const benchOf = ({ name, about, args, secondsMin, isIdle, read }: RunPlan): ClusterBench => ({
  name,
  about,
  run: async (seconds, say, warmUps) => read(await runTestnet(args, Math.max(seconds, secondsMin), { say, ...(!isIdle && { warmUps }) })),
});

export const CLUSTER_BENCHES: readonly ClusterBench[] = PLANS.map(benchOf);

/** Runs the testnet of this checkout. Ctrl-C ends the run early. `duration` is in seconds. */
export async function runTestnet(
  benchArgs: readonly string[],
  duration: number,
  { say, warmUps }: Pick<TestnetRun, "say" | "warmUps">,
): Promise<TestnetSummary> {
  const ending = new AbortController();
  const end = (): void => ending.abort();
  process.once("SIGINT", end);
  try {
    return await runTestnetOf(PROJECT_ROOT, { args: benchArgs, duration, say, warmUps, signal: ending.signal });
  } finally {
    process.off("SIGINT", end);
  }
}

export interface TestnetRun {
  /** Arguments of the testnet besides --json and --duration. */
  readonly args: readonly string[];
  /** In seconds. */
  readonly duration: number;
  /** Receives the last text output of a run that failed. */
  readonly say: (line: string) => void;
  /** Default: the run is measured from its start. */
  readonly warmUps?: WarmUpPlan | undefined;
  /** Ends the run early. */
  readonly signal: AbortSignal;
}

/** Runs the testnet of the checkout in `root` on this runtime. Rejects if it printed no summary or failed. */
export async function runTestnetOf(root: string, { args, duration, say, warmUps, signal }: TestnetRun): Promise<TestnetSummary> {
  const warmUpMs = warmUps?.msMax ?? 0;
  const warmUpArgs = warmUpMs === 0 ? [] : ["--warm-up", String(warmUpMs / 1_000)];
  const { exitCode, output, errors } = await runChild({
    command: process.execPath,
    args: scriptArgs(OWN_RUNTIME, TESTNET_SCRIPT, ["--json", "--duration", String(duration), ...warmUpArgs, ...args]),
    cwd: root,
    signal,
    deadlineMs: warmUpMs + duration * 1_000 + GRACE_MS,
  });
  const last = output.findLast((line) => line.startsWith("{"));
  const event: unknown = last === undefined ? undefined : JSON.parse(last);
  const summary = isSummary(event) ? event : undefined;
  if (summary?.warmUp !== undefined) warmUps?.onEnd(summary.warmUp);
  if (summary?.ok === true) return summary;
  if (summary === undefined && exitCode === EXIT_CODES.usage && errors.length === 1) throw new Error(errors[0]);
  if (!signal.aborted) for (const line of errors) say(line);
  throw new Error(`the testnet ended with exit code ${exitCode}${summary === undefined ? " and no summary" : ""}`);
}

function isSummary(event: unknown): event is TestnetSummary & { readonly type: string } {
  return typeof event === "object" && event !== null && "type" in event && event.type === "summary";
}

function finalityFigures(when: string, { finalityMs }: TestnetSummary, target: string | undefined): Figure[] {
  return [
    { name: `finality p50, ${when}`, value: finalityMs.p50, unit: "ms", relativeTo: "finalityPathUs", target },
    { name: `finality p99, ${when}`, value: finalityMs.p99, unit: "ms", relativeTo: "finalityPathUs", target: undefined },
  ];
}

function memoryFigures(when: string, { memoryBytes }: TestnetSummary): Figure[] {
  const last = megabytes(maxOf(memoryBytes.map((memory) => memory.last)));
  const growth = megabytes(maxOf(memoryBytes.map((memory) => memory.last - memory.first)));
  return [
    figure(`memory, ${when}, largest validator`, last, "MB", "≤ 200"),
    figure(`memory growth, ${when}, largest`, growth, "MB", "flat"),
  ];
}

function maxOf(values: readonly number[]): number | null {
  return values.length === 0 ? null : Math.max(...values);
}

function percent(fraction: number | null): number | null {
  return fraction === null ? null : fraction * 100;
}

function megabytes(bytes: number | null): number | null {
  return bytes === null ? null : bytes / 1e6;
}
