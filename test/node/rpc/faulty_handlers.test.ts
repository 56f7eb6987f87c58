/** A mistake in a module's handlers or paths fails one request or operation, and leaves the node as it was. */

import { setImmediate as nextTurn } from "node:timers/promises";
import t, { type Test } from "tap";
import { decoded, implement } from "../../../ledger/modules/interface.ts";
import { createModuleHost, loadNodeParts } from "../../../node/modules/host.ts";
import { createRpcApp } from "../../../node/rpc/app.ts";
import { defineModule } from "../../../types/modules/declaration.ts";
import { t as field } from "../../../types/schema/index.ts";
import { ModuleFixture, call as operation } from "../../ledger/modules/module_fixture.ts";
import { call, fakeCore } from "./fake_core.ts";

const api = defineModule({
  id: 9,
  name: "faulty",
  version: 1,
  operations: { asObject: {}, asWords: {} },
  events: { noted: {} },
  queries: {
    answer: { input: { which: field.u8 }, output: { count: field.u32, items: field.list(field.u8, 2), more: field.optional(field.json) } },
    short: { path: "/v1/:a", input: { a: field.text(32) }, output: {} },
    long: { path: "/v1/:a/faulty/:b", input: { a: field.text(32), b: field.text(32) }, output: {} },
  },
});
const reject = () => Promise.reject(new Error("too late"));
const GOOD = { count: 1, items: [2] };
const OUTPUTS = [
  () => GOOD,
  reject,
  () => ({ ...GOOD, count: 1n }),
  () => ({ ...GOOD, count: -1 }),
  () => ({ ...GOOD, items: null }),
  () => ({ ...GOOD, items: [1, 2, 3] }),
  () => ({ ...GOOD, more: 1n }),
  () => ({ items: [] }),
];

async function start(t: Test, hooks = {}) {
  const state = implement(api, (context) => ({
    operations: { asObject: decoded(context, "asObject", reject), asWords: reject },
    queries: { answer: ({ which }) => OUTPUTS[which](), short: () => ({}), long: () => ({}) },
    ...hooks,
  }));
  const fixture = ModuleFixture.with(state);
  const warnings: unknown[] = [];
  const log = { warn: (fields: unknown) => void warnings.push(fields) };
  const context = { ledger: fixture.ledger, keepsHistory: false, dataDirectory: t.testdirName, log };
  const host = createModuleHost(await loadNodeParts([]), () => context);
  return { fixture, warnings, app: createRpcApp({ core: fakeCore(), modules: host.hosted, requestsMax: 9, onError: t.error }) };
}

// A rejection that nobody handles would end a validator. It fails this test too.
t.test("MK8: a handler or hook that returns a rejected promise fails, and the process goes on", async (t) => {
  const { fixture } = await start(t, { endBlock: reject });
  for (const name of ["asObject", "asWords"]) {
    t.equal(fixture.resultOf(operation(api, name)), "handlerFailed");
    t.match(
      fixture.result?.moduleFailures,
      [name, "endBlock"].map((handler) => ({ handler, message: /a promise/ })),
    );
  }
  await nextTurn();
});

t.test("NM2: a module's derived routes, which are created late, hide no other route and are in the OpenAPI document", async (t) => {
  const { app } = await start(t);
  t.equal((await call(app, "/v1/modules/faulty/other")).status, 200, "a query's own path below the prefix");
  t.match(await call(app, "/v1/modules/faulty/queries/other"), { status: 404, body: { error: { code: "notFound" } } });
  const { paths } = (await call((await start(t)).app, "/v1/openapi.json")).body;
  t.hasProps(paths, ["/v1/modules/faulty/queries/answer", "/v1/modules/faulty/events/noted", "/v1/{a}"]);
});

t.test("a query whose output is not the declared one gives queryFailed, and repeating it does not fill the log", async (t) => {
  const { app, warnings } = await start(t);
  const ask = (which: number) => call(app, `/v1/modules/faulty/queries/answer?which=${which}`);
  t.strictSame((await ask(0)).body.output, GOOD);
  for (let which = OUTPUTS.length - 1; which > 0; which--)
    t.match(await ask(which), { status: 422, body: { error: { code: "queryFailed" } } }, `output ${which}`);
  t.match(warnings[0], { query: "faulty.answer", message: /count: expected a whole number/ });
  t.ok(warnings.length < OUTPUTS.length - 1);
  await nextTurn();
});

t.test("NM6: slow queries are refused once they have used their share of time, and other routes go on", async (t) => {
  let nowMs = Math.ceil(performance.now());
  t.capture(performance, "now", () => nowMs);
  function slow() {
    nowMs += 400;
    return GOOD;
  }
  const { app } = await start(t, { queries: { answer: slow, short: slow, long: slow } });
  const ask = () => call(app, "/v1/modules/faulty/queries/answer?which=0");
  for (let count = 0; count < 3; count++) t.equal((await ask()).status, 200);
  const refused = await ask();
  t.match(refused, { status: 503, body: { error: { code: "busy", canRetry: true } } });
  t.equal((await call(app, "/v1/modules")).status, 200);
  nowMs += refused.body.error.retryAfterMs;
  t.equal((await ask()).status, 200);
});

t.test("the own path of a query hides neither the OpenAPI document nor a route of a module", async (t) => {
  const { app } = await start(t);
  for (const path of ["/v1/other", "/v1/other/faulty/events"]) t.strictSame((await call(app, path)).body.output, {});
  t.ok((await call(app, "/v1/openapi.json")).body.paths);
  t.match((await call(app, "/v1/modules/faulty/events")).body, { error: { message: /keeps no events/ } });
});
