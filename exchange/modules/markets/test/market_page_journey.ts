/** The market page as a trader uses it, in a real browser on a testnet with markets and traders. */

import type { Page } from "playwright-core";
import type { Test } from "tap";
import { openBrowser } from "../../../../scripts/bench/chromium.ts";
import { openPage } from "../../../../scripts/docs/open_page.ts";
import { checkLayout } from "../../../../test/client/dashboard/layout.ts";
import { DESK, lieAbout, WAIT_MS_MAX, watchErrors } from "../../../../test/testnet/dashboard_journeys.ts";
import { executable } from "../../../../test/testnet/example_page.ts";

/** Collects the texts that the page draws on canvases. */
const RECORD_LABELS = `globalThis.labels = [];
const { fillText } = CanvasRenderingContext2D.prototype;
CanvasRenderingContext2D.prototype.fillText = function (text, ...place) { labels.push(text); fillText.call(this, text, ...place); };`;

/** `seed` is of an account that has traded. */
export async function checkTrading(t: Test, { address, seed }: { readonly address: string; readonly seed: string }): Promise<void> {
  await using browser = await openBrowser(executable ?? "");
  browser.setDefaultTimeout(WAIT_MS_MAX);
  const errors = watchErrors(browser);
  await browser.addInitScript(RECORD_LABELS);
  const page = await browser.newPage();
  await page.setViewportSize(DESK);
  await page.goto(`${address}#/markets`);
  await page.getByRole("heading", { name: "ETH/USD" }).waitFor();
  const figures = /^Last price[\d.]+24h change[+-]?[\d.]+ \/ [+-]?[\d.]+%24h volume[\d,.]+ USD24h high[\d.]+24h low[\d.]+/;
  await page.locator(".market-bar dl", { hasText: figures }).waitFor();
  await checkOrders(t, page);
  await checkLayout(t, page);
  t.notMatch(await page.locator("main").ariaSnapshot(), /\b(tick|lot|grain)s?\b|asset \d|market \d/i);
  await checkCandles(t, page);
  await checkReceipt(t, page);
  await checkOwnSeed(t, page, seed);
  t.same(errors, []);
}

async function checkOrders(t: Test, page: Page): Promise<void> {
  const field = (name: string) => page.getByRole("textbox", { name, exact: true });
  const size = field("Size");
  const price = field("Limit price");
  const buy = page.getByRole("button", { name: "Buy ETH" });
  await page.getByRole("button", { name: "Use a test account" }).click();
  await buy.waitFor();
  t.equal(await page.locator(".ticket .failed").count(), 0, "an account without ETH deposits only USD");
  await size.fill("0.001");
  await page.getByText(/the minimum in ETH\/USD is 10 USD: at [\d.]+ that takes at least [\d.]+ ETH/).waitFor();
  t.equal(await buy.getAttribute("aria-disabled"), "true");
  await size.fill("2");
  await page.locator(".costs", { hasText: /Value[\d.]+ USDTaker fee<?[\d.]+ USDYou pay[\d.]+ USD/ }).waitFor();
  await buy.click();
  await page.getByText(/Filled 2\.0+ ETH at [\d.]+ USD\./).waitFor();
  await page.getByRole("row", { name: "ETH Spot 2 2 0 verified" }).waitFor();
  await page.getByRole("tab", { name: "Fills" }).click();
  await page
    .getByRole("row", { name: /ETH\/USD Buy \w+ [\d.]+ [\d.]+ [\d.]+ <?[\d.]+ verified$/ })
    .first()
    .waitFor();

  // The book moves, so the price is read at the moment of the click.
  await page.evaluate(`addEventListener("click", ({ target }) => (globalThis.clicked = target.textContent), true)`);
  await page.locator(".asks button").last().click();
  t.equal(await price.inputValue(), await page.evaluate("clicked"), "a click on a price makes a limit order of it");
  await page.locator(".bids button").first().press("Enter");
  t.equal(await price.inputValue(), await page.evaluate("clicked"), "so does the keyboard");

  await price.fill("70");
  await size.fill("2");
  await buy.click();
  await page.getByRole("button", { name: "Go back" }).click();
  await price.fill("7");
  await buy.click();
  await page.getByRole("tab", { name: "Open orders (1)" }).waitFor();
  await page.reload();
  await page.getByRole("tab", { name: "Open orders (1)" }).click();
  await page.getByRole("button", { name: /^Cancel limit buy of 2\.0+ ETH\/USD at 7\.0+$/ }).click();
  await page.getByText("No open orders.").waitFor();
  t.pass("after a reload the borrowed account can still cancel its order");
  await page.getByRole("button", { name: "Transfer" }).click();
  await page.getByRole("combobox", { name: "Asset" }).selectOption("ETH");
  await page.getByRole("combobox", { name: "From" }).selectOption("spot");
  await page.getByLabel("Amount").fill("0.001");
  await page.getByRole("button", { name: "Move", exact: true }).click();
  await page.getByText("Moved 0.001 ETH from Spot to Main account.").waitFor();
  t.pass("a transfer opens the main account in an asset that it never had");
  await page.keyboard.press("Escape");
  await page.getByRole("tab", { name: "Trades" }).click();
  await page.getByRole("table", { name: "Trades" }).getByRole("rowheader").first().waitFor();
}

