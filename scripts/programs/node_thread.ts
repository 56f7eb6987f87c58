/** The program of a node's threads. Each imports only its own part. */

import { runThread } from "../../node/threads/worker.ts";

runThread({
  parts: {
    ledger: async () => (await import("../../node/ledger/thread.ts")).ledgerPart,
    history: async () => (await import("../../node/history/thread/part.ts")).runHistory,
    admission: async () => (await import("../../node/ingress/thread/part.ts")).admissionPart,
  },
  modules: async () => (await import("../../modules/list.ts")).LISTED_MODULES,
});
