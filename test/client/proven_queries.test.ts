/** Proven queries of a database, against a real validator. A lying node is that one behind a `fetch` that changes its responses. */

import { join } from "node:path";
import t from "tap";
import { createClient, createGateway } from "../../client/index.ts";
import { createClientWith } from "../../client/modules/client.ts";
import { PROJECT_ROOT } from "../../command/paths.ts";
import { pageInRecords } from "../../crypto/page_proof.ts";
import { withRevision } from "../../crypto/planned_revision.ts";
import { plannedModuleOf } from "../../crypto/table_proof.ts";
import { PAGES_TABLE } from "../../types/modules/database.ts";
import { declarationFromJson, declarationToJson } from "../../types/modules/declaration_json.ts";
import { LATEST_REVISION } from "../../types/revisions.ts";
import { pageProof } from "../../types/rpc/query_proof_route.ts";
import { readRows } from "../../types/sqlite_file/rows.ts";
import { application } from "../support/library_application.ts";
import { jsonOf } from "../support/local_nodes.ts";
import { startShopChain } from "../support/shop_chain.ts";

t.setTimeout(240_000);

const first = { name: "genesis", sequence: 0, height: 0, modules: [plannedModuleOf(application)] };
const file = join(PROJECT_ROOT, "test", "support", "library_application.ts");
const { chainId, accounts, node } = await startShopChain(t, withRevision({ plan: first }, LATEST_REVISION), file);
const connect = (more = {}, api = application) =>
  createClient({ chainId, url: node.rpcUrl, deadlineMs: 60_000, requestDeadlineMs: 30_000, ...more }).use(api).library;
const library = connect({ account: accounts[0] });
const [OPEN, PROVE] = [{ sealed: false }, { prove: true }];

/** The node behind `/liar` changes its proofs. */
function lying(change, more = {}) {
  async function through(url, init) {
    const response = await fetch(url.replace("/liar", ""), init);
    return /\/liar.*\/queries\/.*\/proof/.test(url) && response.ok ? Response.json(change(await response.json())) : response;
  }
  return connect({ url: `${node.rpcUrl}/liar`, fetch: through, ...more });
}

t.test("PQ1: a proven query gives the node's output, for joins, absence and counts", async (t) => {
  for (let round = 0; round < 3; round++) t.ok((await library.stock({ count: 1_000, bytes: 100 }, OPEN)).ok);
  await Promise.all([7, 8, 2_999].map((book) => library.lend({ reader: "ada", book }, OPEN)));
  const cover = new Uint8Array(100);
  const loans = [
    { title: "book 7", cover },
    { title: "book 8", cover: null },
    { title: "book 2999", cover },
  ];
  for (const [name, input, value] of [
    ["loansOf", { reader: "ada" }, { loans }],
    ["loansOf", { reader: "bob" }, { loans: [] }],
    ["find", { title: "book 1500" }, { id: 1_500 }],
    ["find", { title: "no book" }, undefined],
    ["count", {}, { count: 3_000 }],
  ]) {
    const proven = await library[name](input, PROVE);
    t.strictSame([proven.value, (await library[name](input)).value], [value, value], name);
    t.equal(proven.height, proven.header.executedHeight);
  }
  const { value, height } = await library.clock({}, PROVE);
  const { timeMs } = await jsonOf(node, `blocks/${height}`).then((block) => block.header ?? block);
  t.strictSame(value, { height, timeMs, now: Math.floor(timeMs / 1_000) }, "height and time are those of the proven block");
  const gateway = createGateway({ nodes: [node.rpcUrl], chainId });
  const behindGateway = connect({ url: "http://gateway.test", fetch: (url, init) => gateway.fetch(new Request(url, init)) });
  t.same((await behindGateway.find({ title: "book 9" }, PROVE)).value, { id: 9 });
});

