/** Proposes, waits until others have voted, then times out its own view early and so tries to take the block back. R5: the leader's
 *  own Timeout is a reason for others to time out, but never after a commit vote; R8: what is final stays in every later chain. */

import type { ValidatorIndex, View } from "../../types/ids.ts";
import { timeoutPayload } from "../../types/votes/vote.ts";
import { createActLedger } from "./act_ledger.ts";
import { createFifoMap } from "./memory.ts";
import type { ByzantineContext, Strategy, UnsignedProposal } from "./strategy.ts";
import { othersOf, properSubset } from "./vote_payloads.ts";

interface Plan {
  readonly epoch: UnsignedProposal["header"]["epoch"];
  readonly view: View;
  /** The kind of vote that triggers the timeout, beside fast votes; `countNeeded` says how many. */
  readonly trigger: "vote" | "commit";
  readonly countNeeded: number;
  readonly recipients: readonly ValidatorIndex[];
  readonly voters: Set<ValidatorIndex>;
  isDone: boolean;
}

const VIEWS_MAX = 64;

export function createRevokedBlock(): Strategy {
  const acts = createActLedger();
  const plans = createFifoMap<number, Plan>(VIEWS_MAX);
  return {
    beforeVote: acts.passVote,
    beforeProposal(proposal, context) {
      const { view } = proposal.header;
      if (!plans.has(view) && context.acts(view)) plans.put(view, planFor(proposal, context));
      return [proposal];
    },
    onReceive(message, from, context) {
      if (message.type !== "vote" || message.vote.validator !== from) return acts.concealed(message, context);
      const { kind, view } = message.vote.ballot;
      const plan = plans.get(view);
      if (plan === undefined || plan.isDone || (kind !== plan.trigger && kind !== "fastVote")) return [message];
      plan.voters.add(from);
      if (plan.voters.size >= plan.countNeeded) revoke(plan, context);
      return [message];
    },
  };

  function revoke(plan: Plan, context: ByzantineContext): void {
    plan.isDone = true;
    const payload = timeoutPayload(plan.epoch, plan.view);
    const vote = context.signVote(payload);
    acts.noteOwn(payload);
    context.note(plan.view, `times out its own block after ${plan.voters.size} ${plan.trigger} ballots, towards ${plan.recipients.length}`);
    for (const to of plan.recipients) context.send(to, { type: "vote", vote }, 0);
  }
}

function planFor({ header }: UnsignedProposal, context: ByzantineContext): Plan {
  const others = othersOf(context);
  const { stream } = context;
  return {
    epoch: header.epoch,
    view: header.view,
    trigger: stream.chance(0.7) ? "vote" : "commit",
    countNeeded: stream.between(1, Math.max(1, Math.min(others.length, Math.ceil((2 * context.count) / 3)))),
    recipients: stream.chance(0.5) ? others : properSubset(others, stream),
    voters: new Set(),
    isDone: false,
  };
}
