/** X500 at its edges, seen through the venue's delay, a guardian's hold and pending profit. A ledger that is restored from a snapshot after
 *  the halt must keep the same root. */

import t from "tap";
import { rowsOf } from "../../../chaos/modules/reading.ts";
import { priorityClaimsOf } from "../../../test/support/priority_claims.ts";
import { LATEST_REVISION } from "../../../types/revisions.ts";
import { custody } from "../../modules/custody/api.ts";
import { guards } from "../../modules/guards/api.ts";
import { activeOf, BTC, DOLLAR, idOf, MarginFixture, op, SPOT, START_MS, slotsOf, USD } from "../../modules/margin/sim/fixture.ts";
import { oracles } from "../../modules/oracles/api.ts";
import { announcementOf } from "../../types/venue/announcement.ts";
import { venue } from "../../types/venue/venue.ts";
import { besideOf, pass } from "./circumstances.ts";

const HOUR_MS = 3_600_000;
const ANNOUNCE = slotsOf(venue, "announce", announcementOf(venue, "setFeeAccount", { account: idOf("alice") }));

/** Announces with this delay, and runs a block after each gap. Returns the position of the block that runs the announcement. */
function enactedIn(gapsMs, { delayMs, chain: parameters }) {
  const chain = new MarginFixture({ revision: LATEST_REVISION, signers: { delayMs }, chain: parameters });
  chain.run([["venue", ANNOUNCE]], 1_000);
  return gapsMs.findIndex((gapMs) => {
    chain.run([], gapMs);
    if (chain.twins.length === 0) chain.addTwin();
    return rowsOf(chain.ledger, venue, "announcements").length === 0;
  });
}

t.test("X500: an end that a halt has covered comes a minute after it, and no other end moves", async (t) => {
  const minute = [20_000, 20_000, 19_999, 1];
  for (const [what, gapsMs, terms, position] of [
    ["the shortest halt", [30_000, ...minute], { delayMs: 10_000 }, 4],
    ["a gap that is no halt", [29_999], { delayMs: 10_000 }, 0],
    ["a gap below two heartbeats", [59_999], { delayMs: 10_000, chain: { heartbeatMs: 30_000 } }, 0],
    ["a second halt within the minute", [HOUR_MS, 1_000, HOUR_MS, ...minute], { delayMs: 10_000 }, 6],
    ["an end after the minute", [HOUR_MS, ...minute, 999, 1], { delayMs: HOUR_MS + 61_000 }, 6],
  ])
    t.equal(enactedIn(gapsMs, terms), position, what);
});

t.test("X500: the first block of a new chain follows no halt, however old its genesis is", async (t) => {
  const fixture = new MarginFixture({ revision: LATEST_REVISION, signers: { delayMs: 1 } });
  const ledger = fixture.create();
  const announcing = { ...fixture.block([["venue", ANNOUNCE]]), height: 1, timeMs: START_MS + HOUR_MS };
  ledger.execute(announcing);
  t.equal(rowsOf(ledger, venue, "announcements").length, 1);
  ledger.execute({ ...announcing, height: 2, timeMs: announcing.timeMs + 1, transactions: [] });
  t.equal(rowsOf(ledger, venue, "announcements").length, 0);
});

t.test("X282, X500: a far jump that the guardian holds is not confirmed by the first blocks after a halt", async (t) => {
  const prices = [2, LATEST_REVISION].map((revision) => {
    const chain = new MarginFixture({ revision });
    chain.must(["guardian", slotsOf(oracles, "holdFeed", { feed: BTC - SPOT, seconds: 3_600 })]);
    pass(chain, 302, { [BTC]: 2_000 });
    chain.run([], HOUR_MS);
    pass(chain, 5);
    return rowsOf(chain.ledger, oracles, "indices").find(({ feed }) => feed === BTC - SPOT).price;
  });
  t.same(prices, [2_000, 10_000]);
});

