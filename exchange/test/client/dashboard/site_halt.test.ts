/** A trader with two brackets on the customers' site, before and during a halt. The chain has two validators, and the page's node goes on
 *  responding while the other is frozen. If SCREENSHOTS names a directory, pictures go there. The tests run in order. */

import t from "tap";
import { lending } from "../../../../client/index.ts";
import { testnetSeed } from "../../../../client/testnet.ts";
import { openPage } from "../../../../scripts/docs/open_page.ts";
import { hasNoBrowser } from "../../../../test/testnet/example_page.ts";
import { toHex } from "../../../../types/bytes.ts";
import { setAgent } from "../../../client/market_operations.ts";
import { FAST, serveVenue, until } from "../../../modules/margin/test/served_venue.ts";
import { pressForms } from "./halted_forms.ts";
import { createWallet, openCustomer, serveSite, WALLET } from "./site_browser.ts";
import { startSiteChain } from "./site_chain.ts";
import { button, chooseLogin, enterKey, positions, shoot, visit } from "./site_steps.ts";

t.setTimeout(600_000);

const market = "BTC-PERP";
const TRADER = 1;
/** With these, every form would send. */
const VALUES = { Size: "0.001", "New size": "0.005", "Stop loss": "48100", "Take profit": "60000", Amount: "5" };

const field = (page, name) => page.getByRole("textbox", { name, exact: true });
const openTab = (page, name) => page.getByRole("tab", { name }).click();

/** Runs in the page. Only the worker signs, and each task that signs carries a key. */
function recordSigning(): void {
  const { postMessage } = Worker.prototype;
  Worker.prototype.postMessage = function (request) {
    if (request.task.key?.type ?? request.task.seed) globalThis.noteSigned(JSON.stringify(request.task.act ?? request.task.type));
    postMessage.call(this, request);
  };
}

t.test("a trader's page, before and during a halt", { skip: hasNoBrowser }, async (t) => {
  await using venue = await serveVenue("lending", { validators: 2 });
  const [operator, trader, maker] = [0, TRADER, 2].map((index) => venue.clientOf(index));
  await operator.margin.openContract({ feed: "BTC/USD", tick: "0.5", lot: "0.001", ...FAST });
  await operator.markets.open({ symbol: "BTC/USD", tick: "0.5", lot: "0.001", ...FAST });
  await operator.use(lending).lending.setCollateral({ market: "BTC/USD", haircut: "10%", cap: "1000000", ...FAST });
  await venue.setMark("50000.0");
  await trader.use(lending).lending.supply({ amount: "100", ...FAST });
  await Promise.all([trader.margin.deposit({ amount: "1000", ...FAST }), maker.margin.deposit({ amount: "500000", ...FAST })]);
  // On a busy machine the reporters are late at times, and the contract then takes no new position.
  const place = (client, side, order) =>
    until(() =>
      client.margin[side]({ market, ...order, ...FAST }).catch((error) =>
        error.reason === "marketClosed" ? undefined : Promise.reject(error),
      ),
    );
  await place(maker, "sell", { size: "1", price: "50010" });
  await place(maker, "buy", { size: "1", price: "49990" });
  await place(trader, "buy", { size: "0.05", price: "50010", stopLoss: "48000", takeProfit: "55000" });
  await place(trader, "buy", { size: "0.05", price: "50010", stopLoss: "47000", takeProfit: "56000" });
  await place(trader, "buy", { size: "0.01", price: "49000" });
  const { url } = await serveSite(t, ["--node", venue.net.url, "--nodes", venue.net.urls[0]]);
  await using customer = await openCustomer(createWallet({}));
  const { page } = customer;
  const signed = [];
  await page.exposeFunction("noteSigned", (task) => void signed.push(task));
  await page.addInitScript(recordSigning);
  await page.goto(url);
  await chooseLogin(page, "Use my recovery key");
  await enterKey(page, toHex(testnetSeed(TRADER)));
  await until(async () => (await trader.markets.agents()).length === 2);
  const scene = { page, net: venue.net, trader, signed };
  await t.test("LG15: the dialog of TP/SL lists all that it changes, and leaves only what it shows", (t) => checkProtection(t, scene));
  await t.test("LG5: after its agents were revoked, the next order renews them", (t) => checkRenewal(t, scene));
  await t.test("LG16: during a halt no control sends, but for a cancel", (t) => checkHalt(t, scene));
  await t.test("LG16: neither does a form of lending, on the dashboard", (t) => checkLending(t, scene));
  t.same(customer.errors, []);
});

