/** The dashboard as people use it, in a real browser on a running testnet: by keyboard, on a phone, and on a node that lies.
 *  `SCREENSHOTS=folder` keeps pictures of it. */

import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import process from "node:process";
import type { BrowserContext, Page } from "playwright-core";
import type { Test } from "tap";
import { openBrowser } from "../../scripts/bench/chromium.ts";
import type { Testnet } from "../../scripts/entries/testnet.ts";
import { openDashboard } from "../../testnet/dashboard/server.ts";
import { executable } from "./example_page.ts";

const PHONE = { width: 390, height: 844 };
const DESK = { width: 1360, height: 900 };
const WAIT_MS_MAX = 45_000;

export async function checkDashboard(t: Test, testnet: Testnet, account: string): Promise<void> {
  await using browser = await openBrowser(executable ?? "");
  browser.setDefaultTimeout(WAIT_MS_MAX);
  const faults: string[] = [];
  const hosts = new Set<string>();
  browser.on("request", (request) => hosts.add(new URL(request.url()).host));
  browser.on("weberror", (error) => faults.push(String(error.error())));
  const page = await browser.newPage();
  await page.setViewportSize(DESK);
  const address = await testnet.openDashboard();
  await page.goto(address);
  await page.locator(".headline.final .seal.proven").waitFor();
  t.notMatch(page.url(), /token/, "a copied address gives nothing away");
  await keepPictures(page, "overview");

  await page.getByRole("link", { name: "Explorer" }).click();
  await page.getByRole("searchbox").fill(account);
  await page.keyboard.press("Enter");
  await page.locator(".balance .seal.proven").waitFor();
  t.match(await page.locator(".balance .large").textContent(), /^[\d,]+\.\d{6}$/);
  await page.getByRole("link", { name: /^got / }).first().click();
  await page.locator(".place .seal.proven").waitFor();
  await page.locator(".content .seal.proven").waitFor();
  t.match(await page.locator(".result").textContent(), /^ok unverified: this chain certifies balances, not results/);
  t.match(await page.locator(".journey").textContent(), /submitted.*certified.*final.*executed/, "with the time at which any node took it");
  await keepPictures(page, "transaction");
  await lieAbout(page, /\/details$/, ['"amount":"', '"amount":"1']);
  await page.reload();
  t.match(await page.locator(".content [role=alert]").textContent(), /Invalid data from this node/, "about the amount");
  await page.unrouteAll({ behavior: "wait" });

  await breakAndHeal(t, page);
  for (const part of ["", "blocks", "chaos"]) {
    await page.goto(`${new URL(address).origin}/#/${part}`);
    await page.locator("h1").first().waitFor();
    await checkLayout(t, page);
  }
  t.same([...hosts], [new URL(address).host], "it asks nobody else");
  await catchLiar(t, browser, { node: testnet.urls[0] ?? "", account });
  t.same(faults, []);
}

/** On a testnet with markets and traders. */
export async function checkTrading(t: Test, { address, seed }: { readonly address: string; readonly seed: string }): Promise<void> {
  await using browser = await openBrowser(executable ?? "");
  browser.setDefaultTimeout(WAIT_MS_MAX);
  const faults: string[] = [];
  browser.on("weberror", (error) => faults.push(String(error.error())));
  const page = await browser.newPage();
  await page.setViewportSize(DESK);
  await page.goto(`${address}#/markets`);
  await page.getByRole("link", { name: "Markets" }).click();
  await page.getByRole("button", { name: "Trade along" }).click();
  await page.getByRole("button", { name: "Buy" }).click();
  await page.locator(".fills .seal.proven").first().waitFor();
  await page.getByRole("status").getByText("the order is filled").waitFor();
  await page.locator(".holdings", { hasText: "asset 2: 2,000,000" }).locator(".seal.proven").waitFor();
  await page.getByLabel("Kind").selectOption("limit");
  await page.locator("[name=price]").fill("5000");
  await page.getByRole("button", { name: "Buy" }).click();
  await page.locator(".orders", { hasText: "buy 2,000 at 5,000" }).waitFor();
  await keepPictures(page, "market");
  await page.getByRole("button", { name: "Cancel" }).click();
  await page.locator(".orders li").waitFor({ state: "detached" });
  t.match(await page.locator(".fills").textContent(), /bought [\d,]+ at [\d,]+\s+verified in your browser/);
  await checkLayout(t, page);
  await checkReceipt(t, page);
  await checkOwnSeed(t, page, seed);
  t.same(faults, []);
}

/** From the desk to the trader's last order; then the node tells another result of it, and another time of its block. */
async function checkReceipt(t: Test, page: Page): Promise<void> {
  await page.locator(".trade header a").click();
  await page
    .getByRole("link", { name: /^place / })
    .first()
    .click();
  await page.locator(".result .seal.proven").waitFor();
  t.match(await page.locator(".journey").textContent(), /submitted.*order final.*opened.*executed/);
  await checkLayout(t, page);
  await page.getByRole("link", { name: /^Block / }).click();
  await page.locator(".title .seal.proven").waitFor();
  await lieAbout(page, /\/details$/, ['"code":0', '"code":9']);
  await page.goBack();
  t.match(await page.locator(".result [role=alert]").textContent(), /Invalid data from this node/);
  await lieAbout(page, /\/blocks\/\d+$/, ['"timeMs":1', '"timeMs":2']);
  await page.goForward();
  t.match(await page.locator(".title [role=alert]").textContent(), /Invalid data from this node/);
}

