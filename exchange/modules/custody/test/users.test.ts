/** Witnesses and a customer use the SDK against one real validator, whose network comes from a venue file and has no money. The EVM side
 *  is the model of the contract. */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import t from "tap";
import { custody } from "../../../../client/index.ts";
import { MODULES } from "../../../../modules/index.ts";
import { openBrowser } from "../../../../scripts/bench/chromium.ts";
import { openPage } from "../../../../scripts/docs/open_page.ts";
import { createFolder } from "../../../../test/applications/folder.ts";
import { checkLayout } from "../../../../test/client/dashboard/layout.ts";
import { addToJson, jsonOf, startLocal, until } from "../../../../test/support/local_nodes.ts";
import { createNativeClient } from "../../../../test/support/native_client.ts";
import { DESK, WAIT_MS_MAX, watchErrors } from "../../../../test/testnet/dashboard_journeys.ts";
import { executable, hasNoBrowser } from "../../../../test/testnet/example_page.ts";
import { initNetwork } from "../../../test/cli/init_network.ts";
import { ContractModel, signatureOf } from "../sim/contract.ts";

t.setTimeout(240_000);

const DEPLOYMENT = { evmChainId: 1, contract: `0x${"c".repeat(40)}` };
const ADDRESSES = ["1", "2", "3", "4"].map((digit) => `0x${digit.repeat(40)}`);
const WALLET = "0x5aAeb6053F3E94C9b9A09f33669435E7Ef1BeAed";

const venue = createFolder(t).write(
  "venue.yaml",
  `validators: 1\nchain: { heartbeat: 200ms }\ncustody: { evmChainId: 1, contract: ${DEPLOYMENT.contract}, witnesses: [${ADDRESSES}], dailyLimit: 500 }
fees:\nmodules: { rent: {} }`,
);
const { directory, chainId } = await initNetwork(join(venue, "..", "net"), { venue });
const own = (file) => join(directory, "127.0.0.1", "v0", file);
addToJson(own("config.json"), { listen: ["/ip4/127.0.0.1/tcp/0"], announce: [], rpc: { port: 0, dashboard: true } });
const node = await startLocal(t, own("config.json"), { modules: MODULES, passphrase: readFileSync(own("passphrase"), "utf8").trim() });
await until("a block is final", async () => (await jsonOf(node, "status")).executedHeight > 0);

const url = node.rpcUrl;
const clientOf = (account) => createNativeClient({ url, chainId, account, deadlineMs: 120_000 }).use(custody);
const witnesses = [1, 2, 3, 4].map((number) => clientOf(readFileSync(join(directory, `witness-${number}`, "account.seed"), "utf8").trim()));
const [ann, bob] = [1, 2].map((byte) => clientOf(new Uint8Array(32).fill(byte)));
const contract = new ContractModel(DEPLOYMENT, ADDRESSES);
const reportFrom = (count) => ({ count, logHash: contract.hashes[count], entries: contract.log.slice(count) });

/** All four at once, so one of them is too late. */
async function reportAll() {
  const { count } = await ann.custody.status();
  const outcomes = await Promise.all(witnesses.map((witness) => witness.custody.report(reportFrom(count))));
  const { height } = await ann.custody.status();
  return { outcomes, later: { minHeight: height } };
}

t.test("CU4, CU5: witnesses without accounts credit a stranger", async (t) => {
  t.match(await ann.custody.terms(), { ...DEPLOYMENT, symbol: "USD", quorum: 3, withdrawalFee: { text: "1 USD" } });
  contract.deposit(ann.account, 100_000_000n);
  contract.deposit(bob.account, 7n);
  const { outcomes, later } = await reportAll();
  t.ok(outcomes.filter((outcome) => outcome === "sent").length >= 3, outcomes.join());
  t.equal(await witnesses[3].custody.report(reportFrom(0)), "known");
  t.match(await ann.custody.deposits(later), { deposits: [{ entry: 1, stage: "credited", amount: { text: "100 USD" } }] });
  t.match(await bob.custody.deposits(later), { deposits: [{ entry: 2, stage: "waiting" }], waiting: { units: 7n } });
  t.match(await ann.custody.proveLog(later), { value: { count: 2, logHash: contract.hashes[2] } });
  t.equal(await ann.custody.logHashAt(1), contract.hashes[1]);
  await t.rejects(ann.custody.retry({ account: bob.account }), { reason: "stillWaiting" });
  await ann.pay({ to: bob.account, amount: "1", open: true });
  const { height } = await ann.custody.retry({ account: bob.account });
  t.match(await bob.custody.deposits({ minHeight: height }), { deposits: [{ stage: "credited" }], waiting: { units: 0n } });
});

