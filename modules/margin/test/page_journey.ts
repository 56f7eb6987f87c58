/** The pages of perpetuals as a trader and the venue use them, in a real browser. */

import type { Page } from "playwright-core";
import type { Test } from "tap";
import { openBrowser } from "../../../scripts/bench/chromium.ts";
import { openPage } from "../../../scripts/docs/open_page.ts";
import { checkLayout } from "../../../test/client/dashboard/layout.ts";
import { DESK, lieAbout, WAIT_MS_MAX, watchErrors } from "../../../test/testnet/dashboard_journeys.ts";
import { executable } from "../../../test/testnet/example_page.ts";

/** A market maker quotes BTC-PERP around 50,000 meanwhile. */
export async function checkPages(t: Test, address: string): Promise<void> {
  await using browser = await openBrowser(executable ?? "");
  browser.setDefaultTimeout(WAIT_MS_MAX);
  const errors = watchErrors(browser);
  const page = await browser.newPage();
  await page.setViewportSize(DESK);
  await page.goto(address);
  await openPage(page, "Perpetuals");
  await page.getByRole("heading", { name: /^BTC-PERP 50,\d00\.0$/ }).waitFor();
  await trade(t, page);
  await checkLayout(t, page);
  t.notMatch(await page.locator("main").ariaSnapshot(), /\b(tick|lot|grain)s?\b|asset \d|market \d/i);

  await lieAbout(page, /queries\/health/, ['"size":1000,', '"size":9000,']);
  await page.getByText(/^not proven: it was 1\.000 in block/).waitFor();
  t.equal(await page.locator(".account .seal.proven").count(), 0, "a size that the node made up gets no seal");
  await page.unrouteAll({ behavior: "wait" });

  await page.setViewportSize(DESK);
  await page.getByRole("link", { name: "Risk" }).click();
  await page.getByRole("table", { name: "Least healthy accounts" }).waitFor();
  t.match(
    await page.getByRole("table", { name: "Contracts" }).textContent(),
    /BTC-PERPlive50,\d00\.0[\d,.]+20,000,00010%5,0\d\d\.\d\d3,750\.00/,
  );
  t.match(
    await page.getByRole("table", { name: "Distance to liquidation" }).textContent(),
    /being liquidated00\.00.*10% to 20%255,110\.00over 20%260,120/,
  );
  await checkLayout(t, page);

  await page.getByRole("link", { name: "BTC-PERP" }).click();
  await page.getByRole("button", { name: "Close BTC-PERP" }).click();
  await page.getByRole("table", { name: "Positions" }).waitFor({ state: "detached" });
  await tradeWithoutMargin(t, page);
  t.same(errors, []);
}

/** An account that was borrowed on another page is in the state of this unused subaccount. */
async function tradeWithoutMargin(t: Test, page: Page): Promise<void> {
  const button = (name: string) => page.getByRole("button", { name });
  await page.getByLabel("Subaccount").fill("2");
  await page.getByLabel("Size (BTC)").fill("0.01");
  await page.getByText("Orders need margin in subaccount 2.").waitFor();
  await button("Buy BTC-PERP").click();
  t.match(await page.locator(".trade .failed").textContent(), "Failed: subaccount not found. Deposit margin first.");
  await checkLayout(t, page);
  await page.getByLabel("First deposit (USD)").fill("500");
  await button("Deposit USD").click();
  await page.locator(".first-deposit").waitFor({ state: "detached" });
  await button("Buy BTC-PERP").click();
  await button("Close BTC-PERP").click();
  await page.getByRole("table", { name: "Positions" }).waitFor({ state: "detached" });
}

async function trade(t: Test, page: Page): Promise<void> {
  const button = (name: string | RegExp) => page.getByRole("button", { name });
  await button("Use a test account").click();
  await page.getByText("10,000.00 USD").waitFor();
  await page.getByLabel("Size (BTC)").fill("3");
  await page.getByText("This needs more margin than is available.").waitFor();
  await page.getByLabel("Size (BTC)").fill("1");
  await page.getByLabel("Reduce only").check();
  await page.getByText("This would not reduce a position.").waitFor();
  await page.getByLabel("Reduce only").uncheck();
  await page.locator(".estimate", { hasText: /Initial margin5,0\d0\.00 USD/ }).waitFor();
  await button("Buy BTC-PERP").click();
  await page.getByText(/Filled 1\.000 BTC at 50,[\d.]+ USD\./).waitFor();
  await page.locator(".account .seal.proven").waitFor();
  t.match(await page.getByRole("table", { name: "Positions" }).textContent(), /Long 1\.000 BTC-PERP50,[\d.]+42,[\d.]+-\d/);
  await page.getByLabel("Trigger price of BTC-PERP").fill("60000");
  await button("Set stop").click();
  await page.getByText(/The trigger price of a stop that sells must be below the mark, 50/).waitFor();
  // A form ignores its buttons until the last action has its result.
  const accepted = page.locator(".account").getByText(/^Accepted in block/);
  await button("Set take-profit").click();
  await accepted.waitFor();
  await button("Cancel take-profit at 60,000.0").click();
  await page.getByRole("table", { name: "Orders and triggers" }).waitFor({ state: "detached" });
  await accepted.waitFor();
  await page.getByLabel("Trigger price of BTC-PERP").fill("45000");
  await button("Set stop").click();
  await button("Cancel stop at 45,000.0").waitFor();
}
