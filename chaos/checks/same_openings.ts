/** Consistent decryption: all honest validators open a sealed transaction with the same seed, and none penalizes an honest validator for
 *  a decryption result or an inclusion list. A decryption failure may be proven by different sets of shares. */

import { bytesEqual } from "../../types/bytes.ts";
import type { DecryptionResult } from "../../types/sealing/sealing.ts";
import type { TraceEventOf } from "../trace/events.ts";
import { RecentMap } from "../trace/recent_map.ts";
import type { CheckedCluster, Checker, Violation } from "./checker.ts";
import { brief, reporterOf } from "./violations.ts";

const reportViolation = reporterOf("sameOpenings", "safety");
const BLAMES: ReadonlySet<string> = new Set(["invalidOpening", "invalidList"]);

export function createSameOpeningsChecker({ honest, window }: Pick<CheckedCluster, "honest" | "window">): Checker {
  const first = new RecentMap<string, { readonly validator: number; readonly openings: readonly DecryptionResult[] }>(16_384, window);

  function onSaved({ atUs, validator, durable }: TraceEventOf<"saved">): Violation | undefined {
    for (const { blockHash, openings } of durable.operations) {
      const before = first.get(blockHash);
      if (before === undefined) first.set(blockHash, { validator, openings });
      else if (!areSame(before.openings, openings)) {
        const detail = `Validators ${before.validator} and ${validator} opened block ${brief(blockHash)} differently.`;
        return reportViolation(atUs, [before.validator, validator], detail);
      }
    }
    return undefined;
  }

  function onPenalty({ atUs, validator, sender, reason }: TraceEventOf<"penalized">): Violation | undefined {
    if (!BLAMES.has(reason) || sender.type !== "validator" || !honest.has(sender.validator)) return undefined;
    return reportViolation(
      atUs,
      [validator, sender.validator],
      `Validator ${validator} blames validator ${sender.validator} for ${reason}, which is honest.`,
    );
  }

  return {
    invariant: "sameOpenings",
    interests: ["saved", "penalized"],
    observe(event) {
      if (!("validator" in event) || !honest.has(event.validator)) return undefined;
      if (event.type === "saved") return onSaved(event);
      return event.type === "penalized" ? onPenalty(event) : undefined;
    },
  };
}

function areSame(left: readonly DecryptionResult[], right: readonly DecryptionResult[]): boolean {
  if (left.length !== right.length) return false;
  return left.every((opening, position) => {
    const other = right[position] as DecryptionResult;
    if (opening.type !== "seed" || other.type !== "seed") return opening.type === other.type;
    return bytesEqual(opening.seed, other.seed);
  });
}
