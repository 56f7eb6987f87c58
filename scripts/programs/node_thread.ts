/** The program of a node's threads. Each imports only its own part. */

import { runThread } from "../../node/threads/worker.ts";

runThread({
  parts: {},
  modules: async () => (await import("../../modules/index.ts")).MODULES,
});
