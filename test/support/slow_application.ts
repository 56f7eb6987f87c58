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

/** How often this thread has waited for the engine since the first such query. Only that wait is on a single cell. */
let waitCount: number | undefined;

function countWaits(): number {
  if (waitCount !== undefined) return waitCount;
  const { wait } = Atomics;
  Atomics.wait = ((cells: Int32Array, index: number, value: number, timeoutMs?: number) => {
    if (cells.length === 1) waitCount = (waitCount ?? 0) + 1;
    return wait(cells, index, value, timeoutMs);
  }) as typeof wait;
  waitCount = 0;
  return waitCount;
}

export const application = defineApplication({
  name: "slow",
  tables: { notes: { key: { number: t.u32 }, value: { owner: t.account } } },
  operations: { note: { number: t.u32 } },
  queries: {
    waits: { input: {}, output: { number: t.u32 } },
    heavy: { input: {}, output: { number: t.u32 } },
    fatal: { input: {}, output: { number: t.u32 } },
  },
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
    waits: () => ({ number: countWaits() }),
    fatal: () => process.exit(3),
  },
});
