/** The dashboard as people use it, in a real browser on a running testnet: by keyboard, on a phone, and on a node that lies. */

import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import type { BrowserContext, Page } from "playwright-core";
import type { Test } from "tap";
import { createRpc, createTrader, testnetAccount, transfer } from "../../client/index.ts";
import { openBrowser } from "../../scripts/bench/chromium.ts";
import { openPage } from "../../scripts/docs/open_page.ts";
import { addSvgExport } from "../../scripts/docs/screenshots.ts";
import type { Testnet } from "../../scripts/entries/testnet.ts";
import { openDashboard } from "../../testnet/dashboard/server.ts";
import { checkLayout } from "../client/dashboard/layout.ts";
import { executable } from "./example_page.ts";

export const DESK = { width: 1360, height: 900 };
export const WAIT_MS_MAX = 45_000;

export async function checkDashboard(t: Test, testnet: Testnet, account: string): Promise<void> {
  await using browser = await openBrowser(executable ?? "");
  browser.setDefaultTimeout(WAIT_MS_MAX);
  const errors = watchErrors(browser);
  const requested: URL[] = [];
  browser.on("request", (request) => requested.push(new URL(request.url())));
  await addSvgExport(browser);
  const page = await browser.newPage();
  await page.setViewportSize(DESK);
  const address = await testnet.openDashboard();
  await page.goto(address);
  await page.locator(".headline.final .seal.proven").waitFor();
  t.notMatch(page.url(), /token/, "a copied address gives nothing away");

  await page.getByRole("link", { name: "Explorer" }).click();
  await page.getByRole("searchbox").fill(account);
  await page.keyboard.press("Enter");
  await page.locator(".balance:first-child .seal.proven").waitFor();
  t.match(await page.locator(".balance .large").first().textContent(), /^[\d,]+\.\d{6}$/);
  await page
    .getByRole("link", { name: /^Received 0\.000005 USD from / })
    .first()
    .click();
  await page.locator(".place .seal.proven").waitFor();
  await page.locator(".content .seal.proven").waitFor();
  t.match(await page.locator(".result:has(.seal.proven)").textContent(), /^Succeeded/);
  t.match(await page.locator(".journey").textContent(), /submitted.*certified.*final.*executed/, "with the time at which any node took it");
  await lieAbout(page, /\/details$/, ['"amount":"', '"amount":"1']);
  // With no markets and no modules, it looks like a chain that has no root over results.
  await lieAbout(page, /\/(statuses|v1\/modules)$/, [/"(markets|modules)":/g, '"hidden":']);
  await page.reload();
  t.match(await page.locator(".content [role=alert]").textContent(), /Invalid data from this node/, "about the amount");
  t.match(await page.locator(".result").textContent(), /^Succeeded unverified: this chain certifies balances, not results/);
  await page.unrouteAll({ behavior: "wait" });

  await checkFaucet(t, page, testnet);
  await breakAndHeal(t, page);
  for (const part of ["", "blocks", "faucet", "chaos"]) {
    await page.goto(`${new URL(address).origin}/#/${part}`);
    await page.locator("h1").first().waitFor();
    await checkLayout(t, page);
  }
  const reloaded = page.waitForEvent("load");
  await lieAbout(page, /\/site\.json$/, ['"startedMs":1', '"startedMs":2']);
  await lieAbout(page, /\/statuses$/, [/"uptimeMs":\d+/g, '"uptimeMs":1']);
  await t.resolves(reloaded, "the page reloads when a new testnet has taken the address, also with the same chain id");
  await page.unrouteAll({ behavior: "ignoreErrors" });
  t.same([...new Set(requested.map(({ host }) => host))], [new URL(address).host], "it asks nobody else");
  const lazy = new Set(requested.flatMap(({ pathname }) => /\/lazy-(\w+)/.exec(pathname)?.[1] ?? []));
  t.same([...lazy].sort(), ["chaos", "explorer", "faucet", "market_wording"], "of modules, these pages load only the Explorer's words");
  await catchLiar(t, browser, { node: testnet.urls[0] ?? "", account });
  t.same(errors, []);
}

/** Collects uncaught errors, and whatever the content security policy blocks. */
export function watchErrors(browser: BrowserContext): readonly string[] {
  const errors: string[] = [];
  browser.on("weberror", (error) => errors.push(String(error.error())));
  browser.on("console", (message) => /Content Security Policy/.test(message.text()) && errors.push(message.text()));
  return errors;
}

