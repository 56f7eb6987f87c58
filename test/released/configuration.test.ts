/** Files written for release 9268fa6b, with every key that it knew: each is accepted and means the same, defaults included. */

import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import t from "tap";
import { listLibrary } from "../support/simulator.ts";
import { unpack } from "./archive.ts";
import { differences, missingNames } from "./comparison.ts";
import { KINDS, type Kind, readExamples } from "./configuration_surface.ts";

t.setTimeout(240_000);

const directory = mkdtempSync(join(tmpdir(), "sealstone-released-"));
t.teardown(() => rmSync(directory, { recursive: true, force: true }));
unpack("configuration_9268fa6b.tar.br", directory);
const recorded = JSON.parse(readFileSync(join(directory, "recorded.json"), "utf8")) as Record<Kind, object> & { names: string[] };

for (const kind of KINDS) {
  t.test(`release 9268fa6b: its examples in ${kind}/ mean the same`, async (t) => {
    t.strictSame(differences(recorded[kind], await readExamples(directory, kind), kind), []);
  });
}

t.test("release 9268fa6b: its built-in scenarios are found by their names", async (t) => {
  t.strictSame(missingNames({ scenarios: recorded.names }, { scenarios: listLibrary().map(({ name }) => name) }), []);
});
