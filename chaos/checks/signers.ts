/** Validators with a remote signer. RS2 No two signatures that a signer has released are evidence, whoever asked and whether or not they
 *  were sent. RS3 Each was on its disk first. RS4, RS6, RS10 An honest node is refused only for want of the lease, and never stops its
 *  signer. RS19 The block of each released vote or keep is on that signer's disk.
 *  RS10 A node sends a vote or keep only for a block that it has stored. */

import { namesBlock } from "../../types/votes/skip.ts";
import type { VotePayload } from "../../types/votes/vote.ts";
import type { Scenario } from "../scenario/manifest.ts";
import { hasSigner, validatorOfNode } from "../scenario/signer_plan.ts";
import type { TraceEvent, TraceEventOf } from "../trace/events.ts";
import { isOfBuilders } from "../trace/events.ts";
import type { SignedPayload, SignerEvent } from "../trace/signer_events.ts";
import { areEvidence } from "../trace/vote_kinds.ts";
import type { CheckedCluster, Checker, Violation } from "./checker.ts";
import { brief, reporterOf } from "./violations.ts";

const reportConflict = reporterOf("signedOnce", "safety");
const reportUnrecorded = reporterOf("recordBeforeSignature", "safety");
const reportInvalid = reporterOf("validity", "safety");
const reportStall = reporterOf("progress", "liveness");

/** For the checkers that take a validator for one node with its own safety records. */
export function withLocalKeys<Cluster extends Pick<CheckedCluster, "honest">>(cluster: Cluster, scenario: Scenario): Cluster {
  if (scenario.signers === undefined) return cluster;
  return { ...cluster, honest: new Set([...cluster.honest].filter((validator) => !hasSigner(scenario, validator))) };
}

/** The checker sees what a second node does as the doing of its validator. */
export function withSecondNodes(checker: Checker, scenario: Scenario): Checker {
  if (scenario.signers === undefined) return checker;
  return {
    ...checker,
    observesBuilders: true,
    observe(event) {
      if ("from" in event && "to" in event) {
        const [from, to] = [validatorOfNode(scenario, event.from), validatorOfNode(scenario, event.to)];
        return from === undefined || to === undefined ? undefined : checker.observe({ ...event, from, to });
      }
      if (!("validator" in event)) return checker.observe(event);
      const validator = validatorOfNode(scenario, event.validator);
      return validator === undefined ? undefined : checker.observe({ ...event, validator });
    },
  };
}

/** The checker sees the inclusion lists of both nodes of a validator. A new holder's list may name less than its predecessor's. */
export function withSecondNodesLists(checker: Checker, scenario: Scenario | undefined): Checker {
  if (scenario?.signers === undefined) return checker;
  return {
    ...checker,
    observesBuilders: true,
    observe(event) {
      if (event.type === "sent" && event.message.type === "list")
        return checker.observe({ ...event, from: validatorOfNode(scenario, event.from) ?? event.from });
      return isOfBuilders(event, scenario.weights.length) ? undefined : checker.observe(event);
    },
  };
}

/** While a validator's first node is lost, the checker sees the second one in its place. */
export function withSurvivors(checker: Checker, scenario: Scenario): Checker {
  if (scenario.signers?.faults.some(({ type }) => type === "lose") !== true) return checker;
  const lost = new Set<number | undefined>();
  return {
    ...checker,
    interests: [...(checker.interests ?? []), "signer"],
    observesBuilders: true,
    observe(event) {
      if (event.type === "signer") return void (event.what.type === "fault" && event.what.fault === "lose" && lost.add(event.node));
      if (event.type === "phase" && event.phase === "heal") lost.clear();
      if (!("validator" in event) || event.validator < scenario.weights.length) return checker.observe(event);
      const validator = validatorOfNode(scenario, event.validator);
      return validator !== undefined && lost.has(validator) ? checker.observe({ ...event, validator }) : undefined;
    },
  };
}

export function createSignersChecker(scenario: Scenario): Checker {
  /** By validator, epoch and view. */
  const released = new Map<string, SignedPayload[]>();
  /** By node and block. */
  const stored = new Set<string>();

  function onReleased(
    { atUs, validator }: TraceEventOf<"signer">,
    { payload, isRecorded, isHostile, hasBlock }: Extract<SignerEvent, { type: "released" }>,
  ): Violation | undefined {
    const key = `${validator} ${payload.epoch} ${payload.view}`;
    const earlier = released.get(key) ?? [];
    const what = `The signer of validator ${validator} released ${nameOf(payload)}`;
    const other = earlier.find((each) => areConflicting(each, payload));
    if (other !== undefined) return reportConflict(atUs, [validator], `${what} after ${nameOf(other)}.`);
    if (!isRecorded) return reportUnrecorded(atUs, [validator], `${what} that is not on its disk.`);
    if (earlier.some((each) => each.kind === payload.kind && each.blockHash === payload.blockHash)) return undefined;
    released.set(key, [...earlier, payload]);
    if (isHostile || payload.kind === "proposal" || !needsBlock({ ...payload, kind: payload.kind })) return undefined;
    return hasBlock === false ? reportUnrecorded(atUs, [validator], `${what}, and that block is not on its disk.`) : undefined;
  }

  function onSigner(event: TraceEventOf<"signer">): Violation | undefined {
    const { atUs, validator, node, what } = event;
    if (what.type === "released") return onReleased(event, what);
    if (what.type === "stopped") return reportStall(atUs, [validator], `The signer of validator ${validator} has stopped signing.`);
    if (what.type !== "refused" || what.refusal === "noLease") return undefined;
    return reportStall(atUs, [validator], `Node ${node} asked its signer for ${nameOf(what.payload)}, and was refused: ${what.refusal}.`);
  }

  function onSent({ atUs, from, message }: TraceEventOf<"sent">): Violation | undefined {
    const validator = validatorOfNode(scenario, from);
    if (message.type !== "vote" || validator === undefined || !hasSigner(scenario, validator)) return undefined;
    const { ballot } = message.vote;
    if (!needsBlock(ballot) || stored.has(`${from} ${ballot.blockHash}`)) return undefined;
    return reportInvalid(atUs, [validator], `Node ${from} sent ${nameOf(ballot)}, and has not stored that block.`);
  }

  return {
    invariant: "signedOnce",
    interests: ["signer", "saved", "sent vote"],
    observesBuilders: true,
    observe(event: TraceEvent) {
      if (event.type === "saved") for (const { blockHash } of event.durable.blocks) stored.add(`${event.validator} ${blockHash}`);
      if (event.type === "sent") return onSent(event);
      return event.type === "signer" ? onSigner(event) : undefined;
    },
  };
}

/** A commit vote follows a QC, so a quorum has its block. */
const needsBlock = (ballot: VotePayload): boolean => ballot.kind !== "commit" && namesBlock(ballot);

function areConflicting(left: SignedPayload, right: SignedPayload): boolean {
  if (left.kind === "proposal" || right.kind === "proposal") return left.kind === right.kind && left.blockHash !== right.blockHash;
  return areEvidence({ ...left, kind: left.kind }, { ...right, kind: right.kind });
}

const nameOf = ({ kind, epoch, view, height, blockHash }: SignedPayload): string =>
  `a ${kind} of epoch ${epoch} and view ${view}${kind === "timeout" ? "" : ` for block ${brief(blockHash)} at height ${height}`}`;