export async function lieAbout(page: Page, url: RegExp, [truth, lie]: readonly [string | RegExp, string]): Promise<void> {
  await page.route(url, async (route) => {
    const answer = await fetch(route.request().url());
    await route.fulfill({ status: answer.status, contentType: "application/json", body: (await answer.text()).replace(truth, lie) });
  });
}

/** A payment to a new account fails. Then the faucet opens and funds that account. */
async function checkFaucet(t: Test, page: Page, { url, chainId }: Testnet): Promise<void> {
  const to = "fa".repeat(32);
  const payer = createTrader({ rpc: createRpc({ baseUrl: url, deadlineMs: WAIT_MS_MAX }), chainId, account: testnetAccount(9) });
  await payer.send([transfer({ to, asset: 1, amount: 500n })]);
  await page.goto(`${new URL(page.url()).origin}/#/account/${to}`);
  await page.getByRole("link", { name: "Get test funds" }).click();
  await page.getByLabel("Asset").selectOption("USD");
  await page.getByLabel("Amount").fill("lots");
  await page.keyboard.press("Enter");
  t.match(await page.locator(".faucet .failed").textContent(), /^Failed: .*amount/);
  await page.getByLabel("Amount").fill("0.0005");
  await page.keyboard.press("Enter");
  await page
    .locator("[role=status]", { hasText: /^Sent 0\.0005 USD to / })
    .getByRole("link")
    .first()
    .click();
  await page.locator(".history li").nth(1).waitFor();
  const lines = await page.locator(".history p > :first-child").allTextContents();
  t.same(lines, ["Received 0.000500 USD", "Failed: payee has no account"]);
  await page.getByRole("link", { name: /^Failed/ }).click();
  t.equal(await page.locator(".result b").textContent(), "Failed: payee has no account");
  t.match(await page.locator(".operations tbody").textContent(), /^Payment of 0\.000500 USD to fafa.*Failed: payee has no account Code 13/);
  await page.getByRole("link", { name: /^Block / }).click();
  await page.getByRole("cell", { name: "Failed: payee has no account" }).waitFor();
  await lieAbout(page, /\/certificates\//, [/"signers":\[[\d,]*\]/, '"signers":[0]']);
  await page.reload();
  await page.locator(".title .seal.proven").waitFor();
  await page.getByText("signed by 1 validator").waitFor();
  t.match(await page.locator("main").textContent(), /Final by \(unverified\)/, "the seal does not cover the node's list of signers");
  await page.unrouteAll({ behavior: "wait" });
}

/** What `npm run screenshots` writes for the README. */
async function checkSvg(t: Test, page: Page): Promise<void> {
  const svg = await page.evaluate<string>('pageToSvg("<title>")');
  const parse = (text: string) => new DOMParser().parseFromString(text, "image/svg+xml").querySelector("parsererror")?.textContent;
  t.equal(await page.evaluate(parse, svg), undefined, "the SVG is well-formed");
  t.match(svg, />Not final<.*>no quorum<.*>now</s, "it has the page's text and the labels of its charts");
  t.notMatch(svg, /<image|<foreignObject|<script|NaN|undefined/);
}

/** TN14: a new tab has no token. */
async function checkWithoutToken(t: Test, withToken: Page): Promise<void> {
  const page = await withToken.context().newPage();
  await page.goto(withToken.url());
  await page.locator(".faults", { hasText: "partition 0,1/2,3" }).waitFor();
  const panel = page.getByRole("region", { name: "Fault injection" });
  t.match(await panel.textContent(), /read-only.*\.v0upv1upno quorumv2upv3upno quorum/, "without the token the console shows the groups");
  t.equal(await panel.locator(":is(button, input, select):enabled").count(), 0, "and has no control");
  await page.close();
  await withToken.bringToFront();
}

/** By dragging, then by keyboard. */
async function breakAndHeal(t: Test, page: Page): Promise<void> {
  await openPage(page, "Chaos");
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
  await checkSvg(t, page);
  await checkWithoutToken(t, page);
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
  const alarm = page.getByRole("alert").first();
  await alarm.waitFor();
  t.match(await alarm.textContent(), /Invalid data from this node/);
  t.equal(await page.locator(".balance .large").first().textContent(), "–", "what is false is not shown");
}
