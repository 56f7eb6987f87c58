/** The manual's tables and examples of faults and scenarios, held to the reader. */

import { readFileSync } from "node:fs";
import t from "tap";
import { parse } from "yaml";
import { faultSchema, timedFaultSchema } from "../../../chaos/scenario/fault_schema.ts";
import { STRATEGIES } from "../../../chaos/scenario/manifest.ts";
import { readScenario } from "../../../chaos/scenario/read.ts";
import { faultsPage } from "../../../scripts/docs/reference/faults.ts";
import { commandOf } from "../../../testnet/control/words.ts";
import { liveCommandOf } from "../../../testnet/faults/live_command.ts";
import { planProcesses } from "../../../testnet/scenarios/plan.ts";
import { modules } from "../../support/simulator.ts";

const textOf = (path: string): string => readFileSync(new URL(`../../../${path}`, import.meta.url), "utf8");
const FAULTS = textOf("docs/reference/faults.md");
const SCENARIOS = textOf("docs/chaos/scenarios.md");

/** The names that the reader offers for an unknown one. */
const namesIn = (result: { readonly error?: Error & { readonly issues: readonly { readonly message: string }[] } }): readonly string[] =>
  (result.error?.issues[0]?.message ?? "").replace("must be one of ", "").split(", ");

t.test("faults.md: each row's command and fields are the same fault, and no fault is missing", async (t) => {
  const rows = [...FAULTS.matchAll(/^\| `((\w+) [^`]+)` \| `([^`]+)` \|/gm)];
  for (const [, line = "", type, fields] of rows) {
    const typed = commandOf(line.split(" "), { validators: 4, kinds: [] });
    t.strictSame({ ...typed, label: "" }, { ...liveCommandOf(parse(`{ type: ${type}, ${fields} }`), 4), label: "" }, line);
  }
  const inFiles = [...FAULTS.matchAll(/^\| `(\w+)` \| `[^`]+` \|/gm)].map(([, type]) => type);
  const missing = namesIn(faultSchema.safeParse({ type: "" })).filter((name) => !rows.some(([, , type]) => type === name));
  t.same(missing, inFiles, "the others are in the table of scenario files");
});

t.test("SC8: the tables of faults.md are what the declarations give", async (t) => {
  t.equal(FAULTS, faultsPage(), "if not: npm run docs -- generate");
});

t.test("faults.md: the list that it links to has every strategy", async (t) => {
  const listed = [...textOf("chaos/byzantine/STRATEGIES.md").matchAll(/^\| `(\w+)` \|/gm)].map(([, name]) => name);
  t.same(listed.toSorted(), STRATEGIES.toSorted());
  t.match(FAULTS, `has ${STRATEGIES.length}.`);
});

t.test("scenarios.md: every trigger is shown, and can be typed like that", async (t) => {
  const shown = [...SCENARIOS.matchAll(/`(\{ on: [^`]*\})`/g)].map(([, text = ""]) => parse(text));
  const read = (when: object) => timedFaultSchema.safeParse({ type: "pause", validator: 1, when });
  for (const when of shown) t.ok(read(when).success, when.on);
  t.same(["time", ...shown.map(({ on }) => on)].toSorted(), namesIn(read({ on: "" })).toSorted());
});

t.test("scenarios.md: its examples are scenarios that real processes can run too", async (t) => {
  const examples = [...SCENARIOS.matchAll(/```yaml\n(.*?)```/gs)].map(([, text = ""]) => readScenario(text, { format: "yaml" }));
  t.match(examples, [
    { scenario: { weights: [1, 1, 1, 1], faults: [{}, { forMs: 500 }, {}] } },
    { scenario: { faults: [{ repeat: { times: 2 } }, { isPermanent: true }] } },
    { scenario: { members: { seats: 4 } } },
  ]);
  for (const example of examples) t.match(example.ok && planProcesses(example.scenario, modules), { ok: true });
});
