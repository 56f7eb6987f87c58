/** Leader rotation: every final block is proposed by the leader of its view. While no view has failed, and once every suspension must
 *  have ended, the leader of view v is validator v mod n. In between nothing is checked, because suspensions cannot simply be read off
 *  the final chain. R2; consensus/SPEC.md, "Leaders". */

import type { Checker } from "./checker.ts";
import { CHAIN_EVENTS, type FinalBlockSeen, type FinalChain } from "./final_chain.ts";
import { holdersOf, type WithMembership } from "./sets.ts";
import { brief, reporterOf } from "./violations.ts";

/** The longest suspension for failed views, in full rotations. */
const PAUSE_ROUNDS_MAX = 64;
/** E8: new validators do not lead for this many rotations. */
const NEWCOMER_ROUNDS = 2;

const reportViolation = reporterOf("validity", "safety");

export function createTurnsChecker(cluster: WithMembership, chain: FinalChain): Checker {
  const count = holdersOf(cluster).length;
  const root = cluster.membership?.root;
  const newcomersView = root === undefined ? 0 : root.view + NEWCOMER_ROUNDS * count;
  /** The last view that the final chain skips. */
  let lostView: number | undefined;

  function isOutOfTurn({ header, parent }: FinalBlockSeen): boolean {
    const { view, proposer } = header;
    const isRotating = view > newcomersView && (lostView === undefined || view > lostView + PAUSE_ROUNDS_MAX * count);
    // A gap counts for the leaders of later blocks only.
    if (view - (parent?.view ?? 0) > 1) lostView = view - 1;
    return isRotating && proposer !== view % count;
  }

  return {
    invariant: "validity",
    interests: CHAIN_EVENTS,
    observe(event) {
      for (const seen of chain.read(event)) {
        const { height, blockHash, header, validator } = seen;
        if (!isOutOfTurn(seen)) continue;
        const detail = `Final block ${brief(blockHash)} of height ${height} and view ${header.view} is by validator ${header.proposer}, who does not lead that view: no pause lasts, and it is validator ${header.view % count}'s turn.`;
        return reportViolation(event.atUs, [validator], detail);
      }
      return undefined;
    },
  };
}
