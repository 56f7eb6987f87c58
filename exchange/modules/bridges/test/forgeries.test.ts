/** BR70 to BR73: a corrupt quorum forges a relay at every height and in every epoch, and then hides it behind a true one. The watcher's
 *  node of the peer is an archive, is pruned, or has fast certificates. */

import t from "tap";
import { ZERO_HASH } from "../../../../types/ids.ts";
import { HOLD_MS } from "./fixture.ts";
import { HEIGHTS, THIEVES, WatchedEnd } from "./watched_end.ts";

t.setTimeout(600_000);

const ALL_HEIGHTS = [...Array.from({ length: HEIGHTS.head + 2 }, (_, at) => at + 1), 2 ** 50];
const NODES = { archive: {}, pruned: { oldestHeight: HEIGHTS.relayed }, fast: { isFast: true } };
const range = (from, to) => ALL_HEIGHTS.filter((height) => height >= from && height <= to);

/** The time that conflicts with the fewest true headers, but for the heights that the true chain has not reached. */
const timeOf = (end, height) => end.timeAt(Math.min(HEIGHTS.head, Math.max(HEIGHTS.checkpoint, height)));

/** Returns the heights whose forgery has opened a claim and is not frozen. The watcher must have said so, and have paid nothing. */
async function unfrozenOf(t, end, node, { epoch, relayed }) {
  const [{ home }, unfrozen] = [end, []];
  for (const height of ALL_HEIGHTS) {
    end.reset(relayed);
    end.submit("relay", end.forge(end.headerAt(height, { epoch, timeMs: timeOf(end, height) })), end.proofs.forged);
    if (home.record.openClaims === 0) continue;
    if (height < 30) end.submit("relay", end.trueAt(30), end.proofs.none);
    if (home.record.state === "frozen") continue;
    home.dispute(HOLD_MS);
    const sent = await end.watch(node);
    if (home.record.state !== "frozen") unfrozen.push(height);
    if (!/^(fork ok|headerUnchecked|forkUnproven)$/.test(sent.join())) t.fail(`at height ${height} the watcher has sent ${sent}`);
  }
  return unfrozen;
}

t.test("BR73: a true claim is paid only if the watcher can tell that it is true", async (t) => {
  const end = new WatchedEnd({ revision: 1 });
  end.reset();
  end.submit("relay", end.trueAt(20), end.proofs.all);
  end.home.dispute(HOLD_MS);
  for (const node of [{ oldestHeight: 17 }, { hasHistory: false }, { fromHeight: 9 }]) t.same(await end.watch(node), ["headerUnchecked"]);
  t.same(await end.watch(), ["claim ok"]);
});

t.test("BR73: a forgery above a chain that has stopped has no proof, and is reported after a minute", async (t) => {
  const end = new WatchedEnd({ revision: 1 });
  end.reset();
  end.submit("relay", end.forge(end.headerAt(HEIGHTS.head + 1, { epoch: 1 })), end.proofs.forged);
  end.home.dispute(HOLD_MS);
  t.same([end.home.record.openClaims, await end.watch()], [1, []]);
  end.home.run([], 60_000);
  t.same(await end.watch(), ["headerUnchecked"]);
});

t.test("BR76: a proof that a busy node refuses raises the alert for the guardian", async (t) => {
  const end = new WatchedEnd({ revision: 1 });
  end.reset();
  end.submit("relay", end.forge(end.headerAt(20, { epoch: 1 })), end.proofs.forged);
  t.same([await end.watch({ isBusy: true }), await end.watch()], [["forkUnproven"], ["fork ok"]]);
});

const EPOCHS = {
  "a fixed set": { epoch: 1 },
  "a set that has retired since": { epoch: 1, closing: 33 },
  "a later set": { epoch: 2, closing: 10 },
};

for (const [name, { epoch, closing }] of Object.entries(EPOCHS)) {
  t.test(`BR70, BR71: from revision 1, no forgery of ${name} keeps its claim`, async (t) => {
    const end = new WatchedEnd({ revision: 1, closing });
    for (const [kind, node] of Object.entries(NODES)) t.same(await unfrozenOf(t, end, node, { epoch }), [], kind);
  });

  t.test(`BR72, BR73: at revision 0, a forgery of ${name} is frozen, or reported where no proof exists`, async (t) => {
    const end = new WatchedEnd({ revision: 0, closing });
    const first = epoch === 1 ? 1 : closing + 1;
    // A block needs its CC within 15 more.
    const gap = range(13, Math.min(34, closing > 12 ? closing : 34) - 16).filter((height) => height !== HEIGHTS.relayed);
    const expected = { archive: [], pruned: range(first, HEIGHTS.relayed - 1), fast: gap };
    for (const [kind, node] of Object.entries(NODES)) t.same(await unfrozenOf(t, end, node, { epoch }), expected[kind], kind);
  });
}

t.test("BR72: the first header of an end is frozen at any height, by the checkpoint's own block", async (t) => {
  const end = new WatchedEnd({ revision: 1 });
  for (const node of [NODES.archive, NODES.fast]) t.same(await unfrozenOf(t, end, node, { epoch: 1, relayed: 0 }), []);
});

t.test("BR72: a forged closing block is frozen at any height, also behind headers of the set that it installs", async (t) => {
  for (const [revision, closing, node] of [
    [0, undefined, { oldestHeight: HEIGHTS.head }],
    [0, 33, { hasHistory: false }],
    [1, 33, { isFast: true }],
  ]) {
    const end = new WatchedEnd({ revision, closing });
    const states = new Set();
    for (const height of range(1, HEIGHTS.head + 2)) {
      end.reset();
      const [timeMs, next] = [timeOf(end, height), { nextSetHash: THIEVES.hash, closingHash: ZERO_HASH }];
      end.submit("advance", end.forge(end.headerAt(height, { epoch: 1, timeMs, end: next })));
      end.submit("relay", end.forge(end.headerAt(height + 1, { epoch: 2, timeMs: timeMs + 1 }), THIEVES), end.proofs.forged);
      await end.watch(node);
      states.add(end.home.record.state);
    }
    t.same([...states], ["frozen"]);
  }
});

t.test("BR73: a forgery from before a long halt is still found, and without its event its claim is not paid", async (t) => {
  const end = new WatchedEnd({ revision: 1 });
  end.reset();
  end.submit("relay", end.forge(end.headerAt(20, { epoch: 1 })), end.proofs.forged);
  end.submit("relay", end.trueAt(30), end.proofs.none);
  end.home.run([], 7_200_000);
  end.home.dispute(HOLD_MS);
  const events = end.accepted.splice(0);
  t.same(await end.watch(), ["forkUnproven"]);
  end.accepted.push(...events);
  t.same(await end.watch(), ["fork ok"]);
});
