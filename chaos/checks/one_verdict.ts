/** FF13: all honest validators reach the same validation result for a block with a transaction or a bid, and none abstains for good. A
 *  breach halts the chain only with fast finality and an unlucky schedule, so the validation results themselves are compared, on every
 *  chain. */

import type { TraceEventOf } from "../trace/events.ts";
import { RecentMap } from "../trace/recent_map.ts";
import type { CheckedCluster, Checker, Violation } from "./checker.ts";
import { brief, reporterOf } from "./violations.ts";

const reportViolation = reporterOf("oneVerdict", "safety");
const BLOCKS_REMEMBERED = 16_384;
/** A run may end between two trace events of one step. */
const STEP_US_MAX = 1_000_000;

type Validated = TraceEventOf<"validated">;

/** A validation result that was put off. `dueUs`: when the validator finalized the parent, and so had all that the validation result
 *  needs. */
interface Deferred {
  readonly event: Validated;
  dueUs: number | undefined;
}

export function createOneVerdictChecker({ honest, window }: Pick<CheckedCluster, "honest" | "window">): Checker {
  const first = new RecentMap<string, Validated>(BLOCKS_REMEMBERED, window);
  const deferred = new Map<number, Map<string, Deferred>>([...honest].map((validator) => [validator, new Map()]));
  /** The highest executed height that a final header names. A block that names a lower one needs no more vote payloads. */
  let namedHeight = 0;
  /** By validator: the highest height that it has ordered since it started. */
  const orderedHeights = new Map<number, number>();
  const taken = new Set<number>();

  function onValidated(event: Validated, own: Map<string, Deferred>): Violation | undefined {
    const { atUs, validator, blockHash, header, verdict } = event;
    if (verdict === "later") {
      // EL4: a block can be ordered while it waits for a slow ledger. If it closes the epoch, it is then executed and never validated.
      const isDecided = header.height <= (orderedHeights.get(validator) ?? 0);
      if (!isDecided && !own.has(blockHash)) own.set(blockHash, { event, dueUs: undefined });
      return undefined;
    }
    own.delete(blockHash);
    if (verdict === "skipped") {
      const detail = `Validator ${validator} cannot validate ${nameOf(event)}: it lacks the state of height ${header.executedHeight}.`;
      return header.executedHeight < namedHeight ? undefined : reportViolation(atUs, [validator], detail);
    }
    const other = first.get(blockHash) ?? event;
    first.set(blockHash, other);
    if (other.verdict === verdict) return undefined;
    const results = `"${other.verdict}" at validator ${other.validator} and "${verdict}" at validator ${validator}`;
    return reportViolation(atUs, [other.validator, validator], `The verdict on ${nameOf(event)} is ${results}.`);
  }

  return {
    invariant: "oneVerdict",
    interests: ["validated", "ordered", "finalized", "started", "stopped", "fault"],
    observe(event) {
      // A real process records no stop, and may be killed or paused between two trace events of one step.
      if (event.type === "fault" && event.fault.isPermanent === true && "validator" in event.fault.action)
        taken.add(event.fault.action.validator);
      if (event.type === "finalized") namedHeight = Math.max(namedHeight, event.blocks.at(-1)?.header.executedHeight ?? 0);
      const own = "validator" in event && honest.has(event.validator) ? deferred.get(event.validator) : undefined;
      if (own === undefined) return undefined;
      if (event.type === "validated") return onValidated(event, own);
      if (event.type === "ordered") {
        orderedHeights.set(event.validator, Math.max(orderedHeights.get(event.validator) ?? 0, event.blocks.at(-1)?.height ?? 0));
        return onOrdered(event, own);
      }
      if (event.type === "started") orderedHeights.delete(event.validator);
      if (event.type === "finalized") onFinalized(event, own);
      // A crash may come between two trace events of one step.
      if (event.type === "started" || (event.type === "stopped" && event.why !== "end")) own.clear();
      return undefined;
    },
    finish: (atUs) =>
      [...honest]
        .filter((validator) => !taken.has(validator))
        .flatMap((validator) => onEnd(atUs, deferred.get(validator) ?? new Map()) ?? [])[0],
  };
}

function onFinalized({ atUs, blocks }: TraceEventOf<"finalized">, own: Map<string, Deferred>): void {
  for (const entry of own.values()) if (entry.event.header.parentHash === blocks.at(-1)?.blockHash) entry.dueUs ??= atUs;
}

/** A block needs no validation result once its height is decided. */
function onOrdered({ atUs, blocks }: TraceEventOf<"ordered">, own: Map<string, Deferred>): Violation | undefined {
  const overdue = [...own.values()].find(({ dueUs }) => dueUs !== undefined);
  for (const [blockHash, { event }] of own) if (event.header.height <= (blocks.at(-1)?.height ?? 0)) own.delete(blockHash);
  return overdue && reportOverdue(atUs, overdue);
}

function onEnd(atUs: number, own: Map<string, Deferred>): Violation | undefined {
  const overdue = [...own.values()].find(({ dueUs }) => dueUs !== undefined && atUs > dueUs + STEP_US_MAX);
  return overdue && reportOverdue(atUs, overdue);
}

const reportOverdue = (atUs: number, { event }: Deferred): Violation =>
  reportViolation(
    atUs,
    [event.validator],
    `Validator ${event.validator} has finalized the parent of ${nameOf(event)}, and still has no verdict on it.`,
  );

const nameOf = ({ blockHash, header }: Validated): string => `block ${brief(blockHash)} of height ${header.height} and view ${header.view}`;
