/** Request rate: a node that follows a healthy chain gets what it needs without requests, except for an occasional batch of decryption
 *  results if it receives no shares. Its sustained request rate stays below the rate at which validators serve a full node. */

import type { Fault, FaultAction, Scenario } from "../scenario/manifest.ts";
import type { Checker } from "./checker.ts";
import { reporterOf } from "./violations.ts";

const REQUESTS_PER_SECOND_MAX = 5;
/** A node that starts, or was briefly offline, may send a burst of requests. */
const SECONDS = 3;
const SECOND_US = 1_000_000;
/** A node that misses these messages is like a full node without direct validator links. */
const DECRYPTION: ReadonlySet<string> = new Set(["shares", "seeds"]);
/** Signature verification can be delayed this long on a busy machine. */
const SIGNATURES_MS_MAX = 100;

const reportViolation = reporterOf("bounds", "liveness");

/** For scenarios that are calm (`calm.ts`). */
export function createPatienceChecker(scenario: Pick<Scenario, "weights" | "faults">): Checker {
  const excused = new Set(scenario.faults.flatMap(nodesHitBy));
  /** By node: the request count in the second `second`, and the number of preceding seconds with too many requests. */
  const askers = new Map<number, { readonly second: number; count: number; readonly before: number }>();
  return {
    invariant: "bounds",
    interests: ["sent request"],
    observesBuilders: true,
    observe(event) {
      if (event.type !== "sent" || event.kind !== "request" || event.from < scenario.weights.length || excused.has(event.from))
        return undefined;
      const second = Math.floor(event.atUs / SECOND_US);
      let asker = askers.get(event.from);
      if (asker?.second !== second) {
        const isFollowing = asker?.second === second - 1 && asker.count > REQUESTS_PER_SECOND_MAX;
        asker = { second, count: 0, before: isFollowing ? (asker?.before ?? 0) + 1 : 0 };
        askers.set(event.from, asker);
      }
      if (++asker.count !== REQUESTS_PER_SECOND_MAX + 1 || asker.before < SECONDS - 1) return undefined;
      const detail = `Node ${event.from} follows the chain, nothing is wrong, and yet it has made more than ${REQUESTS_PER_SECOND_MAX} requests in each of the last ${asker.before + 1} seconds.`;
      return reportViolation(event.atUs, [event.from], detail);
    },
  };
}

/** The nodes that a fault affects, ignoring conditions that a healthy node must tolerate. */
function nodesHitBy({ action }: Fault): readonly number[] {
  if (action.type === "custom" || (action.type === "link" && isUsual(action))) return [];
  if ("validator" in action) return [action.validator];
  if ("from" in action) return [...action.from, ...action.to];
  return action.type === "message" ? [action.message.from, action.message.to] : action.groups.flat();
}

function isUsual({ kinds, loss, extraDelayMs: [, delayMsMax] }: Extract<FaultAction, { type: "link" }>): boolean {
  if (kinds.length === 0) return false;
  const isLate = loss === 0 && delayMsMax <= SIGNATURES_MS_MAX;
  return kinds.every((kind) => DECRYPTION.has(kind) || (kind === "transactions" && isLate));
}
