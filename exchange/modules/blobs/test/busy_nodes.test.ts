/** The scripted scenarios of blobs, on a node that is overloaded. */

import t from "tap";
import { whenAnswered } from "../sim/testnet/chaos.ts";

t.test("CF19: whenAnswered: asks a busy or silent node again, but takes its first response, and gives up", async (t) => {
  const results = ["busy", "silent", "unavailable", "passed"];
  t.equal(await whenAnswered(async () => results.shift()), "unavailable");
  t.equal(await whenAnswered(async () => "silent", 1), "silent");
});
