/** The example builders against the plain one, on the real ledger and the same orders. */

import t from "tap";
import type { BuilderDefinition } from "../../../engine/builder/definition.ts";
import { builder as backrun } from "../../../exchange/examples/builder.ts";
import { builder as sandwich } from "../../../exchange/examples/sandwich_builder.ts";
import { COIN, describe, fillsOf, MARKET, order, type Plan, rests, takes } from "../../../exchange/modules/markets/test/market_fixture.ts";
import { FEE_ASSET, transfer } from "../../ledger/ledger_fixture.ts";
import { must } from "./bidding_fixture.ts";
import { BUILDER, createFileFixture, inThread, MAKER, TRADER } from "./file_fixture.ts";

/** Builds one block with the trader's order. `closing` then runs in blocks of its own. */
function play(
  definition: BuilderDefinition | undefined,
  given: Readonly<Record<"book" | "trade", Plan>> & { readonly closing?: readonly Plan[] },
) {
  const fixture = createFileFixture(definition && inThread(definition));
  fixture.chain.mustRun({ open: [given.book] });
  const [cash, coins] = [fixture.wealth(FEE_ASSET), fixture.wealth(COIN)];
  const pending = fixture.pending(given.trade);
  const { events } = describe(fixture.execute(must(fixture.consider(pending)), pending));
  // This skips the nonce that the builder has used itself.
  fixture.pending([BUILDER, takes(1, "buy", 1, 1)]);
  for (const plan of given.closing ?? []) fixture.chain.mustRun({ open: [plan] });
  return { fills: fillsOf(events), earned: fixture.wealth(FEE_ASSET) - cash, position: fixture.wealth(COIN) - coins };
}

const BOOK: Plan = [
  MAKER,
  rests(1, "buy", 990, 100),
  rests(2, "sell", 1_000, 100),
  rests(3, "sell", 1_010, 100),
  rests(4, "sell", 1_060, 100),
];

for (const [side, other, limit, size, fair] of [
  ["buy", "sell", 1_050, 300, 1_000],
  ["sell", "buy", 950, 200, 990],
] as const) {
  t.test(`BF1: the example backruns a large ${side} order, and after closing has earned more than the plain builder`, async (t) => {
    const trade: Plan = [TRADER, order(1, side, limit, size)];
    const plain = play(undefined, { book: BOOK, trade });
    // The maker returns to its price, and the builder closes its position there.
    const closing: readonly Plan[] = [[MAKER, rests(5, other, fair, 100)]];
    const own = play(backrun, { book: BOOK, trade, closing: [...closing, [BUILDER, takes(9, side, fair, 100)]] });
    t.same(own.fills, [...plain.fills, `${other} 100 at ${limit}`], "the order keeps the fills that it would have had");
    t.same([own.position, plain.position], [0n, 0n]);
    t.ok(plain.earned > 0n && own.earned > plain.earned + 3_000n, `${own.earned} against ${plain.earned}`);
  });
}

t.test("BF1: without a remainder to backrun, the example earns what the plain builder does", async (t) => {
  const given = { book: BOOK, trade: [TRADER, order(1, "buy", 1_050, 150)] } as const;
  t.same(play(backrun, given), play(undefined, given));
});

for (const [side, limit] of [
  ["buy", 1_050],
  ["sell", 950],
] as const) {
  t.test(`BF1: a large ${side} order that cancels itself costs the example no more than its tip`, async (t) => {
    const trade: Plan = [TRADER, order(1, side, limit, 100_000), { type: "cancel", subaccount: 0, market: MARKET, id: 1 }];
    const { earned, position } = play(backrun, { book: BOOK, trade });
    t.equal(position, 0n);
    t.ok(earned >= -100n, `it earned ${earned}`);
  });

  t.test(`BF1: a group with a ${side} order that fails costs the example no more than its tip`, async (t) => {
    const fixture = createFileFixture(inThread(backrun));
    fixture.chain.mustRun({ open: [BOOK] });
    // The transfer makes the block look valuable.
    const pending = fixture.pending([TRADER, order(1, side, limit, 500), transfer(BUILDER, 50_000n)]);
    const offered = must(fixture.consider(pending));
    t.equal(fixture.groupsOf(offered).length, 1);
    t.ok(offered.bid.value <= 100n, `${offered.bid.value} is paid in any case`);
  });
}

for (const [bound, depth, lots] of [
  ["the size at that price", 1, 1n],
  ["its largest notional", 30_000, 20_000n],
] as const) {
  t.test(`BF1: from a trader that has placed the best bid itself, the example buys no more than ${bound}`, async (t) => {
    const given = { book: [TRADER, rests(7, "buy", 5_000, depth)], trade: [TRADER, order(2, "sell", 4_000, 100_000)] } as const;
    t.equal(play(backrun, given).position, lots);
  });
}

t.test("BF1: the sandwich makes an unencrypted order pay its limit, and leaves the builder no position", async (t) => {
  const given = { book: BOOK, trade: [TRADER, takes(1, "buy", 1_050, 200)] } as const;
  t.same(play(undefined, given).fills, ["buy 100 at 1000", "buy 100 at 1010"]);
  const { fills, position, earned } = play(sandwich, given);
  t.same([fills.at(-1), position, earned > 8_000n], ["buy 200 at 1050", 0n, true]);
});
