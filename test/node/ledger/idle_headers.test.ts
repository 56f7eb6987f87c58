/** A node requests a header once no further block follows. */

import { setTimeout as sleep } from "node:timers/promises";
import t from "tap";
import { requestHeaders } from "../../../node/ledger/host.ts";

t.test("CL32: only the last of several blocks requests a header, and none does after the shutdown", async (t) => {
  const listeners = [];
  const requested = [];
  const cleanups = [];
  requestHeaders({ listen: (listener) => listeners.push(listener) }, (height) => requested.push(height), cleanups);
  const execute = (height) => listeners[0].onExecuted({ height });
  execute(1);
  execute(2);
  t.same(requested, []);
  await sleep(150);
  t.same(requested, [2]);
  execute(3);
  cleanups[0].run();
  execute(4);
  await sleep(150);
  t.same(requested, [2]);
});
