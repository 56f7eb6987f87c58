/** From `sealstone init` to a row that a form of the dashboard has written, and that the browser has verified. */

import { join } from "node:path";
import type { Page } from "playwright-core";
import t, { type Test } from "tap";
import { initProject } from "../../../cli/init.ts";
import { SQL } from "../../../cli/init_projects.ts";
import { OWN_RUNTIME } from "../../../command/runtimes.ts";
import { openBrowser } from "../../../scripts/bench/chromium.ts";
import { openPage } from "../../../scripts/docs/open_page.ts";
import { startTestnet, type Testnet } from "../../../scripts/entries/testnet.ts";
import { createFolder } from "../../applications/folder.ts";
import { DESK, lieAbout, WAIT_MS_MAX, watchErrors } from "../../testnet/dashboard_journeys.ts";
import { executable, hasNoBrowser } from "../../testnet/example_page.ts";
import { checkLayout } from "./layout.ts";

t.setTimeout(600_000);

const skip = OWN_RUNTIME === "deno" ? "the browser is the same for both runtimes" : hasNoBrowser;
const TRADING = /trad(e|ing)|market|perpetual|portfolio|venue|\borders?\b/i;

const BOARD = `import { defineApplication, t } from "sealstone/engine";
const [topic, id] = [t.enum("news", "help"), t.u32];
export const application = defineApplication({
  name: "lending",
  tables: { posts: { key: { topic, id }, value: { reset: t.bool, body: t.bytes(40) } } },
  operations: { post: { topic, count: t.u8, reset: t.bool, body: t.bytes(40) } },
  events: { posted: { author: t.account, count: t.u8 } },
  queries: { find: { input: { topic, id }, output: { body: t.bytes(40) } } },
  execute: {
    post({ topic, count, reset, body }, { sender, tables, emit }) {
      for (let id = 0; id < count; id++) tables.posts.put({ topic, id }, { reset, body });
      emit.posted({ author: sender, count });
      return "ok";
    },
  },
  respond: { find: (key, { tables }) => tables.posts.get(key) && { body: tables.posts.get(key).body } },
});`;

async function browse(t: Test, testnet: Testnet, name: string, use: (page: Page) => Promise<void>): Promise<void> {
  await using browser = await openBrowser(executable ?? "");
  browser.setDefaultTimeout(WAIT_MS_MAX);
  const errors = watchErrors(browser);
  const page = await browser.newPage();
  await page.setViewportSize(DESK);
  await page.goto(await testnet.openDashboard());
  await page.locator(".headline.final").waitFor();
  t.equal(await page.locator(".sections a").first().textContent(), name, "the application is the first entry of the menu");
  t.notMatch(await page.locator("body").textContent(), TRADING);
  await openPage(page, name);
  await use(page);
  t.same(errors, []);
}

/** Fills the form of this name, submits it, and returns what it says then. */
async function submit(page: Page, name: string, fields: Readonly<Record<string, string>>, ready?: RegExp): Promise<string> {
  const form = page.getByRole("form", { name, exact: true, includeHidden: true });
  await form.waitFor({ state: "attached" });
  if (!(await form.isVisible())) await form.locator("xpath=../summary").click();
  for (const [field, text] of Object.entries(fields)) {
    const control = form.locator(`[name="$${field}"]`);
    await ((await control.evaluate(({ localName }) => localName)) === "select" ? control.selectOption(text) : control.fill(text));
  }
  await form.locator("[type=submit]").click();
  return ready === undefined ? "" : form.getByRole("status").filter({ hasText: ready }).textContent();
}

const provenRows = (page: Page) => page.locator("[aria-label$=ables] tbody tr:has(.seal.proven)");