t.test("LG16: without a live node, the site neither deposits nor withdraws", { skip: hasNoBrowser }, async (t) => {
  const chain = await startSiteChain(t);
  const { seed } = await chain.newCustomer();
  const { url } = await serveSite(t, ["--node", chain.url]);
  const asked = [];
  async function answer({ method }) {
    asked.push(method);
    return method === "eth_requestAccounts" ? { result: [`0x${"5".repeat(40)}`] } : { error: { code: 4_900, message: "Disconnected." } };
  }
  await using customer = await openCustomer({ answer });
  const { page } = customer;
  await page.goto(`${url}/#/transfers`);
  await chooseLogin(page, "Use my recovery key");
  await enterKey(page, seed);
  await page.getByRole("region", { name: "Exit address" }).waitFor();
  await button(page, WALLET).click();
  await chain.node.stop();
  const panel = page.locator(".panel", { has: page.getByRole("navigation", { name: "Direction" }) });
  t.same(await pressForms(panel), ["Deposit USD"]);
  await page.getByRole("link", { name: "Withdraw" }).click();
  await page.getByRole("form", { name: "Withdraw" }).waitFor();
  t.same(await pressForms(panel), ["Withdraw USD"]);
  t.notOk(asked.includes("eth_sendTransaction"));
  await page.route(`${chain.url}/**`, () => {});
  await page.reload();
  for (const label of ["Amount (USD)", /^Recipient/]) await page.getByLabel(label).fill("1");
  await page.keyboard.press("Enter");
  t.match(await panel.locator(".failed").textContent(), /^Nothing was sent/, "nor before a node has responded at all");
});

async function checkLending(t, { page, net, signed }) {
  await page.goto(await net.openDashboard());
  await openPage(page, "Lending");
  await page.getByLabel("Seed of your account").fill(toHex(testnetSeed(TRADER)));
  await button(page, "Use this seed").click();
  const account = page.getByRole("region", { name: "Your account in the USD pool" });
  await account.getByText(/^(99|100)\.\d+/).waitFor();
  await net.pause(1);
  signed.length = 0;
  t.same(await pressForms(account), ["Supply", "Redeem", "Post", "Release", "Borrow", "Repay"]);
  t.same(signed, []);
  await net.resume(1);
}

async function checkProtection(t, { page, trader }) {
  await positions(page).getByText("55,000.0 +1 / 48,000.0 +1").click();
  await field(page, "Take profit").fill("");
  await field(page, "Stop loss").fill("30000");
  await page.getByText(/You would be liquidated at 42,[\d.]+, before this stop fires/).waitFor();
  await shoot(page, "protection");
  await field(page, "Stop loss").fill("46000");
  await page.getByText("at 46,000.0").waitFor();
  t.same(await page.getByRole("list", { name: "Changes" }).getByRole("listitem").allTextContents(), [
    "Cancels the take profit for 0.050 at 55,000.0.",
    "Cancels the take profit for 0.050 at 56,000.0.",
    "Cancels the stop for 0.050 at 47,000.0.",
    "Changes the stop for 0.050 at 48,000.0 to one for the whole position at 46,000.0.",
  ]);
  await button(page, "Confirm").click();
  await positions(page).getByText("– / 46,000.0 ✎").waitFor();
  t.match((await trader.margin.health()).triggers, { length: 1, 0: { triggerPrice: "46000.0", size: "0.100" } });

  await openTab(page, "Open orders");
  await button(page, /^Amend limit/).click();
  await field(page, "New price").fill("48900");
  await button(page, "Confirm").click();
  await button(page, /^Amend limit.*48,900/).waitFor();
  await openTab(page, "Order history");
  await page.getByRole("table", { name: "Order history" }).getByText("Amended").waitFor();
}

