/** Declarations: their layouts and numbers, their JSON form, and the mistakes that they can have. */

import tap from "tap";
import { fromHex, toHex } from "../../../types/bytes.ts";
import { DeclarationError, defineModule } from "../../../types/modules/declaration.ts";
import { declarationFromJson, declarationToJson } from "../../../types/modules/declaration_json.ts";
import { createLayout } from "../../../types/modules/layout.ts";
import { t } from "../../../types/schema/index.ts";
import { fc } from "../../support/seeded.ts";

const oracles = defineModule({ id: 6, name: "oracles", version: 2 });
const LENDING = {
  id: 7,
  name: "lending",
  version: 1,
  needs: [oracles],
  parameters: { loanToValuePpm: t.u32 },
  tables: { loans: { key: { owner: t.account, asset: t.u32 }, value: { debt: t.u128 }, depth: 20, ordered: true } },
  operations: { borrow: { asset: t.u32, amount: t.u128.describe("In the smallest unit.") }, repay: { how: t.enum("all", "half") } },
  events: { borrowed: { owner: t.indexed(t.account), amount: t.u128 } },
  errors: { undercollateralized: "Add collateral or borrow less.", noLoan: "Borrow first." },
  queries: {
    health: { path: "/v1/lending/:owner", input: { owner: t.account }, output: { ppm: t.u32, assets: t.optional(t.list(t.u32, 4)) } },
  },
};
const lending = defineModule(LENDING);

function mistakesOf(change: object): readonly string[] {
  try {
    defineModule({ ...LENDING, ...change });
    return [];
  } catch (error) {
    if (error instanceof DeclarationError) return error.mistakes;
    throw error;
  }
}

const many = (count: number, value: unknown) => Object.fromEntries(Array.from({ length: count }, (_, index) => [`n${index}`, value]));

tap.test("defineModule: numbers follow the order of declaration, and error codes start at 128", async (test) => {
  test.same([lending.operations.borrow.number, lending.operations.repay.number, lending.tables.loans.number], [0, 1, 0]);
  test.same([lending.errors.undercollateralized.code, lending.errors.noLoan.code], [128, 129]);
  test.equal(lending.operations["constructor"], undefined);
});

