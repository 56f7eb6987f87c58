/** Owners and a keeper use the SDK and the commands against one real validator whose days last 10 ms. */

import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";
import t from "tap";
import { markets, openAccount, registerAsset, rent, transfer } from "../../../client/index.ts";
import { startTestnet } from "../../../scripts/entries/testnet.ts";
import { createNativeClient } from "../../../test/support/native_client.ts";
import { runSealstone } from "../../../test/support/run_sealstone.ts";
import { rent as api } from "../api.ts";
import { proofsText, readMemory, readProofs, writeProofs } from "../commands/files.ts";
import { FIRST_MEMORY, runRound } from "../commands/keeper/keeper.ts";

t.setTimeout(240_000);

const testnet = await startTestnet({
  validators: 1,
  markets: 1,
  makers: 0,
  takers: 0,
  module: "rent",
  parameters: { dayMs: 10, rentPerDay: 1 },
});
const directory = mkdtempSync(join(tmpdir(), "sealstone-rent-"));
t.teardown(async () => {
  await testnet.stop();
  rmSync(directory, { recursive: true });
});

const [url] = testnet.urls;
const [FUNDS, TOKEN, QUICK] = [1_000_000n, 77, { sealed: false, prove: false }];
const keeper = createNativeClient({ url, account: testnet.accounts[0] }).use(rent);
const [ann, bob, cat] = [1, 2, 3].map((byte) => createNativeClient({ url, account: new Uint8Array(32).fill(byte) }));
const { chainId, genesis } = await keeper.chain();
const { feeAsset, feePerTransaction, feePerOperation } = genesis.parameters;
const keys = [ann, bob, cat].flatMap(({ account }) => [feeAsset, TOKEN].map((asset) => ({ account, asset })));
const opening = keys.flatMap((key) => [openAccount(key), transfer({ to: key.account, asset: key.asset, amount: FUNDS })]);
const trader = createNativeClient({ url, account: testnet.accounts[1] }).use(markets);
await trader.markets.deposit({ amount: "5", asset: "USD", ...QUICK });
await keeper.send([registerAsset({ asset: TOKEN, decimals: 2 }), ...opening], QUICK);
while ((await keeper.rent.lease(keys[0])).daysLeft > 0) await setTimeout(100);

t.test("CS7: a keeper evicts down to its target, and a dry run nothing", async (t) => {
  const isOurs = ({ account }) => keys.some((key) => key.account === account);
  async function* lapsed() {
    for await (const page of keeper.rent.lapsed()) yield page.filter(isOurs);
  }
  const options = { rent: { ...keeper.rent, lapsed }, account: keeper.account, batchMin: 1, signal: new AbortController().signal };
  const { hot } = await keeper.rent.status();
  t.match(await runRound({ ...options, hotMax: hot - 2, isDryRun: true }, FIRST_MEMORY), {
    lapsed: 6,
    chosen: { length: 2 },
    transactions: 0,
  });
  t.match(await runRound({ ...options, hotMax: 0, batchMin: 7 }, FIRST_MEMORY), { chosen: { length: 0 }, transactions: 0 });
  t.match(await runRound({ ...options, hotMax: 0 }, FIRST_MEMORY), { transactions: 1, memory: { sample: { length: 6 } } });
  t.match(await keeper.rent.status(), { evicted: 6, revived: 0 });
  t.match(await keeper.balance({ account: ann.account, asset: TOKEN }), { isOpen: false, units: 0n, cold: { amount: "10000" } });
});

t.test("CS13: one honest node among f + 1 shows a leaf that another hides or changes", async (t) => {
  const lies = {
    hides: (output) => ({ ...output, leaves: [] }),
    changes: (output) => ({ ...output, leaves: output.leaves.map((leaf) => ({ ...leaf, amount: `${leaf.amount}0` })) }),
  };
  for (const [name, lie] of Object.entries(lies)) {
    async function lyingFetch(address, init) {
      const response = await fetch(String(address).replace(/\/node\d/, ""), init);
      if (!/node0.*queries\/cold/.test(String(address))) return response;
      const json = await response.json();
      return Response.json({ ...json, output: lie(json.output) });
    }
    const client = createNativeClient({ url: [0, 1, 2, 3].map((index) => `${url}/node${index}`), fetch: lyingFetch });
    const { amounts, nodes } = await client.cold({ account: ann.account });
    t.same([amounts.map(({ units }) => units), nodes], [[FUNDS, FUNDS], 2], name);
  }
});

t.test("CS5, CS14: cold owners make two ordinary payments at once, and lose only fees and rent", async (t) => {
  const before = (await keeper.rent.status()).today;
  await Promise.all([feeAsset, TOKEN].map((asset) => ann.pay({ to: keeper.account, open: true, amount: 5n, asset })));
  const days = (await keeper.rent.status()).today - before;
  const [fee, token] = await Promise.all([feeAsset, TOKEN].map((asset) => ann.balance({ asset })));
  t.same([token.units, token.cold, fee.cold], [FUNDS - 5n, undefined, undefined]);
  const lossMax = 6 * (feePerTransaction + 7 * feePerOperation) + 2 * (180 + days);
  t.ok(fee.units < FUNDS && fee.units >= FUNDS - 5n - BigInt(lossMax), `${fee.units} are left`);
  const stranger = createNativeClient({ url, account: new Uint8Array(32).fill(9) });
  await t.rejects(stranger.pay({ to: keeper.account, amount: 1n }), { reason: "unknownSender", advice: /cold storage.*another node/ });
});

