/** Programs in browsers: a page's script reads the RPC's responses when the configuration names where the page is from. */

import t, { type Test } from "tap";
import { startRpcServer } from "../../../node/rpc/http/server.ts";
import { appOf } from "./fake_core.ts";

const WALLET = "https://wallet.example";

async function serve(t: Test, origins: readonly string[]): Promise<string> {
  const app = appOf({ submit: async () => [] });
  const server = await startRpcServer({ app, host: "127.0.0.1", port: 0, origins, connectionsMax: 10 });
  t.teardown(() => server.stop());
  return server.url;
}

/** What a browser is told for a page of `origin`, at each path that clients use. */
async function allowedFor(url: string, origin: string): Promise<readonly (string | null)[]> {
  const ask = { "access-control-request-method": "POST", "access-control-request-headers": "content-type" };
  const answers = await Promise.all([
    fetch(`${url}/v1/status`, { headers: { origin } }),
    fetch(`${url}/v1/none`, { headers: { origin } }),
    fetch(`${url}/v1/transactions`, { method: "OPTIONS", headers: { origin, ...ask } }),
  ]);
  for (const answer of answers) await answer.arrayBuffer();
  return answers.map(({ headers }) => headers.get("access-control-allow-origin"));
}

t.test("startRpcServer: pages of the configured origins may read every response, refusals included", async (t) => {
  const url = await serve(t, [WALLET, "http://localhost:5173"]);
  t.same(await allowedFor(url, WALLET), [WALLET, WALLET, WALLET]);
  t.same(await allowedFor(url, "https://other.example"), [null, null, null]);
  const preflight = await fetch(`${url}/v1/transactions`, { method: "OPTIONS", headers: { origin: WALLET } });
  t.equal(preflight.status, 204);
  t.match(preflight.headers.get("access-control-allow-methods"), /POST/);
  t.match(preflight.headers.get("access-control-allow-headers"), /content-type/i);
  t.match(preflight.headers.get("access-control-allow-headers"), /last-event-id/i, "a reader of events sends it when it resumes");
  const post = { method: "POST", headers: { origin: WALLET, "content-type": "application/octet-stream" }, body: new Uint8Array(0) };
  const refused = await fetch(`${url}/v1/transactions`, post);
  t.equal(refused.headers.get("access-control-allow-origin"), WALLET);
  t.match(refused.headers.get("access-control-expose-headers"), /retry-after.*sealstone-height.*sealstone-late/i);
  t.match(await refused.json(), { error: { code: "busy" } });
});

t.test('startRpcServer: "*" lets any page in, no origin none', async (t) => {
  t.same(await allowedFor(await serve(t, ["*"]), WALLET), ["*", "*", "*"]);
  t.same(await allowedFor(await serve(t, []), WALLET), [null, null, null]);
});
