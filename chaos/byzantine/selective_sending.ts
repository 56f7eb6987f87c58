/** In each view, sends all its messages (proposals, votes, certificates, transactions, sync) to only some validators. The others must get
 *  what they need from third parties (R3 forwards certificates, R7 fetches blocks), and no view may hang (R5). */

import type { ValidatorIndex } from "../../types/ids.ts";
import { createFifoMap } from "./memory.ts";
import type { Strategy } from "./strategy.ts";
import { othersOf, properSubset, unchanged } from "./vote_payloads.ts";

const VIEWS_MAX = 64;

export function createSelectiveSending(): Strategy {
  const favoured = createFifoMap<number, readonly ValidatorIndex[]>(VIEWS_MAX);
  return {
    onSend(message, { to, kind }, context) {
      const { view } = context.status;
      if (!context.acts(view)) return unchanged(message);
      const friends = favoured.ensure(view, () => properSubset(othersOf(context), context));
      if (friends.includes(to)) return unchanged(message);
      context.note(view, `keeps its ${kind} from ${to}`);
      return [];
    },
  };
}
