/** What the panel runs in the dashboard's worker. The module's declaration is loaded with the first task. */

import type { Tasks } from "../../../../client/dashboard/proof/worker.ts";

export const tasks: Tasks = {
  blob: async ({ number }: { readonly number: number }, node) => (await import("../client/light.ts")).proveBlob(node, number),
};
