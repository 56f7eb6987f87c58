/** UP18: no upgrade deletes rows or changes numbers unless its author has named that. MK11: the options of a table's `list`. */

import tap from "tap";
import { plannedModuleOf } from "../../crypto/table_proof.ts";
import { applicationState, versionsOf } from "../../ledger/modules/application.ts";
import { withAllVersions } from "../../ledger/upgrades/known_modules.ts";
import { MODULES } from "../../modules/index.ts";
import { createTestChain, defineApplication, rowsOf, t } from "../../scripts/entries/engine.ts";
import { findReplacementError } from "../../types/modules/replacement.ts";
import { revisionModuleOf } from "../../types/modules/revision.ts";
import { REVISIONS } from "../../types/revisions.ts";
import { genesisPlanOf, ModuleFixture } from "../ledger/modules/module_fixture.ts";

const ok = () => "ok";
const ROLES = { key: { id: t.u8 }, value: { role: t.enum("admin", "clerk"), note: t.text(8) } };
const FIRST = {
  name: "permits",
  tables: { roles: ROLES },
  operations: { grant: {}, revoke: {} },
  events: { granted: {}, revoked: {} },
  errors: { known: "Choose another id.", unknown: "Grant it first." },
  execute: { grant: ok, revoke: ok },
};
const previous = defineApplication({
  ...FIRST,
  activate({ tables }) {
    for (const id of [1, 2, 3]) tables.roles.put({ id }, { role: "clerk", note: "" });
  },
});
const next = (change) => defineApplication({ ...FIRST, version: 2, previous, ...change });
const withValue = (fields) => ({ tables: { roles: { ...ROLES, value: { ...ROLES.value, ...fields } } } });
const LONGER = withValue({ note: t.text(9) });
const statesOf = (application) => versionsOf(application).map((version) => applicationState(version, version.handlers));

function openAt(revision, application) {
  const plan = genesisPlanOf(plannedModuleOf(versionsOf(application)[0]));
  return new ModuleFixture({ revision, states: statesOf(application), genesis: { plan } });
}
const activeOf = ({ ledger }) => ledger.modules.active.find(({ api }) => api.id === previous.id);

tap.test("UP18: an upgrade that would lose rows or numbers unnamed is dropped, and the rows stay", async (test) => {
  const cases = [
    [withValue({ visits: t.u32 }), /changes the table roles/],
    [LONGER, /changes the table roles/],
    [withValue({ role: t.enum("admin", "clerk", "auditor") }), /changes the table roles/],
    [{ tables: { roles: { ...ROLES, depth: 20 } } }, /changes the table roles/],
    [{ tables: { holders: ROLES } }, /lacks the table roles/],
    [{ operations: { revoke: {}, grant: {} } }, /moves operations\.grant/],
    [{ operations: { grant: {} }, execute: { grant: ok } }, /lacks operations\.revoke/],
    [{ events: { opened: {}, ...FIRST.events } }, /moves events\.granted/],
    [{ errors: { known: "Choose another id.", missing: "Grant it first." } }, /lacks errors\.unknown/],
    [{ operations: { grant: { id: t.u8 }, revoke: {} } }, /changes the fields of operations\.grant/],
    [{ events: { granted: {}, revoked: { id: t.u8 } } }, /changes the fields of events\.revoked/],
  ];
  const chain = await createTestChain(previous);
  for (const [change, reason] of cases) {
    const fresh = await createTestChain(previous);
    test.throws(() => fresh.upgrade(next(change)), reason);
    test.equal(fresh.tables.roles.count, 3);
  }
  const appended = { tables: { other: ROLES, roles: ROLES }, events: { ...FIRST.events, opened: {} } };
  test.equal(chain.upgrade(next(appended)).tables.roles.count, 3, "a new table and a last event need no word");
});