t.test("CU3, CU5: a report that the module would refuse or charge is not sent unasked", async (t) => {
  const [{ custody: witness }] = witnesses;
  const lie = (amount) => ({ count: 2, logHash: contract.hashes[2], entries: [{ kind: "deposit", subject: `0x${ann.account}`, amount }] });
  await t.rejects(ann.custody.report(lie(1n)), { reason: "notWitness" });
  await t.rejects(witness.report({ ...lie(1n), logHash: contract.hashes[1] }), { reason: "logMismatch" });
  await t.rejects(witness.report(lie(-1n)), { reason: "badInput" });
  t.same([await witness.report(lie(1n)), await witness.report(lie(2n), { mayPay: false })], ["sent", "differs"]);
  await ann.pay({ to: witnesses[0].account, amount: "1", open: true });
  t.equal(await witness.report(lie(2n)), "changed");
});

t.test("CU6, CU7: a withdrawal goes through its stages, and the dashboard shows the books", async (t) => {
  for (const [request, message] of [
    [{ to: WALLET.replace("aA", "AA"), amount: "1" }, /wrong checksum/],
    [{ to: DEPLOYMENT.contract, amount: "1" }, /custody contract/],
    [{ to: WALLET, amount: "501" }, /at most 500 USD/],
    [{ to: WALLET, amount: "1 ETH" }, /pays out USD/],
    [{ to: WALLET, amount: "0" }, /more than 0/],
  ])
    await t.rejects(ann.custody.withdraw(request), message);
  const { id, height } = await ann.custody.withdraw({ to: WALLET, amount: "12.5 usd" });
  const stageOf = async (options) => (await ann.custody.withdrawals(options)).withdrawals[0].stage;
  t.equal(await stageOf(), "signing");
  for (const [at, witness] of witnesses.slice(0, 3).entries()) {
    const [{ round }] = await Array.fromAsync(witness.custody.open({ unsignedBy: witness.account, minHeight: height }));
    const signature = signatureOf(ADDRESSES[at], (await witness.custody.proveWithdrawal(id, { minHeight: height })).value);
    t.same([await witness.custody.sign({ id, round, signature }), await witness.custody.sign({ id, round, signature })], ["sent", "known"]);
  }
  t.equal(await stageOf(), "signed");
  t.match(await (await fetch(`${url}/metrics`)).text(), /custody_unpaid\S* 12.5\n/);

  await t.test("the dashboard", { skip: hasNoBrowser }, async (t) => {
    await using browser = await openBrowser(executable ?? "");
    browser.setDefaultTimeout(WAIT_MS_MAX);
    const errors = watchErrors(browser);
    const page = await browser.newPage();
    await page.setViewportSize(DESK);
    await page.goto(url);
    await openPage(page, "Custody");
    await page.locator("tbody tr", { hasText: /12\.5\d* USD.*3 of 4/ }).waitFor();
    await checkLayout(t, page);
    t.same(errors, []);
  });

  const record = await ann.custody.withdrawal(`0x${id}`);
  const signatures = record.signatures.map(({ signature }) => Buffer.from(signature.slice(2), "hex"));
  t.same([contract.request(record, signatures), contract.pay(id)], ["ok", "ok"]);
  const { later } = await reportAll();
  t.equal(await stageOf(later), "paid");
  t.equal((await ann.custody.proveWithdrawal(id, later)).value, undefined);
  t.match(await ann.custody.status(), { liabilities: { units: contract.balance }, alarms: 0 });
});
