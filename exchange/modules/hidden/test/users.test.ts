/** Hidden pools from outside, on real validators with real proofs: the SDK, the commands and the dashboard. The testnet's own traders are
 *  the crowd in the auction. The test reports the perpetual's price itself, and so decides when it falls. */

import { execFile } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { promisify } from "node:util";
import t from "tap";
import { createClient, hidden } from "../../../../client/index.ts";
import { EXIT_CODES } from "../../../../command/failure.ts";
import { commandLineOf, OWN_RUNTIME, PROJECT_ROOT } from "../../../../command/runtimes.ts";
import { loadBlsBackend } from "../../../../node/machine/bls_backend.ts";
import { openBrowser } from "../../../../scripts/bench/chromium.ts";
import { openPage } from "../../../../scripts/docs/open_page.ts";
import { startTestnet } from "../../../../scripts/entries/testnet.ts";
import { checkLayout } from "../../../../test/client/dashboard/layout.ts";
import { DESK, WAIT_MS_MAX, watchErrors } from "../../../../test/testnet/dashboard_journeys.ts";
import { executable, hasNoBrowser } from "../../../../test/testnet/example_page.ts";
import { testnetDirectoryOf } from "../../../../testnet/control/directories.ts";
import { fromHex } from "../../../../types/bytes.ts";
import { TRANSACTION_CODES } from "../../../../types/transactions/result_codes.ts";
import { pressForms } from "../../../test/client/dashboard/halted_forms.ts";
import { hidden as api } from "../api.ts";
import { HiddenContext } from "../client/context.ts";
import { openingsOf } from "../crypto/notes.ts";
import { openPerpetual } from "../sim/testnet/margin.ts";
import { audit, createWorkload } from "../sim/testnet/wallets.ts";
import { occursIn, readFiles, readResponses } from "./leak_search.ts";

t.setTimeout(660_000);

/** Both must send shares. */
const VALIDATORS = 2;
const { suite: bls } = await loadBlsBackend();
const FAST = { prove: false };
const [SPOT, PERPETUAL] = ["ETH/USD", "GOLD-PERP"];
const PUBLIC_GRAINS = 76_543_210_987n;
/** Funding moves amounts by some scaled base units. */
const wholeOf = (amount) => Math.round(Number.parseFloat(amount));

async function openFixture(t) {
  const net = await startTestnet({ validators: VALIDATORS, hiddenOrders: 4 });
  const funded = net.accounts.map(({ id, seed }) => ({ account: id, seed }));
  const targets = () => net.urls.map((rpc) => ({ rpc }));
  const traffic = await createWorkload({ targets, files: { devAccounts: funded }, nowMs: Date.now, pause });
  const folder = mkdtempSync(join(tmpdir(), "sealstone-hidden-"));
  t.teardown(async () => {
    await traffic.senders.stop().finally(() => net.stop());
    rmSync(folder, { recursive: true });
  });
  const secrets = { name: "secrets", extend: (client, session) => new HiddenContext(client, session) };
  const connect = (index, options = {}) =>
    createClient({ url: net.urls[0], account: funded[index].seed, bls, ...options })
      .use(hidden)
      .use(secrets);
  const run = (line) => {
    const { command, args, env } = commandLineOf(OWN_RUNTIME, "scripts/sealstone.ts", [
      "hidden",
      ...line.split(" "),
      "--node",
      net.urls[0],
    ]);
    return promisify(execFile)(command, args, { cwd: PROJECT_ROOT, env: { ...process.env, ...env }, timeout: WAIT_MS_MAX });
  };
  return { net, traffic, funded, folder, connect, run, price: 2_000, receipts: [], hiddenNumbers: [] };
}

async function noteSecrets(fixture, user, pool) {
  const { size, cash } = (await user.secrets.readOwn(pool)).wallet.held;
  fixture.hiddenNumbers.push(cash.amount, cash.blinding, size.blinding);
}

