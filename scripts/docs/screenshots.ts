/** Uses the dashboard of a fresh testnet as a user would, and takes pictures of it. */

import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { buildSync } from "esbuild";
import type { BrowserContext, Page } from "playwright-core";
import { accountFromSeed, createRpc, createTrader, generateSeed, linked, openAccount, transfer } from "../../client/index.ts";
import { testnetAccount } from "../../client/testnet.ts";
import { PROJECT_ROOT } from "../../command/runtimes.ts";
import { assert } from "../../types/assert.ts";
import type { AccountId } from "../../types/ids.ts";
import { openBrowser } from "../bench/chromium.ts";
import { startTestnet, type Testnet } from "../entries/testnet.ts";
import { openPage } from "./open_page.ts";

export interface ScreenshotOptions {
  /** Starts the testnet for the pictures of the trading screen. */
  readonly startVenue: () => Promise<{ readonly testnet: Testnet } & AsyncDisposable>;
  readonly chromium: string;
  /** For the chaos console. The other SVGs go beside it. */
  readonly svgFile: string;
  /** Undefined: only the SVGs are made. */
  readonly pngDirectory: string | undefined;
  readonly print: (line: string) => void;
}

type Shoot = (name: string) => Promise<void>;

const DESK = { width: 1_280, height: 800 };
const LOW = { width: 1_280, height: 660 };
const WIDE = { width: 1_440, height: 900 };
const PHONE = { width: 390, height: 844 };
const WAIT_MS_MAX = 90_000;
/** How long the chain runs undisturbed, so that the charts have something to show. */
const WARM_UP_MS = 25_000;
const ONE_CUT_OFF_MS = 6_000;
/** Charts are drawn again a frame or two after a change of size or colours. */
const REDRAW_MS = 400;
const SVG_BYTES_MAX = 200_000;
const APPLICATION_SVG = "application-page.svg";
const APPLICATION_TITLE = "The page of an application: a table whose rows the browser has verified, and a form for each operation";
const TRADING_SVG = "trading-screen.svg";
const TRADING_TITLE = "The trading screen: candles, the order book, the order ticket, and a position that the browser has verified";
/** Candles of one second fill the chart in this time. */
const CANDLES_MS = 60_000;
const CHAOS_TITLE = "The chaos console: a partition splits four validators into two groups, neither has a quorum, and the page says why";

export async function takeScreenshots(options: ScreenshotOptions): Promise<void> {
  await using browser = await openBrowser(options.chromium);
  browser.setDefaultTimeout(WAIT_MS_MAX);
  await addSvgExport(browser);
  await drawTrading(browser, options);
  await drawChaos(browser, options);
  await drawApplication(browser, options);
}

async function drawApplication(browser: BrowserContext, options: ScreenshotOptions): Promise<void> {
  options.print("starting a testnet with the application of init");
  await using testnet = await startTestnet({ application: join(PROJECT_ROOT, "examples", "names.ts") });
  await using page = await browser.newPage();
  await page.setViewportSize(LOW);
  await page.goto(await testnet.openDashboard());
  await openPage(page, "names");
  const send = async (operation: string, fields: Readonly<Record<string, string>>, said: RegExp): Promise<void> => {
    const form = page.getByRole("form", { name: operation, exact: true });
    for (const [name, text] of Object.entries(fields)) await form.getByLabel(name).fill(text);
    await form.getByRole("button", { name: "Send" }).click();
    await form.getByText(said).waitFor();
  };
  for (const [account, name] of ["ada", "alan", "edsger", "grace", "leslie"].entries()) {
    await page.getByLabel("Send as").selectOption(`${account}`);
    await send("claim", { name, url: `https://${name}.example` }, /^Succeeded/);
    await page.locator("tbody .seal.proven").nth(account).waitFor();
  }
  await send("release", { name: "ada" }, /^Failed/);
  await saveSvg(page, { file: join(dirname(options.svgFile), APPLICATION_SVG), title: APPLICATION_TITLE }, options);
  await shooterOf(page, options)("application");
}

