/** Sends whatever clients hand it to the other validators as its own batches, past admission control and the bounds of its pool. A
 *  scenario's squatter sends to this validator first (W9). */

import { ValidatorIndex } from "../../types/ids.ts";
import type { Strategy } from "./strategy.ts";

export function createUncheckedBatches(): Strategy {
  return {
    onSubmit(transactions, context) {
      const { view } = context.status;
      if (!context.acts(view)) return;
      context.note(view, `sends ${transactions.length} transactions on without admission control`);
      for (let to = 0; to < context.count; to++)
        if (to !== context.self) context.send(ValidatorIndex.of(to), { type: "transactions", transactions }, 0);
    },
  };
}
