/** Runs one validator for the testnet, with the command line of scripts/validator.ts. It loads the code at once, while the testnet still
 *  generates keys, and starts when the arguments arrive on standard input as a JSON list. When standard input closes, the testnet has
 *  exited, and the validator exits too.
 *  TN8 `--control SOCKET`, which only this program has, accepts injected faults. TN11 `--facts OPTIONS` records trace events for the
 *  checkers. `--planted-bugs BUGS` lets modules break their own code. `--state-sync DISTANCES` shortens those of state sync. */

import { dirname } from "node:path";
import process from "node:process";
import { createInterface } from "node:readline";
import { CommandFailure, reportFailure } from "../command/failure.ts";
import { ignoreStraySignals } from "../command/signals.ts";
import type { ReplaceableParts } from "../node/machine/machine.ts";
import type { ListedEntry, NodeModuleEntry } from "../node/modules/entry.ts";
import { exitOnHang } from "../node/modules/hang_exit.ts";
import { TOKEN_VARIABLE } from "./control/token.ts";
import type { TestnetModuleEntry } from "./modules/module_testnet.ts";

type LaunchedModule = ListedEntry<NodeModuleEntry & TestnetModuleEntry>;

ignoreStraySignals();
exitOnHang();

const CONTROL = process.argv.indexOf("--control");
const EVENTS = process.argv.indexOf("--facts");
/** Makes a builder record its bids. */
const BID_EVENTS = process.argv.indexOf("--bid-facts");
const PLANTED_BUGS = process.argv.indexOf("--planted-bugs");
const STATE_SYNC = process.argv.indexOf("--state-sync");

const LOADED = Promise.all([
  import("../node/operator/command_line.ts"),
  import("../node/node.ts"),
  import("../node/operator/validator_process.ts"),
]);
/** The code for faults is loaded only with `--control`. */
const FAULTS = CONTROL < 0 ? undefined : Promise.all([import("./faults/faulty_parts.ts"), import("./control/wire.ts")]);

async function run(line: string, modules: readonly LaunchedModule[]): Promise<number> {
  const [{ runCommandLine }] = await LOADED;
  if (PLANTED_BUGS > 0) await plantBugs(modules, JSON.parse(process.argv[PLANTED_BUGS + 1] ?? ""));
  const args = JSON.parse(line) as string[];
  const parts = await withWatch(await withBids(await withStateSync(await partsOf(args)), args));
  // Bugs are planted in this thread's copy of a module.
  return runCommandLine(args, { modules, ...parts, ...(PLANTED_BUGS > 0 && { mayPart: () => false }) });
}

async function plantBugs(modules: readonly LaunchedModule[], bugs: Readonly<Record<string, number>>): Promise<void> {
  for (const { api, testnet } of modules) {
    const bug = bugs[api.name];
    if (bug !== undefined) await (await testnet?.())?.testnet.plantBug?.(bug);
  }
}

/** Applies a builder's `--unheld-bids` and `--bid-facts`. Bids are recorded as they are sent. */
async function withBids(given: Partial<ReplaceableParts>, args: readonly string[]): Promise<Partial<ReplaceableParts>> {
  let parts = given;
  if (BID_EVENTS > 0) {
    const { withBidTrace } = await import("./trace/bid_recorder.ts");
    parts = withBidTrace(parts, JSON.parse(process.argv[BID_EVENTS + 1] ?? ""));
  }
  if (!process.argv.includes("--unheld-bids")) return parts;
  const { withUnheldBids } = await import("./byzantine/unheld_bids.ts");
  return withUnheldBids(parts, directoryOf(args));
}

async function withStateSync(parts: Partial<ReplaceableParts>): Promise<Partial<ReplaceableParts>> {
  if (STATE_SYNC < 0) return parts;
  const { withDistances } = await import("./processes/state_sync_distances.ts");
  return withDistances(parts, JSON.parse(process.argv[STATE_SYNC + 1] ?? ""));
}

async function withWatch(parts: Partial<ReplaceableParts>): Promise<Partial<ReplaceableParts>> {
  if (EVENTS < 0) return parts;
  const [{ withTrace }, { reportReached }] = await Promise.all([import("./trace/recorder.ts"), import("./control/wire.ts")]);
  const [path = "", token = ""] = [process.argv[CONTROL + 1], process.env[TOKEN_VARIABLE]];
  return withTrace(parts, JSON.parse(process.argv[EVENTS + 1] ?? ""), (fault) => reportReached({ path, token }, fault));
}

/** The test parts that replace production parts of the node. */
async function partsOf(args: readonly string[]): Promise<Partial<ReplaceableParts>> {
  if (FAULTS === undefined) return {};
  const [{ createFaultyParts }, { conspireAt, followFaultsAt }] = await FAULTS;
  const [socket, token] = [process.argv[CONTROL + 1], process.env[TOKEN_VARIABLE]];
  if (socket === undefined || token === undefined) {
    throw new CommandFailure("usage", `--control needs a socket, and its token in ${TOKEN_VARIABLE}: npm run testnet -- up gives both`);
  }
  const feed = await followFaultsAt(socket, token);
  return createFaultyParts({ feed, directory: directoryOf(args), conspire: (onReported) => conspireAt(socket, token, onReported) });
}

const directoryOf = (args: readonly string[]): string => dirname(args[args.indexOf("--config") + 1] ?? "");

/** On this signal a serving validator shuts down gracefully, and one that is still starting just exits. */
function exitWithTestnet(): void {
  process.kill(process.pid, "SIGTERM");
}

/** Waits for the arguments on standard input, then runs a node with these modules. */
export function launch(modules: readonly LaunchedModule[]): void {
  const lines = createInterface({ input: process.stdin });
  lines.once("line", (line) => {
    run(line, modules).then(
      (exitCode) => process.exit(exitCode),
      (error: unknown) => process.exit(reportFailure(error)),
    );
  });
  lines.once("close", exitWithTestnet);
}
