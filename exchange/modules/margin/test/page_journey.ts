/** The pages of perpetuals as a trader and the venue use them, in a real browser. */

import { readFileSync } from "node:fs";
import type { Page } from "playwright-core";
import type { Test } from "tap";
import { openBrowser } from "../../../../scripts/bench/chromium.ts";
import { openPage } from "../../../../scripts/docs/open_page.ts";
import { checkLayout } from "../../../../test/client/dashboard/layout.ts";
import { DESK, lieAbout, WAIT_MS_MAX, watchErrors } from "../../../../test/testnet/dashboard_journeys.ts";
import { executable } from "../../../../test/testnet/example_page.ts";

const button = (page: Page, name: string | RegExp) => page.getByRole("button", { name, exact: true });
const field = (page: Page, name: string) => page.getByRole("textbox", { name, exact: true });
const table = (page: Page, name: string) => page.getByRole("table", { name });
const openTab = (page: Page, name: string) => page.getByRole("tab", { name }).click();
const ticketSays = (page: Page, hasText: string | RegExp) =>
  page.getByRole("region", { name: "Order ticket" }).filter({ hasText }).waitFor();

/** A market maker quotes BTC-PERP around 50,000 meanwhile. */
export async function checkPages(t: Test, address: string): Promise<void> {
  await using browser = await openBrowser(executable ?? "");
  browser.setDefaultTimeout(WAIT_MS_MAX);
  const errors = watchErrors(browser);
  const page = await browser.newPage();
  await page.setViewportSize(DESK);
  await page.goto(address);
  await openPage(page, "Perpetuals");
  await page.locator(".market-bar", { hasText: /^BTC-PERP10×Mark50,\d00\.0Index50,\d00\.0.*Countdown-?[\d.]+% \d\d:\d\d/ }).waitFor();
  await findMarket(page);
  await trade(t, page);
  await protect(t, page);
  await checkLayout(t, page);
  t.notMatch(await page.locator("main").ariaSnapshot(), /\b(tick|lot|grain)s?\b|asset \d|market \d/i);
  await checkDistrust(t, page);
  await checkRisk(t, page);
  await openPage(page, "Perpetuals");
  await button(page, "Close BTC-PERP").click();
  await button(page, "Market close").click();
  await page.getByText("No open positions.").waitFor();
  await restOrders(t, page);
  await checkHistory(t, page);
  await tradeWithoutMargin(t, page);
  t.same(errors, []);
}

