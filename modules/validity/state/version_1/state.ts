/** Version 1 of validity, for the chains that have it (ZK19). */

import { type Handlers, implement } from "../../../../ledger/modules/interface.ts";
import { validityV1 } from "../../api.ts";
import type { Context } from "../context.ts";
import { handlersOf } from "../handlers.ts";

export const state = implement(validityV1, (context) => handlersOf(context as unknown as Context) as Handlers<typeof validityV1>);
