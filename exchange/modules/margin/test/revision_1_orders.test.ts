/** Stop-limits, the timer, reductions and fee tiers from outside, on a real validator. */

import t, { type Test } from "tap";
import { OWN_RUNTIME } from "../../../../command/runtimes.ts";
import { FAST, type ServedVenue, serveVenue, until } from "./served_venue.ts";

t.setTimeout(240_000);

const market = "BTC-PERP";
const TRADER = 1;
const MAKER = 2;

t.test("use(margin): the trading features of revision 1", async (t) => {
  await using venue = await serveVenue();
  await venue.clientOf(0).margin.openContract({ feed: "BTC/USD", tick: "0.5", lot: "0.001", ...FAST });
  await Promise.all([TRADER, MAKER].map((index) => venue.clientOf(index).margin.deposit({ amount: "50000", ...FAST })));
  await venue.setMark("50000.0");
  t.same(await venue.clientOf(TRADER).markets.features(), { restingTriggers: true, timer: true, shrinking: true, feeTiers: true });
  await t.test("X239: the preview and the fill have the tier's fee", (t) => checkTiers(t, venue));
  await t.test("X236: a stop-limit rests after a gap, and fills later", (t) => checkStopLimit(t, venue));
  await t.test("X237, X238: a reduced entry keeps its time, and ends with its sender silent", (t) => checkTimer(t, venue));
  await t.test("X236, X237, X239: the commands", { skip: OWN_RUNTIME === "deno" }, (t) => checkCommands(t, venue));
});

async function checkTiers(t: Test, { clientOf }: ServedVenue): Promise<void> {
  const [operator, perps, maker] = [0, TRADER, MAKER].map((index) => clientOf(index).margin);
  const tier = { volume: "5000", takerFee: "0.03%", makerFee: "-0.001%" };
  await t.rejects(operator.setFeeTier({ ...tier, makerFee: "-0.04%" }), /a rebate at most the taker fee/);
  await t.rejects(operator.removeFeeTier({ volume: "5000" }), /No tier begins at 5000/);
  await operator.setFeeTier({ ...tier, ...FAST });
  await maker.sell({ market, size: "0.2", price: "50000", mode: "postOnly", ...FAST });
  t.match(await perps.buy({ market, size: "0.1", ...FAST }), { fee: /^2\.25$/ });
  t.match(await perps.fees(), { volume: "5000", tiers: [tier], contracts: [{ symbol: market, takerFee: "0.03%", makerFee: "-0.001%" }] });
  t.equal((await perps.preview({ market, side: "buy", size: "0.1" })).fee, "1.5");
  t.equal((await perps.buy({ market, size: "0.1", ...FAST })).fee, "1.5");
}

async function checkStopLimit(t: Test, { clientOf, setMark }: ServedVenue): Promise<void> {
  const perps = clientOf(TRADER).margin;
  const terms = { triggerPrice: "49500.0", limit: "49400.0", rests: true };
  t.match(await perps.trigger({ market, kind: "stop", ...terms, ...FAST }), terms);
  t.match((await perps.health()).triggers, [terms]);
  await setMark("48000.0");
  const { id, ...resting } = await until(async () => (await perps.orders())[0]);
  t.match(resting, { side: "sell", price: "49400.0", size: "0.200" });
  await t.rejects(perps.amend({ id, price: "49000" }), /can only be reduced/);
  t.match(await perps.amend({ id, size: "0.15", ...FAST }), { id, status: "open", remaining: "0.150" });
  await clientOf(MAKER).margin.buy({ market, size: "0.1", price: "49400", ...FAST });
  await perps.cancel({ id, ...FAST });
  t.match((await perps.triggerHistory()).entries, [{ why: "fired", orderId: id, terms }]);
  const ended = await until(async () => (await perps.orderHistory()).entries.find((each) => each.id === id));
  t.match(ended, { origin: "trigger", why: "cancelled", filled: "0.100", averagePrice: "49400.0" });
}

async function checkTimer(t: Test, { clientOf }: ServedVenue): Promise<void> {
  const perps = clientOf(TRADER).margin;
  const { id } = await perps.buy({ market, size: "0.1", price: "47000", mode: "postOnly", stopLoss: "46000", ...FAST });
  const [before] = await perps.orders();
  t.match(await perps.amend({ id, size: "0.04", ...FAST }), { id, remaining: "0.040", triggers: [{ size: "0.040" }] });
  t.same(await perps.orders(), [{ ...before, size: "0.040" }]);
  await t.rejects(perps.cancelAfter({ afterMs: undefined }), /Give 0 to turn the switch off/);
  await t.rejects(perps.cancelAfter({ timeMs: 5, ...FAST }), { reason: "endPassed" });
  const { timeMs } = await perps.cancelAfter({ afterMs: 5_000, ...FAST });
  const ended = await until(async () => (await perps.orderHistory()).entries.find((each) => each.id === id));
  t.match(ended, { why: "silence" });
  t.ok(ended.timeMs >= timeMs);
}

async function checkCommands(t: Test, { sealstone }: ServedVenue): Promise<void> {
  const run = (line: string): Promise<string> => sealstone(`${line} --from ${TRADER}`);
  t.match(await run("perp stop BTC-PERP 45000 --limit 44900 --rest"), /limit 44900\.0, rests, reduce-only/);
  t.match(await run("perp cancel-after 60s"), /all orders end at \d{4}-/);
  t.match(await run("perp fees"), /Volume: 14940 USD\nBTC-PERP: taker 0\.03%, maker -0\.001%/);
  t.match(await sealstone("perp contract remove-tier 5000 --from 0"), /removed the fee tier from 5000/);
}
