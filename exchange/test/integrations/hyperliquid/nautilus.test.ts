/** NautilusTrader trades through `sealstone hyperliquid`, with the file that its setup has written. */

import { existsSync } from "node:fs";
import { homedir } from "node:os";
import { join } from "node:path";
import type { Test } from "tap";
import { FAST } from "../../../modules/margin/test/served_venue.ts";
import { runPython, testIsolated } from "./isolated.ts";
import { openVenue, SPOT } from "./venue.ts";

/** `.ci/run` installs it there. */
const FOLDER = join(homedir(), ".cache", "sealstone-python", "nautilus");
const missing = !existsSync(join(FOLDER, "installed")) && `NautilusTrader is not installed in ${FOLDER}`;

testIsolated(import.meta.filename, "HG18, HG19: NautilusTrader changes orders, books equal fills, and starts again", check, missing);

async function check(t: Test): Promise<void> {
  const data = join(t.testdir(), "data");
  await using venue = await openVenue();
  const { bot, start } = await venue.setUp(data, { from: 5, deposit: 5_000 });
  await using _gateway = await start();
  for (let count = 0; count < 3; count++) await venue.clientOf(1).markets.sell({ market: SPOT, size: "20", price: "10", ...FAST });
  /** The perpetual's and the spot position, at the start and at the end. */
  async function run(task: string): Promise<readonly number[]> {
    const output = await runPython([join(import.meta.dirname, "nautilus_bot.py"), task], data, join(FOLDER, "bin", "python"));
    t.same(output.match(/\[ERROR\].*/g), null);
    return JSON.parse(/positions (\[\[.*\]\])/.exec(output)?.[1] ?? "[]").flat();
  }
  t.same(await run("trade"), [0, 0, 0.01, 70]);
  t.match((await bot.info("spotClearinghouseState")).balances[1], { total: "70.0", entryNtl: "703.5" });
  t.same(await run("close"), [0.01, 70, 0, 0]);
  t.same((await venue.clientOf(5).margin.health()).positions, []);
}
