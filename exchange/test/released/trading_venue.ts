/** A running venue of a release, with positions, orders and stops. Its programs are the same lines with either SDK. */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { pathToFileURL } from "node:url";
import * as currentSdk from "../../../client/index.ts";
import { blocksOf } from "../../../scripts/docs/blocks.ts";
import { checkOut } from "../../../test/released/releases.ts";
import { until } from "../../../test/support/local_nodes.ts";
import { runSealstone } from "../../../test/support/run_sealstone.ts";
import { startVenue, VALIDATORS } from "./running_venue.ts";

const fileOf = (hasBot) => `
name: upgraded
validators: 4
chain: { heartbeat: 500ms, sealing: ${hasBot} }
assets: { USD: { decimals: 6 }, ETH: { decimals: 18 } }
accounts:
  long: { balances: [100000 USD] }
  short: { balances: [100000 USD] }
  bot: { balances: [100000 USD] }
  signer: {}
spot:
  markets: { ETH/USD: { tick: 0.01 } }
  minimumOrders: [10 USD]
keys: { signers: [signer], threshold: 1, delay: 0s, guardian: guardian }
feeds:
  reporters: 4
  prices: { BTC/USD: { jumpLimit: 5% } }
perpetuals:
  feeTiers: [{ from: 10000 USD, taker: 0.04%, maker: 0.005% }, { from: 9000000 USD, taker: 0.02%, maker: 0% }]
  contracts: { BTC/USD: { tick: 0.5, lot: 0.001, initialMargin: 10% } }
guards: { pause: 15m }
`;
const market = "BTC-PERP";
const TRADERS = ["long", "short"];
const REPORTERS = ["reporter-1", "reporter-2", "reporter-3"];
const PROGRAMS = [...TRADERS, "signer", "guardian", ...REPORTERS];
const MINUTE_MS = 60_000;
/** X160: the first accounts have a checkpoint at midnight, which makes their profit pending. */
const MIDNIGHT_MS = Date.UTC(2026, 0, 1);

async function openVenue(t, release, hasBot) {
  const checkout = checkOut(t, release);
  const releasedSdk = await import(pathToFileURL(join(checkout, "client", "index.ts")).href);
  const venue = await startVenue(t, { checkout, file: fileOf(hasBot), startMs: MIDNIGHT_MS - 5 * MINUTE_MS });
  function clientOf(sdk, name) {
    const account = readFileSync(venue.seedFileOf(name), "utf8").trim();
    return sdk.createClient({ url: venue.urls, account, deadlineMs: 120_000 }).use(sdk.margin).use(sdk.oracles);
  }
  const programs = Object.fromEntries(PROGRAMS.map((name) => [name, clientOf(releasedSdk, name)]));
  const feed = { price: "60500", isOn: true };
  const reporting = REPORTERS.map(async (name) => {
    // A report may be late or lost while a validator restarts. The next one does not wait for it, or the index would go stale.
    const reports = [];
    for (; feed.isOn; await sleep(1_500)) {
      const signal = AbortSignal.timeout(5_000);
      reports.push(programs[name].oracles.report({ "BTC/USD": feed.price }, { prove: false, signal }).catch(() => undefined));
    }
    await Promise.all(reports);
  });
  t.teardown(() => {
    feed.isOn = false;
    return Promise.all(reporting);
  });
  async function moveMark(price) {
    feed.price = price;
    await until(`the contract trades at ${price}`, async () => {
      const { status, mark } = await programs.long.margin.contract(market);
      return status === "live" && Number(mark) === Number(price);
    });
  }
  return { ...venue, releasedSdk, clientOf, programs, moveMark };
}

async function trade({ programs: { long, short, signer }, moveMark, setTime }) {
  for (const trader of [long, short]) await trader.margin.deposit({ amount: "20000" });
  // X42: a jump of the clock is an outage, but one below five minutes starts a grace period only once there are positions.
  const jumpedMs = MIDNIGHT_MS - MINUTE_MS / 2;
  const indexMs = async () => (await long.oracles.index("BTC/USD", { prove: false })).validMs;
  await moveMark("60500");
  setTime(jumpedMs);
  await until("the index is valid again", async () => (await indexMs()) > jumpedMs);
  // X50: the contract stays stale until its next mark.
  await moveMark("60500");
  await short.margin.sell({ market, size: "1", price: "60000" });
  await long.margin.buy({ market, size: "1", price: "60000" });
  await long.margin.buy({ market, size: "0.1", price: "58000" });
  await short.margin.sell({ market, size: "0.1", price: "63000" });
  await long.margin.trigger({ market, kind: "stop", side: "sell", size: "0.5", triggerPrice: "59800", limit: "59700", rests: true });
  await short.margin.trigger({ market, kind: "stop", triggerPrice: "65000" });
  // The plan repeats the tiers of the genesis, which must not come back.
  await signer.margin.removeFeeTier({ volume: "9000000" });
  await signer.margin.setFeeTier({ volume: "10000", takerFee: "0.03%", makerFee: "0.004%" });
  await until("the checkpoint has passed", async () => (await indexMs()) > MIDNIGHT_MS);
}

