/** The dashboard as people use it, in a real browser on a running testnet: by keyboard, on a phone, and on a node that lies.
 *  `SCREENSHOTS=folder` keeps pictures of it. */

import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import process from "node:process";
import type { BrowserContext, Page } from "playwright-core";
import type { Test } from "tap";
import { openBrowser } from "../../scripts/bench/chromium.ts";
import { openDashboard } from "../../testnet/dashboard/server.ts";
import type { Testnet } from "../../testnet/index.ts";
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
  await page.locator(".seal.proven").waitFor();
  t.match(await page.locator(".journey").textContent(), /submitted.*certified.*final.*executed/, "with the time at which any node took it");
  await keepPictures(page, "transaction");

  await breakAndHeal(t, page);
  await page.setViewportSize(PHONE);
  for (const part of ["", "blocks", "chaos"]) {
    await page.goto(`${new URL(address).origin}/#/${part}`);
    await page.locator("h1").first().waitFor();
    t.ok(await page.evaluate("document.documentElement.scrollWidth <= innerWidth"), `#/${part} fits a phone`);
  }
  t.same([...hosts], [new URL(address).host], "it asks nobody else");
  await catchLiar(t, browser, { node: testnet.urls[0] ?? "", account });
  t.same(faults, []);
}

/** On a testnet with markets and traders. */
export async function checkTrading(t: Test, address: string): Promise<void> {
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
  await page.locator(".fills .seal.proven").waitFor();
  await page.locator("[name=price]").fill("5000");
  await page.getByRole("button", { name: "Buy" }).click();
  await page.locator(".orders", { hasText: "buy 2,000 at 5,000" }).waitFor();
  await keepPictures(page, "market");
  await page.getByRole("button", { name: "Cancel" }).click();
  await page.locator(".orders li").waitFor({ state: "detached" });
  t.match(await page.locator(".fills").textContent(), /bought 2,000 at [\d,]+\s+verified in your browser/);
  t.same(faults, []);
}

/** All of it by keyboard. */
async function breakAndHeal(t: Test, page: Page): Promise<void> {
  await page.getByRole("link", { name: "Chaos" }).click();
  for (const [validator, command] of [
    ["v3", "partition 0,1,2/3"],
    ["v2", "partition 0,1/2,3"],
  ] as const) {
    await page.getByRole("button", { name: new RegExp(`^${validator},`) }).focus();
    await page.keyboard.press("ArrowRight");
    await page.locator(".transcript li", { hasText: `${command}: in force` }).waitFor();
  }
  await page.locator(".headline.stopped").waitFor();
  t.match(
    await page.locator(".headline .sentence").textContent(),
    /^A quorum is 3 of 4 validators, but the faults leave nobody who hears more than 2/,
  );
  await keepPictures(page, "chaos");
  await page.getByRole("button", { name: /^Heal/ }).press("Enter");
  await page.locator(".headline.final").waitFor();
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
  t.match(await alarm.textContent(), /The node lies/);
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
