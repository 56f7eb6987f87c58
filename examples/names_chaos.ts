/** Clients use the name service on four validators under faults. What they are told must fit a model that takes one call at a time. */

import { test } from "node:test";
import { createClient } from "../client/index.ts";
import { type ClientContext, linearizable, runScenario } from "../scripts/entries/testnet.ts";
import { application } from "./names.ts";

const NAMES = ["ada", "bob"];

/** Each client talks to one validator. */
const connect = ({ index, urls, chainId, account }: ClientContext) => createClient({ url: urls[index], chainId, account }).use(application);

async function writer(context: ClientContext): Promise<void> {
  const { names } = connect(context);
  const perform = (operation: string, name: string) =>
    context.call(operation, name, async (signal) => {
      const result = await (operation === "claim" ? names.claim({ name, url: "" }, { signal }) : names.release({ name }, { signal }));
      // The transaction may still be executed. A throw records the call as unknown.
      if (result.type !== "executed") throw new Error(result.reason);
      return result.ok ? "ok" : result.reason;
    });
  while (context.isRunning()) {
    for (const name of NAMES) await perform("claim", name);
    for (const name of NAMES) await perform("release", name);
  }
}

async function reader(context: ClientContext): Promise<void> {
  const client = connect(context);
  const ids: string[] = context.accounts.map(({ id }) => id);
  while (context.isRunning()) {
    const name = context.random.pick(NAMES);
    await context.call("owner", name, async (signal) => {
      // A client reads its own writes, so after a payment it sees all that was final when the call began.
      await client.pay({ to: String(ids[0]), amount: 1n, signal });
      const entry = await client.names.entries.get({ name }, { signal });
      if (!entry.ok) throw new Error(entry.reason);
      return entry.value === undefined ? "nobody" : `client ${ids.indexOf(entry.value.owner)}`;
    });
  }
}

/** The state of one name is its owner. */
const owners = linearizable<string, string, string>({
  keyOf: (call) => call.input,
  init: () => "nobody",
  step(owner, call) {
    const caller = `client ${call.client}`;
    if (call.name === "claim") return owner === "nobody" ? { state: caller, output: "ok" } : { state: owner, output: "taken" };
    if (call.name === "release") return owner === caller ? { state: "nobody", output: "ok" } : { state: owner, output: "notOwner" };
    return { state: owner, output: owner };
  },
});

await test("the name service is linearizable", async () => {
  const run = await runScenario({
    scenario: new URL("./names_scenario.yaml", import.meta.url),
    application: new URL("./names.ts", import.meta.url),
    clients: [writer, writer, writer, reader],
    checkers: { owners },
    report: "chaos.html",
  });
  console.log(run.text);
});