tap.test("Layout: wide fields start on word boundaries, and each value has one encoding", async (test) => {
  const layout = createLayout("mixed", 0, { flag: t.bool, small: t.u16, count: t.u32, name: t.text(4), wide: t.u64, last: t.u8 });
  test.same([layout.offsets, layout.bytes, layout.words], [{ flag: 0, small: 1, count: 4, name: 8, wide: 16, last: 24 }, 25, 7]);
  const value = { flag: true, small: 0x0201, count: 5, name: "é", wide: 2 ** 32, last: 9 };
  const target = new Uint8Array(27).fill(0xff);
  layout.encode(value, target, 1);
  test.equal(toHex(target), "ff010102000500000002c3a90000000000000000000100000009ff");
  test.same(layout.decode(target, 1), value);
  test.equal(layout.decode(target.subarray(0, 25), 1), undefined, "too short");
  test.match(layout.check({ ...value, name: "toolong" }), /^name: expected well-formed text of at most 4 bytes/);
  test.match(layout.check(undefined), /^expected an object \{ flag, small/);
  await fc.assert(
    fc.property(fc.nat(24), fc.nat(255), (index, byte) => {
      const changed = target.slice(1, 26);
      changed[index] = byte;
      const decoded = layout.decode(changed, 0);
      if (decoded === undefined) return true;
      const again = new Uint8Array(25);
      layout.encode(decoded, again, 0);
      return toHex(again) === toHex(changed);
    }),
    { numRuns: 1_000 },
  );
  test.equal(layout.decode(fromHex("010102010500000002c3a90000000000000000000100000009"), 0), undefined, "padding that is not zero");
});

tap.test("defineModule: the bytes for the hash hold what validators must agree on, and nothing else", async (test) => {
  const textOf = (change: object): string => new TextDecoder().decode(defineModule({ ...LENDING, ...change }).bytes);
  test.equal(
    textOf({}),
    '["sealstone/declaration/1",7,"lending",1,[6],[["loanToValuePpm","u32",0,false]],' +
      '[["loans",[["owner","account",0,false],["asset","u32",0,false]],[["debt","u128",0,false]],20,true]],' +
      '[["borrow",[["asset","u32",0,false],["amount","u128",0,false]]],["repay",[["how","enum",["all","half"],false]]]],' +
      '[["borrowed",[["owner","account",0,true],["amount","u128",0,false]]]],["undercollateralized","noLoan"]]',
  );
  test.equal(textOf({ queries: {}, errors: { undercollateralized: "Other words.", noLoan: "Other words." } }), textOf({}));
  test.not(textOf({ parameters: { a: t.text(4) } }), textOf({ parameters: { a: t.text(5) } }));
});

tap.test("defineModule: each mistake is named with its place and a remedy", async (test) => {
  const cases: readonly (readonly [object, RegExp])[] = [
    [{ tabels: {} }, /^tabels: unknown key \(did you mean "tables"\?\)$/],
    [{ id: 0 }, /^id: expected a whole number from 1 to 255$/],
    [{ version: 1.5 }, /^version: expected a whole number/],
    [{ name: "My App" }, /^name: write a name in camelCase/],
    [{ name: "use" }, /^name: the client already uses "use"/],
    [{ needs: ["oracles"] }, /^needs\.0: expected what defineModule returns$/],
    [{ id: 6 }, /^needs\.0: "oracles" has the id 6 too/],
    [{ operations: { a: { b: "text" } } }, /^operations\.a\.b: is not a field; use t\.bool/],
    [{ operations: { a: { b: t.text } } }, /^operations\.a\.b: is a function, not a field; call it/],
    [{ operations: { a: { b: t.list(t.u8, 2) } } }, /^operations\.a\.b: this type exists only in JSON/],
    [{ operations: { a: t.u32 } }, /^operations\.a: expected an object whose keys are names/],
    [{ operations: { a: { b: t.bytes(60_000) } } }, /^operations\.a: takes 60002 bytes, and at most \d+ are allowed/],
    [{ operations: { loans: {} } }, /^operations\.loans: has the same name as tables\.loans/],
    [{ operations: { events: {} } }, /^operations\.events: the client already uses "events"/],
    [{ operations: { toJSON: {} } }, /^operations\.toJSON: JavaScript gives "toJSON" a meaning/],
    [{ tables: { a: { key: { b: t.text(200) }, value: {} } } }, /^tables\.a\.key: takes 201 bytes, and at most \d+ are allowed/],
    [{ tables: { a: { key: {} } } }, /^tables\.a\.value: expected an object/],
    [{ tables: { a: { key: {}, value: {}, orderd: true } } }, /^tables\.a\.orderd: unknown key \(did you mean "ordered"\?\)$/],
    [{ tables: { a: { key: {}, value: {}, depth: 64 } } }, /^tables\.a\.depth: expected a whole number/],
    [{ tables: { a: { key: { b: t.u8 }, value: { b: t.u8 } } } }, /^tables\.a\.value\.b: has the same name as tables\.a\.key\.b/],
    [{ tables: many(30, { key: {}, value: {} }) }, /^tables: has 30 entries, and at most 29 are allowed/],
    [{ tables: { ...many(14, { key: {}, value: {} }), last: { key: {}, value: {}, depth: 25 } } }, /^tables\.last\.depth: .* to 24$/],
    [{ errors: many(129, "Advice.") }, /^errors: has 129 entries, and at most 128 are allowed/],
    [{ errors: { ok: "Advice." } }, /^errors\.ok: .* choose another name$/],
    [{ errors: { a: 3 } }, /^errors\.a: expected a text/],
    [{ queries: { a: { input: {}, output: { b: 1 } } } }, /^queries\.a\.output\.b: is not a field/],
    [{ queries: { a: { path: "/health", input: {}, output: {} } } }, /^queries\.a\.path: expected a path such as/],
    [{ queries: { a: { path: "/v1/a/:ownr", input: { owner: t.account }, output: {} } } }, /":ownr" is not a field .*"owner"/],
  ];
  for (const [change, expected] of cases) {
    const mistakes = mistakesOf(change);
    test.equal(mistakes.length, 1, `${expected}: ${mistakes}`);
    test.match(mistakes[0], expected);
  }
  test.same(mistakesOf({ tables: many(29, { key: {}, value: {} }), errors: many(128, "Advice.") }), [], "at the limits");
  test.throws(() => defineModule({ ...LENDING, id: 0, version: 0 }), /of "lending" has 2 mistakes:\n {2}- id: .*\n {2}- version: /);
  test.throws(() => defineModule(undefined), /expected an object/);
});

tap.test("declarationFromJson: restores an equal declaration from its JSON text", async (test) => {
  const json = JSON.parse(JSON.stringify(declarationToJson(lending)));
  const { api } = declarationFromJson(json);
  test.same(api.bytes, lending.bytes);
  test.same(declarationToJson(api), json);
  test.same(api.operations.borrow.schema.read({ asset: 1, amount: "7" }), { asset: 1, amount: 7n });
});

tap.test("declarationFromJson: says what is wrong with other JSON, and never throws", async (test) => {
  const json = declarationToJson(lending);
  const errorOf = (change: object): string => declarationFromJson({ ...json, ...change }).error;
  test.match(errorOf({ tables: 3 }), /^tables: expected a list/);
  test.match(errorOf({ parameters: [{ name: "a", kind: { type: "float" } }] }), /parameters\.a: is not a field/);
  test.match(errorOf({ parameters: [{ name: "__proto__", kind: { type: "u8" } }] }), /parameters\.__proto__: write a name/);
  test.match(errorOf({ operations: [json.operations[0], json.operations[0]] }), /"borrow" appears twice/);
  await fc.assert(
    fc.property(fc.constantFrom(...Object.keys(json)), fc.jsonValue(), (key, value) => {
      const result = declarationFromJson({ ...json, [key]: value });
      return "api" in result || typeof result.error === "string";
    }),
  );
});