t.test("init: a form writes a row, and the browser verifies it", { skip }, async (t) => {
  const { directory } = initProject(join(createFolder(t).path, "project"));
  await using testnet = await startTestnet({ application: join(directory, "names.ts") });
  await browse(t, testnet, "names", async (page) => {
    await page.getByText("The table has 0 rows.").waitFor();
    const name = " <b>Ada</b>&?";
    t.match(await submit(page, "claim", { name: "x".repeat(33) }, /takes/), "name takes at most 32 bytes.");
    t.match(await submit(page, "claim", { name, url: "https://ada.example" }, /Succeeded/), /Transaction \w+….*verified in your browser/);
    const [shownName, owner, url] = await provenRows(page)
      .first()
      .waitFor()
      .then(() => provenRows(page).locator("th, td").allTextContents());
    t.same([shownName, owner.slice(0, 8), url], [name, testnet.accounts[0].id.slice(0, 8), "https://ada.example"], "text stays text");
    await page.getByLabel("Send as").selectOption("1");
    t.match(await submit(page, "release", { name }, /Failed/), "Failed: notOwner. Sign with the owner's key.");
    await checkLayout(t, page);
    t.notMatch(await page.locator("body").textContent(), TRADING);

    await submit(page, "Search entries", { name: "bo" });
    await t.resolves(page.locator(".absent .seal.proven").waitFor(), "an absence is proven");
    await submit(page, "Search entries", { name });
    await provenRows(page).waitFor();
    await lieAbout(page, /\/entries\/entry\?/, ["ada.example", "eve.example"]);
    await page.locator("tbody tr", { hasText: "eve.example" }).locator(".seal", { hasNotText: "checking" }).waitFor();
    t.equal(await provenRows(page).count(), 0, "a forged row is not marked as verified");
    await page.unrouteAll({ behavior: "wait" });
    await lieAbout(page, /\/entries\/proof\?/, [/"proof":"../, '"proof":"ff']);
    await page.reload();
    t.match(await page.getByRole("alert").textContent(), /Invalid data from this node/, "a forged proof is called invalid");
    await page.unrouteAll({ behavior: "ignoreErrors" });
  });
});

t.test("an application's pages, prefixes, queries and events, also if it has the name of a built-in module", { skip }, async (t) => {
  await using testnet = await startTestnet({ validators: 1, application: createFolder(t).write("board.ts", BOARD) });
  await browse(t, testnet, "lending", async (page) => {
    await submit(page, "post", { topic: "news", count: "12", reset: "true", body: "hello" }, /Succeeded/);
    await page.getByLabel("How body is typed").selectOption("hex");
    await submit(page, "post", { topic: "help", count: "2", body: "0x00FF" }, /Failed|Succeeded/);
    await page.getByText("The table has 14 rows.").waitFor();
    await provenRows(page).nth(9).waitFor();
    const tables = page.getByRole("region", { name: "Tables" });
    await tables.getByRole("button", { name: "Next" }).click();
    await provenRows(page).filter({ hasText: "help" }).nth(1).waitFor();
    t.same(await provenRows(page).locator("[data-head=body] .value").allTextContents(), ["hello", "hello", "0x00ff", "0x00ff"]);
    await submit(page, "Search posts", { topic: "help" });
    await provenRows(page).filter({ hasText: "news" }).first().waitFor({ state: "detached" });
    await provenRows(page).nth(1).waitFor();
    t.equal(await tables.locator("tbody tr").count(), 2, "the first field of the key finds its rows");
    t.match(await submit(page, "find", { topic: "news", id: "99" }, /reports/), /found nothing/);
    t.match(await submit(page, "find", { topic: "news", id: "11" }, /hello/), /v0 reports this after block \d+\. It is not verified/);
    await checkLayout(t, page);
    await page.getByRole("region", { name: "Events" }).locator("a[href^='#/transaction/']").last().click();
    t.match(
      await page.locator(".operations tbody").textContent(),
      /lending\.post .*count 12.*Succeeded/,
      "an event leads to its transaction",
    );
  });
});

t.test("init --sql: a form writes a row, the browser verifies it, and no page speaks of money", { skip }, async (t) => {
  const { directory } = initProject(join(createFolder(t).path, "project"), SQL);
  await using testnet = await startTestnet({ module: "consortium", application: join(directory, "permits.ts") });
  await browse(t, testnet, "permits", async (page) => {
    const tables = page.getByRole("region", { name: "SQL tables" });
    await tables.getByRole("button", { name: "permits" }).click();
    await tables.locator(".absent .seal.proven").waitFor();
    t.same(await tables.locator("header button").allTextContents(), ["roles", "permits", "documents"]);
    const key = { owner: "ada", title: "<i>boat</i>" };
    t.match(await submit(page, "issue", key, /Succeeded/), /verified in your browser.*number1$/, "with its reply");
    await provenRows(page).waitFor();
    t.same((await provenRows(page).locator("th, td").allTextContents()).slice(0, 3), ["1", key.owner, key.title]);
    await page.getByLabel("Send as").selectOption("1");
    t.match(await submit(page, "revoke", key, /Failed/), "Failed: forbidden. Ask the issuer's administrator for a role.");
    t.match(await submit(page, "list", { owner: "ada" }, /reports/), key.title);
    await checkLayout(t, page);
    await page.getByLabel("Send as").selectOption("0");
    await submit(page, "attach", { ...key, name: "plan", body: "oak ".repeat(1_000) }, /Succeeded/);
    await tables.getByRole("button", { name: "documents" }).click();
    await submit(page, "Search documents", { permit: "1", name: "none" });
    await tables.locator(".absent:has(.seal.proven)", { hasText: "No row has this key" }).waitFor();
    await submit(page, "Search documents", { name: "plan" });
    t.equal(await provenRows(page).locator("[data-head=body] small").textContent(), "4 kB");

    // A node changes a row, and then leaves out the last page.
    for (const lie of [
      [/6f616b20/g, "656c6d20"],
      [/,\{"page":\d+,"records":"\w+"\}\]/, "]"],
    ] as const) {
      await lieAbout(page, /\/database\/rows/, lie);
      t.match(await tables.getByRole("alert").textContent(), /Invalid data from this node/);
      t.equal(await tables.locator("tbody tr").count(), 0, "what is false is not shown");
      await page.unrouteAll({ behavior: "wait" });
      await provenRows(page).waitFor();
    }
    const texts = [await page.locator("body").textContent()];
    for (const [path, ready] of [
      [`account/${testnet.accounts[0].id}`, ".history li"],
      ["", ".cards"],
      ["module/consortium", "main h1"],
      ["chaos", ".validator"],
    ]) {
      await page.goto(`${testnet.url}/#/${path}`);
      await page.locator(ready).first().waitFor();
      texts.push(await page.locator("body").textContent());
    }
    t.same(texts.join().match(/.{0,20}(faucet|funds|balance|\bfees?\b|deposit|asset|\bpaid).{0,20}/gi), null);
  });
});
