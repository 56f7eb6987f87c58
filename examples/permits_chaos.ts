/** Five organisations use the registry over HTTP under the faults of the scenario, while one of them also sends arbitrary bytes. */

import { ok } from "node:assert/strict";
import { test } from "node:test";
import { setTimeout as wait } from "node:timers/promises";
import { createClient } from "../client/index.ts";
import { type ClientContext, failed, type History, linearizable, runScenario, type ScenarioCluster } from "../scripts/entries/testnet.ts";
import { serve } from "./permits_api.ts";
import { application } from "./permits_next.ts";

type Input = { member: number; owner: string; title?: string };
type Output = { status: number; titles?: string[]; number?: number };

const [OWNERS, TITLES] = [
  ["ada", "bob"],
  ["boat", "kiosk"],
];
const METHODS = { issue: "PUT", revoke: "DELETE", list: "GET" };
const apis: Awaited<ReturnType<typeof serve>>[] = [];
let arbitraryOperations = 0;

/** Each API has one validator, and so shares its faults. */
async function setUp({ urls, chainId, members }: ScenarioCluster): Promise<void> {
  for (const [at, url] of urls.entries())
    apis.push(
      await serve({
        client: createClient({ url, chainId, account: members[at], deadlineMs: 10_000 }),
        application: application as never,
        port: 0,
      }),
    );
}

function request({ call }: ClientContext, name: keyof typeof METHODS, input: Input) {
  const url = `${apis[input.member]?.url}/permits/${input.owner}${name === "list" ? "" : `/${input.title}`}`;
  return call(name, input, async (signal) => {
    const response = await fetch(url, { method: METHODS[name], signal });
    const { error, permits, number } = (await response.json()) as { error: string; permits?: { title: string }[]; number?: number };
    // A throw records the call as unknown.
    if (response.status === 504) throw new Error(error);
    if (response.status === 503) return failed(error);
    return { status: response.status, ...(permits && { titles: permits.map(({ title }) => title) }), ...(number && { number }) };
  });
}

/** Uses the API of one member during the faults, and that of `after` from then on. A member that has left or equivocated may be out. */
const staffOf = (during: number, after = during) =>
  async function staff(context: ClientContext): Promise<void> {
    const { random, isRunning, isHealed } = context;
    while (isRunning()) {
      const input = { member: isHealed() ? after : during, owner: random.pick(OWNERS), title: random.pick(TITLES) };
      await request(context, random.pick(["issue", "revoke", "list"] as const), input);
    }
  };

/** Signs slots of random bytes, past the checks of the API and the SDK. No validator may stop, or change an answer. */
async function faultyMember({ urls, chainId, accounts, random, signal, isHealed }: ClientContext): Promise<void> {
  const client = createClient({ url: urls[2], chainId, account: accounts[2] });
  while (!signal.aborted && (!isHealed() || arbitraryOperations === 0)) {
    // With a length of 33 and this ending, the bytes may even pass for a grant.
    const hex = `${Buffer.from(random.bytes(30)).toString("hex")}0${random.below(4)}00`;
    const index = application.id + 256 * random.pick([0, random.below(5)]);
    const slot = {
      kind: 128,
      flags: 0,
      index,
      asset: random.pick([33, random.below(2 ** 32)]),
      account: hex as never,
      amount: 0n,
      reference: 0,
    };
    const { type } = await client.send([slot], { signal }).catch((error) => error);
    if (type === "executed") arbitraryOperations++;
    await wait(300);
  }
}

/** The state of one owner has, for each title, the member that has issued it. */
const registry = linearizable<Record<string, number>, Input, Output>({
  keyOf: (call) => call.input.owner,
  init: () => ({}),
  step(state, { name, input: { member, title = "" } }) {
    const { [title]: issuer, ...others } = state;
    if (name === "list") return { state, output: { status: 200, titles: Object.keys(state).sort() } };
    if (name === "issue")
      return issuer === undefined ? { state: { ...state, [title]: member }, output: { status: 200 } } : { state, output: { status: 409 } };
    return issuer === member ? { state: others, output: { status: 200 } } : { state, output: { status: issuer === undefined ? 404 : 403 } };
  },
});

/** The numbers are the replies of `issue`. They are left out of the model, since they tie all owners together. */
function numbers(history: History<Input, Output>) {
  const all = history.flatMap(({ output }) => output?.number ?? []);
  return { checked: all.length, violation: new Set(all).size < all.length ? "Two permits got the same number." : undefined };
}
const withoutNumber = (output?: Output) => output && (output.number === undefined ? output : { status: output.status });

await test("the registry is linearizable", async (t) => {
  t.after(() => Promise.all(apis.map((api) => api.stop())));
  const run = await runScenario<Input, Output>({
    scenario: new URL("./permits_scenario.yaml", import.meta.url),
    application: new URL("./permits_next.ts", import.meta.url),
    setUp,
    clients: [staffOf(0, 4), staffOf(1, 2), staffOf(2), staffOf(3), faultyMember],
    checkers: { registry: (history) => registry(history.map((call) => ({ ...call, output: withoutNumber(call.output) }))), numbers },
    report: "chaos.html",
  });
  console.log(run.text);
  ok(arbitraryOperations > 0, "the faulty member's bytes were executed");
});
