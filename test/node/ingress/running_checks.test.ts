/** Who waits for a check that runs already. */

import t from "tap";
import { createRunningChecks } from "../../../node/ingress/running_checks.ts";
import type { TransactionHash } from "../../../types/ids.ts";

const hash = "a" as TransactionHash;

t.test("createRunningChecks: joined while it runs, each gets the result once; beyond the bound nobody waits", async (t) => {
  const running = createRunningChecks<string>(5_000);
  const observed: string[] = [];
  const join = (name: string) => running.join(hash, 1_000, (result) => observed.push(`${name} ${result}`));
  running.begin(hash);
  t.same([join("first"), join("second"), join("third")], [true, true, false]);
  running.end(hash, "valid");
  t.same(observed, ["first valid", "second valid"]);
  t.notOk(running.isRunning(hash));
  running.begin(hash);
  t.ok(join("fourth"), "room again");
});
