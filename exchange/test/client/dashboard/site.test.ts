/** The customers' site in Chromium, on four validators and anvil, from a genesis without money. `sealstone site` serves the files from
 *  another origin than the nodes'. The tests share the testnet, and run in order. */

import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import type { Page } from "playwright-core";
import t, { type Test } from "tap";
import { accountFromSeed, createClient, custody, custodyWallet, generateSeed, markets, serve, setAgent } from "../../../../client/index.ts";
import { loginText, seedOfSignature } from "../../../../crypto/login_seed.ts";
import { MODULES } from "../../../../modules/index.ts";
import { startTestnet } from "../../../../scripts/entries/testnet.ts";
import { checkLayout } from "../../../../test/client/dashboard/layout.ts";
import { skipWithout } from "../../../../test/support/peers.ts";
import { runSealstone } from "../../../../test/support/run_sealstone.ts";
import { hasNoBrowser } from "../../../../test/testnet/example_page.ts";
import { fromHex, toHex } from "../../../../types/bytes.ts";
import { exampleVenue } from "../../../venue_file/example.ts";
import { addAuthenticator, askEvm, createWallet, leakedOf, openCustomer, serveSite, storageOf, WALLET } from "./site_browser.ts";
import * as steps from "./site_steps.ts";

t.setTimeout(1_200_000);

const SITE = 'site: { name: Example Exchange, colour: "#6d4aff" }\n';
const USD = 1_000_000n;
const { button, mainAccount, positions, underWay, visit } = steps;

const skip = skipWithout("@foundry-rs/anvil") || hasNoBrowser;

t.test("the customers' site", { skip }, async (t) => {
  const folder = mkdtempSync(join(tmpdir(), "sealstone-venue-"));
  t.teardown(() => rmSync(folder, { recursive: true, force: true }));
  const venue = join(folder, "venue.yaml");
  // A chain whose validators can change needs a checkpoint.
  writeFileSync(venue, (await exampleVenue("example", MODULES)) + SITE);
  await using testnet = await startTestnet({ validators: 4, venue, custody: true });
  const { url, directory } = await serveSite(t, ["--venue", venue, "--node", testnet.url, "--nodes", testnet.urls.join()]);
  const { evmUrl, wallets } = testnet.custody;
  const request = async ({ method, params }) => (await askEvm(evmUrl, method, params)).result;
  const scene = {
    testnet,
    url,
    directory,
    contract: custodyWallet({ request }, testnet.custody),
    clientOf: (account) =>
      createClient({ url: testnet.urls.toReversed(), chainId: testnet.chainId, checkpoint: "genesis", account }).use(markets).use(custody),
    walletOf: (index, more) => createWallet({ evmUrl, ...wallets[index], ...more }),
  };
  await t.test("LG6: sealstone site refuses what would lose accounts or publish other files", (t) => checkCommand(t, scene, folder));
  await t.test("LG1, LG4, LG7: a stranger deposits, trades and withdraws while a validator dies", (t) => walletJourney(t, scene));
  await t.test("LG5: a fresh profile finds the account, ends expired agents, and renews revoked ones", (t) => freshProfile(t, scene));
  await t.test("LG2, LG3: a wallet that signs at random is refused, and a passkey repeats the journey", (t) => passkeyJourney(t, scene));
  await t.test("the books agree", async (t) => {
    const [{ liabilities, unpaid, paid }, { balance }] = await Promise.all([scene.clientOf().custody.status(), scene.contract.terms()]);
    t.same([balance, unpaid.units, paid.units], [liabilities.units, 0n, 1_300n * USD]);
  });
});

async function checkCommand(t: Test, { testnet, directory }, folder: string): Promise<void> {
  const cases = [
    [[directory, "--url", "http://localhost:8000"], /every customer gets another, empty account/],
    [[folder, "--url", "http://localhost:8000"], /has other files/],
    [[directory, "--url", "https://trade.example"], /customers cannot reach http:\/\/127/],
    [[directory, "--serve", "--dark-colour", "blue"], /--dark-colour must be a colour/],
    [[directory], /say with --url/],
  ];
  for (const [args, message] of cases) t.match(await runSealstone("site", ...args, "--node", testnet.url), { code: 1, stderr: message });
  const [before, file] = [JSON.parse(readFileSync(join(directory, "venue.json"), "utf8")), join(folder, "venue.yaml")];
  const again = ["--venue", file, "--url", before.origin, "--nodes", before.nodes.join(), "--node", testnet.url, "--json"];
  t.match(await runSealstone("site", directory, ...again), { code: 0, json: { name: "Example Exchange", chainId: testnet.chainId } });
  t.ok(JSON.parse(readFileSync(join(directory, "venue.json"), "utf8")).checkpoint.timeMs > before.checkpoint.timeMs, "it is renewed");
}

async function until(isTrue: () => Promise<boolean>): Promise<void> {
  for (let tries = 0; !(await isTrue()); tries++) {
    if (tries === 400) throw new Error(`it never came true: ${isTrue}`);
    await pause(250);
  }
}

