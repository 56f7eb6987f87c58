/** OM16, OM17: orders that share a transaction, through the SDK and a node in this process. That chain encrypts nothing, so what a node
 *  sees of a ciphertext is left to `simulate --clients`. */

import { setTimeout as pause } from "node:timers/promises";
import t, { type Test } from "tap";
import { groupsOf } from "../../../integrations/orders/secrecy.ts";
import { connectVenue } from "../../../integrations/orders/venue.ts";
import { skipWithout } from "../../support/peers.ts";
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

t.test("OM17: orders that are due together are one transaction, however long each takes to prepare, and each fails alone", async (t) => {
  const { venue, faults, release } = await openFunded(t);
  const prepare = (_, { data: { ms, terms } }) => pause(ms, terms);
  const { orders, crash } = await startManager(t, venue, { prepare });
  const submitted = [ENTRY, TOO_LARGE, ENTRY, ENTRY].map((terms, at) =>
    orders.place({ data: { ms: 70 * at, terms }, sentMs: at === 2 ? 1 : undefined }),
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
    const bot = new (await import("../../../scripts/entries/ccxt.ts")).sealstone(configOf(1));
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
