/** Version 1 of validity, for the chains that have it (ZK19). */

import { type Handlers, implement } from "../../../../ledger/modules/interface.ts";
import { validityV1 } from "../api.ts";
import type { Context } from "../state/context.ts";
import { handlersOf } from "../state/handlers.ts";

export const state = implement(validityV1, (first) => {
  // Version 1 has no event for an admission.
  const emit = { ...first.emit, admitted: () => undefined };
  return handlersOf({ ...first, emit } as unknown as Context) as Handlers<typeof validityV1>;
});