async function drawChaos(browser: BrowserContext, options: ScreenshotOptions): Promise<void> {
  options.print("starting a testnet of four validators");
  await using testnet = await startTestnet({ name: "local", validators: 4, markets: 2, makers: 2, takers: 3, port: 0 });
  await using page = await browser.newPage();
  await page.setViewportSize(DESK);
  await page.goto(await testnet.openDashboard());
  const warmUp = pause(WARM_UP_MS, undefined, { ref: false });
  const shoot = shooterOf(page, options);
  if (options.pngDirectory !== undefined) {
    await visitExplorer(page, testnet, shoot);
    await visitMarket(page, shoot);
    await page.getByRole("link", { name: "Overview" }).click();
    await page.locator(".headline.final .seal.proven").waitFor();
    await shoot("overview");
  }
  await warmUp;
  await partition(page);
  await saveSvg(page, { file: options.svgFile, title: CHAOS_TITLE }, options);
  await shoot("chaos");
}

async function drawTrading(browser: BrowserContext, options: ScreenshotOptions): Promise<void> {
  options.print("starting a testnet with a perpetual");
  await using venue = await options.startVenue();
  await pause(CANDLES_MS);
  await using page = await browser.newPage();
  await page.setViewportSize(WIDE);
  await page.emulateMedia({ colorScheme: "dark" });
  await page.goto(await venue.testnet.openDashboard());
  await openPosition(page);
  await saveSvg(page, { file: join(dirname(options.svgFile), TRADING_SVG), title: TRADING_TITLE }, options);
  const shoot = shooterOf(page, options);
  await shoot("perpetual");
  await openPage(page, "Portfolio");
  await page.locator(".curve").waitFor();
  await shoot("portfolio");
}

const shooterOf =
  (page: Page, { pngDirectory, print }: ScreenshotOptions): Shoot =>
  async (name) => {
    if (pngDirectory === undefined) return;
    await savePngs(page, join(pngDirectory, name));
    print(`wrote ${join(pngDirectory, name)}-*.png`);
  };

async function saveSvg(
  page: Page,
  { file, title }: Readonly<Record<"file" | "title", string>>,
  { print }: ScreenshotOptions,
): Promise<void> {
  const svg = await page.evaluate<string>(`(scrollTo(0, 0), pageToSvg(${JSON.stringify(title)}))`);
  assert(svg.length <= SVG_BYTES_MAX, `the SVG has ${svg.length} bytes, and may have ${SVG_BYTES_MAX}`);
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, svg);
  print(`wrote ${file}`);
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

const fieldOf = (page: Page, name: string) => page.getByRole("textbox", { name, exact: true });

async function visitMarket(page: Page, shoot: Shoot): Promise<void> {
  await openPage(page, "Markets");
  await page.getByRole("button", { name: "Use a test account" }).click();
  await page.getByRole("row", { name: /^USD Spot/ }).waitFor();
  await fieldOf(page, "Size").fill("2");
  await page.getByRole("button", { name: /^Buy \w/ }).click();
  await page.getByRole("tab", { name: "Fills" }).click();
  await page.locator("td .seal.proven").first().waitFor();
  await shoot("market");
}

/** Buys with a take-profit and a stop-loss, and leaves the next order typed. */
async function openPosition(page: Page): Promise<void> {
  await openPage(page, "Perpetuals");
  await page.getByRole("button", { name: "Use a test account" }).click();
  await page.getByText("Perpetuals equity").waitFor();
  const bid = Number((await page.locator(".bids button").first().textContent())?.replaceAll(",", ""));
  await fieldOf(page, "Size").fill("0.5");
  await page.getByLabel("Take profit / Stop loss").check();
  await fieldOf(page, "Take profit").fill((1.02 * bid).toFixed(0));
  await fieldOf(page, "Stop loss").fill((0.98 * bid).toFixed(0));
  await page.getByRole("button", { name: /^Buy \w/ }).click();
  await page.getByText(/^Filled /).waitFor();
  await page.getByLabel("Take profit / Stop loss").uncheck();
  await page.getByRole("button", { name: "Limit", exact: true }).click();
  await fieldOf(page, "Limit price").fill((0.996 * bid).toFixed(0));
  await fieldOf(page, "Size").fill("0.25");
  await page.getByRole("button", { name: /^Buy \w/ }).click();
  await page.getByRole("tab", { name: "Open orders (3)" }).waitFor();
  await page.getByText("The order is open in the book.").waitFor();
  // Reading the notification of the fill removes it from above the account's figures.
  await page.getByRole("button", { name: /^Notifications, [1-9]/ }).click();
  await page.getByRole("button", { name: "Mark all as read" }).press("Enter");
  await fieldOf(page, "Size").fill("0.2");
  await page.locator(".summary.proven").waitFor();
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
