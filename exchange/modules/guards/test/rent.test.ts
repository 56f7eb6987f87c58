/** Rent and the keys that are idle until an emergency, before and from revision 1: on the guards, and on their model. */

import t from "tap";
import { plannedModuleOf } from "../../../../crypto/table_proof.ts";
import { rent } from "../../../../modules/rent/api.ts";
import { evict } from "../../../../modules/rent/sim/slots.ts";
import { state as rentState } from "../../../../modules/rent/state/index.ts";
import { revisionModuleOf } from "../../../../modules/revision/api.ts";
import { revisionStateOf } from "../../../../modules/revision/state/index.ts";
import { activeOf, COIN, idOf, USD } from "../../margin/test/margin_fixture.ts";
import { model } from "../sim/model.ts";
import { state } from "../state/index.ts";
import { about, GuardsFixture, protecting } from "./guards_fixture.ts";

const NAMES = ["guardian", "carol", "dave", "erin"];
const PINNED_AT_FIRST = ["guardian 1", "guardian 2", "dave 1", "erin 1", "erin 2"];

/** Alice's second key is dave's, and her safe account erin's. Every account has lapsed. */
function openFixture(guards) {
  const later = [{ state: rentState, parameters: { rentPerDay: 0, dayMs: 10 } }, { state: revisionStateOf(1) }];
  const fixture = new GuardsFixture({ revision: 0, guards, later, parameters: { changeSeconds: 5 } });
  fixture.must(["alice", protecting(1)]);
  fixture.run([], 10_000);
  return fixture;
}

function pinnedIn(ledger) {
  const { accounts } = activeOf(ledger, rent).query("lapsed", { from: 0 }).output;
  const isListed = (name, asset) => accounts.some((each) => each.account === idOf(name) && each.asset === asset);
  return NAMES.flatMap((name) => [USD, COIN].flatMap((asset) => (isListed(name, asset) ? [] : [`${name} ${asset}`])));
}

t.test("CS2: revision 0 evicts the guardian, a second key and a safe account, and revision 1 does not", async (t) => {
  const evicting = (fixture) =>
    ["guardian", "dave", "erin"].map((name) => fixture.send("bob", evict([{ account: idOf(name), asset: USD }])));
  t.same(evicting(openFixture(state)), ["ok", "ok", "ok"]);
  const fixture = openFixture(state);
  fixture.upgrade(plannedModuleOf(revisionModuleOf(1)));
  t.same(evicting(fixture), ["nothingToEvict", "nothingToEvict", "nothingToEvict"]);
});

for (const [name, guards] of Object.entries({ state, model })) {
  t.test(`CS2, X126: the pins follow a change of keys, a rollback and a restart (${name})`, async (t) => {
    const fixture = openFixture(guards);
    fixture.upgrade(plannedModuleOf(revisionModuleOf(1)));
    t.same(pinnedIn(fixture.ledger), PINNED_AT_FIRST);
    const toCarol = protecting(1, { secondKey: idOf("carol") });
    fixture.send(
      "alice",
      toCarol.map((slot) => ({ ...slot, flags: 1 })),
      about("resume", "bob"),
    );
    t.same(pinnedIn(fixture.ledger), PINNED_AT_FIRST, "rolled back");
    fixture.must(["alice", toCarol]);
    const both = PINNED_AT_FIRST.toSpliced(2, 0, "carol 1");
    t.same([fixture.ledger, fixture.addTwin()].map(pinnedIn), [both, both]);
    fixture.run([], 10_000);
    t.same(pinnedIn(fixture.ledger), both, "the old key stays until the terms are written again");
    fixture.must(["alice", toCarol]);
    t.same(pinnedIn(fixture.ledger), PINNED_AT_FIRST.with(2, "carol 1"));
  });
}

for (const [name, guards] of Object.entries({ state, model })) {
  t.test(`CS2, X123: from revision 4 rent evicts no monitor, until no subaccount names it (${name})`, async (t) => {
    const open = (revision) => {
      const fixture = new GuardsFixture({ revision, guards, later: [{ state: rentState, parameters: { rentPerDay: 0, dayMs: 10 } }] });
      const naming = (subaccount) => about("setLimits", "alice", { subaccount, monitor: idOf("carol") });
      fixture.must(["alice", ...[0, 1].flatMap((subaccount) => [{ type: "subaccountOpen", subaccount }, naming(subaccount)])]);
      fixture.run([], 10_000);
      return fixture;
    };
    const evicting = (fixture) => fixture.send("bob", evict([{ account: idOf("carol"), asset: USD }]));
    t.equal(evicting(open(3)), "ok");
    const fixture = open(4);
    fixture.must(["alice", about("setLimits", "alice", { subaccount: 1 })]);
    const rolledBack = about("setLimits", "alice").map((slot) => ({ ...slot, flags: 1 }));
    fixture.send("alice", rolledBack, about("resume", "bob"));
    fixture.addTwin();
    t.equal(evicting(fixture), "nothingToEvict");
    fixture.must(["alice", { type: "subaccountClose", subaccount: 0 }]);
    t.equal(evicting(fixture), "ok");
  });
}
