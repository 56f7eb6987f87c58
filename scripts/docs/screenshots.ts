/** Uses the dashboard of a fresh testnet as a user would, and takes pictures of it. */

import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { buildSync } from "esbuild";
import type { BrowserContext, Page } from "playwright-core";
import { accountFromSeed, createRpc, createTrader, generateSeed, linked, openAccount, transfer } from "../../client/index.ts";
import { testnetAccount } from "../../client/testnet.ts";
import { PROJECT_ROOT } from "../../node/command/runtimes.ts";
import { assert } from "../../types/assert.ts";
import type { AccountId } from "../../types/ids.ts";
import { openBrowser } from "../bench/chromium.ts";
import { startTestnet, type Testnet } from "../entries/testnet.ts";
import { openPage } from "./open_page.ts";

export interface ScreenshotOptions {
  readonly chromium: string;
  readonly svgFile: string;
  /** Undefined: only the SVG is made. */
  readonly pngDirectory: string | undefined;
  readonly print: (line: string) => void;
}

type Shoot = (name: string) => Promise<void>;

const DESK = { width: 1_280, height: 800 };
const PHONE = { width: 390, height: 844 };
const WAIT_MS_MAX = 90_000;
/** How long the chain runs undisturbed, so that the charts have something to show. */
const WARM_UP_MS = 25_000;
const ONE_CUT_OFF_MS = 6_000;
/** Charts are drawn again a frame or two after a change of size or colours. */
const REDRAW_MS = 400;
const SVG_BYTES_MAX = 200_000;
const SVG_TITLE = "The chaos console: a partition splits four validators into two groups, neither has a quorum, and the page says why";

export async function takeScreenshots({ chromium, svgFile, pngDirectory, print }: ScreenshotOptions): Promise<void> {
  print("starting a testnet");
  await using testnet = await startTestnet({ name: "local", validators: 4, markets: 2, makers: 2, takers: 3, port: 0 });
  await using browser = await openBrowser(chromium);
  browser.setDefaultTimeout(WAIT_MS_MAX);
  await addSvgExport(browser);
  const page = await browser.newPage();
  await page.setViewportSize(DESK);
  await page.goto(await testnet.openDashboard());
  const warmUp = pause(WARM_UP_MS, undefined, { ref: false });
  const shoot: Shoot = async (name) => {
    if (pngDirectory === undefined) return;
    await savePngs(page, join(pngDirectory, name));
    print(`wrote ${join(pngDirectory, name)}-*.png`);
  };
  if (pngDirectory !== undefined) {
    await visitExplorer(page, testnet, shoot);
    await visitMarket(page, shoot);
    await page.getByRole("link", { name: "Overview" }).click();
    await page.locator(".headline.final .seal.proven").waitFor();
    await shoot("overview");
  }
  await warmUp;
  await partition(page);
  const svg = await page.evaluate<string>(`(scrollTo(0, 0), pageToSvg(${JSON.stringify(SVG_TITLE)}))`);
  assert(svg.length <= SVG_BYTES_MAX, `the SVG has ${svg.length} bytes, and may have ${SVG_BYTES_MAX}`);
  mkdirSync(dirname(svgFile), { recursive: true });
  writeFileSync(svgFile, svg);
  print(`wrote ${svgFile}`);
  await shoot("chaos");
}

/** Gives every page the function `pageToSvg(title)`. */
export async function addSvgExport(browser: BrowserContext): Promise<void> {
  const entryPoints = [join(PROJECT_ROOT, "scripts", "dashboard", "svg", "main.ts")];
  const [script] = buildSync({ entryPoints, bundle: true, write: false }).outputFiles;
  assert(script !== undefined, "one entry gives one file");
  await browser.addInitScript(script.text);
}

async function savePngs(page: Page, stem: string): Promise<void> {
  const looks = [
    ["dark", "dark", DESK],
    ["phone", "light", PHONE],
    ["light", "light", DESK],
  ] as const;
  for (const [name, colorScheme, size] of looks) {
    await page.emulateMedia({ colorScheme });
    await page.setViewportSize(size);
    await pause(REDRAW_MS);
    await page.screenshot({ path: `${stem}-${name}.png`, fullPage: true });
  }
}

/** A new account, to which one payment fails and one succeeds. */
async function payNewcomer({ url, chainId }: Testnet): Promise<AccountId> {
  const to = accountFromSeed(generateSeed())?.id;
  assert(to !== undefined, "a generated seed is valid");
  const payer = createTrader({ rpc: createRpc({ baseUrl: url, deadlineMs: WAIT_MS_MAX }), chainId, account: testnetAccount(1) });
  const payment = transfer({ to, asset: 1, amount: 12_500_000n });
  await payer.send([payment]);
  await payer.send(linked([openAccount({ account: to, asset: 1 }), payment]));
  return to;
}

async function visitExplorer(page: Page, testnet: Testnet, shoot: Shoot): Promise<void> {
  await page.goto(`${testnet.url}/#/faucet/${await payNewcomer(testnet)}`);
  await page.getByRole("button", { name: "Send" }).click();
  await page.getByText(/^Sent /).waitFor();
  await shoot("faucet");
  await page.getByRole("status").getByRole("link").first().click();
  await page.locator(".balance:last-child .seal.proven").waitFor();
  await shoot("account");
  await page.getByRole("link", { name: /^Failed/ }).click();
  await page.locator(".facts .seal.proven").nth(2).waitFor();
  await shoot("transaction");
  await page.getByRole("link", { name: /^Block / }).click();
  await page.locator(".title .seal.proven").waitFor();
  await shoot("block");
  await page.getByRole("link", { name: "Explorer" }).click();
  await page.locator("tbody tr").first().waitFor();
  await shoot("explorer");
}

async function visitMarket(page: Page, shoot: Shoot): Promise<void> {
  await openPage(page, "Markets");
  await page.getByRole("button", { name: "Use a test account" }).click();
  const buy = page.getByRole("button", { name: /^Buy \w/ });
  await page.getByLabel(/^Size/).fill("2");
  await buy.click();
  await page.locator(".fills .seal.proven").first().waitFor();
  await page.locator(".bids button").last().click();
  await page.getByLabel(/^Price/).fill((0.9 * Number(await page.getByLabel(/^Price/).inputValue())).toFixed(0));
  await buy.click();
  await page.locator(".orders li").waitFor();
  await page.getByLabel("Order type").selectOption("market");
  await shoot("market");
}

/** Cuts off one validator, which the chain tolerates, and then a second. */
async function partition(page: Page): Promise<void> {
  await openPage(page, "Chaos");
  await page.getByRole("button", { name: /^v3,/ }).press("ArrowRight");
  await page.locator(".faults li").waitFor();
  await pause(ONE_CUT_OFF_MS);
  await page.getByRole("button", { name: /^v2,/ }).press("ArrowRight");
  await page.locator(".headline.stopped").waitFor();
  await pause(ONE_CUT_OFF_MS / 3);
}
