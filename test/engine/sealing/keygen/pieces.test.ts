/** KG9 to KG11: what keeps the steps of a large set short. Work is counted in operations of the group, never in time. */

import t from "tap";
import { createSealingBackend } from "../../../../crypto/sealing/backend.ts";
import { nobleGroup } from "../../../../crypto/sealing/noble_group.ts";
import type { Keygen } from "../../../../engine/sealing/keygen/interface.ts";
import { fastGroup } from "../../../../simulator/cluster/fast_sealing.ts";
import { runAll } from "../../../../types/pieces.ts";
import { createNetwork, dueOf, overTheWire, runUntilLive, thresholdOf, WINDOW_MS } from "./network.ts";

const COUNT = 16;
const THRESHOLD = thresholdOf(COUNT);

/** How often a point was decoded or multiplied. */
let points = 0;
const counted =
  (operation, pointsOf = (..._) => 1) =>
  (...given) => {
    points += pointsOf(...given);
    return operation(...given);
  };
const suite = createSealingBackend({
  ...fastGroup,
  parsePoint: counted(fastGroup.parsePoint),
  multiplySmall: counted(fastGroup.multiplySmall),
  combinePublic: counted(fastGroup.combinePublic, (list) => list.length),
});

function pointsIn(work: () => unknown): number {
  points = 0;
  work();
  return points;
}

const network = createNetwork({ suite, count: COUNT });
runUntilLive(network, network.keygens.slice(0, THRESHOLD));

t.test("KG10: each piece reads about t points, `apply` then none, and nothing changes before it", async (t) => {
  const keygen = network.createValidator(0);
  let most = 0;
  for (const ordered of network.blocks) {
    const block = { ...ordered, messages: ordered.messages.map(overTheWire) };
    const before = keygen.encode();
    const pieces = keygen.prepare(block);
    for (let isDone = false; !isDone;)
      most = Math.max(
        most,
        pointsIn(() => (isDone = pieces.next().done === true)),
      );
    t.same([keygen.encode(), keygen.live], [before, undefined]);
    t.equal(
      pointsIn(() => [keygen.apply(block), keygen.due(), keygen.secretShare]),
      0,
    );
  }
  t.equal(most, THRESHOLD + 1, "the commitments and the ephemeral point of one deal");
  const [unprepared] = network.keygens as Keygen[];
  t.same([keygen.encode(), keygen.live, keygen.secretShare], [unprepared.encode(), unprepared.live, unprepared.secretShare]);
});

t.test("KG11: a trusted state is restored without the checks of its deals and reveals, to the same key and share", async (t) => {
  const bytes = network.observer.encode();
  const [trusting, checking] = [network.createValidator(0), network.createValidator(0)];
  const saved = pointsIn(() => t.ok(checking.restore(bytes))) - pointsIn(() => t.ok(runAll(trusting.restoreInPieces(bytes, "trusted"))));
  t.equal(saved, THRESHOLD * (1 + THRESHOLD), "for each deal its ephemeral point, and one sum for its reveal");
  t.same([trusting.live, trusting.secretShare], [checking.live, checking.secretShare]);
  t.notOk(runAll(trusting.restoreInPieces(bytes.slice(0, -1), "trusted")));
});

t.test("KG9: wrong shares bar their dealer alone, also if their errors cancel in a plain sum", async (t) => {
  const group = nobleGroup;
  const small = createNetwork({ suite: createSealingBackend(group), count: 7 });
  const present = small.keygens.slice(0, 5);
  const away = small.keygens.slice(5);
  const play = (messages, afterMs = 1) => small.block(messages, { away, afterMs });
  while (small.observer.status.phase !== "revealing") play(dueOf(present), WINDOW_MS);
  const reveals = dueOf(present);
  const forged = (dealer: number, errors: readonly number[]) => {
    const shares = reveals[dealer].message.body.shares.map(({ recipient, share }, index) => {
      const change = errors[index] < 0 ? group.subtractScalars : group.addScalars;
      return { recipient, share: group.encodeScalar(change(group.parseScalar(share), group.scalarOf(Math.abs(errors[index])))) };
    });
    return small.messageOf(dealer, { kind: "reveal", shares });
  };
  t.same(play([forged(0, [0, 0]), forged(1, [1, -1]), reveals[2], forged(3, [0, 1]), reveals[4]]), [
    "counted",
    "badReveal",
    "counted",
    "badReveal",
    "counted",
  ]);
  t.same(small.observer.status.barred, [1, 3]);
});
