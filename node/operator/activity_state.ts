/** What the log reads from the parts of a running node. */

import { isOwnValidator } from "../../engine/replica/epochs/epochs.ts";
import type { Network } from "../../p2p/interface.ts";
import type { ValidatorSet } from "../../types/votes/validator_set.ts";
import type { VoteArrivals } from "../driver/vote_arrivals.ts";
import type { TransactionTracker } from "../ingress/transaction_tracker.ts";
import type { Machine } from "../machine/machine.ts";
import { linkedKeysOf } from "../network/linked_validators.ts";
import { currentValidators } from "../network/validator_links.ts";
import { blockTimeAheadMsOf } from "../rpc/diagnostics/clock_message.ts";
import { inactiveMessage, strangeKeyMessage } from "../rpc/diagnostics/inactive_message.ts";
import { lacksLease } from "../rpc/diagnostics/signer_message.ts";
import { votingAt } from "../rpc/diagnostics/voting.ts";
import { whyNotFinalAt } from "../rpc/diagnostics/why_not_final.ts";
import { whyNotLinked } from "../rpc/diagnostics/why_not_linked.ts";
import { describeKeygen } from "../rpc/readers/sealing_response.ts";
import type { ActivityLogOptions } from "./activity_log.ts";

export function activityState(parts: {
  readonly machine: Pick<Machine, "identity" | "replica" | "epochs" | "application" | "remoteSigner">;
  readonly voteArrivals: Pick<VoteArrivals, "statesAt">;
  readonly network: Pick<Network, "peers">;
  readonly tracker: Pick<TransactionTracker, "finality">;
}): ReturnType<ActivityLogOptions["state"]> {
  const { identity, replica, epochs, application, remoteSigner } = parts.machine;
  const { peers } = parts.network;
  const { p50Ms, p99Ms } = parts.tracker.finality;
  const { status } = replica;
  const members = epochs === undefined || epochs.isFixed ? undefined : { ...epochs, members: application.query("candidates").all };
  const refusal = members && inactiveMessage(members, status);
  const current = { replica: status, ...currentValidators(parts.machine, peers), ...(lacksLease(status) && { self: undefined }) };
  const voteArrivals = parts.voteArrivals.statesAt(performance.now());
  const voting = votingAt({ ...current, genesis: identity.genesis, remoteSigner, refusal, voteArrivals });
  return {
    height: status.executedHeight,
    view: status.view,
    peers: peers.length,
    isCatchingUp: status.isCatchingUp,
    hasStoppedSigning: status.hasStoppedSigning || refusal !== undefined,
    whyNotFinal: refusal ?? whyNotFinalAt(current),
    whySilent: voting?.state === "silent" ? (voting.why ?? undefined) : undefined,
    whyNotLinked: whyNotLinked({
      linkedKeys: linkedKeysOf(parts.machine, peers),
      genesis: identity.genesis,
      identity: { validator: identity.self },
      replica: status,
      epochs: members,
    }),
    blockTimeAheadMs: blockTimeAheadMsOf(status),
    p50Ms,
    p99Ms,
  };
}

/** Describes the sealing key and the validator set in messages that are logged once each. It is called after every block, so it must be
 *  cheap. */
export function standingOf({ keygen, epochs, application }: Pick<Machine, "keygen" | "epochs" | "application">): readonly string[] {
  const sentences = [keygen && describeKeygen(keygen.status)];
  if (epochs !== undefined && !epochs.isFixed) {
    const { state, next } = epochs.machine;
    const activeValidatorsOf = ({ epoch, validators }: ValidatorSet): string => {
      const validatorIndex = validators.findIndex((validator) => isOwnValidator(epochs.own, validator));
      return `epoch ${epoch} has ${validators.length} validators, and this node ${validatorIndex < 0 ? "is not one" : `is v${validatorIndex}`}`;
    };
    const members = application.query("candidates").all;
    sentences.push(activeValidatorsOf(state.set), next && `the validators are about to change: ${activeValidatorsOf(next.set)}`);
    sentences.push(strangeKeyMessage({ members, own: epochs.own }));
  }
  return sentences.filter((message) => message !== undefined);
}
