/** What `npm run test:changed` selects, over the project's own files. */

import t from "tap";
import { PROJECT_ROOT } from "../../../command/paths.ts";
import { rankingOf } from "../../../scripts/gate/affected.ts";
import { MUTANT_CASES } from "../../../scripts/gate/affected_mutants.ts";
import { readDurations } from "../../../scripts/gate/durations.ts";
import { readImporters, withImporters } from "../../../scripts/gate/importers.ts";
import { readTestOptions } from "../../../scripts/gate/options.ts";
import { orderOf } from "../../../scripts/gate/rotation.ts";
import { namesOf, selectAffected } from "../../../scripts/gate/select.ts";
import { isLongFile } from "../../../scripts/gate/split.ts";
import { findTestFiles } from "../../../scripts/gate/test_files.ts";
import { readMutants } from "../../../simulator/mutants/table.ts";

const files = findTestFiles();
const durations = readDurations();
const mutants = readMutants();
const catalogue = { checks: [], files, runtimes: [{ name: "node" }], durations, mutants };
const importers = readImporters(PROJECT_ROOT, [...files, MUTANT_CASES]);
const jobsAfter = (...changed) => selectAffected(catalogue, readTestOptions(["--changed"]), rankingOf(changed, importers));

t.test("readImporters: follows imports and re-exports, also of a deleted file, but no types and no lazy imports", async (t) => {
  const root = t.testdir({
    "a.ts": 'import {\n  b,\n  type B,\n} from "./in/b.ts";\nimport type { T } from "./types.ts";\nexport const c = import("./lazy.ts");\n',
    in: { "b.ts": 'export * from "../deleted.ts";\nimport "./effect.ts";\nexport type { T } from "../types.ts";\n' },
  });
  const found = readImporters(root, ["a.ts"]);
  t.strictSame([...found.keys()], ["in/b.ts", "deleted.ts", "in/effect.ts"]);
  t.strictSame(withImporters(["deleted.ts"], found), ["deleted.ts", "in/b.ts", "a.ts"]);
});

t.test("selectAffected: a change where a bug is planted selects that bug, and the long test that finds it", async (t) => {
  const ofLongTests = mutants.filter(({ test }) => test !== undefined && isLongFile(test, durations));
  const oneOfEachClass = [...Map.groupBy(ofLongTests, (mutant) => mutant.class).values()].map(([first]) => first);
  t.ok(oneOfEachClass.length >= 10);
  for (const { name, file, test } of oneOfEachClass) {
    const jobs = jobsAfter(file);
    const isSelected = test.startsWith("exchange/") || !file.startsWith("exchange/");
    t.equal(namesOf(jobs).includes(`node ${test}`), isSelected, `${name}: ${file} and ${test}`);
    t.ok(
      jobs.some(({ work }) => work.check?.args.includes(name)),
      name,
    );
  }
});

t.test("selectAffected: a module's change leaves out the tests of others, and a change of prose selects nothing", async (t) => {
  const names = namesOf(jobsAfter("exchange/modules/custody/state/index.ts"));
  t.ok(names.includes("node exchange/modules/custody/test/cluster.test.ts"));
  t.strictSame(
    names.filter((name) => /modules\/hidden|test\/p2p/.test(name)),
    [],
  );
  t.strictSame(jobsAfter("exchange/modules/custody/SPEC.md"), []);
});

t.test("selectAffected: a change of the exchange alone selects no test or planted bug of the cluster", async (t) => {
  const changed = ["exchange/types/markets/market_event.ts", "exchange/modules/margin/api.ts", "exchange/client/markets/orders.ts"];
  const jobs = jobsAfter(...changed);
  t.ok(jobs.length > 100);
  t.strictSame(
    jobs.filter(({ rotatesAs, work }) => !(work.files ?? rotatesAs).some((path) => path.startsWith("exchange/"))).map(({ tasks }) => tasks),
    [],
  );
  t.ok(namesOf(jobsAfter("ledger/ledger.ts")).some((name) => name.startsWith("node exchange/")));
});

t.test("selectAffected: a change of the chaos command or of a scenario selects the tests that run them as processes", async (t) => {
  for (const changed of ["scripts/chaos.ts", "cli/chaos/cases.ts", "chaos/scenario/library/halves.yaml"])
    t.ok(namesOf(jobsAfter(changed)).includes("node test/testnet/scenarios/standby.test.ts"), changed);
  t.ok(namesOf(jobsAfter("chaos/scenario/library/halves.yaml")).includes("node test/chaos/scenario/library.test.ts"));
});

t.test("rankingOf: a page is affected by itself, by its module, and by the folders of its section", async (t) => {
  const pages = ["exchange/docs/build/perpetuals.md", "exchange/docs/venue/perpetuals.md", "docs/operate/restore.md"];
  const after = (path) => pages.filter((page) => Number.isFinite(rankingOf([path], importers)([page])));
  t.strictSame(after("exchange/modules/margin/state/index.ts"), pages.slice(0, 2));
  t.strictSame(after("storage/any.ts"), [pages[2]]);
  t.strictSame(after(pages[0]), [pages[0]]);
});

t.test("orderOf: affected bugs run first if they fit, and never take the time of the ring", async (t) => {
  const changed = "exchange/modules/custody/state/index.ts";
  const given = { jobs: jobsAfter(changed), turn: 1, ranking: rankingOf([changed], importers) };
  const hasBugs = (capacitySeconds) => orderOf({ ...given, capacitySeconds }).some(({ work }) => work.check?.group === "mutants");
  t.strictSame([hasBugs(1e6), hasBugs(1)], [true, false]);
});
