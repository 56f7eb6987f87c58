/** The hidden module against its model, on one ledger. */

import t from "tap";
import { compareHidden } from "../sim/comparison.ts";

t.test("HO12, HO13: a seeded run keeps the invariants, and reaches every step of auctions and margin", async (t) => {
  const { difference, reached } = compareHidden({ seed: 1, seconds: 22 });
  t.equal(difference, undefined);
  const steps = ["auctionEnded settled", "dealt", "renewed", "lapsed", "sizeOpened", "takenOver", "withdrawn", "accountClosed"];
  for (const step of [...steps, "falseMessage", "badProof", "poolRetired keyReplaced"]) t.ok(reached.has(step), step);
});
