/** `expectTakeover`: within `TAKEOVER_MS_MAX` of a fault of the active node, the other node sends a vote. With sealing it also sends shares, and
 *  executes a sealed block that no node had executed at the fault. RS14: a handover does the same, and loses at most one view.
 *  RS13, RS14: a node that a partition cuts off from all other validators owes none of this. Instead, its validator must vote again in
 *  time after the fault or the partition, whichever node has the lease. It must go on voting until another fault begins or ends. */

import type { Scenario } from "../scenario/manifest.ts";
import { nodesOfValidator, type SignerFault, type SignerFaultType, TAKEOVER_MS_MAX, validatorOfNode } from "../scenario/signer_plan.ts";
import type { TraceEvent, TraceEventOf } from "../trace/events.ts";
import { isVote } from "../trace/vote_kinds.ts";
import type { Checker, Violation } from "./checker.ts";
import { milliseconds, reporterOf } from "./violations.ts";

const reportViolation = reporterOf("progress", "liveness");

/** RS13: how long a new holder may keep the lease without a link. */
const FIRST_LINK_MS = 20_000;
/** The faults that leave the lease with the active node while its standby is cut off. */
const KEEPING_FAULTS: readonly SignerFaultType[] = ["handover", "hungDisk", "stuckWorkers", "partition"];

interface Takeover {
  readonly began: TraceEventOf<"signer">;
  readonly fault: SignerFaultType;
  readonly withinMs: number;
  /** The node that has to take over. */
  readonly node: number;
  readonly executedHeight: number;
  readonly owed: Set<"vote" | "send shares" | "execute a sealed block">;
  readonly lostViews: Set<number>;
}

/** The last fault of a validator whose standby is cut off. */
interface Recovery extends Pick<Takeover, "began" | "fault" | "withinMs" | "node"> {
  /** The validator's last vote, or the end of the fault or partition if that is later. */
  silentSinceUs: number;
  hasVoted: boolean;
  /** Another fault has begun or ended since, so only the first vote is owed. */
  isInterrupted: boolean;
}

export function createTakeoverChecker(scenario: Scenario): Checker {
  /** The groups of each partition in force, by the fault's index. */
  const partitions = new Map<number, readonly (readonly number[])[]>();
  const recoveries = new Map<number | undefined, Recovery>();
  let open: Takeover[] = [];
  let executedHeight = 0;

  function isCutOff(node: number): boolean {
    const own = validatorOfNode(scenario, node);
    const isPeer = (other: number): boolean => (validatorOfNode(scenario, other) ?? own) !== own;
    return [...partitions.values()].some((groups) => !groups.some((group) => group.includes(node) && group.some(isPeer)));
  }

  function onFault({ index, fault: { action }, edge, atUs }: TraceEventOf<"fault">): void {
    if (action.type === "partition" && edge === "begin") partitions.set(index, action.groups);
    else partitions.delete(index);
    for (const recovery of recoveries.values()) {
      recovery.isInterrupted = true;
      if (!isCutOff(recovery.node)) recovery.silentSinceUs = Math.min(recovery.silentSinceUs, atUs);
    }
  }

  function validateRecoveries(event: TraceEvent): Violation | undefined {
    for (const [validator, { hasVoted, isInterrupted }] of recoveries) if (hasVoted && isInterrupted) recoveries.delete(validator);
    const late = [...recoveries.values()].find(({ silentSinceUs, withinMs }) => event.atUs > silentSinceUs + withinMs * 1_000);
    if (late !== undefined) {
      recoveries.delete(late.began.validator);
      return silenceOf(late, event.atUs);
    }
    if (event.type !== "sent" || event.message.type !== "vote" || !isVote(event.message.vote.ballot.kind)) return undefined;
    const recovery = recoveries.get(validatorOfNode(scenario, event.from));
    if (recovery === undefined || event.atUs < recovery.silentSinceUs) return undefined;
    recovery.silentSinceUs = event.atUs;
    recovery.hasVoted = true;
    return undefined;
  }

  function begin(began: TraceEventOf<"signer">, fault: SignerFaultType): void {
    for (const recovery of recoveries.values()) recovery.isInterrupted = true;
    const withinMs = TAKEOVER_MS_MAX[fault];
    if (withinMs === undefined) return;
    const node = nodesOfValidator(scenario, began.validator).find((other) => other !== began.node) as number;
    if (isCutOff(node)) {
      const forMs = durationMsOf(scenario, began, fault);
      const mayMove = !KEEPING_FAULTS.includes(fault);
      const silentSinceUs = Math.max(began.atUs + forMs * 1_000, recoveries.get(began.validator)?.silentSinceUs ?? 0);
      const recovery = { began, fault, node, withinMs: withinMs + (mayMove ? FIRST_LINK_MS : 0), silentSinceUs };
      recoveries.set(began.validator, { ...recovery, hasVoted: false, isInterrupted: false });
      return;
    }
    const owed: Takeover["owed"] = new Set(scenario.sealing === undefined ? ["vote"] : ["vote", "send shares", "execute a sealed block"]);
    open.push({ began, fault, withinMs, node, executedHeight, owed, lostViews: new Set() });
  }

  return {
    invariant: "progress",
    interests: ["signer", "fault", "sent vote", "sent shares", "finalized", "enteredView", "sizes"],
    observesBuilders: true,
    observe(event) {
      const due = open.filter(({ began, withinMs }) => event.atUs > began.atUs + withinMs * 1_000);
      open = open.filter((each) => !due.includes(each));
      for (const takeover of open) note(takeover, event);
      const silence = validateRecoveries(event);
      if (event.type === "fault") onFault(event);
      if (event.type === "finalized") executedHeight = Math.max(executedHeight, event.blocks.at(-1)?.header.height ?? 0);
      if (event.type === "signer" && event.what.type === "fault") begin(event, event.what.fault);
      return due.flatMap((takeover) => violationOf(takeover, event.atUs) ?? [])[0] ?? silence;
    },
    finish: (atUs) => open.flatMap((takeover) => violationOf(takeover, atUs) ?? [])[0],
  };
}

