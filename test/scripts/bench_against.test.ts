/** Comparing two commits: the order of runs and the arithmetic with scripted summaries, and checkouts with a repository of one file. */

import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import t, { type Test } from "tap";
import { findHeldRate } from "../../exchange/scripts/bench/orders/held_rate.ts";
import { evaluateHold } from "../../exchange/scripts/bench/orders/hold_verdict.ts";
import { ENCRYPTED_ROW, ORDERS_ROW, rowOf } from "../../exchange/scripts/bench/orders/rows.ts";
import { stepsFor } from "../../exchange/scripts/bench/orders/steps.ts";
import { type CheckoutContext, withCheckout } from "../../scripts/bench/checkout.ts";
import { runTestnetOf, type TestnetSummary } from "../../scripts/bench/cluster.ts";
import { compareRow, describeComparison, ROWS, type Row } from "../../scripts/bench/comparison.ts";
import { parseOptions } from "../../testnet/options/options.ts";

const say = (): void => undefined;
const rowNamed = (name: string): Row => ROWS.find((row) => row.name === name) as Row;

/** Each side reports its rates in turn, and fails when it has none left. */
function sidesOf(rates: { readonly ours: number[]; readonly theirs: number[] }) {
  const order: string[] = [];
  const sideOf = (name: "ours" | "theirs") => ({
    name,
    async run(): Promise<TestnetSummary> {
      order.push(name);
      const txPerSecond = rates[name].shift();
      if (txPerSecond === undefined) throw new Error("unknown option --load");
      return { txPerSecond, finalityMs: { p50: null }, memoryBytes: [{ last: 2e8 }] } as unknown as TestnetSummary;
    },
  });
  return { order, sides: { ours: sideOf("ours"), theirs: sideOf("theirs") } };
}

t.test("ROWS: the testnet accepts the arguments of every row", async (t) => {
  for (const { name, args, ourArgs = [] } of ROWS) t.equal(parseOptions([...args, ...ourArgs], "node", []).type, "run", name);
});

t.test("compareRow: only this checkout shares signature checks in the row shared, and the table says so", async (t) => {
  const runs: string[] = [];
  const sideOf = (name: string) => ({
    name,
    async run(args: readonly string[]) {
      runs.push(`${name} ${args.slice(rowNamed("transfers").args.length).join(" ")}`);
      return { txPerSecond: 1, finalityMs: { p50: 1 }, memoryBytes: [{ last: 1 }] } as unknown as TestnetSummary;
    },
  });
  const row = await compareRow(rowNamed("shared"), {
    sides: { ours: sideOf("ours"), theirs: sideOf("theirs") },
    pairs: 1,
    say: () => undefined,
  });
  t.same(runs, ["theirs ", "ours --signatures shared"]);
  t.match(describeComparison({ against: "other", seconds: 1, rows: [row] }), "in this checkout with --signatures shared");
});

t.test("compareRow: four pairs, the sides go first in turn and ratios are taken within a pair", async (t) => {
  const { order, sides } = sidesOf({ ours: [200, 1_200, 300, 2_000], theirs: [100, 400, 300, 500] });
  const row = await compareRow(rowNamed("transfers"), { sides, pairs: 4, say });
  t.equal(order.join(" "), "theirs ours ours theirs theirs ours ours theirs");
  t.strictSame(row.figures[0], {
    name: "transfers/s",
    ours: { median: 750, min: 200, max: 2_000 },
    theirs: { median: 350, min: 100, max: 500 },
    ratio: { median: 2.5, min: 1, max: 4 },
    isBoundByLoad: false,
  });
  const text = describeComparison({ against: "abc", seconds: 5, rows: [row] });
  t.match(text, /transfers\/s +750 \(200 to 2000\) +350 \(100 to 500\) +2\.5 \(1 to 4\)\n/);
  t.match(text, /median, ms +– +– +–\n/);
});

t.test("compareRow: a side fails, the row names it and keeps its complete pairs", async (t) => {
  const row = await compareRow(rowNamed("transfers"), { ...sidesOf({ ours: [7_900, 1], theirs: [100] }), pairs: 3, say });
  t.has(row, { pairs: 1, failure: "theirs cannot run this row: unknown option --load" });
  const text = describeComparison({ against: "abc", seconds: 5, rows: [row] });
  t.match(text, /7900 +100 +79 +limited by the offered load/);
  t.match(text, /failed: theirs cannot run this row/);
});

