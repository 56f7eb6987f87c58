/** What is drawn from a declaration, and the model's reading of runs against the product's. */

import t from "tap";
import { readRun, splitRuns } from "../../../chaos/modules/model_runs.ts";
import { createOperationDrawer } from "../../../chaos/modules/random_operations.ts";
import { createValueSampler } from "../../../chaos/modules/random_values.ts";
import { createStream } from "../../../chaos/trace/streams.ts";
import { operation } from "../../../chaos/workload/sending.ts";
import { defineModule } from "../../../types/modules/declaration.ts";
import { operationRunsOf } from "../../../types/modules/long_operation.ts";
import { t as field } from "../../../types/schema/index.ts";

const { bool, u8, u16, u32, u64, u128, account, hash } = field;
const api = defineModule({
  id: 9,
  name: "every",
  version: 1,
  operations: {
    all: {
      bool,
      u8,
      u16,
      u32,
      u64,
      u128,
      account,
      hash,
      name: field.text(7),
      tiny: field.text(1),
      data: field.bytes(300),
      side: field.enum("buy", "sell"),
    },
    none: {},
  },
});
const accounts = ["a".repeat(64), "b".repeat(64)];
const sourceOf = (seed: number) => ({ stream: createStream(seed, "test"), accounts, now: () => ({ height: 500, timeMs: 1e12 }) });

t.test("DM1: every drawn value fits its field; boundaries come, keys collide, and a seed gives the same values", async (t) => {
  const sampleAll = (seed: number) => {
    const draw = createValueSampler(sourceOf(seed));
    return Array.from({ length: 1_500 }, () => draw(api.operations.all));
  };
  const drawn = sampleAll(1);
  t.same(
    drawn.flatMap((values) => api.operations.all.check(values) ?? []),
    [],
  );
  const boundaries = {
    u8: 255,
    u16: 65_535,
    u32: 2 ** 32 - 1,
    u64: Number.MAX_SAFE_INTEGER,
    u128: 2n ** 128n - 1n,
    account: "0".repeat(64),
    name: "zzzzzzz",
  };
  for (const [name, value] of Object.entries(boundaries))
    t.ok(
      drawn.some((values) => values[name] === value),
      name,
    );
  t.ok(drawn.some(({ name }) => name === "") && drawn.some(({ data }) => data.length === 300));
  t.ok(new Set(drawn.map(({ name }) => name)).size < 100, "names come from a small pool");
  t.ok(drawn.filter((values) => accounts.includes(values.account)).length > 1_000, "accounts are mostly senders");
  t.same(sampleAll(1).slice(-5), drawn.slice(-5));
  t.notSame(sampleAll(2).slice(-5), drawn.slice(-5));
});

t.test("DM2, MK2: transactions are single, linked and broken, and the model reads their runs as the product does", async (t) => {
  const drawer = createOperationDrawer(sourceOf(3));
  const transactions = Array.from({ length: 600 }, () => drawer.transaction(api, "sender", () => operation("transfer")));
  const runs = transactions.map(operationRunsOf);
  t.ok(runs.some((each) => each.length === 1) && runs.some((each) => each.length > 2));
  t.ok(transactions.some((slots) => slots.some(({ flags }) => flags === 1)));
  t.ok(transactions.filter((slots, at) => slots[0]?.kind >= 128 && runs[at]?.[0]?.long === undefined).length > 10, "broken runs");
  const ofModel = transactions.map((slots) =>
    splitRuns(slots).map((run) => [run.length, run.some(({ flags }) => flags > 1) ? undefined : readRun(run)]),
  );
  t.equal(JSON.stringify(ofModel), JSON.stringify(runs.map((each) => each.map(({ count, long }) => [count, long]))));
});
