/** Who pays when the index of collateral falls for three seconds, while that of the debtor's position hardly moves. */

import t from "tap";
import { BTC, DOLLAR, ETH, op } from "../../margin/sim/fixture.ts";
import { LendingFixture, supply } from "../sim/fixture.ts";

t.test("X112: a debtor who is also the lender and the other side takes nothing from the insurance fund", async (t) => {
  const changes = [1, 2].map((revision) => {
    const chain = new LendingFixture({ revision }).open("bob", 500_000);
    chain.must(["erin", op("giveToFund", { market: BTC, grains: 200_000 * DOLLAR })], ["bob", supply(1_000_000)]);
    chain.borrow("alice", { lots: 1_000_000, dollars: 650_000 }).trade("alice", "bob", 800_000);
    chain.addTwin();
    chain.seconds(2, { [ETH]: 8_000 });
    chain.second({ [BTC]: 9_900 });
    chain.seconds(6, { [ETH]: 10_000 });
    chain.must(["bob", op("takeFromFund", { market: BTC, size: 800_000 })]);
    return Math.round(chain.contract().fund.equity / DOLLAR) - 200_000;
  });
  // The fund sells at a discount of 19,760. From revision 2 it gets the position's loss and its maintenance margin of 40,000.
  t.same(changes, [-20_617, 20_240]);
});
