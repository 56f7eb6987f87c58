/** Combinations and seed checks that the driver runs. Runs with Byzantine validators and late results are in cluster.test.ts. */

import t from "tap";
import type { DecryptionEffect } from "../../../../engine/sealing/decryption/interface.ts";
import { findSeed } from "../../../../engine/sealing/decryption/validate.ts";
import { fast } from "../../../crypto/sealing/support.ts";
import { type Bench, brief, CONFIG, heldOfFour, lane, seeds } from "./fixture.ts";

const OFFLOADING = { ...CONFIG, offloadMin: 4 };

/** Does the tasks among `effects` as a worker would, or as a driver without workers. */
function respond(of: Bench, effects: readonly DecryptionEffect[], { isDone } = { isDone: true }): readonly DecryptionEffect[] {
  const tasks = effects.flatMap((effect) => (effect.type === "findSeeds" ? effect.tasks : []));
  const found = tasks.map((task) => ({ position: task.position, seed: isDone ? findSeed(fast.suite, task) : undefined }));
  return of.openings.takeSeeds({ blockHash: of.block.blockHash, found });
}

function withShares(of: Bench): readonly DecryptionEffect[] {
  of.release();
  of.receive(0, of.shares(0, [1]));
  return of.receive(2, of.shares(2, [1]));
}

const wrongSeed = (of: Bench, position: number) =>
  ({
    type: "seeds",
    blockHash: of.block.blockHash,
    openings: [{ position, opening: { type: "seed", seed: new Uint8Array(32) } }],
  }) as const;

t.test("SP15: a large block opens without a combination or a seed check in the machine", async (t) => {
  const of = heldOfFour(lane(4), OFFLOADING);
  const combining = withShares(of);
  const checking = of.receive(0, seeds(of, [0, 2, 3]));
  t.same(brief([...combining, ...checking]), ["find 1 by shares", "find 0 by seed,2 by seed,3 by seed"]);
  t.same(brief(respond(of, checking)), []);
  t.same(brief(respond(of, combining)), ["opened", "*<seeds 1"]);
  t.match(of.counts, { combine: 0, isSeedOf: 0 });
  t.match(of.openings.resultsOf(of.block.blockHash), new Array(4).fill({ ok: true }));
});

t.test("SP15: a small block, and a task that the driver did not do, are computed in the machine", async (t) => {
  t.same(brief(withShares(heldOfFour(lane(3), OFFLOADING))), ["*<seeds 1"]);
  const of = heldOfFour(lane(4), OFFLOADING);
  t.same(brief(respond(of, withShares(of), { isDone: false })), ["*<seeds 1"]);
  t.same(brief(respond(of, of.receive(0, seeds(of, [0, 2, 3])), { isDone: false })), ["opened"], "nobody is blamed");
  t.match(of.counts, { combine: 1, isSeedOf: 4 });
});

t.test("SP15, O3, O5: claims wait for the one task of their position, and exactly the wrong one is blamed", async (t) => {
  for (const isWrongFirst of [false, true]) {
    const of = heldOfFour(lane(4), OFFLOADING);
    const claims = [() => of.receive(0, seeds(of, [0])), () => of.receive(3, wrongSeed(of, 0))];
    const effects = (isWrongFirst ? claims.toReversed() : claims).flatMap((claim) => claim());
    t.same(brief(effects), ["find 0 by seed"]);
    t.same(brief(respond(of, effects)), ["invalidSeed:3"]);
    t.equal(of.openings.status()[0]?.openedCount, 1);
  }
});

t.test("SP15: results that come twice, or for a block that was forgotten, change nothing", async (t) => {
  const of = heldOfFour(lane(4), OFFLOADING);
  const effects = withShares(of);
  respond(of, effects);
  t.same(respond(of, effects), []);
  t.equal(of.openings.status()[0]?.openedCount, 1);
  const checking = of.receive(0, seeds(of, [0]));
  of.openings.forget(of.block.blockHash);
  t.same(respond(of, checking), []);
  of.openings.hold(of.block);
  t.same(respond(of, checking), []);
});

t.test("SP15: the workers stay busy, the third fall-back does their tasks in the machine", async (t) => {
  const of = heldOfFour(lane(4), OFFLOADING);
  const tasks = [...withShares(of), ...of.receive(0, seeds(of, [0, 2, 3]))];
  of.openings.finalize({ blockHash: of.block.blockHash, nowMs: 0 });
  for (const nowMs of [CONFIG.openMs, 2 * CONFIG.openMs]) of.openings.timer(nowMs);
  t.match(of.counts, { combine: 0, isSeedOf: 0 }, "O5: a short delay repeats no work");
  t.same(brief(of.openings.timer(4 * CONFIG.openMs)).slice(-2), ["opened", "*<seeds 1"]);
  t.same(respond(of, tasks), [], "the late results change nothing");
});
