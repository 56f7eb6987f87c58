/** The limit of an order without a price, from the book that a node serves to its fill on the real ledger. */

import t from "tap";
import { bookOf } from "../../../client/market_answers.ts";
import { bestPriceFor, priceBeyond, SLIPPAGE_PPM } from "../../../client/market_preview.ts";
import { BTC, order } from "../sim/fixture.ts";
import { indexedFixture } from "./indexed_fixture.ts";

for (const side of ["buy", "sell"] as const)
  t.test(`X235: a market order to ${side} fills in an auction beside small orders with wide limits`, async (t) => {
    const { fixture, node } = indexedFixture(t, { revision: 2 });
    const best = async () => bestPriceFor(side, bookOf(await (await node.app.request(`/v1/markets/${BTC}/book?depth=1`)).json()));
    for (const name of ["alice", "bob", "carol"]) fixture.open(name, 50_000);
    fixture.must(["carol", order("buy", 5_000, 9_995), order("sell", 5_000, 10_005)]);
    fixture.must(["venue", { type: "marketSet", market: BTC, state: "open", batchMs: 500 }]);
    t.equal(await best(), side === "buy" ? 10_005 : 9_995, "the book is not crossed yet");
    fixture.must(["bob", order("buy", 11, 10_500), order("sell", 11, 9_700)]);
    const limit = priceBeyond(side, (await best()) ?? 0, SLIPPAGE_PPM);
    t.equal(limit, side === "buy" ? 10_100 : 9_900);
    fixture.must(["alice", order(side, 1_000, limit, { mode: "immediateOrCancel" })]);
    fixture.second();
    t.equal(fixture.sizeOf("alice"), side === "buy" ? 1_000 : -1_000);
  });
