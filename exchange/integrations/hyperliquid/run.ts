/** Runs the commands of `sealstone hyperliquid`. They throw CommandFailure or ClientError. */

import process from "node:process";
import { CommandFailure, messageOf, systemCodeOf, usageFailure } from "../../../command/failure.ts";
import { type JsonChoice, printResult } from "../../../command/result.ts";
import { clientOf, printable, type TrustChoice } from "../../../command/sdk/client.ts";
import { type MetricsChoice, watchFeeFunds } from "../../../command/sdk/fee_funds/watch.ts";
import { keepCheckpoint, whenNodeIsUp, withStoredCheckpoint } from "../../../command/sdk/restart.ts";
import { readSigner, type SignerChoice } from "../../../command/sdk/testnet_account.ts";
import { disableDebuggerSignal } from "../../../command/signals.ts";
import { secp256k1PublicKeyOf } from "../../../crypto/secp256k1.ts";
import { fromHex } from "../../../types/bytes.ts";
import { FeeReserve } from "../orders/fee_reserve.ts";
import { configurationsOf, describeConfigurations } from "./configurations.ts";
import { type Gateway, type GatewayOptions, startGateway, WAIT_MS } from "./gateway.ts";
import { HOST } from "./listener.ts";
import { QUOTE_NAME } from "./listing.ts";
import { agentOf, readSettings, type Settings } from "./settings.ts";
import { type SetupChoice, setUp } from "./setup.ts";

type ServeChoice = TrustChoice & JsonChoice & MetricsChoice & { readonly data: string; readonly otherNode?: readonly string[] };

export async function runSetup(choice: SetupChoice & SignerChoice & JsonChoice & { readonly serve?: true }): Promise<void> {
  if (choice.serve && choice.from === undefined)
    throw usageFailure(
      '--serve is for a testnet\'s --from, so that no real key stays in a gateway; run "sealstone hyperliquid" after the setup',
    );
  const configurations = configurationsOf(await setUp(clientOf(await withStoredCheckpoint(choice), await readSigner(choice)), choice));
  printResult(configurations, { json: choice.json, text: describeConfigurations(configurations, choice.data), pipe: "text" });
  if (choice.serve) await runGateway(choice);
}

/** Serves until SIGINT or SIGTERM. */
export async function runGateway(choice: ServeChoice): Promise<void> {
  disableDebuggerSignal();
  const settings = await readSettings(choice.data);
  if (choice.chain !== undefined && choice.chain !== settings.chain)
    throw usageFailure(`${choice.data} belongs to the chain ${settings.chain}`);
  const trust = await withStoredCheckpoint({ ...choice, chain: settings.chain, others: choice.otherNode ?? [] });
  const clients = { spot: clientOf(trust, agentOf(settings, "spot")), perp: clientOf(trust, agentOf(settings, "perp")) };
  const remedy = `Refill this agent with "sealstone hyperliquid setup --data ${choice.data} --fee-funds AMOUNT".`;
  const reserves = Object.values(clients).map((client) => new FeeReserve(client, { log, remedy }));
  const gateway = await whenNodeIsUp(() => start(settings, choice, { clients, reserves }), { log });
  const payers = reserves.map(({ funds }) => funds);
  using _funds = await watchFeeFunds(payers, { metrics: choice.metrics, log });
  const ending = new AbortController();
  const { promise: stopped, resolve: stop } = Promise.withResolvers<unknown>();
  process.once("SIGINT", stop).once("SIGTERM", stop);
  const { owner } = settings;
  const { perps, spots, quote } = gateway.listing;
  const [url, coins] = [`http://${HOST}:${gateway.port}`, [...perps, ...spots].map(({ coin }) => coin)];
  const text = `Hyperliquid's API on ${url}, trading for ${owner}\n${quote.symbol} is shown as ${QUOTE_NAME}. Markets: ${coins.join(", ") || "none yet"}`;
  printResult({ url, owner, coins }, { json: choice.json, text, pipe: "text" });
  try {
    await Promise.race([stopped, gateway.failed, keepCheckpoint(Object.values(clients), choice, { log, signal: ending.signal })]);
  } catch (cause) {
    if (systemCodeOf(cause) !== "ERR_SQLITE_ERROR") throw cause;
    throw new CommandFailure("environment", `${choice.data} cannot be written: ${messageOf(cause)}`, { cause });
  } finally {
    ending.abort();
    process.off("SIGINT", stop).off("SIGTERM", stop);
    log(`stopped with ${gateway.stop()} orders open or pending; they stay on the chain`);
  }
}

async function start(
  settings: Settings,
  choice: ServeChoice,
  agents: Required<Pick<GatewayOptions, "clients" | "reserves">>,
): Promise<Gateway> {
  await Promise.all(agents.reserves.map(({ funds }) => funds.refresh()));
  const { owner, subaccounts, quote, port, botKey } = settings;
  const publicKey = secp256k1PublicKeyOf(fromHex(botKey));
  try {
    return await startGateway({ directory: choice.data, owner, subaccounts, quote, port, ...agents, publicKey, waitMs: WAIT_MS, log });
  } catch (cause) {
    if (!["EADDRINUSE", "EACCES"].includes(systemCodeOf(cause) ?? "")) throw cause;
    throw new CommandFailure("environment", `port ${port} cannot be used; "sealstone hyperliquid setup --port" chooses another`, { cause });
  }
}

const log = (line: string): void => void process.stderr.write(`${new Date().toISOString()} ${printable(line)}\n`);