tap.test("UP18: a discarded table starts empty, and a migrated one must be read whole", async (test) => {
  const upgraded = async (change) => (await createTestChain(previous)).upgrade(next({ ...LONGER, ...change }));
  const copying = (limit) => ({
    replaces: { roles: "migrated" },
    activate({ tables, previous }) {
      for (const { key, value } of previous.roles.list({ limit }).entries) tables.roles.put(key, value);
    },
  });
  test.equal((await upgraded({ replaces: { roles: "discarded" } })).tables.roles.count, 0);
  test.equal(rowsOf((await upgraded(copying(3))).tables.roles).length, 3);
  await test.rejects(upgraded(copying(2)), /has read 2 of the 3 rows of previous\.roles/);
});

tap.test("UP18: a row that is read twice counts once", async (test) => {
  const upgraded = async (activate) =>
    (await createTestChain(previous)).upgrade(next({ ...LONGER, replaces: { roles: "migrated" }, activate }));
  const readers = [
    (roles) => roles.list({ limit: 2 }),
    (roles) => roles.get({ id: 1, role: "clerk" }),
    (roles) => [roles.has({ id: 2 }), roles.has({ id: 4 })],
  ];
  const afterTwo = (read) => upgraded(({ previous: { roles } }) => void [roles.list({ limit: 2 }), read(roles)]);
  for (const read of readers) await test.rejects(afterTwo(read), /has read 2 of the 3 rows/);
  await test.rejects(
    afterTwo((roles) => roles.get({ id: 3 })),
    /has kept 0 of the 3 rows/,
    "all were read",
  );
});

tap.test("UP18: a migration that reads every row and writes fewer is dropped, unless the table is rewritten", async (test) => {
  const upgraded = async (fate, put, { tables = { ...LONGER.tables, index: ROLES }, limit = 3 } = {}) => {
    function activate({ tables, previous }) {
      for (const { key, value } of previous.roles.list({ limit }).entries) put(tables, key, value);
    }
    return (await createTestChain(previous)).upgrade(next({ tables, replaces: { roles: fate }, activate }));
  };
  const merge = ({ roles }, { id }, value) => roles.put({ id: id % 2 }, value);
  const move = ({ index }, key, value) => index.put(key, value);
  await test.rejects(upgraded("migrated", move), /has kept 0 of the 3 rows of roles/, "the rows of another table do not count");
  await test.rejects(upgraded("migrated", merge), /has kept 2 of the 3/);
  test.equal((await upgraded("rewritten", merge)).tables.roles.count, 2);
  await test.rejects(upgraded("rewritten", merge, { limit: 2 }), /has read 2 of the 3/);
  const renamed = { tables: { index: ROLES } };
  await test.rejects(upgraded("migrated", move, renamed), /has no such table; write "rewritten"/);
  test.equal((await upgraded("rewritten", move, renamed)).tables.index.count, 3);
});

tap.test("UP18: an operation keeps its fields, and only trailing bytes may grow", async (test) => {
  const withFields = (grant, more = {}) => defineApplication({ ...FIRST, operations: { grant, revoke: {} }, ...more });
  const cases = [
    [{ price: t.u32, size: t.u32 }, { size: t.u32, price: t.u32 }, false],
    [{ price: t.u32 }, { price: t.u64 }, false],
    [{ data: t.bytes(8) }, { data: t.bytes(9) }, false],
    [{ data: t.trailingBytes(9) }, { data: t.trailingBytes(8) }, false],
    [{ data: t.trailingBytes(8) }, { data: t.trailingBytes(9) }, true],
  ];
  for (const [before, after, isKept] of cases)
    test.equal(findReplacementError({ previous: withFields(before), next: withFields(after, { version: 2 }) }) === undefined, isKept);
});

tap.test("UP19: a plan that repeats the active version does not run activate again", async (test) => {
  const once = defineApplication({
    ...FIRST,
    activate: ({ tables: { roles } }) => roles.put({ id: roles.count }, { role: "admin", note: "" }),
  });
  for (const revision of REVISIONS) {
    const fixture = openAt(revision, once);
    const outcome = [fixture.upgrade(plannedModuleOf(once)), activeOf(fixture).tables.roles.count];
    test.strictSame(outcome, [true, revision < 5 ? 2 : 1], `revision ${revision}`);
  }
});

