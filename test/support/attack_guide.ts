/** The files of "Write an attack", as its reader has them at the end. */

import { blocksOf } from "../../scripts/docs/blocks.ts";
import { createFolder } from "../applications/folder.ts";

export function writeGuide(t) {
  const folder = createFolder(t);
  folder.write("package.json", '{ "type": "module" }');
  const blocks = blocksOf("docs/chaos/write-an-attack.md");
  const write = (name) => folder.write(name, blocks.findLast(({ markers }) => markers.file === name).text);
  return { folder, attack: write("attack.ts"), one: write("one.yaml"), two: write("two.yaml") };
}

/** A strategy's file with these hooks. */
export const strategyText = (hooks) => `import { defineStrategy } from "sealstone/engine";
export const strategy = defineStrategy({ ${hooks} });`;

export const offendersOf = ({ checks }) => checks.flatMap(({ offenders = [] }) => offenders).map(({ validator }) => validator);
