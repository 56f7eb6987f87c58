/** The hidden module against its model, on one ledger. Two arguments name another seed and its seconds. */

import process from "node:process";
import t from "tap";
import { MIDDLE_TURNS, revisionOfTurn } from "../../../../chaos/scenario/revision_turns.ts";
import { compareHidden } from "../sim/comparison.ts";

const [seed = 1, seconds = 22] = process.argv.slice(2).map(Number);

t.test("HO12, HO13: a seeded run keeps the invariants, and reaches every step of auctions and margin", async (t) => {
  const { difference, reached } = compareHidden({ seed, seconds });
  t.equal(difference, undefined);
  const steps = ["auctionEnded settled", "dealt", "renewed", "lapsed", "sizeOpened", "takenOver", "withdrawn", "accountClosed"];
  for (const step of [...steps, "falseMessage", "badProof", "poolRetired keyReplaced"]) t.ok(reached.has(step), step);
});

t.test("HO13, GW8: so does a run at the latest revision, whose proofs are listed before each block", async (t) => {
  const { difference, reached } = compareHidden({ seed: 2, seconds: 24 });
  t.equal(difference, undefined);
  for (const step of ["auctionEnded settled", "crossed", "dealt", "withdrawn", "badProof"]) t.ok(reached.has(step), step);
});

t.test("HO13, HO26: so does a run that is upgraded from version 1, through a wind-up with claims", async (t) => {
  const { difference, reached } = compareHidden({ seed: 6, seconds: 30 });
  t.equal(difference, undefined);
  for (const step of ["poolRetired heldAtEdge", "claimed", "repaid"]) t.ok(reached.has(step), step);
});

t.test("SC11: module and model are equal at each revision between 0 and the latest", async (t) => {
  for (const turn of MIDDLE_TURNS)
    t.equal(compareHidden({ seed: turn + 1, seconds: 10 }).difference, undefined, `revision ${revisionOfTurn(turn)}`);
});
