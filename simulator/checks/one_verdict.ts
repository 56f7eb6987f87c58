/** FF13: all honest validators reach the same verdict on a block with a transaction or a bid, and none abstains for good. A breach halts
 *  the chain only with fast finality and an unlucky schedule, so the verdicts themselves are compared, on every chain. */

import type { FactOf } from "../trace/facts.ts";
import { RecentMap } from "../trace/recent_map.ts";
import type { CheckedCluster, Checker, Violation } from "./checker.ts";
import { accuserOf, brief } from "./violations.ts";

const accuse = accuserOf("oneVerdict", "safety");
const BLOCKS_REMEMBERED = 16_384;
/** A run may end between two facts of one step. */
const STEP_US_MAX = 1_000_000;

type Validated = FactOf<"validated">;

/** A verdict that was put off. `dueUs`: when the validator finalized the parent, and so had all that the verdict needs. */
interface Deferred {
  readonly fact: Validated;
  dueUs: number | undefined;
}

export function createOneVerdictChecker({ honest }: Pick<CheckedCluster, "honest">): Checker {
  const first = new RecentMap<string, Validated>(BLOCKS_REMEMBERED);
  const deferred = new Map<number, Map<string, Deferred>>([...honest].map((validator) => [validator, new Map()]));
  /** The highest executed height that a final header names. A block that names a lower one needs no more ballots. */
  let namedHeight = 0;

  function onValidated(fact: Validated, own: Map<string, Deferred>): Violation | undefined {
    const { atUs, validator, blockHash, header, verdict } = fact;
    if (verdict === "later") {
      if (!own.has(blockHash)) own.set(blockHash, { fact, dueUs: undefined });
      return undefined;
    }
    own.delete(blockHash);
    if (verdict === "skipped") {
      const detail = `Validator ${validator} cannot validate ${nameOf(fact)}: it lacks the state of height ${header.executedHeight}.`;
      return header.executedHeight < namedHeight ? undefined : accuse(atUs, [validator], detail);
    }
    const other = first.get(blockHash) ?? fact;
    first.set(blockHash, other);
    if (other.verdict === verdict) return undefined;
    const verdicts = `"${other.verdict}" at validator ${other.validator} and "${verdict}" at validator ${validator}`;
    return accuse(atUs, [other.validator, validator], `The verdict on ${nameOf(fact)} is ${verdicts}.`);
  }

  return {
    invariant: "oneVerdict",
    interests: ["validated", "ordered", "finalized", "started", "stopped"],
    observe(fact) {
      if (fact.type === "finalized") namedHeight = Math.max(namedHeight, fact.blocks.at(-1)?.header.executedHeight ?? 0);
      const own = "validator" in fact && honest.has(fact.validator) ? deferred.get(fact.validator) : undefined;
      if (own === undefined) return undefined;
      if (fact.type === "validated") return onValidated(fact, own);
      if (fact.type === "ordered") return onOrdered(fact, own);
      if (fact.type === "finalized") onFinalized(fact, own);
      // A crash may come between two facts of one step.
      if (fact.type === "started" || (fact.type === "stopped" && fact.why !== "end")) own.clear();
      return undefined;
    },
    finish: (atUs) => [...honest].flatMap((validator) => onEnd(atUs, deferred.get(validator) ?? new Map()) ?? [])[0],
  };
}

function onFinalized({ atUs, blocks }: FactOf<"finalized">, own: Map<string, Deferred>): void {
  for (const entry of own.values()) if (entry.fact.header.parentHash === blocks.at(-1)?.blockHash) entry.dueUs ??= atUs;
}

/** A block needs no verdict once its height is decided. */
function onOrdered({ atUs, blocks }: FactOf<"ordered">, own: Map<string, Deferred>): Violation | undefined {
  const overdue = [...own.values()].find(({ dueUs }) => dueUs !== undefined);
  for (const [blockHash, { fact }] of own) if (fact.header.height <= (blocks.at(-1)?.height ?? 0)) own.delete(blockHash);
  return overdue && accuseOverdue(atUs, overdue);
}

function onEnd(atUs: number, own: Map<string, Deferred>): Violation | undefined {
  const overdue = [...own.values()].find(({ dueUs }) => dueUs !== undefined && atUs > dueUs + STEP_US_MAX);
  return overdue && accuseOverdue(atUs, overdue);
}

const accuseOverdue = (atUs: number, { fact }: Deferred): Violation =>
  accuse(
    atUs,
    [fact.validator],
    `Validator ${fact.validator} has finalized the parent of ${nameOf(fact)}, and still has no verdict on it.`,
  );

const nameOf = ({ blockHash, header }: Validated): string => `block ${brief(blockHash)} of height ${header.height} and view ${header.view}`;