t.test("CS6: saved proofs revive where the node has lost the leaves, also from a file that Windows has saved", async (t) => {
  const file = join(directory, "proofs.json");
  const { amounts } = await bob.cold();
  await writeProofs(
    file,
    proofsText(
      chainId,
      amounts.map(({ leaf }) => leaf),
    ),
  );
  await t.rejects(writeProofs(file, ""), /exists/);
  writeFileSync(file, Buffer.from(`\ufeff${readFileSync(file, "utf8").replaceAll("\n", "\r\n")}`, "utf16le"));
  const leaves = await readProofs(file);
  const losing = (address, init) =>
    /queries\/cold.*from=0/.test(String(address)) ? new Response("", { status: 500 }) : fetch(address, init);
  const client = createNativeClient({ url, account: new Uint8Array(32).fill(2), fetch: losing });
  await t.rejects(client.revive({ leaves: [{ ...leaves[0], amount: 1n }] }), { reason: "badInput" });
  t.equal((await client.revive({ leaves: [...leaves, ...leaves] })).length, 2);
  t.same(await client.revive({ leaves }), []);
  t.match(await keeper.revive({ account: cat.account, asset: TOKEN }), { length: 1, 0: { account: cat.account, units: FUNDS } });
  await t.rejects(keeper.rent.renew({ account: cat.account }), { reason: "accountNotOpen" });
  t.match(await (await fetch(`${url}/metrics`)).text(), /^sealstone_cold_accounts 1$/m);
});

const run = (...args) => runSealstone(...args, "--node", url, "--json");

t.test("CS1, CS7: the commands renew, keep and show", async (t) => {
  const memory = join(directory, "keeper.json");
  const before = await keeper.rent.status();
  const tried = await run("rent", "cold", "keep", "--dry-run");
  t.match([tried, await keeper.rent.status()], [{ code: 0, json: { transactions: 0 } }, { evicted: before.evicted }]);
  const kept = await run("rent", "cold", "keep", "--from", "0", "--once", "--memory", memory);
  t.ok(kept.json.chosen > 4 && kept.json.transactions > 0, kept.stdout + kept.stderr);
  t.ok((await readMemory(memory)).sample.length > 0);
  t.match((await run("rent", "cold", "show")).json, { evicted: before.evicted + kept.json.chosen });
  const shown = (await run("rent", "cold", "show", "2")).json;
  t.same([shown.lease, shown.cold.some(({ symbol }) => symbol === "USD")], [null, true]);
  t.ok((await run("spot", "cancel", "--from", "7")).json?.height > 0, "a cold owner's cancel is executed");
  t.match(await run("rent", "renew", "2", "--from", "0"), { code: 1, stderr: /accountNotOpen.*sealstone rent revive/ });
  const { today } = await keeper.rent.status();
  const renewed = await run("rent", "renew", "--from", "0", "--asset", "ETH");
  t.ok(renewed.json.lapseDay >= today + 180, renewed.stdout + renewed.stderr);
});

t.test("CS14: a payment to a cold account says what to do, and both ways work", async (t) => {
  const pay = (to, ...more) => run("pay", "1", "--from", "0", "--to", to, ...more);
  t.match(await pay("2"), { code: 1, stderr: /payeeNotFound.*sealstone rent revive ACCOUNT.*--open/s });
  t.match(await run("rent", "revive", "2", "--from", "0", "--asset", "USD"), { code: 0, json: { revived: { length: 1 } } });
  t.match([await pay("2"), await pay("3", "--open")], [{ code: 0 }, { code: 0 }]);
});

t.test("CS14: cold owners deposit into the markets and withdraw from them, and `debits` names what to revive", async (t) => {
  const [other, reopened, owner] = [4, 3, 6].map((index) => createNativeClient({ url, account: testnet.accounts[index] }).use(markets));
  const eth = { account: owner.account, asset: (await keeper.asset("ETH")).asset };
  t.same([await keeper.rent.lease({ account: trader.account }), await keeper.rent.lease(eth)], [undefined, undefined]);
  await Promise.all([
    t.resolves(trader.markets.withdraw({ amount: "5", asset: "USD", ...QUICK })),
    t.resolves(other.markets.deposit({ amount: "1", asset: "ETH", ...QUICK })),
    t.resolves(reopened.markets.deposit({ amount: "2", asset: "USD", ...QUICK })),
    t.resolves(owner.send([{ api, name: "renew", input: eth }], { ...QUICK, debits: [eth.asset] })),
    t.rejects(bob.use(markets).markets.deposit({ amount: "1", asset: "ETH" }), { reason: "fundsTooLow" }),
  ]);
});

t.test("CS14: payments at once do not each look for cold money in another asset, or each renew", async (t) => {
  let searches = 0;
  function counting(address, init) {
    if (/queries\/cold/.test(String(address))) searches++;
    return fetch(address, init);
  }
  const account = testnet.accounts[5];
  await keeper.revive({ account: account.id, asset: feeAsset });
  await keeper.pay({ to: account.id, open: true, amount: 8n, asset: TOKEN, ...QUICK });
  while ((await keeper.rent.lease({ account: account.id })).daysLeft > 0) await setTimeout(100);
  const client = createNativeClient({ url, account, fetch: counting });
  await Promise.all(Array.from({ length: 8 }, () => client.pay({ to: keeper.account, amount: 1n, asset: TOKEN, prove: false })));
  t.ok(searches < 8, `${searches} searches`);
  const { used } = (await keeper.read((rpc) => rpc.account({ account: account.id, asset: feeAsset }, { nonces: 0 }))).nonces;
  t.ok(used.length < 16, `${used.length} transactions`);
});