/** Places an order far from the mark and cancels it, again and again, with the release's SDK. */
async function startBot(t, { clientOf, releasedSdk }) {
  const { margin } = clientOf(releasedSdk, "bot");
  await margin.deposit({ amount: "20000" });
  const lanes = new Set();
  const failures = [];
  let rounds = 0;
  let isOn = true;
  async function round() {
    const { receipt } = await margin.buy({ market, size: "0.01", price: "57000" });
    lanes.add(receipt.status.lane);
    await margin.cancel({ market });
  }
  async function run() {
    for (; isOn; await sleep(100), rounds++) await round().catch((error) => failures.push(String(error)));
    return { lanes: [...lanes], failures };
  }
  const running = run();
  function stop() {
    isOn = false;
    return running;
  }
  t.teardown(stop);
  /** Waits for a round that begins after the call. */
  function nextRound() {
    const wanted = rounds + 2;
    return until("the bot has made a round", async () => rounds >= wanted);
  }
  return { stop, nextRound };
}

const micros = (dollars) => Math.round(1e6 * Number(dollars));

/** Funding goes on at 0.0002 USD a second. Equity is exact without it, and the profit to be released is rounded to dollars. */
async function accountOf({ margin }) {
  const { equity, positions, triggers, initialMargin, maintenanceMargin } = await margin.health();
  const { releases, waitSeconds, frozenUntilMs } = await margin.withdrawals();
  const { size: provenSize } = await margin.provePosition({ market });
  const margins = { initialMargin, maintenanceMargin };
  return {
    equity: micros(equity) + micros(positions[0].fundingPaid),
    margins,
    positions: positions.map(({ market, side, size, entryPrice, profit }) => ({ market, side, size, entryPrice, profit })),
    provenSize,
    triggers,
    releases: releases.map(({ amount, atMs }) => ({ amount: Math.round(Number(amount)), atMs })).filter(({ amount }) => amount > 0),
    waitSeconds,
    frozenUntilMs,
    orders: await margin.orders(),
    fees: await margin.fees(),
  };
}

async function succeed(...words) {
  const { code, json, stderr } = await runSealstone(...words, "--json");
  if (code !== 0) throw new Error(`${words.join(" ")}: ${stderr}`);
  return json;
}

/** Runs the manual's line, and has three validators sign. */
export async function takePlan({ at, own, urls, seedFileOf, reach, statusOf }) {
  const { text } = blocksOf("docs/operate/upgrades.md").find(({ language, text }) => language === "sh" && text.includes("--latest"));
  const words = text.trim().split(" ").slice(2);
  const plan = await succeed(...words.map((word) => ({ "+100000": "+150", "plan.json": at(word) })[word] ?? word), "--node", urls[0]);
  const signatures = [0, 1, 2].map((validator) => at(`v${validator}.sig.json`));
  for (const [validator, out] of signatures.entries()) {
    const key = ["--key-file", own(validator, "keys.json"), "--passphrase-file", own(validator, "passphrase")];
    await succeed("upgrade", "sign", plan.planFile, ...key, "--out", out);
  }
  await succeed("upgrade", "submit", ...signatures, "--seed-file", seedFileOf("signer"), "--node", urls[0]);
  for (let { executedHeight: height } = await statusOf(0); height < plan.height; height += 20) await reach(0, height);
  for (const validator of VALIDATORS) await reach(validator, plan.height + 8);
  return plan;
}

/** Opens a venue of the release, and trades. `before` is what `accounts` gave under that release. */
async function tradedVenue(t, release, { hasBot }) {
  const venue = await openVenue(t, release, hasBot);
  const { programs, urls } = venue;
  const accounts = () => Promise.all(TRADERS.map((name) => accountOf(programs[name])));
  const plan = (...words) => succeed("upgrade", "plan", ...words, "--node", urls[0]);
  await trade(venue);
  await programs.guardian.margin.freezeProfits({ seconds: 3_600 });
  const before = await accounts();
  // The long has won 500, and paid 0.045 % of 60,000. Profit that was not pending yet would be released at 08:00.
  const pending = [{ amount: 473, atMs: MIDNIGHT_MS + 240 * MINUTE_MS }];
  t.hasStrict(before[0], {
    equity: micros(20_473),
    orders: [{ price: "58000.0" }],
    releases: pending,
    triggers: [{ rests: true }],
    fees: { contracts: [{ takerFee: "0.03%" }] },
  });
  return { ...venue, accounts, before, plan };
}

/** Trades, and then upgrades each validator and each program in turn, while a bot sends encrypted orders. */
export async function upgradeInTurn(t, release) {
  const venue = await tradedVenue(t, release, { hasBot: true });
  const { programs, clientOf, accounts, before } = venue;
  const bot = await startBot(t, venue);
  for (const validator of VALIDATORS) {
    await venue.upgrade(validator);
    await bot.nextRound();
  }
  t.strictSame(await accounts(), before, "new validators, old programs");
  for (const name of PROGRAMS) {
    programs[name] = clientOf(currentSdk, name);
    t.strictSame(await accounts(), before, `${name} has the new SDK`);
  }
  return { ...venue, bot };
}

/** Trades, and then replaces all validators and programs together. */
export async function upgradeAtOnce(t, release) {
  const venue = await tradedVenue(t, release, { hasBot: false });
  await venue.upgradeAll();
  for (const name of PROGRAMS) venue.programs[name] = venue.clientOf(currentSdk, name);
  await venue.moveMark("60500");
  t.strictSame(await venue.accounts(), venue.before, "new validators, new programs");
  return venue;
}

export async function fillOldStop(t, venue) {
  await venue.moveMark("59750");
  const { long, short } = venue.programs;
  await until("the stop order of the release rests in the book", async () => (await long.margin.orders()).length === 2);
  await venue.moveMark("59750");
  await short.margin.buy({ market, size: "0.5", price: "59700" });
  t.equal((await long.margin.positions())[0].size, "0.500");
}
