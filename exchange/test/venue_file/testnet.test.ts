/** A venue file on a real testnet of one validator. */

import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import process from "node:process";
import t from "tap";
import { createClient, markets } from "../../../client/index.ts";
import { startTestnet } from "../../../scripts/entries/testnet.ts";
import { until } from "../../../test/support/local_nodes.ts";
import { useOwnRegistry } from "../../../test/testnet/own_registry.ts";
import { findNames, testnetDirectoryOf } from "../../../testnet/control/directories.ts";
import { readAccountNames } from "../../venue_file/account_names.ts";

t.setTimeout(300_000);
useOwnRegistry(t);

const folder = mkdtempSync(join(tmpdir(), "sealstone-venue-"));
t.teardown(() => rmSync(folder, { recursive: true, force: true }));
const venue = join(folder, "venue.yaml");

t.test("VF5: a testnet runs the file's chain, and its traders trade in every market", async (t) => {
  writeFileSync(
    venue,
    `validators: 1
chain: { feeAsset: USD, sealing: false }
assets: { ETH: { decimals: 18 }, USD: {} }
accounts: { alice: { balances: [2.5 ETH] } }
spot: { markets: { ETH/USD: { mockPrice: 3000 } } }
feeds: { prices: { POL/USD: { decimals: 6, mockPrice: 0.2 } } }
perpetuals: { contracts: { POL/USD: } }
guards:
fees:
modules: { members: {}, builders: {}, options: {} }`,
  );
  await using testnet = await startTestnet({ venue, load: 2 });
  t.equal(testnet.urls.length, 1);
  const client = createClient({ url: testnet.url }).use(markets);
  const alice = (await readAccountNames(testnetDirectoryOf(testnet.name).network)).get("alice");
  t.equal((await client.balance({ account: alice, asset: "ETH" })).text, "2.5 ETH");
  t.match((await testnet.faucet({ account: alice, amount: "7" })).sent, [{ symbol: "ETH" }, { symbol: "USD" }]);
  for (const [market, price] of [
    ["ETH/USD", 3_000],
    ["POL-PERP", 0.2],
  ]) {
    const lastOf = async () => (await client.markets.candles(market)).at(-1)?.close;
    await until(`${market} trades`, async () => (await lastOf()) !== undefined);
    t.ok(Math.abs(Number(await lastOf()) / price - 1) < 0.05, `${market} trades near its mock price`);
  }
});

t.test("TN25: a mistake in the file leaves no testnet behind", async (t) => {
  writeFileSync(venue, "validators: many");
  const name = `venue-mistake-${process.pid}`;
  await t.rejects(startTestnet({ venue, name }), /line 1, validators: must be a whole number/);
  t.notOk(findNames().includes(name));
});
