/** Bounds: nothing that a peer can grow exceeds its limit. R9: safety records exist only for entered views, one per view above the last
 *  final one. R10: blocks and inputs stay within their limits. R12: one piece of evidence per offender, until finality has passed the
 *  offence. */

import { hasFastFinality } from "../scenario/finality.ts";
import type { Scenario } from "../scenario/manifest.ts";
import type { TraceEventOf } from "../trace/events.ts";
import { outlastsPowerCut } from "../trace/lasting.ts";
import { RecentMap } from "../trace/recent_map.ts";
import type { CheckedCluster, Checker, Violation } from "./checker.ts";
import { createQuorum } from "./quorum.ts";
import { rootViewOf } from "./sets.ts";
import { reporterOf } from "./violations.ts";
import { wipedBy } from "./wiped.ts";

/** The limits from the consensus specification and the simulator's configuration. Some grow with the number of open views (`onSizes`). */
const LIMITS = {
  /** 4,096 inputs from peers, plus the validator's own inputs and responses, which its work in flight bounds. */
  inputQueue: 8_192,
  pendingBlocks: 4_096,
  poolBytes: 4 * 1024 * 1024,
  /** Views ahead of the current one whose votes are kept. */
  futureViews: 16,
  voteKinds: 3,
  /** Views whose inclusion lists are kept: the current one and those ahead. */
  listViews: 5,
  heldBlocks: 64,
} as const;

interface Held {
  view: number;
  /** View of the last final block on disk. */
  finalView: number;
  finalHeight: number;
  /** The final view as of the last write that survives a power cut (V4), and whether the validator restarted there and has finalized
   *  nothing since. */
  lastingView: number;
  isSetBack: boolean;
  /** The highest view whose entry is on record. */
  admittedView: number;
  /** The highest view that the replica may know to be final: from disk, from a block that it ordered, or from a CC that it forwarded,
   *  whose block it may still lack. */
  passedView: number;
  /** By offender, the view of the last offence proven since the validator started. */
  readonly provenView: Map<number, number>;
  /** Second evidence against one offender. It is a violation unless finality turns out to have passed `view`: a CC received in the same
   *  turn is forwarded only after the write. */
  suspicion: { readonly view: number; readonly violation: Violation } | undefined;
}

const reportViolation = reporterOf("bounds", "safety");