/** Of an account that has traded; the node tells other prices of its trades. */
async function checkOwnSeed(t: Test, page: Page, seed: string): Promise<void> {
  await page.getByRole("link", { name: "Markets" }).click();
  await page.getByRole("button", { name: "Forget the key" }).click();
  await lieAbout(page, /\/fills\?count/, ['"price":', '"price":1']);
  await page.getByLabel("Seed of your account").fill("abc");
  await page.keyboard.press("Enter");
  await page.getByText("a seed has 64 hex digits").waitFor();
  await page.getByLabel("Seed of your account").fill(seed);
  await page.keyboard.press("Enter");
  t.match(await page.locator(".fills [role=alert]").first().textContent(), /Invalid data from this node/);
  await page.getByText("Deposit or withdraw").click();
  await page.getByLabel("Grains").fill("5");
  await page.getByRole("button", { name: "Withdraw" }).click();
  await page
    .getByRole("status")
    .getByText(/^in block/)
    .waitFor();
  await page.unrouteAll({ behavior: "wait" });
}

async function lieAbout(page: Page, url: RegExp, [truth, lie]: readonly [string, string]): Promise<void> {
  await page.route(url, async (route) => {
    const answer = await fetch(route.request().url());
    await route.fulfill({ status: answer.status, contentType: "application/json", body: (await answer.text()).replace(truth, lie) });
  });
}

/** It fits a phone, and a screen reader has a name for everything that can be used or seen. */
async function checkLayout(t: Test, page: Page): Promise<void> {
  await page.setViewportSize(PHONE);
  // Charts take their new width a frame later.
  const fits = () => page.evaluate<boolean>("document.documentElement.scrollWidth <= innerWidth");
  for (const endMs = Date.now() + WAIT_MS_MAX; !(await fits()) && Date.now() < endMs; ) await page.waitForTimeout(100);
  t.ok(await fits(), `${page.url()} fits a phone`);
  t.notMatch(
    await page.locator("body").ariaSnapshot(),
    /- (button|link|textbox|searchbox|spinbutton|combobox|slider|img)(:| \[|$)/m,
    page.url(),
  );
  await page.setViewportSize(DESK);
}

/** By dragging, then by keyboard. */
async function breakAndHeal(t: Test, page: Page): Promise<void> {
  await page.getByRole("link", { name: "Chaos" }).click();
  await page.getByRole("button", { name: /^v3,/ }).dragTo(page.locator(".island.new"));
  await page.locator(".transcript li", { hasText: "partition 0,1,2/3: in force" }).waitFor();
  await page.locator(".faults", { hasText: "partition 0,1,2/3" }).waitFor();
  t.same(await page.locator(".quorum").allTextContents(), ["has a quorum", "no quorum"]);
  await page.getByRole("button", { name: /^v2,/ }).press("ArrowRight");
  await page.locator(".transcript li", { hasText: "partition 0,1/2,3: in force" }).waitFor();
  await page.locator('[data-island="1"] #validator-2:focus').waitFor();
  await page.locator(".headline.stopped").waitFor();
  t.match(
    await page.locator(".headline .sentence").textContent(),
    /^A quorum is 3 of 4 validators, but the faults leave nobody connected to more than 2/,
  );
  await keepPictures(page, "chaos");
  await page.getByRole("button", { name: /^Heal/ }).press("Enter");
  await page.locator(".headline.final").waitFor();
  t.equal(await page.locator(".act:focus code").textContent(), "heal", "the keyboard stays where it was");
}

/** It answers like the node behind it, but for balances. */
async function catchLiar(
  t: Test,
  browser: BrowserContext,
  { node, account }: { readonly node: string; readonly account: string },
): Promise<void> {
  const liar = createServer((request, response) => {
    void fetch(`${node}${request.url}`).then(async (answer) => {
      const text = await answer.text();
      response.writeHead(answer.status, { "content-type": "application/json" }).end(text.replace(/"proof":"(..)/, '"proof":"ff'));
    });
  });
  await new Promise<void>((resolve) => liar.listen(0, "127.0.0.1", resolve));
  t.teardown(() => liar.close());
  const rpc = `http://127.0.0.1:${(liar.address() as AddressInfo).port}`;
  const dashboard = await openDashboard({ validators: 1, rpcOf: () => rpc });
  t.teardown(() => dashboard.close());
  const page = await browser.newPage();
  await page.goto(`${dashboard.address}#/account/${account}`);
  const alarm = page.getByRole("alert");
  await alarm.waitFor();
  t.match(await alarm.textContent(), /Invalid data from this node/);
  t.equal(await page.locator(".balance .large").textContent(), "–", "what is false is not shown");
  await keepPictures(page, "lie");
}

async function keepPictures(page: Page, name: string): Promise<void> {
  const folder = process.env.SCREENSHOTS;
  if (folder === undefined) return;
  for (const colorScheme of ["light", "dark"] as const) {
    await page.emulateMedia({ colorScheme });
    await page.screenshot({ path: join(folder, `${name}-${colorScheme}.png`), fullPage: true });
  }
  await page.setViewportSize(PHONE);
  await page.screenshot({ path: join(folder, `${name}-phone.png`), fullPage: true });
  await page.setViewportSize(DESK);
}
