/** MK15: a module with more tables than it has leaves. */

import t from "tap";
import { verifyTableProof } from "../../../crypto/table_proof.ts";
import { defineApplication } from "../../../ledger/modules/application.ts";
import { decoded, implement } from "../../../ledger/modules/interface.ts";
import { defineModule } from "../../../types/modules/declaration.ts";
import { declarationFromJson, declarationToJson } from "../../../types/modules/declaration_json.ts";
import { FIRST_TABLES_MAX, TABLES_MAX } from "../../../types/modules/limits.ts";
import { t as field } from "../../../types/schema/index.ts";
import { call, ModuleFixture } from "./module_fixture.ts";

const NAMES = Array.from({ length: TABLES_MAX }, (_, number) => `table${number}`);
const tablesOf = (names) => Object.fromEntries(names.map((name) => [name, { key: {}, value: { number: field.u8 }, ordered: true }]));
const wide = defineModule({ id: 8, name: "wide", version: 1, tables: tablesOf(NAMES), operations: { fill: { number: field.u8 } } });
const state = implement(wide, (context) => ({
  operations: {
    fill: decoded(context, "fill", ({ number }) => {
      context.tables[NAMES[number]].put({}, { number });
      return "ok";
    }),
  },
}));

t.test("MK15, MK17: each of the most tables is proven with its own row and no other's, also after a restore", async (t) => {
  const fixture = ModuleFixture.with(state);
  t.equal(fixture.resultOf(NAMES.flatMap((_, number) => call(wide, "fill", { number }))), "ok");
  const { root, modules } = fixture.twin().query("frozenState");
  t.equal(root, fixture.ledger.root);
  const verdictOf = (proven, read) =>
    verifyTableProof({ root, api: wide, table: wide.tables[read], key: {}, proof: modules.prove("wide", proven, {}).proof });
  t.same(
    NAMES.map((name) => verdictOf(name, name).value?.number),
    [...NAMES.keys()],
  );
  t.same(
    NAMES.filter((name, number) => verdictOf(name, NAMES.at(number - 1)).ok),
    [],
  );
});

t.test("MK15: further tables have a list of their own in JSON, and an application has none", async (t) => {
  const json = JSON.parse(JSON.stringify(declarationToJson(wide)));
  t.same([json.tables.length, json.furtherTables.length], [FIRST_TABLES_MAX, TABLES_MAX - FIRST_TABLES_MAX]);
  t.same(Object.keys(declarationFromJson(json).api.tables), NAMES);
  t.throws(() => defineApplication({ name: "wide", tables: tablesOf(NAMES.slice(0, 15)) }), /has 15 entries, and at most 14/);
});
