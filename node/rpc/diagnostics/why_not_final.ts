/** Explains in one message why nothing becomes final right now, and who has to act. The result is null when all is well. */

import { isOwnValidator } from "../../../engine/replica/epochs/epochs.ts";
import type { ReplicaStatus } from "../../../engine/replica/interface.ts";
import type { PeerInfo } from "../../../p2p/interface.ts";
import { BLOCK_TIME_DRIFT_MS_MAX } from "../../../types/limits.ts";
import { isQuorum } from "../../../types/votes/validator_set.ts";
import { OTHER_CHAIN } from "../../config/checkpoint.ts";
import type { NodeCore } from "../core.ts";
import { type ClockView, clockMessage, clocksOf, describeSpan } from "./clock_message.ts";
import { inactiveMessage } from "./inactive_message.ts";
import { lacksLease, signerMessage } from "./signer_message.ts";
import { stopMessage } from "./stop_message.ts";

export interface FinalityView extends ClockView {
  readonly replica: ReplicaStatus;
  /** Validators with a direct link to us. */
  readonly connected: ReadonlySet<number>;
  /** Our wall clock time. */
  readonly wallMs: number;
  /** The lowest block that a peer ahead of us claims to have. Undefined if none is ahead. */
  readonly oldestHeightOfPeers?: number | undefined;
}

type Asked = Pick<NodeCore, "replica" | "identity" | "genesis" | "peers" | "epochs" | "remoteSigner">;

/** Our validator index in the current epoch. */
export function indexIn({ identity, epochs, replica }: Pick<NodeCore, "identity" | "epochs" | "replica">): number | undefined {
  if (lacksLease(replica)) return undefined;
  if (epochs === undefined) return identity.validator;
  const validatorIndex = epochs.machine.state.set.validators.findIndex((validator) => isOwnValidator(epochs.own, validator));
  return validatorIndex < 0 ? undefined : validatorIndex;
}

export const whyNotFinalOf = (core: Asked) => {
  const { replica, genesis, peers, epochs } = core;
  const refusal = epochs === undefined || replica.hasDiverged ? undefined : inactiveMessage(epochs, replica);
  if (refusal !== undefined) return refusal;
  const why = whyNotFinalAt({
    replica,
    self: indexIn(core),
    validators: epochs?.machine.state.set.validators ?? genesis.validators,
    peers,
  });
  const ofSigner = why === null || replica.hasStoppedSigning ? undefined : signerMessage(core);
  return ofSigner === undefined ? why : `${why}; ${ofSigner}`;
};

/** Like `whyNotFinalOf`, for callers that have no `NodeCore`. */
export function whyNotFinalAt(state: {
  readonly replica: ReplicaStatus;
  readonly self: number | undefined;
  readonly validators: readonly { readonly weight: number }[];
  readonly peers: readonly Pick<PeerInfo, "validator" | "clockAheadMs" | "status">[];
}): string | null {
  const { replica, self, validators, peers } = state;
  const connected = new Set<number>(peers.flatMap(({ validator }) => (validator === undefined ? [] : [validator])));
  const clocks = clocksOf(peers);
  const oldest = peers.flatMap(({ status }) =>
    status !== undefined && status.finalHeight > replica.executedHeight ? status.oldestHeight : [],
  );
  const oldestHeightOfPeers = oldest.length === 0 ? undefined : Math.min(...oldest);
  const weights = validators.map(({ weight }) => weight);
  return whyNotFinal({ replica, self, weights, connected, clocks, wallMs: Date.now(), oldestHeightOfPeers });
}

/** X8, E38: a differing configuration is the likely cause, and the only one that can be fixed without a restore. */
const DIVERGED =
  'this node\'s state differs from a certified one: it has stopped signing; compare "members" and "markets" in its configuration, and "plan" in its genesis, with the other nodes\': ' +
  "if they differ, correct them and start the node again; if not, restore the node from a healthy one";