function note({ node, owed, lostViews, executedHeight }: Takeover, event: TraceEvent): void {
  if (event.type === "enteredView" && (event.by === "TC" || event.by === "KC")) lostViews.add(event.view);
  if (event.type === "sent" && event.from === node) {
    const { message } = event;
    if (message.type === "shares") owed.delete("send shares");
    if (message.type === "vote" && isVote(message.vote.ballot.kind)) owed.delete("vote");
  }
  if (event.type !== "finalized" || event.validator !== node) return;
  if (event.blocks.some(({ header }) => header.sealedCount > 0 && header.height > executedHeight)) owed.delete("execute a sealed block");
}

function violationOf({ began, fault, withinMs, node, owed, lostViews }: Takeover, atUs: number): Violation | undefined {
  const { validator } = began;
  const after = `After the ${fault} of node ${began.node} at ${milliseconds(began.atUs)}`;
  if (owed.size > 0)
    return reportViolation(atUs, [validator], `${after}, node ${node} did not ${[...owed].join(" or ")} within ${withinMs / 1_000} s.`);
  const isCostly = fault === "handover" && lostViews.size > 1;
  return isCostly ? reportViolation(atUs, [validator], `${after}, ${lostViews.size} views were lost.`) : undefined;
}

function durationMsOf({ signers }: Scenario, { validator, atUs }: TraceEventOf<"signer">, type: SignerFaultType): number {
  if (type === "handover") return 0;
  const isStruck = (fault: SignerFault): boolean => fault.validator === validator && fault.type === type && fault.atMs * 1_000 === atUs;
  return signers?.faults.find(isStruck)?.forMs ?? Number.POSITIVE_INFINITY;
}

function silenceOf({ began, fault, withinMs, node, silentSinceUs }: Recovery, atUs: number): Violation {
  const after = `After the ${fault} of node ${began.node} at ${milliseconds(began.atUs)}, with node ${node} cut off`;
  const silence = `validator ${began.validator} did not vote for ${withinMs / 1_000} s from ${milliseconds(silentSinceUs)}`;
  return reportViolation(atUs, [began.validator], `${after}, ${silence}.`);
}
