/** Channels from outside, on a real validator: the SDK, the commands, the store's file, and a client in a real browser. */

import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { build } from "esbuild";
import t from "tap";
import { channels, createClient, testnetAccount } from "../../../../client/index.ts";
import { OWN_RUNTIME, PROJECT_ROOT } from "../../../../command/paths.ts";
import { createBlstBackend } from "../../../../crypto/bls_blst.ts";
import { openBrowser } from "../../../../scripts/bench/chromium.ts";
import { openPage } from "../../../../scripts/docs/open_page.ts";
import { nativeSuite, openChannelStore, startProvider, startTower } from "../../../../scripts/entries/channels.ts";
import { startTestnet } from "../../../../scripts/entries/testnet.ts";
import { checkLayout } from "../../../../test/client/dashboard/layout.ts";
import { runSealstone } from "../../../../test/support/run_sealstone.ts";
import { DESK, WAIT_MS_MAX, watchErrors } from "../../../../test/testnet/dashboard_journeys.ts";
import { executable, hasNoBrowser } from "../../../../test/testnet/example_page.ts";
import { createSocketLink } from "../client/socket_link.ts";
import { listen } from "../node/listener.ts";

t.setTimeout(360_000);

const directory = mkdtempSync(join(tmpdir(), "sealstone-channels-"));
t.teardown(() => rmSync(directory, { recursive: true, force: true }));
const textsOf = (amounts) => amounts.map(({ text }) => text);

t.test("CH3: the store swaps only what was read, is private, and leaves other files alone", async (t) => {
  const file = join(directory, "store");
  const stores = [openChannelStore(file), openChannelStore(file)];
  t.same(await Promise.all(stores.map((store, at) => store.swap("a/1", { previous: undefined, next: `${at}` }))), [true, false]);
  await stores[1].swap("b/1", { previous: undefined, next: "" });
  t.same([await stores[1].get("a/1"), await stores[0].keys("a/"), statSync(file).mode & 0o777], ["0", ["a/1"], 0o600]);
  for (const store of stores) store.close();
  const other = join(directory, "notes");
  writeFileSync(other, "some notes\n".repeat(100));
  t.throws(() => openChannelStore(other), /not a database/);
  t.equal(readFileSync(other, "utf8"), "some notes\n".repeat(100));
});

t.test("CH8: a long message ends only its own connection, and a link connects again", async (t) => {
  const handle = async ({ text }) => ({ length: text.length });
  const listener = await listen({ host: "127.0.0.1", port: 0, connectionsMax: 2, handle, onFailure: t.error });
  const link = createSocketLink(listener.url);
  const ask = async (length) => (await link.request({ text: "x".repeat(length) }, 30_000))?.length;
  t.same([await ask(5), await ask(3_000), await ask(6)], [5, undefined, 6]);
  await listener.close();
  t.equal(await ask(7), undefined);
});

