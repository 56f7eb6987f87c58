/** What the tests of the off-chain parties do on a venue: waiting, batches posted by hand, and a dishonest player's moves. */

import { nextClaim, nextMoves } from "../replica/moves.ts";
import { Replica } from "../replica/replica.ts";
import { falseRoots } from "../sim/false_roots.ts";
import { moveInput, signer, Venue } from "./parties.ts";

export const [ann, bob] = [signer("ann"), signer("bob")];

/** Runs `round` with `ms` of time between, until `isDone`. */
export async function until(venue, isDone, round, ms = 500) {
  for (let rounds = 0; !isDone(); rounds++, venue.chain.advance(ms)) {
    if (rounds === 200) throw new Error(`still not ${isDone}`);
    await round();
  }
}

/** A replica that has no files, for the dishonest. */
export function replayed(venue, replica = new Replica(venue.machine)) {
  while (venue.batches.has(replica.last.batches)) replica.apply(venue.batches.get(replica.last.batches));
  return replica;
}

/** It disputes one claim in all. */
export function makeMoves(venue, name, replica) {
  for (const { operation, input } of nextMoves(venue.view, { account: venue.chain.account(name), replica })) {
    if (operation === "confirm" || (operation === "dispute" && venue.hasDisputed)) continue;
    venue.hasDisputed ||= operation === "dispute";
    venue.chain.as(name)[operation](input);
  }
}

export function claimFalsely(venue, wrongStep) {
  const roots = falseRoots(replayed(venue), wrongStep);
  venue.must("liar", "claim", nextClaim(venue.view, { account: venue.chain.account("liar"), replica: roots }, 1).input);
  return roots;
}

/** A venue with four batches of inbox entries, which the operator has posted by hand. */
export function postedVenue() {
  const venue = new Venue();
  for (let batch = 1; batch < 4; batch++) {
    venue.queue("user", "deposit", { amount: 100n });
    const calls = venue.call(ann, batch - 1, { input: moveInput(bob.account, 1n) });
    venue.must("operator", "batch", { batch, timeMs: venue.chain.timeMs, inbox: 1, calls });
  }
  return venue;
}
