/** One declaration and one implementation for two versions, against the first version as it was written on its own. */

import t from "tap";
import { decoded, implement } from "../../../ledger/modules/interface.ts";
import { openModuleChain } from "../../../ledger/modules/test_chain.ts";
import { defineModule } from "../../../types/modules/declaration.ts";
import { encodeLongOperation } from "../../../types/modules/long_operation.ts";
import { mayLockDeposits } from "../../../types/modules/rows.ts";
import { atVersion, onlyAppends } from "../../../types/modules/versions.ts";
import { t as fields } from "../../../types/schema/index.ts";
import { FIRST, firstJars, firstState, jars, SECOND, state } from "./jars.ts";

const parameters = { levelMax: 10 };
const close = encodeLongOperation({ module: jars.id, operation: jars.operations.close.number, payload: Uint8Array.of(1, 0, 0, 0) });

t.test("MK70: the derived versions have the bytes and costs of the declarations as they were", async (t) => {
  const third = defineModule({
    ...SECOND,
    version: 3,
    needs: [defineModule({ id: 9, name: "shelves", version: 1 })],
    added: { ...SECOND.added, 3: { needs: ["shelves"] } },
  });
  for (const { version, bytes, costs } of [firstJars, jars])
    t.strictSame([atVersion(third, version).bytes, atVersion(third, version).costs], [bytes, costs]);
  t.throws(() => atVersion(jars, 3), /no version 3/);
});

t.test("MK70: `added` that does not describe an appending is refused", async (t) => {
  const cases = [
    [{ 2: { tables: ["levels"] } }, /added.2.tables: expected the names of the last/],
    [{ 2: { tables: ["lid"] } }, /added.2.tables/],
    [{ 2: { tables: "lids" } }, /added.2.tables/],
    [{ 2: { table: ["lids"] } }, /added.2.table: unknown key/],
    [{ 2: { costsBefore: { tables: {} } } }, /added.2.costsBefore.tables: unknown key/],
    [{ 2: { costsBefore: { gas: { fill: 0 } } } }, /gas.fill: expected a whole number/],
    [{ 3: {} }, /an entry for each version/],
    [{ 1: {}, 2: {} }, /an entry for each version/],
    [null, /an entry for each version/],
  ];
  for (const [added, message] of cases) t.throws(() => defineModule({ ...SECOND, added }), message);
});

t.test("MK71: on version 1, the latest handlers give the results, events and roots of the first ones", async (t) => {
  const [first, latest] = [firstState, state].map((each) => {
    const chain = openModuleChain([{ state: each, parameters, version: 1 }]);
    const results = [chain.send("a", close), ...[11, 5].map((level) => chain.as("a").fill({ jar: 1, level }))];
    return { results, events: chain.events, root: chain.ledger.root };
  });
  t.strictSame(first.results, ["unknownOperation", "tooFull", "ok"]);
  t.match(first.root, /^[0-9a-f]{64}$/);
  t.strictSame(latest, first);
});

t.test("MK71: on version 1, a write to a later table and a later error fail the handler", async (t) => {
  const run = (fill) => {
    const faulty = implement(jars, (context) => ({ operations: { fill: decoded(context, "fill", () => fill(context)) } }));
    openModuleChain([{ state: faulty, version: 1 }])
      .as("a")
      .fill({ jar: 1, level: 1 });
  };
  t.throws(() => run(({ tables }) => tables.lids.put({ jar: 1 }, { height: 1 })), /version 1 of jars has no table lids/);
  t.throws(() => run(() => "closed"), /a code that its module does not declare/);
});

t.test("UP6: the next version keeps rows and parameters, and has what was appended", async (t) => {
  const chain = openModuleChain([{ state, parameters, version: 1 }]);
  chain.as("a").fill({ jar: 1, level: 5 });
  chain.raise("jars");
  t.same(chain.tables.levels.get({ jar: 1 }), { level: 5 });
  t.equal(chain.send("a", close), "ok");
  t.strictSame(
    [
      [1, 1],
      [2, 11],
      [2, 10],
    ].map(([jar, level]) => chain.as("a").fill({ jar, level })),
    ["closed", "tooFull", "ok"],
  );
  t.strictSame(
    chain.events.map(({ name }) => name),
    ["filled", "measured"],
  );
});

t.test("MK72: a raise migrates, and applies the parameters again only if the plan changes them", async (t) => {
  const hooksOf = (changed) => {
    const calls = [];
    const watched = implement(jars, (context) => ({
      operations: state.create(context).operations,
      migrate: ({ fromVersion }) => calls.push(`migrate ${fromVersion}`),
      activate: ({ fromVersion }) => calls.push(`activate ${fromVersion}`),
    }));
    openModuleChain([{ state: watched, parameters, version: 1 }]).raise("jars", changed);
    return calls;
  };
  t.strictSame(hooksOf({}), ["activate 0", "migrate 1"]);
  for (const changed of [{ levelMax: 0 }, { spare: 1 }]) t.strictSame(hooksOf(changed), ["activate 0", "migrate 1", "activate 1"]);
});

t.test("RW5: a table with deposits that a needed module adds counts from that version on", async (t) => {
  const user = defineModule({ id: 201, name: "user", version: 1, needs: [jars] });
  t.strictSame(
    [1, 2].map((version) => mayLockDeposits(user, () => version)),
    [false, true],
  );
});

t.test("CL14: onlyAppends refuses every other change", async (t) => {
  t.ok(onlyAppends({ api: firstJars, later: jars }));
  const { levels } = FIRST.tables;
  const changes = {
    id: { id: 201 },
    name: { name: "pots" },
    "same version": { version: 1 },
    parameter: { parameters: { levelMax: fields.u64 } },
    "field of a table": { tables: { levels: { ...levels, value: { ...levels.value, more: fields.u8 } } } },
    depth: { tables: { levels: { ...levels, depth: 10 } } },
    order: { tables: { levels: { ...levels, ordered: false } } },
    "number of an operation": { operations: { close: {}, ...FIRST.operations } },
    "swapped fields": { operations: { fill: { level: fields.u32, jar: fields.u32 } } },
    "removed event": { events: {} },
    "renamed error": { errors: { tooEmpty: "Fill in more." } },
  };
  for (const [name, change] of Object.entries(changes))
    t.notOk(onlyAppends({ api: firstJars, later: defineModule({ ...FIRST, version: 2, ...change }) }), name);
});
