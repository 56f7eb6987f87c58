/** How the fuel of timers and of calls moves the price of gas. */

import t from "tap";
import { parametersFrom } from "../../../../modules/fees/parameters.ts";
import { state as fees } from "../../../../modules/fees/state/index.ts";
import { changesOf, REVISIONS } from "../../../../types/revisions.ts";
import { MarginFixture } from "../../margin/sim/fixture.ts";
import { programsModel } from "../sim/model.ts";
import { callOf, creationOf, installOf, uploadsOf } from "../sim/operations.ts";
import { state } from "../state/index.ts";
import { assemble } from "../vm/assembler.ts";
import { FUEL_MAX } from "../wire/limits.ts";
import { eventsOf, PARAMETERS } from "./fixture.ts";

const TIMERS = 12;
const FEES = { ...parametersFrom({ feePerTransaction: 0, feePerOperation: 1 }), gasTarget: 10_000 };
/** A trap burns all the fuel, which is 20,000 gas. */
const CODE = assemble(`
  import now
  import setTimer
  func init export; call now; i64.const 1000; i64.add; i32.const ${FUEL_MAX}; call setTimer; drop; end_func
  func run export; unreachable; end_func
  func onTimer export; unreachable; end_func`);

class Chain extends MarginFixture {
  bytesOf(plan) {
    this.feeMax = 10n ** 8n;
    return super.bytesOf(plan);
  }

  get gasPrice() {
    return this.ledger.query("tariff").prices.gas;
  }
}

for (const revision of REVISIONS)
  t.test(`FE14: revision ${revision}: timers bought at the floor raise the price only without the change, and calls always`, async (t) => {
    for (const implementation of [state, programsModel]) {
      const own = { state: implementation, parameters: PARAMETERS };
      const chain = new Chain({ revision, later: [{ state: fees, parameters: FEES }, own] });
      for (const slots of [...uploadsOf(CODE), installOf(CODE)]) chain.must(["alice", slots]);
      chain.run([], 60_000);
      const terms = { fuel: 50_000, depositMax: 20_000n };
      chain.must(["alice", ...Array.from({ length: TIMERS }, (_, at) => creationOf(`p${at}`, CODE, terms))]);
      const ran = Array.from({ length: TIMERS / 2 }, () => eventsOf(chain.run([], 1_000))).flat();
      t.equal(ran.filter(({ fuelUsed }) => fuelUsed === FUEL_MAX).length, TIMERS);
      // Six seconds at four times the target leave 18 s of excess, which is four doublings.
      if (changesOf(revision).timersCountAsHooks) t.equal(chain.gasPrice, 1);
      else t.ok(chain.gasPrice >= 16);
      chain.run([], 60_000);
      t.same(chain.run(new Array(5).fill(["alice", callOf("p0", { fuel: FUEL_MAX })])).codes, new Array(5).fill("trapped"));
      t.equal(chain.gasPrice, 4);
    }
  });
