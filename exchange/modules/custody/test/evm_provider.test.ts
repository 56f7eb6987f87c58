/** The provider against a mock of what EVM providers document, the services' loop, and their metrics. */

import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createServer } from "node:http";
import t from "tap";
import { EvmError } from "../client/evm_error.ts";
import { evmProvider } from "../commands/evm/provider.ts";
import { runService } from "../commands/evm/service.ts";
import { SERVICE_METRICS, serveMetrics } from "../node/service_metrics.ts";

const KEY = "k3y0fTheProvider";
const ASKED = { method: "eth_chainId" };
const RESULT = [200, { result: "0x1" }];
const failure = (code: number, message: string, data?: unknown) => [200, { error: { code, message, data } }];

/** Gives the replies in turn, and the last one for ever. */
async function mock(t, ...replies) {
  const requests = [];
  const server = createServer((request, response) => {
    const [status, body, headers] = replies[requests.push(request) - 1] ?? replies.at(-1);
    request.resume();
    if (status !== undefined) response.writeHead(status, headers).end(typeof body === "string" ? body : JSON.stringify(body));
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const close = () => server.close().closeAllConnections();
  t.teardown(close);
  return { requests, close, url: `http://ann:p%40ssw0rd@127.0.0.1:${server.address().port}/v3/${KEY}?token=t0kenOfAnn` };
}

t.test("CU36: a short rate limit is waited out, in each of its forms", async (t) => {
  const wait = { "retry-after": "0.01" };
  const limits = [
    [429, "Too Many Requests", wait],
    [503, "<html>", wait],
    failure(-32005, "daily request count exceeded", { rate: { backoff_seconds: 0.01 } }),
    [...failure(429, "Your app has exceeded its compute units per second capacity."), wait],
    [...failure(-32007, "15/second request limit reached"), wait],
    [...failure(-32016, "over rate limit"), wait],
    [...failure(-32012, "credits limited to 6000/sec"), wait],
    [403, { error: { code: -32600, message: "Monthly capacity limit exceeded." } }, wait],
  ];
  for (const limit of limits) {
    const { url, requests } = await mock(t, limit, limit, RESULT);
    t.same([await evmProvider(url).request(ASKED), requests.length], ["0x1", 3]);
  }
  const { url, requests } = await mock(t, limits[0]);
  await t.rejects(evmProvider(url).request(ASKED), { code: "rateLimited" });
  t.equal(requests.length, 3);
});

t.test("CU36: during a long rate limit nothing is sent", async (t) => {
  for (const after of ["3600", new Date(Date.now() + 3_600_000).toUTCString()]) {
    const { url, requests } = await mock(t, [429, "", { "retry-after": after }], RESULT);
    const provider = evmProvider(url);
    for (let call = 0; call < 2; call++) await t.rejects(provider.request(ASKED), { code: "rateLimited", message: /another \d\d? s/ });
    t.equal(requests.length, 1);
  }
});

t.test("CU37: errors have their codes, and no part of the URL", async (t) => {
  const cases = [
    ["unanswered", [401, { error: { message: `invalid project id ${KEY}` } }]],
    ["unanswered", failure(-32016, "Unauthorized")],
    ["unanswered", [502, "<html>Bad gateway"]],
    ["unanswered", [200, "null"]],
    ["unanswered", [307, "", { location: "/elsewhere" }]],
    ["unanswered", [200, `{"result":"${"0".repeat(5_000_000)}"}`]],
    ["unanswered", failure(-32603, `${"x".repeat(195)}${KEY} t0kenOfAnn p@ssw0rd`)],
    ["unanswered", failure(-32603, `key ${KEY}, t0kenOfAnn, p@ssw0rd failed at https://node.example/${KEY}`)],
    ["pruned", failure(-32000, "historical state 0xab is not available")],
    ["behind", failure(-32000, "header not found")],
    ["reverted", failure(3, "execution reverted: rate limit of the token")],
  ];
  for (const [code, reply] of cases) {
    const { url, requests } = await mock(t, reply);
    const error = await evmProvider(url)
      .request(ASKED)
      .catch((thrown) => thrown);
    t.same([error.code, error.cause, requests.length], [code, undefined, 1], error.message.slice(0, 60));
    t.notMatch(error.stack, /k3y0f|t0ken|ssw0rd|127\.0\.0\.1|example/);
    t.same([requests[0].url, requests[0].headers.authorization], [`/v3/${KEY}?token=t0kenOfAnn`, `Basic ${btoa("ann:p@ssw0rd")}`]);
  }
  const { url, close } = await mock(t, []);
  await t.rejects(evmProvider(url, { deadlineMs: 20 }).request(ASKED), { message: "The EVM node does not respond (no response in time)." });
  close();
  await t.rejects(evmProvider(url).request(ASKED), { message: /^The EVM node does not respond \([\w ]+\)\.$/ });
  for (const bad of [`wss://node.example/${KEY}`, KEY, "", `${url}\n${url}`])
    t.throws(() => evmProvider(bad), {
      code: "badInput",
      message: /^The EVM node must be one URL that begins with http:\/\/ or https:\/\/\.$/,
    });
});

t.test("runService: a failing task is logged once and shown in the metrics, delays no other, and a bug ends the service", async (t) => {
  const [lines, scrapes] = [[], []];
  const service = { tasks: {}, readings: { paused: 1 }, failing: new Map(), log: (line) => lines.push(line) };
  const server = await serveMetrics(service, { host: "127.0.0.1", port: 0 });
  t.teardown(server.close);
  service.tasks.hangs = (signal) => once(signal, "abort");
  service.tasks.report = async () => {
    const count = scrapes.push((await (await fetch(`http://127.0.0.1:${server.port}/metrics`)).text()).match(/^sealstone.*/gm));
    if (count < 3) throw new EvmError("pruned", "Pruned.");
    if (count === 4) throw new TypeError("a bug");
  };
  await t.rejects(runService(service, { signal: new AbortController().signal, intervalMs: 1 }), /a bug/);
  t.same(lines, ["report: Pruned.", "report: works again"]);
  const shown = (value) => ["sealstone_custody_paused 1", `sealstone_custody_task_failing{task="report"} ${value}`];
  t.same(scrapes, [shown(0).slice(0, 1), shown(1), shown(1), shown(0)]);
  await t.rejects(serveMetrics(service, { host: "127.0.0.1", port: server.port }), { code: "environment" });
});

t.test("alerts: they and the specification name the metrics that the programs have, and each alert is tested", async (t) => {
  const read = (path: string) => readFileSync(new URL(path, import.meta.url), "utf8");
  const alerts = read("../../../docs/venue/custody-alerts.yaml");
  const names = [...Object.keys(SERVICE_METRICS), "task_failing"].sort();
  t.same([...new Set(alerts.match(/(?<=sealstone_custody_)\w+/g))].sort(), names);
  t.same(
    names.filter((name) => !read("../commands/SPEC.md").includes(`\`${name}\``)),
    [],
  );
  t.same([...new Set(read("alerts_test.yaml").match(/(?<=alertname=")\w+/g))].sort(), alerts.match(/(?<=- alert: )\w+/g).sort());
});
