/** OM16, OM17: orders that share a transaction, through the SDK and a node in this process. That chain encrypts nothing, so what a node
 *  sees of a ciphertext is left to `simulate --clients`. */

import { setTimeout as pause } from "node:timers/promises";
import t, { type Test } from "tap";
import { skipWithout } from "../../../../test/support/peers.ts";
import { groupsOf } from "../../../integrations/orders/secrecy.ts";
import { connectVenue } from "../../../integrations/orders/venue.ts";
import { FAST, openVenue } from "../ccxt/local_venue.ts";
import { until } from "../fix/ledger_venue.ts";
import { BUY, startManager, watchOf } from "./margin_venue.ts";

t.setTimeout(120_000);

const ENTRY = { ...BUY, subaccount: 1 };
const TOO_LARGE = { ...ENTRY, size: 1_000_000 };
const STOP = {
  ...ENTRY,
  side: "sell",
  price: 9_500,
  mode: "immediateOrCancel",
  isReduceOnly: true,
  trigger: { kind: "stop", price: 9_800 },
};

/** Transactions are held back from here on. */
async function openFunded(t: Test) {
  const local = openVenue(t, { revision: 2, version: 2 });
  const client = local.clientOf(1);
  await client.margin.deposit({ amount: "1000", ...FAST });
  const watch = watchOf(local.fixture.ledger, { owner: client.account, number: 1 }, {});
  const venue = { ...(await connectVenue(client)), watch, folder: t.testdir() };
  local.faults.held = [];
  return { ...local, venue };
}

const reasonsOf = async (submitted) => (await Promise.all(submitted.map(({ result }) => result))).map((refusal) => refusal?.reason);

t.test("OM17: orders that are due together are one transaction, though they are prepared one by one, and each fails alone", async (t) => {
  const { venue, faults, release } = await openFunded(t);
  const prepare = (_, { data: { ms, terms } }) => pause(ms, terms);
  const { orders, crash } = await startManager(t, venue, { prepare });
  const submitted = [ENTRY, TOO_LARGE, ENTRY, ENTRY].map((terms, at) =>
    orders.place({ data: { ms: 5 * at, terms }, sentMs: at === 2 ? 1 : undefined }),
  );
  await until(() => faults.held.length > 0);
  t.match(faults.held, [{ operationCount: 3 }]);
  release({ executes: true });
  t.strictSame(await reasonsOf(submitted), [undefined, "freeTooLow", "stale", undefined]);
  crash();
});

t.test("OM16, OM17: a stop joins its entry, and after a restart neither takes a neighbour's failure for its own", async (t) => {
  const { venue, faults, release } = await openFunded(t);
  const first = await startManager(t, venue);
  const ids = [STOP, TOO_LARGE, ENTRY].map((terms) => first.orders.place({ terms, data: "" }).order.id);
  await until(() => faults.held.length > 0);
  const parts = ids.map((id) => first.orders.get(id).request.signed?.part);
  t.match(parts, [{ first: 2 }, { first: 0 }, { first: 1 }], "one transaction, with the stop last");
  first.crash();
  const resume = t.capture(venue, "resume", venue.resume);
  const { orders, crash } = await startManager(t, venue);
  release({ executes: true });
  await until(() => orders.due.size === 0);
  t.strictSame(
    resume.calls.map(({ args: [, { part }] }) => part),
    parts,
  );
  t.match(
    ids.map((id) => orders.get(id)),
    [{ state: "open" }, { state: "rejected", why: "freeTooLow" }, { state: "open" }],
  );
  crash();
});

t.test("OM16, OM17: an order that is slow to prepare delays only a new trigger", async (t) => {
  const { venue, faults, release } = await openFunded(t);
  const slow = Promise.withResolvers();
  const { orders, crash } = await startManager(t, venue, { prepare: (_, { data }) => (data === "slow" ? slow.promise : ENTRY) });
  const submitted = [{ terms: STOP, data: "" }, { data: "slow" }, { data: "" }].map((asked) => orders.place(asked));
  await until(() => faults.held.length > 0);
  t.strictSame(
    submitted.map(({ order }) => order.request.signed !== undefined),
    [false, false, true],
  );
  slow.resolve(ENTRY);
  release({ executes: true });
  t.strictSame(await reasonsOf(submitted), [undefined, undefined, undefined]);
  crash();
});

t.test("OM16: a stop is not parted from its entry if one of them is slow to prepare", async (t) => {
  const { venue, faults, release } = await openFunded(t);
  const slow = Promise.withResolvers();
  // Only the entry needs the check, since the stop closes.
  const reserves = [{ signer: venue.signer, check: () => slow.promise, noteSent() {} }];
  const { orders, crash } = await startManager(t, venue, { reserves });
  const submitted = [STOP, ENTRY].map((terms) => orders.place({ terms, data: "" }));
  await pause(100);
  slow.resolve(undefined);
  await until(() => faults.held.length > 0);
  t.match(
    submitted.map(({ order }) => order.request.signed?.part),
    [{ first: 1 }, { first: 0 }],
  );
  release({ executes: true });
  await reasonsOf(submitted);
  crash();
});

