/** X60: receipts, open orders and ends of orders, from a real ledger through the RPC to the client. */

import t from "tap";
import { type Answer, createRpc, verifyMarketEvent, verifyOpenOrder, verifyReceipt, verifySlot } from "../../../../client/index.ts";
import { noteEntry, siblingsOfEntry, withRecentNodes } from "../../../../node/history/receipts/entry_trees.ts";
import type { NodeCore, StoredBlock } from "../../../../node/rpc/core.ts";
import { ALICE, BOB, CAROL, operation } from "../../../../test/ledger/ledger_fixture.ts";
import { findError } from "../../../../test/node/rpc/described.ts";
import { appOf, BLOCK_HASH, call, fakeCore, HASH, judges, type NodeChange } from "../../../../test/node/rpc/fake_core.ts";
import { hashesOf } from "../../../../types/collections/hash_column.ts";
import { Height } from "../../../../types/ids.ts";
import { ReceiptColumn } from "../../../../types/transactions/receipt_column.ts";
import { receiptProofCodec } from "../../../../types/transactions/receipt_proof.ts";
import { orderProofCodec, SUBACCOUNTS_DEPTH, subaccountProofCodec } from "../../../types/markets/market_proof.ts";
import { cancel, DAVE, MarketFixture } from "./market_fixture.ts";
import { genesis, place, TradedNode } from "./traded_node.ts";

judges.push(findError);
t.teardown(() => judges.pop());

function rpcOf(core: NodeChange) {
  const app = appOf(core);
  const fetch = async (url: string): Promise<Response> => {
    const { status, body } = await call(app, new URL(url).pathname);
    return Response.json(body, { status });
  };
  return createRpc({ baseUrl: "http://node", deadlineMs: 30_000, fetch });
}

function must<Value>(answer: Answer<Value> | { readonly ok: false }): Value {
  if (!answer.ok) throw new Error(JSON.stringify(answer));
  return answer.value;
}

t.test("X60: verifyReceipt: results of all three lanes are proven, and no other result or transaction", async (t) => {
  const node = new TradedNode(t);
  node.fixture
    .open()
    .mustRun({ open: [[DAVE, operation("builderRegister", { account: DAVE, amount: 5_000n, asset: 0x7f000001, index: 80 })]] });
  const early = node.services();
  const height = node.run(
    { sealed: [[ALICE, place("buy", {})]], groups: [[[BOB, place("sell", {})]]], open: [[CAROL, place("buy", {}), cancel(9)]] },
    { builder: DAVE, value: 0n, proposer: BOB, failed: false },
  );
  const { receipts = [], bundle = [] } = node.fixture.results.at(-1) ?? {};
  const bundleReceipts = bundle.flatMap((group) => (group.isIncluded ? group.receipts : []));
  const { block, operation: entry, ...rest } = fakeCore().blockAt(Height.of(1)) as StoredBlock;
  const stored = {
    ...rest,
    block: { ...block, header: { ...block.header, sealedCount: 1 } },
    // SP7: the store has columns, whose receipts are new objects on every read.
    operation: entry && { ...entry, receipts: new ReceiptColumn(hashesOf(receipts), receipts), bundleReceipts },
  };
  node.run({});
  for (const [index, lane] of (["sealed", "open", "bundle"] as const).entries()) {
    const receipt = [...receipts, ...bundleReceipts][index];
    if (receipt === undefined) throw new Error("each lane has a transaction");
    const { hash, ...codes } = receipt;
    const where = { height, index, blockHash: BLOCK_HASH, place: { lane, position: 0, builder: DAVE, paid: 0n } };
    const core: Partial<NodeCore> = { blockAt: () => stored, transaction: () => ({ status: "final", ...where, ...codes }) };
    const shown = must(await rpcOf({ ...core, services: node.services() }).receiptProof(hash));
    t.strictSame(must(verifyReceipt(hash, shown, node.trust)), { height, ...codes }, lane);
    t.match(verifyReceipt(HASH, shown, node.trust), { reason: "wrongRoot" });
    for (const lie of [{ code: 77 }, { operationCodes: Uint8Array.of(0, 0) }, { height: Height.next(height) }]) {
      const proof = receiptProofCodec.encode({ ...must(receiptProofCodec.decode(shown.proof)), ...lie });
      t.match(verifyReceipt(hash, { ...shown, proof }, node.trust), { reason: "wrongRoot" });
    }
    t.match(await rpcOf({ ...core, services: early }).receiptProof(hash), { failure: { code: "busy" } });
  }
  t.match(await rpcOf({ services: node.services() }).receiptProof(HASH), { failure: { code: "notFound" } });
  node.stop();
});

