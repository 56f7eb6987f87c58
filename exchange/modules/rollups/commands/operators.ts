/** `sealstone rollup sequence`, `verify`, `exit` and `export`: the commands that keep a replica. */

import { writeFileSync } from "node:fs";
import process from "node:process";
import { type Command, Option } from "commander";
import { createClient } from "../../../../client/index.ts";
import { testnetSeed } from "../../../../client/testnet.ts";
import { durationOf } from "../../../../command/duration.ts";
import { CommandFailure, usageFailure } from "../../../../command/failure.ts";
import { integerOf } from "../../../../command/options.ts";
import { type JsonChoice, printResult } from "../../../../command/result.ts";
import { readKey } from "../../../../command/sdk/account.ts";
import { clientOf, orFail, printable, type TrustChoice, withTrustOptions } from "../../../../command/sdk/client.ts";
import { type MetricsChoice, metricsOption, watchSigner } from "../../../../command/sdk/fee_funds/watch.ts";
import { feeCapOf } from "../../../../command/sdk/fee_offer.ts";
import { baseUrlOf, checkpointOf } from "../../../../command/sdk/node_option.ts";
import { warn } from "../../../../command/sdk/outcome.ts";
import { startWhenUp, withLastingTrust } from "../../../../command/sdk/restart.ts";
import { readSigner } from "../../../../command/sdk/testnet_account.ts";
import { disableDebuggerSignal } from "../../../../command/signals.ts";
import { createRealFiles } from "../../../../storage/files/real_files.ts";
import type { ChainId } from "../../../../types/ids.ts";
import type { RollupEvent } from "../node/offchain/chain.ts";
import { encodeExport, ReplicaStore } from "../node/offchain/replica_store.ts";
import { loadRollup, methodsOf } from "./code.ts";
import { argumentsOf, type CallChoice, type Choice, explained, fuelOf, rollupOf, withArguments, withKey, withRollup } from "./options.ts";
import { exitRollup, type ReplicaOptions, type RollupService, startSequencer, startVerifier, withFile } from "./services.ts";

interface ReplicaChoice extends Choice, MetricsChoice {
  readonly data?: string;
  readonly import?: string;
  readonly alsoNode?: readonly string[];
  readonly claims?: string;
  readonly supervised?: true;
}

const PORT = 8790;
const CLAIMS_MAX = 64;

function withReplica(command: Command, role: string): Command {
  const collect = (url: string, earlier: readonly string[] = []) => [...earlier, url];
  return withKey(command)
    .option("--also-node <url>", "a further node, repeatable; one honest node is enough", collect)
    .option("--data <directory>", `for its files (default: rollup-NUMBER-${role})`)
    .option("--import <file>", "begin with a file of `rollup export`, if the nodes have pruned the first batches");
}

export function addOperatorCommands(group: Command): void {
  withReplica(withRollup(group.command("sequence")), "sequencer")
    .description("serve calls, post batches and make claims, until SIGINT or SIGTERM")
    .option("--host <address>", "the address to listen on; put a proxy in front of a public one", "127.0.0.1")
    .option("--port <port>", `0 picks a free one (default: ${PORT})`)
    .option("--batch-wait <time>", "how long a batch that is not full waits for more calls (default: 250ms)")
    .option("--claims <count>", "how many claims it keeps open, each with a bond (default: 4)")
    // For the testnet, whose sequencer must not outlive it.
    .addOption(new Option("--supervised", "end when standard input ends").hideHelp())
    .addOption(metricsOption())
    .action(sequence);
  withReplica(withRollup(group.command("verify")), "verifier")
    .description("replay all batches and dispute every false claim, until SIGINT or SIGTERM")
    .option("--claims <count>", "also keep so many claims open, and post overdue inbox entries (default: 0)")
    .addOption(metricsOption())
    .action(verify);
  withReplica(
    withArguments(withRollup(group.command("exit")).argument("[method]", "the call that withdraws; without it, only collect")),
    "exit",
  )
    .description("get your money out without anybody's help: queue a call, post it, claim, defend and collect")
    .option("--fuel <fuel>", "the most that the call may use, paid in advance (default: 1000000)")
    .action(exit);
  withTrustOptions(withRollup(group.command("export")).argument("<file>", "the file to write, which must not exist"))
    .description("write a verifier's checkpoint and later batches, for a new verifier's --import")
    .option("--data <directory>", "the folder of a sequencer or verifier, which may be running (default: rollup-NUMBER-verifier)")
    .action(exportReplica);
}

async function replicaOptionsOf(text: string, choice: ReplicaChoice, role: string): Promise<ReplicaOptions> {
  const rollup = rollupOf(text);
  disableDebuggerSignal();
  if (choice.from !== undefined) await readSigner(choice);
  const trusted: TrustChoice = await withLastingTrust(choice);
  return {
    rollup,
    url: [choice.node, ...(choice.alsoNode ?? [])].map((url) => baseUrlOf(url)),
    chainId: choice.chain,
    checkpoint: checkpointOf(trusted),
    firstCheckpoint: trusted.firstCheckpoint,
    feeCap: feeCapOf(),
    ...(choice.from === undefined ? await presentKeyIn(choice.seedFile) : { seed: testnetSeed(Number(choice.from)) }),
    directory: choice.data ?? `rollup-${rollup}-${role}`,
    importFile: choice.import,
    onEvent: (event) => print(event, choice),
  };
}

async function presentKeyIn(seedFile: string | undefined) {
  const { seed, account } = await readKey(seedFile);
  return { seed, account };
}

