/** Version 2 beside version 1: the old encodings, the new operations and events, and the migration. */

import t from "tap";
import { rowsIn } from "../../../../chaos/modules/reading.ts";
import { plannedModuleOf } from "../../../../crypto/table_proof.ts";
import { atVersion } from "../../../../types/modules/versions.ts";
import { announcementOf } from "../../../types/venue/announcement.ts";
import { describeAnnouncement } from "../../venue/wire/description.ts";
import { margin } from "../api.ts";
import { callForVersion } from "../earlier/wire.ts";
import { GRACE_MS, MARGIN_LIMITS } from "../limits.ts";
import { BTC, DOLLAR, ETH, idOf, MarginFixture, nextMarginOf, op, order, signedPlanOf, TRADERS } from "../sim/fixture.ts";
import { marginWithLimits } from "../state/index.ts";
import { NO_TRIGGER_OPTIONS } from "../wire/trigger_options.ts";

const HOUR_MS = 3_600_000;
const STOP = {
  subaccount: 0,
  id: 1,
  market: BTC,
  side: "sell",
  kind: "stop",
  isReduceOnly: true,
  triggerPrice: 7_000,
  limit: 6_900,
  size: 100,
};
const TIER = { fromUnits: 500, takerPpm: 300, makerPpm: 0, rebatePpm: 20 };
const NO_TERMS = { initialPpm: 0, takerPpm: 0, makerPpm: 0, rebatePpm: 0 };
/** The sender, the operation of version 2, its event, and what version 1 sends for it. */
const CALLS = [
  ["venue", ["setProfitWait", { seconds: 3_600 }], "profitWaitSet", ["setTerms", { ...NO_TERMS, market: 2 ** 31, capUnits: 3_600 }]],
  ["guardian", ["freezeProfits", { seconds: 9_000 }], "profitsFrozen", ["lowerCap", { market: 2 ** 31, capUnits: 9_000 }]],
  [
    "alice",
    ["placeTriggerOrder", { ...STOP, ...NO_TRIGGER_OPTIONS, rests: true }],
    "triggerOptionsSet",
    ["placeTrigger", { ...STOP, limit: 2 ** 31 + 6_900 }],
  ],
  [
    "venue",
    ["setFeeTier", TIER],
    "feeTierSet",
    ["setTerms", { ...NO_TERMS, market: 2 ** 31 + 1, capUnits: 500, takerPpm: 300, rebatePpm: 20 }],
  ],
  [
    "venue",
    ["removeFeeTier", { fromUnits: 500 }],
    "feeTierRemoved",
    ["setTerms", { ...NO_TERMS, market: 2 ** 31 + 1, capUnits: 500, initialPpm: 1 }],
  ],
];

const tablesOf = ({ tables }) => Object.fromEntries(Object.entries(tables).map(([name, table]) => [name, rowsIn(table)]));
const keyOf = (name) => ({ owner: idOf(name), subaccount: 0 });
const viewOf = (fixture) => TRADERS.map((name) => ["health", "withdrawals", "feeTiers"].map((query) => fixture.query(query, keyOf(name))));
const raise = (fixture) => fixture.upgrade(nextMarginOf(fixture.ledger));

/** Alice, Carol and Dave have each paid in 100 and have 400 of pending profit. Alice is long 4,000 dollars. */
function withProfits(version, options = {}) {
  const fixture = new MarginFixture({ revision: 1, version, limits: { migratedMax: 1 }, ...options }).open("bob", 1_000_000);
  for (const name of ["dave", "carol", "alice"]) {
    fixture.open(name, 100);
    for (let round = 0; round < 5; round++) {
      fixture.trade(name, "bob", 1_000, { price: 9_200 });
      fixture.trade("bob", name, 1_000);
    }
  }
  fixture.run([], 4 * HOUR_MS);
  fixture.second();
  fixture.trade("alice", "bob", 4_000);
  return fixture;
}

t.test("X240: an old encoding has the effect, the event and the description of its operation", async (t) => {
  const [plain, encoded] = [0, 1].map(() => new MarginFixture({ revision: 1 }).open("alice", 1_000));
  const names = { apis: [margin], market: () => undefined };
  for (const [sender, [name, input], event, old] of CALLS) {
    t.same(callForVersion({ name, input }, 1), { name: old[0], input: old[1] });
    const { events } = plain.must([sender, op(name, input)]);
    t.equal(events.findLast((each) => each.name !== "triggerUpdated").name, event);
    t.same(encoded.must([sender, op(...old)]).events, events);
    t.same(tablesOf(encoded), tablesOf(plain), name);
    t.equal(describeAnnouncement(announcementOf(margin, ...old), names).operation, `margin.${name}`);
  }
});

t.test("X64, X239, X240: the new operations need their sender, version 2 and revision 1", async (t) => {
  const codesOf = (options, other?) => {
    const fixture = new MarginFixture(options).open("alice", 1_000);
    return CALLS.map(([sender, call]) => fixture.send(other ?? sender, op(...call)));
  };
  t.same(codesOf({ revision: 1 }, "alice"), ["notApproved", "notGuardian", "ok", "notApproved", "notApproved"]);
  t.same(codesOf({ revision: 1 }, "guardian"), ["notApproved", "ok", "subaccountNotFound", "notApproved", "notApproved"]);
  t.same(codesOf({ revision: 0 }), ["revisionTooLow", "revisionTooLow", "badTrigger", "revisionTooLow", "badTerms"]);
  const early = new MarginFixture({ revision: 0 }).open("alice", 1_000);
  for (const [sender, , , old] of CALLS) t.equal(early.send(sender, op(...old)), sender === "alice" ? "badTrigger" : "contractNotFound");
  t.same(new Set(codesOf({ revision: 1, version: 1 })), new Set(["unknownOperation"]));
});

