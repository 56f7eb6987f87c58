/** New decimals, a new tick and a named settlement price on a real validator, by the commands that an edited venue file asks for. */

import t from "tap";
import { oracles, testnetAccount } from "../../../../client/index.ts";
import { MODULES } from "../../../../modules/index.ts";
import { runSealstone } from "../../../../test/support/run_sealstone.ts";
import { modulesRoute } from "../../../../types/rpc/module_routes.ts";
import { parseVenue } from "../../../venue_file/read.ts";
import { compare as compareFeeds } from "../../oracles/commands/venue_changes.ts";
import { compare as compareContracts } from "../commands/venue_changes.ts";
import { FAST, REPORTERS, type ServedVenue, serveVenue, until } from "./served_venue.ts";

t.setTimeout(240_000);

const market = "BTC-PERP";

/** Runs the commands that bring feeds and contracts nearer to a file with these terms. Returns them, and why others cannot run. */
async function apply({ clientOf, net }: ServedVenue, terms: string): Promise<string[]> {
  const text = `
name: changing
assets: { USD: { decimals: 6 } }
spot: { minimumOrders: [10 USD] }
feeds: { reporters: 4, prices: { BTC/USD: { decimals: 3, jumpLimit: 10% } } }
perpetuals: { contracts: { BTC/USD: { lot: 0.001, ${terms} } } }`;
  const accountOf = (name: string) => testnetAccount(REPORTERS[Number(name.replace("reporter-", "")) - 1] ?? name.length).id;
  const venue = await parseVenue(text, { modules: MODULES, file: "venue.yaml", accountOf });
  const client = clientOf(0);
  // The commands run in this process, so no time passes in which a header could name their last block.
  await client.barrier();
  const chain = {
    client,
    announced: [],
    catalog: await client.read((rpc) => rpc.catalog()),
    list: await client.read((rpc) => rpc.call(modulesRoute, {})),
  };
  const differences = [];
  for (const [name, compare] of Object.entries({ oracles: compareFeeds, margin: compareContracts })) {
    const module = venue.modules.find(({ api }) => api.name === name);
    differences.push(...(await compare({ venue, module, chain, version: 2 })).differences);
  }
  for (const { words } of differences.flatMap(({ remedy }) => remedy.commands ?? [])) {
    const { code, stderr } = await runSealstone(...words, "--from", "0", "--node", net.url, "--json");
    if (code !== 0) throw new Error(stderr);
  }
  return differences.map(({ remedy }) => remedy.why ?? remedy.commands[0].words.join(" "));
}

t.test("X274, X275, X276: a position outlives new decimals and a new tick, and is settled at a named price", async (t) => {
  await using venue = await serveVenue();
  const [operator, long, short] = [0, 1, 2].map((index) => venue.clientOf(index).margin);
  await operator.openContract({ feed: "BTC/USD", tick: "0.5", lot: "0.001", ...FAST });
  await Promise.all([long, short].map((trader) => trader.deposit({ amount: "20000", ...FAST })));
  await venue.setMark("50000.0");
  await short.sell({ market, size: "1", price: "49900.5", mode: "postOnly", ...FAST });
  await long.buy({ market, size: "1", price: "49900.5", ...FAST });
  await t.rejects(operator.setTick({ market, tick: "0.005" }), /feed decimals BTC\/USD 3/);
  await t.rejects(operator.setTick({ market, tick: "0.50" }), /already/);
  await t.rejects(operator.setTick({ market, tick: "0.1", lot: "0.01" }), /worth at most 10/);
  await t.rejects(operator.settleContract({ market, price: "50000" }), /must be halted/);
  await t.rejects(venue.clientOf(0).use(oracles).oracles.setDecimals({ symbol: "BTC/USD", decimals: 12 }), /2\^48/);

  t.same(await apply(venue, "tick: 0.005"), ["feed decimals BTC/USD 3", "its feed must get more decimals first"]);
  t.same(await apply(venue, "tick: 0.005"), ["perp contract tick 1 0.005 --lot 0.001"]);
  await venue.setMark("50100.000");
  await venue.setMark("50200.000");
  t.same(await apply(venue, "tick: 0.005"), []);
  const bid = { market, size: "0.1", price: "49000", mode: "postOnly", ...FAST } as const;
  await t.resolves(short.buy(bid), "a client that knew the old ticks");

  t.match(await apply(venue, "settleAt: 50150.005"), [/cancel-only/]);
  t.match(await apply(venue, "settleAt: 50300"), [/must be from 50.00.000 to 50200.000/]);
  const { entries } = await long.fillHistory();
  t.same(
    entries.toReversed().map(({ symbol, size, price, profit }) => `${symbol} ${size} ${price} ${Number(profit)}`),
    ["BTC-PERP#1 1.000 49900.5 0", "BTC-PERP#1 1.000 50000.0 0", "BTC-PERP 1.000 50000.000 0"],
  );
  t.same(await apply(venue, "settleAt: 50150.005"), ["perp contract settle 2 --price 50150.005"]);
  const closed = await until(async () => (await long.fillHistory()).entries.find(({ profit }) => Number(profit) !== 0));
  t.equal(closed.profit, "249.505");
});
