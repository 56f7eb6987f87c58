/** What a node counts of real files and a real ledger, by a clock that moves 2 ms whenever it is read. */

import t from "tap";
import { MarketFixture } from "../../../exchange/modules/markets/test/market_fixture.ts";
import { place } from "../../../exchange/modules/markets/test/traded_node.ts";
import { createMeters } from "../../../node/machine/meters.ts";
import { createRealFiles } from "../../../storage/files/real_files.ts";
import { ALICE, BOB } from "../../ledger/ledger_fixture.ts";
import { describeCode } from "../../support/codes.ts";

function steppedMeters() {
  let nowMs = 0;
  return createMeters(() => {
    nowMs += 2;
    return nowMs;
  });
}

t.test("createMeters: bytes that were written, and how long syncs and saves took", async (t) => {
  const [meters, directory] = [steppedMeters(), t.testdir()];
  const files = meters.around(createRealFiles());
  const file = files.create(`${directory}/log`);
  await meters.timeSave(async () => {
    file.append([Uint8Array.of(1, 2), Uint8Array.of(3)]);
    file.writeAt(Uint8Array.of(9), 0);
    file.sync();
  });
  t.same([file.size, ...file.read(0, 3)], [3, 9, 2, 3]);
  file.close();
  await files.replace(`${directory}/part`, [new Uint8Array(44), new Uint8Array(56)]);
  t.equal(meters.writtenBytes(), 104);
  t.match(
    [meters.syncs(), meters.saves()],
    [
      { count: 1, sumMs: 2 },
      { count: 1, sumMs: 6 },
    ],
  );
});

t.test("createMeters, tableSizes: results by code, and what stays in the tables", async (t) => {
  const [meters, fixture] = [steppedMeters(), new MarketFixture().open()];
  const block = fixture.block({
    open: [
      [ALICE, place("buy", { id: 1 }), place("buy", { id: 2 })],
      [BOB, place("sell", { market: 9 })],
    ],
  });
  meters.execution.beforeBlock(block.height, () => fixture.ledger.query("historyEdge"));
  const result = fixture.ledger.execute(block);
  const bundled = { hash: block.transactions[0]?.hash as never, code: 0, operationCodes: [0] };
  const bundle = [
    { isIncluded: true, receipts: [bundled] },
    { isIncluded: false, failed: bundled, position: 0 },
  ] as const;
  meters.execution.onExecuted(block, { ...result, bundle }, undefined);
  const named = (of: "transactions" | "operations") =>
    Object.fromEntries(meters.results(of).map(([code, count]) => [describeCode(code), count]));
  t.same(named("transactions"), { ok: 2, operationsFailed: 1 });
  t.same(named("operations"), { ok: 3, marketNotFound: 1 });
  t.match(meters.executions(), { count: 1, sumMs: 2 });
  const counts = Object.fromEntries(fixture.ledger.query("tableSizes").map(({ table, count }) => [table, count]));
  t.has(counts, { senders: 5, assets: 3, builders: 0, markets: 1, subaccounts: 5, holdings: 10, orders: 2 });
});
