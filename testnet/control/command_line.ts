/** `sealstone testnet up`, and the commands that control a running testnet from another terminal. */

import { existsSync } from "node:fs";
import process from "node:process";
import { CommandFailure, EXIT_CODES, failureOf } from "../../command/failure.ts";
import { integerOf, type OptionValues, readOptionsAndWords } from "../../command/options.ts";
import { createOutput, type Output } from "../../command/output.ts";
import { CONTROL_OPTIONS, commandHelpOf } from "../help/commands.ts";
import type { TestnetModule } from "../modules/module_testnet.ts";
import { namingKeys } from "../modules/workload_keys.ts";
import { HELP_OPTIONS } from "../options/options.ts";
import { describeClusters, type ShownCluster } from "./banner.ts";
import {
  clearClusters,
  findClusters,
  findNames,
  findProcesses,
  isBeginning,
  readState,
  type TestnetDirectory,
  type TestnetState,
  testnetDirectoryOf,
} from "./directories.ts";
import { logPathOf, printLogs } from "./logs.ts";
import { up } from "./up.ts";
import { hostPlanOf, UP_OPTIONS } from "./up_options.ts";
import { ask, isKept, NoAnswer } from "./wire.ts";
import { COMMAND_OPTIONS, typedCommandOf, validatorOf } from "./words.ts";

const COMMON_OPTIONS = { ...CONTROL_OPTIONS, ...HELP_OPTIONS, ...COMMAND_OPTIONS } as const;
type Values = OptionValues<typeof UP_OPTIONS & typeof COMMON_OPTIONS>;

/** Allows a minute for a validator's restart, and covers the deadlines of all steps of `down`. */
const RESPONSE_MS_MAX = 75_000;
const DOWN_MS_MAX = 20_000;

/** Resolves to the exit code. */
export async function runLiveCommand(args: readonly string[], modules: readonly TestnetModule[]): Promise<number> {
  const { values, words } = readOptionsAndWords(args, { ...UP_OPTIONS, ...COMMON_OPTIONS });
  if (values.help === true || values["help-all"] === true) {
    process.stdout.write(`${commandHelpOf(words[0] ?? "", { showsAll: values["help-all"] === true })}\n`);
    return EXIT_CODES.ok;
  }
  // If the output is closed (`| head`), the command still completes.
  for (const stream of [process.stdout, process.stderr]) stream.on("error", () => undefined);
  const nowMs = (): number => performance.now();
  const output = createOutput({ json: values.json === true, stdout: process.stdout, stderr: process.stderr, nowMs });
  try {
    await perform(words, values, output, modules);
    return EXIT_CODES.ok;
  } catch (error) {
    const { code, message } = failureOf(error);
    output.event({ type: "failed", code, message });
    throw error;
  }
}

async function perform(words: readonly string[], values: Values, output: Output, modules: readonly TestnetModule[]): Promise<void> {
  const [command = "", ...rest] = words;
  if (values.follow === true && command !== "logs") throw usage("--follow goes with logs: logs -f");
  if (values.cluster !== undefined && (command === "up" || command === "down"))
    throw usage(`${command} is for all clusters and takes no --cluster; "up --clusters 2" starts two`);
  if (command === "up") {
    if (rest.length > 0) throw usage(`up takes options only, not ${JSON.stringify(rest[0])}: up --name demo --validators 7`);
    if (values.kind !== undefined) throw usage("--kind goes with delay, drop, duplicate and reorder");
    return up(
      namingKeys(modules, () => hostPlanOf(values, modules)),
      output,
    );
  }
  const misplaced = Object.keys(UP_OPTIONS).find((option) => option !== "name" && option in values);
  if (misplaced !== undefined) throw usage(`--${misplaced} goes with "up"; a running testnet takes commands instead; see "testnet --help"`);
  const first = await chooseDirectory(values.name, { skipsCrashed: command !== "down" });
  if (command === "down") return down(rest, first, output);
  const clusters = findClusters(first.name);
  const place = testnetDirectoryOf(
    first.name,
    integerOf(values.cluster, { name: "--cluster", min: 0, max: clusters.length - 1, fallback: 0 }),
  );
  const state = stateOf(place);
  if (command === "logs") return logs(rest, { place, state, isFollowing: values.follow === true }, output);
  const live = typedCommandOf(words, values, state.validators);
  if (live.type === "status") {
    const asked = values.cluster === undefined ? clusters : [place];
    const shown = (await Promise.all(asked.map((each) => askOrExplain(each, stateOf(each), live)))) as ShownCluster[];
    output.say(describeClusters(shown));
    output.event({ type: "status", ...shown[0], ...(shown.length > 1 && { clusters: shown }) });
    return;
  }
  const { done } = (await askOrExplain(place, state, live)) as { readonly done: string };
  output.say(done);
  output.event({ type: command, name: place.name, done });
}

