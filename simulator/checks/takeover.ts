/** `expectTakeover`: within `TAKEOVER_MS_MAX` of a fault of the active node, the other node sends a vote. With sealing it also sends shares, and
 *  executes a sealed block that no node had executed at the fault. RS14: a handover does the same, and loses at most one view. */

import type { Scenario } from "../scenario/manifest.ts";
import { nodesOfValidator, type SignerFaultType, TAKEOVER_MS_MAX } from "../scenario/signer_plan.ts";
import type { TraceEvent, TraceEventOf } from "../trace/events.ts";
import { isVote } from "../trace/vote_kinds.ts";
import type { Checker, Violation } from "./checker.ts";
import { milliseconds, reporterOf } from "./violations.ts";

const reportViolation = reporterOf("progress", "liveness");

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

export function createTakeoverChecker(scenario: Scenario): Checker {
  let open: Takeover[] = [];
  let executedHeight = 0;

  function begin(began: TraceEventOf<"signer">, fault: SignerFaultType): void {
    const withinMs = TAKEOVER_MS_MAX[fault];
    if (withinMs === undefined) return;
    const node = nodesOfValidator(scenario, began.validator).find((other) => other !== began.node) as number;
    const owed: Takeover["owed"] = new Set(scenario.sealing === undefined ? ["vote"] : ["vote", "send shares", "execute a sealed block"]);
    open.push({ began, fault, withinMs, node, executedHeight, owed, lostViews: new Set() });
  }

  return {
    invariant: "progress",
    interests: ["signer", "sent vote", "sent shares", "finalized", "enteredView", "sizes"],
    observesBuilders: true,
    observe(event) {
      const due = open.filter(({ began, withinMs }) => event.atUs > began.atUs + withinMs * 1_000);
      open = open.filter((each) => !due.includes(each));
      for (const takeover of open) note(takeover, event);
      if (event.type === "finalized") executedHeight = Math.max(executedHeight, event.blocks.at(-1)?.header.height ?? 0);
      if (event.type === "signer" && event.what.type === "fault") begin(event, event.what.fault);
      return due.flatMap((takeover) => violationOf(takeover, event.atUs) ?? [])[0];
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
