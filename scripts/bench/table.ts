/** Throughput, finality and memory at fixed loads, in about ten minutes: `npx node scripts/bench/table.ts`. One run of the testnet for each row, printed as Markdown when it ends.
 *  It means something only on a machine that does nothing else. */

import { CommandFailure, EXIT_CODES, messageOf } from "../../command/failure.ts";
import { helpOf, integerOf, readOptions } from "../../command/options.ts";
import { runCommand } from "../../command/run.ts";
import { describeWarmUp, type WarmUp } from "../../testnet/monitor/warm_up.ts";
import { runTestnet, type TestnetSummary } from "./cluster.ts";
import { WARM_UP_SECONDS_MAX } from "./warm_ups.ts";

const SECONDS = 12;

/** The offered load, the testnet's arguments, and a factor for the run's duration, since large sets take long to generate their sealing
 *  key. */
const ROWS: readonly (readonly [offered: string, args: string, times?: number])[] = [
  ["20 transfers/s", "--load 20"],
  ["200 transfers/s", "--load 200"],
  ["3,000 transfers/s", "--load 3000"],
  ["6,000 transfers/s", "--load 6000"],
  ["10,000 payloads/s of 512 bytes", "--load 10000 --application null"],
  ["30,000 payloads/s of 512 bytes", "--load 30000 --application null"],
  ["3,200 transactions/s of 64 transfers", "--load 3200 --operations-per-transaction 64"],
  ["100 sealed/s", "--load 0 --sealed 100"],
  ["500 sealed/s", "--load 0 --sealed 500"],
  ["20 transfers/s, 16 validators", "--load 20 --validators 16", 3],
];

const COLUMNS = ["Offered", "Final per second", "Median, ms", "99 %, ms", "CPU per view, ms", "Memory, MB", "First block, ms"];

const OPTIONS = {
  seconds: { type: "string", value: "N", about: `length of each run (${SECONDS})` },
  only: { type: "string", value: "TEXT", about: "the rows whose first column has this text" },
  help: { type: "boolean", short: "h", about: "this text" },
} as const;

const USAGE = helpOf(OPTIONS, {
  usage: "npx node scripts/bench/table.ts [options]",
  about: "Measures throughput, finality and memory at fixed loads on this machine.",
  examples: ["npx node scripts/bench/table.ts --only payloads --seconds 60"],
});

const say = (line: string): void => void process.stderr.write(`${line}\n`);
const print = (cells: readonly string[]): void => void process.stdout.write(`| ${cells.join(" | ")} |\n`);
const whole = (value: number | null): string => (value === null ? "–" : Math.round(value).toLocaleString("en-US"));

function cellsOf(summary: TestnetSummary): readonly string[] {
  const { sealed, txPerSecond, operationsPerSecond, cpuMsPerView, memoryBytes, firstFinalMs } = summary;
  const { p50, p99 } = (sealed ?? summary).finalityMs;
  const operations = operationsPerSecond > 2 * txPerSecond ? ` (${whole(operationsPerSecond)} operations)` : "";
  const opening = sealed === undefined ? "" : `, opened ${whole(sealed.openMs.p50)} later`;
  const megabytes = Math.max(...memoryBytes.map(({ last }) => last)) / 1e6;
  return [
    whole(sealed?.perSecond ?? txPerSecond) + operations,
    whole(p50) + opening,
    ...[p99, cpuMsPerView, megabytes, firstFinalMs].map(whole),
  ];
}

async function main(args: readonly string[]): Promise<number> {
  const values = readOptions(args, OPTIONS);
  if (values.help === true) {
    process.stdout.write(`${USAGE}\n`);
    return EXIT_CODES.ok;
  }
  const seconds = integerOf(values.seconds, { name: "--seconds", min: 1, max: 3_600, fallback: SECONDS });
  const rows = ROWS.filter(([offered]) => offered.includes(values.only ?? ""));
  if (rows.length === 0)
    throw new CommandFailure("usage", `--only: no row has this text; the rows are ${ROWS.map(([offered]) => offered).join("; ")}`);
  // The first start after a change compiles the sources, those of the signature threads too.
  await runTestnet(["--load", "1000"], 1, { say });
  print(COLUMNS);
  print(COLUMNS.map(() => "---"));
  let hasFailed = false;
  for (const [offered, testnetArgs, times = 1] of rows) {
    const warmUps = { msMax: 1_000 * WARM_UP_SECONDS_MAX, onEnd: (warmUp: WarmUp) => say(`${offered}: ${describeWarmUp(warmUp)}`) };
    try {
      print([offered, ...cellsOf(await runTestnet(testnetArgs.split(" "), times * seconds, { say, warmUps }))]);
    } catch (error) {
      hasFailed = true;
      print([offered, messageOf(error)]);
    }
  }
  return hasFailed ? 1 : EXIT_CODES.ok;
}

await runCommand({ name: "table", run: main });
