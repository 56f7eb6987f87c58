/** The dashboard in a browser under each kind of fault, mostly on the node that it reads from. After each, the headline, the console's
 *  groups and the Explorer must agree with the testnet's status. */

import { setTimeout as pause } from "node:timers/promises";
import { isDeepStrictEqual } from "node:util";
import type { Page } from "playwright-core";
import t, { type Test } from "tap";
import { createClient } from "../../../client/index.ts";
import { OWN_RUNTIME } from "../../../command/runtimes.ts";
import { openBrowser } from "../../../scripts/bench/chromium.ts";
import { startTestnet, type Testnet } from "../../../scripts/entries/testnet.ts";
import { FAULT_COMMANDS } from "../../../testnet/control/fault_commands.ts";
import { describeStatus } from "../../../testnet/control/status.ts";
import { chooseFreePorts } from "../../../testnet/network/ports.ts";
import { until } from "../../support/local_nodes.ts";
import { DESK, WAIT_MS_MAX, watchErrors } from "../../testnet/dashboard_journeys.ts";
import { executable, hasNoBrowser } from "../../testnet/example_page.ts";
import { checkLayout } from "./layout.ts";

t.setTimeout(900_000);

const skip = OWN_RUNTIME === "deno" ? "the browser is the same for both runtimes" : hasNoBrowser;

/** In the commands, R is the node that the page reads from, and A, B and C are the others. `why` is for those that halt the chain. */
type Step = readonly [commands: string, undo: string, why?: RegExp];

