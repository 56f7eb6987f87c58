/** The first fill of exchange/docs/build/hyperliquid.md. The namespace has its own ports, so the page's default is free. */

import { createClient, margin } from "../../../../client/index.ts";
import { blocksOf } from "../../../../scripts/docs/blocks.ts";
import { startTestnet } from "../../../../scripts/entries/testnet.ts";
import { until } from "../../../modules/margin/test/served_venue.ts";
import { runPython, testIsolated } from "./isolated.ts";
import { startGateway } from "./venue.ts";

testIsolated(import.meta.filename, "the manual's bot gets a fill", async (t) => {
  const [, setup, bot] = blocksOf("exchange/docs/build/hyperliquid.md");
  await using net = await startTestnet({ validators: 1, perps: 1 });
  const cwd = t.testdir();
  await using _gateway = await startGateway(setup.text.trim().split(" ").slice(2), { cwd, env: { SEALSTONE_NODE: net.url } });
  const client = createClient({ url: net.url }).use(margin);
  await until(async () => (await client.margin.contract("BTC-PERP")).status === "live");
  await until(async () => (await client.read((rpc) => rpc.catalog())).markets.at(-1)?.ask);
  t.match(await runPython(["-c", bot.text], cwd), /^\[\{'filled': \{'totalSz': '0\.01', 'avgPx': '[\d.]+', 'oid': \d+\}\}\]\n$/);
});
