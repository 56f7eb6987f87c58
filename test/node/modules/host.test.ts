/** When the node parts of modules start and what they then see, on a real ledger with the module `notes`. */

import t from "tap";
import { createModuleHost, loadNodeParts } from "../../../node/modules/host.ts";
import type { NodeModule } from "../../../node/modules/interface.ts";
import { createRpcApp } from "../../../node/rpc/app.ts";
import { failureResponse, notFound } from "../../../node/rpc/http/errors.ts";
import { serve } from "../../../node/rpc/http/serve.ts";
import { Height } from "../../../types/ids.ts";
import { planOperations } from "../../../types/modules/upgrade_plan.ts";
import { defineRoute } from "../../../types/rpc/route.ts";
import { t as schema } from "../../../types/schema/index.ts";
import { ModuleFixture, notes, PLANNED_NOTES } from "../../ledger/modules/module_fixture.ts";
import { hostedWith } from "../../support/modules.ts";
import { call, fakeCore, hex, isFailure } from "../rpc/fake_core.ts";

const heights = schema.list(schema.u32, 100);
const seenRoute = defineRoute({ method: "GET", path: "/v1/notes", summary: "Heights", response: schema.object({ heights }) });
const NOT_STARTED = notFound("this chain has no notes", "ask another chain");

/** Uses every hook. Its service lists the heights that it has seen. */
const node: NodeModule<{ seen: number[]; bytes: number }> = {
  start() {
    const seen: number[] = [];
    return { seen, bytes: 70, onExecuted: ({ height }) => void seen.push(height) };
  },
  routes: (view) => [serve(seenRoute, () => (view.service ? { heights: view.service.seen } : failureResponse(NOT_STARTED)))],
  status: { fields: { notesSeen: schema.optional(heights) }, read: ({ service }) => (service ? { notesSeen: service.seen } : {}) },
  account: { fields: { initial: schema.string }, read: (_, account) => ({ initial: account.slice(0, 2) }) },
  addMetrics: ({ counter }, view) => counter("notes_blocks", "Blocks seen.", () => view.service?.seen.length),
  topics: { types: ["note"], firstHeight: (service) => (service ? Height.of(3) : failureResponse(NOT_STARTED)), eventsAt: () => [] },
};

/** A host that listens to a world as it does to a node's ledger. */
function hostOf(fixture: ModuleFixture, ledger = fixture.ledger) {
  const host = createModuleHost([{ api: notes, node }], () => ({ ledger }));
  const execute = ledger.execute;
  ledger.execute = (block) => {
    host.beforeBlock(block.height);
    const result = execute(block);
    host.onExecuted(block, result);
    return result;
  };
  const app = createRpcApp({ core: fakeCore(), modules: [...hostedWith(), ...host.hosted], requestsMax: 9, onError: t.error });
  return { host, app, seen: () => host.hosted[0]?.service?.seen };
}

t.test("NM1, NM2, NM3: a plan starts a node part in a running node, and the part sees every block after the plan's", async (t) => {
  const fixture = new ModuleFixture();
  const { host, app, seen } = hostOf(fixture);
  const scrape = async () => (await app.request("/metrics")).text();
  fixture.advanceTo(2);
  t.same([seen(), host.bytes], [undefined, 0]);
  isFailure(t, await call(app, "/v1/notes"), { status: 404, code: "notFound", message: /no notes/ });
  t.notOk("notesSeen" in (await call(app, "/v1/status")).body);
  t.notMatch(await scrape(), /^sealstone_notes_blocks_total [1-9]/m);

  t.equal(fixture.resultOf(planOperations(fixture.sign(fixture.plan([PLANNED_NOTES], { height: 5 })))), "ok");
  t.same(seen(), [], "it starts with the pending plan");
  fixture.advanceTo(6);
  t.strictSame((await call(app, "/v1/notes")).body, { heights: [4, 5, 6] }, "it was not started again at the activation");
  t.strictSame((await call(app, "/v1/status")).body.notesSeen, [4, 5, 6]);
  t.match(await scrape(), /^sealstone_notes_blocks_total 3$/m);
  t.equal(host.bytes, 70);
});

t.test("NM1: a module of genesis starts with the node, and one of a snapshot when that is restored", async (t) => {
  t.same(hostOf(ModuleFixture.withNotes()).seen(), []);
  const fixture = new ModuleFixture();
  fixture.upgrade(PLANNED_NOTES);
  const fresh = fixture.fresh();
  const { seen } = hostOf(fixture, fresh);
  t.equal(seen(), undefined);
  t.ok(fresh.restore(fixture.ledger.snapshot()));
  fresh.execute(fixture.block());
  t.same(seen(), [fixture.ledger.height + 1]);
  t.equal(createModuleHost([{ api: notes, node }], undefined).hosted[0]?.service, undefined, "without a ledger nothing starts");
});

t.test("loadNodeParts: entries without a node part are left out, and of two versions the last part serves", async (t) => {
  const newer = { ...node };
  const entries = [{ api: notes, node: async () => ({ node }) }, { api: notes, node: async () => ({ node: newer }) }, { api: notes }];
  const parts = (await loadNodeParts(entries)).filter(({ api }) => api === notes);
  t.equal(parts.length, 1);
  t.equal(parts[0]?.node, newer);
});

t.test("a node part's routes and fields are in responses, in OpenAPI and in the hint for an unknown route", async (t) => {
  const { app } = hostOf(ModuleFixture.withNotes());
  t.match((await call(app, `/v1/accounts/${hex("07")}`)).body, { builder: null, initial: "07", executedHeight: 1 });
  const { paths, components } = (await call(app, "/v1/openapi.json")).body;
  t.ok(paths["/v1/notes"].get);
  t.ok(components.schemas.Status.properties.notesSeen);
  t.ok(components.schemas.Account.properties.initial);
  t.match(
    (await call(app, "/v1/nothing")).body.error.advice,
    "/v1/accounts, /v1/markets, /v1/members, /v1/venue, /v1/fees, /v1/shards, /v1/notes, /v1/sealing",
  );
});

t.test("NM5: GET /v1/events takes the topics of one module, from the first height that it knows", async (t) => {
  const { app } = hostOf(ModuleFixture.withNotes());
  const events = (query: string) => call(app, `/v1/events?${query}`);
  t.equal((await app.request("/v1/events?types=note,block&from=3", { method: "HEAD" })).status, 200);
  isFailure(t, await events("types=note&from=2"), { status: 404, code: "notFound", message: /knows notes from height 3 on/ });
  isFailure(t, await events("types=note,fill&from=3"), { status: 400, code: "badRequest", message: /two modules/ });
  isFailure(t, await events("types=memo"), { status: 400, code: "badRequest", message: /gone, market, depth, marginFill, note, trigger$/ });
});
