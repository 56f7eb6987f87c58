/** How long a validator that must use state sync stays down on real processes. */

import t from "tap";
import { prolongForStateSync } from "../../../testnet/chaos/state_sync_outage.ts";

const scenario = { protocol: { joiningLead: 30, commonHeightsApart: 16 }, expectStateSync: [2] };
const kill = (validator: number) => ({ fault: { action: { type: "crash", validator } } });
const { signal } = new AbortController();

t.test("prolongForStateSync: only the named validator is held, until the chain is far ahead of where it was killed", async (t) => {
  const heights = [10, 20, 55, 56, 57];
  const prolong = prolongForStateSync(
    { scenario, faults: [{ process: 2 }], settleMsMax: 600_000 },
    { finalHeight: async () => heights.shift(), signal, healNow: signal },
  );
  t.equal(prolong(kill(1)), undefined);
  const twice = { scenario, faults: [{ process: 2 }, { process: 2 }], settleMsMax: 1 };
  t.equal(prolongForStateSync(twice, { finalHeight: async () => 10, signal, healNow: signal })(kill(2)), undefined);
  await prolong(kill(2))();
  t.same(heights, [57]);
});

t.test("prolongForStateSync: a chain that stands, the wait ends at its bound or with an early heal", async (t) => {
  for (const [settleMsMax, healNow] of [
    [1, signal],
    [600_000, AbortSignal.abort()],
  ]) {
    const prolong = prolongForStateSync(
      { scenario, faults: [{ process: 2 }], settleMsMax },
      { finalHeight: async () => 10, signal, healNow },
    );
    await t.resolves(prolong(kill(2))());
  }
});