t.test("compareRow: a summary without the row's figure, the row fails", async (t) => {
  const row = await compareRow(rowNamed("builders"), { ...sidesOf({ ours: [1], theirs: [1] }), pairs: 1, say });
  t.has(row, { pairs: 0, failure: 'theirs cannot run this row: its summary has no value for "blocks by builders, %"' });
});

const REFUSING_TESTNET = 'console.error("testnet: unknown option --sealed");\nprocess.exit(1);\n';

/** The first commit is empty, and the second has a testnet. Its installation only makes a directory. */
function repositoryOf(t: Test): CheckoutContext {
  const repository = mkdtempSync(join(tmpdir(), "sealstone-against-"));
  t.teardown(() => rmSync(repository, { recursive: true, force: true }));
  // A git hook that runs the tests names the project's repository in its environment.
  const env = { PATH: process.env.PATH, GIT_CONFIG_NOSYSTEM: "1" };
  const git = (...args: string[]) =>
    execFileSync("git", ["-c", "user.name=test", "-c", "user.email=test@example.invalid", ...args], {
      cwd: repository,
      env,
      stdio: "pipe",
    });
  git("init");
  mkdirSync(join(repository, "scripts"));
  for (const file of ["README.md", "scripts/testnet.ts"]) {
    writeFileSync(join(repository, file), REFUSING_TESTNET);
    git("add", file);
    git("commit", "-m", file);
  }
  return { repository, install: ["mkdir", "node_modules"], say, signal: new AbortController().signal };
}

t.test("withCheckout: a commit, it is installed outside the repository and removed although the work fails", async (t) => {
  const context = repositoryOf(t);
  writeFileSync(join(context.repository, "scripts/testnet.ts"), "not committed");
  let root = "";
  const work = withCheckout("HEAD", context, async (checkout) => {
    ({ root } = checkout);
    t.notOk(root.startsWith(context.repository));
    t.equal(readFileSync(join(root, "scripts/testnet.ts"), "utf8"), REFUSING_TESTNET);
    t.ok(existsSync(join(root, "node_modules")));
    await runTestnetOf(root, { args: [], duration: 1, say, signal: context.signal });
  });
  await t.rejects(work, { message: "testnet: unknown option --sealed" });
  t.notOk(existsSync(dirname(root)));
});

t.test("withCheckout: a signal during the installation, the installer is ended and the checkout removed", async (t) => {
  const ending = new AbortController();
  let root = "";
  const onInstalling = (line: string): void => {
    root = line.slice(line.indexOf(" in ") + " in ".length);
    setTimeout(() => ending.abort());
  };
  const context = { ...repositoryOf(t), install: ["sleep", "600"] as const, say: onInstalling, signal: ending.signal };
  await t.rejects(withCheckout("HEAD", context, async () => t.fail("the work began")));
  t.match(root, /checkout$/);
  t.notOk(existsSync(dirname(root)));
});

t.test("withCheckout: nothing usable, the error says why; an installed directory is used as it is", async (t) => {
  const context = repositoryOf(t);
  const { repository } = context;
  const rootOf = (wanted: string, change = {}) => withCheckout(wanted, { ...context, ...change }, async ({ root }) => root);
  await t.rejects(rootOf("0123abc"), { code: "usage", message: /"0123abc" is neither a directory nor a commit/ });
  await t.rejects(rootOf("--all"), { code: "usage", message: /neither a directory nor a commit/ });
  await t.rejects(rootOf("HEAD~1"), { code: "usage", message: /commit [0-9a-f]{8} has no scripts\/testnet.ts/ });
  await t.rejects(rootOf(join(repository, "scripts")), { code: "usage", message: /scripts has no scripts\/testnet.ts/ });
  await t.rejects(rootOf(repository), { code: "usage", message: /run npm ci there first/ });
  await t.rejects(rootOf("HEAD", { install: ["false"] }), { code: "environment", message: /false ended with exit code 1/ });
  await t.rejects(rootOf("HEAD", { install: ["no-such-installer"] }), { code: "environment", message: /needs no-such-installer/ });
  mkdirSync(join(repository, "node_modules"));
  t.equal(await rootOf(repository), repository);
  t.ok(existsSync(repository));
});