t.test("channels on a validator", { skip: OWN_RUNTIME !== "node" && "real processes are tested on Node" }, async (t) => {
  const net = await startTestnet({ validators: 1, module: "channels" });
  const bls = createBlstBackend();
  const clientOf = (index) => createClient({ url: net.url, bls, account: testnetAccount(index) }).use(channels);
  const [file, events] = [join(directory, "all"), []];
  const store = openChannelStore(file);
  const tower = await startTower({ client: clientOf(3), store, anybody: true });
  const terms = { assets: ["ETH", "USD"], deposit: "10 ETH", prices: () => ({ bid: "2499", ask: "2501" }), towers: [tower.url] };
  const accounts = [1, 2].map((index) => testnetAccount(index).id);
  const provider = await startProvider({ client: clientOf(0), store, ...terms, accounts, onEvent: (event) => events.push(event) });
  t.teardown(async () => {
    await Promise.all([provider.stop(), tower.stop()]);
    store.close();
    await net.stop();
  });
  // Nobody waits for the period, and with a short one a slow machine's proofs are too old to sign.
  const opening = { provider: provider.url, deposit: "5000 USD", periodMs: 600_000, store, suite: nativeSuite };
  const run = (from, ...words) => runSealstone("channel", ...words, "--node", net.url, "--store", file, "--from", `${from}`, "--json");

  // It runs alone, since a trade has a second for its countersignature.
  await t.test("CH4, CH6: a client pays and trades in decimals, by SDK and command, and gets the result on the chain", async (t) => {
    const client = clientOf(1);
    const before = await client.balance({ asset: "ETH" });
    const channel = await client.channels.open({ ...opening, towers: [tower.url] });
    const number = `${channel.number}`;
    t.same(await channel.pay("2.50 USD"), { version: 2, isOnChain: false, isWatched: true });
    const quote = await channel.quote({ buy: "0.5 ETH" });
    await quote.accept();
    t.same(textsOf([quote.give, quote.receive]), ["1250.5 USD", "0.5 ETH"]);
    t.has(
      events.find(({ type }) => type === "trade"),
      { amounts: [-500_000n, 1_250_500_000n] },
    );
    for (const bad of ["1 BTC", "-1 USD", "0 USD", "1.0000001 USD", 5]) await t.rejects(channel.pay(bad), { reason: "badInput" });
    channel.disconnect();
    t.match(await run(1, "quote", number, "--sell", "0.1 ETH", "--limit", "250 USD"), { code: 1, stderr: /249.9 USD.*nothing was traded/ });
    t.has((await run(1, "quote", number, "--sell", "0.1 ETH", "--limit", "249 USD")).json, { version: 6, receive: { text: "249.9 USD" } });
    t.match(await run(2, "pay", number, "1", "USD"), { code: 1, stderr: /unknownChannel/ });
    t.same(textsOf((await run(1, "show", number)).json.balances.client), ["0.4 ETH", "3996.9 USD"]);
    t.same(textsOf((await run(1, "close", number)).json.provider), ["9.6 ETH", "1003.1 USD"]);
    t.equal((await clientOf(1).balance({ asset: "ETH" })).units - before.units, 400_000n);
  });

  t.jobs = 3;
  t.test("CH1: a client whom the provider declines gets its deposit back at once, even without its store", async (t) => {
    const { channels: own } = clientOf(4);
    await t.rejects(own.open({ ...opening, providerAccount: accounts[0] }), { reason: "providerFailed", message: /account is/ });
    await t.rejects(own.open({ ...opening, provider: tower.url }), { message: /provider, or of a tower/ });
    await t.rejects(own.open(opening), { reason: "notJoined", message: /Channel \d has your deposit.*declines/ });
    const [{ channel, phase }] = await own.list();
    t.equal(phase, "offered");
    const empty = openChannelStore(join(directory, "empty"));
    t.same(textsOf((await own.close(channel, { store: empty }).finally(() => empty.close())).client), ["0 ETH", "5000 USD"]);
  });

  t.test("a provider or a tower does not start until it is told whom it serves", async (t) => {
    for (const flags of [[], ["--anybody", "--account", "1"]])
      t.match(await run(0, "serve", "USD", "--port", "0", ...flags), { code: 1, stderr: /either --account .* or --anybody/ });
    t.match(await run(3, "watch", "--port", "0"), { code: 1, stderr: /either --account .* or --anybody/ });
    await t.rejects(startTower({ client: clientOf(3), store }), { message: /`anybody: true`/ });
    for (const whom of [{}, { anybody: false }, { anybody: true, accounts }])
      await t.rejects(startProvider({ client: clientOf(0), store, assets: ["USD"], ...whom }), { message: /`anybody: true`/ });
  });

  t.test("CH14: a provider does not lock the money that it needs for the fees of disputes", async (t) => {
    const [client, errors] = [clientOf(5), []];
    const deposit = { asset: "USD", units: (await client.balance()).units - 1n };
    const poor = await startProvider({
      client,
      store,
      assets: ["USD"],
      anybody: true,
      deposit,
      onEvent: ({ message }) => errors.push(message),
    });
    await t.rejects(clientOf(6).channels.open({ ...opening, provider: poor.url }), { reason: "notJoined" });
    await poor.stop();
    t.match(errors, [/too little would be left for fees/]);
  });

  t.test("CH3: a browser keeps its channel across a reload, and the dashboard lists it", { skip: hasNoBrowser }, async (t) => {
    const entry = { entryPoints: [join(PROJECT_ROOT, "client", "index.ts")], bundle: true, format: "esm", write: false };
    const program = (await build(entry)).outputFiles[0].text;
    const server = createServer(({ url }, response) =>
      response.writeHead(200, { "content-type": url === "/" ? "text/html" : "text/javascript" }).end(url === "/sdk.js" ? program : ""),
    );
    await once(server.listen(0, "127.0.0.1"), "listening");
    t.teardown(() => server.close());
    await using browser = await openBrowser(executable ?? "");
    browser.setDefaultTimeout(WAIT_MS_MAX);
    const [errors, page] = [watchErrors(browser), await browser.newPage()];
    const pay = async ({ url, provider, number }) => {
      const sdk = await import(new URL("sdk.js", location.href));
      const { channels } = sdk.createClient({ url, account: sdk.testnetAccount(2) }).use(sdk.channels);
      const store = await sdk.openBrowserChannelStore();
      const terms = { provider, deposit: "20 USD", periodMs: 600_000 };
      const channel = await (number ? channels.connect(number, { store }) : channels.open({ ...terms, store }));
      return { number: channel.number, ...(await channel.pay("1 USD")) };
    };
    let paid = {};
    for (const version of [2, 4]) {
      await page.goto(`http://127.0.0.1:${server.address().port}/`);
      paid = await page.evaluate(pay, { url: net.urls[0], provider: provider.url, number: paid.number });
      t.equal(paid.version, version);
    }
    await page.setViewportSize(DESK);
    await page.goto(await net.openDashboard());
    await openPage(page, "Channels");
    await page.locator("tbody tr", { hasText: /^\dopen.*20\.0+ USD.*10\.0+ ETH/ }).waitFor();
    await checkLayout(t, page);
    t.same(errors, []);
  });
});