t.test("OM7, OM16: a reduce-only stop that has waited for its entry is placed after a long outage", async (t) => {
  const { venue, faults, release } = await openFunded(t);
  const first = await startManager(t, venue);
  const entry = first.orders.place({ terms: ENTRY, data: "" });
  await until(() => faults.held.length > 0);
  const stops = [STOP, { ...STOP, isReduceOnly: false }].map((terms) => first.orders.place({ terms, data: "" }));
  await first.store.committed();
  first.crash();
  release({ executes: true });
  const { now } = Date;
  t.capture(Date, "now", () => now() + 31_000);
  const { orders, crash } = await startManager(t, venue);
  await until(() => orders.due.size === 0);
  t.match(
    [entry, ...stops].map(({ order }) => orders.get(order.id)),
    [{ state: "open" }, { state: "open" }, { state: "rejected", why: "stale" }],
  );
  crash();
});

t.test("OM16: a cancel or a signal ends the SDK's call for a trigger that waits", async (t) => {
  const { clientOf, faults, release } = await openFunded(t);
  const { margin } = clientOf(1);
  const order = { market: "BTC-PERP", size: "1", ...FAST };
  const entry = margin.buy({ ...order, price: "99" });
  await until(() => faults.held.length > 0);
  const [held, controller] = [faults.held, new AbortController()];
  faults.held = undefined;
  const stop = { ...order, kind: "stop", side: "sell", triggerPrice: "97" };
  const calls = [{ id: 1 }, { id: 2, signal: controller.signal }, { id: 3 }].map((more) => margin.trigger({ ...stop, ...more }));
  const ends = calls.map((call) => call.catch(({ type, reason }) => `${type} ${reason}`));
  await pause(200);
  controller.abort();
  await t.rejects(margin.cancelTrigger({ id: 1, ...FAST }), { reason: "orderNotFound" });
  t.strictSame(await Promise.all(ends.slice(0, 2)), ["notSent orderNotFound", "notSent unanswered"]);
  t.strictSame((await margin.health()).triggers, [], "the third still waits");
  faults.held = held;
  release({ executes: true });
  await Promise.all([entry, calls[2]]);
  t.match((await margin.health()).triggers, { length: 1, 0: { id: 3 } });
});

t.test("OM16: a market has a group if it has a taker and a trigger, and the group fits a ciphertext", async (t) => {
  const many = (length: number, terms: object) => Array.from({ length }, () => terms);
  const cases = [
    [[ENTRY, STOP], 1],
    [[{ ...ENTRY, market: 9 }, STOP], 0],
    [[{ ...ENTRY, mode: "postOnly" }, STOP], 0],
    [[...many(16, ENTRY), ...many(3, STOP)], 1],
    [[...many(17, ENTRY), STOP], 0],
    [[ENTRY, ...many(4, STOP)], 0],
  ];
  for (const [all, count] of cases) t.equal(groupsOf(all).size, count);
});

t.test(
  "OM16, OM17: createOrders is one transaction, and a stop of another market waits for it",
  { skip: skipWithout("ccxt") },
  async (t) => {
    const { configOf, faults, release } = await openFunded(t);
    const bot = new (await import("../../../../scripts/entries/ccxt.ts")).sealstone(configOf(1));
    const buy = (amount: number) => ({ symbol: "BTC/USD:USD", type: "limit", side: "buy", amount, price: 99 });
    const stop = (symbol: string) => ({ symbol, type: "market", side: "sell", amount: 1, params: { stopLossPrice: 97 } });
    const placing = bot.createOrders([stop("BTC/USD:USD"), stop("ETH/USD:USD"), buy(1), buy(10_000)]);
    await until(() => faults.held.length > 0);
    await pause(200);
    t.equal(faults.held.length, 1);
    release({ executes: true });
    t.match(await placing, [
      { status: "open" },
      { status: "open" },
      { status: "open" },
      { status: "rejected", info: { why: /freeTooLow/ } },
    ]);
  },
);

t.test(
  "OM16: CCXT's stops wait for an entry that is listed after them, and are pending meanwhile",
  { skip: skipWithout("ccxt") },
  async (t) => {
    const { configOf, faults, release } = await openFunded(t);
    const bot = new (await import("../../../../scripts/entries/ccxt.ts")).sealstone(configOf(1));
    const [symbol, params] = ["BTC/USD:USD", { stopLossPrice: 97 }];
    await bot.loadMarkets();
    const placing = Promise.all([
      bot.createOrder(symbol, "market", "sell", 1, undefined, params),
      bot.createOrders([{ symbol, type: "market", side: "sell", amount: 2, params }]),
      bot.createOrder("ETH/USD:USD", "limit", "buy", 1, 99),
    ]);
    await until(() => faults.held.length > 0);
    await pause(200);
    const { held } = faults;
    t.equal(held.length, 1);
    faults.held = undefined;
    const refusal = await bot.cancelAllOrders(symbol).catch((error) => error);
    faults.held = held;
    release({ executes: true });
    const [stop, [listed]] = await placing;
    for (const { id } of [stop, listed]) t.match(refusal, { name: "CancelPending", message: id });
    t.equal((await bot.cancelAllOrders(symbol)).length, 2);
  },
);
