/** Runs `sealstone maker` until a signal ends it. */

import process from "node:process";
import { CommandFailure } from "../../../../../command/failure.ts";
import { type JsonChoice, printResult } from "../../../../../command/result.ts";
import { clientOf, printable, type TrustChoice } from "../../../../../command/sdk/client.ts";
import { serviceFundsOf } from "../../../../../command/sdk/fee_funds/account.ts";
import { FeeFunds } from "../../../../../command/sdk/fee_funds/funds.ts";
import { type MetricsChoice, watchFeeFunds } from "../../../../../command/sdk/fee_funds/watch.ts";
import { whenNodeIsUp, withLastingTrust } from "../../../../../command/sdk/restart.ts";
import { readSigner, type SignerChoice } from "../../../../../command/sdk/testnet_account.ts";
import { disableDebuggerSignal } from "../../../../../command/signals.ts";
import { formatGrains } from "../../../../client/catalog.ts";
import type { SettingsChoice } from "../../../../venue_file/program_settings.ts";
import { readMakerFiles } from "./files.ts";
import { connectMaker, type Maker } from "./maker.ts";
import { addMakerMetrics } from "./metrics.ts";

interface MakerChoice extends TrustChoice, SignerChoice, JsonChoice, MetricsChoice, SettingsChoice {
  readonly otherNode?: readonly string[];
  readonly duration?: number;
}

/** With several nodes, a round must reach a second one before its quotes expire. */
const FAILOVER_MS = 2_000;

/** Throws CommandFailure or ClientError. */
export async function runMaker(choice: MakerChoice): Promise<void> {
  disableDebuggerSignal();
  const { settings, termsIn } = await readMakerFiles(choice, log);
  const { otherNode: others = [], duration, metrics } = choice;
  const nodes = { ...(await withLastingTrust(choice)), others, ...(others.length > 0 && { requestDeadlineMs: FAILOVER_MS }) };
  const client = clientOf(nodes, await readSigner(choice));
  const funds = new FeeFunds(serviceFundsOf(client), log);
  const hasFeeFunds = (): boolean => funds.level !== "reserve";
  const connect = () => connectMaker({ client, asset: settings.capital.symbol, termsIn, log, hasFeeFunds });
  const maker = await (duration === undefined ? whenNodeIsUp(connect, { log }) : connect());
  using _funds = await watchFeeFunds([funds], { metrics, log, addMetrics: (kinds) => addMakerMetrics(kinds, maker) });
  const stopping = new AbortController();
  const stop = (): void => stopping.abort();
  const timer = duration === undefined ? undefined : setTimeout(stop, duration);
  process.once("SIGINT", stop).once("SIGTERM", stop);
  log(`making markets as ${client.account}`);
  try {
    await maker.run(stopping.signal);
  } finally {
    clearTimeout(timer);
    process.off("SIGINT", stop).off("SIGTERM", stop);
  }
  await conclude(maker, choice);
}

async function conclude(maker: Maker, { json }: JsonChoice): Promise<void> {
  const problem = await maker.withdraw();
  if (problem !== undefined)
    throw new CommandFailure("liveness", `its orders will expire, but its offer may stand until "sealstone perp backstop 0": ${problem}`);
  const { equity = 0, positions = [] } = maker.last?.seen.account ?? {};
  const { symbol: asset } = maker.asset;
  const result = { equity: formatGrains(maker.asset, equity), asset, positions: positions.filter(({ size }) => size !== 0).length };
  const text = `Stopped with an equity of ${result.equity} ${asset}. Open positions: ${result.positions}.`;
  printResult(result, { json, text, pipe: "text" });
}

const log = (line: string): void => void process.stderr.write(`${new Date().toISOString()} ${printable(line)}\n`);
