/** Every page of the dashboard with a testnet's data, on a phone and on a desktop. */

import { globSync } from "node:fs";
import { basename, dirname } from "node:path";
import type { Page } from "playwright-core";
import t, { type Test } from "tap";
import { OWN_RUNTIME, PROJECT_ROOT } from "../../../command/runtimes.ts";
import { openBrowser } from "../../../scripts/bench/chromium.ts";
import { openPage } from "../../../scripts/docs/open_page.ts";
import { startTestnet } from "../../../scripts/entries/testnet.ts";
import { WAIT_MS_MAX, watchErrors } from "../../testnet/dashboard_journeys.ts";
import { executable, hasNoBrowser } from "../../testnet/example_page.ts";
import { checkLayout, linksInReach, SCREENS } from "./layout.ts";

t.setTimeout(900_000);

/** `address` is what a bookmark has. `ready` finds what the page shows only when it has its data. */
type Visit = readonly [name: string, address: string, ready: string];

const ROW = "main tbody tr";
const OWN: readonly Visit[] = [
  ["Overview", "", ".headline.final"],
  ["Explorer", "blocks", ROW],
  ["Faucet", "faucet", ".faucet"],
  ["Chaos", "chaos", ".validator"],
  ["symbols", "module/symbols", "tbody .seal.proven"],
  ["revision", "module/revision", "main h1"],
];
const ON_ONE_CHAIN: Readonly<Record<string, Visit>> = {
  markets: ["Markets", "markets", ".asks button"],
  margin: ["Perpetuals", "perpetuals", ".asks button"],
  options: ["Options", "options", "table[aria-label='Option chain']"],
  lending: ["Lending", "lending", ROW],
  settlement: ["Settlement", "settlement", "main h2"],
  oracles: ["Feeds", "feeds", ROW],
  guards: ["Guards", "guards", "main h2"],
  venue: ["Announcements", "announcements", "main h1"],
  statements: ["Statements", "statements", ROW],
  fees: ["Fees", "fees", ".uplot"],
  rent: ["Cold storage", "cold", ".facts"],
  programs: ["Programs", "programs", "main form"],
  channels: ["Channels", "channels", "main h1"],
  rollups: ["Rollups", "rollups", "main h2"],
  namespaces: ["Namespaces", "namespaces", "td code"],
};
/** The second pages of modules. */
const SECOND: readonly Visit[] = [
  ["Portfolio", "portfolio", ".portfolio .identity header a"],
  ["Risk", "risk", "table[aria-label='Least healthy accounts']"],
];
const ON_TWO_CHAINS: Readonly<Record<string, Visit>> = {
  bridges: ["Bridges", "bridges", "td[data-head=Result]"],
  shards: ["Shards", "shards", ".uplot"],
};
/** Their data needs an optional package, or proofs that would stall this process. Their own `users.test.ts` calls `checkLayout`. */
const ELSEWHERE = ["blobs", "custody", "hidden", "validity"];

const skip = OWN_RUNTIME === "deno" ? "the browser is the same for both runtimes" : hasNoBrowser;

t.test("the panel of every module is visited", async (t) => {
  const withPanel = globSync("{,exchange/}modules/*/panel", { cwd: PROJECT_ROOT }).map((path) => basename(dirname(path)));
  t.same([...Object.keys({ ...ON_ONE_CHAIN, ...ON_TWO_CHAINS }), ...ELSEWHERE].sort(), withPanel.sort());
});

t.test("the pages of all modules that share a chain", { skip }, async (t) => {
  await using testnet = await startTestnet({
    validators: 1,
    workload: "all",
    privateTransfers: 0,
    hiddenOrders: 0,
    bookEntries: 100,
    dormant: 100,
  });
  await browse(t, await testnet.openDashboard(), async (page) => {
    await checkFirstSteps(t, page);
    const visits = [...OWN, ...Object.values(ON_ONE_CHAIN), ...SECOND];
    await checkNavigation(t, page, visits);
    await visitAll(t, page, visits);
    await visitDetails(t, page);
  });
});

