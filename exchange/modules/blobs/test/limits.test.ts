/** The price of the validators' space, the work of deleting records, and the limits of uploads. */

import { setImmediate as nextTurn } from "node:timers/promises";
import { Hono } from "hono";
import t from "tap";
import { slotsOf } from "../../../../chaos/modules/slots.ts";
import { plannedModuleOf } from "../../../../crypto/table_proof.ts";
import { ANYBODY, namespaces } from "../../../../modules/namespaces/api.ts";
import { state as namespacesState } from "../../../../modules/namespaces/state/index.ts";
import { revisionModuleOf } from "../../../../modules/revision/api.ts";
import { revisionStateOf } from "../../../../modules/revision/state/index.ts";
import { mountRoutes } from "../../../../node/rpc/http/serve.ts";
import { atVersion } from "../../../../types/modules/versions.ts";
import { activeOf, idOf, MarginFixture } from "../../margin/sim/fixture.ts";
import { blobs } from "../api.ts";
import { blobRoutes, REQUESTS_MAX } from "../node/routes.ts";
import { model } from "../sim/model.ts";
import { state } from "../state/index.ts";
import { BLOB_BYTES_MAX, KEPT_KIB_MAX } from "../wire/layout.ts";
import { putRoute } from "../wire/routes.ts";

const ZERO = "0".repeat(64);
const FOUR = { hash: ZERO, set: { epoch: 0, validators: new Array(4).fill({ weight: 1 }) } };
const announcement = (size) => slotsOf(blobs, "announce", { name: "a", root: ZERO, size, epoch: 0 });

const PARAMETERS = { feePerKib: 0n, certifyMs: 500, keepMs: 500 };

/** A chain at revision 0, on which the module sees four validators. `edits` of its tables run after the next block. */
function openFixture(implementation, version = blobs.version) {
  const edits = [];
  const create = (context) => ({
    ...implementation.create({ ...context, validators: () => FOUR }),
    afterBlock: () => void edits.splice(0).map((edit) => edit(context.tables)),
  });
  const own = { state: { ...implementation, create } };
  const fixture = new MarginFixture({
    revision: 0,
    later: [{ state: namespacesState, parameters: { deposit: 0n } }, own, { state: revisionStateOf(1) }],
  });
  fixture.upgrade(plannedModuleOf(atVersion(blobs, version), PARAMETERS));
  fixture.must(["alice", slotsOf(namespaces, "open", { name: "a", writer: ANYBODY })]);
  return {
    fixture,
    edits,
    raise: () => fixture.upgrade(plannedModuleOf(revisionModuleOf(1), { recordDeposit: 1n, recordsMax: 0 })),
    kept: () => activeOf(fixture.ledger, blobs).tables.space.get({})?.keptKib,
    locked: () => activeOf(fixture.ledger, revisionModuleOf(1)).tables.depositors.get({ account: idOf("alice") })?.amount ?? 0n,
  };
}

t.test("DA12: the deposit rises with the bytes that are kept, and blobs from before the raise do not count", async (t) => {
  for (const implementation of [state, model]) {
    const { fixture, edits, raise, kept, locked } = openFixture(implementation);
    fixture.must(["alice", announcement(BLOB_BYTES_MAX)]);
    t.equal(kept(), undefined);
    raise();
    fixture.must(["alice", announcement(1), announcement(BLOB_BYTES_MAX)]);
    t.same([kept(), locked()], [64 + 1_024, 4n]);
    fixture.run([], 1_000);
    t.same([kept(), locked()], [0, 0n]);
    edits.push(({ space }) => space.put({}, { keptKib: KEPT_KIB_MAX / 2 - 1, firstBlob: 2 }));
    fixture.run();
    fixture.must(["alice", announcement(1), announcement(1)]);
    t.equal(locked(), 2n + 4n);
  }
});

t.test("DA12: an upgrade from version 1 moves the kept size to its own table, from which its blobs are then subtracted", async (t) => {
  for (const implementation of [state, model]) {
    const { fixture, raise, kept } = openFixture(implementation, 1);
    const counter = () => activeOf(fixture.ledger, blobs).tables.counters.get({ id: 1 });
    raise();
    fixture.must(["alice", announcement(1)]);
    t.same(counter(), { announced: 64, certified: 1 });
    fixture.upgrade(plannedModuleOf(atVersion(blobs, 2), PARAMETERS));
    t.same([kept(), counter()], [64, undefined]);
    fixture.run([], 1_000);
    t.equal(kept(), 0);
  }
});

t.test("DA13: deleting stops at the hooks' work, and goes on in the next block", async (t) => {
  const { fixture, raise, kept } = openFixture(state);
  raise();
  fixture.must(["alice", ...new Array(400).fill(announcement(1))]);
  fixture.run([], 1_000);
  t.ok(kept() > 0 && kept() < 200 * 64, `${kept()} KiB are left`);
  t.ok(fixture.ledger.query("work").hooks.blobs < blobs.costs.hookWork + 64);
  fixture.run();
  t.equal(kept(), 0);
});

t.test("DA10: requests without a body take no place, and a lapsed blob is refused before its body", async (t) => {
  const blobOf = (number) => ({ number, root: ZERO, size: 1, pieces: 2_048, epoch: 0, isCertified: false, certifyByMs: number });
  const service = { untilAnnounced: async () => {}, chain: { blobOf, announced: () => 9, timeMs: () => 1 } };
  const app = new Hono();
  mountRoutes(app, blobRoutes({ service, core: {} }));
  const options = { method: putRoute.method, headers: { "content-type": "application/octet-stream" }, duplex: "half" };
  const put = async (number, body) => (await app.request(`${putRoute.path}?number=${number}`, { ...options, body })).text();
  const controllers = [];
  const idle = () => new ReadableStream({ start: (controller) => void controllers.push(controller) });
  const waiting = Array.from({ length: 2 * REQUESTS_MAX }, () => put(2, idle()));
  await nextTurn();
  t.match(await put(3, new Uint8Array(2_048 * 64)), /wrongPieces/);
  t.match(await put(3, new Uint8Array(2_048 * 64 + 1)), /tooLarge/);
  t.match(await put(1, idle()), /tooLate/);
  for (const controller of controllers) controller.error(new Error("reset"));
  for (const text of await Promise.all(waiting)) t.match(text, /the connection ended/);
});
