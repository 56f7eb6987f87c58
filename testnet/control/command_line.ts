/** `npm run testnet -- up …`, and the commands that control a running testnet from another terminal. */

import { spawn } from "node:child_process";
import { closeSync, existsSync, openSync } from "node:fs";
import { join } from "node:path";
import process from "node:process";
import { createInterface } from "node:readline";
import { CommandFailure, EXIT_CODES, failureOf } from "../../node/command/failure.ts";
import { choiceOf, integerOf, type OptionValues, readOptionsAndWords } from "../../node/command/options.ts";
import { createOutput, type Output } from "../../node/command/output.ts";
import { commandLineOf, OWN_RUNTIME, PROJECT_ROOT } from "../../node/command/runtimes.ts";
import { applicationChoiceOf } from "../../node/modules/application_option.ts";
import { assert } from "../../types/assert.ts";
import { moduleOptionsOf, planModules, type TestnetModule } from "../module_testnet.ts";
import { activatedOf, MODULE_OPTION } from "../modules/activation.ts";
import { TESTNET_VALIDATORS_MAX } from "../options.ts";
import { readLogTail } from "../processes.ts";
import { RECEIPTS_OPTIONS, receiptsOf } from "../receipts_option.ts";
import { LIVE_LOAD_MAX } from "./commands.ts";
import {
  claimDirectory,
  clear,
  findNames,
  findProcesses,
  isBeginning,
  readState,
  type TestnetDirectory,
  type TestnetState,
  testnetDirectoryOf,
} from "./directories.ts";
import { FAULT_HELP } from "./fault_commands.ts";
import { type HostPlan, type HostUpdate, STAY } from "./host_updates.ts";
import { readableLine } from "./log_lines.ts";
import { describeStatus, type LiveStatus } from "./status.ts";
import { ask, isKept, NoAnswer } from "./wire.ts";
import { commandOf, validatorOf } from "./words.ts";

export const liveUsageOf = (
  modules: readonly TestnetModule[],
): string => `Usage: npm run testnet -- COMMAND [words] [--name NAME] [--json]        (with Deno: deno task testnet COMMAND …)

Keeps a testnet running, and does things to it from any terminal.

  up                     start one and return when its first block is final: --validators N (4), --load N (20), --runtime node|deno|mixed,
                         --application ledger|null|FILE, --name NAME (local), --no-receipts (validators do not certify results),
                         --module NAME (a declared module, with its operations as the load)${modules.map(({ help }) => (help === undefined ? "" : `,\n                         ${help.up}`)).join("")}
  status                 is it final, who is behind, which faults are active, and why nothing is final
  logs 2                 the last lines of a validator's log
  resume 1               let a paused validator go on
  backup 2               copy a validator's store as it is now
  add                    a full node joins: it follows the chain and signs nothing
  twin 3                 a second process with the key of validator 3 joins, and must end by itself
  load 500               transactions per second to submit, 0 to ${LIVE_LOAD_MAX}
  down                   end it and remove its files; also what a crashed one left

${FAULT_HELP}

--name is needed only where several testnets run. --json prints one JSON object.`;

const OPTIONS = {
  name: { type: "string" },
  json: { type: "boolean" },
  help: { type: "boolean", short: "h" },
  kind: { type: "string" },
  "resume-signing": { type: "boolean" },
  validators: { type: "string" },
  load: { type: "string" },
  runtime: { type: "string" },
  application: { type: "string" },
  ...MODULE_OPTION,
  ...RECEIPTS_OPTIONS,
} as const;
type Values = OptionValues<typeof OPTIONS>;

const UP_OPTIONS = ["validators", "load", "runtime", "application", "module", "receipts", "no-receipts"] as const;
const DEFAULT_NAME = "local";
/** Allows a minute for a validator's restart, and covers the deadlines of all steps of `down`. */
const ANSWER_MS_MAX = 75_000;
const DOWN_MS_MAX = 20_000;

