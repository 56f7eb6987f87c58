/** A rollup from outside, on one real validator: the SDK, the commands, the package's services, and the page in a browser. */

import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import t from "tap";
import { createClient, rollup } from "../../../../client/index.ts";
import { closeAccount, openAccount } from "../../../../client/operations.ts";
import { testnetAccount, testnetSeed } from "../../../../client/testnet.ts";
import { createBlstBackend } from "../../../../crypto/bls_blst.ts";
import { openBrowser } from "../../../../scripts/bench/chromium.ts";
import { openPage } from "../../../../scripts/docs/open_page.ts";
import { exitRollup, startSequencer, startVerifier } from "../../../../scripts/entries/rollups.ts";
import { startTestnet } from "../../../../scripts/entries/testnet.ts";
import { checkLayout } from "../../../../test/client/dashboard/layout.ts";
import { runSealstone } from "../../../../test/support/run_sealstone.ts";
import { DESK, WAIT_MS_MAX, watchErrors } from "../../../../test/testnet/dashboard_journeys.ts";
import { executable, hasNoBrowser } from "../../../../test/testnet/example_page.ts";
import { exampleCode } from "../../programs/examples/index.ts";
import { testnet as part } from "../sim/testnet/index.ts";

t.setTimeout(360_000);

t.test("a rollup on a validator", { skip: "Deno" in globalThis && "real processes are tested from Node" }, async (t) => {
  const testnet = await startTestnet({ validators: 1, module: "rollups" });
  const [[url], root, bls] = [testnet.urls, mkdtempSync(join(tmpdir(), "rollups-")), createBlstBackend()];
  const services = [];
  t.teardown(async () => {
    await Promise.allSettled(services.map((service) => service.stop()));
    await testnet.stop();
    rmSync(root, { recursive: true });
  });

  const QUICK = { sealed: false, prove: false };
  const clientOf = (index, more) => createClient({ url, bls, account: testnetAccount(index), ...more }).use(rollup);
  const replicaOf = (index, name) => ({ url, rollup: 1, seed: testnetSeed(index), directory: join(root, name) });
  const run = (line) => runSealstone("rollup", ...line.split(" "), "--node", url, "--json");
  const [operator, ann] = [clientOf(0), clientOf(1)];
  const shares = (dollars) => `${dollars}000000000000`;

  await operator.rollup.create({ code: exampleCode("vault"), args: { asset: "USD" }, periodMs: 1_000, forceMs: 2_000 }, QUICK);
  const final = Promise.withResolvers();
  const sequencer = await startSequencer({
    ...replicaOf(0, "sequencer"),
    batchMs: 0,
    onEvent: ({ steps }) => steps >= 6 && final.resolve(),
  });
  services.push(sequencer);
  const vault = ann.rollup.connect(1, { sequencer: sequencer.url });

  await t.test("OR28: a call follows its deposit, has a signed receipt, and a failure or a forgery is an error", async (t) => {
    await vault.deposit("10 USD", QUICK);
    t.match(await vault.call("withdraw", { shares: shares(1) }), { nonce: 0, result: { paid: "1 USD" } });
    await t.rejects(vault.call("withdraw", { shares: shares(99) }), {
      type: "executed",
      reason: "callFailed",
      message: /all that you have/,
    });
    await t.rejects(vault.call("withdraw", { shares: shares(2) }, { nonce: 0 }), { reason: "nonceUsed" });
    await t.rejects(vault.call("steal"), { reason: "badInput", message: /It has init, deposit/ });
    const forging = async (address, init) => {
      const response = await fetch(address, init);
      return address.includes("/calls") ? new Response((await response.text()).replace(/"index":\d+/, '"index":77')) : response;
    };
    const misled = clientOf(1, { fetch: forging }).rollup.connect(1, { sequencer: sequencer.url });
    await t.rejects(misled.call("totals"), { type: "unfinished", reason: "wrongReceipt", message: /with the nonce 2/ });
    const scaling = async (address, init) => {
      const response = await fetch(address, init);
      return address.includes("methods")
        ? new Response((await response.text()).replace("(shares: u128) -> (paid", "(shares: decimal6) -> (paid"))
        : response;
    };
    await t.rejects(clientOf(1, { fetch: scaling }).rollup.connect(1).send("withdraw", { shares: "1" }), { reason: "badInput" });
    await t.rejects(operator.rollup.create({ code: exampleCode("vault"), bond: "0.5" }), {
      reason: "badInput",
      message: /at least 100 USD/,
    });
    await t.rejects(ann.rollup.connect(2, { sequencer: sequencer.url }).view("totals"), /no rollup 2/);
  });

  await t.test("OR21, OR24: the commands call, view and collect, and a folder or a key is used by its owner only", async (t) => {
    const at = `--sequencer ${sequencer.url}`;
    t.match(await run(`call 1 move to=2 shares=${shares(3)} --from 1 ${at}`), { code: 0, json: { nonce: 3 } });
    t.match((await run(`view 1 sharesOf owner=2 ${at}`)).json, { result: { worth: "3 USD" } });
    t.match(await run("call 1 totals --from 1"), { code: 1 });
    await t.rejects(startVerifier(replicaOf(3, "sequencer")), /another process uses/);
    await t.rejects(startSequencer(replicaOf(3, "stranger")), /the sequencer of rollup 1 is/);
    await final.promise;
    t.match((await run(`collect 1 --from 1 ${at}`)).json, { paid: [{ amount: "1 USD" }], pending: [] });
    t.same(await vault.collect(), { paid: [], pending: [], failed: [] });
    t.match((await run("show 1")).json, { escrow: ["9 USD"], steps: 6, finalSteps: 6, bond: "100 USD" });
  });

  await t.test("OR22, OR27: without the sequencer, a user exits from an exported checkpoint", async (t) => {
    const importFile = join(root, "checkpoint");
    t.match(await run(`export 1 ${importFile} --data ${join(root, "sequencer")}`), { code: 0 });
    await sequencer.stop();
    const pruned = (address, init) => (address.includes("/rollups/batches") ? Promise.reject(new Error("pruned")) : fetch(address, init));
    const exiting = exitRollup({ ...replicaOf(2, "exit"), importFile, fetch: pruned, method: "withdraw", args: { shares: shares(3) } });
    t.same(await exiting, { paid: ["3 USD"], failure: undefined });
  });

  await t.test("OR29: the flags of a testnet's rollup need each other", async (t) => {
    const plan = (values) => part.plan(values, { application: "ledger" });
    t.equal(plan({}), undefined);
    t.match(plan({ rollup: "5", "kill-sequencer": true }), { activates: true, settings: { calls: 5, killsSequencer: true } });
    t.throws(() => plan({ "false-claims": true }), /need --rollup N/);
    t.throws(() => plan({ rollup: "5", "false-steps": "9" }), /needs --false-claims/);
  });

  await t.test("the page shows the rollup and its escrow", { skip: hasNoBrowser }, async (t) => {
    await using browser = await openBrowser(executable ?? "");
    browser.setDefaultTimeout(WAIT_MS_MAX);
    const errors = watchErrors(browser);
    const page = await browser.newPage();
    await page.setViewportSize(DESK);
    await page.goto(await testnet.openDashboard());
    await openPage(page, "Rollups");
    await page.getByRole("rowheader", { name: /^6(\.0+)? USD/ }).waitFor();
    await checkLayout(t, page);
    t.same(errors, []);
  });

  await t.test("OR28: collect goes on behind entries that cannot be paid, pays one fee for them, and none for a false proof", async (t) => {
    await operator.rollup.create({ code: exampleCode("vault"), args: { asset: "USD" }, periodMs: 1_000, forceMs: 2_000 }, QUICK);
    const [bob, final] = [clientOf(3), Promise.withResolvers()];
    const onEvent = ({ steps }) => steps >= 5 && final.resolve();
    const second = await startSequencer({ ...replicaOf(0, "second"), rollup: 2, batchMs: 0, onEvent });
    services.push(second);
    const [own, { asset }] = [bob.rollup.connect(2, { sequencer: second.url }), await bob.asset("ETH")];
    // The vault refuses both, so they are refunded through the outbox.
    for (const amount of ["0.1 ETH", "0.2 ETH", "1 USD"]) await own.deposit(amount, QUICK);
    await own.call("withdraw", { shares: shares(1) });
    await bob.send([closeAccount({ asset, to: ann.account })], QUICK);
    await final.promise;
    let sent = 0;
    const counted = { ...QUICK, onSigned: () => sent++ };
    const shifting = async (address, init) => {
      const response = await fetch(address, init);
      if (!address.startsWith(second.url)) return response;
      return new Response((await response.text()).replace(/"entry":(\d)/g, '"entry":1$1'));
    };
    const misled = await clientOf(3, { fetch: shifting }).rollup.connect(2, { sequencer: second.url }).collect(counted);
    t.same([misled.pending.length, sent], [3, 0]);
    const { paid, failed } = await own.collect(counted);
    t.same([paid, sent], [[{ entry: 2, amount: "1 USD" }], 2]);
    t.match(
      failed,
      ["0.1 ETH", "0.2 ETH"].map((amount) => ({ amount, reason: "payeeNotFound" })),
    );
    await bob.send([openAccount({ account: bob.account, asset })], QUICK);
    t.same(
      (await own.collect(QUICK)).paid.map(({ amount }) => amount),
      ["0.1 ETH", "0.2 ETH"],
    );
  });
});
