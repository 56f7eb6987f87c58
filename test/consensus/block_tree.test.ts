/** R10: the tree is bounded; R7: paths and roots. */

import t from "tap";
import { BLOCKS_MAX, type BlockTree, createBlockTree, ORPHANS_MAX, type TreeBlock } from "../../consensus/block_tree.ts";
import { insertBlock } from "../../consensus/proposal_flow.ts";
import { createMachine, start } from "../../consensus/recovery.ts";
import { hashHeader } from "../../crypto/hashes.ts";
import type { BlockHeader } from "../../types/blocks/block.ts";
import { TimestampMs, View } from "../../types/ids.ts";
import {
  createFixture,
  GENESIS_HASH,
  GENESIS_STATE,
  GENESIS_TIME,
  headerOver,
  momentAt,
  payloadOf,
  SELF,
} from "../support/consensus_fixture.ts";
import { createDriver, of, quorumOf } from "../support/core_driver.ts";

const COUNT = { count: 4 };
const fixture = createFixture([1, 1, 1, 1]);
const block = (header: BlockHeader, isConnected = true): TreeBlock => ({
  blockHash: hashHeader(header),
  proposal: fixture.propose(header),
  from: SELF,
  body: "valid",
  isConnected,
  isCertified: false,
});
const open = (): BlockTree => createBlockTree({ ...GENESIS_STATE.finalHead, proposer: undefined });

t.test("R7: a path leads from the root to a block, ascending; a new root keeps only its descendants", async (t) => {
  const tree = open();
  const first = headerOver(undefined, 1, COUNT);
  const second = headerOver(first, 2, COUNT);
  const conflicting = headerOver(undefined, 3, COUNT);
  const third = headerOver(second, 4, COUNT);
  for (const header of [first, second, conflicting, third]) tree.insert(block(header));
  t.same(
    tree.pathTo(hashHeader(third)).map(({ proposal }) => proposal.header.view),
    [1, 2, 4],
  );
  t.same(tree.pathTo(GENESIS_HASH), []);
  const dropped = tree.moveRoot({ ...second, blockHash: hashHeader(second) }, new Set([hashHeader(first), hashHeader(second)]));
  t.same(dropped, [hashHeader(conflicting)], "the final ones are not among the lost");
  t.same([tree.count, tree.root.height], [1, 2]);
  t.equal(tree.facts(hashHeader(second)), tree.root);
  t.equal(tree.facts(hashHeader(third))?.height, 3);
});

/** A core at view 1,000,000, so that blocks of earlier views may be given up. */
function openMachine() {
  const machine = createMachine(fixture.options(0));
  Object.assign(machine, momentAt(TimestampMs.plus(GENESIS_TIME, 10_000)));
  start(machine);
  machine.view = View.of(1_000_000);
  machine.effects = [];
  return machine;
}

function arrive(machine: ReturnType<typeof openMachine>, header: BlockHeader): void {
  insertBlock(machine, { blockHash: hashHeader(header), proposal: fixture.propose(header), from: SELF });
}

t.test("R10: orphans are bounded; a newer one takes the place of the oldest, needed ones stay", async (t) => {
  const machine = openMachine();
  const orphan = (view: number) => headerOver(headerOver(undefined, view - 1, COUNT), view, COUNT);
  for (let view = 2; view < 2 + ORPHANS_MAX; view++) arrive(machine, orphan(view));
  t.equal(machine.tree.orphans().length, ORPHANS_MAX);
  arrive(machine, orphan(500));
  t.equal(machine.tree.orphans().length, ORPHANS_MAX);
  t.same(of(machine.effects, "abandon"), [{ type: "abandon", blockHashes: [hashHeader(orphan(2))] }]);
  machine.view = View.of(3);
  arrive(machine, orphan(600));
  t.equal(machine.tree.get(hashHeader(orphan(600))), undefined, "none of the current or a later view is given up");
});

t.test("R10: a full tree gives up the oldest uncertified block of a past view, and certified ones find room", async (t) => {
  const machine = openMachine();
  const loser = headerOver(undefined, 1, { ...COUNT, change: { timeMs: TimestampMs.plus(GENESIS_TIME, 77) } });
  arrive(machine, loser);
  let parent: BlockHeader | undefined;
  for (let view = 1; machine.tree.count < BLOCKS_MAX; view++) {
    const header = headerOver(parent, view, COUNT);
    machine.certificates.add(quorumOf(fixture, header));
    arrive(machine, header);
    parent = header;
  }
  machine.effects = [];
  const next = headerOver(parent, BLOCKS_MAX + 3, COUNT);
  machine.certificates.add(quorumOf(fixture, next));
  arrive(machine, next);
  t.same(of(machine.effects, "abandon"), [{ type: "abandon", blockHashes: [hashHeader(loser)] }]);
  t.equal(machine.tree.count, BLOCKS_MAX);
  const more = headerOver(next, BLOCKS_MAX + 4, COUNT);
  arrive(machine, more);
  t.equal(machine.tree.count, BLOCKS_MAX + 1, "nothing but certified blocks left: the chain can still be extended");
});

t.test("R7: a chain that hangs in the air is connected whole, however long it is, parents first", async (t) => {
  const machine = openMachine();
  const chain: BlockHeader[] = [];
  for (let view = 1; view <= 2 * BLOCKS_MAX; view++) chain.push(headerOver(chain.at(-1), view, COUNT));
  for (const header of chain.slice(1).reverse()) {
    machine.wanted.set(hashHeader(header), header.view);
    arrive(machine, header);
  }
  t.equal(machine.tree.orphans().length, chain.length - 1);
  machine.effects = [];
  arrive(machine, chain[0] as BlockHeader);
  t.same(machine.tree.orphans(), []);
  t.same(
    of(machine.effects, "checkBody").map(({ proposal }) => proposal.header.view),
    chain.map(({ view }) => view),
  );
});

t.test(
  "R7: a certified chain far above is catch-up's: the repetition says so, its blocks come as ancestors, and a CC makes all final",
  async (t) => {
    const chain: BlockHeader[] = [];
    for (let view = 1; view <= 100; view++) chain.push(headerOver(chain.at(-1), view, COUNT));
    const driver = createDriver({ fixture });
    const tip = chain.at(-1) as BlockHeader;
    const first = driver.certify(payloadOf("vote", tip));
    t.same([...of(first, "fetchBlock"), ...of(first, "behind")], [], "mostly a CC brings it");
    driver.advance(300);
    const asked = driver.timer("resend");
    t.match(of(asked, "behind"), [{ certificate: { ballot: payloadOf("vote", tip) } }]);
    t.same(of(asked, "fetchBlock"), []);
    const proposals = chain.map((header) => ({ ...fixture.propose(header), signature: new Uint8Array(64) }));
    t.same(driver.step({ type: "ancestors", proposals: proposals.slice(50) }), [], "they have to begin above what is held");
    driver.step({ type: "ancestors", proposals: proposals.slice(0, 60) });
    const connected = driver.step({ type: "ancestors", proposals: proposals.slice(40) });
    t.equal(of(connected, "checkBody").length, 40, "each once");
    t.match(of(connected, "castVote"), [{ ballot: { kind: "commit", height: 100 } }], "the commit vote that finality waits for");
    t.equal(of(driver.certify(payloadOf("commit", tip)), "finalize")[0]?.blocks.length, 100);
  },
);
