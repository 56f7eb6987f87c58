/** The checks beside a scenario's faults, on a testnet that is slow to answer. */

import t from "tap";
import { watch } from "../../../testnet/scenarios/watcher.ts";

t.test("CF16: the audit goes on while the validators' status is awaited", async (t) => {
  const status = Promise.withResolvers();
  const answer = () => status.resolve({ finalHeight: 1, canDecide: true, validators: [], ended: [] });
  const giveUp = setTimeout(answer, 10_000);
  let slices = 0;
  const watcher = watch(
    { perform: () => status.promise, faults: [], inForce: [], isBroken: () => false },
    {
      plan: { graceMs: 1_000, stillMsMax: 1_000, settleMsMax: 1_000 },
      audit: { catchUp: () => ++slices === 3 && answer() },
      present: { weights: [] },
      clients: {},
      recovery: { observe() {} },
      storesLost: new Set(),
      signal: new AbortController().signal,
    },
  );
  await status.promise;
  clearTimeout(giveUp);
  t.strictSame(await watcher.end(), []);
  t.equal(slices, 3);
});
