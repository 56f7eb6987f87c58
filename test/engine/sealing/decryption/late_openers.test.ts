/** O6: late openers. Validator 1 of four is under test, and in view 0 validator k opens position k. */

import t from "tap";
import { BYPASSED_BLOCKS } from "../../../../engine/sealing/decryption/late_openers.ts";
import { type Bench, blockOf, brief, CONFIG, heldOfFour, lane, seeds } from "./fixture.ts";

/** The block is final at 0 ms, and its seeds are due at 40 ms. Only these openers have sent theirs. */
function finalWithSeedsOf(openers: readonly number[], config = CONFIG): Bench {
  const of = heldOfFour(lane(4), config);
  of.release();
  of.openings.finalize({ blockHash: of.block.blockHash, nowMs: 0, seedsWithinMs: 40 });
  for (const from of [0, 2]) of.receive(from, of.shares(from, [1]));
  for (const opener of openers) of.receive(opener, seeds(of, [opener]));
  return of;
}

/** What leaves when one more block with the same lane becomes final. */
function effectsOfNext({ openings, block, keys }: Bench, number: number): readonly string[] {
  const { blockHash } = blockOf({ ...block, number });
  openings.hold(blockOf({ ...block, number }));
  openings.release({ blockHash, secretShare: keys.secretShares[1] });
  const effects = openings.finalize({ blockHash, nowMs: 50, seedsWithinMs: 40 });
  openings.forget(blockHash);
  return brief(effects);
}

t.test("O6: a late opener's position is opened without it, and at once in the next blocks", async (t) => {
  const of = finalWithSeedsOf([0, 2]);
  t.equal(of.openings.dueMs, 40);
  t.same(brief(of.openings.timer(40)), ["*<shares 3", "*<ask 3"]);
  t.equal(of.openings.dueMs, CONFIG.openMs, "the fall-back stays");
  t.same(brief([0, 2].flatMap((from) => of.receive(from, of.shares(from, [3])))), ["opened"], "nobody is penalized");
  const next = Array.from({ length: BYPASSED_BLOCKS + 1 }, (_, index) => effectsOfNext(of, index + 2));
  t.same(next, [...Array(BYPASSED_BLOCKS).fill(["*<shares 3", "*<ask 3"]), []]);
});

t.test("O6: more than f openers are slow, so none is late", async (t) => {
  const of = finalWithSeedsOf([0]);
  t.same([of.openings.timer(40), effectsOfNext(of, 2)], [[], []]);
});

t.test("O6: a seed that waits for our own worker has come in time", async (t) => {
  const of = finalWithSeedsOf([0, 2], { ...CONFIG, offloadMin: 1 });
  t.same(brief(of.openings.timer(40)), ["*<shares 3", "*<ask 3"]);
});

t.test("O6: only the latest f late openers are bypassed", async (t) => {
  const of = finalWithSeedsOf([0, 2]);
  of.openings.timer(40);
  const { blockHash } = blockOf({ ...of.block, number: 2 });
  of.openings.hold(blockOf({ ...of.block, number: 2 }));
  of.openings.finalize({ blockHash, nowMs: 50, seedsWithinMs: 40 });
  for (const opener of [0, 3]) of.receive(opener, { ...seeds(of, [opener]), blockHash });
  of.openings.timer(90);
  t.same(effectsOfNext(of, 3), ["*<shares 2", "*<ask 2"]);
});