/** The node's candles are replaced by ones whose close is their number. */
async function checkCandles(t: Test, page: Page): Promise<void> {
  const startMs = Date.UTC(2030, 0, 1, 12);
  let total = 100;
  await page.route(/\/candles\?/, (route) => {
    const all = Array.from({ length: total }, (_, index) => {
      const open = 1_000 + index;
      const close = 1_001 + index;
      return { startMs: startMs + 60_000 * index, open, high: close, low: open, close, size: 1, trades: 1 };
    });
    const count = Number(new URL(route.request().url()).searchParams.get("count"));
    return route.fulfill({ json: { market: 1, span: "1m", candles: all.slice(-count) } });
  });
  const clock = new Intl.DateTimeFormat("en-GB", { timeStyle: "short" });
  const untilAxisShows = (from: number, to: number) => {
    const times = Array.from({ length: to - from }, (_, index) => clock.format(startMs + 60_000 * (from + index)));
    return page.waitForFunction((wanted) => globalThis.labels.splice(0).some((label) => wanted.includes(label)), times);
  };
  await page.getByRole("button", { name: "1m", exact: true }).click();
  await untilAxisShows(70, 100);
  total = 160;
  await untilAxisShows(130, 160);
  t.pass("the time axis follows new candles");

  const shown = (): Promise<string> => page.locator(".ohlc").textContent();
  const newest = await shown();
  await page.locator(".plot").hover({ position: { x: 60, y: 100 } });
  await page.locator(".ohlc", { hasNotText: newest }).waitFor();
  t.match(await shown(), /^O [\d.]+\s+H [\d.]+\s+L [\d.]+\s+C [\d.]+\s+Volume [\d.]+ ETH$/, "the candle under the pointer");
  await page.evaluate("labels.length = 0");
  for (let click = 0; click < 3; click++) await page.getByRole("button", { name: "Zoom out" }).click();
  await untilAxisShows(0, 61);
  t.equal(await page.getByRole("link", { name: "TradingView" }).getAttribute("href"), "https://www.tradingview.com/");
  await page.unrouteAll({ behavior: "wait" });
}

/** Goes to the trader's last order. Then the node reports another result for it, and another time for its block. */
async function checkReceipt(t: Test, page: Page): Promise<void> {
  await page.locator(".identity header a").click();
  await page.getByRole("link", { name: /^Placed an order to buy 2\.0+ ETH at 7\.0+ USD \(ETH\/USD, limit/ }).click();
  await page.locator(".result .seal.proven").waitFor();
  t.match(await page.locator(".journey").textContent(), /submitted.*order final.*decrypted.*executed/);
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

/** The node reports other prices for the account's trades. */
async function checkOwnSeed(t: Test, page: Page, seed: string): Promise<void> {
  await openPage(page, "Markets");
  await page.getByRole("button", { name: "Forget the key" }).click();
  await lieAbout(page, /\/trades\?/, ['"price":', '"price":1']);
  await page.getByLabel("Seed of your account").fill("abc");
  await page.keyboard.press("Enter");
  await page.getByText("A seed has 64 hex digits.").waitFor();
  await page.getByLabel("Seed of your account").fill(seed);
  await page.keyboard.press("Enter");
  await page.getByRole("tab", { name: "Fills" }).click();
  t.match(await page.locator(".holdings td [role=alert]").first().textContent(), /Invalid data from this node/);
  const stored = await page.evaluate("Object.keys({ ...sessionStorage, ...localStorage })");
  t.same(stored, ["sealstone-candles"], "an entered seed is not stored, nor a forgotten one");
  await page.getByRole("button", { name: "Transfer" }).click();
  await page.getByRole("combobox", { name: "From" }).selectOption("spot");
  await page.getByLabel("Amount").fill("0.05");
  await page.getByRole("button", { name: "Move", exact: true }).click();
  await page.getByText("Moved 0.05 USD from Spot to Main account.").waitFor();
  await page.unrouteAll({ behavior: "wait" });
}