t.test("X160: selection for liquidation keeps pending profit, also in a row that has not moved yet; version 1 erases it", async (t) => {
  for (const [version, isRaised, dollars] of [
    [1, false, 0],
    [1, true, 400],
    [2, false, 400],
  ]) {
    const fixture = withProfits(version);
    const [{ atMs }] = fixture.query("withdrawals", keyOf("alice")).releases;
    fixture.report({ [BTC]: 9_100 });
    if (isRaised) raise(fixture);
    t.ok(fixture.run([], 1_000).events.some(({ name }) => name === "liquidating"));
    t.equal(fixture.tables.accounts.get(keyOf("alice")).forcedSecond, Math.floor(fixture.timeMs / 1_000));
    fixture.second({ [BTC]: 10_005 });
    fixture.run([], atMs - fixture.timeMs);
    t.equal(fixture.health("alice").paidIn, (100 + dollars) * DOLLAR, `version ${version}`);
  }
});

t.test(
  "X241: the migration goes in steps, changes no account, survives restarts and rollbacks, and ends in the rows of version 2",
  async (t) => {
    const [raised, latest] = [1, 2].map((version) => {
      const fixture = withProfits(version).open("erin", 101);
      for (const [sender, , , old] of CALLS.slice(0, 4)) fixture.must([sender, op(...old)]);
      for (const name of ["bob", "carol"]) fixture.must([name, op(...CALLS[2][3])]);
      fixture.must(["bob", op("giveToFund", { market: ETH, grains: 10_000 * DOLLAR }), order("buy", 100, 9_500)]);
      fixture.trade("erin", "bob", 1_000, { market: ETH });
      for (const price of [9_100, 8_500]) fixture.second({ [ETH]: price });
      return fixture;
    });
    const before = viewOf(raised);
    raise(raised);
    t.same(viewOf(raised), before);
    latest.run([], raised.timeMs - latest.timeMs);
    const moved = [];
    for (let block = 0; block < 7; block++) {
      moved.push(["fundStates", "pendingProfits", "triggerOptions"].map((name) => raised.tables[name].count).join(" "));
      raised.addTwin();
      const { height, timeMs, rules } = raised.block([], 0);
      raised.ledger.query("dryRun", { height, timeMs, rules, payee: idOf("venue"), groups: [] });
      // An account that changes, and a trigger that ends, before their rows have moved.
      const plans = [
        ["alice", op("setMode", { mode: "cross" })],
        ["bob", op("cancelTrigger", STOP)],
      ];
      for (const fixture of [raised, latest]) fixture.must(...(block === 0 ? plans : []));
      t.same(viewOf(raised), viewOf(latest));
    }
    t.same(moved, ["1 0 0", "1 1 0", "1 2 0", "1 3 0", "1 3 1", "1 3 2", "1 3 2"]);
    t.same(tablesOf(raised), { ...tablesOf(latest), contractStates: [] }, "X275: version 1 has recorded no settlement range");
    for (const fixture of [raised, latest]) {
      fixture.run([], 2 * HOUR_MS);
      for (let second = 0; second < GRACE_MS / 1_000 + 2; second++) fixture.second();
    }
    t.same(tablesOf(raised), tablesOf(latest), "two hours later the ranges are equal too");
  },
);

t.test("X241, X242: a dropped raise leaves version 1 as it was, and a further plan does not end the migration", async (t) => {
  const fixture = withProfits(1, { state: marginWithLimits({ ...MARGIN_LIMITS, migratedMax: 1 }) });
  for (const [sender, , , old] of CALLS.slice(0, 4)) fixture.must([sender, op(...old)]);
  const before = viewOf(fixture);
  fixture.upgrade(plannedModuleOf(atVersion(margin, 2), { contracts: "NO/FEED:1:1:1", takerPpm: 0, makerPpm: 0, rebatePpm: 0 }));
  t.equal(fixture.tables.settings, undefined, "the plan is dropped after its migration has begun");
  t.same(viewOf(fixture), before);
  for (const count of [1, 3]) {
    fixture.addTwin();
    raise(fixture);
    t.equal(fixture.tables.pendingProfits.count, count);
  }
  fixture.run();
  t.same([fixture.tables.triggerOptions.count, viewOf(fixture)], [1, before]);
});

t.test("X233, X242: the history has the fills of a plan's block", async (t) => {
  const fixture = new MarginFixture({ version: 1 }).open("alice", 1_000).open("bob", 1_000);
  const { ledger } = fixture;
  const plan = {
    name: "raise",
    sequence: ledger.modules.upgrades.nextSequence,
    height: ledger.height + 2,
    modules: [nextMarginOf(ledger)],
  };
  fixture.must(["venue", signedPlanOf(ledger, plan)]);
  ledger.service("margin").begin();
  fixture.trade("alice", "bob", 100);
  t.match(ledger.service("margin").take(), [{ lots: 100 }, { lots: -100 }]);
});
