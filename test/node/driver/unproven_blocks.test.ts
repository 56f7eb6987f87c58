/** SP14 in a node: what readers see of blocks that are executed and not stored yet. */

import t from "tap";
import { createEffects } from "../../../node/driver/effects.ts";
import { passProofRequests } from "../../../node/driver/proof_requests.ts";
import { createUnprovenBlocks } from "../../../node/driver/unproven_blocks.ts";
import { createRpcApp } from "../../../node/rpc/app.ts";
import { createEngineCore } from "../../../node/rpc/engine_core.ts";
import { NO_BID } from "../../../types/blocks/bid.ts";
import { columnOf } from "../../../types/collections/hash_column.ts";
import { hashNamed } from "../../support/named_hash.ts";
import { fakeCore } from "../rpc/fake_core.ts";

const LIMITS = { pauseMs: 250, waitMsMax: 60_000 };

const blockAt = (height: number) => ({
  blockHash: hashNamed(`block ${height}`),
  header: { height, bidHash: NO_BID, sealedCount: 1, transactionCount: 2 },
  receipts: ["a", "b"].map((name, code) => ({ hash: hashNamed(`${name}${height}`), code, operationCodes: [code] })),
});

function connected(limits = LIMITS) {
  const unproven = createUnprovenBlocks(limits);
  const [inputs, network] = [[], { peers: [{ validator: 1 }] }];
  const cleanup = passProofRequests(unproven, { submit: (input) => inputs.push(input) }, network);
  return { unproven, inputs, network, cleanup };
}

t.test("SP14: each block's results are reported once, at its execution", async (t) => {
  const reported = [];
  const deaf = { noteFinal: () => undefined };
  const perform = createEffects({
    admissionControl: deaf,
    tracker: deaf,
    sealed: deaf,
    unproven: createUnprovenBlocks(LIMITS),
    views: { noteExecuted: (blocks) => reported.push(`executed ${blocks.map(({ header }) => header.height)}`) },
    onFinalized: (blocks) => reported.push(`stored ${blocks.map(({ header }) => header.height)}`),
  });
  for (const height of [1, 2]) perform({ type: "executed", block: blockAt(height) });
  for (const heights of [[1], [2, 3]]) perform({ type: "finalized", blocks: heights.map(blockAt) });
  t.same(reported, ["executed 1", "executed 2", "stored 1", "executed 3", "stored 2,3"]);
});

t.test("SP14: a transaction of an unproven block has its result", async (t) => {
  const { unproven } = connected();
  const core = createEngineCore({
    unproven,
    store: { locate: () => undefined },
    sealed: { locate: () => undefined },
    replica: { isPending: () => false },
    identity: { genesis: fakeCore().genesis },
    application: {},
    summaries: {},
    tracker: { droppedBecause: () => undefined },
  });
  unproven.noteExecuted(blockAt(7));
  const place = { lane: "open", position: 0, builder: undefined, paid: 0n };
  const final = { status: "final", height: 7, index: 1, place, blockHash: hashNamed("block 7"), code: 1, operationCodes: [1] };
  t.strictSame(core.transaction(hashNamed("b7")), final);
  t.match(core.transaction(hashNamed("a7")).place, { lane: "sealed", position: 0 });
  t.equal(core.transaction(hashNamed("b8")).status, "unknown");
  const sentAgain = columnOf([hashNamed("b7"), hashNamed("b8")]);
  t.same([unproven.hasAt(sentAgain, 0), unproven.hasAt(sentAgain, 1)], [true, false]);
});

t.test("SP14: requests for blocks and certificates ask for the check once, and wait for the store", async (t) => {
  const { unproven, inputs } = connected();
  const stored = fakeCore();
  let isStored = false;
  const core = fakeCore({ proofs: unproven, blockAt: (height) => (isStored ? stored.blockAt(height) : undefined) });
  const app = createRpcApp({ core, modules: [], requestsMax: 9, onError: t.error });
  unproven.noteExecuted(blockAt(1));
  const responses = ["certificates/1", "blocks/1"].map((path) => app.fetch(new Request(`http://node.invalid/v1/${path}`)));
  t.same(inputs, [{ type: "prove" }]);
  isStored = true;
  unproven.noteStored([blockAt(1)]);
  for (const response of responses) t.equal((await response).status, 200);
  t.equal(unproven.whenStored(), undefined);
});

t.test("SP14: a wait for a CC that does not come ends", async (t) => {
  const { unproven } = connected({ ...LIMITS, waitMsMax: 1 });
  unproven.noteExecuted(blockAt(1));
  await unproven.whenStored();
  t.ok(unproven.locate(hashNamed("a1")), "the block is still unproven");
});

t.test("SP14: every CC is checked for a full node, a builder or a follower of events, and the last one before a stop", async (t) => {
  const { unproven, inputs, network, cleanup } = connected();
  t.equal(unproven.delayMs, LIMITS.pauseMs);
  network.peers.push({ validator: undefined });
  t.equal(unproven.delayMs, 0);
  network.peers.pop();
  const app = createRpcApp({ core: fakeCore({ proofs: unproven }), modules: [], requestsMax: 9, onError: t.error });
  const reader = (await app.fetch(new Request("http://node.invalid/v1/events"))).body.getReader();
  await reader.read();
  t.equal(unproven.delayMs, 0);
  await reader.cancel();
  t.equal(unproven.delayMs, LIMITS.pauseMs);
  await cleanup.run();
  t.same(inputs, [{ type: "prove" }]);
});