const MIGRATED = { ...LONGER, replaces: { roles: "migrated" } };
const copyAll = ({ tables, previous }) => {
  for (const { id, ...value } of rowsOf(previous.roles)) tables.roles.put({ id }, value);
};

tap.test("UP19: a dropped version stays, and the chain replays after the correction", async (test) => {
  const forgetful = next({ ...MIGRATED, activate: ({ previous }) => void previous.roles.list({ limit: 1 }) });
  const corrected = { ...MIGRATED, activate: copyAll };
  for (const dropped of [forgetful, next(LONGER), next({ operations: { revoke: {}, grant: {} } })]) {
    const chain = await createTestChain(previous);
    test.throws(() => chain.upgrade(dropped));
    test.throws(() => chain.upgrade(next(corrected)), /has dropped version 2 of permits/);
    const third = next({ ...corrected, version: 3, dropped });
    test.equal(chain.upgrade(third).tables.roles.count, 3);

    const [live, replaying] = [openAt(5, third), openAt(5, third)];
    const early = openAt(5, dropped);
    test.strictSame([early.upgrade(plannedModuleOf(dropped)), replaying.upgrade(plannedModuleOf(dropped))], [false, false]);
    test.equal(replaying.execute().stateRoot, early.execute().stateRoot, "the corrected file drops the plan too");
    test.strictSame([live.upgrade(plannedModuleOf(third)), activeOf(live).api.version], [true, 3]);
  }
});

tap.test("UP19: a dropped version that was corrected in place changes the root at once, and no later plan hides that", async (test) => {
  const [dropped, corrected] = [next(LONGER), next({ ...MIGRATED, activate: copyAll })];
  const [chain, replaying] = [openAt(5, dropped), openAt(5, corrected)];
  const isAgreed = () => chain.ledger.root === replaying.ledger.root;
  test.ok(isAgreed());
  test.strictSame([chain.upgrade(plannedModuleOf(dropped)), replaying.upgrade(plannedModuleOf(dropped))], [false, true]);
  test.notOk(isAgreed());
  for (const each of [chain, replaying]) each.upgrade(plannedModuleOf(dropped));
  test.notOk(isAgreed());
});

tap.test("UP19: a version replaces only its previous", async (test) => {
  const second = next({});
  const [skipping, following] = [next({ version: 3, dropped: second }), next({ version: 3, previous: second })];
  test.equal(openAt(5, following).upgrade(plannedModuleOf(following)), false);
  const fixture = openAt(5, skipping);
  test.strictSame([fixture.upgrade(plannedModuleOf(second)), fixture.upgrade(plannedModuleOf(skipping))], [true, false]);
  const earlier = openAt(4, skipping);
  test.equal(earlier.ledger.modules.checkPlan(earlier.sign(earlier.plan([plannedModuleOf(skipping)]))), "planVersion");
  test.throws(() => next({ dropped: second }), /version: must be 3, one more than that of dropped/);
  test.throws(() => next({ version: 3, previous: second, dropped: second }), /previous: must be the same as that of dropped/);
});

tap.test("UP18: a replaces that is untrue is a mistake of the declaration, and a true one keeps the hash", async (test) => {
  const cases = [
    [{ replaces: { roles: "discarded" } }, /replaces\.roles: is no table of previous that this version changes/],
    [{ ...LONGER, replaces: { role: "discarded" } }, /replaces\.role: .*"roles"/],
    [{ ...LONGER, replaces: { roles: "migrated" } }, /add an activate/],
    [{ ...LONGER, replaces: ["roles"] }, /replaces: expected an object/],
  ];
  for (const [change, mistake] of cases) test.throws(() => next(change), mistake);
  test.same(next({ ...LONGER, replaces: { roles: "discarded" } }).bytes, next(LONGER).bytes);
});