t.test("CL33: the row orders: a side without links runs each HTTP step once, and is compared by it", async (t) => {
  const sideOf = (name: string, hasLinks: boolean) => ({
    name,
    run: async (wanted: readonly string[]) =>
      Object.fromEntries(
        stepsFor(wanted, { hasLinks }).map(([step, { client }]) => {
          const value = { link: 8, joined: 50 }[client] ?? 1;
          return [step, { perSecond: value, medianMs: value, p99Ms: value }];
        }),
      ),
  });
  const row = await compareRow(rowOf(ORDERS_ROW), {
    sides: { ours: sideOf("ours", true), theirs: sideOf("theirs", false) },
    pairs: 1,
    say,
  });
  t.strictSame(
    row.figures.map(({ ratio }) => ratio?.median),
    [1, 8, 8, 50, 1, 8, 8, 8, 1, 1, 1],
  );
  t.equal(stepsFor(rowOf(ORDERS_ROW).args, { hasLinks: false }).length, 7);
  t.match(describeComparison({ against: "old", seconds: 8, rows: [row] }), /links, 8 a turn: orders\/s +50 +1 +50 +to 192e7369: ≥ 50/);
});

t.test("CL33: the row orders-encrypted: joined orders stand against single ones, and each side runs only what is read", async (t) => {
  const rates = { "encrypted links": 100, "encrypted, 8 a turn": 700, "encrypted, 32 a turn": 900, links: 1_000 };
  const ran = {};
  const sideOf = (name: string) => ({
    name,
    async run(steps: readonly string[]) {
      ran[name] = steps;
      return Object.fromEntries(steps.map((step) => [step, { perSecond: rates[step] }]));
    },
  });
  const row = rowOf(ENCRYPTED_ROW, ["encrypted, 8 a turn", "encrypted, 32 a turn"]);
  const { figures } = await compareRow(row, { sides: { ours: sideOf("ours"), theirs: sideOf("theirs") }, pairs: 1, say });
  t.match(figures, [{ ratio: { median: 7 } }, { ours: { median: 0.9 }, theirs: null }, { ours: { median: 900 } }]);
  t.strictSame(ran, { theirs: ["encrypted links"], ours: Object.keys(rates) });
});

t.test("CL33: findHeldRate: comes within a fifth of a cluster's limit, from below", async (t) => {
  for (const limit of [0, 30, 100, 170, 999]) {
    for (const overload of [{ failed: 1 }, { medianMs: 501 }, { p99Ms: 1_001 }]) {
      const runAt = async (perSecond: number) => ({ perSecond, failed: 0, medianMs: 90, p99Ms: 200, ...(perSecond > limit && overload) });
      const { perSecond } = await findHeldRate(runAt);
      t.ok(perSecond <= limit && perSecond >= limit / 1.2, `${perSecond} of ${limit}`);
    }
  }
});

t.test("CL34: evaluateHold: passes a steady run, and names each bound that is missed", async (t) => {
  const samplesOf = (node: (part: number) => object | undefined) =>
    Array.from({ length: 20 }, (_, at) => ({ part: at / 20, clientBytes: 1e8, nodes: [{ lag: 1, memoryBytes: 2e8 }, node(at / 20)] }));
  const load = { perSecond: 99, medianMs: 20, p99Ms: 90, failed: 0 };
  const fills = { lots: 400, tradedLots: 400, repeated: 0 };
  const steady = { perSecond: 100, load, samples: samplesOf(() => ({ lag: 3, memoryBytes: 2e8 })), fills: [fills] };
  t.equal(evaluateHold(steady).failure, undefined);
  for (const [change, failure] of [
    [{ perSecond: 110 }, /^rate below/],
    [{ load: { ...load, failed: 1 } }, /^orders that failed/],
    [{ samples: samplesOf((part) => ({ lag: 3, memoryBytes: 2e8 * (1 + part) })) }, /^growth of a validator's memory$/],
    [{ samples: samplesOf((part) => ({ lag: 1_000 * part, memoryBytes: 2e8 })) }, /^lag of the indexes/],
    [{ samples: samplesOf(() => undefined) }, /memory; lag/],
    [{ fills: [{ ...fills, lots: 200 }] }, /^keys whose fills differ/],
    [{ fills: [{ ...fills, repeated: 1 }] }, /^fills repeated/],
    [{ fills: [{ lots: 0, tradedLots: 0, repeated: 0 }] }, /^nothing was traded/],
  ] as const)
    t.match(evaluateHold({ ...steady, ...change }).failure, failure);
});
