/** Epoch boundaries: applies the checks of `epochs/` to the honest nodes of a run. Also, no block between a closing block and the
 *  executed height that it names may have sealed content. E3, E5 to E9, E15. */

import { toHex } from "../../types/bytes.ts";
import type { Scenario } from "../scenario/manifest.ts";
import type { TraceEventOf } from "../trace/events.ts";
import { isConsortiumRun } from "../workload/genesis.ts";
import type { CheckedCluster, Checker, Violation } from "./checker.ts";
import { createEpochChecks } from "./epochs.ts";
import { reporterOf } from "./violations.ts";

const reportViolation = reporterOf("sealedLane", "safety");

export function createBoundariesChecker(
  { honest, ed25519PublicKeys, window }: CheckedCluster,
  scenario: Pick<Scenario, "members" | "modules">,
): Checker {
  const genesis = ed25519PublicKeys.slice(0, scenario.members?.seats).map((key) => ({ ed25519PublicKey: toHex(key) }));
  let found: Omit<Violation, "atUs"> | undefined;
  const check = createEpochChecks(
    (violation) => {
      found ??= violation;
    },
    genesis,
    { expiry: window, isConsortium: isConsortiumRun(scenario) },
  );
  const sealedHeights = new Set<number>();

  function onFinalized({ atUs, validator, blocks }: TraceEventOf<"finalized">): Violation | undefined {
    for (const { height, executedHeight, sealedCount, bundleCount, end } of blocks.map(({ header }) => header)) {
      if (sealedCount + bundleCount > 0) sealedHeights.add(height);
      for (const sealed of sealedHeights) if (sealed <= executedHeight) sealedHeights.delete(sealed);
      const unopened = end && [...sealedHeights].find((sealed) => sealed > executedHeight && sealed <= height);
      if (unopened === undefined) continue;
      const detail = `The closing block of height ${height} names executed height ${executedHeight}, and height ${unopened} has sealed content.`;
      return reportViolation(atUs, [validator], detail);
    }
    return undefined;
  }

  return {
    invariant: "agreement",
    interests: ["finalized", "signedVote", "signedProposal", "started", "epochBegan", "saved"],
    observe(event) {
      if (!("validator" in event) || !honest.has(event.validator)) return undefined;
      check(event);
      if (found !== undefined) return { ...found, atUs: event.atUs };
      return event.type === "finalized" ? onFinalized(event) : undefined;
    },
  };
}