const claimsOf = ({ claims }: ReplicaChoice, fallback: number): number =>
  integerOf(claims, { name: "--claims", min: 0, max: CLAIMS_MAX, fallback });

async function sequence(
  text: string,
  choice: ReplicaChoice & { readonly host: string; readonly port?: string; readonly batchWait?: string },
) {
  const port = integerOf(choice.port, { name: "--port", min: 0, max: 65_535, fallback: PORT });
  const batchMs = durationOf(choice.batchWait ?? "250ms", { name: "--batch-wait", plainUnit: "s", minMs: 0, maxMs: 600_000 });
  const options = { claims: claimsOf(choice, 4), host: choice.host, port, batchMs, ...(await replicaOptionsOf(text, choice, "sequencer")) };
  using _funds = await watchSigner(choice);
  const service = await orFail(startWhenUp(() => startSequencer(options)));
  say({ type: "ready", url: service.url }, `Sequencing rollup ${options.rollup} at ${service.url}`, choice);
  await untilSignal(service, choice);
}

async function verify(text: string, choice: ReplicaChoice): Promise<void> {
  const options = { claims: claimsOf(choice, 0), ...(await replicaOptionsOf(text, choice, "verifier")) };
  using _funds = await watchSigner(choice);
  const service = await orFail(startWhenUp(() => startVerifier(options)));
  say({ type: "ready" }, `Verifying rollup ${options.rollup}`, choice);
  await untilSignal(service, choice);
}

async function untilSignal(service: RollupService, { supervised }: ReplicaChoice): Promise<void> {
  const stop = (): void => void service.stop().catch(() => undefined);
  process.once("SIGINT", stop).once("SIGTERM", stop);
  if (supervised === true) process.stdin.once("end", stop).resume();
  await service.stopped.finally(() => {
    process.off("SIGINT", stop).off("SIGTERM", stop);
    if (supervised === true) process.stdin.destroy();
  });
}

async function exit(text: string, method: string | undefined, words: readonly string[], choice: ReplicaChoice & CallChoice): Promise<void> {
  const options = await replicaOptionsOf(text, choice, "exit");
  const { url, chainId, checkpoint, firstCheckpoint } = options;
  const client = createClient({ url, chainId, checkpoint, firstCheckpoint });
  const methods = method === undefined ? "" : methodsOf((await orFail(loadRollup(client, options.rollup))).program);
  const args = method === undefined ? undefined : await argumentsOf({ methods, method, words }, choice);
  const ending = new AbortController();
  const next = `go on with: sealstone rollup exit ${options.rollup}. A claim of yours is undefended until then`;
  const stop = (): void => ending.abort(new CommandFailure("liveness", `the exit is not finished; ${next}`));
  process.once("SIGINT", stop).once("SIGTERM", stop);
  const exiting = exitRollup({ ...options, method, args, fuel: fuelOf(choice), signal: ending.signal });
  const { paid, failure } = await explained(exiting).finally(() => process.off("SIGINT", stop).off("SIGTERM", stop));
  const lines = paid.map((amount) => `Paid ${amount}`).join("\n") || "The rollup owes you nothing.";
  say({ type: "done", paid, failure: failure ?? null }, lines, choice);
  if (failure !== undefined) throw usageFailure(printable(`the program has refused the call: ${failure}`));
}

async function exportReplica(text: string, file: string, choice: ReplicaChoice): Promise<void> {
  const rollup = rollupOf(text);
  const { chainId } = (await orFail(loadRollup(clientOf(choice), rollup))).record;
  const [directory, scope] = [choice.data ?? `rollup-${rollup}-verifier`, { chainId: chainId as ChainId, rollup }];
  const exported = withFile(directory, () => new ReplicaStore({ files: createRealFiles({ isReadOnly: true }), directory }, scope).export());
  const batches = exported.checkpoint.batches + exported.batches.length;
  if (batches === 0) throw usageFailure(`${directory} has no batches of a rollup; name a verifier's folder with --data`);
  withFile(file, () => writeFileSync(file, encodeExport(exported, scope), { flag: "wx" }));
  printResult({ file, batches }, { json: choice.json, text: `Wrote ${file}, which reaches to batch ${batches - 1}`, pipe: "text" });
}

/** With --json, each line is one object. */
function say(value: object, text: string, { json }: JsonChoice): void {
  process.stdout.write(`${json === true ? JSON.stringify(value) : text}\n`);
}

const SENT: Readonly<Record<string, string>> = {
  batch: "Posted batch #",
  send: "Queued the call in the inbox",
  claim: "Claimed the root after # batches",
  confirm: "Confirmed claim #",
  dispute: "Claim # is FALSE: disputing it",
  prove: "Sent the disputed step of claim #",
  settle: "Settled a dispute with claim #",
};

function print(event: RollupEvent, choice: JsonChoice): void {
  const text = textOf(event);
  if (choice.json !== true && event.type === "error") warn(printable(event.message));
  else if (choice.json === true || text !== undefined) say(event, text ?? "", choice);
}

function textOf(event: RollupEvent): string | undefined {
  if (event.type === "sent") return SENT[event.operation]?.replace("#", String(event.number));
  if (event.type === "final") return `Final: ${event.steps} steps, root ${event.root.slice(0, 16)}`;
  if (event.type === "refuted") return `Claim ${event.claim} is refuted`;
  return event.type === "resequenced" ? `${event.calls} calls have new positions, so their receipts are void` : undefined;
}