export function createBoundsChecker(
  cluster: Pick<CheckedCluster, "honest" | "weights" | "membership">,
  { protocol: { poolTransactionsMax }, sealing, ...switched }: Pick<Scenario, "protocol" | "sealing" | "finality" | "modules">,
): Checker {
  const { honest, weights } = cluster;
  const { provesFinality } = createQuorum(weights, cluster.membership?.seats);
  // FF12: also a fast vote, and a keep for each block that somebody's fast vote names.
  const ballotsMax = LIMITS.voteKinds + (hasFastFinality(switched) ? 1 + weights.length : 0);
  const held = weights.map(
    (): Held => ({
      view: 0,
      finalView: rootViewOf(cluster),
      finalHeight: 0,
      lastingView: rootViewOf(cluster),
      isSetBack: false,
      admittedView: 0,
      passedView: 0,
      provenView: new Map(),
      suspicion: undefined,
    }),
  );

  /** The highest view that an honest validator has entered. */
  let highestView = 0;
  /** By block hash. */
  const blockViews = new RecentMap<string, number>(LIMITS.pendingBlocks);

  function onSaved({ atUs, validator, durable }: TraceEventOf<"saved">): Violation | undefined {
    const own = held[validator] as Held;
    for (const { blockHash, block } of durable.blocks) blockViews.set(blockHash, block.header.view);
    for (const { view, admittedBy } of durable.records) if (admittedBy !== undefined && view > own.admittedView) own.admittedView = view;
    own.finalView = durable.finality.at(-1)?.view ?? own.finalView;
    own.finalHeight = durable.finality.at(-1)?.height ?? own.finalHeight;
    if (durable.finality.length > 0) own.isSetBack = false;
    if (!own.isSetBack && outlastsPowerCut(durable)) own.lastingView = own.finalView;
    own.passedView = Math.max(own.passedView, own.finalView);
    const entered = Math.max(own.admittedView, own.finalView + 1);
    for (const { view } of durable.records) {
      if (view > entered)
        return reportViolation(
          atUs,
          [validator],
          `Validator ${validator} keeps a record of view ${view}, but the last view that it entered is ${entered}.`,
        );
    }
    const violation = settle(own);
    noteEvidence(own, { atUs, validator, durable });
    return violation;
  }

  function settle(own: Held): Violation | undefined {
    const { suspicion } = own;
    own.suspicion = undefined;
    return suspicion !== undefined && suspicion.view >= own.passedView ? suspicion.violation : undefined;
  }

  function noteEvidence(own: Held, { atUs, validator, durable }: Pick<TraceEventOf<"saved">, "atUs" | "validator" | "durable">): void {
    for (const evidence of durable.evidence) {
      const [offender, view] =
        evidence.type === "doubleVote"
          ? [evidence.first.validator, evidence.first.ballot.view]
          : [evidence.first.header.proposer, evidence.first.header.view];
      const before = own.provenView.get(offender);
      own.provenView.set(offender, view);
      if (before === undefined || before < own.passedView) continue;
      const detail = `Validator ${validator} keeps a second proof against validator ${offender} (view ${view}), although finality has not passed the first (view ${before}).`;
      own.suspicion ??= { view: before, violation: reportViolation(atUs, [validator], detail) };
    }
  }

  /** One vote per (validator, view, kind) from the last final view on. For up to 16 future views, a validator also keeps votes of views
   *  that others have entered, and whatever Byzantine validators sign. */
  function votesMax({ view, finalView }: Pick<Held, "view" | "finalView">): number {
    const byzantineValidators = weights.length - honest.size;
    // The machine may have entered one more view, whose record is being written.
    const open = Math.max(0, view - finalView) + 2;
    const ahead = Math.min(LIMITS.futureViews, Math.max(0, highestView - view));
    return ballotsMax * (weights.length * (open + ahead) + byzantineValidators * LIMITS.futureViews);
  }

  function onSizes(sizes: TraceEventOf<"sizes">): Violation | undefined {
    const { atUs, validator } = sizes;
    const own = held[validator] as Held;
    const finalView = own.isSetBack ? own.lastingView : own.finalView;
    const open = Math.max(0, own.view - finalView);
    const rows: readonly (readonly [string, number, number])[] = [
      ["waiting inputs", sizes.inputQueue, LIMITS.inputQueue],
      // The record of a view may be on disk before the view is entered.
      ["records", sizes.records, open + 2],
      ["pending blocks", sizes.pendingBlocks, LIMITS.pendingBlocks + open],
      ["pooled transactions", sizes.poolTransactions, poolTransactionsMax],
      ["bytes of pooled transactions", sizes.poolBytes, LIMITS.poolBytes],
      ["votes", sizes.votesHeld, votesMax({ view: own.view, finalView })],
      ["sealed transactions", sizes.sealed?.transactions ?? 0, sealing?.poolTransactionsMax ?? 0],
      ["bytes of sealed transactions", sizes.sealed?.bytes ?? 0, LIMITS.poolBytes],
      ["inclusion lists", sizes.sealed?.lists ?? 0, LIMITS.listViews * weights.length],
      ["blocks to open", sizes.sealed?.blocks ?? 0, LIMITS.heldBlocks],
    ];
    for (const [what, size, limit] of rows) {
      if (size > limit)
        return reportViolation(atUs, [validator], `Validator ${validator} holds ${size} ${what}; at most ${limit} are allowed.`);
    }
    return undefined;
  }

  /** Honest validators send far less than their share of an input queue, so Byzantine traffic must never displace their messages. */
  function onDropped({ atUs, validator, from, input }: TraceEventOf<"inputDropped">): Violation | undefined {
    if (!honest.has(from)) return undefined;
    return reportViolation(atUs, [validator], `Validator ${validator} drops ${input} of honest validator ${from} from its input queue.`);
  }

  return {
    invariant: "bounds",
    interests: ["saved", "sizes", "enteredView", "certificate", "ordered", "started", "stopped", "fault", "inputDropped"],
    observe(event) {
      const lost = wipedBy(event);
      const wiped = lost === undefined ? undefined : held[lost];
      if (wiped !== undefined) wiped.finalView = wiped.passedView = wiped.admittedView = wiped.view = 0;
      if (!("validator" in event) || !honest.has(event.validator)) return undefined;
      const own = held[event.validator] as Held;
      switch (event.type) {
        case "saved":
          return onSaved(event);
        case "sizes":
          return onSizes(event);
        case "inputDropped":
          return onDropped(event);
        case "enteredView":
          own.view = event.view;
          highestView = Math.max(highestView, event.view);
          return undefined;
        case "certificate":
          if (provesFinality(event.certificate)) own.passedView = Math.max(own.passedView, event.certificate.ballot.view);
          return undefined;
        case "ordered":
          for (const { blockHash } of event.blocks) own.passedView = Math.max(own.passedView, blockViews.get(blockHash) ?? 0);
          return undefined;
        case "started":
          own.isSetBack = event.finalHeight < own.finalHeight;
          return undefined;
        case "stopped":
          own.provenView.clear();
          own.suspicion = undefined;
          return undefined;
        default:
          return undefined;
      }
    },
    finish() {
      for (const own of held) {
        const violation = settle(own);
        if (violation !== undefined) return violation;
      }
      return undefined;
    },
  };
}
