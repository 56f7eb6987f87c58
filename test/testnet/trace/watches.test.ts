/** Triggers, met in a validator's own process. */

import t from "tap";
import type { Trigger } from "../../../chaos/scenario/manifest.ts";
import { createWatches } from "../../../testnet/trace/watches.ts";
import { Epoch, ValidatorIndex, View } from "../../../types/ids.ts";
import { emptySafetyRecord } from "../../../types/votes/safety_record.ts";

const NOTHING = { records: [], blocks: [], finality: [], operations: [], evidence: [] };
const TIMEOUT = { ...emptySafetyRecord(Epoch.ZERO, View.of(1)), hasTimedOut: true };

t.test("createWatches: the write waits until the testnet has acted, once, at the nth of its kind", async (t) => {
  const reported: number[] = [];
  let isBegun = false;
  const when: Trigger = { on: "save", validator: 1, content: "timeout", edge: "after", nth: 2 };
  const watches = createWatches([{ fault: 7, when }], async (fault) => {
    reported.push(fault);
    return isBegun;
  });
  const save = (edge: "before" | "after", records = [TIMEOUT]): Promise<void> =>
    watches.onSaving({ validator: 1, durable: { ...NOTHING, records }, edge });
  for (const edge of ["before", "after", "after"] as const) await save(edge);
  t.same(reported, [7], "before the chaos run it counts anew");
  isBegun = true;
  await save("after", []);
  for (let times = 0; times < 4; times++) await save("after");
  t.same(reported, [7, 7]);
});

t.test("createWatches: views that a validator enters, and those that it leads", async (t) => {
  const reported: number[] = [];
  const watches = createWatches(
    [
      { fault: 0, when: { on: "view", view: 3 } },
      { fault: 1, when: { on: "leader", validator: 1, nth: 2 } },
    ],
    async (fault) => reported.push(fault) > 0,
  );
  for (let view = 1; view <= 9; view++) {
    watches.onEvent({ type: "enteredView", atUs: 0, validator: 1, view: View.of(view), by: "QC", leader: ValidatorIndex.of(view % 4) });
    if (view < 5) t.same(reported, view < 3 ? [] : [0]);
  }
  t.same(reported, [0, 1]);
});