/** By keyboard. */
async function findMarket(page: Page): Promise<void> {
  await button(page, "BTC-PERP").press("Enter");
  await page.getByRole("searchbox").fill("doge");
  await page.getByText("No market matches.").waitFor();
  await page.getByRole("searchbox").fill("btc perp");
  await table(page, "Markets").waitFor();
  await page.keyboard.press("Enter");
  await page.waitForURL(/#\/perpetuals\/\d/);
  await page.getByRole("dialog").waitFor({ state: "detached" });
}

async function trade(t: Test, page: Page): Promise<void> {
  await button(page, "Use a test account").click();
  await ticketSays(page, "Available10,000.00 USD");
  await field(page, "Size").fill("3");
  await ticketSays(page, /This needs more margin than is available\..*This order needs [\d,.]+ USD more in Perpetuals/);
  await field(page, "Size").fill("1");
  await page.getByLabel("Reduce only").check();
  await ticketSays(page, "This would not reduce a position.");
  await page.getByLabel("Reduce only").uncheck();
  await ticketSays(
    page,
    /Taker fee22\.\d\d USDAccount margin0\.00 → 5,0\d0\.00 USDLiquidation price42,[\d.]+ USDEncrypted against front-running/,
  );
  await page.getByLabel("Take profit / Stop loss").check();
  await field(page, "Stop loss").fill("44000");
  await button(page, "Buy BTC-PERP").click();
  await ticketSays(page, /Filled 1\.000 BTC at 50,[\d.]+ USD\./);
  await table(page, "Positions").locator(".seal.proven").waitFor();
  await page.getByText("Position sizes and balances verified in your browser").waitFor();
  t.match(await table(page, "Positions").textContent(), /BTC-PERPLong 1\.000[\d,.]+-\d.*42,[\d.]+.*– \/ 44,000\.0/);
  t.match(await page.locator(".plot").getAttribute("aria-label"), /Long 1\.000 at 50,.*Liquidation at 42,.*Stop loss at 44,000\.0/);
  await page.getByLabel("Take profit / Stop loss").uncheck();
}

async function protect(t: Test, page: Page): Promise<void> {
  await button(page, "TP/SL of BTC-PERP").click();
  t.equal(await field(page, "Stop loss").inputValue(), "44000.0");
  await field(page, "Stop loss").fill("60000");
  await page.keyboard.press("Enter");
  await page.getByText(/The trigger price of a stop that sells must be below the mark, 50/).waitFor();
  await field(page, "Stop loss").fill("45000");
  await field(page, "Take profit").fill("60000");
  await button(page, "Confirm").click();
  await table(page, "Positions").getByText("60,000.0 / 45,000.0").waitFor();
  await openTab(page, "Open orders (2)");
  await button(page, "Cancel take-profit sell of 1.000 BTC-PERP at 60,000.0").click();
  await openTab(page, "Open orders (1)");
  await openTab(page, "Positions");
}

/** The node first reports a false size, and then nothing. */
async function checkDistrust(t: Test, page: Page): Promise<void> {
  await lieAbout(page, /queries\/health/, ['"size":1000,', '"size":9000,']);
  await page.getByText("not proven: was 1.000").waitFor();
  t.equal(await page.locator(".holdings .seal.proven").count(), 0, "a size that the node made up gets no seal");
  await page.unrouteAll({ behavior: "wait" });

  await table(page, "Positions").getByText("Long 1.000").waitFor();
  await field(page, "Size").fill("0.1");
  await page.route(/\/v1\//, (route) => route.abort());
  await page.locator(".screen.stale", { hasText: /The figures are stale: they are from \d\d:/ }).waitFor();
  t.match(await table(page, "Positions").textContent(), "Long 1.000", "the last figures stay");
  t.equal(await button(page, "Buy BTC-PERP").getAttribute("aria-disabled"), "true", "no order is sent on stale prices");
  await page.unrouteAll({ behavior: "wait" });
  await page.locator(".screen:not(.stale)").waitFor();
  t.equal(await field(page, "Size").inputValue(), "0.1", "it catches up, and keeps what was typed");
}

async function checkRisk(t: Test, page: Page): Promise<void> {
  await openPage(page, "Risk");
  await table(page, "Least healthy accounts").waitFor();
  t.match(await table(page, "Contracts").textContent(), /BTC-PERPlive50,\d00\.0[\d,.]+20,000,00010%5,0\d\d\.\d\d3,750\.00/);
  t.match(await table(page, "Distance to liquidation").textContent(), /being liquidated00\.00.*10% to 20%255,110\.00over 20%260,120/);
  await checkLayout(t, page);
}

/** A bracket follows its entry, and a stop can open a position. */
async function restOrders(t: Test, page: Page): Promise<void> {
  await button(page, "Limit").click();
  await field(page, "Limit price").fill("49000");
  await page.getByLabel("Size unit").selectOption("quote");
  await field(page, "Size").fill("4900");
  await page.getByLabel("Take profit / Stop loss").check();
  await field(page, "Stop loss").fill("48000");
  await ticketSays(page, /Order size0\.100 BTC.*At the stop loss-100\.00 USD/);
  await button(page, "Buy BTC-PERP").click();
  await ticketSays(page, "The order is open in the book.");
  await openTab(page, "Open orders (2)");
  await button(page, "Amend limit buy of 0.100 BTC-PERP at 49,000.0").click();
  await field(page, "New price").fill("48500");
  await field(page, "New size").fill("0.2");
  await button(page, "Confirm").click();
  await button(page, "Amend stop sell of 0.200 BTC-PERP at 48,000.0").click();
  await field(page, "New trigger price").fill("47500");
  await field(page, "New size").fill("0.15");
  await button(page, "Confirm").click();
  await button(page, "Cancel stop sell of 0.150 BTC-PERP at 47,500.0").waitFor();
  await checkLayout(t, page);
  await button(page, "Cancel limit buy of 0.200 BTC-PERP at 48,500.0").click();
  await page.getByText("No open orders.").waitFor();

  await page.getByLabel("Time in force").selectOption("immediateOrCancel");
  await field(page, "Size").fill("4900");
  await button(page, "Buy BTC-PERP").click();
  await ticketSays(page, "The order found no match at 49,000.0 or better, and was cancelled.");
  await page.getByText("No open orders.").waitFor();

  await button(page, "Stop").click();
  await field(page, "Trigger price").fill("52000");
  await field(page, "Limit price").fill("52100");
  await field(page, "Size").fill("4900");
  await ticketSays(page, "A stop is not encrypted");
  await button(page, "Buy BTC-PERP").click();
  await table(page, "Open orders")
    .filter({ hasText: /Stop limit.*52,100\.0.*Mark ≥ 52,000\.0/ })
    .waitFor();
  await button(page, "Cancel all").click();
  await page.getByText("No open orders.").waitFor();
}

async function checkHistory(t: Test, page: Page): Promise<void> {
  await openPage(page, "Portfolio");
  await page
    .getByRole("region", { name: "Profit" })
    .filter({ hasText: /Net profit-\d.*Fees-4\d\.\d\d USD.*Volume100,/ })
    .waitFor();
  await openTab(page, "Order history");
  await table(page, "Order history").getByText("No match").waitFor();
  await button(page, "Triggers").click();
  await table(page, "Order history").getByText("Position closed").waitFor();
  await openTab(page, "Funding");
  await table(page, "Funding").waitFor();
  await openTab(page, "Fills");
  await table(page, "Fills").locator(".seal.proven").first().waitFor();
  const [download] = await Promise.all([page.waitForEvent("download"), button(page, "Export CSV").click()]);
  const [head, ...rows] = readFileSync(await download.path(), "utf8")
    .trimEnd()
    .split("\r\n");
  t.equal(head, '\uFEFF"Time","Market","Side","Type","Price","Size","Value","Fee","Realized profit","Payment"');
  t.match(rows[0], /^"\d{4}-.*Z","BTC-PERP","sell","taker",\d+\.\d,[\d.]+,[\d.]+,[\d.]+,-[\d.]+,0$/);
  await checkLayout(t, page);
}

/** An account that was borrowed on another page is in the state of this unused subaccount. */
async function tradeWithoutMargin(t: Test, page: Page): Promise<void> {
  await openPage(page, "Perpetuals");
  await page.getByLabel("Subaccount").fill("2");
  await ticketSays(page, "Your first order needs margin.");
  await field(page, "Size").fill("0.01");
  await ticketSays(page, /This order needs \d\d\.00 USD more in Perpetuals/);
  t.equal(await button(page, "Buy BTC-PERP").getAttribute("aria-disabled"), "true");
  await checkLayout(t, page);
  await field(page, "USD to move").fill("500");
  await button(page, "Move to Perpetuals").click();
  await page.locator(".first-deposit").waitFor({ state: "detached" });
  await page.getByRole("slider", { name: "Leverage" }).fill("2");
  await page.getByRole("slider", { name: "Share" }).fill("100");
  await ticketSays(page, "Order size0.019 BTC");
  await button(page, "Buy BTC-PERP").click();
  await button(page, "Close BTC-PERP").click();
  await button(page, "Market close").click();
  await page.getByText("No open positions.").waitFor();

  await button(page, "Transfer").click();
  for (const [from, to] of [
    ["Perpetuals", "Spot"],
    ["Spot", "Perpetuals"],
  ]) {
    await page.getByRole("combobox", { name: "From" }).selectOption(from);
    await page.getByRole("combobox", { name: "To", exact: true }).selectOption(to);
    await field(page, "Amount").fill("100");
    await button(page, "Move").click();
    await page.getByText(`Moved 100 USD from ${from} to ${to}.`).waitFor();
  }
}
