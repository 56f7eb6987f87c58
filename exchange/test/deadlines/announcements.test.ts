/** X501 by outcomes: an announcement that is due without a live price must end like one that is due well after the price is back. */

import t from "tap";
import { eventsOf } from "../../../chaos/modules/reading.ts";
import { createLedger } from "../../../ledger/ledger.ts";
import { STATES } from "../../../test/support/modules.ts";
import { margin } from "../../modules/margin/api.ts";
import { MARGIN_LIMITS } from "../../modules/margin/limits.ts";
import { BTC, DOLLAR, ETH, idOf, op, order, REPORTERS, slotsOf, USD } from "../../modules/margin/sim/fixture.ts";
import { MarginTestOracle } from "../../modules/margin/sim/test_oracle.ts";
import { encodePayments } from "../../modules/margin/wire/repayments.ts";
import { options } from "../../modules/options/api.ts";
import { OPTIONS_LIMITS } from "../../modules/options/limits.ts";
import { OptionsTestOracle } from "../../modules/options/sim/test_oracle.ts";
import { FAR_MS, OptionsFixture } from "../../modules/options/test/options_fixture.ts";
import { oracles } from "../../modules/oracles/api.ts";
import { encodeReporters } from "../../modules/oracles/wire/feeds.ts";
import { announcementOf } from "../../types/venue/announcement.ts";
import { venue } from "../../types/venue/venue.ts";

t.setTimeout(120_000);

const [MINUTE_MS, HOUR_MS] = [60_000, 3_600_000];
const DELAY_MS = 9 * HOUR_MS;
const payments = encodePayments([{ owner: idOf("bob"), subaccount: 0, grains: 20 * DOLLAR }]);
const terms = { initialPpm: 350_000, capUnits: 1_000_000, takerPpm: 0, makerPpm: 0, rebatePpm: 0 };
const reporters = encodeReporters([...REPORTERS.slice(1), "erin"].map(idOf));
const SETTLE = announcementOf(margin, "settleContract", { market: BTC });
const SETTLE_AT = announcementOf(margin, "settleAt", { market: BTC, price: 10_000, priceDecimals: 2 });
const SETTLE_EXPIRY = announcementOf(options, "settleExpiry", { perpetual: BTC, expiryMs: FAR_MS });
const REPAY = announcementOf(margin, "repayFromFund", { market: BTC, asset: USD, payments });
const SET_TERMS = announcementOf(margin, "setTerms", { market: BTC, ...terms });
const SET_TICK = announcementOf(margin, "setTick", { market: BTC, tick: 2, priceDecimals: 2, lot: 1, sizeDecimals: 2 });
const SET_FEED = announcementOf(oracles, "setFeed", { symbol: "BTC/USD", decimals: 2, jumpPpm: 100_000, reporters });
const OTHER_TERMS = announcementOf(margin, "setTerms", { market: ETH, ...terms });

/** Throws at the first block in which margin or options differ from their models. */
class ComparedFixture extends OptionsFixture {
  override create() {
    const ledger = super.create();
    const openTwin = (...models) => {
      const modules = STATES.map((state) => models.find(({ api }) => api.id === state.api.id) ?? state);
      return createLedger({ genesis: this.genesis, chainId: ledger.chainId, modules });
    };
    const testOracle = new MarginTestOracle(openTwin, MARGIN_LIMITS, new OptionsTestOracle(OPTIONS_LIMITS));
    const execute = ledger.execute.bind(ledger);
    ledger.execute = (block) => {
      const result = execute(block);
      const difference = testOracle.follow(ledger, block, result);
      if (difference !== undefined) throw new Error(difference);
      return result;
    };
    return ledger;
  }
}

/** Bob has sold Alice 1,000 lots of the perpetual, or of a put if its expiry is to be settled. Then the chain halts for `haltMs`. */
function announce(announcements, { haltMs = DELAY_MS + 2 * HOUR_MS, delayMs = DELAY_MS, Fixture = OptionsFixture, ...given } = {}) {
  const chain = new Fixture({ margin: "segregated", signers: { delayMs }, ...given }).open("alice", 2_000).open("bob", 2_000);
  chain.must(["venue", op("giveToFund", { market: BTC, grains: 1_000 * DOLLAR })]);
  if (announcements.includes(SETTLE_EXPIRY)) chain.tradeIn(chain.list({ hasFuture: false, kinds: "puts" })[0], ["alice", "bob"], 1_000);
  else chain.trade("alice", "bob", 1_000);
  if ([SETTLE, SETTLE_AT].includes(announcements[0])) chain.must(["guardian", slotsOf(venue, "halt", { market: BTC })]);
  chain.must(...announcements.map((each) => ["venue", slotsOf(venue, "announce", each)]));
  chain.run([], haltMs);
  return chain;
}

