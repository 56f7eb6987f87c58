/** An application that counts. The test breaks the thread that runs it by a message on the channel "faults", and it confirms a hang. */

import { readFileSync } from "node:fs";
import process from "node:process";
import { BroadcastChannel, workerData } from "node:worker_threads";
import { defineApplication, t } from "../../../scripts/entries/engine.ts";

let step = 1;

export const application = defineApplication({
  name: "counter",
  tables: { counts: { key: { id: t.u32 }, value: { count: t.u32 } } },
  operations: { add: {} },
  execute: {
    add(_, { tables: { counts } }) {
      counts.put({ id: 0 }, { count: (counts.get({ id: 0 })?.count ?? 0) + step });
      return "ok";
    },
  },
});

const FAULTS = {
  throw: () =>
    setTimeout(() => {
      throw new Error("a planted throw");
    }),
  exit: () => process.exit(3),
  diverge: () => step++,
  hang: () => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0),
  /** The file is a named pipe without a writer. */
  block: () => readFileSync("pipe"),
};

export interface Fault {
  readonly fault: keyof typeof FAULTS;
  /** "ledger" is the ledger's own thread. "main" is the thread of a node that has no such thread. */
  readonly thread: "main" | "ledger";
}

if (workerData) {
  const hasNoThreads = workerData.sealstoneNode?.config.file !== undefined;
  const channel = new BroadcastChannel("faults");
  channel.onmessage = (event) => {
    const { fault, thread } = (event as MessageEvent).data as Fault;
    if (thread !== (hasNoThreads ? "main" : workerData.name)) return;
    if (fault === "hang" || fault === "block") channel.postMessage({ thread: "program" });
    FAULTS[fault]();
  };
}
