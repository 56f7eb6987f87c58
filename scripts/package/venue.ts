/** A user's program on the installed package. It starts one validator with three threads and an application of its own, uses both, and
 *  offers ETH for the client's check to buy. One validator serves all of this, because each start costs seconds. */

import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { PROJECT_ROOT } from "../../command/paths.ts";
import { CORES_VARIABLE, THREAD_NAMES } from "../../node/threads/count.ts";
import { assert } from "../../types/assert.ts";
import { DEADLINE_MS, type Project } from "./project.ts";

export interface Venue {
  /** Options of `createClient`, with funded accounts. */
  readonly buyers: Readonly<Record<"onNode" | "inChromium" | "withFullPackage", object>>;
  /** The names that `sealstone` exports. */
  readonly exports: readonly string[];
}

/** With so many cores, `threads` is 3. */
const CORES = "4";
const PROGRAM = `
import assert from "node:assert/strict";
import { once } from "node:events";
import * as sdk from "sealstone";
import { startTestnet } from "sealstone/testnet";
import { application } from "./names.ts";

await assert.rejects(import("sealstone/ccxt"), /npm install ccxt/);
assert.ok(sdk.accountFromSeed(sdk.generateSeed()));
await using net = await startTestnet({ validators: 1, application: "./names.ts", workload: "markets:count=1,makers=0,takers=0" });
const { urls: [url], chainId, accounts } = net;
const status = await sdk.createRpc({ baseUrl: url, deadlineMs: 30000 }).status();
assert.ok(status.ok && status.value.finalHeight >= 1);

const client = sdk.createClient({ url: net.url, account: sdk.testnetAccount(0) }).use(sdk.markets).use(application);
assert.equal((await client.pay({ to: accounts[1].id, amount: "12.50 USD" })).proven, "result");
await client.names.claim({ name: "ada", url: "https://example.org" }, { sealed: true });
assert.equal((await client.names.entries.prove({ name: "ada" })).value?.owner, client.account);
const metrics = await (await fetch(url + "/metrics")).text();
for (const name of ${JSON.stringify(THREAD_NAMES)}) assert.ok(metrics.includes('thread="' + name + '"'), "a thread runs " + name);
const dashboard = await net.openDashboard();
const page = await (await fetch(dashboard)).text();
assert.ok((await fetch(new URL(/src="([^"]+\\.js)"/.exec(page)[1], dashboard))).ok, "the testnet serves the dashboard");

await client.markets.sell({ market: "ETH/USD", size: "3", price: "100", mode: "postOnly" });
const buyer = (index) => ({ url, chainId, account: Buffer.from(accounts[index].seed).toString("hex") });
process.send({ buyers: { onNode: buyer(2), inChromium: buyer(3), withFullPackage: buyer(1) }, exports: Object.keys(sdk) });
await once(process, "disconnect");
`;

/** Runs the program on `node`, and ends it after `use`. */
export async function withVenue({ folder, env }: Project, node: string, use: (venue: Venue) => Promise<unknown>): Promise<void> {
  const application = readFileSync(join(PROJECT_ROOT, "examples", "names.ts"), "utf8");
  writeFileSync(join(folder, "names.ts"), application.replace("../scripts/entries/engine.ts", "sealstone/engine"));
  writeFileSync(join(folder, "program.js"), PROGRAM);
  const child = spawn(node, ["program.js"], {
    cwd: folder,
    env: { ...env, [CORES_VARIABLE]: CORES },
    stdio: ["ignore", 2, 2, "ipc"],
    timeout: DEADLINE_MS,
  });
  const ended = once(child, "exit");
  try {
    const [venue] = await Promise.race([once(child, "message"), ended.then(() => [])]);
    assert(venue !== undefined, "a validator with three threads runs a user's application");
    await use(venue as Venue);
  } finally {
    if (child.connected) child.disconnect();
    await ended;
  }
  assert(child.exitCode === 0, "the program stops its testnet and ends");
}