t.test("X160, X500: profit that came due in a halt can be withdrawn a minute after it, and no sooner", async (t) => {
  const chain = new MarginFixture({ revision: LATEST_REVISION }).open("alice", 1_000).open("bob", 1_000);
  chain.trade("alice", "bob", 1_000);
  chain.second({ [BTC]: 10_500 });
  chain.trade("bob", "alice", 1_000);
  const withdraw = () => chain.send("alice", op("withdraw", { asset: USD, grains: 1_049 * DOLLAR }));
  chain.run([], 9 * HOUR_MS);
  const releaseMs = chain.timeMs - (chain.timeMs % 1_000) + 60_000;
  pass(chain, 59);
  const grains = chain.health("alice").equity - 1_000 * DOLLAR;
  t.same(chain.query("withdrawals", { owner: idOf("alice"), subaccount: 0 }).releases, [{ grains, atMs: releaseMs }]);
  t.not(withdraw(), "ok");
  pass(chain, 1);
  t.equal(withdraw(), "ok");
});

t.test("X161, X500, X549: a freeze gets a halt's length back, and before revision 5 is shown until the end of the minute", async (t) => {
  for (const revision of [4, LATEST_REVISION]) {
    const chain = new MarginFixture({ revision });
    chain.must(["guardian", op("freezeProfits", { seconds: 600 })]);
    chain.run([], HOUR_MS - (chain.timeMs % 1_000));
    t.equal(chain.query("profitTerms", {}).frozenUntilMs, chain.timeMs + (revision === 4 ? 60_000 : 600_000));
  }
});

t.test("X549: a hold, a freeze and a pause outlast two halts without a second step, and then end by themselves", async (t) => {
  for (const revision of [4, LATEST_REVISION]) {
    const chain = new MarginFixture({ revision, later: besideOf(custody.version) }).open("alice", 1_000);
    const id = { owner: idOf("alice"), subaccount: 0 };
    const hold = slotsOf(oracles, "holdFeed", { feed: BTC - SPOT, seconds: 900 });
    chain.must(["guardian", hold, op("freezeProfits", { seconds: 900 })], ["alice", slotsOf(guards, "pause", { ...id, reason: "" })]);
    const stopsAfter = (...gapsMs) => {
      for (const gapMs of gapsMs) chain.run([], gapMs);
      const ask = (api, name, input) => activeOf(chain.ledger, api).query(name, input).output;
      const isHeld = ask(oracles, "doubted", {}).feeds.some(({ heldSeconds }) => heldSeconds > 0);
      return [isHeld, chain.query("profitTerms", {}).frozenUntilMs > 0, ask(guards, "status", id).pause.length > 0];
    };
    const strides = (count) => Array(count).fill(20_000);
    stopsAfter(9 * HOUR_MS);
    chain.addTwin();
    t.same(stopsAfter(1_000, HOUR_MS, ...strides(44)), Array(3).fill(revision > 4), `after 880 of 900 s at revision ${revision}`);
    t.same(stopsAfter(...strides(2)), [false, false, false]);
    t.same(stopsAfter(HOUR_MS, 1_000), [false, false, false], "a later halt brings none back");
  }
});

t.test("X64: from revision 3 on, the guardian's freeze, hold and lower cap have priority if they protect anything", async (t) => {
  const hold = (feed, seconds) => slotsOf(oracles, "holdFeed", { feed, seconds });
  const freeze = (seconds) => op("freezeProfits", { seconds });
  const cap = (market, capUnits) => op("lowerCap", { market, capUnits });
  const useful = [freeze(60), hold(1, 60), cap(BTC, 1), cap(2 ** 31, 60)];
  const useless = [freeze(0), freeze(2 ** 30), hold(1, 0), hold(9, 60), hold(1, 2 ** 30), cap(9, 1), cap(BTC, 2 ** 31)];
  for (const revision of [2, LATEST_REVISION]) {
    const { ledger } = new MarginFixture({ revision });
    const count = (name, all) => all.filter((slots) => priorityClaimsOf(ledger, idOf(name), slots) !== undefined).length;
    t.same([count("guardian", useful), count("guardian", useless), count("alice", useful)], [revision === 2 ? 0 : useful.length, 0, 0]);
  }
});

t.test("X42, X160: after a long halt nobody can gain what the delayed checkpoints would release at once", async (t) => {
  const statusAfter = (haltMs, revision) => {
    const chain = new MarginFixture({ revision });
    chain.run([], haltMs);
    pass(chain, 2);
    return chain.contract(BTC).status;
  };
  t.same(
    [statusAfter(9 * HOUR_MS, LATEST_REVISION), statusAfter(300_000, LATEST_REVISION), statusAfter(240_000, LATEST_REVISION)],
    ["grace", "grace", "live"],
  );
  t.equal(statusAfter(9 * HOUR_MS, 2), "live");
});
