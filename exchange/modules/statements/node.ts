/** Statements in a node: a metric of watched accounts. Their movements are ordinary events. */

import type { NodeModule } from "../../../node/modules/interface.ts";
import { statements } from "./api.ts";

export const node: NodeModule = {
  addMetrics({ gauge }, view) {
    gauge("statements_watched_accounts", "Accounts whose movements the chain records.", () => {
      const active = view.core.declared?.active.find(({ api }) => api.id === statements.id && api.name === statements.name);
      return active?.tables.watched?.count;
    });
  },
};
