/** VD4 What each invariant looks at, and when it applies. The trace events that the checkers receive are counted here once for all. */

import type { Scenario } from "../scenario/manifest.ts";
import type { TraceEvent } from "../trace/events.ts";
import { mustBuild, mustSeal } from "./asked.ts";
import type { Invariant } from "./checker.ts";

export type Subject =
  | "final blocks"
  | "state roots"
  | "stored blocks"
  | "built blocks"
  | "certificates"
  | "signatures"
  | "validation results"
  | "messages"
  | "durable writes"
  | "starts"
  | "submissions"
  | "executed transactions"
  | "sealed transactions";

interface Scope {
  /** What is counted here for it. Its checkers may count more, in `observed`. */
  readonly subject?: Subject;
  /** The unit of the sum. Absent: the subject. */
  readonly unit?: string;
  /** A run in which it looked at nothing is inconclusive. */
  readonly isRequired?: (scenario: Scenario) => boolean;
  /** Absent: it applies wherever a checker for it runs. */
  readonly applies?: (scenario: Scenario) => boolean;
}

const hasBuilders = ({ builders }: Scenario): boolean => builders !== undefined;
const hasClients = ({ workload }: Scenario): boolean => workload.clients > 0;

export const SCOPES: Readonly<Record<Invariant, Scope>> = {
  agreement: { subject: "final blocks", isRequired: () => true },
  ancestry: { subject: "final blocks" },
  oneCertificate: { subject: "certificates" },
  commitExcludesTimeout: { subject: "certificates" },
  validity: { subject: "stored blocks" },
  blockTime: { subject: "final blocks" },
  oneVerdict: { subject: "validation results" },
  stateRoots: { subject: "state roots" },
  barriers: { unit: "barriers", isRequired: () => true },
  signedOnce: { subject: "signatures" },
  premises: { subject: "signatures" },
  recordBeforeSignature: { subject: "signatures" },
  heardFirst: { subject: "starts" },
  noHonestAccused: { subject: "messages" },
  attribution: { unit: "equivocations" },
  noProgressWhenCut: { unit: "network splits" },
  expectedStall: { unit: "ms without a final block" },
  progress: { subject: "final blocks" },
  participation: { unit: "validators" },
  speed: { unit: "comparisons with a baseline" },
  conservation: { subject: "final blocks", applies: ({ application }) => application === "ledger" },
  executedOnce: { subject: "executed transactions", applies: hasClients },
  everyTransactionAnswered: { subject: "submissions", applies: hasClients },
  outcomes: { subject: "state roots" },
  determinism: { unit: "handler calls" },
  application: { unit: "blocks" },
  secrecy: { subject: "sealed transactions", isRequired: mustSeal },
  sealedLane: { subject: "sealed transactions" },
  noCensorship: { subject: "sealed transactions", unit: "sealed transactions or cancels" },
  sameOpenings: { subject: "sealed transactions" },
  bids: { subject: "built blocks", applies: hasBuilders, isRequired: mustBuild },
  bonds: { subject: "built blocks", applies: hasBuilders },
  bounds: { subject: "durable writes" },
  noCrash: { subject: "starts" },
};

export interface SubjectCounter {
  observe(event: TraceEvent): void;
  countOf(subject: Subject): number;
}

/** Counts only what honest validators do, since the invariants bind only them. */
export function createSubjectCounter(isHonest: (node: number) => boolean): SubjectCounter {
  const counts = new Map<Subject, number>();
  const add = (subject: Subject, count = 1): void => void counts.set(subject, (counts.get(subject) ?? 0) + count);
  let executedHeight = 0;

  function observe(event: TraceEvent): void {
    if (event.type === "submitted") return add("submissions");
    if (event.type === "delivered") return isHonest(event.to) ? add("messages") : undefined;
    if (!("validator" in event) || !isHonest(event.validator)) return;
    switch (event.type) {
      case "started":
        return add("starts");
      case "signedVote":
      case "signedProposal":
        return add("signatures");
      case "certificate":
        return add("certificates");
      case "validated":
        return add("validation results");
      case "saved": {
        const { blocks, finality } = event.durable;
        add("durable writes");
        add("stored blocks", blocks.length);
        add("certificates", finality.length);
        return add("final blocks", Math.max(0, (finality.at(-1)?.height ?? 0) - (counts.get("final blocks") ?? 0)));
      }
      case "finalized":
        add("state roots", event.blocks.length);
        for (const { header, receipts, built } of event.blocks) {
          if (header.height <= executedHeight) continue;
          executedHeight = header.height;
          add("executed transactions", receipts.length);
          add("sealed transactions", header.sealedCount + header.bundleCount);
          add("built blocks", built === undefined ? 0 : 1);
        }
        return;
      default:
        return;
    }
  }

  return { observe, countOf: (subject) => counts.get(subject) ?? 0 };
}
