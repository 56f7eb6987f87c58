/** Clients use four replicas of the store over HTTP, while validators are cut off, killed and Byzantine, and a faulty member
 *  appends arbitrary bytes. */

import { match, ok } from "node:assert/strict";
import { test } from "node:test";
import { setTimeout as wait } from "node:timers/promises";
import { createClient, replicate } from "../client/index.ts";
import { type ClientContext, failed, linearizable, runScenario, type ScenarioCluster } from "../scripts/entries/testnet.ts";
import { serve } from "./kv_store.ts";

type Value = string | null;
type Input = { key: string; value?: string; expected?: Value };

const KEYS = ["a", "b"];
const stores: Awaited<ReturnType<typeof serve>>[] = [];
let arbitraryEntries = 0;

/** Each replica has one validator, and so shares its faults. One more member may write, and runs no store. */
async function setUp({ urls, chainId, accounts }: ScenarioCluster): Promise<void> {
  const replicas = accounts.slice(0, urls.length + 1).map(({ id }) => id);
  for (const [at, url] of urls.entries())
    stores.push(await serve({ client: createClient({ url, chainId, account: accounts[at] }), replicas, file: ":memory:", port: 0 }));
  for (const { url } of stores) await fetch(`${url}/a`);
}

function request({ index, call }: ClientContext, name: "get" | "staleGet" | "put", input: Input) {
  const { key, ...write } = input;
  const url = `${stores[index % stores.length]?.url}/${key}${name === "staleGet" ? "?stale" : ""}`;
  return call(name, input, async (signal) => {
    const response = await fetch(url, { signal, ...(name === "put" && { method: "PUT", body: JSON.stringify(write) }) });
    const { value, error } = (await response.json()) as { value: Value; error?: string };
    // A throw records the call as unknown.
    if (response.status === 504) throw new Error(error);
    return error === undefined ? { status: response.status, value } : failed(error);
  });
}

async function writer(context: ClientContext): Promise<void> {
  for (let round = 0; context.isRunning(); round++) {
    const key = context.random.pick(KEYS);
    const { output } = await request(context, "get", { key });
    const seen = output as { value: Value } | undefined;
    const condition = seen !== undefined && context.random.chance(0.7) ? { expected: seen.value } : {};
    await request(context, "put", { key, value: `${context.index}.${round}`, ...condition });
  }
}

/** Reads without a barrier, at the replica that is cut off. */
async function staleReader(context: ClientContext): Promise<void> {
  while (context.isRunning()) await request({ ...context, index: 3 }, "staleGet", { key: context.random.pick(KEYS) });
}

/** Appends to the log directly, past the checks of the HTTP API. No replica may stop, or change a value. */
async function faultyMember({ urls, chainId, accounts, random, signal, isHealed }: ClientContext): Promise<void> {
  const client = createClient({ url: urls[2], chainId, account: accounts[urls.length] });
  const machine = { cursor: () => undefined, apply: (entries: readonly unknown[]) => entries };
  const member = replicate({ client, name: "kv", machine, writers: "anybody" });
  const texts = ["set x 1", "null", "", '{"key":"/a"}', '{"key":"/a","value":1}', '{"key":"/a","value":"x","expect":"y"}'];
  while (!signal.aborted && (!isHealed() || arbitraryEntries === 0)) {
    const entries = [random.pick(texts), random.bytes(random.below(100))];
    const outcomes = await Promise.allSettled(entries.map((data) => member.submit(data, { signal })));
    arbitraryEntries += outcomes.filter(({ status }) => status === "fulfilled").length;
    await wait(500);
  }
  await member.stop();
}

const register = linearizable<Value, Input, unknown>({
  keyOf: (call) => call.input.key,
  init: () => null,
  step(state, { input: { value, expected } }) {
    if (expected !== undefined && expected !== state) return { state, output: { status: 409, value: state } };
    return { state: value ?? state, output: { status: 200, value: value ?? state } };
  },
});

await test("the store is linearizable, and reads without a barrier are not", async (t) => {
  t.after(() => Promise.all(stores.map((store) => store.stop())));
  const run = await runScenario<Input>({
    scenario: new URL("./kv_scenario.yaml", import.meta.url),
    module: "namespaces",
    setUp,
    clients: [writer, writer, writer, writer, staleReader, faultyMember],
    checkers: { register: (history) => register(history.filter(({ name }) => name !== "staleGet")) },
    report: "chaos.html",
  });
  console.log(run.text);
  ok(arbitraryEntries > 0, "the faulty member has appended entries");
  const { violation = "No read was stale." } = await register(run.history as Parameters<typeof register>[0]);
  match(violation, /^No order/);
  console.log(`As expected, the checker rejects the reads that skip the barrier: ${violation}`);
});
