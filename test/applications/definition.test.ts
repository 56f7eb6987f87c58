/** `defineApplication`: the mistakes that it names, and what its handlers can do on the real ledger. */

import tap from "tap";
import { createTestChain, defineApplication, sha256, t } from "../../scripts/entries/engine.ts";
import { declarationFromJson, declarationToJson } from "../../types/modules/declaration_json.ts";

const ok = () => "ok" as const;
const COUNTER = {
  name: "counter",
  tables: { total: { key: {}, value: { count: t.u8 } }, seen: { key: { height: t.u32 }, value: {} } },
  operations: { add: { by: t.u8, deposit: t.u128 } },
  events: { added: { by: t.u8 } },
  errors: { unlucky: "Add another number." },
  execute: {
    add({ by, deposit }, { tables: { total }, bank, emit }) {
      bank.take({ amount: deposit });
      emit.added({ by });
      total.put({}, { count: (total.get({})?.count ?? 0) + by });
      return by === 13 ? "unlucky" : by === 14 ? "undeclared" : "ok";
    },
  },
};
const counter = defineApplication(COUNTER);

tap.test("MK60: an application may declare a level, which is served with it and is no part of its hash", async (test) => {
  const beta = defineApplication({ ...COUNTER, maturity: "beta" });
  test.same(beta.bytes, counter.bytes);
  const read = (json) => declarationFromJson(json).api.maturity;
  test.strictSame([beta, counter].map(declarationToJson).map(read), ["beta", undefined]);
  test.equal(read({ ...declarationToJson(beta), maturity: "retired" }), undefined, "a later release's level");
  test.throws(() => defineApplication({ ...COUNTER, maturity: "alpha" }), /maturity: expected one of stable, beta, experimental/);
});

tap.test("defineApplication: a mistake in the handlers is named with its place and a remedy", async (test) => {
  const cases: readonly (readonly [object, RegExp])[] = [
    [{ execute: {} }, /execute\.add: is missing; add add\(input, context\)/],
    [{ execute: undefined }, /execute: expected an object with a function for each of the operations/],
    [{ execute: { ad: ok } }, /2 mistakes.*execute\.ad: is not declared in operations \(did you mean "add"\?\)/s],
    [{ execute: { add: ok, other: ok } }, /execute\.other: is not declared in operations; declare it there or remove it/],
    [{ execute: { add: "ok" } }, /execute\.add: expected a function/],
    [{ execute: { add: async () => "ok" } }, /execute\.add: is async or a generator/],
    [{ endBlock: async () => undefined }, /endBlock: is async/],
    [{ queries: { top: { input: {}, output: {} } } }, /respond\.top: is missing/],
    [{ excute: {} }, /excute: unknown key \(did you mean "execute"\?\)/],
    [{ needs: [] }, /needs: unknown key; the keys are id, name/],
    [{ tables: { total: 3 } }, /tables\.total: expected \{ key/],
    [{ previous: {} }, /previous: expected what defineApplication returned/],
    [{ previous: counter }, /version: must be 2/],
    [{ previous: counter, version: 2, name: "other" }, /previous: is "counter" with id 255/],
  ];
  for (const [change, expected] of cases) test.throws(() => defineApplication({ ...COUNTER, ...change }), expected, String(expected));
  test.throws(() => defineApplication(undefined), /expected an object/);
  test.match([counter.id, counter.version, counter.tables.total.ordered], [255, 1, true], "the defaults");
});

tap.test("an error or a throw takes back the entries, the money and the events of its operation", async (test) => {
  const chain = await createTestChain(counter);
  const { add } = chain.as("ada");
  test.equal(add({ by: 200, deposit: 5n }), "ok");
  test.same(chain.events, [{ name: "added", fields: { by: 200 } }]);
  test.equal(add({ by: 13, deposit: 5n }), "unlucky");
  test.same(chain.events, []);
  test.throws(
    () => add({ by: 100, deposit: 5n }),
    /counter\.add failed and was rolled back: .*count: expected a whole number from 0 to 255/,
  );
  test.throws(() => add({ by: 14, deposit: 5n }), /must return "ok" or the name of a declared error, and returned "undeclared"/);
  test.throws(() => add({ by: 256, deposit: 5n }), /^counter\.add: by: expected a whole number/);
  test.same([chain.tables.total.get({}), chain.balanceOf("ada"), chain.height], [{ count: 200 }, 999_995n, 4]);
});

tap.test("hooks run around every block, and see its height and time", async (test) => {
  const calls: string[] = [];
  const note = (hook: string) => (context) => void calls.push(`${hook} ${context.height} ${context.timeMs % 1_000_000}`);
  const chain = await createTestChain(
    defineApplication({ ...COUNTER, activate: note("activate"), beginBlock: note("begin"), endBlock: note("end") }),
  );
  chain.advance(500);
  test.same(calls, ["activate 0 0", "begin 1 500", "end 1 500"]);
  test.throws(() => chain.advance(-1), /advance takes a whole number/);
});

tap.test("an upgrade keeps unchanged tables, and activate migrates the others", async (test) => {
  const next = (activate) =>
    defineApplication({
      name: "counter",
      version: 2,
      previous: first,
      replaces: { total: "migrated" },
      tables: { total: { key: {}, value: { count: t.u32 } }, seen: COUNTER.tables.seen },
      operations: COUNTER.operations,
      events: COUNTER.events,
      errors: COUNTER.errors,
      execute: COUNTER.execute,
      activate,
    });
  const first = defineApplication({ ...COUNTER, activate: ({ tables }) => tables.seen.put({ height: 7 }, {}) });
  const before = await createTestChain(first);
  before.as("ada").add({ by: 200, deposit: 0n });
  test.throws(() => before.upgrade(first), /previous is version 1 of "counter"/);
  test.throws(
    () => before.upgrade(next(({ tables }) => tables.total.put({}, { count: -1 }))),
    /counter\.activate failed and was rolled back/,
  );
  test.same(before.tables.total.get({}), { count: 200 }, "a failed migration leaves the chain as it was");
  const chain = await createTestChain(first);
  chain.as("ada").add({ by: 200, deposit: 0n });
  const after = chain.upgrade(next(({ tables, previous }) => tables.total.put({}, previous.total.get({}))));
  test.equal(after.as("ada").add({ by: 100, deposit: 0n }), "ok");
  test.same([after.tables.total.get({}), after.tables.seen.has({ height: 7 })], [{ count: 300 }, true]);
});

tap.test("sha256: text is hashed as UTF-8", async (test) => {
  test.equal(sha256("abc"), "ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad");
  test.equal(sha256("é"), sha256(Uint8Array.of(0xc3, 0xa9)));
});
