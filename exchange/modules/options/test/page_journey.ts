/** The page of options as a trader uses it, in a real browser. */

import type { Test } from "tap";
import { openBrowser } from "../../../../scripts/bench/chromium.ts";
import { openPage } from "../../../../scripts/docs/open_page.ts";
import { checkLayout } from "../../../../test/client/dashboard/layout.ts";
import { DESK, WAIT_MS_MAX, watchErrors } from "../../../../test/testnet/dashboard_journeys.ts";
import { executable } from "../../../../test/testnet/example_page.ts";

/** `call` is quoted at 1,200 and 1,900, and `account` holds one of it. */
export async function checkPage(t: Test, address: string, { call, account }: Readonly<Record<"call" | "account", string>>): Promise<void> {
  await using browser = await openBrowser(executable ?? "");
  browser.setDefaultTimeout(WAIT_MS_MAX);
  const errors = watchErrors(browser);
  const page = await browser.newPage();
  const table = (name: string) => page.getByRole("table", { name });
  await page.setViewportSize(DESK);
  await page.goto(address);
  await openPage(page, "Options");
  t.match(await table("Option chain").textContent(), /50,000\.060\.00%1,200\.01,\d{3}\.\d1,900\.00\.5\d/);
  await page.getByLabel("Account to look at").fill(account);
  await table("Positions")
    .getByRole("link", { name: `Long 1.000 ${call}` })
    .click();
  await page.getByRole("heading", { name: call }).waitFor();
  await page.getByRole("button", { name: "Use a test account" }).click();
  await page.getByText("10,000.00 USD").first().waitFor();
  await page.getByRole("textbox", { name: "Size" }).fill("2");
  await page.locator(".estimate", { hasText: /Value3,800\.00 USDTaker fee0\.045% of the forward/ }).waitFor();
  await page.getByRole("button", { name: `Buy ${call}` }).click();
  await table("Positions").getByText(`Long 2.000 ${call}`).waitFor();
  t.match(await table("Greeks").textContent(), /BTC-PERP1\.0\d\d0\.000\d+/);
  await page.getByRole("button", { name: `Close ${call}` }).click();
  await page.getByRole("button", { name: "25%" }).click();
  await page.getByRole("button", { name: "Close at 1,200.0" }).waitFor();
  await page.keyboard.press("Escape");
  await page.getByRole("button", { name: "Notifications, 1 unread" }).waitFor();
  await checkLayout(t, page);
  t.notMatch(await page.locator("main").ariaSnapshot(), /\b(tick|lot|grain)s?\b|asset \d|market \d/i);
  await page.setViewportSize(DESK);
  await openPage(page, "Perpetuals");
  await page.getByRole("heading", { name: /^BTC-PERP/ }).waitFor();
  await page.getByText("Maintenance margin").waitFor();
  t.same(errors, []);
}
