/** The check of costs on a module that has one fault of each kind, beside operations and tables without any. */

import t from "tap";
import { loadModules } from "../../../chaos/module_sim.ts";
import { sha256 } from "../../../crypto/hashes.ts";
import { decoded, implement } from "../../../ledger/modules/interface.ts";
import { MODULES } from "../../../modules/index.ts";
import { checkCosts } from "../../../simulator/costs/check.ts";
import { describeReport, withoutOthers } from "../../../simulator/costs/command.ts";
import { defineModule } from "../../../types/modules/declaration.ts";
import { t as s } from "../../../types/schema/index.ts";

t.setTimeout(300_000);

const byId = { key: { id: s.u32 }, value: {} };
const api = defineModule({
  id: 200,
  name: "faulty",
  version: 1,
  tables: {
    fine: byId,
    staked: byId,
    follower: byId,
    trusted: byId,
    unstaked: byId,
    orphans: byId,
    queue: byId,
    byHook: byId,
    small: { ...byId, depth: 10 },
    shortKey: { key: { id: s.u8 }, value: {} },
  },
  rows: {
    staked: { stake: 1 },
    follower: { follows: "fine" },
    trusted: "operator",
    unstaked: { stake: 1 },
    orphans: { follows: "staked" },
    queue: { follows: "fine" },
  },
  operations: {
    add: { id: s.u32 },
    addFree: { id: s.u32 },
    enqueue: { id: s.u32 },
    hash: {},
    refuse: { isSlow: s.bool },
    cached: {},
    never: {},
  },
  gas: { hash: 2, refuse: 2 },
  errors: { no: "Do not send it." },
});

function hash(rounds: number): void {
  for (let round = 0; round < rounds; round++) sha256(new Uint8Array(1_024));
}

const state = implement(api, (context) => {
  const { tables, bank, work } = context;
  let isCached = false;
  let dueMs = Infinity;
  return {
    operations: {
      add: decoded(context, "add", ({ id }) => {
        bank.take({ amount: 100n });
        for (const table of [tables.fine, tables.staked, tables.follower, tables.small]) table.put({ id }, {});
        tables.shortKey.put({ id: id % 256 }, {});
        return "ok";
      }),
      addFree: decoded(context, "addFree", ({ id }) => {
        for (const table of [tables.trusted, tables.unstaked, tables.orphans]) table.put({ id }, {});
        return "ok";
      }),
      enqueue: decoded(context, "enqueue", ({ id }) => {
        for (const table of [tables.fine, tables.queue]) table.put({ id }, {});
        return "ok";
      }),
      hash: decoded(context, "hash", () => {
        hash(100);
        return "ok";
      }),
      refuse: decoded(context, "refuse", ({ isSlow }) => {
        hash(isSlow ? 100 : 0);
        return isSlow ? "no" : "ok";
      }),
      cached: decoded(context, "cached", () => {
        work.charge(isCached ? 1 : 50);
        isCached = true;
        return "ok";
      }),
      never: decoded(context, "never", () => "no"),
    },
    endBlock() {
      for (const { key } of tables.queue.list({ limit: 1_000 }).entries) tables.byHook.put(key, {});
      // Only a crowd makes so many rows, and a month later they cost time that nothing counts.
      if (tables.trusted.count > 200) dueMs = Math.min(dueMs, context.block.timeMs + 86_400_000);
      if (context.block.timeMs > dueMs) hash(40_000);
    },
    funds: { liabilities: () => undefined },
  };
});

const chosen = [api.name];
const modules = withoutOthers({ modules: await loadModules([...MODULES, { api, state: async () => ({ state }) }]), chosen });
const report = checkCosts({ modules, chosen, revision: 1, seeds: [4], bls: undefined });
const found = (kind) => report.findings.flatMap((each) => (each.kind === kind ? [each.subject.replace("faulty.", "")] : [])).sort();

t.test("CO1: an operation that never succeeds is a finding", async (t) => {
  t.strictSame([found("neverSucceeded"), found("run")], [["never"], []]);
});

t.test("CO2: growth that contradicts each kind of rule, and tables that are cheap to fill", async (t) => {
  t.strictSame(found("rows"), ["byHook", "orphans", "shortKey", "trusted", "unstaked"]);
  for (const table of ["small", "shortKey", "unstaked"]) t.ok(found("price").includes(table), table);
  for (const table of ["fine", "staked", "follower"]) {
    t.notOk(found("price").includes(table), table);
    t.ok(report.tables.find((each) => each.table === `faulty.${table}`).grownBy, `${table} was crowded`);
  }
});

t.test("CO3: a slow success and a slow refusal, and the gas that would cover them", async (t) => {
  t.strictSame(found("time"), ["hash", "refuse"]);
  const { gasMeasured, gasToDeclare } = report.operations.find(({ operation }) => operation === "faulty.hash");
  t.equal(gasToDeclare, Math.ceil(2 * gasMeasured));
  t.equal(report.operations.find(({ operation }) => operation === "faulty.refuse").case, "no");
});

t.test("CO4: a hook that is slow once a crowd's rows come due", async (t) => {
  t.strictSame(found("hooks"), ["addFree"]);
});

t.test("CO5: work that depends on a cache", async (t) => {
  t.ok(found("twin").length > 0);
  for (const subject of found("twin")) t.match(subject, "cached");
});

t.test("describeReport: says what to declare", async (t) => {
  const text = describeReport(report, { hasHint: true });
  t.match(text, /^faulty\.hash takes the time of [\d.]+ gas, and counts \d+ work\. It has 2 gas\. Declare gas: \{ hash: \d+ \}$/m);
  t.match(text, /^faulty\.never was not measured\.$/m);
  t.match(text, /^faulty\.follower .* Declare rows: \{ follower: \{ follows: "fine" \} \}$/m);
  t.match(text, /^faulty\.trusted .* Declare rows: \{ trusted: \{ deposit: true \} \}$/m);
  t.match(text, /^faulty\.byHook .* Hooks add them/m);
  t.match(text, /^faulty\.shortKey .* Give it a longer key\.$/m);
  t.match(text, /^faulty\.small .* Give it room for more rows/m);
  t.match(text, /^FAILED faulty\.never: it never succeeded \(no/m);
});
