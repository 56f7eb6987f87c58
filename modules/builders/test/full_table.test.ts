/** What becomes of a new builder when the table is full. */

import t from "tap";
import { withRevision } from "../../../crypto/planned_revision.ts";
import { ALICE, BOB, LedgerWorld, testGenesis } from "../../../test/ledger/ledger_world.ts";
import { Height } from "../../../types/ids.ts";
import { buildersModelOf } from "../sim/model.ts";
import { available, BOND_MIN, builtBy, LIMITS, register } from "./builder_world.ts";

t.test("L17, RW7: a bond that payments have spent starts to unbond, and a new builder displaces it from a full table", async (t) => {
  for (const revision of [0, 1]) {
    const genesis = withRevision(testGenesis({ builderBondMin: BOND_MIN }), revision);
    const world = new LedgerWorld({ genesis, limits: { ...LIMITS, buildersMax: 1 } });
    const tryAlice = () => {
      const { receipts } = world.run([world.payload(ALICE, [register()], { expiryHeight: Height.of(2_000) })]);
      t.equal(buildersModelOf(world.model).get(BOB)?.unbondingAt ?? 0, world.ledger.query("bidder", BOB)?.unbondingHeight ?? 0);
      t.equal(buildersModelOf(world.model).get(ALICE)?.bond, world.ledger.query("bidder", ALICE)?.bond);
      return world.ledger.describeCode(receipts[0].operationCodes[0]);
    };
    world.run([world.payload(BOB, [register()])]);
    world.run([], 10, [], builtBy(BOB, { value: 5_000n - BOND_MIN }));
    t.equal(world.ledger.query("bidder", BOB)?.unbondingHeight, undefined, "the minimum is enough");
    world.run([], 10, [], builtBy(BOB, { value: 1n }));
    for (let idle = 0; idle < 1_022; idle++) world.run([]);
    const before = available(world, BOB);
    t.same([tryAlice(), tryAlice()], ["builderTableFull", revision === 0 ? "builderTableFull" : "ok"]);
    t.equal(available(world, BOB) - before, revision === 0 ? 0n : BOND_MIN - 1n);
    t.equal(world.ledger.query("bidder", BOB) === undefined, revision === 1);
  }
});
