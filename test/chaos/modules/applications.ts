/** Writes small applications to files, as a user would. */

import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Test } from "tap";

const ENGINE = new URL("../../../scripts/entries/engine.ts", import.meta.url).href;

export interface Source {
  /** Statements at the top of the file. */
  readonly top?: string;
  /** Statements at the start of the two handlers. They may change `note`, which `claim` stores. */
  readonly claim?: string;
  readonly release?: string;
  /** The body of `endBlock`. */
  readonly endBlock?: string;
  /** More keys of the definition. */
  readonly more?: string;
}

/** Returns the file's path. Its directory is removed after the test. */
export function writeApplication(t: Test, { top = "", claim = "", release = "", endBlock, more = "" }: Source): string {
  const directory = mkdtempSync(join(tmpdir(), "sealstone-application-"));
  t.teardown(() => rmSync(directory, { recursive: true, force: true }));
  const file = join(directory, "notes.mjs");
  writeFileSync(
    file,
    `import { defineApplication, t } from "${ENGINE}";
${top}
const name = t.text(16);
export const application = defineApplication({
  name: "notes",
  tables: { entries: { key: { name }, value: { owner: t.account, note: t.text(64) } } },
  operations: { claim: { name, size: t.u8 }, release: { name } },
  errors: { taken: "Choose another name.", notOwner: "Sign with the owner's key." },
  execute: {
    claim({ name, size }, { sender, timeMs, work, tables: { entries } }) {
      let note = "";
      ${claim}
      if (entries.has({ name })) return "taken";
      entries.put({ name }, { owner: sender, note: String(note) });
      return "ok";
    },
    release({ name }, { sender, tables: { entries } }) {
      ${release}
      if (entries.get({ name })?.owner !== sender) return "notOwner";
      entries.delete({ name });
      return "ok";
    },
  },
  ${endBlock === undefined ? "" : `endBlock({ tables: { entries } }) { ${endBlock} },`}
  ${more}
});
`,
  );
  return file;
}
