/** What a customer does on the site, by the names that a screen reader gives its controls. */

import { join } from "node:path";
import process from "node:process";
import type { Page } from "playwright-core";
import { WALLET } from "./site_browser.ts";

export const button = (page: Page, name: string | RegExp) => page.getByRole("button", { name, exact: true });
export const visit = (page: Page, name: string) =>
  page.getByRole("navigation", { name: "Sections" }).getByRole("link", { name, exact: true }).click();
export const mainAccount = (page: Page) => page.getByRole("region", { name: "Main account" });
export const underWay = (page: Page) => page.getByRole("region", { name: "Under way" });
export const positions = (page: Page) => page.getByRole("table", { name: "Positions" });

/** Saves a picture if SCREENSHOTS names a directory. */
export async function shoot(page: Page, name: string): Promise<void> {
  const { SCREENSHOTS } = process.env;
  if (SCREENSHOTS !== undefined) await page.screenshot({ path: join(SCREENSHOTS, `${name}.png`) });
}

/** Resolves with the text of a result. Throws with that of a failure. */
async function outcomeOf(page: Page, within: string, expected: RegExp): Promise<string> {
  const outcome = page.locator(`${within} [role=status]`, { hasText: expected }).or(page.locator(`${within} .failed`));
  const text = (await outcome.first().textContent()) ?? "";
  if (!expected.test(text)) throw new Error(text);
  return text;
}

export async function chooseLogin(page: Page, choice = WALLET): Promise<void> {
  if (!(await page.getByRole("dialog").isVisible())) await page.getByRole("banner").getByRole("button", { name: "Log in" }).press("Enter");
  await button(page, choice).press("Enter");
}

/** Resolves with the account's id. */
export async function logIn(page: Page, choice = WALLET): Promise<string> {
  await chooseLogin(page, choice);
  await button(page, /^Account /).press("Enter");
  const account = await page.locator(".account-id").textContent();
  await page.keyboard.press("Escape");
  return account;
}

export async function logOut(page: Page): Promise<void> {
  await button(page, /^Account /).click();
  await button(page, "Log out").click();
  await page.getByRole("banner").getByRole("button", { name: "Log in" }).waitFor();
}

async function confirmKey(page: Page, next: string): Promise<string> {
  const key = await page.locator(".seed code").textContent();
  await page.getByLabel("I have saved it").check();
  await button(page, next).click();
  return key;
}

/** On the page Transfers. Resolves with the key. */
export async function saveRecoveryKey(page: Page): Promise<string> {
  await button(page, "Save the recovery key").click();
  return confirmKey(page, "Continue");
}

export async function enterKey(page: Page, key: string): Promise<void> {
  await page.getByLabel("Recovery key", { exact: true }).fill(key);
  await page.keyboard.press("Enter");
}

/** Resolves with the new recovery key, when the site asks for the present login. */
export async function beginMove(page: Page, choice: string): Promise<string> {
  await button(page, /^Account /).click();
  await button(page, "Move to a new key").click();
  await page.getByRole("dialog").getByRole("button", { name: choice }).click();
  return confirmKey(page, "Move my account");
}

/** Resolves when the deposit is sent. */
export async function deposit(page: Page, amount: string): Promise<void> {
  await page.getByLabel("Amount (USD)").fill(amount);
  await button(page, "Deposit USD").click();
  await outcomeOf(page, ".transfer-form", /was submitted/);
}

/** Moves all but the money for fees into the margin account. */
export async function fundMargin(page: Page): Promise<void> {
  await visit(page, "Trade");
  await button(page, "Move to Perpetuals").click();
  await outcomeOf(page, ".ticket", /^Moved /);
}

export async function buyWithStop(page: Page): Promise<void> {
  const ticket = page.getByRole("region", { name: "Order ticket" });
  await ticket.getByRole("button", { name: "Market", exact: true }).click();
  await ticket.getByRole("textbox", { name: "Size", exact: true }).fill("0.01");
  await ticket.getByRole("checkbox", { name: "Take profit / Stop loss" }).check();
  await ticket.getByRole("textbox", { name: "Stop loss", exact: true }).fill("40000");
  // On a busy machine the reporters are late at times, and the contract then takes no new position.
  for (let tries = 0; tries < 60; tries++) {
    await button(page, "Buy BTC-PERP").click();
    if ((await outcomeOf(page, ".ticket", /^Filled 0\.010 BTC|waiting for a reliable price/)).startsWith("Filled")) return;
    await page.waitForTimeout(1_000);
  }
  throw new Error("the contract's price stays stale");
}

/** The ticket offers the funds of the margin account. */
export async function buySpot(page: Page): Promise<void> {
  await page.goto(new URL("#/trade/ETH-USD", page.url()).href);
  await page.getByRole("textbox", { name: "USD to move" }).fill("30");
  await button(page, "Move to Spot").click();
  await page.locator(".first-deposit").waitFor({ state: "detached" });
  await page.getByRole("textbox", { name: "Size", exact: true }).fill("0.005");
  await button(page, "Buy ETH").click();
  await outcomeOf(page, ".ticket", /^Filled 0\.005 ETH/);
}

export async function closePosition(page: Page): Promise<void> {
  await button(page, "Close BTC-PERP").click();
  await button(page, "Market close").click();
  await positions(page).waitFor({ state: "detached" });
}

/** From the margin account, which has most. `to` is typed if it is given. */
export async function withdraw(page: Page, { amount, to }: { readonly amount: string; readonly to?: string }): Promise<void> {
  await visit(page, "Transfers");
  await page.getByRole("link", { name: "Withdraw" }).click();
  await page
    .getByRole("form", { name: "Withdraw" })
    .getByText(/^\d{3}\.\d+ USD$/)
    .waitFor();
  if (to !== undefined) await page.getByLabel(/^Recipient/).fill(to);
  await page.getByLabel("Amount (USD)").fill(amount);
  await button(page, "Withdraw USD").click();
  await outcomeOf(page, ".transfer-form", /was submitted/);
}

export const untilPaid = (page: Page) => page.getByRole("table", { name: "Latest transfers" }).getByText("Paid").waitFor();