/** E25: messages for a catch-up that is blocked on a checkpoint. */
const OBSTACLES = {
  checkpointAwaited:
    'catching up to the "checkpoint" of the configuration; if the height does not grow, no peer has that block: compare it with what `sealstone checkpoint` prints',
  checkpointNeeded:
    'the validators changed more than ten days ago, and their old keys may be in other hands; put what `sealstone checkpoint` prints for a node that you trust into the configuration as "checkpoint", and start this node again',
  otherChain: OTHER_CHAIN,
} as const;

export function whyNotFinal(view: FinalityView): string | null {
  const { replica, self } = view;
  if (replica.hasDiverged) return DIVERGED;
  if (replica.obstacle !== undefined) return OBSTACLES[replica.obstacle];
  if (replica.hasStoppedSigning) return stopMessage(replica);
  if (replica.isCatchingUp) return catchUpMessage(view);
  if (replica.waitingFor === "idle") return null;
  const unreachable = quorumMessage(view);
  if (unreachable !== undefined) return unreachable;
  const clocks = clockMessage(view);
  if (replica.waitingFor === "genesisTime") return genesisMessage(view, clocks);
  if (clocks !== undefined && STUCK_BY_CLOCKS.has(replica.waitingFor)) return `view ${replica.view}: ${clocks}`;
  const prefix = `view ${replica.view}`;
  const leader = replica.leader === self ? "this node" : `v${replica.leader}`;
  switch (replica.waitingFor) {
    case "start":
      return "starting: asks the others what they hold of this validator's signatures";
    case "proposal":
      if (replica.consecutiveTimeouts > 0)
        return `${prefix}: waiting for ${leader} to propose, after ${replica.consecutiveTimeouts} lost views`;
      return `${prefix}: waiting for ${leader} to propose`;
    case "body":
      return `${prefix}: waiting for transactions of ${leader}'s proposal that have not arrived yet`;
    case "votes":
      return replica.awaitedVotes?.kind === "commit"
        ? `${prefix}: ${votesMessage(view)}`
        : `${prefix}: ${leader} proposed; ${votesMessage(view)}`;
    case "timeouts":
      if (replica.awaitedVotes?.rejecters !== undefined) return `${prefix}: ${rejectionMessage(view, replica.awaitedVotes.rejecters)}`;
      if (replica.awaitedVotes?.kind === "keep")
        return `${prefix}: ${leader}'s fast block got too few votes; ${votesMessage(view)}. ${KEEP_HINT}`;
      return `${prefix}: ${timeoutCause(view, leader)}; ${votesMessage(view)}. If this lasts, those are down or cut off, and the rest is no quorum`;
    case "lists":
      return `${prefix}: this node leads it and lacks transactions that the validators' inclusion lists name; it asks for them`;
    case "openings":
      return decryptionMessage(replica);
    case "certificates":
      return `${prefix}: waiting for certificates of skipped views from peers`;
    case "catchUp":
      return "catching up with final blocks";
    case "stopped":
      return "this node has stopped";
    case "blockTime":
      return `${prefix}: ${leader}'s block is dated ${aheadOf(view)} ahead of this node's clock, which votes for at most ${DRIFT_SECONDS} s: one of the two clocks is off; compare them with a time server`;
    default:
      return replica.waitingFor satisfies never;
  }
}

/** E30: state sync takes the place of pruned blocks. */
function catchUpMessage({ replica: { executedHeight }, oldestHeightOfPeers = 0 }: FinalityView): string {
  const prefix = `catching up: executed height ${executedHeight}`;
  if (oldestHeightOfPeers <= executedHeight + 1) return `${prefix}, asking peers for final blocks`;
  const pruned = `all peers that are ahead have pruned block ${executedHeight + 1}, and begin with ${oldestHeightOfPeers} or later`;
  return `${prefix}; ${pruned}. This node loads a snapshot once they offer one, unless it is an archive that has blocks; if the height does not grow, see its log, or connect it with an archive`;
}

/** A node cannot tell a leader that is down from one that it is cut off from, so it says only what it has seen. */
function timeoutCause({ replica, self }: FinalityView, leader: string): string {
  if (replica.awaitedVotes?.hasProposal === true) return `${leader} proposed, but the view timed out`;
  return replica.leader === self ? "this node leads it and has not proposed" : `no proposal of leader ${leader} has reached this node`;
}

