/** What a relayer plans, and how a node holds its requests. */

import t from "tap";
import { startService } from "../node/service.ts";
import { planRelay, REFRESH_MS } from "../wire/relay_plan.ts";

const NOW = 1_700_000_000_000;
const target = {
  epoch: 2,
  height: 50,
  headerMs: NOW,
  activeMs: NOW,
  checkpointMs: NOW - 9,
  frozenMs: 0,
  pausedMs: 0,
  received: 4,
  settled: 7,
};
const idle = { source: { sent: 4, received: 7 }, header: { epoch: 2, height: 60, timeMs: NOW }, target, timeMs: NOW };
const update = { sent: 5, received: 7 };

t.test("BR10, BR45: the next step follows from the two ends", async (t) => {
  for (const [title, changes, step] of [
    ["nothing is new", {}, "wait"],
    ["a packet", { source: update }, "relay"],
    ["a result", { source: { sent: 4, received: 8 } }, "relay"],
    ["no header yet", { target: { ...target, height: 0 } }, "relay"],
    ["half an hour less 1 ms", { timeMs: NOW + REFRESH_MS - 1 }, "wait"],
    ["half an hour", { timeMs: NOW + REFRESH_MS }, "relay"],
    ["half an hour, and the source stands still", { timeMs: NOW + REFRESH_MS, header: { ...idle.header, height: 50 } }, "wait"],
    ["a later set", { source: update, header: { ...idle.header, epoch: 3 } }, "advance"],
    ["a replaced set", { source: update, header: { ...idle.header, epoch: 1 } }, "wait"],
    ["a header from before the checkpoint", { source: update, header: { ...idle.header, timeMs: NOW - 10 } }, "wait"],
    ["frozen", { source: update, target: { ...target, frozenMs: NOW } }, "wait"],
  ])
    t.equal(planRelay({ ...idle, ...changes }), step, title);
});

t.test("BR46: 256 requests wait, each until its state is certified or its client leaves", { timeout: 10_000 }, async (t) => {
  const service = startService({ certified: () => undefined });
  const leaving = new AbortController();
  const options = { waitMs: 60_000, signal: leaving.signal };
  let isReady = false;
  const first = service.wait(() => isReady, options);
  const others = Array.from({ length: 255 }, () => service.wait(() => false, { ...options, signal: AbortSignal.any([leaving.signal]) }));
  t.equal(
    service.wait(() => false, options),
    undefined,
  );
  isReady = true;
  service.onFinal();
  await first;
  others.push(service.wait(() => false, options));
  t.notOk(others.includes(undefined));
  leaving.abort();
  await Promise.all(others);
});