async function down(words: readonly string[], place: TestnetDirectory, output: Output): Promise<void> {
  if (words.length > 0) throw usage(`down takes nothing after it: down --name ${place.name}`);
  if (isBeginning(place)) throw usage(`"${place.name}" is just being started: wait until "up" has returned, or end that with Ctrl-C`);
  const state = readState(place);
  let done = `${place.name} has ended, and nothing of it is left`;
  try {
    if (state === undefined) throw new NoAnswer("it has left no token");
    await ask({ path: place.socket, token: state.token }, { type: "down" }, DOWN_MS_MAX);
  } catch (error) {
    if (!(error instanceof NoAnswer)) throw error;
    const count = await clearClusters(place.name);
    done = `${place.name} had ended without its own end: removed ${place.path}, and ended ${count} of its processes that were left`;
  }
  output.say(done);
  output.event({ type: "down", name: place.name, done });
}

/** Undefined unless the word is one like "builder0". */
function builderOf(word: string, place: TestnetDirectory): `b${number}` | undefined {
  const index = /^builder(\d+)$/.exec(word)?.[1];
  if (index === undefined) return undefined;
  const folder = `b${Number(index)}` as const;
  if (!existsSync(logPathOf(place, folder))) throw usage(`this testnet has no ${word}; "testnet up --builders N" starts builders`);
  return folder;
}

async function logs(
  [word, ...more]: readonly string[],
  { place, state, isFollowing }: { readonly place: TestnetDirectory; readonly state: TestnetState; readonly isFollowing: boolean },
  output: Output,
): Promise<void> {
  if (more.length > 0) throw usage("logs takes one validator, or none for all: logs 2");
  const validators =
    word === undefined ? [...Array(state.validators).keys()] : [builderOf(word, place) ?? validatorOf(word, state.validators)];
  let isClosed = false;
  process.stdout.once("error", () => {
    isClosed = true;
  });
  // Another token means that a new testnet has taken the name.
  const shouldFollow = async (): Promise<boolean> => !isClosed && readState(place)?.token === state.token && isKept(place.socket);
  await printLogs({ directory: place, validators, output, shouldFollow: isFollowing ? shouldFollow : undefined });
}

/** The testnet with this name, or else the only one. With `skipsCrashed`, the only one that runs will do. */
async function chooseDirectory(name: string | undefined, { skipsCrashed }: { readonly skipsCrashed: boolean }): Promise<TestnetDirectory> {
  const names = findNames();
  const [first, ...others] = names;
  if (first === undefined) throw usage("no testnet is up; start one: sealstone testnet up");
  if (name === undefined && others.length > 0) {
    const areRunning = await Promise.all(names.map(isRunning));
    const [running, ...more] = names.filter((_, index) => areRunning[index]);
    if (skipsCrashed && running !== undefined && more.length === 0) return testnetDirectoryOf(running);
    const listed = names.map((each, index) => (areRunning[index] ? each : `${each} (crashed)`));
    throw usage(`several testnets are there: say --name, one of ${listed.join(", ")}`);
  }
  const place = testnetDirectoryOf(name ?? first);
  if (!names.includes(place.name)) throw usage(`there is no testnet "${place.name}"; there is ${names.join(", ")}`);
  return place;
}

async function isRunning(name: string): Promise<boolean> {
  const place = testnetDirectoryOf(name);
  return isBeginning(place) || isKept(place.socket);
}

function stateOf(place: TestnetDirectory): TestnetState {
  const state = readState(place);
  if (state !== undefined) return state;
  if (isBeginning(place)) throw usage(`"${place.name}" is just being started; try again in a moment`);
  throw crashed(place);
}

async function askOrExplain(place: TestnetDirectory, state: TestnetState, command: object): Promise<unknown> {
  try {
    return await ask({ path: place.socket, token: state.token }, command, RESPONSE_MS_MAX);
  } catch (error) {
    throw error instanceof NoAnswer ? crashed(place, error) : error;
  }
}

function crashed(place: TestnetDirectory, cause?: Error): CommandFailure {
  const left = findProcesses(place);
  const processes = left.length === 0 ? "" : ` and processes ${left.join(", ")}`;
  // A chaos run logs to its own terminal and has no log file.
  const log = existsSync(place.log) ? ` Its log is in ${place.log};` : "";
  return new CommandFailure(
    "crash",
    `"${place.name}" gives no answer${cause === undefined ? "" : ` (${cause.message})`}: it has left ${place.path}${processes}.${log} "down --name ${place.name.split(".")[0]}" removes all of it`,
    { cause },
  );
}

const usage = (message: string): CommandFailure => new CommandFailure("usage", message);
