/** Command line of Twins: `npm run twins`, see simulator/twins/MODEL.md. The only clock is the one that measures the speed. */

import process from "node:process";
import { formatOf, mistakesText, readValue } from "../chaos/scenario/read.ts";
import { CommandFailure, EXIT_CODES, messageOf } from "../command/failure.ts";
import { createOutput, type Output } from "../command/output.ts";
import { runCommand } from "../command/run.ts";
import { decodeText } from "../node/config/text_file.ts";
import { createTwinsFixture } from "../simulator/twins/fixture.ts";
import { parseTwinsOptions, TWINS_USAGE, type TwinsOptions } from "../simulator/twins/options.ts";
import { exitCodeOf, summaryOf, type TwinsReport, textOf } from "../simulator/twins/report.ts";
import { parseTwinsScenario, type TwinsScenario } from "../simulator/twins/scenario.ts";
import { replay, spaceOf, sweep } from "../simulator/twins/sweep.ts";
import { FileTooLargeError, readWithin } from "../storage/files/read_within.ts";
import { FILE_BYTES_MAX } from "../types/file_limits.ts";

const LIVE_INTERVAL_MS = 500;

async function main(args: readonly string[]): Promise<number> {
  const parsed = parseTwinsOptions(args);
  if (parsed.type === "help") {
    process.stdout.write(`${TWINS_USAGE}\n`);
    return EXIT_CODES.ok;
  }
  const { options } = parsed;
  const nowMs = (): number => performance.now();
  const output = createOutput({ json: options.json, stdout: process.stdout, stderr: process.stderr, nowMs });
  const startedMs = nowMs();
  const report = options.type === "file" ? await runFile(options.path) : runSpace(options, output, nowMs);
  const finished: TwinsReport = { ...report, seconds: (nowMs() - startedMs) / 1_000 };
  for (const line of textOf(finished)) output.say(line);
  output.event(summaryOf(finished));
  return exitCodeOf(finished.result);
}

type Run = Omit<TwinsReport, "seconds">;

function runSpace(options: Extract<TwinsOptions, { type: "space" }>, output: Output, nowMs: () => number): Run {
  const { shape, plan } = options;
  const { validators, twins, rounds, phases, boundary, isPicked } = shape;
  const space = spaceOf(shape);
  if (plan.type === "index" && plan.index >= space.total) {
    throw new CommandFailure("usage", `--index must be below ${space.total}, the number of scenarios of this shape; not ${plan.index}`);
  }
  const end = `${boundary === undefined ? "" : `, boundary ${boundary}`}${isPicked === true ? ", picked rounds" : ""}`;
  output.say(`validators ${validators}, twins ${twins}, rounds ${rounds}, phases ${phases}${end}: ${space.total} scenarios`);
  if (plan.type === "sample") output.say(`seed ${plan.seed} draws ${plan.scenarios} of them without repetition`);
  if (3 * twins >= validators) output.say("a third or more of the weight is twinned: agreement is expected to break");
  let lastMs = nowMs();
  const result = sweep({ fixture: createTwinsFixture(validators), space, plan }, ({ scenarios }) => {
    if (nowMs() - lastMs < LIVE_INTERVAL_MS) return;
    lastMs = nowMs();
    output.live(`${scenarios} scenarios`);
  });
  return { result, space: { shape, total: space.total }, path: undefined };
}

async function runFile(path: string): Promise<Run> {
  const scenario = await readScenario(path);
  return { result: replay(createTwinsFixture(scenario.validators), scenario), space: undefined, path };
}

async function readScenario(path: string): Promise<TwinsScenario> {
  let bytes: Uint8Array;
  try {
    bytes = await readWithin(path, FILE_BYTES_MAX);
  } catch (cause) {
    if (cause instanceof FileTooLargeError) throw new CommandFailure("usage", `scenario ${cause.message}`);
    throw new CommandFailure("environment", `scenario ${path} cannot be read (${messageOf(cause)}); check the path`, { cause });
  }
  const decoded = decodeText(bytes);
  if (!decoded.ok) throw new CommandFailure("usage", `scenario ${path} ${decoded.message}`);
  const read = readValue(decoded.text, formatOf(path) ?? "yaml");
  if (!read.ok) throw new CommandFailure("usage", `scenario ${path} cannot be read:\n${mistakesText(read.mistakes)}`);
  const parsed = parseTwinsScenario(read.value);
  if (!parsed.ok)
    throw new CommandFailure("usage", `scenario ${path} has mistakes:\n${parsed.mistakes.map((line) => `  ${line}`).join("\n")}`);
  return parsed.scenario;
}

await runCommand({ name: "twins", run: main });