t.test("X78: verifySlot: the next owner of a slot cannot claim an earlier height, nor the last owner a later one", async (t) => {
  const node = new TradedNode(t, { fixture: new MarketFixture({ revision: 0, genesis, limits: { versionFirst: 2 } }) });
  node.fixture.open();
  const open = async (owner: typeof BOB) => {
    const fromHeight = node.run({ open: [[owner, { type: "subaccountOpen", subaccount: 1 }]] });
    const { certified } = must(await rpcOf({ services: node.services() }).subaccount({ owner, number: 1 }));
    node.run({ open: [[owner, { type: "subaccountClose", subaccount: 1 }]] });
    return { fromHeight, at: (height?: number) => verifySlot({ owner, number: 1, certified, height }, node.trust) };
  };
  const first = await open(BOB);
  const second = await open(CAROL);
  t.strictSame(must(second.at(second.fromHeight)), { slot: must(first.at()).slot, fromHeight: second.fromHeight });
  t.match(second.at(second.fromHeight - 1), { ok: false, reason: "wrongSubaccount" });
  t.match(first.at(second.fromHeight), { ok: false, reason: "wrongSubaccount" });
  node.stop();
});

t.test("X60: verifyOpenOrder, verifySlot: an order as it stood, then its end, and whose it was", async (t) => {
  const node = new TradedNode(t);
  node.fixture.open();
  const name = { owner: BOB, number: 0, id: 2 ** 40 };
  const early = rpcOf({ services: node.services() });
  node.run({
    open: [
      [BOB, place("sell", { id: name.id, tillMs: 2 ** 45 })],
      [CAROL, place("sell", { id: name.id, price: 200 })],
    ],
  });
  t.match(await early.orderProof(name), { failure: { code: "busy" } });
  const rpc = rpcOf({ services: node.services() });
  const [stood] = node.fixture.markets.openOrders(name);
  node.run({ open: [[ALICE, place("buy", { size: 4 })]] });
  const shown = must(await rpc.orderProof(name));
  t.strictSame(must(verifyOpenOrder(name, shown, node.trust)), stood, "later blocks leave the certified state alone");
  t.match(verifyOpenOrder({ ...name, id: 1 }, shown, node.trust), { reason: "otherEvent" });
  t.match(verifyOpenOrder({ ...name, owner: CAROL }, shown, node.trust), { reason: "wrongSubaccount" });
  const { order } = must(orderProofCodec.decode(must(await rpc.orderProof({ ...name, owner: CAROL })).proof));
  const mixed = orderProofCodec.encode({ ...must(orderProofCodec.decode(shown.proof)), order });
  t.match(verifyOpenOrder(name, { ...shown, proof: mixed }, node.trust), { reason: "wrongSubaccount" });

  node.run({ open: [[BOB, cancel(name.id)]] });
  await node.indexed();
  const later = rpcOf({ services: node.services() });
  t.match(await later.orderProof(name), { failure: { code: "notFound" } });
  const { certified = shown } = must(await later.subaccount(name));
  const { slot } = must(verifySlot({ ...name, certified }, node.trust));
  const end = must(await later.marketEvent(must(await later.order(name))));
  t.has(must(verifyMarketEvent(end, node.trust)).event, { type: "gone", why: "cancelled", size: 6, subaccount: slot, id: name.id });
  const own = must(subaccountProofCodec.decode(certified.proof));
  const proof = subaccountProofCodec.encode({ ...own, subaccount: { ...own.subaccount, slot: slot + 2 ** SUBACCOUNTS_DEPTH } });
  t.match(verifySlot({ ...name, certified: { ...certified, proof } }, node.trust), { reason: "wrongRoot" });
  node.stop();
});

t.test("X59: a node that has forgotten old heights proves events of all that it still has", async (t) => {
  const node = new TradedNode(t);
  node.fixture.open();
  while (node.fixture.ledger.height < 300) node.run({ open: [[BOB, place("sell", { id: node.fixture.ledger.height })]] });
  for (const first of [7, 256, 291]) {
    node.forgetBelow(Height.of(first));
    const rpc = rpcOf({ services: node.services() });
    for (const height of [first, 300])
      t.ok(verifyMarketEvent(must(await rpc.marketEvent({ height, index: 0 })), node.trust).ok, `${height}`);
    t.match(await rpc.marketEvent({ height: first - 1, index: 0 }), { failure: { code: "notFound" } });
  }
  node.stop();
});

