/** A customer's bad days in Chromium: a stolen session, cold storage, a lost wallet, a voided withdrawal and a dead chain. One validator
 *  runs in the test's process, the contract on anvil, and the test acts as the witness. The tests run in order. */

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import t from "tap";
import { closeAccount } from "../../../../client/index.ts";
import { checkLayout } from "../../../../test/client/dashboard/layout.ts";
import { until } from "../../../../test/support/local_nodes.ts";
import { runSealstone } from "../../../../test/support/run_sealstone.ts";
import { hasNoBrowser } from "../../../../test/testnet/example_page.ts";
import { formatWindDown, windDownOf } from "../../../modules/custody/client/claims.ts";
import { ownerCalls } from "../../../modules/custody/commands/evm/calls.ts";
import { deploy, EXIT_DELAY_MS, keyOf, skip as lacksPeer, openAnvil, USD } from "../../../modules/custody/test/evm_fixture.ts";
import { createWallet, leakedOf, openCustomer, serveSite, storageOf, WALLET } from "./site_browser.ts";
import { startSiteChain } from "./site_chain.ts";
import * as steps from "./site_steps.ts";

t.setTimeout(1_200_000);

const { button, mainAccount, underWay } = steps;
const EXIT = `0x${"4".repeat(40)}`;

t.test("a customer's bad days", { skip: lacksPeer || hasNoBrowser }, async (t) => {
  const anvil = await openAnvil(t);
  const side = await deploy(anvil, { witnessCount: 1 });
  const chain = await startSiteChain(t, { deployment: side.deployment, more: "modules: { rent: { day: 10ms } }" });
  const { url, directory } = await serveSite(t, ["--node", chain.url]);
  const wallet = createWallet({ evmUrl: anvil.url, ...anvil.wallets[0], isStrict: true });
  await using customer = await openCustomer(wallet);
  const { page } = customer;
  const { custody: witness } = chain.witness;
  const keeper = chain.clientOf(keyOf(9));
  const exitAddress = page.getByRole("region", { name: "Exit address" });
  const sessions = page.getByRole("list", { name: "Sessions" });
  const openAccount = () => button(page, /^Account /).click();
  const agents = () => keeper.markets.agents({ owner: account });
  const untilEnabled = () => until("trading is enabled", async () => JSON.parse(await storageOf(page)).records[0]?.tillMs > 0);
  async function report() {
    await side.finalize();
    const { count, logHash } = await witness.status();
    await witness.report({ count, logHash, entries: (await side.reader.entries({ after: count, max: 32, at: "latest" })).entries });
  }

  wallet.isOnChain = true;
  await page.goto(`${url}/#/transfers`);
  const account = await steps.logIn(page);
  const firstKey = await steps.saveRecoveryKey(page);
  await side.deposit(keeper.account, 100n * USD);
  await steps.deposit(page, "1000");
  await until("it is mined", async () => (await side.reader.summary()).count === 2);
  await report();

  await t.test("LG1, LG11: a wallet that signs only on chain 1 enables trading after its deposit, and is the exit address", async (t) => {
    await exitAddress.getByText("You have none yet").waitFor();
    await checkLayout(t, page);
    await openAccount();
    await button(page, "Enable trading").click();
    await sessions.getByText("This browser").waitFor();
    await checkLayout(t, page);
    await page.keyboard.press("Escape");
    await exitAddress.getByText(side.customer).waitFor();
  });

  await t.test("CU18: `custody deposit` sets the exit address of its own account, and replaces none", async (t) => {
    const [seed, key] = ["own.seed", "wallet.key"].map((name) => join(chain.directory, name));
    writeFileSync(seed, keyOf(9));
    writeFileSync(key, anvil.wallets[0].privateKey, { mode: 0o600 });
    const options = ["--seed-file", seed, "--evm-key-file", key, "--evm-url", anvil.url, "--node", chain.url, "--json"];
    t.match(await runSealstone("custody", "deposit", "10", ...options), { code: 0, json: { exitAddress: side.customer } });
    await keeper.custody.setExit(EXIT);
    t.match(await runSealstone("custody", "deposit", "10", ...options), { code: 0, json: { exitAddress: EXIT } });
  });

  await t.test("LG5: a logout notices an agent whose account a thief has closed, and the owner ends it", async (t) => {
    const [{ key: id }] = await agents();
    const sign = async (message) => Uint8Array.from(await page.evaluate(signAsAgent, [...message]));
    await chain.clientOf({ id, sign }).send([closeAccount({ asset: 1, to: keeper.account })], { sealed: false });
    await openAccount();
    await button(page, "Log out").click();
    await sessions.getByText("Other browser or bot").waitFor();
    await checkLayout(t, page);
    await button(page, "End all sessions").click();
    await sessions.waitFor({ state: "detached" });
    t.same(await agents(), []);
  });

  await t.test("LG10: a cold account shows its money and withdraws, though not to the token", async (t) => {
    await steps.logIn(page);
    await untilEnabled();
    await until("it is evicted", () => keeper.rent.evict([{ account, asset: 1 }]).then(Boolean, () => false));
    await until("that is proven", async () => !(await keeper.balance({ account })).isOpen);
    wallet.isOnChain = true;
    await page.reload();
    await page
      .getByRole("region", { name: "Cold storage" })
      .getByText(/99\d\.\d+ USD/)
      .waitFor();
    await mainAccount(page)
      .getByText(/^99\d\.\d+ USD$/)
      .waitFor();
    await page.getByText("shown once it is on").waitFor({ state: "detached" });
    await t.rejects(steps.withdraw(page, { amount: "100", to: side.token }), /address of the token/);
    await checkLayout(t, page);
    await page.reload();
    await steps.withdraw(page, { amount: "100", to: EXIT });
  });

  await t.test("CU16: a cancelled withdrawal shows as voided, and then as refunded", async (t) => {
    await button(page, "Cancel this withdrawal").click();
    await underWay(page).getByText("It is being cancelled").waitFor();
    await witness.stop();
    const operator = await customer.browser.newPage();
    await operator.goto(`${chain.url}/#/custody`);
    for (const text of ["Credits are stopped by a witness", "cancelled, 0 signed"]) await operator.getByText(text).waitFor();
    await checkLayout(t, operator);
    await operator.close();
    wallet.isOnChain = true;
    t.equal(await side.void((await witness.withdrawals({ account })).withdrawals[0].id), "ok");
    for (const text of ["The contract has voided it", "Deposits are not credited at present"]) await page.getByText(text).waitFor();
    await checkLayout(t, page);
    await keeper.pay({ to: chain.witness.account, amount: "1", open: true });
    await witness.resume();
    await report();
    await page.getByRole("table", { name: "Latest transfers" }).getByText("Refunded").waitFor();
    await mainAccount(page)
      .getByText(/^99\d\.\d+ USD$/)
      .waitFor();
  });

  await t.test("LG8, LG9: the recovery key logs in and moves the account, and then only the new key works", async (t) => {
    await steps.logOut(page);
    await steps.chooseLogin(page, "Use my recovery key");
    await steps.enterKey(page, "ab".repeat(32));
    await page.getByText("No node shows an account of this key").waitFor();
    await steps.chooseLogin(page, "Use my recovery key");
    await checkLayout(t, page);
    const buffer = Buffer.from(`\ufeff${firstKey}\r\n`, "utf16le");
    await page.getByLabel("Or its file").setInputFiles({ name: "key.seed", mimeType: "text/plain", buffer });
    await untilEnabled();
    const before = (await agents()).map(({ key }) => key);
    const nextKey = await steps.beginMove(page, "A recovery key alone");
    await steps.enterKey(page, firstKey);
    await page.getByText(/Your account has its new key.*Set a new exit address/).waitFor();
    await checkLayout(t, page);
    await page.keyboard.press("Escape");
    await untilEnabled();
    t.same(
      (await agents()).map(({ key }) => before.includes(key)),
      [false],
    );
    await steps.logOut(page);
    await steps.chooseLogin(page);
    await page.getByText("has moved to a new key").waitFor();
    await steps.chooseLogin(page, "Use my recovery key");
    await steps.enterKey(page, nextKey);
    await exitAddress.getByRole("textbox").fill(EXIT);
    await button(page, "Set the exit address").click();
    await steps.enterKey(page, nextKey);
    await exitAddress.locator("code", { hasText: EXIT }).waitFor();
    t.same(leakedOf([account, firstKey, nextKey.slice(0, 64)], [Buffer.from(await storageOf(page)), ...customer.sent]), [account]);
  });

  await t.test("LG12: a claim is paid without any validator", async (t) => {
    await chain.node.stop();
    const { count, logHash } = await side.reader.summary();
    const head = { ...side.deployment, decimals: 6, height: 1, stateRoot: "0".repeat(64), count, logHash };
    const file = windDownOf(head, [
      { account, to: EXIT, amount: 990n * USD },
      { account: keeper.account, to: side.owner, amount: 100n * USD },
    ]);
    writeFileSync(join(directory, "claims.json"), formatWindDown(file));
    t.equal(await side.send(side.owner, ownerCalls.proposeWindDown(file)), "ok");
    await page.reload();
    await page.getByRole("link", { name: "Claim your money from its contract" }).click();
    await page.getByRole("region", { name: "Claims" }).getByRole("button", { name: WALLET }).click();
    await page.getByText("It can be paid from").waitFor();
    await side.advance(EXIT_DELAY_MS);
    await button(page, "Pay out 990.00 USD").click();
    await page.getByText("990.00 USD has been paid").waitFor();
    await checkLayout(t, page);
    t.same([await side.wallet.balanceOf(EXIT), customer.errors], [990n * USD, []]);
  });
});

/** Runs in the page, as malware would. */
async function signAsAgent(message: readonly number[]): Promise<readonly number[]> {
  const result = (request) => new Promise((resolve) => request.addEventListener("success", () => resolve(request.result)));
  const database = await result(indexedDB.open("sealstone"));
  const [{ agents }] = await result(database.transaction("logins").objectStore("logins").getAll());
  database.close();
  return [...new Uint8Array(await crypto.subtle.sign("Ed25519", agents[0].key, Uint8Array.from(message)))];
}