tap.test("UP18: before revision 5 a chain takes such an upgrade as it did, unless the same plan raises the revision", async (test) => {
  const unnamed = next({ ...LONGER, operations: { revoke: {}, grant: {} } });
  for (const revision of REVISIONS) {
    const fixture = openAt(revision, unnamed);
    const outcome = [fixture.upgrade(plannedModuleOf(unnamed)), activeOf(fixture).tables.roles.count];
    test.strictSame(outcome, revision < 5 ? [true, 0] : [false, 3], `revision ${revision}`);
  }
  const raise = plannedModuleOf(revisionModuleOf(5), { recordDeposit: 0n, recordsMax: 0 });
  test.strictSame([openAt(4, unnamed).upgrade(raise), openAt(4, unnamed).upgrade(raise, plannedModuleOf(unnamed))], [true, false]);
});

tap.test("UP18: every version of a built-in module may replace the one before", async (test) => {
  const apis = withAllVersions(MODULES).map(({ api }) => api);
  const errors = apis.flatMap((api) => {
    const before = apis.find(({ id, version }) => id === api.id && version === api.version - 1);
    return (before && findReplacementError({ previous: before, next: api })) ?? [];
  });
  test.strictSame(errors, []);
});

const KEYS = [
  ["a", 1],
  ["a", 300],
  ["ab", 0],
  ["b", 2],
];
const shelves = (inHandler = () => undefined) =>
  defineApplication({
    name: "shelves",
    tables: { items: { key: { owner: t.text(4), id: t.u16 }, value: {} }, bag: { key: { id: t.u8 }, value: {}, ordered: false } },
    operations: {},
    execute: {},
    activate({ tables }) {
      for (const [owner, id] of KEYS) tables.items.put({ owner, id }, {});
      inHandler(tables);
    },
  });
const keysOf = ({ entries }) => entries.map(({ key }) => `${key.owner}${key.id}`).join(" ");

tap.test("MK11: list with a prefix gives the entries that have it, page by page", async (test) => {
  const { items, bag } = (await createTestChain(shelves())).tables;
  const rows = [
    [{ prefix: { owner: "a" } }, "a1 a300"],
    [{ prefix: { owner: "ab" } }, "ab0"],
    [{ prefix: { owner: "aa" } }, ""],
    [{ prefix: { id: 300, owner: "a" } }, "a300"],
    [{ prefix: { owner: "a" }, from: { owner: "a", id: 2 } }, "a300"],
    [{ prefix: {} }, "a1 a300 ab0 b2"],
  ];
  for (const [request, keys] of rows) {
    const page = items.list({ limit: 9, ...request });
    test.strictSame([keysOf(page), page.cursor], [keys, undefined]);
  }
  const { cursor } = items.list({ limit: 1, prefix: { owner: "a" } });
  test.strictSame(items.list({ limit: 1, prefix: { owner: "a" }, cursor }), {
    entries: [{ key: { owner: "a", id: 300 }, value: {} }],
    cursor: undefined,
  });
  const refused = [
    [{ where: { owner: "a" } }, /no option "where"/],
    [{ prefix: { id: 1 } }, /the first fields of the key/],
    [{ prefix: { owner: undefined } }, /prefix: owner/],
    [{ prefix: { owner: "b" }, cursor }, /has the prefix/],
    [{ prefix: { owner: "b" }, from: { owner: "a", id: 0 } }, /has the prefix/],
  ];
  for (const [request, message] of refused) test.throws(() => items.list({ limit: 9, ...request }), message);
  test.throws(() => bag.list({ limit: 9, prefix: { id: 1 } }), /not ordered/);
});

tap.test("MK11: before revision 5 a handler's list ignores a prefix and unknown options, so its blocks replay", async (test) => {
  for (const revision of REVISIONS) {
    const seen = [];
    function listAll({ items }) {
      for (const request of [{ prefix: { owner: "b" } }, { where: { owner: "b" } }]) {
        try {
          seen.push(keysOf(items.list({ limit: 9, ...request })));
        } catch (error) {
          seen.push(error.name);
        }
      }
    }
    openAt(revision, shelves(listAll));
    test.strictSame(seen, revision < 5 ? ["a1 a300 ab0 b2", "a1 a300 ab0 b2"] : ["b2", "TypeError"], `revision ${revision}`);
  }
});
