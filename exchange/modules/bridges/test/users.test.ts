/** Users, a venue and relayers use the SDK and the commands against two clusters of one real validator each. */

import { setTimeout } from "node:timers/promises";
import t from "tap";
import { bridges, createClient, lending, markets, startRelayer, transfer } from "../../../../client/index.ts";
import { createBlstBackend } from "../../../../crypto/bls_blst.ts";
import { startTestnet } from "../../../../scripts/entries/testnet.ts";
import { runSealstone } from "../../../../test/support/run_sealstone.ts";
import { NO_THAW } from "../api.ts";

t.setTimeout(120_000);

const parameters = { packetFee: 1, gasFee: 1, holdMs: 1_000, ...NO_THAW };
const testnet = await startTestnet({ clusters: 2, validators: 1, lenders: 1, module: "bridges", parameters });
const bls = createBlstBackend();
const urls = testnet.clusters.map(({ urls }) => urls[0]);
const clientsOf = (index, more) => urls.map((url) => createClient({ url, bls, account: testnet.accounts[index], ...more }).use(bridges));
const [venues, [ann, annThere], [bob, bobThere]] = [0, 1, 2].map((index) => clientsOf(index));
const [NAME, QUICK] = ["test", { sealed: false, prove: false }];
const events = [];
const relayers = [];
const relay = (index, options) =>
  relayers.push(startRelayer({ ends: clientsOf(index), bridge: NAME, onEvent: (event) => events.push(event), ...options }));
const stopRelayers = () => Promise.all(relayers.splice(0).map((relayer) => relayer.stop()));
t.teardown(async () => {
  await stopRelayers();
  await testnet.stop();
});

async function until(isMet) {
  for (const endMs = Date.now() + 20_000; !(await isMet()); await setTimeout(50))
    if (Date.now() > endMs) throw new Error(`still not ${isMet}: ${JSON.stringify(events.slice(-5))}`);
}

relay(8);
const chainIds = await Promise.all(venues.map(async (venue) => (await venue.chain()).chainId));
await Promise.all(
  venues.map((venue, end) => venue.bridges.open({ name: NAME, peer: venues[1 - end], peerChain: chainIds[1 - end] }, QUICK)),
);
const terms = { bridge: NAME, asset: "USD", limit: "100", minimum: "0.5" };
await venues[0].bridges.route(terms, QUICK);
const { asset: voucher } = await venues[1].bridges.route({ ...terms, home: venues[0], symbol: "TUSD" }, QUICK);
await until(() => events.filter(({ state }) => state === "open").length === 2);
const bridge = ann.bridges.connect(NAME, annThere);
const vouchersOf = async ({ account }) => (await bobThere.read((rpc) => rpc.account({ account, asset: voucher }, { nonces: 0 }))).available;
const usd = await ann.asset("USD");
const units = (whole) => BigInt(whole) * 10n ** BigInt(usd.decimals);

t.test("BR10, BR48: with two racing relayers, each payment arrives once, and vouchers go back to the source chain", async (t) => {
  relay(9);
  t.match(await bridge.send({ amount: "10 USD", open: true, to: bob.account }), { packet: 0, result: "delivered", isDelivered: true });
  const sent = await Promise.all(Array.from({ length: 12 }, () => bridge.send({ amount: "1 USD", to: bob.account })));
  t.equal(new Set(sent.filter(({ isDelivered }) => isDelivered).map(({ packet }) => packet)).size, 12);
  t.match(await bobThere.bridges.connect(NAME, bob).send({ amount: "2 TUSD", to: ann.account }), { result: "delivered" });
  t.equal(await vouchersOf(bob), units(20));
  t.same(
    events.filter(({ type }) => type === "error" || type === "fork"),
    [],
  );
});

t.test("BR48: a failure resolves with its refund, and a call runs as the remote account", async (t) => {
  const pay = (whole) => [transfer({ to: bob.account, asset: voucher, amount: units(whole) })];
  t.match(await bridge.call({ amount: "3 USD", operations: pay(3) }), { result: "delivered" });
  const results = await Promise.all([
    bridge.call({ amount: "3 USD", operations: pay(4) }),
    bridge.send({ amount: "1 USD", to: "ab".repeat(32), open: false }),
    bridge.send({ amount: "1 USD", to: bob.account, validMs: 1 }),
  ]);
  t.same(
    results.map(({ result, isDelivered }) => isDelivered || result),
    ["operationFailed", "noAccount", "expired"],
  );
  t.match((await ann.bridges.show(NAME)).routes, [{ held: "23 USD", leaving: "0 USD" }]);
});

t.test("BR10, BR49: a packet waits for a relayer, and one above the limit is paid as a claim", async (t) => {
  await stopRelayers();
  const error = await bridge.send({ amount: "500 USD", to: bob.account, waitMs: 300 }).catch((thrown) => thrown);
  t.match(error, { type: "unfinished", reason: "packetPending" });
  relay(8, { delayMs: 50 });
  t.match(await bridge.result(error.receipt), { result: "claim", isDelivered: true });
  await until(() => events.some(({ type }) => type === "claimed"));
  t.equal(await vouchersOf(bob), units(523));
});