async function checkRenewal(t, { page, trader }) {
  const revoked = await trader.markets.agents();
  for (const { key, subaccount } of revoked) await trader.send([setAgent({ key, subaccount, rights: "none" })], FAST);
  await openTab(page, "Open orders");
  // The page may have noticed it by itself.
  const prompt = page.getByLabel("Recovery key", { exact: true });
  await button(page, /^Amend limit/).click();
  await field(page, "New price").fill("48800");
  await button(page, "Confirm").click();
  await prompt.or(page.getByText("Send it again, and your login renews it.")).waitFor();
  if (!(await prompt.isVisible())) await button(page, "Confirm").click();
  await enterKey(page, toHex(testnetSeed(TRADER)));
  await button(page, /^Amend limit.*48,800/).waitFor();
  t.ok(await until(async () => (await trader.markets.agents()).length === 2));
}

/** Fills the fields, and presses each button and the buttons of the dialog that it opens. Resolves with the names of those that are off. */
async function pressAll(page, scope): Promise<string[]> {
  const off = [];
  for (const [name, value] of Object.entries(VALUES)) for (const each of await field(scope, name).all()) await each.fill(value);
  const dialog = page.getByRole("dialog");
  const isDialog = await dialog.isVisible();
  // A button that sends comes after those that choose, which could empty its form.
  for (const handle of (await scope.locator("button:visible").elementHandles()).toReversed()) {
    const name = (await handle.getAttribute("aria-label")) ?? (await handle.textContent());
    if (/^(Cancel|Close this dialog)/.test(name)) continue;
    if ((await handle.getAttribute("aria-disabled")) === "true") off.push(name);
    await handle.evaluate((element) => element.click());
    if (isDialog || !(await dialog.isVisible())) continue;
    off.push(...(await pressAll(page, dialog)).map((inner) => `${name.split(" ")[0]}: ${inner}`));
    await page.keyboard.press("Escape");
    await dialog.waitFor({ state: "detached" });
  }
  return off;
}

async function checkHalt(t, { page, net, trader, signed }) {
  const stateNow = async () => [(await trader.margin.positions()).map(({ size }) => size), (await trader.margin.health()).triggers];
  const before = await stateNow();
  await button(page, "Limit").click();
  await field(page, "Limit price").fill("60000");
  await field(page, "Size").fill("0.001");
  await button(page, "Buy BTC-PERP").click();
  await net.pause(1);
  await page.getByText("Orders are off").waitFor();
  signed.length = 0;
  const off = await pressAll(page, page.getByRole("dialog"));
  for (const tab of ["Open orders", "Positions"]) {
    await openTab(page, tab);
    off.push(...(await pressAll(page, page.getByRole("tabpanel", { name: tab }))));
  }
  off.push(...(await pressAll(page, page.locator(".side"))));
  await button(page, "Close BTC-PERP").click();
  await shoot(page, "halt-close");
  await page.keyboard.press("Escape");

  const since = /The figures are stale: they are from [\d:]+\./;
  const [told] = since.exec(await page.locator(".stalled").textContent());
  await page.reload();
  await page.getByText(/^Spread/).waitFor();
  t.match(await page.locator(".stalled").textContent(), told, "after a reload the figures have the age of their block, at once");
  for (const name of ["Portfolio", "Transfers"]) {
    await visit(page, name);
    await page.getByText(told).waitFor();
    await (name === "Portfolio" ? positions(page) : button(page, "Transfer")).waitFor();
    await shoot(page, `halt-${name.toLowerCase()}`);
    off.push(...(await pressAll(page, page.locator("main"))));
  }
  t.same(signed, []);
  const wanted = ["Send anyway", "Buy BTC-PERP", "Amend: Confirm", "TP/SL: Confirm", "Close: Market close", "Transfer: Move"];
  t.same(new Set(off), new Set(wanted));

  await visit(page, "Trade");
  await openTab(page, "Open orders");
  await button(page, /^Cancel limit/).click();
  await until(async () => signed.length > 0);
  await net.resume(1);
  await page.locator(".screen:not(.stale)").waitFor();
  await until(async () => (await trader.margin.orders()).length === 0);
  t.same(await stateNow(), before, "only the cancel has run");
}
