/** The handlers and the HTTP API of `sealstone init --sql`, without validators. */

import { once } from "node:events";
import { request } from "node:http";
import t from "tap";
import { application } from "../../examples/permits.ts";
import { serve } from "../../examples/permits_api.ts";
import { createTestChain } from "../../scripts/entries/engine.ts";

t.test("init --sql: roles decide who may write, and pages of 50 hold each of an owner's permits once", async (t) => {
  const chain = await createTestChain(application, { members: ["acme", "globex"] });
  chain.addWriter({ member: "acme", writer: "cy" });
  const [boat, account] = [{ owner: "ada", title: "boat" }, chain.account("cy")];
  const document = { ...boat, name: "plan", body: new Uint8Array(40_000).fill(7) };
  for (const [sender, operation, input, result] of [
    ["cy", "issue", boat, "forbidden"],
    ["cy", "grant", { account, role: "supervisor" }, "forbidden"],
    ["globex", "grant", { account, role: "supervisor" }, "ok"],
    ["cy", "issue", boat, "forbidden"],
    ["acme", "grant", { account, role: "clerk" }, "ok"],
    ["cy", "issue", { ...boat, title: "" }, "taken"],
    ["cy", "issue", boat, "ok"],
    ["globex", "attach", document, "forbidden"],
    ["cy", "attach", document, "ok"],
    ["cy", "revoke", boat, "forbidden"],
    ["acme", "grant", { account, role: "supervisor" }, "ok"],
    ["cy", "revoke", boat, "ok"],
    ["cy", "attach", document, "missing"],
  ])
    t.equal(chain.as(sender)[operation](input), result, `${sender} ${operation}`);
  const titles = Array.from({ length: 51 }, (_, at) => `${100 + at}`);
  for (const title of titles) chain.as("acme").issue({ owner: "bob", title });
  const pageAfter = (after) => chain.queries.list({ owner: "bob", after }).permits.map(({ title }) => title);
  t.same([pageAfter(""), pageAfter("149")], [titles.slice(0, 50), ["150"]]);
});

t.test("init --sql: a permit takes 100 documents, and can be revoked when all have the largest size", async (t) => {
  const acme = (await createTestChain(application, { members: ["acme", "globex"] })).as("acme");
  const boat = { owner: "ada", title: "boat" };
  const attach = (number) => acme.attach({ ...boat, name: `${number}`, body: new Uint8Array(40_000).fill(7) });
  acme.issue(boat);
  t.same(new Set(Array.from({ length: 100 }, (_, number) => attach(number))), new Set(["ok"]));
  t.same([attach(100), attach(0), acme.revoke(boat)], ["full", "ok", "ok"]);
});

t.test("init --sql: the API signs only what the path says, and only 504 leaves a write in doubt", async (t) => {
  const calls = [];
  const results = { lost: { type: "unfinished", reason: "deadline" }, unsent: { type: "notSent", reason: "unanswered" } };
  const method = (name) => async (input) => calls.push(name) && (results[input.title] ?? { ok: true, type: "executed" });
  const permits = Object.fromEntries(Object.keys(application.operations).map((name) => [name, method(name)]));
  const api = await serve({ client: { use: () => ({ permits }) }, application, port: 0 });
  t.teardown(api.stop);
  for (const [line, headers, status, called] of [
    ["PUT /permits/ada/boat", {}, 200, ["issue"]],
    ["PUT /permits/ada/lost", {}, 504, ["issue"]],
    ["PUT /permits/ada/unsent", {}, 503, ["issue"]],
    ["PUT /permits/ada/", {}, 404, []],
    ["PUT /permits/%2e%2e/roles/a/clerk", {}, 404, []],
    ["DELETE /permits/ada/boat/plan/..", {}, 404, []],
    ["PUT /permits/ada/%ff", {}, 400, []],
    ["PUT /permits/ada/boat/plan", { "Transfer-Encoding": "chunked" }, 413, []],
    ["PUT /permits/ada/boat", { Host: "page.example" }, 403, []],
    ["POST /permits/ada/boat", { Origin: "https://page.example" }, 404, []],
    ["OPTIONS /permits/ada/boat", { Origin: "https://page.example" }, 404, []],
  ]) {
    const [method, path] = line.split(" ");
    const [response] = await once(request(api.url, { method, path, headers, agent: false }).end(), "response");
    t.same([response.resume().statusCode, calls.splice(0)], [status, called], line);
  }
});