t.test("PQ4: the node proves the few pages that hold some rows of a table, and refuses a bad request", async (t) => {
  const ask = (query) => jsonOf(node, `modules/library/database/rows?${new URLSearchParams(query)}`);
  async function rowsOf({ key = [], ...rest }) {
    const { pages } = pageProof.read(await ask({ ...rest, key: JSON.stringify(key) }));
    const byNumber = new Map(pages.map((each) => [each.page, pageInRecords(application.tables[PAGES_TABLE], each)]));
    t.ok(pages.length < 10, `${pages.length} pages`);
    return readRows((page) => byNumber.get(page), { ...rest, key });
  }
  const { next } = await rowsOf({});
  t.match((await rowsOf({ after: next })).rows[0], [11, "book 11"]);
  t.same((await rowsOf({ table: "loans", key: ["ada", "2999"] })).rows, [["ada", 2_999]]);
  t.match(await rowsOf({ table: "none" }), { table: undefined, tables: ["books", "loans"] });
  for (const [query, message] of [
    [{ key: "7" }, /JSON list of strings/],
    [{ key: '["7","8"]' }, /only the columns id/],
    [{ after: "x" }, /after must be/],
  ])
    t.match(await ask(query), { error: { code: "badRequest", message } });
});

t.test("PQ3: a false, missing or misplaced page is caught, and so are a false time and false paths", async (t) => {
  const flipped = (hex, at) => `${hex.slice(0, at)}${hex[at] === "0" ? "1" : "0"}${hex.slice(at + 1)}`;
  const withLast = (change) => (json) => ({ ...json, pages: json.pages.with(-1, change(json.pages.at(-1), json.pages)) });
  // Its proof is sound, but leads to other pages.
  const other = await jsonOf(node, "modules/library/queries/find/proof?title=book%201");
  const lies = {
    "a changed page": [withLast((last) => ({ ...last, records: flipped(last.records, 1_500) })), "wrongRoot"],
    "another page's content": [withLast((last, [, second]) => ({ ...last, records: second.records })), "wrongRoot"],
    "a page twice": [
      (json) => ({ ...json, pages: [{ ...json.pages[0], records: flipped(json.pages[0].records, 900) }, ...json.pages] }),
      "wrongRoot",
    ],
    "a page left out": [(json) => ({ ...json, pages: json.pages.slice(0, -1) }), "wrongRoot"],
    "no pages": [(json) => ({ ...json, pages: [] }), "wrongRoot"],
    "the pages of another query": [() => other, "malformedProof"],
    "another time": [(json) => ({ ...json, meta: flipped(json.meta, 81) }), "wrongRoot"],
    "another plan": [(json) => ({ ...json, fromHeight: 1 }), "wrongRoot"],
    "another version": [(json) => ({ ...json, version: 2 }), "otherDeclaration"],
    "a changed path": [(json) => ({ ...json, nodes: flipped(json.nodes, 70) }), "wrongRoot"],
  };
  for (const [what, [lie, reason]] of Object.entries(lies)) {
    t.match(await lying(lie).find({ title: "book 999" }, PROVE), { ok: false, reason }, what);
    const withOthers = lying(lie, { url: [`${node.rpcUrl}/liar`, node.rpcUrl] });
    t.same((await withOthers.find({ title: "book 999" }, PROVE)).value, { id: 999 }, `${what}: the next node is asked`);
  }
  const careless = await lying(() => other).careless({ title: "book 999" }, PROVE);
  t.match(careless, { ok: false, reason: "malformedProof" }, "a handler that catches the error proves no absence");
});

