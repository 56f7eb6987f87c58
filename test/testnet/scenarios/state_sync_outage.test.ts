/** How long a validator that must use state sync stays down on real processes. */

import t from "tap";
import { prolongForStateSync } from "../../../testnet/scenarios/state_sync_outage.ts";

const scenario = { protocol: { joiningLead: 30, commonHeightsApart: 16 }, expectStateSync: [2] };
const outage = (type: string, validator: number, lastsMs = 1) => ({ fault: { action: { type, validator } }, process: validator, lastsMs });
const { signal } = new AbortController();

function prolongOf(
  faults: readonly object[],
  heights: number[],
  { canDecide = true, settleMsMax = 600_000, healNow = signal, tooShort = [] } = {},
) {
  const look = async () => ({ finalHeight: heights.shift() ?? 10, canDecide });
  return prolongForStateSync(
    { scenario, faults, settleMsMax },
    { look, onTooShort: (validator) => tooShort.push(validator), signal, healNow },
  );
}

function countingClock() {
  const clock = {
    holds: 0,
    hold<Result>(step: Promise<Result>): Promise<Result> {
      clock.holds++;
      return step;
    },
  };
  return clock;
}

t.test("CF5: only the longest kill of the named validator is held, until the chain is far ahead of where it was killed", async (t) => {
  const faults = [outage("crash", 1), outage("crash", 2), outage("crash", 2, 9)];
  const heights = [10, 20, 55, 56, 57];
  const prolong = prolongOf(faults, heights);
  t.same([prolong(faults[0]), prolong(faults[1])], [undefined, undefined]);
  const clock = countingClock();
  await prolong(faults[2])(clock);
  t.same([heights, clock.holds], [[57], 3]);
});

t.test("CF5: a wiped validator is held until the chain is far ahead of genesis; without a quorum the clock runs", async (t) => {
  const faults = [outage("crash", 2, 9), outage("wipe", 2)];
  const heights = [20, 45, 46, 47];
  const clock = countingClock();
  await prolongOf(faults, heights, { canDecide: false })(faults[1])(clock);
  t.same([heights, clock.holds], [[47], 1]);
});

t.test("CF5: a chain that stands, the wait ends at its bound or with an early heal", async (t) => {
  const kill = outage("crash", 2);
  for (const more of [{ settleMsMax: 1 }, { healNow: AbortSignal.abort() }])
    await t.resolves(prolongOf([kill], [], more)(kill)(countingClock()));
});

t.test("CF5: only an outage that ends before the chain is far ahead is reported as too short", async (t) => {
  const wipe = outage("wipe", 2);
  const tooShort = [];
  await prolongOf([wipe], [46], { tooShort })(wipe)(countingClock());
  t.same(tooShort, []);
  await prolongOf([wipe], [11, 12, 13], { tooShort, settleMsMax: 1 })(wipe)(countingClock());
  t.same(tooShort, [2]);
});
