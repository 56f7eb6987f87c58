/** When a page with a feed reads what is not pushed. The test gives the clock and the feed, so it needs its own process. */

import { mock } from "node:test";
import { setImmediate as settle } from "node:timers/promises";
import t from "tap";
import { kindOfTopic } from "../../../types/feed/topics.ts";

const addEventListener = () => undefined;
Object.assign(globalThis, {
  addEventListener,
  matchMedia: () => ({ matches: false, addEventListener }),
  document: { hidden: false, documentElement: { dataset: {} }, addEventListener },
  BroadcastChannel: class {
    postMessage = () => undefined;
  },
});
const { pageFeed } = await import("../../../client/dashboard/watch.ts");
const { loadHistory, loadJson } = await import("../../../client/dashboard/use_polled.ts");
const { watchHealth } = await import("../../../exchange/modules/margin/panel/screen/watch_health.ts");

const account = "ab".repeat(32);

t.test("PF5: health is read when the account or a price changes, near liquidation, and once a minute", async (t) => {
  mock.timers.enable({ apis: ["setTimeout", "Date"] });
  mock.method(performance, "now", () => Date.now());
  t.teardown(() => mock.reset());
  const listeners = new Map();
  pageFeed.current = {
    follow(topic, listener) {
      t.ok(kindOfTopic(topic), "a node has this topic");
      listeners.set(topic, listener);
      return () => listeners.delete(topic);
    },
  };
  const push = (topic, value) => listeners.get(topic)(JSON.stringify(value));
  const change = (changedHeight) => push(`/changes/${account}`, changedHeight && { changedHeight });
  const setMark = (mark) => push("/v1/modules/margin/queries/contracts", { output: { contracts: [{ mark: 0 }, { mark }] } });
  const setIndex = (price) => push("/v1/modules/oracles/queries/feeds", price && { output: { feeds: [{ price }] } });
  const health = { equity: 200, maintenance: 100 };
  const node = { reads: 0, failures: 0 };
  async function poll(): Promise<boolean> {
    node.reads++;
    return node.failures-- <= 0;
  }
  const end = watchHealth(poll, { account, everyMs: 1_000, shown: () => health });
  const steps = [
    ["without a feed it polls", () => undefined, 5, 5],
    ["the feed begins", () => [change(1), setMark(10_000), setIndex(50_000)], 1, 1],
    ["idle", () => undefined, 59, 0],
    ["the audit", () => undefined, 5, 1],
    ["a change", () => change(2), 5, 2],
    ["small moves", () => [setMark(10_006), setIndex(49_970)], 5, 0],
    ["they add up", () => setMark(10_012), 5, 1],
    ["an index falls, and two reads fail", () => [setIndex(49_900), Object.assign(node, { failures: 2 })], 5, 3],
    ["near liquidation", () => health.equity--, 5, 5],
    ["safe again", () => health.equity++, 5, 0],
    ["the indices are dropped", () => setIndex(undefined), 5, 5],
    ["they are back", () => setIndex(49_900), 5, 1],
    ["the account is dropped", () => change(undefined), 5, 5],
    ["ended", end, 70, 0],
  ];
  for (const [name, act, seconds, reads] of steps) {
    node.reads = 0;
    act();
    for (let second = 0; second < seconds; second++) {
      await settle();
      mock.timers.tick(1_000);
    }
    t.equal(node.reads, reads, name);
  }
  t.equal(listeners.size, 0);
});

t.test("CL51: a page takes only a 404 that names the missing thing for absence", async (t) => {
  t.teardown(() => mock.reset());
  const cases = [
    ["an absent subaccount", { code: "notFound", missing: "subaccount" }, [null, null]],
    ["a node without a history", { code: "notFound", message: "this node keeps no events" }, [undefined, null]],
    ["a node without the route", { code: "notFound", missing: "route" }, [undefined, null]],
    ["a gateway", { code: "notServed" }, [undefined, undefined]],
    ["a proxy", undefined, [undefined, undefined]],
  ];
  for (const [name, error, expected] of cases) {
    mock.method(globalThis, "fetch", async () => new Response(error ? JSON.stringify({ error }) : "Not Found", { status: 404 }));
    const loads = [loadJson, loadHistory].map((load) => load("http://127.0.0.1/v1/tickers", (json) => json)(new AbortController().signal));
    t.strictSame(await Promise.all(loads), expected, name);
    mock.reset();
  }
});
