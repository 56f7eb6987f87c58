/** SP6 in the simulator: the shipped code of p2p/links/proposal_runs.ts between simulated validators. A proposal with runs stays a proposal
 *  for faults and checkers, but its receiver reads nothing of it except the frame of runs. */

import type { WireMessage } from "../../chaos/trace/events.ts";
import { leastDeltaMsOf } from "../../consensus/distance.ts";
import { hashEach } from "../../crypto/hashes.ts";
import type { ReplicaInput } from "../../engine/replica/interface.ts";
import { NETWORK_LIMITS } from "../../p2p/limits.ts";
import { NAMED_TRANSACTIONS_MIN } from "../../p2p/links/batch_directory.ts";
import { createProposalRuns } from "../../p2p/links/proposal_runs.ts";
import { CONTROL_RUNS, CONTROL_WHOLE_REQUEST } from "../../p2p/wire.ts";
import { assert } from "../../types/assert.ts";
import { ValidatorIndex } from "../../types/ids.ts";
import { decodeMessage, encodeMessage, type Message } from "../../types/message.ts";
import type { PenaltyReason, Sender } from "../../types/sender.ts";
import type { Host } from "./host.ts";

export interface SimulatedRuns {
  noteBatch(author: ValidatorIndex | "self", transactions: readonly Uint8Array[]): void;
  /** What each node gets of a broadcast. */
  versionsOf(message: Message): (to: number) => WireMessage;
  /** Returns false, and does nothing, unless this is a validator's control frame of runs. */
  take(sender: Sender, frame: Uint8Array): boolean;
}

export function createSimulatedRuns(parts: {
  readonly index: number;
  readonly host: Host;
  /** Strategies rewrite whole proposals, so a Byzantine validator sends no runs of its own accord. */
  readonly byzantineValidator: object | undefined;
  readonly after: (ms: number, act: () => void) => void;
  readonly send: (to: number, message: WireMessage) => void;
  readonly input: (input: ReplicaInput) => void;
  readonly penalize: (sender: Sender, reason: PenaltyReason) => void;
}): SimulatedRuns {
  const { index, host, send } = parts;
  const { weights, protocol } = host.fixture.scenario;
  const onMalformed = (from: number): void => parts.penalize(host.senderOf(from, index), "malformedMessage");
  const runs = createProposalRuns({
    limits: { ...NETWORK_LIMITS, batchWaitMs: leastDeltaMsOf(protocol) / 2 },
    nowMs: () => host.scheduler.nowUs / 1_000,
    after: parts.after,
    ask: (to, frame) => send(to, { type: "bytes", frame }),
    sendWhole(to, whole) {
      const decoded = decodeMessage(whole);
      assert(decoded.ok, "what we encode decodes");
      send(to, decoded.message);
    },
    onWhole(from, whole) {
      const decoded = decodeMessage(whole);
      if (!decoded.ok || decoded.message.type !== "proposal") return onMalformed(from);
      parts.input({ type: "proposal", from: host.senderOf(from, index), proposal: decoded.message.proposal });
    },
    onMalformed,
  });
  const isLinked = (to: number): boolean => to < weights.length && host.senderOf(index, to).type === "validator";

  return {
    noteBatch(author, transactions) {
      // Most simulated batches are too short to be named, and hashing them would only cost time.
      if (transactions.length >= NAMED_TRANSACTIONS_MIN) runs.noteBatch(author, hashEach(transactions));
    },
    versionsOf(message) {
      if (message.type !== "proposal" || parts.byzantineValidator !== undefined) return () => message;
      const frame = runs.shorten(message.proposal, () => encodeMessage(message));
      return (to) => (frame !== undefined && isLinked(to) && runs.takesRuns(ValidatorIndex.of(to)) ? { ...message, runs: frame } : message);
    },
    take(sender, frame) {
      if (sender.type !== "validator" || (frame[0] !== CONTROL_RUNS && frame[0] !== CONTROL_WHOLE_REQUEST)) return false;
      runs.onFrame(sender.validator, frame);
      return true;
    },
  };
}