const seedOf = (url: string, address: string, signature: string): string =>
  toHex(seedOfSignature({ text: loginText({ origin: url, address }), address, signature }));

async function walletJourney(t: Test, { testnet, url, contract, clientOf, walletOf }): Promise<void> {
  const [wallet, { address }] = [walletOf(0), testnet.custody.wallets[0]];
  const tokens = await contract.balanceOf(address);
  await using customer = await openCustomer(wallet);
  const { page } = customer;
  await page.goto(url);
  await page.getByText("Connected", { exact: true }).waitFor();
  t.equal(await page.title(), "Trade – Example Exchange");
  t.same(await page.locator(".sections a").allTextContents(), ["Trade", "Portfolio", "Transfers"]);
  wallet.isDeclining = true;
  await steps.chooseLogin(page);
  await page.getByText(`You declined the request in ${WALLET}.`).waitFor();
  await checkLayout(t, page);
  Object.assign(wallet, { isDeclining: false, prompts: 0 });
  const account = await steps.logIn(page);
  const seed = seedOf(url, address, wallet.signatures[0]);
  t.same([account, wallet.prompts], [accountFromSeed(fromHex(seed)).id, 2], "a new account signs twice");

  await visit(page, "Transfers");
  await mainAccount(page).locator(".seal.proven").waitFor();
  t.equal(await steps.saveRecoveryKey(page), seed, "the recovery key comes before the deposit");
  // With blocks only for transactions, the deposit does not become final.
  await askEvm(testnet.custody.evmUrl, "evm_setIntervalMining", [0]);
  await askEvm(testnet.custody.evmUrl, "evm_setAutomine", [true]);
  await steps.deposit(page, "1000");
  await page.reload();
  await underWay(page).locator("[aria-current=step]", { hasText: "Final on Anvil" }).waitFor();
  await checkLayout(t, page);
  const host = await page.locator(".connection").getAttribute("title");
  await testnet.kill(testnet.urls.findIndex((each) => new URL(each).host === host));
  await askEvm(testnet.custody.evmUrl, "evm_setIntervalMining", [1]);
  await mainAccount(page).getByText("999.99").waitFor();
  await underWay(page).waitFor({ state: "detached" });

  wallet.prompts = 0;
  await steps.fundMargin(page);
  await steps.buyWithStop(page);
  await positions(page).locator(".seal.proven").waitFor();
  await checkLayout(t, page);
  await page.reload();
  t.match(await positions(page).textContent(), "40,000", "the position has its stop");
  await visit(page, "Portfolio");
  await positions(page).locator(".seal.proven").waitFor();
  await checkLayout(t, page);
  await steps.closePosition(page);
  t.equal(wallet.prompts, 1, "only moving the funds has asked");

  await loseConnection(page);
  await steps.withdraw(page, { amount: "900" });
  await page.reload();
  await steps.untilPaid(page);
  await checkLayout(t, page);
  await checkNotified(page);
  t.same([await contract.balanceOf(address), wallet.prompts], [tokens - 100n * USD, 2]);

  const stored = await storageOf(page);
  t.match(JSON.parse(stored).records, [{ account, agents: Array(2).fill({ key: { isExtractable: false } }) }]);
  const secrets = [seed, wallet.signatures[0].slice(2, 66), wallet.signatures[0].slice(66, 130)];
  t.same(leakedOf([account, ...secrets], [Buffer.from(stored)]), [account], "no storage holds the seed or the signature");
  t.same(leakedOf([account, ...secrets], customer.sent), [account], "nor does a request");
  t.same([...customer.origins.difference(new Set([url, ...testnet.urls]))], []);

  const agents = await clientOf(seed).markets.agents();
  t.same(agents.map(({ subaccount }) => subaccount).toSorted(), [0, 1]);
  await steps.logOut(page);
  t.same(JSON.parse(await storageOf(page)).records, [], "logging out destroys the keys");
  await until(async () => (await clientOf(seed).markets.agents()).length === 0);
  for (const { key } of agents) await until(async () => !(await clientOf().balance({ account: key })).isOpen);
  t.same(customer.errors, []);
}

/** LG13: the page has been reloaded since the deposit. */
async function checkNotified(page: Page): Promise<void> {
  await button(page, /^Notifications/).click();
  const hasText = /Withdrawal arrived\. 900\.00 USD.*Sold 0\.010.*Bought 0\.010.*Deposit arrived\. 1,000\.00 USD/;
  await page.getByRole("dialog").filter({ hasText }).waitFor();
  await page.keyboard.press("Escape");
}

async function loseConnection(page: Page): Promise<void> {
  await page.context().setOffline(true);
  await page.getByText("The connection to the venue is lost").waitFor();
  await page.locator(".seal.proven").waitFor({ state: "detached" });
  await page.context().setOffline(false);
  await page.locator(".seal.proven").first().waitFor();
  await page.getByText("The connection to the venue is lost").waitFor({ state: "detached" });
}

