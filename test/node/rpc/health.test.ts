/** `/ready` on chains that are idle, busy and stalled, and `/health` of a hung engine. */

import t from "tap";
import type { ReplicaStatus } from "../../../engine/replica/interface.ts";
import type { NodeCore } from "../../../node/rpc/core.ts";
import { whyNotFinalOf } from "../../../node/rpc/diagnostics/why_not_final.ts";
import { createNodeCore } from "../../../node/rpc/node_core.ts";
import { whyStalled } from "../../../node/rpc/routes/health.ts";
import { beat, createHeartbeat, watchHeartbeat } from "../../../node/threads/heartbeat.ts";
import { appOf, fakeCore, hex } from "./fake_core.ts";

const HOUR_MS = 3_600_000;

/** Validator 0 of four, connected with validator 1 only. */
function coreOf(given: { waitingFor: ReplicaStatus["waitingFor"]; heartbeatMs: number; executedAtMs: number | undefined }): NodeCore {
  const { replica, genesis, views, identity } = fakeCore();
  return fakeCore({
    replica: { ...replica, waitingFor: given.waitingFor },
    genesis: { ...genesis, parameters: { ...genesis.parameters, heartbeatMs: given.heartbeatMs } },
    views: { ...views, executedAtMs: given.executedAtMs },
    identity: { ...identity, startedAtMs: 0 },
    peers: [{ validator: 1 } as unknown as NodeCore["peers"][number]],
  });
}

const CASES: readonly [name: string, waitingFor: ReplicaStatus["waitingFor"], heartbeatMs: number, silentMs: number, expected?: RegExp][] =
  [
    ["in the middle of a view", "votes", 1_000, 300],
    ["one leader is lost", "timeouts", 1_000, 10_000],
    ["idle between two rare heartbeats", "idle", HOUR_MS, HOUR_MS - 1],
    ["the view of a rare heartbeat", "proposal", HOUR_MS, HOUR_MS + 10_000],
    ["no quorum", "votes", 1_000, 11_001, /^2 of 4 validators connected.*waiting for v2, v3$/],
    ["no quorum between two rare heartbeats", "timeouts", HOUR_MS, 10_001, /^2 of 4 validators connected/],
    ["idle, and the heartbeat does not come", "idle", 1_000, 30_000, /^no block has become final here for 30 s$/],
  ];

for (const [name, waitingFor, heartbeatMs, silentMs, expected] of CASES) {
  t.test(`Z6: ${name}, ${expected === undefined ? "ready" : "not ready"}`, async (t) => {
    // Without an executed block the time counts from the start, which is 0 here.
    for (const executedAtMs of [5 * HOUR_MS, undefined]) {
      const reason = whyStalled(coreOf({ waitingFor, heartbeatMs, executedAtMs }), (executedAtMs ?? 0) + silentMs);
      if (expected === undefined) t.equal(reason, undefined);
      else t.match(reason, expected);
    }
  });
}

t.test("Z6: GET /ready when nothing becomes final, 503 with the message of whyNotFinal", async (t) => {
  const core = coreOf({ waitingFor: "timeouts", heartbeatMs: 1_000, executedAtMs: -HOUR_MS });
  const response = await appOf(core).request("/ready");
  t.strictSame([response.status, await response.json()], [503, { status: "notReady", reason: whyNotFinalOf(core) }]);
});

t.test("Z6: GET /ready of a stalled validator without links with a quorum, both messages", async (t) => {
  const core = coreOf({ waitingFor: "timeouts", heartbeatMs: 1_000, executedAtMs: -HOUR_MS });
  const validators = core.genesis.validators.map((validator, index) => ({ ...validator, ed25519PublicKey: hex(`0${index}`) }));
  const response = await appOf({ ...core, genesis: { ...core.genesis, validators }, linkedKeys: [hex("01")] }).request("/ready");
  t.match(await response.json(), { reason: /^2 of 4 validators connected.*v2, v3\. This validator has links with 1 of the 3/ });
});

t.test("TH12: GET /health, 503 once the main thread has missed its heartbeats for 10 s, and 200 after the next one", async (t) => {
  const timers = t.capture(globalThis, "setInterval", () => ({ unref: () => undefined }));
  const heartbeat = createHeartbeat();
  beat(heartbeat);
  const app = appOf(fakeCore({ engineSilentMs: watchHeartbeat(heartbeat) }));
  const [[onMain], [onLedger, tickMs]] = timers().map(({ args }) => args);
  const health = async () => {
    const response = await app.request("/health");
    return [response.status, await response.json()];
  };
  for (let ms = tickMs; ms < 10_000; ms += tickMs) onLedger();
  t.same(await health(), [200, { status: "alive" }]);
  onLedger();
  t.same(await health(), [503, { status: "hung", reason: "the main thread has not run for 10 s; its disk may hang" }]);
  onMain();
  t.same(await health(), [200, { status: "alive" }]);
});

t.test("CL43: a node is late once its last block is older than the heartbeat and 2 s", async (t) => {
  t.intercept(Date, "now", { value: () => HOUR_MS });
  const engine = coreOf({ waitingFor: "timeouts", heartbeatMs: 1_000, executedAtMs: 0 });
  const parts = { config: { rpc: {} }, modules: { hosted: [] }, history: {}, meters: {} };
  const progressAfter = (ageMs: number) =>
    createNodeCore(engine, { ...parts, application: { application: { height: 7 }, blockTimeMs: () => HOUR_MS - ageMs } }).progress();
  t.strictSame([3_000, 3_001].map(progressAfter), [
    { height: 7, isLate: false },
    { height: 7, isLate: true },
  ]);
});
