/** The address that a testnet serves its dashboard at: what it passes on, and whom it obeys. */

import { createServer, request } from "node:http";
import type { AddressInfo } from "node:net";
import t from "tap";
import { CommandFailure } from "../../../command/failure.ts";
import { createAllStatuses } from "../../../testnet/dashboard/all_statuses.ts";
import { openDashboard } from "../../../testnet/dashboard/server.ts";
import { createSharedResponses } from "../../../testnet/dashboard/shared_responses.ts";
import { TRANSACTION_BYTES_MAX } from "../../../types/limits.ts";

const TOKEN = "ab".repeat(32);

/** As programs ask that may set any header; `fetch` keeps some to itself. Each time over a new connection: one that an earlier dashboard has closed must not
 *  serve the next one, which is at the same port. */
function ask(url: string, headers: Record<string, string>, body?: string): Promise<{ readonly status: number; readonly text: string }> {
  return new Promise((resolve, reject) => {
    const asking = request(url, { method: body === undefined ? "GET" : "POST", headers, agent: false }, (response) => {
      let text = "";
      response.setEncoding("utf8");
      response.on("data", (part: string) => {
        text += part;
      });
      response.on("end", () => resolve({ status: response.statusCode ?? 0, text }));
    });
    asking.on("error", reject);
    asking.end(body);
  });
}

t.test("TN14: commands are taken from the own page with the token alone", async (t) => {
  const performed: string[] = [];
  const dashboard = await openDashboard({
    validators: 2,
    rpcOf: () => undefined,
    control: {
      token: TOKEN,
      strategies: ["withhold_votes"],
      async perform(command) {
        performed.push(command);
        if (command === "kill 9") throw new CommandFailure("usage", "there is no validator 9");
        return command === "status" ? { name: "local", ended: ["its last log lines"] } : { done: "killed" };
      },
    },
  });
  t.teardown(() => dashboard.close());
  const { origin, hash, host } = new URL(dashboard.address);
  t.equal(hash, `#token=${TOKEN}`, "it is in the part of the address that browsers send to nobody");
  const own = { origin, authorization: `Bearer ${TOKEN}`, "content-type": "application/json" };
  const notify = (headers: Record<string, string>, body = '{"command":"kill 1"}') => ask(`${origin}/control`, headers, body);
  t.same(await notify(own), { status: 200, text: '{"done":"killed"}' });
  t.match(await notify(own, '{"command":"kill 9"}'), { status: 200, text: /there is no validator 9/ });
  for (const wrong of [
    { ...own, authorization: `Bearer ${"00".repeat(32)}` },
    { ...own, authorization: "" },
    { ...own, origin: "http://localhost:1" },
    { ...own, "content-type": "text/plain" },
    { authorization: own.authorization, "content-type": own["content-type"] },
    { ...own, host: "venue.example", origin: "http://venue.example" },
  ]) {
    t.equal((await notify(wrong)).status, 403);
  }
  t.equal((await notify(own, "{")).status, 400);
  t.equal((await notify(own, `{"command":"${"x".repeat(9_000)}"}`)).status, 400);
  t.equal((await notify(own, `{"command":"${"x".repeat(9_000_000)}"}`)).status, 400, "an answer, however much is sent");
  t.same(performed, ["kill 1", "kill 9"]);
  t.same(
    await ask(`${origin}/control?command=heal`, {}),
    { status: 200, text: '{"name":"local"}' },
    "anybody reads the status, but no log",
  );
  t.same(performed.slice(2), ["status"]);
  t.equal((await ask(`${origin}/control`, { host: "venue.example" })).status, 403);
  t.equal((await ask(`${origin}/site.json`, { host: "venue.example" })).status, 403, "by no foreign name");
  t.equal(
    (await ask(`${origin}/site.json`, { host })).text,
    '{"nodes":["nodes/0","nodes/1"],"testnet":"live","strategies":["withhold_votes"]}',
  );
});

t.test("openDashboard: passes on what nodes answer, and says which do not", async (t) => {
  const node = createServer((asked, response) =>
    response.writeHead(asked.url?.startsWith("/v1/status") ? 200 : 404).end(`{"url":"${asked.url}"}`),
  );
  await new Promise<void>((resolve) => node.listen(0, "127.0.0.1", resolve));
  t.teardown(() => node.close());
  const rpc = `http://127.0.0.1:${(node.address() as AddressInfo).port}`;
  const rpcOf = (validator: number) => (validator === 0 ? rpc : undefined);
  const dashboard = await openDashboard({ validators: 2, rpcOf, lend: () => ({ account: "a0", seed: Uint8Array.of(1, 2) }) });
  t.teardown(() => dashboard.close());
  const { origin, hash } = new URL(dashboard.address);
  t.equal(hash, "", "a run that ends with a verdict has no token");
  t.same(await ask(`${origin}/nodes/0/v1/status?x=1`, {}), { status: 200, text: '{"url":"/v1/status?x=1"}' });
  t.equal((await ask(`${origin}/nodes/0/v1/other`, {})).status, 404);
  t.equal((await ask(`${origin}/nodes/0/v1/transactions`, { origin }, "bytes")).text, '{"url":"/v1/transactions"}', "the page may submit");
  t.equal((await ask(`${origin}/nodes/0/v1/transactions`, { origin }, "x".repeat(TRANSACTION_BYTES_MAX + 1))).status, 413);
  t.equal((await ask(`${origin}/nodes/0/v1/transactions`, { origin: "http://localhost:1" }, "bytes")).status, 405, "others may not");
  t.equal((await ask(`${origin}/nodes/0/v1/bundles`, { origin }, "bytes")).status, 405);
  t.match(JSON.parse((await ask(`${origin}/account`, { origin }, "")).text), { account: "a0", seed: "0102" });
  t.match((await ask(`${origin}/account`, { origin: "http://localhost:1" }, "")).text, /no account to lend/);
  t.match(await ask(`${origin}/nodes/1/v1/status`, {}), { status: 503, text: /does not run/ });
  t.same(await ask(`${origin}/statuses`, {}), { status: 200, text: '[{"url":"/v1/status"},null]' });
  t.equal((await ask(`${origin}/control`, { origin, "content-type": "application/json" }, "{}")).status, 404);
});

t.test("createAllStatuses: a validator that hangs holds up no other, and what it said last counts for a while", async (t) => {
  let [nowMs, round] = [0, 1];
  const statusOf = async (validator: number): Promise<string> => {
    if (validator === 2) throw new Error("it refuses connections");
    return validator === 1 && round > 1 ? new Promise(() => undefined) : `${round}`;
  };
  const all = createAllStatuses({ validators: 3, statusOf, nowMs: () => nowMs });
  t.equal(await all(), "[1,1,null]");
  round = 2;
  t.equal(await all(), "[2,1,null]");
  round = 3;
  const late = all();
  nowMs = 5_000;
  t.equal(await late, "[3,null,null]");
});

t.test("createSharedResponses: one question for all who ask within a moment, by key, until something is changed", async (t) => {
  let [nowMs, asked] = [0, 0];
  const shared = createSharedResponses<number>(() => nowMs);
  const get = (key: string) => shared.get(key, async () => ++asked);
  t.same(await Promise.all([get("a"), get("a"), get("b")]), [1, 1, 2]);
  nowMs = 1_000;
  t.same([await get("a"), await get("a")], [3, 3]);
  shared.forget();
  t.equal(await get("a"), 4);
});
