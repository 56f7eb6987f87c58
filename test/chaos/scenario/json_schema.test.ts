/** The JSON Schema for editors: it is current, and it agrees with the reader. */

import { readFileSync } from "node:fs";
import { dirname, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { Ajv } from "ajv";
import t from "tap";
import { parse } from "yaml";
import { scenarioJsonSchema } from "../../../chaos/scenario/json_schema.ts";
import { parseScenario } from "../../../chaos/scenario/schema.ts";
import { listLibrary } from "../../support/simulator.ts";

const FILE = fileURLToPath(new URL("../../../chaos/scenario/scenario.schema.json", import.meta.url));
const ajv = new Ajv({ strictTypes: false, strictTuples: false, keywords: ["doNotSuggest"], code: { optimize: false } });
const accepts = ajv.compile(JSON.parse(readFileSync(FILE, "utf8")));

t.test("scenario.schema.json: it is what the reader's declaration gives", async (t) => {
  t.ok(readFileSync(FILE, "utf8") === scenarioJsonSchema(), "if not: npm run -s chaos -- --schema > chaos/scenario/scenario.schema.json");
});

t.test("scenario.schema.json: every built-in scenario names it and is valid by it", async (t) => {
  for (const { name, file } of listLibrary()) {
    const text = readFileSync(file, "utf8");
    const [, named = ""] = /^# yaml-language-server: \$schema=(.*)$/m.exec(text) ?? [];
    t.equal(resolve(dirname(file), named), FILE, name);
    t.ok(accepts(parse(text)), name);
  }
});

const fault = (text: string): string => `faults: [{ ${text} }]`;

const VALID = [
  '$schema: "./scenario.schema.json"',
  fault("when: { on: time, atMs: 5 }, action: { type: crash, validator: 1 }, forMs: 100"),
  fault("when: { on: view, view: 5 }, action: { type: slowDisk, validator: 1, syncMs: [5, 9] }"),
  fault("type: clock_skew, validator: 1, by: -1m30s"),
  fault("type: half-open, from: 0, to: all, bothWays: true, atMs: 5"),
  fault("type: bandwidth, from: [0], to: 1, bytesPerSecond: 100kB"),
  "byzantine: [{ validator: 3, strategy: [equivocating_leader, doubleVote], chance: 50% }]",
  "workload: { burst: { atMs: 0, forMs: 5, perSecond: 9 } }",
];

const INVALID = [
  "version: 2",
  "validator: 4",
  "validators: 0",
  "validators: 2\nweights: [1, 1]",
  "expect: luck",
  "phases: { settleMsMax: soon }",
  "phases: { faultsMs: -1 }",
  "topology: { type: uniform }",
  "topology: { type: regions, regions: [a] }",
  "workload: { burst: { for: 1s, perSecond: 9 } }",
  "byzantine: [{ validator: 3 }]",
  "byzantine: [{ validator: 3, strategy: bribery }]",
  fault(""),
  fault("type: meteor"),
  fault("type: kill"),
  fault("type: kill, validator: one"),
  fault("type: kill, validator: 1, groups: [[0]]"),
  fault("type: kill, validator: 1, for: 2 fortnights"),
  fault("type: kill, validator: 1, for: 1s, forMs: 1000"),
  fault("type: kill, validator: 1, at: 1s, when: { on: view, view: 1 }"),
  fault("type: cut, from: 0"),
  fault("type: delay, from: 0, to: 1"),
  fault("type: delay, from: 0, to: 1, by: [1, 2, 3]"),
  fault("type: drop, from: 0, to: 1, chance: 30"),
  fault("action: { type: crash, validator: 1 }"),
];

t.test("scenario.schema.json: it accepts former spellings and rejects mistakes, as the reader does", async (t) => {
  for (const text of [...VALID, ...INVALID]) {
    const value = { version: 1, ...parse(text) };
    const isValid = VALID.includes(text);
    t.same({ schema: accepts(value), reader: parseScenario(value).ok }, { schema: isValid, reader: isValid }, text);
  }
  t.notOk(accepts({}), "the version is required");
});
