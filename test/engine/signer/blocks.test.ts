/** The blocks of a signer's votes: what it stores, hands out and drops. */

import t from "tap";
import { SIGNER_BLOCK_BYTES_KEPT, SIGNER_BLOCKS_MAX } from "../../../types/signer/messages.ts";
import { A, B, boundaryOf, certified, freshState, GENESIS, holding, setOf, vote } from "./fixture.ts";

const BYTES = Uint8Array.of(1, 2, 3);
const hashOf = (number: number): string => number.toString(16).padStart(64, "c");
const blockOf = (view: number, bytes = BYTES) => ({ epoch: 0, view, height: view, blockHash: hashOf(view), bytes });
const withBlock = (kind, view: number, change = {}) => ({ ...vote(kind, view, change), block: BYTES });

/** The blocks of the next grant. */
function granted(signer) {
  const { lease } = signer.effects.findLast(({ message }) => message.type === "granted").message.grant;
  const sent = [0, 1].flatMap((node) => signer.send({ type: "release", lease }, node));
  return [...sent, ...signer.report(0, { finalHeight: 0 })].find(({ type }) => type === "granted").grant.blocks;
}

const viewsOf = (signer): number[] => granted(signer).map(({ view }) => view);

t.test("RS19: the block of a signed prepare, fast or keep vote is listed in the grant, and only the holder can fetch it", async (t) => {
  const signer = holding();
  const kinds = ["vote", "fastVote", "keep", "commit", "timeout"];
  for (const [at, kind] of kinds.entries()) signer.ask(withBlock(kind, at + 1, kind === "timeout" ? {} : { blockHash: hashOf(at + 1) }));
  t.equal(signer.ask(withBlock("vote", 1, { blockHash: B })), "conflict");
  t.same(
    granted(signer),
    [1, 2, 3].map((view) => ({ epoch: 0, view, height: 1, blockHash: hashOf(view) })),
  );
  const fetch = (lease: number, blockHash: string) => signer.send({ type: "fetch", lease, blockHash })[0].block;
  t.same([fetch(2, hashOf(2)), fetch(1, hashOf(2)), fetch(2, B)], [BYTES, undefined, undefined]);
});

t.test("RS19: a repetition brings the block of a vote that came without one, and only once", async (t) => {
  const signer = holding();
  for (const request of [vote("vote", 1), withBlock("vote", 1), withBlock("vote", 1)]) t.equal(signer.ask(request), "signed");
  t.same([signer.writes, granted(signer).map(({ blockHash }) => blockHash)], [1, [A]]);
});

t.test("RS19: each lease may replace the bytes of a block once, also in a full view", async (t) => {
  const signer = holding();
  const send = (block: Uint8Array, lease: number) => signer.ask({ ...vote("keep", 1, { blockHash: hashOf(1) }), block }, { lease });
  const fetch = (lease: number) => signer.send({ type: "fetch", lease, blockHash: hashOf(1) })[0].block;
  for (const byte of [7, 8]) t.equal(send(Uint8Array.of(byte), 1), "signed");
  for (const number of [2, 3, 4]) signer.ask(withBlock("keep", 1, { blockHash: hashOf(number) }));
  t.same([fetch(1), granted(signer).length], [Uint8Array.of(7), 4]);
  for (const bytes of [BYTES, Uint8Array.of(9)]) t.equal(send(bytes, 2), "signed");
  t.same([fetch(2), granted(signer).length], [BYTES, 5]);
  t.equal(send(BYTES, 3), "signed");
  t.equal(granted(signer).length, 5, "equal bytes are not stored again");
});

t.test("RS20: a view has one block for each validator at most, and further keeps are signed all the same", async (t) => {
  const signer = holding();
  for (let number = 1; number <= 6; number++) t.equal(signer.ask(withBlock("keep", 1, { blockHash: hashOf(number) })), "signed");
  t.same(viewsOf(signer), [1, 1, 1, 1]);
});

t.test("RS20: a block goes 64 views below the proof of finality, or once it is final and both nodes have executed it", async (t) => {
  const signer = holding(freshState(), { blocks: [6, 7, 9, 11, 71].map((view) => blockOf(view)) });
  signer.report(1, { finalHeight: 9 });
  t.same(viewsOf(signer), [6, 7, 9, 11, 71], "reports alone drop nothing");
  signer.report(1, { finalHeight: 0 });
  signer.step({ type: "closed", connection: 1 });
  signer.report(0, { finalHeight: 80 });
  signer.show(certified("commit", 70));
  t.same(viewsOf(signer), [7, 9, 11, 71], "while the standby is away");
  signer.report(0, { finalHeight: 80 });
  signer.report(1, { finalHeight: 9, canWork: false }, 2);
  t.same(viewsOf(signer), [11, 71]);
});

t.test("RS20: the end of an epoch keeps its last blocks, which a standby needs to get there", async (t) => {
  const signer = holding(freshState(), { blocks: [6, 7, 70].map((view) => blockOf(view)) });
  signer.show(boundaryOf(GENESIS, setOf(1), 70));
  t.same(viewsOf(signer), [7, 70]);
});

t.test("RS20: above 256 MiB or 4,096 blocks the oldest goes, final or not", async (t) => {
  const large = new Uint8Array(SIGNER_BLOCK_BYTES_KEPT / 32);
  for (const [count, bytes] of [
    [32, large],
    [SIGNER_BLOCKS_MAX, BYTES],
  ]) {
    const signer = holding(freshState(), { blocks: Array.from({ length: count }, (_, at) => blockOf(100 + at, bytes)) });
    t.equal(viewsOf(signer)[0], 100);
    t.equal(signer.ask(withBlock("vote", 1), { lease: 2 }), "signed");
    t.same([viewsOf(signer).length, viewsOf(signer)[0]], [count, 101]);
  }
});
