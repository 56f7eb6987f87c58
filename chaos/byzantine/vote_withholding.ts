/** Withholds its votes, commit votes or timeouts from all or some validators, chosen anew in each view. The others must reach a quorum
 *  without it (R3) or leave the view (R5, R6), and certificates are forwarded to validators that lack them (R3). */

import type { ValidatorIndex } from "../../types/ids.ts";
import { isAmongKinds, type MessageKind } from "../scenario/manifest.ts";
import { createFifoMap } from "./memory.ts";
import type { ByzantineContext, Strategy } from "./strategy.ts";
import { othersOf, properSubset, unchanged } from "./vote_payloads.ts";

interface Plan {
  readonly kinds: readonly MessageKind[];
  readonly deprived: readonly ValidatorIndex[];
}

const VIEWS_MAX = 64;
const CHOICES: readonly (readonly MessageKind[])[] = [
  ["vote"],
  ["commit"],
  ["timeout"],
  ["vote", "commit"],
  ["commit", "timeout"],
  ["vote", "commit", "timeout"],
];

export function createVoteWithholding(): Strategy {
  const plans = createFifoMap<number, Plan>(VIEWS_MAX);
  return {
    onSend(message, { to, kind }, context) {
      if (message.type !== "vote" || message.vote.validator !== context.self) return unchanged(message);
      const { view } = message.vote.ballot;
      if (!context.acts(view)) return unchanged(message);
      const plan = plans.ensure(view, () => planFor(context));
      if (!isAmongKinds(plan.kinds, kind) || !plan.deprived.includes(to)) return unchanged(message);
      context.note(view, `withholds its ${kind} from ${to}`);
      return [];
    },
  };
}

function planFor(context: ByzantineContext): Plan {
  const others = othersOf(context);
  return {
    kinds: context.stream.pick(CHOICES),
    deprived: context.stream.chance(0.5) ? others : properSubset(others, context),
  };
}
