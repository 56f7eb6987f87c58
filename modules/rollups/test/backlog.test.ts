/** A sequencer whose chain takes batches more slowly than calls arrive. */

import t from "tap";
import { nonceOf } from "../../../crypto/rollups/keys.ts";
import { NOTHING, Party, TERMS, Venue } from "./parties.ts";
import { ann, replayed, until } from "./steps.ts";

t.test("OR25, OR26: a backlog that is late takes no more calls, and one that is too old is posted with fresh times", async (t) => {
  const venue = new Venue({ fuelPerSecond: 4_000_000_000 });
  const operator = new Party(venue, "operator");
  const callsFrom = (first, length) => Array.from({ length }, (_, at) => venue.call(ann, first + at, { method: "none", input: NOTHING }));
  await operator.round();
  t.match((await operator.accept(callsFrom(0, 600))).at(-1), { batch: 4 });
  venue.chain.advance(TERMS.forceMs / 2);
  await operator.round();
  t.match(await operator.accept(callsFrom(600, 1)), [{ reason: "busy" }]);
  venue.chain.advance(TERMS.forceMs);
  const isPosted = () => venue.view.steps === 601;
  await until(venue, isPosted, () => operator.round(), TERMS.forceMs - 500);
  t.equal(operator.events.filter(({ reason }) => reason === "badTime").length, 1);
  t.equal(nonceOf(replayed(venue).last.tree, ann.account), 600);
});