t.test("the pages of bridges and shards", { skip }, async (t) => {
  await using testnet = await startTestnet({ validators: 1, clusters: 2, packets: 1, shards: 2 });
  await browse(t, await testnet.openDashboard(), (page) => visitAll(t, page, Object.values(ON_TWO_CHAINS)));
});

async function browse(t: Test, address: string, use: (page: Page) => Promise<void>): Promise<void> {
  await using browser = await openBrowser(executable ?? "");
  browser.setDefaultTimeout(WAIT_MS_MAX);
  const errors = watchErrors(browser);
  const page = await browser.newPage();
  await page.setViewportSize(SCREENS[0]);
  // The overview then draws less often, which saves processor time.
  await page.emulateMedia({ reducedMotion: "reduce" });
  await page.goto(address);
  await use(page);
  t.same(errors, []);
}

/** The account is borrowed on a page that deposits nothing. The test of perpetuals goes on to the first order. */
async function checkFirstSteps(t: Test, page: Page): Promise<void> {
  const button = (name: string) => page.getByRole("button", { name, exact: true });
  await openPage(page, "Lending");
  await button("Use a test account").click();
  await page.getByLabel("Loan (USD)").fill("10");
  await button("Borrow").click();
  t.match(await page.locator(".account .failed").textContent(), "You have no collateral yet. Post collateral first.");
  await openPage(page, "Markets");
  const pane = (name: string) => page.getByRole("navigation", { name: "Panes" }).getByRole("button", { name });
  await pane("Buy").click();
  await button("Move to Spot").click();
  await page.getByText(/^Moved 10,?000/).waitFor();
  await pane("Balances").click();
  await page.locator(".holdings tr", { hasText: /^USDSpot10,000\.00/ }).waitFor();
  await page.getByRole("heading", { level: 1 }).getByRole("button").click();
  t.match(await page.getByRole("table", { name: "Markets" }).textContent(), /\/USD.*-PERP|-PERP.*\/USD/, "one list has both kinds");
  await page.keyboard.press("Escape");
  await openPage(page, "Options");
  await page.getByText("Your first order needs margin.").waitFor();
}

async function checkNavigation(t: Test, page: Page, visits: readonly Visit[]): Promise<void> {
  await openPage(page, "Faucet");
  for (const screen of SCREENS) {
    await page.setViewportSize(screen);
    t.same((await linksInReach(page)).toSorted(), visits.map(([name]) => name).sort(), `the keyboard reaches all at ${screen.width} px`);
  }
  const [menu, open] = [page.locator("summary", { hasText: "Trading" }), page.locator(".sections [open]")];
  t.equal(await open.count(), 0, "a menu closes when the focus leaves it");
  await menu.press("Enter");
  await page.keyboard.press("Tab");
  await page.keyboard.press("Escape");
  t.same([await open.count(), await page.locator(":focus").textContent()], [0, "Trading"], "Escape closes it, and keeps the focus");
  await menu.click();
  await page.locator("h1").click({ position: { x: 5, y: 5 } });
  t.equal(await open.count(), 0, "so does a click elsewhere");
}

async function visitAll(t: Test, page: Page, visits: readonly Visit[]): Promise<void> {
  for (const [name, address, ready] of visits) {
    await openPage(page, name);
    await page.locator(".sections a[aria-current=page]", { hasText: name }).waitFor({ state: "attached" });
    await page.locator(ready).first().waitFor();
    t.equal(new URL(page.url()).hash, `#/${address}`);
    await checkLayout(t, page);
  }
}

/** The pages that the navigation does not list. */
async function visitDetails(t: Test, page: Page): Promise<void> {
  await openPage(page, "Perpetuals");
  for (const [link, ready] of [
    [".identity header a", ".history li"],
    [".history a", ".operations"],
    ["main a[href^='#/block/']", ROW],
  ]) {
    await page.locator(link).first().click();
    await page.locator(".operations").waitFor({ state: ready === ".operations" ? "visible" : "detached" });
    await page.locator(ready).first().waitFor();
    await checkLayout(t, page);
  }
}