/** Reports this price until announcements run, for at most 70 minutes. Returns their codes, and the whole minutes until then. */
function enact(chain, price, stepMs = 4_000) {
  const startMs = chain.timeMs;
  Object.assign(chain.prices, { [BTC]: price });
  while (chain.timeMs < startMs + 70 * MINUTE_MS) {
    const { result } = chain.run(chain.reports(), 1);
    const events = [result, chain.run([], stepMs - 1).result].flatMap(({ moduleEvents }) => eventsOf(venue, moduleEvents));
    if (events.length > 0) return { codes: events.map(({ code }) => code), minutes: Math.floor((chain.timeMs - startMs) / MINUTE_MS) };
  }
  return undefined;
}

t.test("X501: a settlement or a repayment that is due in a halt pays and releases what it would five minutes after it", async (t) => {
  for (const [what, announced] of Object.entries({ SETTLE, SETTLE_EXPIRY, REPAY })) {
    const [inHalt, later] = [{}, { haltMs: DELAY_MS - 5 * MINUTE_MS }].map((given) => {
      const chain = announce([announced], given);
      if (given.haltMs === undefined) chain.addTwin();
      const { codes } = enact(chain, 9_200);
      chain.second();
      // Whole dollars, since the later one has paid funding for longer.
      const dollars = Math.round(chain.health("bob").equity / DOLLAR);
      return { codes, dollars, paidIn: chain.tables.accounts.get({ owner: idOf("bob"), subaccount: 0 }).paidIn };
    });
    t.same(inHalt, { ...later, codes: [0] }, what);
  }
});

t.test("X501: orders from the minute after a halt trade before other terms, ticks or reporters apply", async (t) => {
  for (const [what, announced] of Object.entries({ SET_TERMS, SET_TICK, SET_FEED })) {
    const chain = announce([announced]);
    const close = (side) => order(side, 1_000, 10_000, { isReduceOnly: true });
    chain.must(["bob", close("buy")], ["alice", close("sell")]);
    t.same([enact(chain, 10_000).codes, chain.health("alice").positions.filter(({ size }) => size !== 0)], [[0], []], what);
  }
});

t.test("X501: a delisting waits for a far jump", async (t) => {
  const chain = announce([SETTLE], { haltMs: DELAY_MS - 4 * MINUTE_MS });
  enact(chain, 5_000, 1_000);
  t.equal(chain.health("bob").equity, 2_500 * DOLLAR);
});

t.test("X501: with a dead feed every announcement runs within an hour, and in its order", async (t) => {
  for (const [what, announcements, minutes, given] of [
    ["a delisting, and what follows it", [SETTLE, SET_FEED], 61],
    ["a shorter delay", [SETTLE_EXPIRY], 6, { delayMs: 5 * MINUTE_MS }],
    ["a named price", [SETTLE_AT], 1],
    ["other reporters", [SET_FEED], 1],
  ])
    t.same(enact(announce(announcements, given), 0, 20_000), { codes: announcements.map(() => 0), minutes }, what);
  t.equal(enact(announce([OTHER_TERMS]), 0).minutes, 3, "another contract");
});

t.test("X501: the models wait as long as the modules, with a price and without one", async (t) => {
  const given = { Fixture: ComparedFixture, delayMs: 4 * MINUTE_MS, haltMs: 5 * MINUTE_MS };
  for (const [what, announced] of Object.entries({ SETTLE, SETTLE_EXPIRY, REPAY, SET_TERMS, SET_TICK, SET_FEED })) {
    t.same(enact(announce([announced], given), 10_000).codes, [0], what);
    t.ok(enact(announce([announced], given), 0, 20_000), `${what} without a price`);
  }
});

t.test("X501: before revision 3, the first block after a halt settles at the old mark", async (t) => {
  t.equal(announce([SETTLE], { revision: 2, margin: "portfolio" }).contract(BTC), undefined);
});
