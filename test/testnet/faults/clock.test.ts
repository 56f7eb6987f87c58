/** A wall clock that is off by order. */

import t from "tap";
import { setClock } from "../../../testnet/faults/clock.ts";
import type { FaultInForce } from "../../../testnet/faults/in_force.ts";

t.test("setClock: ahead, behind and right again, and nobody else's", async (t) => {
  const systemNow = Date.now;
  t.teardown(() => {
    Date.now = systemNow;
  });
  let notify: (faults: readonly FaultInForce[]) => void = () => undefined;
  const follow = (onFaults: typeof notify): void => {
    notify = onFaults;
  };
  const counted: number[] = [];
  setClock({ follow, countEffect: (id) => void counted.push(id) }, 2);
  const offBy = (validator: number, offsetMs: number): number => {
    notify([{ id: 1, action: { type: "clockSkew", validator, offsetMs } }]);
    return Math.round((Date.now() - systemNow()) / 1_000);
  };
  t.same([offBy(2, 60_000), offBy(2, -5_000), offBy(1, 60_000)], [60, -5, 0]);
  t.same(counted, [1, 1], "CF1: each changed reading counts");
});
