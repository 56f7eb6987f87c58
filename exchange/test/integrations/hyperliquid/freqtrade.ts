/** Freqtrade in live futures mode. Its database says what it believes, and the chain what has happened. */

import { spawn } from "node:child_process";
import { once } from "node:events";
import { copyFileSync, existsSync, mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
// biome-ignore lint/correctness/noUnresolvedImports: the linter does not know this module of Node.
import { DatabaseSync } from "node:sqlite";
import type { Test } from "tap";
import { until } from "../../../modules/margin/test/served_venue.ts";
import { python } from "./isolated.ts";
import type { Venue } from "./venue.ts";

const PRICING = { price_side: "other", use_order_book: true, order_book_top: 1 };
/** What a user has. The gateway's file adds the rest. */
const CONFIG = {
  dry_run: false,
  initial_state: "running",
  max_open_trades: 1,
  stake_amount: 91,
  entry_pricing: PRICING,
  exit_pricing: PRICING,
  pairlists: [{ method: "StaticPairList" }],
  // The chain is younger than a candle, so the present one must count.
  exchange: { pair_whitelist: ["BTC/USDC:USDC"], _ft_has_params: { ohlcv_partial_candle: false } },
  internals: { process_throttle_secs: 1 },
};
const OWNER = 6;

export function startFreqtrade(folder: string) {
  mkdirSync(join(folder, "user_data/strategies"), { recursive: true });
  copyFileSync(join(import.meta.dirname, "freqtrade_strategy.py"), join(folder, "user_data/strategies/commanded.py"));
  writeFileSync(join(folder, "config.json"), JSON.stringify(CONFIG));
  const tell = (command: string): void => writeFileSync(join(folder, "command"), command);
  tell("");
  const words = "-m freqtrade trade --strategy Commanded --config config.json --config freqtrade.json".split(" ");
  const child = spawn(python(), words, { cwd: folder, stdio: ["ignore", "pipe", "pipe"] });
  const exited = once(child, "exit");
  let log = "";
  for (const stream of [child.stdout, child.stderr]) stream.on("data", (text) => (log += text));
  const file = join(folder, "tradesv3.sqlite");
  /** Waits for the query's first row. */
  function row(sql: string) {
    const deadlineMs = Date.now() + 120_000;
    return until(async () => {
      if (child.exitCode !== null || Date.now() > deadlineMs) throw new Error(`Freqtrade has no row for ${sql}\n${log.slice(-6_000)}`);
      if (!existsSync(file) || !log.includes("Changing state to: RUNNING")) return undefined;
      using database = new DatabaseSync(file, { readOnly: true, timeout: 10_000 });
      return database.prepare(sql).get();
    });
  }
  return { child, tell, row, log: () => log, [Symbol.asyncDispose]: () => [child.kill("SIGKILL"), exited][1] };
}

export async function checkFreqtrade(t: Test, venue: Venue, folder: string): Promise<void> {
  const { start } = await venue.setUp(folder, { from: OWNER, deposit: 125 });
  await using _gateway = await start();
  await using bot = startFreqtrade(folder);
  const { margin } = venue.clientOf(OWNER);
  const fundingPaid = async () => (await margin.fundingHistory({})).entries.reduce((sum, { paid }) => sum + Number(paid), 0);

  /** Lets Freqtrade enter and place its stop, ends the trade, and compares the profits. */
  async function round(id: number, reason: string, end: () => unknown): Promise<void> {
    const [before, paidBefore] = [Number((await margin.health()).equity), await fundingPaid()];
    bot.tell(`enter ${id}`);
    await bot.row(`SELECT 1 FROM orders WHERE ft_trade_id = ${id} AND ft_order_side = 'stoploss'`);
    await end();
    const trade = await bot.row(`SELECT * FROM trades WHERE id = ${id} AND NOT is_open AND fee_close_currency IS NOT NULL`);
    const { equity, positions } = await margin.health();
    const [profit, paid] = [Number(equity) - before, (await fundingPaid()) - paidBefore];
    t.same([trade.exit_reason, positions], [reason, []]);
    const figures = `${trade.close_profit_abs} and ${profit.toFixed(6)}, with ${paid.toFixed(6)} of funding`;
    t.ok(
      Math.abs(trade.close_profit_abs - profit) < 0.001,
      `${reason}: the profits agree within the 0.001 that Freqtrade shows: ${figures}`,
    );
    // It rounds fee rates to 8 decimals, and estimates funding by the hour (HG14).
    t.ok(Math.abs(trade.close_profit_abs - trade.funding_fees - (profit + paid)) < 0.00001, "apart from funding, within 0.00001");
  }

  await round(1, "custom_exit", () => bot.tell("exit"));
  await round(2, "stoploss_on_exchange", async () => {
    await venue.quote(48_895, 50_005);
    await venue.setMark("48900.0");
  });
  await venue.quote(48_895, 48_905);
  await round(3, "sold_on_exchange", async () => {
    // The mark jumps over the stop's limit while the bot is away.
    bot.child.kill("SIGSTOP");
    const mark = Math.floor(0.997 * Number((await margin.health()).positions[0].liquidationPrice));
    await venue.quote(mark - 5, 48_905);
    await venue.setMark(`${mark}.0`);
    await until(async () => (await margin.health()).positions.length === 0);
    bot.child.kill("SIGCONT");
  });
  t.equal((await margin.fillHistory({})).entries[0].kind, "liquidation");
  t.equal(bot.child.exitCode, null, "it still runs");
}