async function freshProfile(t: Test, { testnet, url, directory, clientOf, walletOf }): Promise<void> {
  const [wallet, { address }] = [walletOf(0), testnet.custody.wallets[0]];
  const text = `0x${Buffer.from(loginText({ origin: url, address })).toString("hex")}`;
  const owner = clientOf(seedOf(url, address, (await askEvm(testnet.custody.evmUrl, "personal_sign", [text, address])).result));
  const expired = clientOf(generateSeed());
  await owner.pay({ to: expired.account, open: true, amount: "0.01" });
  await until(async () => (await expired.balance()).isOpen);
  await expired.send([serve({ owner: owner.account, subaccount: 1 })]);
  await owner.send([setAgent({ subaccount: 1, key: expired.account, rights: "trade", tillMs: Date.now() + 15_000 })], { sealed: false });
  await using customer = await openCustomer(wallet);
  const { page } = customer;
  await page.goto(url);
  await until(async () => (await owner.markets.agents())[0].isExpired);
  t.same([await steps.logIn(page), wallet.prompts], [owner.account, 1], "a known account signs once");
  await until(async () => (await owner.markets.agents()).filter(({ isExpired }) => !isExpired).length === 2);
  const agents = await owner.markets.agents();
  t.equal(agents.length, 2);

  const { key } = agents.find(({ subaccount }) => subaccount === 1);
  const isEnabled = async () => JSON.parse(await storageOf(page)).records[0].tillMs > 0;
  wallet.prompts = 0;
  await until(isEnabled);
  await owner.send([setAgent({ subaccount: 1, key, rights: "none" })]);
  await until(async () => !(await isEnabled()));
  await steps.buyWithStop(page);
  await steps.closePosition(page);
  t.equal(wallet.prompts, 1, "after a revocation the owner signs one order, and the agent the next");
  await steps.buySpot(page);
  t.equal(wallet.prompts, 2, "a spot order asks only for moving its funds");

  await visit(page, "Transfers");
  await mainAccount(page).locator(".seal.proven").waitFor();
  const venue = JSON.parse(readFileSync(join(directory, "venue.json"), "utf8"));
  const checkpoint = { ...venue.checkpoint, validatorSetHash: "ab".repeat(32) };
  await page.route("**/venue.json", (route) => route.fulfill({ json: { ...venue, checkpoint } }));
  await page.reload();
  await mainAccount(page).locator(".seal.false").waitFor();
  await page.getByText("data that its validators have not signed").waitFor();
  t.equal(await page.locator(".seal.proven").count(), 0, "under another checkpoint nothing is verified");
  t.same(customer.errors, []);
}

async function passkeyJourney(t: Test, { testnet, url, contract, walletOf }): Promise<void> {
  await using customer = await openCustomer(walletOf(1, { isRandom: true }));
  const { page } = customer;
  await page.emulateMedia({ colorScheme: "dark" });
  await page.goto(url);
  await steps.chooseLogin(page);
  await page.getByText(/signs differently each time.*Use a passkey instead/).waitFor();
  const plain = await addAuthenticator(page, { hasPrf: false });
  await steps.chooseLogin(page, "Create a passkey for a new account");
  await page.getByText("lacks the PRF extension").waitFor();
  t.same(JSON.parse(await storageOf(page)).records, [], "neither has logged in");
  await plain.remove();
  const passkey = await addAuthenticator(page, { hasPrf: true });
  const account = await steps.logIn(page, "Create a passkey for a new account");

  await visit(page, "Transfers");
  await button(page, "Save the recovery key").click();
  const [download] = await Promise.all([page.waitForEvent("download"), button(page, "Download it as a file").click()]);
  const seed = readFileSync(await download.path(), "utf8").trim();
  t.same([accountFromSeed(fromHex(seed)).id, await button(page, WALLET).count()], [account, 0], "the seed comes before the deposit");
  await checkLayout(t, page);
  await page.getByLabel("I have saved it").check();
  await button(page, "Continue").click();
  await button(page, WALLET).click();
  await steps.deposit(page, "500");
  await mainAccount(page).getByText("499.99").waitFor();

  passkey.prompts = 0;
  await steps.fundMargin(page);
  await steps.buyWithStop(page);
  t.equal(passkey.prompts, 1, "only moving the funds has asked");
  const moved = await steps.beginMove(page, "A new passkey");
  await page.getByText("Your account has its new key").waitFor();
  await until(async () => JSON.parse(await storageOf(page)).records[0].tillMs > 0);
  await passkey.keepOnly(JSON.parse(await storageOf(page)).records[0].method.credential);
  passkey.prompts = 0;
  await page.reload();
  await steps.closePosition(page);
  t.same([moved.slice(65), passkey.prompts], [account, 0], "LG9: the position has moved along, and a new agent closes it");
  const { address } = testnet.custody.wallets[2];
  const tokens = await contract.balanceOf(address);
  await steps.withdraw(page, { amount: "400", to: address });
  await steps.untilPaid(page);
  t.equal(await contract.balanceOf(address), tokens + 400n * USD);
  t.same(leakedOf([account, seed], [Buffer.from(await storageOf(page)), ...customer.sent]), [account]);
  await steps.logOut(page);
  t.equal(await steps.logIn(page, "Use my passkey"), account);
  t.same(customer.errors, []);
}