/** Resolves to the exit code. */
export async function runLiveCommand(args: readonly string[], modules: readonly TestnetModule[]): Promise<number> {
  const { values, words } = readOptionsAndWords(args, { ...moduleOptionsOf(modules), ...OPTIONS });
  if (values.help === true) {
    process.stdout.write(`${liveUsageOf(modules)}\n`);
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
  if (command === "up") return up(rest, values, output, modules);
  const misplaced = [...UP_OPTIONS, ...Object.keys(moduleOptionsOf(modules))].find((option) => option in values);
  if (misplaced !== undefined) throw usage(`--${misplaced} goes with "up"; a running testnet takes commands instead; see "up --help"`);
  const place = await chooseDirectory(values.name);
  if (command === "down") return down(rest, place, output);
  const state = stateOf(place);
  if (command === "logs") return logs(rest, { place, state }, output);
  const kinds = values.kind === undefined ? [] : values.kind.split(",");
  const live = commandOf(words, { validators: state.validators, kinds, resumesSigning: values["resume-signing"] === true });
  const result = await askOrExplain(place, state, live);
  if (live.type === "status") {
    const status = result as LiveStatus & { readonly ended: readonly string[] };
    output.say([describeStatus(status), ...status.ended].join("\n\n"));
    output.event({ type: "status", ...status });
    return;
  }
  const { done } = result as { readonly done: string };
  output.say(done);
  output.event({ type: command, name: place.name, done });
}

async function up(words: readonly string[], values: Values, output: Output, modules: readonly TestnetModule[]): Promise<void> {
  if (words.length > 0) throw usage(`up takes options only, not ${JSON.stringify(words[0])}: up --name demo --validators 7`);
  if (values.kind !== undefined) throw usage("--kind goes with delay, drop, duplicate and reorder");
  const { application, applicationFile } = applicationChoiceOf(values.application ?? "ledger");
  const network = { application, kept: undefined };
  const modulePlans = planModules(modules, values, network);
  const plan: HostPlan = {
    name: values.name ?? DEFAULT_NAME,
    validators: integerOf(values.validators, { name: "--validators", min: 1, max: TESTNET_VALIDATORS_MAX, fallback: 4 }),
    load: integerOf(values.load, { name: "--load", min: 0, max: LIVE_LOAD_MAX, fallback: modulePlans.length === 0 ? 20 : 0 }),
    runtime: choiceOf(values.runtime, { name: "--runtime", allowed: ["node", "deno", "mixed"], fallback: OWN_RUNTIME }),
    application,
    applicationFile,
    receipts: receiptsOf(values, network),
    modulePlans,
    moduleName: activatedOf(modules, { moduleName: values.module, application }).at(-1)?.name,
  };
  const place = testnetDirectoryOf(plan.name);
  claimDirectory(place);
  let dashboard: string | undefined;
  const update = await startHost(place, plan, {
    output,
    onDashboard(address) {
      output.say(`dashboard: ${address}`);
      dashboard = address;
    },
  });
  if (update.type === "failed") throw new CommandFailure(update.code, update.message);
  const { status } = update;
  output.say(describeStatus(status));
  const address = status.validators.find(({ rpc }) => rpc)?.rpc;
  if (address) output.say(`\nA node to ask: ${address}`);
  if (application === "ledger") output.say(`Funded accounts and their seeds: ${join(place.network, "accounts.json")}`);
  const name = plan.name === DEFAULT_NAME && findNames().length === 1 ? "" : ` --name ${plan.name}`;
  output.say(`\nIt goes on until: npm run testnet -- down${name}\nOther commands: npm run testnet -- up --help`);
  output.event({ type: "up", directory: place.network, dashboard, ...status });
}

/** Starts the host process and resolves with its last update. The host outlives this process. */
async function startHost(
  place: TestnetDirectory,
  plan: HostPlan,
  { output, onDashboard }: { readonly output: Output; readonly onDashboard: (address: string) => void },
): Promise<Extract<HostUpdate, { readonly type: "up" | "failed" }>> {
  const line = commandLineOf(OWN_RUNTIME, "scripts/programs/host.ts", [JSON.stringify(plan), place.path]);
  const log = openSync(place.log, "a", 0o600);
  const child = spawn(line.command, line.args, {
    cwd: PROJECT_ROOT,
    env: { ...process.env, ...line.env },
    stdio: ["pipe", "pipe", log],
    detached: true,
    windowsHide: true,
  });
  closeSync(log);
  const { stdin, stdout } = child;
  assert(stdin !== null && stdout !== null, "both are pipes");
  stdin.on("error", () => undefined);
  const { promise, resolve } = Promise.withResolvers<Extract<HostUpdate, { readonly type: "up" | "failed" }>>();
  createInterface({ input: stdout }).on("line", (text) => {
    const update = JSON.parse(text) as HostUpdate;
    if (update.type === "progress") output.live(update.text);
    else if (update.type === "dashboard") onDashboard(update.address);
    else resolve(update);
  });
  const exited = new Promise<void>((ended) => {
    child.once("exit", () => ended());
    child.once("error", () => ended());
  });
  const update = await Promise.race([promise, exited]);
  if (update?.type === "up") {
    await new Promise<void>((reported) => stdin.end(`${STAY}\n`, () => reported()));
    return update;
  }
  // The host cleans up first, and we remove what it leaves.
  await exited;
  const tail = (await readLogTail(place.log)).join("\n");
  await clear(place);
  return update ?? { type: "failed", code: "crash", message: `the testnet ended before it was up. ${tail}` };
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
    const count = await clear(place);
    done = `${place.name} had ended without its own end: removed ${place.path}, and ended ${count} of its processes that were left`;
  }
  output.say(done);
  output.event({ type: "down", name: place.name, done });
}

