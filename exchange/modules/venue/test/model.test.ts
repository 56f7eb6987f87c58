/** The venue module against its model and invariants, over random steps, with a ledger that is restored from a snapshot now and then. */

import t from "tap";
import { createStream } from "../../../../chaos/trace/streams.ts";
import { plannedMarketsOf } from "../../../../crypto/planned_markets.ts";
import { plannedModuleOf } from "../../../../crypto/table_proof.ts";
import { createLedger } from "../../../../ledger/ledger.ts";
import { GENESIS_TIME_MS, testGenesis } from "../../../../test/ledger/ledger_fixture.ts";
import { genesisPlanOf, ModuleFixture } from "../../../../test/ledger/modules/module_fixture.ts";
import { STATES } from "../../../../test/support/modules.ts";
import { atVersion } from "../../../../types/modules/versions.ts";
import { APPROVAL_WINDOW_MS, VENUE_DELAY_MS_DEFAULT as delayMs } from "../../../types/venue/venue.ts";
import { IDLE_CHAIN } from "../../margin/sim/fixture.ts";
import { marketGenesis, PARAMETERS, TRADERS } from "../../markets/test/market_fixture.ts";
import { venue } from "../api.ts";
import { createStepSampler, firstSignersOf } from "../sim/random_steps.ts";
import { createTestOracle, venueStateOf } from "../sim/test_oracle.ts";

const BLOCKS = 800;

t.test("X64, X86: the module equals its model over random steps that reach every event and error", async (t) => {
  const { assets, balances } = marketGenesis();
  const plan = genesisPlanOf(plannedMarketsOf(PARAMETERS), plannedModuleOf(venue, { ...firstSignersOf(TRADERS), delayMs }));
  const parameters = { ...testGenesis({ rules: 2 }).parameters, ...IDLE_CHAIN };
  const fixture = new ModuleFixture({ states: [], genesis: { assets, balances, plan, parameters } });
  const { ledger, genesis, chainId } = fixture;
  const openLedger = (model) =>
    createLedger({ genesis, chainId, modules: STATES.map((state) => (state.api === model.api ? model : state)) });
  const testOracle = createTestOracle({ ledger, openLedger });
  const stream = createStream(64, "venue");
  const draw = createStepSampler(stream, TRADERS);
  const seen = new Set();
  let [timeMs, error] = [GENESIS_TIME_MS, undefined];
  for (let count = 0; count < BLOCKS && error === undefined; count++) {
    if (count % 250 === 0 && !ledger.restore(ledger.snapshot())) error = "the snapshot is refused";
    timeMs += stream.chance(0.9) ? 1 : stream.pick([delayMs - 1, delayMs, delayMs / 2, APPROVAL_WINDOW_MS]);
    const steps = Array.from({ length: stream.between(1, 2) }, () => draw(venueStateOf(ledger).announced));
    const block = fixture.block(
      steps.map(({ sender, slots }) => fixture.transaction(slots, TRADERS[sender])),
      { timeMs },
    );
    const result = ledger.execute(block);
    error ??= testOracle.follow(block, result) ?? result.moduleFailures?.[0].message;
    for (const { operationCodes } of result.receipts) seen.add(Object.keys(venue.errors)[operationCodes[0] - 128]);
    for (const { event } of result.moduleEvents ?? []) seen.add(Object.keys(venue.events)[event]);
  }
  t.equal(error, undefined, `at height ${ledger.height}`);
  // terms.test.ts does the same for what version 2 has added.
  const first = atVersion(venue, 1);
  const missed = [...Object.keys(first.errors), ...Object.keys(first.events)].filter((name) => !seen.has(name));
  t.same(missed, ["tooManyAnnouncements", "badSigners"], "venue.test.ts has the first, and the second shows only in an event");
});
