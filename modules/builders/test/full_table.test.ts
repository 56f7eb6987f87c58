/** What becomes of a new builder when the table is full. */

import t from "tap";
import { ALICE, BOB, LedgerFixture, testGenesis } from "../../../test/ledger/ledger_fixture.ts";
import { Height } from "../../../types/ids.ts";
import { REVISIONS } from "../../../types/revisions.ts";
import { buildersModelOf } from "../sim/model.ts";
import { available, BOND_MIN, builtBy, LIMITS, register } from "./builder_fixture.ts";

t.test("L17, RW7: a bond that payments have spent starts to unbond, and a new builder displaces it from a full table", async (t) => {
  for (const revision of REVISIONS) {
    const genesis = testGenesis({ builderBondMin: BOND_MIN });
    const fixture = new LedgerFixture({ genesis, revision, limits: { ...LIMITS, buildersMax: 1 } });
    const tryAlice = () => {
      const { receipts } = fixture.run([fixture.payload(ALICE, [register()], { expiryHeight: Height.of(2_000) })]);
      t.equal(buildersModelOf(fixture.model).get(BOB)?.unbondingAt ?? 0, fixture.ledger.query("bidder", BOB)?.unbondingHeight ?? 0);
      t.equal(buildersModelOf(fixture.model).get(ALICE)?.bond, fixture.ledger.query("bidder", ALICE)?.bond);
      return fixture.ledger.describeCode(receipts[0].operationCodes[0]);
    };
    fixture.run([fixture.payload(BOB, [register()])]);
    fixture.run([], 10, [], builtBy(BOB, { value: 5_000n - BOND_MIN }));
    t.equal(fixture.ledger.query("bidder", BOB)?.unbondingHeight, undefined, "the minimum is enough");
    fixture.run([], 10, [], builtBy(BOB, { value: 1n }));
    for (let idle = 0; idle < 1_022; idle++) fixture.run([]);
    const before = available(fixture, BOB);
    t.same([tryAlice(), tryAlice()], ["builderTableFull", revision === 0 ? "builderTableFull" : "ok"]);
    t.equal(available(fixture, BOB) - before, revision === 0 ? 0n : BOND_MIN - 1n);
    t.equal(fixture.ledger.query("bidder", BOB) === undefined, revision > 0);
  }
});
