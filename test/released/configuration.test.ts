/** Files written for the releases, with their keys: each is accepted and means the same, defaults included. */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import t from "tap";
import { listLibrary } from "../support/simulator.ts";
import { unpack } from "./archive.ts";
import { differences, missingNames, readListing } from "./comparison.ts";
import { KINDS, type Kind, listKeys, readExamples } from "./configuration_surface.ts";
import { MODULAR_RELEASES, RELEASES, temporaryDirectory } from "./releases.ts";

t.setTimeout(240_000);

for (const release of RELEASES) {
  const directory = temporaryDirectory(t);
  unpack(`configuration_${release}.tar.br`, directory);
  const recorded = JSON.parse(readFileSync(join(directory, "recorded.json"), "utf8")) as Record<Kind, object> & { names: string[] };

  for (const kind of KINDS) {
    t.test(`release ${release}: its examples in ${kind}/ mean the same`, async (t) => {
      t.strictSame(differences(recorded[kind], await readExamples(directory, kind), kind), []);
    });
  }

  t.test(`release ${release}: its built-in scenarios are found by their names`, async (t) => {
    t.strictSame(missingNames({ scenarios: recorded.names }, { scenarios: listLibrary().map(({ name }) => name) }), []);
  });
}

for (const release of MODULAR_RELEASES) {
  t.test(`release ${release}: the schemas still have its keys, and the values of its enumerations`, async (t) => {
    t.strictSame(missingNames(readListing(`keys_${release}.txt`), listKeys()), []);
  });
}
