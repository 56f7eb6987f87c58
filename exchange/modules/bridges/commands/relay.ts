/** `sealstone bridge relay`: runs a relayer between two chains (BR10). */

import process from "node:process";
import type { Command } from "commander";
import { type RelayerEvent, startRelayer } from "../../../../client/index.ts";
import type { Client } from "../../../../client/modules/client.ts";
import { durationOf } from "../../../../command/duration.ts";
import { usageFailure } from "../../../../command/failure.ts";
import type { JsonChoice } from "../../../../command/result.ts";
import { clientOf, orFail, printable } from "../../../../command/sdk/client.ts";
import { type MetricsChoice, metricsOption, watchFeeFunds } from "../../../../command/sdk/fee_funds/watch.ts";
import { warn } from "../../../../command/sdk/outcome.ts";
import { withLastingTrust } from "../../../../command/sdk/restart.ts";
import { readSigner } from "../../../../command/sdk/testnet_account.ts";
import { disableDebuggerSignal } from "../../../../command/signals.ts";
import { defaultNodeUrl, peerUrlsOf } from "../../../../command/testnet_registry.ts";
import { withSigner } from "../../../command/sdk/trading.ts";

interface Options extends JsonChoice, MetricsChoice {
  readonly node?: readonly string[];
  readonly chain?: readonly string[];
  readonly checkpoint?: readonly string[];
  readonly bridge?: string;
  readonly delay?: string;
  readonly seedFile?: string;
  readonly from?: string;
}

const collect = (value: string, earlier: readonly string[] = []): readonly string[] => [...earlier, value];

export function addRelay(parent: Command): void {
  withSigner(parent.command("relay"))
    .summary("carry packets between two chains, and report forks")
    .description("Relay both ways, have claims paid and report forks, until SIGINT or SIGTERM. The account pays fees on both chains.")
    .option("--node <urls>", "twice: nodes of each chain, separated by commas; default: the testnet's first two clusters", collect)
    .option("--chain <id>", "twice, in the same order: refuse any other chain", collect)
    .option(
      "--checkpoint <epoch:hash[:timeMs]>",
      'twice, in the same order: a validator set that you trust, or "genesis"; default: the one that the last run has stored',
      collect,
    )
    .option("--bridge <name>", "only this bridge; default: all between the two chains")
    .option("--delay <time>", "wait before each relay, and drop it if another relayer was faster (default: 0s)")
    .addOption(metricsOption())
    .action(relay);
}

async function relay(options: Options): Promise<void> {
  const delayMs = Math.ceil(durationOf(options.delay ?? "0", { name: "--delay", plainUnit: "s", minMs: 0, maxMs: 600_000 }));
  const nodes: readonly string[] = options.node ?? (await testnetNodes());
  for (const [flag, given] of Object.entries({ node: nodes, chain: options.chain, checkpoint: options.checkpoint }))
    if (given !== undefined && given.length !== 2) throw usageFailure(`give --${flag} twice, once for each chain`);
  disableDebuggerSignal();
  const urls = nodes.map((list) => list.split(",").map((url) => url.trim()));
  const signer = await readSigner({ ...options, node: urls[0]?.[0] ?? "" });
  const choices = urls.map(([node = "", ...others], end) =>
    withLastingTrust({ node, others, chain: options.chain?.[end], checkpoint: options.checkpoint?.[end] }),
  );
  const [first, second] = (await Promise.all(choices)).map((choice) => clientOf(choice, signer)) as [Client, Client];
  using _funds = await watchFeeFunds([first, second], options);
  const run = async (): Promise<void> => {
    const relayer = startRelayer({ ends: [first, second], bridge: options.bridge, delayMs, onEvent: (event) => print(event, options) });
    if (options.json !== true) process.stdout.write(`Relaying as ${signer.id}\n`);
    const stop = (): void => void relayer.stop().catch(() => undefined);
    process.once("SIGINT", stop).once("SIGTERM", stop);
    await relayer.stopped.finally(() => process.off("SIGINT", stop).off("SIGTERM", stop));
  };
  await orFail(run());
}

async function testnetNodes(): Promise<readonly string[]> {
  const url = await defaultNodeUrl();
  return [url, ...peerUrlsOf(url).slice(0, 1)];
}

function print(event: RelayerEvent, { json }: JsonChoice): void {
  const line = printable(`${event.bridge || "bridges"} on the ${event.end === 0 ? "first" : "second"} chain: ${textOf(event)}`);
  if (json !== true && event.type === "error") warn(line);
  else process.stdout.write(`${json === true ? JSON.stringify(event) : line}\n`);
}

function textOf(event: RelayerEvent): string {
  if (event.type === "state") return event.state;
  if (event.type === "error") return event.message;
  if (event.type === "relayed") return `relayed ${event.packets} packets and ${event.results} results in block ${event.height}`;
  if (event.type === "advanced") return `installed the peer's validators of epoch ${event.epoch}`;
  if (event.type === "claimed") return `had ${event.claims} claims paid in block ${event.height}`;
  return `FROZEN in block ${event.height}: it had accepted a false header for the peer's height ${event.peerHeight}`;
}
