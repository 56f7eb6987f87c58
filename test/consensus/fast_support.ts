/** Cores with fast finality on, and blocks with content for them. */

import { hashHeader } from "../../crypto/hashes.ts";
import { headerOver } from "../support/consensus_fixture.ts";
import { createDriver, feedBack, of } from "../support/core_driver.ts";

export const transactionHashes = ["ab".repeat(32)];
export const SEVEN = [1, 1, 1, 1, 1, 1, 1];

export const blockOver = (parent, view: number, change = {}, count = 4) => headerOver(parent, view, { count, transactionHashes, change });

/** Two fast blocks of validator 1 in view 1. */
export const A = blockOver(undefined, 1);
export const B = blockOver(undefined, 1, { timeMs: A.timeMs + 1 });

/** Validator 0, unless `options` name another. What it signs on `offer`, `serve` and `giveUp` comes back to it. */
export function fastDriver(options = {}) {
  const driver = createDriver({ fastFromHeight: 0, ...options });
  const fedBack = (effects) => [...effects, ...feedBack(driver, effects, options.self ?? 0)];
  const proposalOf = (header, justification?) =>
    driver.fixture.propose(header, justification, header.transactionCount > 0 ? transactionHashes : []);
  const from = { type: "relay", peer: "a peer" };
  return Object.assign(driver, {
    proposalOf,
    offer: (header, justification?) => fedBack(driver.step({ type: "proposal", from, proposal: proposalOf(header, justification) })),
    serve: (header, change = {}) => fedBack(driver.step({ type: "votedBlock", from, proposal: { ...proposalOf(header), ...change } })),
    giveUp() {
      driver.advance(5_000);
      return fedBack(driver.timer("view"));
    },
  });
}

const NAMES = new Map([
  [hashHeader(A), " A"],
  [hashHeader(B), " B"],
]);

/** What was signed, as in "fastVote A" or "timeout". */
export const payloadsIn = (effects) => of(effects, "castVote").map(({ ballot }) => ballot.kind + (NAMES.get(ballot.blockHash) ?? ""));
