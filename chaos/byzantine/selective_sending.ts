/** In each view, sends all its messages (proposals, votes, certificates, transactions, sync) to only some validators. The others must get
 *  what they need from third parties (R3 forwards certificates, R7 fetches blocks), and no view may hang (R5). */

import { defineStrategy } from "./definition.ts";
import { createFifoMap } from "./memory.ts";
import { properSubset } from "./vote_payloads.ts";

const VIEWS_MAX = 64;

export const selectiveSending = defineStrategy({
  memory: () => createFifoMap<number, readonly number[]>(VIEWS_MAX),
  onSend({ kind }, context) {
    const { to, view, memory: favoured, random, acts, drop, note } = context;
    if (!acts(view) || favoured.ensure(view, () => properSubset(context.others, random)).includes(to)) return;
    note(`keeps its ${kind} from ${to}`);
    drop();
  },
});