async function logs(
  words: readonly string[],
  { place, state }: { readonly place: TestnetDirectory; readonly state: TestnetState },
  output: Output,
): Promise<void> {
  const [word, ...more] = words;
  if (word === undefined || more.length > 0) throw usage("logs takes one validator: logs 2");
  const validator = validatorOf(word, state.validators);
  const path = join(place.network, `v${validator}`, "log");
  const lines = await readLogTail(path);
  output.say([...lines.map(readableLine), `(all of it: ${path})`].join("\n"));
  output.event({ type: "logs", name: place.name, validator, path, lines });
}

/** The testnet with this name, or the only one. */
async function chooseDirectory(name: string | undefined): Promise<TestnetDirectory> {
  const names = findNames();
  const [first, ...others] = names;
  if (first === undefined) throw usage("no testnet is up; start one: npm run testnet -- up --name demo --validators 4");
  if (name === undefined && others.length > 0) {
    throw usage(`several testnets are there: say --name, one of ${(await Promise.all(names.map(nameOf))).join(", ")}`);
  }
  const place = testnetDirectoryOf(name ?? first);
  if (!names.includes(place.name)) throw usage(`there is no testnet "${place.name}"; there is ${names.join(", ")}`);
  return place;
}

/** Marks a testnet whose host process is gone. */
async function nameOf(name: string): Promise<string> {
  const place = testnetDirectoryOf(name);
  return isBeginning(place) || (await isKept(place.socket)) ? name : `${name} (crashed)`;
}

function stateOf(place: TestnetDirectory): TestnetState {
  const state = readState(place);
  if (state !== undefined) return state;
  if (isBeginning(place)) throw usage(`"${place.name}" is just being started; try again in a moment`);
  throw crashed(place);
}

async function askOrExplain(place: TestnetDirectory, state: TestnetState, command: object): Promise<unknown> {
  try {
    return await ask({ path: place.socket, token: state.token }, command, ANSWER_MS_MAX);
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
    `"${place.name}" gives no answer${cause === undefined ? "" : ` (${cause.message})`}: it has left ${place.path}${processes}.${log} "down --name ${place.name}" removes all of it`,
    { cause },
  );
}

const usage = (message: string): CommandFailure => new CommandFailure("usage", message);