t.test("PQ3: an old state is refused after an own write, a newer proof, a barrier or 30 s", async (t) => {
  const old = await jsonOf(node, "modules/library/queries/loansOf/proof?reader=cy");
  const input = { reader: "cy" };
  let isLying = true;
  const stale = (more) => lying((json) => (isLying ? old : json), { deadlineMs: 3_000, ...more });
  t.same((await stale().loansOf(input, PROVE)).value, { loans: [] }, "it is true of its own height");
  const writer = stale({ account: accounts[1] });
  const { height } = await writer.lend({ ...input, book: 1 }, OPEN);
  const reader = stale();
  isLying = false;
  t.equal((await reader.loansOf(input, { ...PROVE, minHeight: height })).value.loans.length, 1);
  isLying = true;
  const refusals = await Promise.all([
    writer.loansOf(input, PROVE),
    reader.loansOf(input, PROVE),
    stale({ account: accounts[1] }).loansOf(input, { ...PROVE, linearizable: true }),
    stale({ nowMs: () => Date.now() + 31_000 }).loansOf(input, PROVE),
  ]);
  t.same(
    refusals.map(({ reason }) => reason),
    ["behind", "behind", "behind", "stale"],
  );
});

t.test("PQ2: what cannot be proven fails with its reason, and never gives an unproven output", async (t) => {
  t.match(await library.outside({}, PROVE), { ok: false, failure: { code: "unprovable", message: /uses tables/ } });
  t.match(await library.endless({}, PROVE), { ok: false, failure: { code: "queryFailed" } });
  const bare = connect({}, declarationFromJson(declarationToJson(application)).api);
  t.match(await bare.count({}, PROVE), { ok: false, reason: "badInput", advice: /with its handlers/ });
  t.match(await library.count({}, { prove: "yes" }), { ok: false, reason: "badInput" });
  for (let round = 0; round < 3; round++) t.ok((await library.stock({ count: 40, bytes: 40_000 }, OPEN)).ok);
  t.match(await library.bytes({}, PROVE), { ok: false, failure: { code: "unprovable", message: /more than 2048 pages/ } });
});

t.test("GW12: calls with too little gas for their pages are repeated, and each runs once", async (t) => {
  const before = (await library.count({})).value.count;
  const results = await Promise.all(Array.from({ length: 20 }, (_, at) => library.cheap({ bytes: at % 2 === 0 ? 10 : 30_000 }, OPEN)));
  t.same(
    results.map(({ reply }) => reply.id - before).sort((left, right) => left - right),
    Array.from({ length: 20 }, (_, at) => at + 1),
  );
  t.ok(new Set(results.map(({ height }) => height)).size > 1);
  t.equal((await library.count({}, PROVE)).value.count, before + 20);
});

t.test("CL67: open calls on a database share large transactions, and no encrypted call is among them", async (t) => {
  const lend = (options) => (_, book) => library.lend({ reader: options === OPEN ? "open" : "sealed", book }, options);
  const [open, sealed] = await Promise.all([OPEN, {}].map((options) => Promise.all(Array.from({ length: 150 }, lend(options)))));
  const sizesOf = (results) => [...Map.groupBy(results, ({ ok, hash }) => ok && hash).values()].map(({ length }) => length);
  t.same([sizesOf(open), sizesOf(sealed)], [[120, 30], new Array(50).fill(3)]);
  t.same([...new Set(sealed.map(({ status }) => status.lane))], ["sealed"]);
});

t.test("EN7, CL76: the client of an own node waits for no proof, and sends no transaction for a linearizable query", async (t) => {
  let barriers = 0;
  const ownNode = { ask: async () => ++barriers && (await jsonOf(node, "status")).executedHeight };
  const options = { chainId, url: node.rpcUrl, account: accounts[1], deadlineMs: 60_000, requestDeadlineMs: 30_000 };
  const own = createClientWith(options, (methods) => methods, ownNode).use(application).library;
  const lend = async (book, more) => (await own.lend({ reader: "own", book }, { ...OPEN, ...more })).proven;
  t.same([await lend(1), await lend(2, PROVE)], ["none", "result"]);
  const read = async (more) => [(await own.loansOf({ reader: "own" }, { linearizable: true, ...more })).value.loans.length, barriers];
  t.same(await read(), [2, 1], "its node gives the barrier");
  t.same(await read(PROVE), [2, 1], "a proof needs a later block, which a transaction brings");
});
