/** Real validators under a flood, and a trader with the SDK. One of two validators is paused, so admission control stays closed. */

import { setTimeout as sleep } from "node:timers/promises";
import t from "tap";
import { createClient, markets, transfer } from "../../client/index.ts";
import { createRpc } from "../../client/rpc.ts";
import { startTestnet } from "../../scripts/entries/testnet.ts";
import { startFlood } from "../../testnet/flood/flood.ts";

const FAST = { prove: false };
const DEADLINE_MS = 120_000;

t.test("W7, CL22, TN30: a cancel passes a flood and its client's stuck payments", { timeout: DEADLINE_MS }, async (t) => {
  await using net = await startTestnet({ validators: 2, markets: 1, makers: 0, takers: 0 });
  const [baseUrl] = net.urls;
  const account = net.accounts[1];
  const client = createClient({ url: baseUrl, account, deadlineMs: DEADLINE_MS }).use(markets);
  await client.markets.buy({ market: 1, size: "1", price: "50", mode: "postOnly", id: 1, ...FAST });
  const { genesis } = (await createRpc({ baseUrl, deadlineMs: DEADLINE_MS }).genesis()).value;
  const until = async (holds) => {
    while (!(await holds())) await sleep(20);
  };

  await net.pause(1);
  const accounts = net.accounts.slice(2).map(({ id, seed }) => ({ account: id, seed, firstNonce: 0 }));
  const targets = () => [{ validator: 0, rpc: baseUrl }];
  const flood = startFlood({ files: { genesis }, accounts, targets, nowMs: () => performance.now() });
  const large = { method: "POST", body: new Uint8Array(20_000) };
  await until(async () => (await (await fetch(`${baseUrl}/v1/transactions/batch`, large)).json()).error.code === "standstill");
  await flood.stop();
  const { summary } = await flood.conclude();
  t.ok(summary.offered > summary.accepted && summary.accepted > 0);

  const stuck = new AbortController();
  const payment = transfer({ to: net.accounts[0].id, asset: 1, amount: 1n });
  const payments = Promise.allSettled(Array.from({ length: 70 }, () => client.send([payment], { sealed: false, signal: stuck.signal })));
  const cancelled = client.markets.cancel({ id: 1, market: 1, ...FAST });
  await until(async () => /^sealstone_urgent_past_limit_total 1$/m.test(await (await fetch(`${baseUrl}/metrics`)).text()));
  stuck.abort();
  await payments;
  await net.resume(1);
  t.equal((await cancelled).type, "executed");
});
