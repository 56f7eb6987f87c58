/** `sealstone channel serve` and `watch`: a provider with fixed prices, and a watchtower. */

import process from "node:process";
import type { Command } from "commander";
import type { Asset, ChannelStore } from "../../../../client/index.ts";
import { describeUnits } from "../../../../client/modules/assets.ts";
import { CommandFailure, messageOf, systemCodeOf, usageFailure } from "../../../../command/failure.ts";
import { integerOf } from "../../../../command/options.ts";
import { clientOf, printable } from "../../../../command/sdk/client.ts";
import { type MetricsChoice, metricsOption, watchFeeFunds } from "../../../../command/sdk/fee_funds/watch.ts";
import { warn } from "../../../../command/sdk/outcome.ts";
import { startWhenUp, withLastingTrust } from "../../../../command/sdk/restart.ts";
import { readSigner, resolveAccount } from "../../../../command/sdk/testnet_account.ts";
import { disableDebuggerSignal } from "../../../../command/signals.ts";
import type { ProviderEvent } from "../client/provider.ts";
import { CHANNELS_MAX_DEFAULT } from "../client/served.ts";
import type { TowerEvent } from "../client/tower.ts";
import { type Choice, repeated, usingStore, withStore } from "./options.ts";
import { type ChannelPrices, parsePrices } from "./prices.ts";
import { namesClients, type RunningService, type ServiceSettings, startProvider, startTower } from "./services.ts";

interface ServiceChoice extends Choice, MetricsChoice {
  readonly host: string;
  readonly port: string;
  readonly account?: readonly string[];
  readonly anybody?: boolean;
  readonly channelsMax?: string;
  readonly otherNode?: readonly string[];
}

interface ServeChoice extends ServiceChoice, ChannelPrices {
  readonly deposit?: readonly string[];
  readonly tower?: readonly string[];
}

const CHANNELS_MAX = 100_000;

const withListener = (command: Command, port: string): Command =>
  withStore(command)
    .option("--other-node <url>", "a further node of the chain, for when the first fails; may be repeated", repeated)
    .option("--host <address>", "listen here; there is no TLS", "127.0.0.1")
    .option("--port <port>", "0 takes a free one", port)
    .option("--account <account>", "serve only channels of this account; may be repeated", repeated)
    .option("--anybody", "in place of --account: serve every account, each of which can cost you fees and lock a provider's deposit")
    .addOption(metricsOption())
    .option("--channels-max <count>", `serve at most so many channels (default: ${CHANNELS_MAX_DEFAULT})`);

export function addServiceCommands(parent: Command): void {
  withListener(parent.command("serve"), "7300")
    .summary("run a provider")
    .description("Join channels, take payments, quote, overrule old states and collect, until SIGINT or SIGTERM.")
    .argument("<assets>", "two symbols such as BTC/USD, or one for payments alone")
    .option("--bid <price>", "buy the first asset at this price in the second")
    .option("--ask <price>", "sell it at this price")
    .option("--deposit <amount>", 'what you put into each channel, such as "1 BTC"; once for each asset', repeated)
    .option("--tower <url>", "a watchtower that gets each state; may be repeated", repeated)
    .action(serve);
  withListener(parent.command("watch"), "7301")
    .summary("run a watchtower")
    .description("Keep the newest signed hash of channels and overrule older ones, until SIGINT or SIGTERM. The account pays those fees.")
    .action((choice: ServiceChoice) =>
      runService("Watching", choice, (settings) => startTower({ ...settings, onEvent: (event) => print(event, [], choice) })),
    );
}

function serve(pair: string, choice: ServeChoice): Promise<void> {
  const { bid, ask, deposit, tower: towers } = choice;
  const names = pair.split("/");
  if (names.length > 2) throw usageFailure(`give two symbols such as BTC/USD, or one, not ${JSON.stringify(pair)}`);
  return runService("Serving", choice, async (settings) => {
    parsePrices({ bid, ask });
    const assets = await Promise.all(names.map((name) => settings.client.asset(name)));
    const prices = (bid ?? ask) === undefined ? undefined : () => ({ bid, ask });
    return startProvider({
      ...settings,
      assets: names,
      deposit,
      towers,
      prices,
      onEvent: (event) => print(event, assets, choice),
    });
  });
}

function runService(verb: string, choice: ServiceChoice, start: (settings: ServiceSettings) => Promise<RunningService>): Promise<void> {
  const { host, node, anybody, otherNode: others = [] } = choice;
  if (!namesClients({ accounts: choice.account, anybody }))
    throw usageFailure(
      "give either --account for each client, or --anybody, which lets anybody cost you fees and lock a provider's deposits",
    );
  const port = integerOf(choice.port, { name: "--port", min: 0, max: 65_535, fallback: 0 });
  const channelsMax = integerOf(choice.channelsMax, { name: "--channels-max", min: 1, max: CHANNELS_MAX, fallback: CHANNELS_MAX_DEFAULT });
  disableDebuggerSignal();
  return usingStore(choice, { creates: true }, async (store: ChannelStore) => {
    const client = clientOf({ ...(await withLastingTrust(choice)), others }, await readSigner(choice));
    const accounts = choice.account && (await Promise.all(choice.account.map((each) => resolveAccount(each, { name: "--account", node }))));
    const failed = (what: string) => (error: unknown) => {
      throw systemCodeOf(error) === undefined ? error : new CommandFailure("environment", `${what}: ${messageOf(error)}`);
    };
    const service = await startWhenUp(() => start({ client, store, host, port, accounts, anybody, channelsMax })).catch(
      failed("it cannot start"),
    );
    using _funds = await watchFeeFunds([client], choice);
    const { url } = service;
    const started = choice.json === true ? JSON.stringify({ type: "listening", url }) : `${verb} channels at ${url} as ${client.account}`;
    const stop = (): void => void service.stop().catch(() => undefined);
    process.once("SIGINT", stop).once("SIGTERM", stop);
    process.stdout.write(`${started}\n`);
    await service.stopped.catch(failed("it has stopped")).finally(() => process.off("SIGINT", stop).off("SIGTERM", stop));
  });
}

function print(event: ProviderEvent | TowerEvent, assets: readonly Asset[], { json }: Choice): void {
  const line = printable(`Channel ${event.channel}: ${textOf(event, assets)}`);
  if (json === true)
    process.stdout.write(`${JSON.stringify(event, (_, value: unknown) => (typeof value === "bigint" ? `${value}` : value))}\n`);
  else if (event.type === "error") warn(line);
  else process.stdout.write(`${line}\n`);
}

function textOf(event: ProviderEvent | TowerEvent, assets: readonly Asset[]): string {
  if (event.type === "error") return event.message;
  if (event.type === "overruled") return `overruled version ${event.replaced} with version ${event.version}`;
  if (!("amounts" in event)) return event.type;
  const legs = event.amounts.flatMap((amount, at) => {
    const asset = (assets[at] ?? assets[0]) as Asset;
    return amount === 0n ? [] : [amount > 0n ? `got ${describeUnits(amount, asset)}` : `gave ${describeUnits(-amount, asset)}`];
  });
  return `${legs.join(" and ")} in version ${event.version}`;
}
