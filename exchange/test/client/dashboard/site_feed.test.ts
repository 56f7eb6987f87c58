/** The customers' site in Chromium, with a feed that the test can watch, cut and falsify. The tests share a page, and run in order. */

import { setTimeout as pause } from "node:timers/promises";
import t from "tap";
import { createClient, margin, markets } from "../../../../client/index.ts";
import { startTestnet } from "../../../../scripts/entries/testnet.ts";
import { hasNoBrowser } from "../../../../test/testnet/example_page.ts";
import { toHex } from "../../../../types/bytes.ts";
import { ownTopicsOf, publicTopicsOf } from "../../../scripts/bench/pages/traffic.ts";
import { createWallet, openCustomer, serveSite } from "./site_browser.ts";
import { chooseLogin, enterKey, positions } from "./site_steps.ts";

t.setTimeout(900_000);

async function until(isTrue): Promise<void> {
  for (let tries = 0; !(await isTrue()); tries++) {
    if (tries === 600) throw new Error(`it never came true: ${isTrue}`);
    await pause(250);
  }
}

async function watchTraffic(page) {
  const traffic = { topics: new Set(), messagesSinceRequest: 0, requests: [], withheld: undefined, isRefused: false };
  page.context().on("request", (request) => {
    traffic.requests.push(request.url());
    traffic.messagesSinceRequest = 0;
  });
  await page.routeWebSocket(/\/v1\/feed$/, (socket) => {
    if (traffic.isRefused) return socket.close();
    const node = socket.connectToServer();
    const topics = new Set();
    traffic.topics = topics;
    socket.onMessage((text) => {
      const { follow, unfollow } = JSON.parse(text);
      if (follow !== undefined) topics.add(follow);
      topics.delete(unfollow);
      node.send(text);
    });
    node.onMessage((text) => {
      traffic.messagesSinceRequest++;
      socket.send(JSON.stringify(JSON.parse(text).filter(([topic]) => !traffic.withheld?.test(topic))));
    });
  });
  return traffic;
}

const setHidden = (page, isHidden: boolean) =>
  page.evaluate((value) => {
    Object.defineProperty(document, "hidden", { value, configurable: true });
    document.dispatchEvent(new Event("visibilitychange"));
  }, isHidden);

t.test("a page with a feed", { skip: hasNoBrowser }, async (t) => {
  await using net = await startTestnet({ validators: 1, perps: 1 });
  const { url } = await serveSite(t, ["--node", net.url]);
  const account = net.accounts[9];
  const client = createClient({ url: net.url, account }).use(markets).use(margin);
  const [{ market, symbol }] = (await (await fetch(`${net.url}/v1/modules/margin/queries/contracts`)).json()).output.contracts;
  await client.margin.deposit({ amount: "5000", asset: "USD" });
  // The price jumps, so an order may find no match.
  const buy = () =>
    until(() =>
      client.margin.buy({ market, size: "0.001" }).then(
        ({ status }) => status === "filled",
        () => false,
      ),
    );
  await buy();
  await using customer = await openCustomer(createWallet({}));
  const { page } = customer;
  page.setDefaultTimeout(150_000);
  page.on("pageerror", (error) => t.threw(error));
  const traffic = await watchTraffic(page);
  const untilProven = (size: string) =>
    positions(page)
      .filter({ hasText: `Long ${size}` })
      .locator(".seal.proven")
      .waitFor();
  const untilQuiet = () => until(() => traffic.messagesSinceRequest >= 12);
  const isBookPolled = () => traffic.requests.splice(0).some((each) => each.includes("/book?"));

  await t.test("PF8, PF9: an idle page sends no requests, and follows what the benchmark's pages do", async (t) => {
    const screen = { market, symbol, assets: [1] };
    await page.goto(url);
    await page.getByText(/^Spread/).waitFor();
    await untilQuiet();
    t.same([...traffic.topics].sort(), publicTopicsOf(screen).toSorted());
    await chooseLogin(page, "Use my recovery key");
    await enterKey(page, toHex(account.seed));
    await untilProven("0.001");
    await until(() => traffic.topics.has(`/changes/${account.id}`));
    await untilQuiet();
    const agents = (await client.markets.agents()).map(({ key }) => key);
    // This chain has no custody.
    const expected = [...publicTopicsOf(screen), ...ownTopicsOf(screen, { owner: account.id, agents })];
    t.same([...traffic.topics].sort(), expected.filter((each) => !each.includes("/custody/")).sort());
  });

  await t.test("PF8: a hidden tab holds no connection, and catches up when it is shown", async (t) => {
    await setHidden(page, true);
    await until(async () => /^sealstone_page_feed_connections 0$/m.test(await (await fetch(`${net.url}/metrics`)).text()));
    traffic.requests.length = 0;
    await buy();
    await pause(3_000);
    t.notOk(isBookPolled());
    await setHidden(page, false);
    await untilProven("0.002");
    await untilQuiet();
  });

  await t.test("PF9: a withheld change of a position is found, and the page polls", async (t) => {
    traffic.withheld = new RegExp(account.id);
    await buy();
    await untilProven("0.003");
    await until(isBookPolled);
    t.pass();
  });

  await t.test("PF9: a feed that shows no new blocks greys the page", async (t) => {
    traffic.withheld = undefined;
    await page.reload();
    await untilQuiet();
    traffic.withheld = /book/;
    await page.locator(".screen.stale").waitFor();
    traffic.withheld = /./;
    await page.locator(".screen:not(.stale)").waitFor();
    t.pass("its node is ahead of the feed, so it polls");
  });

  await t.test("PF8: it works behind a proxy without WebSockets", async (t) => {
    traffic.isRefused = true;
    await page.reload();
    await buy();
    await untilProven("0.004");
    t.same(customer.errors, []);
  });
});