/** A file in memory with this many heights. It counts the heights that are read. */
function entriesOf(count: number) {
  const kept = new Map<string, Uint8Array>();
  const entries = {
    readCount: 0,
    rootsAt(height: number) {
      entries.readCount++;
      return new Uint8Array(new Uint32Array(16).fill(height).buffer);
    },
    nodeAt: (level: number, position: number) => kept.get(`${level} ${position}`),
    keepNode: (level: number, position: number, node: Uint8Array) => void kept.set(`${level} ${position}`, node),
  };
  for (let height = 0; height < count; height++) noteEntry(entries, height);
  entries.readCount = 0;
  return entries;
}

t.test("X59: siblingsOfEntry: later heights have completed a kept node, the path in the shorter list", async (t) => {
  const wanted = { height: 250, count: 511 };
  t.same(siblingsOfEntry(entriesOf(512), wanted), siblingsOfEntry(entriesOf(511), wanted));
});

t.test("X59: withRecentNodes: the same paths, and a few reads for each further height", async (t) => {
  const [plain, counted] = [entriesOf(600), entriesOf(600)];
  const recent = withRecentNodes(counted);
  const wanted = Array.from({ length: 100 }, (_, at) => ({ height: 450 + at, count: 451 + at + (at % 4) }));
  t.same(
    [...wanted, ...wanted.slice(0, 4)].map((each) => siblingsOfEntry(recent, each)),
    [...wanted, ...wanted.slice(0, 4)].map((each) => siblingsOfEntry(plain, each)),
  );
  t.ok(counted.readCount < 256 + 5 * wanted.length && plain.readCount > 100 * wanted.length, `${counted.readCount} ${plain.readCount}`);
});

t.test("X59: siblingsOfEntry: heights beyond 32 bits", async (t) => {
  const asked: number[] = [];
  const nodeAt = (_: number, position: number): Uint8Array => {
    asked.push(position);
    return new Uint8Array(32);
  };
  siblingsOfEntry({ nodeAt, rootsAt: () => undefined, keepNode: () => undefined }, { height: 2 ** 33 + 1, count: 2 ** 34 });
  t.strictSame(asked.slice(0, 2), [2 ** 33, 2 ** 32 + 1]);
});

t.test("HK10: orders and trades are found at once, also after more blocks than are scanned", async (t) => {
  // A read's time for catching up must not run out on a slow machine.
  t.capture(performance, "now", () => 0);
  const node = new TradedNode(t);
  t.teardown(() => node.stop());
  node.fixture.open();
  const tradeLater = (id: number) => {
    for (let count = 0; count < 33; count++) node.run({});
    return node.run({ open: [ALICE, BOB].map((owner) => [owner, place(owner === ALICE ? "buy" : "sell", { id })]) });
  };
  const toHeight = tradeLater(1);
  t.match(node.history.order({ owner: ALICE, number: 0, id: 1 }), { status: "filled", toHeight });
  tradeLater(2);
  t.equal(node.history.trades(ALICE, { before: undefined, count: 9 }).length, 2);
  t.equal(tradeLater(3), node.history.indexedHeight);
});

t.test("CL28: an order's status includes the blocks that the index lacks, and only that subaccount's events", async (t) => {
  const node = new TradedNode(t);
  t.teardown(() => node.stop());
  node.fixture.open();
  const name = { owner: ALICE, number: 0, id: 1 };
  node.run({ open: [[ALICE, place("buy", {})]] });
  await node.indexed();
  node.isIndexLate = true;
  const height = node.run({ open: [[BOB, place("sell", { size: 4 })]] });
  t.ok(node.history.indexedHeight < height);
  t.match(node.history.order(name), { status: "open", filledSize: 4, openSize: 6, toHeight: height });
  t.equal(node.history.order({ ...name, owner: CAROL }), undefined);
  const tradesOf = (owner, before?) => node.history.trades(owner, { before, count: 9 });
  t.match(tradesOf(ALICE), { length: 1, 0: { block: { height }, event: { size: 4 } } });
  t.strictSame([tradesOf(CAROL), tradesOf(ALICE, { height, index: tradesOf(ALICE)[0].index })], [[], []]);
  for (let count = 0; count < 40; count++) node.run({});
  const from = node.run({ open: [[BOB, place("sell", { id: 2, size: 6 })]] });
  t.match(node.history.order(name), { filledSize: 4, toHeight: height + 31 }, "the scan is bounded");
  t.match(node.history.order({ ...name, owner: BOB, id: 2 }, from), { status: "filled", filledSize: 6, toHeight: from });
  await node.indexed();
  t.match(node.history.order(name), { status: "filled", filledSize: 10, toHeight: from });
});
