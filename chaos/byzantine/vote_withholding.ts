/** Withholds its votes, commit votes or timeouts from all or some validators, chosen anew in each view. The others must reach a quorum
 *  without it (R3) or leave the view (R5, R6), and certificates are forwarded to validators that lack them (R3). */

import { isAmongKinds, type MessageKind } from "../scenario/manifest.ts";
import { defineStrategy, type StrategyContext } from "./definition.ts";
import { createFifoMap } from "./memory.ts";
import { properSubset } from "./vote_payloads.ts";

interface Plan {
  readonly kinds: readonly MessageKind[];
  readonly deprived: readonly number[];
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

export const voteWithholding = defineStrategy({
  memory: () => createFifoMap<number, Plan>(VIEWS_MAX),
  onSend(message, context) {
    const { self, to, memory: plans, acts, drop, note } = context;
    if (!("signer" in message) || message.signer !== self || !acts()) return;
    const plan = plans.ensure(message.view, () => planFor(context));
    if (!isAmongKinds(plan.kinds, message.kind) || !plan.deprived.includes(to)) return;
    note(`withholds its ${message.kind} from ${to}`);
    drop();
  },
});

function planFor({ others, random }: StrategyContext): Plan {
  return { kinds: random.pick(CHOICES), deprived: random.chance(0.5) ? others : properSubset(others, random) };
}