async function checkAuction(t, fixture) {
  const alice = fixture.connect(1);
  const move = (direction, amount, asset) => alice.hidden.move({ pool: SPOT, direction, amount, asset, ...FAST });
  const order = (...limits) => alice.hidden.order({ pool: SPOT, limits, ...FAST });
  await t.rejects(order(), { type: "notSent", reason: "noAccount" });
  fixture.receipts.push(await move("in", "76543.210987", "usd"));
  await t.rejects(order({ side: "sell", size: "1", price: "10" }), { type: "notSent", message: /sells 1 ETH, and the account has 0 ETH/ });
  await t.rejects(order({ side: "buy", size: "1", price: "9" }), { type: "notSent", message: /prices are 9\.983 to 10\.018/ });
  await t.rejects(order({ side: "buy", size: "0.15", price: "10" }), { type: "notSent", message: /multiple of 0\.1/ });
  await t.rejects(move("out", "76543.210988", "USD"), { type: "notSent", message: /At most 76543\.210987 USD/ });
  await t.rejects(move("in", "1", "BTC"), { type: "notSent", message: /ETH or USD/ });
  let account = await alice.hidden.account(SPOT);
  // On a busy machine the crowd may miss an auction, which is then void.
  while (account.size === "0") {
    fixture.receipts.push(await order({ side: "buy", size: "7.7", price: "11" }));
    account = await alice.hidden.settled(SPOT, { signal: AbortSignal.timeout(WAIT_MS_MAX) });
  }
  t.has(account, { status: "free", change: { type: "filled", size: account.size } });
  const paid = -Number(account.change.cash) / Number(account.size);
  t.ok(paid > 9.983 && paid < 10.018 * 1.001, `paid ${paid}`);
  t.same(await fixture.connect(1).hidden.account(1), account, "HO21: a new client has only the seed");
  await noteSecrets(fixture, alice, 1);
  t.equal((await move("out", "all", "ETH")).amount, `${account.size} ETH`);
  await t.rejects(alice.hidden.close({ pool: SPOT }), { type: "notSent", reason: "notEmpty" });
}

/** A `fetch` that changes the node's JSON on this path. */
function lyingOn(path, change) {
  return async (url, init) => {
    const response = await fetch(url, init);
    if (!new URL(url).pathname.endsWith(path) || !response.ok) return response;
    const json = await response.json();
    change(json);
    return Response.json(json);
  };
}

const lying = (change) => lyingOn("queries/poolOf", (json) => change(json.output));

async function checkMarginLies(t, { connect }) {
  const [buyer, seller] = [2, 3].map((index) => connect(index).account);
  const misled = (change) => connect(3, { fetch: lying(change) }).hidden;
  const withPrice = misled((pool) => Object.assign(pool, { value: pool.value * 4, lotValue: pool.lotValue * 4, timeMs: 2 * pool.timeMs }));
  const withOpened = misled(({ members }) =>
    Object.assign(
      members.find(({ owner }) => owner === buyer),
      { status: "opened", lots: 1 },
    ),
  );
  const withoutBand = misled(({ members }) =>
    Object.assign(
      members.find(({ owner }) => owner === seller),
      { band: null },
    ),
  );
  const withDecimals = lyingOn("/v1/markets", ({ markets }) => markets.find(({ contract }) => contract).contract.sizeDecimals++);
  const withMarkets = lyingOn("queries/poolsFrom", ({ output: { pools } }) => Object.assign(pools[1], { market: pools[0].market }));
  const [offer] = await Promise.all([
    withPrice.offer({ pool: 2, to: buyer, side: "sell", size: "1", price: "2000" }),
    t.rejects(withOpened.take({ pool: 2 }), { type: "notSent", reason: "notOpened" }),
    t.rejects(withoutBand.move({ pool: 2, direction: "out", amount: "20000" }), { type: "notSent", message: /At most 137\d\d/ }),
    t.rejects(connect(3, { fetch: withDecimals }).hidden.account(2), { reason: "wrongRoot" }),
    t.rejects(connect(3, { fetch: withMarkets }).hidden.account(SPOT), { reason: "wrongPool" }),
  ]);
  t.equal(offer.firstLotValue, 20_000_000);
  t.ok(offer.expiresAtMs < Date.now() + 120_000);
}

