/** Ignores all bids and builds its own blocks. This breaks no rule, and nothing may be lost except the bid's value. */

import { defineStrategy } from "./definition.ts";

export const bidCensoring = defineStrategy({
  onReceive({ kind }, { from, drop, note }) {
    if (kind !== "bid") return;
    note(`leaves a bid of ${from} unheard`);
    drop();
  },
});
