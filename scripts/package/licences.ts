/** The licences of the packages whose code is bundled. */

import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { assert } from "../../types/assert.ts";

export const LICENCES_FILE = "THIRD_PARTY_LICENSES.txt";

/** `modules` are absolute paths. Each package gets its name, version and licence, and the text of its licence and notice files. */
export function licencesOf(modules: readonly string[]): string {
  const folders = new Set(modules.flatMap((path) => /^.*\/node_modules\/(?:@[^/]+\/)?[^/]+/.exec(path)?.[0] ?? []));
  const sections = new Set([...folders].map(sectionOf));
  return ["The files of this folder contain code of these packages.\n", ...[...sections].sort()].join(`\n${"=".repeat(80)}\n`);
}

function sectionOf(folder: string): string {
  const read = (name: string): string => readFileSync(join(folder, name), "utf8");
  const { name, version, license } = JSON.parse(read("package.json")) as Readonly<Record<string, unknown>>;
  const names = readdirSync(folder).sort();
  const texts = names.filter((each) => /^(licen[sc]e|copying|notice)/i.test(each)).map(read);
  // Many packages have their licence only in the last section of their README.
  const inReadme = names
    .filter((each) => /^readme/i.test(each))
    .flatMap((each) => /^#* *licen[sc]e\b[\s\S]*/im.exec(read(each))?.[0] ?? []);
  assert(typeof license === "string" || texts.length > 0, `${folder} names its licence`);
  return [`${String(name)} ${String(version)}: ${String(license ?? "see below")}\n`, ...(texts.length > 0 ? texts : inReadme)].join("\n");
}
