/** One validator with a shard worker, in the test's process, as the SDK and the planner use it. */

import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import t from "tap";
import { accountFromSeed, createClient, markets, shards } from "../../../../client/index.ts";
import { plannedMarketsOf } from "../../../../crypto/planned_markets.ts";
import { plannedModuleOf } from "../../../../crypto/table_proof.ts";
import { DEFAULT_PARAMETERS } from "../../../../node/config/genesis_file.ts";
import { loadBlsBackend } from "../../../../node/machine/bls_backend.ts";
import { loadSealingBackend } from "../../../../node/machine/sealing_backend.ts";
import { addToJson, jsonOf, startLocal, until } from "../../../../test/support/local_nodes.ts";
import { operatorOf, writeNetworkFiles } from "../../../../testnet/network/network_files.ts";
import { FEE_ASSET } from "../../../../testnet/network/parameters.ts";
import { DEFAULT_MARKET_FIGURES } from "../../../../types/markets/parameters.ts";
import { shards as api } from "../api.ts";
import { runPlanner } from "../commands/planner.ts";

t.setTimeout(240_000);

async function openNetwork(t) {
  const directory = mkdtempSync(join(tmpdir(), "sealstone-shards-"));
  const [{ suite: bls }, sealing] = await Promise.all([loadBlsBackend(), loadSealingBackend()]);
  const plan = async (venue) => {
    const planned = plannedMarketsOf({ ...DEFAULT_MARKET_FIGURES, venue, subaccountFee: 1_000n });
    const modules = [planned, plannedModuleOf(api, { count: 2, planner: venue, noticeMs: 300, gapMs: 1 })];
    return { name: "genesis", sequence: 0, height: 0, modules };
  };
  const network = { validators: 1, builders: 0, accounts: 2, takesBids: false, application: "ledger", receipts: true, plan };
  const parameters = { ...DEFAULT_PARAMETERS, feeAsset: FEE_ASSET, heartbeatMs: 50 };
  const own = { extraAssets: { count: 2, owners: 2 }, shardWorkers: [1], forecastStepMs: 10 };
  const files = await writeNetworkFiles({ directory, ...network, ...own, parameters, bls, sealing });
  t.teardown(() => rmSync(directory, { recursive: true, force: true }));
  const clientsOf = ({ rpcUrl }) =>
    [operatorOf(files), ...files.accounts].map(({ seed }) =>
      createClient({ url: rpcUrl, account: accountFromSeed(seed), bls })
        .use(markets)
        .use(shards),
    );
  return { configPath: files.validators[0].configPath, clientsOf };
}

const freeOf = async (client, symbol) =>
  Object.fromEntries(
    (await client.shards.balances()).flatMap((each) => (each.symbol === symbol && each.free !== "0" ? [[each.shard, each.free]] : [])),
  );

t.test(
  "SH6, SH7, SH23, SH24: money follows a market, orders fetch it, the planner returns it, and a dead worker stops the node",
  async (t) => {
    const { configPath, clientsOf } = await openNetwork(t);
    addToJson(configPath, { threads: 1 });
    const node = await startLocal(t, configPath);
    await until("a block is final", async () => (await jsonOf(node, "status")).finalHeight > 0);
    const [venue, maker, taker] = clientsOf(node);
    const fast = { prove: false, sealed: false };
    for (const base of ["ETH", "BTC"]) await venue.markets.open({ symbol: `${base}/USD`, tick: "0.01", lot: "0.001", ...fast });
    await maker.markets.sell({ market: "ETH/USD", size: "2", price: "100", mode: "postOnly", ...fast });
    await maker.markets.deposit({ amount: "1200", asset: "USD", ...fast });
    await t.rejects(maker.shards.move({ market: "ETH/USD", to: 1, ...fast }), { reason: "notPlanner" });
    await t.rejects(maker.shards.transfer({ amount: "1201", asset: "USD", from: 0, to: 1, ...fast }), { reason: "freeTooLow" });
    await t.rejects(maker.shards.transfer({ amount: "1", asset: "USD", to: 1 }), /`from` must be a whole number/);

    const following = (async () => {
      for await (const { stage } of maker.shards.follow({ markets: ["ETH/USD", "BTC/USD"], prove: false })) if (stage === "moved") return;
    })();
    await maker.shards.status();
    const moved = await (await venue.shards.move({ market: "ETH/USD", to: 1, ...fast })).outcome();
    t.match(moved, { isMoved: true, from: 0, to: 1, orders: 1, ended: 0 });
    await following;
    t.same(await freeOf(maker, "USD"), { 0: "600", 1: "600" }, "SH6: the market that stays keeps its half");

    const bought = await taker.markets.buy({ market: "ETH/USD", size: "1", price: "100", ...fast });
    t.match(bought, { status: "filled", deposited: /^100\.0\d+ USD$/ }, "SH24: a new trader's order is funded on the market's shard");
    const bid = await maker.markets.buy({ market: "BTC/USD", size: "10", price: "100", mode: "postOnly", ...fast });
    t.match(bid, { status: "open", deposited: undefined }, "SH24: the hub takes what it lacks from the shard");
    t.match(await taker.markets.balances(), [{ symbol: "USD" }, { symbol: "ETH", free: "1" }]);
    await t.rejects(taker.markets.withdraw({ amount: "2", asset: "ETH" }), /has only 1 ETH free/);
    await taker.markets.withdraw({ amount: "1", asset: "ETH", ...fast });
    t.same(await freeOf(taker, "ETH"), {});
    t.match(await venue.shards.status(), {
      workers: 1,
      moves: 1,
      moveMsMax: Number,
      markets: [{ symbol: "ETH/USD", shard: 1, orders: 1 }],
    });
    t.match(await (await fetch(`${node.rpcUrl}/metrics`)).text(), /^sealstone_shard_orders\{[^}]*shard="1"[^}]*\} 1$/m);

    const stopping = new AbortController();
    const settings = { busyShare: 0.8, busyMs: 1, calmShare: 0.4, calmMs: 1 };
    const planner = {
      settings,
      isDryRun: false,
      signal: stopping.signal,
      onMove: () => stopping.abort(),
      onError: (error) => t.error(error),
    };
    await t.rejects(runPlanner(venue, { ...planner, gasTarget: undefined }), /no gas target/);
    await runPlanner(venue, { ...planner, gasTarget: 1_000_000 });
    await until("the market is back on the hub", async () => (await venue.shards.status()).markets[0].shard === 0);

    const held = await maker.shards.balances();
    await node.stop();
    // Only a ledger on this thread lets the test reach its worker.
    addToJson(configPath, { threads: 0 });
    const built = [];
    const dying = await startLocal(t, configPath, { wrapMachine: (machine) => built[built.push(machine) - 1] });
    built[0].ledger.local.shardWorkers.open(1).post(new Uint8Array(0));
    t.match(await dying.ended, { reason: /shard worker 1 has died/ });
    await dying.stop();
    const again = await startLocal(t, configPath);
    t.same(await clientsOf(again)[1].shards.balances(), held, "SH23: the store has all that the worker held");
    await again.stop();
  },
);