async function checkLies(t, { net, connect }) {
  const withTerms = lying((pool) => Object.assign(pool, { key: pool.members[0].cash, auction: { ...pool.auction, mid: 9_000 } }));
  const alice = connect(1, { fetch: withTerms });
  t.equal((await alice.secrets.readOwn(1)).stored.key, (await connect(1).secrets.read(1)).stored.key);
  const tooLow = { pool: 1, limits: [{ side: "buy", size: "1", price: "9.5" }] };
  await t.rejects(alice.hidden.order(tooLow), { type: "notSent", message: /prices are 9\.983 to 10\.018/ });
  const user = connect(5);
  const deposit = { pool: 1, direction: "in", amount: "1", asset: "USD", ...FAST };
  const own = (pool) => pool.members.find(({ owner }) => owner === user.account);
  await user.hidden.move(deposit);
  const old = own((await user.secrets.read(1)).stored);
  const { height } = await user.hidden.move(deposit);
  const withOldNote = lying((pool) => Object.assign(own(pool), { cash: old.cash, note: Buffer.from(old.note).toString("hex") }));
  const misled = connect(5, { fetch: withOldNote });
  await misled.hidden.module.status({}, { minHeight: height });
  t.has(await misled.hidden.account(1), { cash: "2" });
  await misled.hidden.move(deposit);
  t.has(await user.hidden.account(1), { cash: "3" });
  const denying = async (url, init) => {
    const response = await fetch(url, init);
    if (!/transactions\/[0-9a-f]{64}(\?|$)/.test(url) || !response.ok) return response;
    const json = await response.json();
    const operationCodes = json.operationCodes?.map(() => api.errors.staleVersion.code);
    return Response.json({ ...json, code: TRANSACTION_CODES.operationsFailed, operationCodes });
  };
  const denied = connect(5, { fetch: denying, chainId: net.chainId });
  await t.rejects(denied.hidden.move(deposit), { type: "unfinished", reason: "unproven", message: /another result than it proved/ });
  t.has(await user.hidden.account(1), { cash: "4" }, "HO23: a node that denies a success gets no second deposit");
  const randomized = { id: user.account, sign: () => crypto.getRandomValues(new Uint8Array(64)) };
  await t.rejects(connect(5, { account: randomized }).hidden.account(1), { reason: "badInput", message: /one signature/ });
}

