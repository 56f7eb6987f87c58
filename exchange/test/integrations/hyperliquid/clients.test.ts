/** The pinned Python clients trade through `sealstone hyperliquid`, with the files that its setup has written. */

import { join } from "node:path";
import { checkFreqtrade } from "./freqtrade.ts";
import { runPython, testIsolated } from "./isolated.ts";
import { openVenue } from "./venue.ts";

testIsolated(import.meta.filename, "HG2: existing clients trade unchanged", async (t) => {
  const folder = t.testdir();
  await using venue = await openVenue();
  const data = join(folder, "bots");
  const { start } = await venue.setUp(data, { from: 5, deposit: 5_000 });
  {
    await using _gateway = await start();
    const run = (name: string) => runPython([join(import.meta.dirname, name)], data);
    t.match(await run("sdk_bot.py"), /done\n$/, "HG1: Hyperliquid's SDK");
    t.match(await run("ccxt_bot.py"), /done\n$/, "HG3: CCXT, by REST and by WebSocket");
  }
  await t.test("HG12, HG13, HG14: Freqtrade leaves by its signal, by its stop, and by a liquidation", { timeout: 400_000 }, (t) =>
    checkFreqtrade(t, venue, join(folder, "freqtrade")),
  );
});