const STEPS: readonly Step[] = [
  ["partition A,B,C/R", "heal"],
  ["partition R,A/B,C", "heal", /connected to more than 2/],
  ["cut R:all", "heal"],
  ["cut R,A-B,C", "heal", /connected to more than 2/],
  ["cut R,A:B,C", "heal", /connected to more than 2/],
  ["stall all:R", "heal"],
  ["freeze R-A,B,C", "heal"],
  ["drop all 100%", "heal", /./],
  ["delay R-all 100ms; duplicate R-all 20%; reorder R-all 20% 50ms; bandwidth R-all 500kB", "heal"],
  ["reset R-A; halfOpen R:B", "heal"],
  ["clockSkew R 1s; slowDisk R 50ms", "heal"],
  ["pause R", "resume R"],
  ["stop R", "restart R"],
  ["kill R; pause A", "resume A; restart R", /v\d is (killed|paused), v\d is (killed|paused)/],
  ["diskFull R", "heal; restart R"],
  ["diskError R", "heal; restart R"],
  ["byzantine R voteWithholding", "heal"],
  ["backup R; kill R; rollback R; bitFlip R; truncate R", "wipe R; restart R --resume-signing"],
];
/** It comes last, since that validator never signs again. */
const WIPED: Step = ["kill R; wipe R; restart R; kill A", "restart A", /only \d, \d can vote \((?=.*does not sign)(?=.*is killed)/];

t.test("each kind of fault is injected", async (t) => {
  const used = [...STEPS, WIPED].flatMap(([commands]) => commands.split("; ").map((command) => command.split(" ")[0]));
  t.same(
    Object.keys(FAULT_COMMANDS).filter((name) => !used.includes(name)),
    [],
  );
});

async function browse(t: Test, testnet: Testnet, use: (page: Page) => Promise<void>): Promise<void> {
  await using browser = await openBrowser(executable ?? "");
  browser.setDefaultTimeout(WAIT_MS_MAX);
  const errors = watchErrors(browser);
  const page = await browser.newPage();
  await page.setViewportSize(DESK);
  await page.goto(await testnet.openDashboard());
  await page.locator(".headline.final").waitFor();
  await use(page);
  t.same(errors, []);
}

const open = (page: Page, path: string) => page.evaluate((hash) => location.assign(hash), `#/${path}`);
const numberIn = (text: string | null | undefined): number => Number(text?.replaceAll(",", ""));
const sourceOf = async (page: Page): Promise<number> => Number(/\d+/.exec(await page.locator(".source option:checked").textContent())?.[0]);

/** Looks until both values are equal, and then asserts that. */
async function agree(t: Test, name: string, look: () => Promise<readonly [shown: unknown, wanted: unknown]>): Promise<void> {
  const untilMs = performance.now() + WAIT_MS_MAX;
  let pair = await look();
  for (; !isDeepStrictEqual(...pair) && performance.now() < untilMs; pair = await look()) await pause(200);
  t.same(...pair, name);
}

/** A chain that goes on must show blocks from after the fault, so a page that stands still fails. */
async function compare(t: Test, page: Page, testnet: Testnet, { name, why }: { name: string; why?: RegExp }): Promise<void> {
  const heightMin = (await testnet.status()).finalHeight + 2;
  const isCurrent = (shown: number, height: number): boolean => (why === undefined ? shown >= heightMin : shown === height);
  await open(page, "chaos");
  await agree(t, `${name}: headline and groups`, async () => {
    const shown = await page.evaluate(() => {
      const textsOf = (selector: string, root: ParentNode = document) =>
        [...root.querySelectorAll(selector)].map((each) => each.textContent);
      const groups = [...document.querySelectorAll(".island:not(.new)")].map((island) => textsOf(".validator, .quorum", island));
      return { head: textsOf(".headline :is(h1, .sentence, .number)"), faults: textsOf(".faults li"), groups };
    });
    const status = await testnet.status();
    const stateOf = (validator: number) =>
      status.validators[validator].isSigning === false ? "not signing" : status.validators[validator].state;
    const groups = status.groups.map(({ validators, hasQuorum }) => [
      ...validators.map((validator) => `v${validator}${stateOf(validator)}`),
      hasQuorum ? (why === undefined ? "has a quorum" : "connected, but stalled") : "no quorum",
    ]);
    const [word, sentence = "", height] = shown.head;
    // The validators' own reasons change from view to view.
    const isSameReason = status.groups.some(({ hasQuorum }) => hasQuorum) || sentence.toLowerCase() === `${status.why}.`;
    const isExpected = why === undefined ? status.isFinal : why.test(status.why ?? "");
    return [
      [
        word,
        isSameReason || sentence,
        isExpected || status.why,
        isCurrent(numberIn(height), status.finalHeight) || height,
        shown.faults,
        shown.groups,
      ],
      [why === undefined ? "Final" : "Not final", true, true, true, status.faults.map(({ fault }) => fault), groups],
    ];
  });
  await open(page, "blocks");
  await agree(t, `${name}: the Explorer`, async () => {
    const [newest] = await page.locator("tbody tr:first-child a[href^='#/block/']").allTextContents();
    return [isCurrent(numberIn(newest), (await testnet.status()).finalHeight) || newest, true];
  });
}

t.test("TN60: the headline, the groups and the Explorer agree with the status under each fault", { skip }, async (t) => {
  await using testnet = await startTestnet();
  await browse(t, testnet, async (page) => {
    for (const [commands, undo, why] of [...STEPS, WIPED]) {
      const read = await sourceOf(page);
      const perform = async (all: string): Promise<void> => {
        const numbered = all.replace(/\b[RABC]\b/g, (letter) => `${(read + "RABC".indexOf(letter)) % 4}`);
        for (const command of numbered.split("; ")) await testnet.command(command);
      };
      await perform(commands);
      await compare(t, page, testnet, { name: commands, why });
      await perform(undo);
      // The next fault must be the only one.
      const heightMin = (await testnet.status()).finalHeight + 1;
      await agree(t, `${commands}: all recover`, async () => {
        const { validators } = await testnet.status();
        const signing = validators.filter(({ finalHeight, isSigning }) => finalHeight >= heightMin && isSigning);
        return [signing.length, commands === WIPED[0] ? 3 : 4];
      });
    }
    await compare(t, page, testnet, { name: "at the end" });
  });
});

t.test("no answer is never shown as an absence, and nothing is shown that was only asked for", { skip }, async (t) => {
  const [port] = await chooseFreePorts(1);
  const options = { port, name: `pages-${port}` };
  await using testnet = await startTestnet(options);
  await browse(t, testnet, async (page) => {
    await checkExplorer(t, page, testnet);
    await checkUnexecuted(t, page, testnet);
    await checkFallback(t, page, testnet);
    await checkConsole(t, page, testnet);
    await checkFaucet(t, page, testnet);
    await checkEquivocation(t, page, testnet);
    await testnet.stop();
    await page.getByText("The testnet does not respond, and may have ended.").waitFor();
    await using next = await startTestnet(options);
    await page.getByText("A new testnet runs at this address").waitFor();
    await page.locator(".headline.final .seal.proven").waitFor();
    t.equal(await page.locator(".validator:enabled").count(), 0, "the earlier token gives no controls");
    await page.goto(await next.openDashboard());
    await page.getByRole("button", { name: /^Pause/ }).click();
    await page.getByRole("button", { name: /^v0, paused/ }).waitFor();
    t.equal(new URL(page.url()).hash, "#/chaos", "the printed address works in the open tab, which stays on its page");
  });
});

async function checkExplorer(t: Test, page: Page, testnet: Testnet): Promise<void> {
  const [payer, payee] = testnet.accounts;
  const search = async (text: string): Promise<void> => {
    await page.getByRole("searchbox").fill(text);
    await page.keyboard.press("Enter");
  };
  await testnet.command("partition 1,2,3/0");
  const client = createClient({ url: testnet.urls[1], chainId: testnet.chainId, account: payer });
  const { hash, height } = await client.pay({ to: payee.id, amount: "1" });
  await open(page, "blocks");
  await search(`0x${hash.toUpperCase()}`);
  await page.locator(".result .seal.proven").waitFor();
  await page.getByLabel("Read from").selectOption("v0");
  await page.getByText("v0 does not know this transaction.").waitFor();
  t.match(await page.getByRole("alert").textContent(), /^v0 is \d+ blocks? behind/);
  await testnet.heal();
  await page.getByLabel("Read from").selectOption("v2");
  await testnet.kill(2);
  for (const path of [`account/${payee.id}`, `transaction/${hash}`, `block/${height}`, "module/symbols"]) {
    await open(page, path);
    await page.getByText("v2 has not answered.").waitFor();
    t.match(await page.getByRole("alert").textContent(), /^v2 does not respond/, path);
    t.notMatch(await page.locator("main").textContent(), /has no |does not know/);
  }
  await open(page, `block/${height}`);
  await search(hash);
  await page.getByText("v2 does not respond, so the search has no result.").waitFor();
  await checkLayout(t, page);
  await page.getByRole("button", { name: "Read from a current node" }).click();
  await page.locator(".title .seal.proven").waitFor();
  await testnet.restart(2);

  await page.context().setOffline(true);
  await open(page, `account/${payee.id}`);
  await page.getByText(/^v\d has not answered\.$/).waitFor();
  await page.context().setOffline(false);
  await page.locator(".balance .seal.proven").first().waitFor();
  await search("ab".repeat(32));
  await page.getByText(/^v\d knows no transaction, block or account with this hash/).waitFor();
  await search("1,000,000");
  await page.getByText(/has no final block 1000000/).waitFor();
  await open(page, `block/${(await testnet.status()).finalHeight + 4}`);
  await t.resolves(page.locator(".title .seal.proven").waitFor(), "a block that was opened too early appears");
}

/** A real block is unexecuted only for a moment, so the responses lose their receipts on the way. */
async function checkUnexecuted(t: Test, page: Page, testnet: Testnet): Promise<void> {
  const [payer, payee] = testnet.accounts;
  const { hash, height } = await createClient({ url: testnet.urls[1], chainId: testnet.chainId, account: payer }).pay({
    to: payee.id,
    amount: "1",
  });
  await page.route(`**/v1/blocks/${height}`, async (route) => {
    const response = await route.fetch();
    await route.fulfill({ response, json: { ...(await response.json()), receipts: undefined, bundleReceipts: undefined } });
  });
  await open(page, `block/${height}`);
  await page.getByText("This block is final, but not executed yet.").waitFor();
  t.notMatch(await page.locator("main").textContent(), /has no transactions/);
  await page.unrouteAll({ behavior: "wait" });
  await t.resolves(page.locator(`a[href='#/transaction/${hash}']`).waitFor(), "the results appear without a reload");
}

async function checkFallback(t: Test, page: Page, testnet: Testnet): Promise<void> {
  const [payer, payee] = testnet.accounts;
  await open(page, "blocks");
  await testnet.command("partition 1,2,3/0");
  await createClient({ url: testnet.urls[1], chainId: testnet.chainId, account: payer }).pay({ to: payee.id, amount: "1" });
  await testnet.status();
  for (const validator of [1, 2, 3]) await testnet.kill(validator);
  const warning = page.getByRole("alert").filter({ hasText: /^v0 is \d+ blocks? behind/ });
  await warning.waitFor();
  await pause(4_000);
  t.equal(await warning.count(), 1, "the page has fallen back to v0 by itself, and keeps warning");
  await page.reload();
  await t.resolves(warning.waitFor(), "a reload does not hide it");
  for (const validator of [1, 2, 3]) await testnet.restart(validator);
  await testnet.heal();
  await warning.waitFor({ state: "detached" });
  await open(page, "");
  await page.locator(".headline.final").waitFor();
}

async function checkConsole(t: Test, page: Page, testnet: Testnet): Promise<void> {
  await open(page, "chaos");
  const input = page.getByLabel("Any other command");
  const type = async (command: string): Promise<string> => {
    await input.fill(command);
    await input.press("Enter");
    const entry = page.locator(".transcript li:first-child", { hasText: command });
    return entry.locator("p, pre", { hasNotText: /^…$/ }).textContent();
  };
  t.match(await type("status"), /is final: height \d+.*validator +state/s);
  t.match(await type("help"), /partition 0,1\/2,3/);
  t.match(await type("kill 9"), /no validator "9"/);
  t.equal(await input.inputValue(), "kill 9", "a refused command stays for correction");
  t.match(await type("add"), /^full node f0 has joined/);
  await page.getByText(/^Full node f0: up, at height/).waitFor();

  await page.route("**/control", (route) => route.continue({ headers: { ...route.request().headers(), authorization: "Bearer other" } }));
  await page.getByRole("button", { name: /^v3,/ }).dragTo(page.locator(".island.new"));
  const refusal = page.getByRole("alert").filter({ hasText: "partition 0,1,2/3 failed: open the address" });
  const { y, height } = await refusal.boundingBox();
  t.ok(y >= 0 && y + height <= DESK.height, "the error is in view");
  t.same([await page.locator(".quorum").allTextContents(), (await testnet.status()).faults], [["has a quorum"], []]);
  await checkLayout(t, page);
  await page.unrouteAll({ behavior: "ignoreErrors" });
  await open(page, "");
  await t.resolves(page.getByRole("row", { name: /^f0 up full node/ }).waitFor());
}

async function checkFaucet(t: Test, page: Page, testnet: Testnet): Promise<void> {
  await open(page, `faucet/${"fa".repeat(32)}`);
  await page.getByLabel("Asset").selectOption("USD");
  await page.getByLabel("Amount").fill("7");
  await testnet.command("partition 0,1/2,3");
  await page.keyboard.press("Enter");
  await page.getByText(/^Pending: the transaction was sent/).waitFor();
  await testnet.heal();
  await page
    .getByText(/^Final now/)
    .getByRole("link")
    .click();
  t.match(await page.locator(".result:has(.seal.proven)").textContent(), /^Succeeded/, "the pending transfer has arrived");
}

async function checkEquivocation(t: Test, page: Page, testnet: Testnet): Promise<void> {
  await open(page, "chaos");
  // A validator that was down leads no view for up to 256 views. Payments make them pass sooner.
  const [payer, payee] = testnet.accounts;
  const client = createClient({ url: testnet.urls[1], chainId: testnet.chainId, account: payer });
  await until("v3 leads again", async () => {
    await client.pay({ to: payee.id, amount: "1" });
    const { views } = await (await fetch(`${testnet.urls[1]}/v1/views/latest?count=4`)).json();
    return views.some(({ proposal, executed }) => proposal?.leader === 3 && executed !== null);
  });
  await testnet.command("byzantine 3 equivocatingLeader");
  const shown = page.getByRole("region", { name: "Proven equivocation" });
  await shown.waitFor();
  await testnet.heal();
  await agree(t, "the console and the status name the same view and signatures", async () => {
    const [, view, first, second] =
      /v3 equivocated in view (\d+): .*signature (\w+).*signature (\w+)/.exec(describeStatus(await testnet.status())) ?? [];
    const signatures = await shown.locator("details > code").allTextContents();
    return [
      [await shown.getByRole("heading").textContent(), signatures.map((each) => each.slice(0, 8)), new Set(signatures).size],
      [`v3 equivocated in view ${view}`, [first, second], 2],
    ];
  });
  await checkLayout(t, page);
}