async function checkDeal(t, fixture) {
  const { traffic, funded, folder, connect, run } = fixture;
  await openPerpetual(traffic, funded.slice(10, 14), () => fixture.price);
  await traffic.venue.hidden.open({ market: PERPETUAL, lot: "0.01" });
  const [buyer, seller, taker] = [2, 3, 4].map((index) => connect(index));
  await Promise.all(
    [buyer, seller, taker].map(({ hidden }) => hidden.move({ pool: PERPETUAL, direction: "in", amount: "20000", ...FAST })),
  );
  const tooLarge = { pool: PERPETUAL, to: seller.account, side: "buy", size: "101", price: "2000", rate: "10%" };
  await t.rejects(buyer.hidden.offer(tooLarge), { type: "notSent", message: /lacks 200(\.\d+)? USD|lacks 199\.9/ });
  const file = join(folder, "offer.json");
  const offered = await run(`deal ${PERPETUAL} buy 31.37 2001.7 --rate 10% --valid 5m --to ${seller.account} --out ${file} --from 2`);
  t.match(offered.stdout, /The counterparty runs: sealstone hidden deal 2 sell 31\.37 2001\.7/);
  t.equal(statSync(file).mode & 0o077, 0);
  const offer = JSON.parse(readFileSync(file, "utf8"));
  const accept = (changes) => seller.hidden.deal({ pool: 2, side: "sell", size: "31.37", price: "2001.7", offer, ...FAST, ...changes });
  for (const changes of [{ side: "buy" }, { size: "31.36" }, { price: "2002" }])
    await t.rejects(accept(changes), { type: "notSent", message: /you would sell 31\.37 GOLD at 2001\.7/ });
  await t.rejects(accept({ offer: { ...offer, value: offer.value + 1 } }), { type: "notSent", reason: "badSignature" });
  await t.rejects(accept({ offer: { ...offer, seed: 5 } }), { type: "notSent", message: /no offer \(seed/ });
  fixture.receipts.push(await accept({ rate: "10%" }));
  await buyer.hidden.module.status({}, { minHeight: fixture.receipts.at(-1).height });
  await t.rejects(accept({}), { type: "notSent", reason: "staleVersion" });
  const [long, short] = await Promise.all([buyer, seller].map(({ hidden }) => hidden.account(2)));
  t.has(long, { size: "31.37", band: { low: "1800.0", high: "2200.0" } });
  t.same([short.size, wholeOf(long.equity), wholeOf(short.equity)], ["-31.37", 19_947, 20_053]);
  for (const user of [buyer, seller]) await noteSecrets(fixture, user, 2);
  const [size, cash] = openingsOf([0, 0], fromHex(offer.seed));
  fixture.hiddenNumbers.push(BigInt(offer.lots) * BigInt(offer.value), size.blinding, cash.blinding, BigInt(`0x${offer.seed}`));
}

/** Another owner goes offline with a long position, and its counterparty accepts the offer as Windows saves it. */
async function openSmallPosition(t, { connect, folder, run }) {
  const [long, short] = [6, 7].map((index) => connect(index));
  await Promise.all([long, short].map(({ hidden }) => hidden.move({ pool: 2, direction: "in", amount: "500", ...FAST })));
  const terms = { pool: 2, size: "1", price: "2000" };
  const offer = await long.hidden.offer({ ...terms, side: "buy", rate: "10%", to: short.account, validMs: 300_000 });
  const file = join(folder, "saved.json");
  const accept = (text) => {
    writeFileSync(file, `\uFEFF${text.replaceAll("\n", "\r\n")}`, "utf16le");
    return run(`deal 2 sell 1 2000 --offer ${file} --from 7`);
  };
  const text = JSON.stringify(offer, undefined, 2);
  const { code, stderr } = await accept(text.slice(0, text.indexOf(offer.seed) + 64)).catch((error) => error);
  t.same([code, /is not JSON/.test(stderr), stderr.includes(offer.seed.slice(-8))], [EXIT_CODES.usage, true, false], "cut short");
  t.match((await accept(text)).stdout, /^Block \d+: sold 1 in a deal/);
  return [long, short];
}

async function checkFall(t, fixture) {
  const { traffic, connect, run } = fixture;
  const [buyer, seller, taker] = [2, 3, 4].map((index) => connect(index));
  const small = await openSmallPosition(t, fixture);
  await t.rejects(run("take 2 --from 7"), { code: EXIT_CODES.usage, stderr: /No position is opened/ });
  const [events, ending] = [[], new AbortController()];
  const keep = ({ hidden }, take) => hidden.keep({ pool: 2, take, signal: ending.signal, onEvent: (event) => events.push(event) });
  const untilEvent = (type) => traffic.until(type, async () => events.find((event) => event.type === type));
  // HO22: the seller's node never reports the fall.
  const withOldPrice = lying((pool) => Object.assign(pool, { value: 20_000_000, lotValue: 20_000_000 }));
  const keeping = [keep(connect(3, { fetch: withOldPrice }), false)];
  t.teardown(() => ending.abort());
  fixture.price = 1_930;
  await untilEvent("renewed");
  fixture.price = 1_870;
  const countOpened = async () => (await taker.hidden.show(2)).members.filter(({ status }) => status === "opened").length;
  await traffic.until("both positions are opened", async () => (await countOpened()) === 2 || undefined);
  t.match((await run(`take ${PERPETUAL} ${small[0].account} --from 7`)).stdout, /^Block \d+: took over .*1\.00 at 1837\.3/);
  await traffic.until("one is left", async () => (await countOpened()) === 1 || undefined);
  keeping.push(keep(taker, true));
  await untilEvent("taken");
  ending.abort();
  await Promise.all(keeping);
  const { positions } = events.find(({ type }) => type === "taken");
  t.same(positions, [{ owner: buyer.account, size: "31.37", price: "1837.3" }], "1.75 % below the mark");
  const closed = await buyer.hidden.account(2);
  t.has(closed, { size: "0.00", band: undefined, change: { type: "closed" } });
  t.equal(wholeOf(closed.cash), 14_842);
  t.equal(await audit(traffic, 2, [buyer, seller, taker, ...small]), undefined);
  t.match(await audit(traffic, 2, [buyer, seller]), /the accounts have -3137 of size/, "HO24: the audit can fail");
  t.match((await run("show 2 --from 3")).stdout, /Your position is -31\.37 GOLD, and your equity 24131\.\d+ USD/);
  t.match((await run("show 2")).stdout, /A new account locks 0\.005(000)? USD until it is closed/, "RW2");
  await traffic.venue.hidden.retire({ pool: 2 });
  t.equal(wholeOf((await seller.hidden.move({ pool: 2, direction: "out", amount: "all", ...FAST })).amount), 24_131);
  t.match((await run(`close ${PERPETUAL} --from 3`)).stdout, /^Block \d+: closed your account/);
  t.equal(await seller.hidden.account(2), undefined);
}

async function checkLeaks(t, { net, receipts, hiddenNumbers }) {
  const { path } = testnetDirectoryOf(net.name);
  const isLog = (file) => file.endsWith(".log");
  const places = {
    stores: readFiles(path, (file) => !isLog(file)),
    answers: (await Promise.all(net.urls.map((url) => readResponses(url, receipts)))).flat(),
    logs: readFiles(path, isLog),
  };
  t.same([occursIn(places.stores, PUBLIC_GRAINS), occursIn(places.answers, PUBLIC_GRAINS)], [true, true], "a public deposit is found");
  t.ok(places.logs.filter((log) => log.length > 0).length >= VALIDATORS);
  t.equal(hiddenNumbers.length, 13);
  for (const [name, texts] of Object.entries(places))
    t.same(
      hiddenNumbers.filter((number) => occursIn(texts, number)),
      [],
      name,
    );
}

async function checkPage(t, { net }) {
  await using browser = await openBrowser(executable ?? "");
  browser.setDefaultTimeout(WAIT_MS_MAX);
  const errors = watchErrors(browser);
  const page = await browser.newPage();
  await page.setViewportSize(DESK);
  await page.goto(await net.openDashboard());
  await openPage(page, "Hidden");
  await page.getByRole("button", { name: "Use a test account" }).click();
  const account = page.getByRole("region", { name: "Your hidden account" });
  const awaitText = (text, options) =>
    page
      .getByText(text)
      .waitFor(options)
      .catch(async (cause) => Promise.reject(new Error(`no "${text}" in: ${await account.textContent()}`, { cause })));
  await page.getByLabel("Public amount (USD)").fill("50");
  await page.getByRole("button", { name: "Move in" }).first().click();
  await awaitText("Moved 50 USD in.");
  await page.getByLabel("Public amount (USD)").fill("8");
  await page.getByRole("button", { name: "Move out" }).first().click();
  // Without WebAssembly the proof takes seconds, and many times that on a busy machine.
  await awaitText("Moved 8 USD out.", { timeout: 4 * WAIT_MS_MAX });
  await account.getByText("42.00").waitFor();
  await checkLayout(t, page);
  t.same(errors, []);
}

async function checkHalt(t, { net }) {
  await using browser = await openBrowser(executable ?? "");
  browser.setDefaultTimeout(WAIT_MS_MAX);
  const page = await browser.newPage();
  await page.setViewportSize(DESK);
  await page.goto(await net.openDashboard());
  await openPage(page, "Hidden");
  await page.getByRole("button", { name: "Use a test account" }).click();
  await page.getByLabel("Public amount (ETH)").waitFor();
  await net.pause(1);
  const account = page.getByRole("region", { name: "Your hidden account" });
  t.same(await pressForms(account), ["Move in", "Move out", "Move in", "Move out", "Buy", "Sell"]);
  await page.getByRole("button", { name: `2: ${PERPETUAL}` }).click();
  await page.getByRole("button", { name: "Take over" }).waitFor();
  t.same(await pressForms(account), ["Move in", "Move out", "Renew the band", "Take over"]);
  await net.resume(1);
}

t.test("hidden pools on real validators", { skip: OWN_RUNTIME === "deno" && "runs on Node" }, async (t) => {
  const fixture = await openFixture(t);
  t.jobs = 4;
  const check = (title, body, options = {}) => t.test(title, options, (t) => body(t, fixture));
  const auction = check("HO21, HO23: an order fills, a seed restores the account, and what it does not cover is not sent", checkAuction);
  const deal = check("PM10: an offer is accepted once, and only on the stated terms", checkDeal);
  const inSpotPool = [
    auction.then(() => check("HO22: a node cannot choose the key, the mid, or what a deposit's note holds", checkLies)),
    auction.then(() => check("a browser decrypts its account and proves a withdrawal", checkPage, { skip: hasNoBrowser })),
  ];
  await Promise.all([
    // This ends the crowd's proofs.
    Promise.all(inSpotPool).then(() => fixture.traffic.venue.hidden.retire({ pool: 1 })),
    Promise.all([auction, deal]).then(() => check("HO25: no hidden amount is in a store, a log or an answer", checkLeaks)),
    deal
      .then(() => check("HO22: a node cannot choose a value, a band, an opened position or a market's terms", checkMarginLies))
      .then(() => check("PM11, PM12: when the price falls, a keeper renews and a taker takes over the offline owner", checkFall)),
  ]);
  await check("LG16: during a halt no form of either kind of pool sends", checkHalt, { skip: hasNoBrowser });
});
