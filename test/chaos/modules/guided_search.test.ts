/** What the trace of branches and comparisons adds to the search, and the search that goes on from seed to seed. */

import { writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import t from "tap";
import { Corpus } from "../../../chaos/modules/application/corpus.ts";
import { searchApplication } from "../../../chaos/modules/application/search.ts";
import { TRACE } from "../../../chaos/modules/application/trace.ts";
import { TRACE_VARIABLE, traceSource } from "../../../chaos/modules/application/traced_source.ts";
import { loadChoice, withChosen } from "../../../chaos/modules/choice.ts";
import { createTally } from "../../../chaos/modules/tally.ts";
import { scenario } from "../../../chaos/scenario/build.ts";
import { ContinuedSearch } from "../../../simulator/continued_search.ts";
import { runScenario } from "../../../simulator/run.ts";
import { LATEST_REVISION } from "../../../types/revisions.ts";
import { writeApplication } from "./applications.ts";

t.setTimeout(300_000);

t.test("DM15: traced code gives the same results in the same order, and keeps its lines", async (t) => {
  const body = `const log = [], f = (x) => (log.push(x), x);
    const { a = f(1) < f(2) } = {};
    function* g() { return(yield 1)>=/* a
      comment */ 2n }
    for (let i = 0; i<2 && f("loop"); i++) switch (f(i)) { case-1<i?0:1: f("zero"); default: f("any") }
    const it = g(); it.next();
    return [log, a, it.next(3).value, f(null) ?? f(0) !== f("0"), (f(4), f(5)) > 4 === !f(NaN), "b" <= "a" || \`\${f(7) === 7}\`];`;
  const source = `export function run() { ${body} }`;
  const traced = traceSource(source).source;
  const resultOf = (text) => new Function(TRACE_VARIABLE, `${text.replace("export ", "")}; return run();`)(TRACE);
  TRACE.beginBlock();
  t.strictSame(resultOf(traced), resultOf(source));
  t.equal(traced.split("\n").length, source.split("\n").length);
  t.ok(TRACE.distances.size > 12);
});

const load = async (t, source, files = {}) => {
  const applicationFile = writeApplication(t, source);
  for (const [name, text] of Object.entries(files)) writeFileSync(join(dirname(applicationFile), name), text);
  return loadChoice([], { applicationFile });
};

const applicationOf = async (t, source, files?) => (await load(t, source, files)).modules.find(({ handlers }) => handlers !== undefined);
const TERMS = { seed: 1, revision: LATEST_REVISION };

t.test("DM15: the search passes comparisons that no drawn value meets, also in an imported file", async (t) => {
  const files = {
    "guard.mts": "export const isOpen = (name: string, size: number) => name === ['se', 'same'].join('') && 3 * size + 1 === 520;",
  };
  const cases = [
    { top: "import { isOpen } from './guard.mts';", claim: "if (isOpen(name, size)) throw 7;" },
    { claim: "note = timeMs;", release: "if (arguments[1].timeMs - Number(entries.get({ name })?.note) === 123_456_789) throw 7;" },
    { claim: "if (['sesame'].includes(name)) throw 7;" },
  ];
  for (const source of cases) {
    const application = await applicationOf(t, source, files);
    const findingOf = (each) => searchApplication(each, TERMS).finding?.invariant;
    t.same([findingOf(application), findingOf({ ...application, traced: undefined })], ["application", undefined], source.claim);
  }
});

t.test("DM15: what only the traced copy does is no finding, and hides none", async (t) => {
  const claim = "if (String(() => size < 1) !== '() => size < 1') throw new Error('traced');";
  const findingOf = async (source) => searchApplication(await applicationOf(t, source), TERMS).finding?.detail;
  t.equal(await findingOf({ claim }), undefined);
  t.match(await findingOf({ claim, release: "if (entries.has({ name })) throw new Error('own');" }), /Error: own/);
});

t.test("DM16: a search that begins anew after a stall takes the same course", async (t) => {
  const application = await applicationOf(t, {});
  const search = (corpus) => searchApplication(application, TERMS, { corpus, blocksMax: 1_000 });
  const { corpus } = search(new Corpus());
  t.same(search(corpus).tally, search(corpus).tally);
});

const PASSED = { verdict: "pass", violation: undefined, checks: [], operations: createTally().summary() };

async function continued(t, source) {
  const choice = await load(t, source);
  const search = new ContinuedSearch(choice.modules);
  const follow = (seed) => search.follow({ case: { seed, scenario: withChosen(scenario("calm", { seed }).build(), choice) }, run: PASSED });
  return { choice, follow };
}

t.test("DM16: a seed's search depends on the seeds before it, and repeats with them", async (t) => {
  const last = async (seeds) => seeds.map((await continued(t, {})).follow).at(-1).run.operations;
  const afterFirst = await last([1, 2]);
  t.notSame(await last([2]), afterFirst);
  t.same(await last([1, 2]), afterFirst);
});

t.test("DM16: a finding fails the seed, and its scenario repeats it with the application's own lines", async (t) => {
  const { choice, follow } = await continued(t, { claim: "if (size === 173) throw new RangeError('deep');" });
  const { case: failed, run } = follow(1);
  t.match(run, { verdict: "violation", violation: { detail: /RangeError: deep, at .*notes\.mjs:12:31/ } });
  t.equal(failed.needsEarlierSeeds, true);
  t.equal(runScenario(failed.scenario, choice).violation.detail, run.violation.detail);
});
