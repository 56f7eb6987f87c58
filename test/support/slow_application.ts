/** An application that holds its thread for as long as a test wants, in a block or in a query, and that can end its thread. */

import { existsSync, writeFileSync } from "node:fs";
import process from "node:process";
import { defineApplication, t } from "../../scripts/entries/engine.ts";

/** Blocks while the file exists, and says so in another. */
function holdThread(): void {
  const file = process.env.SLOW_APPLICATION_FILE ?? "";
  if (existsSync(file)) writeFileSync(`${file}.held`, "");
  while (existsSync(file)) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 10);
}

export const application = defineApplication({
  name: "slow",
  tables: { notes: { key: { number: t.u32 }, value: { owner: t.account } } },
  operations: { note: { number: t.u32 } },
  queries: { heavy: { input: {}, output: { number: t.u32 } }, fatal: { input: {}, output: { number: t.u32 } } },
  execute: {
    note({ number }, { sender, tables }) {
      holdThread();
      tables.notes.put({ number }, { owner: sender });
      return "ok";
    },
  },
  respond: {
    heavy() {
      holdThread();
      return { number: 1 };
    },
    fatal: () => process.exit(3),
  },
});