/** FF13: validators that disagree on a fast block halt the chain. */
const HALT_RUNBOOK = 'see "After a halt" in the manual';
const KEEP_HINT = `If this lasts, those are down, cut off, or reject the block: compare their logs and versions; ${HALT_RUNBOOK}`;

/** FF16, FF17: the block's voters have changed their validation result, and the view waits for the others. */
function rejectionMessage({ weights }: FinalityView, rejecters: readonly number[]): string {
  const missing = weights.flatMap((_, index) => (rejecters.includes(index) ? [] : [index]));
  const rest = missing.length === 0 ? "" : `, not yet by ${names(missing)}`;
  const advice = `If this lasts, restart all validators with the corrected release; ${HALT_RUNBOOK}`;
  return `its fast block is rejected by ${names(rejecters)}${rest}. ${advice}`;
}

/** States in which a vote, or a block to vote for, is missing. */
const STUCK_BY_CLOCKS: ReadonlySet<ReplicaStatus["waitingFor"]> = new Set(["proposal", "votes", "timeouts", "certificates", "blockTime"]);
const DRIFT_SECONDS = BLOCK_TIME_DRIFT_MS_MAX / 1_000;

const aheadOf = ({ replica, wallMs }: FinalityView): string => describeSpan(Math.max(0, (replica.awaitedTimeMs ?? wallMs) - wallMs));

function genesisMessage(view: FinalityView, clocks: string | undefined): string {
  const at = new Date(view.replica.awaitedTimeMs ?? 0).toISOString();
  const rest = clocks ?? "if that is not meant, compare this node's clock and the time in genesis";
  return `the chain begins at its genesis time, ${at}, which is ${aheadOf(view)} ahead of this node's clock; ${rest}`;
}

/** Describes final blocks that are not decrypted yet, and whose shares or seeds are missing. */
function decryptionMessage({ sealing }: ReplicaStatus): string {
  const final = (sealing?.openings ?? []).filter(({ isFinal }) => isFinal);
  const [first] = final;
  if (first === undefined) return "final blocks wait to be opened";
  const { height, openedCount, positionCount, waitingFor } = first;
  const whose = waitingFor.length === 0 ? "" : `; waiting for ${names(waitingFor)}`;
  const more = final.length === 1 ? "" : `, and ${final.length - 1} more blocks`;
  return `final block ${height} has ${openedCount} of ${positionCount} sealed transactions open${more}${whose}`;
}

/** Returns a message if the connected validators are not a quorum. */
function quorumMessage({ self, weights, connected }: FinalityView): string | undefined {
  const present = weights.map((_, index) => index === self || connected.has(index));
  const total = sum(weights);
  const weight = sum(weights.filter((_, index) => present[index]));
  if (isQuorum(weight, total)) return undefined;
  const missing = names(weights.flatMap((_, index) => (present[index] ? [] : [index])));
  const count = present.filter(Boolean).length;
  return `${count} of ${weights.length} validators connected (weight ${weight} of ${total}); a quorum needs weight ${quorumWeight(total)}: waiting for ${missing}`;
}

function votesMessage({ replica, weights }: FinalityView): string {
  const { kind, view, from } = replica.awaitedVotes ?? { kind: "vote", view: replica.view, from: [] };
  const weight = sum(from.map((index) => weights[index] ?? 0));
  const observed = new Set<number>(from);
  const silent = weights.flatMap((_, index) => (observed.has(index) ? [] : [index]));
  const rest = silent.length === 0 ? "" : `, not yet ${names(silent)}`;
  const did = {
    vote: "voted",
    fastVote: "voted",
    commit: `made the certified block of view ${view} final`,
    timeout: "gave up the view",
    keep: "signed a keep",
  }[kind];
  return `weight ${weight} of the ${quorumWeight(sum(weights))} needed ${did}${rest}`;
}

/** The smallest whole weight that is a quorum. */
export function quorumWeight(total: number): number {
  return Math.floor((2 * total) / 3) + 1;
}

const names = (indices: readonly number[]): string => indices.map((index) => `v${index}`).join(", ");

const sum = (values: readonly number[]): number => values.reduce((total, value) => total + value, 0);
