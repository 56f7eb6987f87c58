/** The declarations of faults: each is listed, they stay light, and their classes are those that drivers and checks rely on. */

import { readdirSync, readFileSync } from "node:fs";
import t from "tap";
import { FAULTS, faultOf } from "../../../chaos/faults/index.ts";
import {
  endsByItself,
  heldBy,
  isConnectionFault,
  isInstant,
  isProcessOutage,
  keptDownBy,
  storeLostBy,
} from "../../../chaos/faults/traits.ts";
import { readScenario } from "../../../chaos/scenario/read.ts";
import { snakeCase } from "../../../chaos/scenario/spelling.ts";

const ROOT = new URL("../../../", import.meta.url);
const FOLDER = new URL("chaos/faults/", ROOT);

t.test("SC8: each file that declares a fault is in the list, under the fault's name", async (t) => {
  const files = readdirSync(FOLDER).filter((file) =>
    /^export const \w+ = declareFault\(/m.test(readFileSync(new URL(file, FOLDER), "utf8")),
  );
  t.same(files.toSorted(), FAULTS.map(({ name }) => `${snakeCase(name)}.ts`).toSorted());
});

t.test("the declarations load no package, since every testnet command imports them", async (t) => {
  const loaded = new Set([new URL("index.ts", FOLDER).href, new URL("traits.ts", FOLDER).href]);
  const packages = [];
  for (const file of loaded) {
    for (const [, name] of readFileSync(new URL(file), "utf8").matchAll(/^(?:import|export) (?!type )[^;]*? from "([^"]+)";/gm)) {
      if (name.startsWith(".")) loaded.add(new URL(name, file).href);
      else packages.push(name);
    }
  }
  t.ok(loaded.size > FAULTS.length);
  t.same(packages, []);
});

t.test("traits: the classes of the faults in every_fault.yaml", async (t) => {
  const text = readFileSync(new URL("simulator/mutants/every_fault.yaml", ROOT), "utf8");
  const actions = readScenario(text, { format: "yaml" }).scenario.faults.map(({ action }) => action);
  const namesWith = (has) =>
    actions
      .filter((action) => ![undefined, false].includes(has(action)))
      .map((action) => faultOf(action).name)
      .toSorted()
      .join(" ");
  t.equal(namesWith(isInstant), "halfOpen reset");
  t.equal(namesWith(isConnectionFault), "freeze halfOpen reset");
  t.equal(namesWith(endsByItself), "bitFlip halfOpen reset restart rollback truncate wipe");
  t.equal(namesWith(keptDownBy), "bitFlip kill lateStart restart rollback truncate wipe");
  t.equal(namesWith(heldBy), "bitFlip kill lateStart pause restart rollback truncate wipe");
  t.equal(namesWith(isProcessOutage), "kill pause restart");
  t.equal(namesWith(storeLostBy), "bitFlip rollback truncate wipe");
});