t.test("BR47: nothing is sent over a bridge with a false checkpoint, or that cannot deliver", async (t) => {
  const refused = (sending, reason) => t.rejects(sending, { type: "notSent", reason }, reason);
  const { chainId: peerChain } = await ann.chain();
  const forged = { peerChain, checkpointEpoch: 0, checkpointSetHash: "ab".repeat(32), checkpointMs: Date.now() };
  await venues[1].bridges.module.open({ bridge: "forged", ...forged }, QUICK);
  await venues[0].bridges.open({ name: "forged", peer: venues[1], peerChain: chainIds[1] }, QUICK);
  const payment = { amount: "1 USD", to: bob.account };
  await refused(ann.bridges.connect("forged", annThere).send(payment), "falseCheckpoint");
  await refused(ann.bridges.connect(NAME, bob).send(payment), "otherPeer");
  await refused(bridge.send({ ...payment, amount: "0.49 USD" }), "belowMinimum");
  await refused(bridge.send({ ...payment, to: "cd".repeat(32) }), "payeeNotFound");
  await refused(ann.bridges.connect(NAME, createClient({ url: urls[1], bls })).send({ ...payment, to: "cd".repeat(32) }), "payeeNotFound");
});

t.test("BR46: `bridge open --peer-chain` opens no bridge to another chain", async (t) => {
  const run = (line) => runSealstone("bridge", ...line.split(" "), "--node", urls[0], "--json");
  t.match(await run(`open pinned --from 0 --peer ${urls[1]} --peer-chain ${"11".repeat(32)}`), { code: 1, stderr: /otherChain/ });
  t.match(await run(`open pinned --from 0 --peer ${urls[1]}`), { code: 1, stderr: /add --peer-chain ID/ });
  t.notMatch(JSON.stringify((await run("show")).json), /pinned/);
});

t.test("BR48: a node that shows another packet's ticket gets no result believed", async (t) => {
  const earlier = await bridge.send({ amount: "1 USD", to: bob.account, validMs: 1 });
  const lying = (url, init) => fetch(String(url).replace(/transaction=\w+/, `transaction=${earlier.hash}`), init);
  const sending = clientsOf(1, { fetch: lying })[0].bridges.connect(NAME, annThere).send({ amount: "1 USD", to: bob.account });
  await t.rejects(sending, { reason: "packetPending" });
});

t.test("BR11, BR12: a pledge and its release go through either end's client", async (t) => {
  const bitcoin = { bridge: NAME, asset: "BTC", limit: "10" };
  const venue = venues[1].use(markets).use(lending);
  await Promise.all([venues[0].bridges.route(bitcoin, QUICK), venue.bridges.route({ ...bitcoin, home: venues[0], symbol: "TBTC" }, QUICK)]);
  await venue.markets.open({ symbol: "TBTC/USD", tick: "1", lot: "0.001", ...QUICK });
  await venue.lending.setCollateral({ market: "TBTC/USD", feed: "BTC/USD", haircut: "20%", cap: "500000", ...QUICK });
  // A new listing has no price until the next pass over the indexes, and takes no collateral before.
  await until(async () => (await venue.lending.collateral()).every(({ isLive }) => isLive));
  await t.rejects(bridge.pledge({ amount: "0.0005 BTC" }), { type: "notSent", reason: "badInput" });
  t.match(await bridge.pledge({ amount: "0.5 BTC" }), { result: "delivered" });
  t.match(await bridge.release({ amount: "0.2 BTC" }), { result: "delivered" });
  const run = (line) => runSealstone(...line.split(" "), "--from", "1", "--node", urls[1], "--peer", urls[0], "--json");
  t.match(await run(`bridge release 0.1 TBTC --bridge ${NAME}`), { code: 0, json: { result: "delivered" } });
  t.match(
    (await ann.bridges.show(NAME)).routes.find(({ symbol }) => symbol === "BTC"),
    { held: "0.2 BTC" },
  );
  await t.rejects(bridge.release({ amount: "0.3 BTC" }), { type: "executed" });
});

t.test("BR46: the commands pay and show, the metrics count, and a frozen end takes nothing", async (t) => {
  const run = (line) => runSealstone(...line.split(" "), "--node", urls[0], "--json");
  const paid = await run(`pay 2 USD --bridge ${NAME} --from 1 --to 3 --open --peer ${urls[1]}`);
  t.match(paid, { code: 0, json: { result: "delivered" } });
  t.equal(await vouchersOf({ account: testnet.accounts[3].id }), units(2));
  t.match((await run(`bridge show ${NAME}`)).json, { state: "open", routes: [{ symbol: "USD", limit: "100 USD" }] });
  t.match(await (await fetch(`${urls[1]}/metrics`)).text(), /bridge_state\{bridge="test",state="open"\} 1/);
  await venues[1].bridges.freeze(NAME, QUICK);
  await t.rejects(bridge.send({ amount: "1 USD", to: bob.account }), { reason: "bridgeFrozen" });
});

t.test("BR7: a lower limit without a refill time does not speed up the refill, which a guardian may not do", async (t) => {
  const { module } = venues[1].bridges;
  const routeOf = async () => (await module.routes.prove({ bridge: NAME, asset: voucher }, { linearizable: true })).value;
  await venues[1].bridges.limit({ bridge: NAME, asset: "TUSD", limit: "100", refillMs: 10 * 86_400_000 }, QUICK);
  const { ratePerSecond } = await routeOf();
  await runSealstone("bridge", "limit", NAME, "TUSD", "--limit", "50", "--from", "0", "--node", urls[1]);
  t.hasStrict(await routeOf(), { size: units(50), ratePerSecond, raiseMs: 0 });
});
