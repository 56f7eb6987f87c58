/** X448 at its real size. A lot counts 2.00 at the ceiling of 200.00, so its reserve is 0.04. Calls at 199.99 need next to no cover. */

import t from "tap";
import { DOLLAR, op, order, USD } from "../../margin/test/margin_fixture.ts";
import { compareOptions } from "../sim/comparison.ts";
import { NEAR_MS, OptionsFixture } from "./options_fixture.ts";

/** The most lots within half of the limit. */
const HALF = Math.floor(2 ** 47 / (2 * DOLLAR));

const withdrawal = (grains) => op("withdraw", { grains });
const deposit = (dollars) => op("deposit", { asset: USD, grains: dollars * DOLLAR });

/** A pair has taken half of the limit, and has withdrawn all that it could. */
function halfFull() {
  const chain = new OptionsFixture({ revision: 3, margin: "segregated" });
  chain.open("erin", 10_000).open("dave", 10_000).open("alice", 1_000).open("bob", 1_000);
  const [put] = chain.list({ hasFuture: false, kinds: "puts", strikes: [9_000] });
  const [call] = chain.list({ expiryMs: NEAR_MS + 100_000, hasFuture: false, kinds: "calls", strikes: [19_999] });
  chain.tradeIn(call, ["erin", "dave"], HALF, 1);
  for (const name of ["erin", "dave"]) chain.must([name, withdrawal(chain.portfolio(name).cover - 10 * DOLLAR)]);
  return { chain, call, put };
}

t.test("X448: a pair takes half of the limit for little cash, and ties up millions for the rest", async (t) => {
  const { chain, call } = halfFull();
  const cross = (buyer, seller, size) => {
    chain.send(seller, order("sell", size, 1, { market: call, mode: "postOnly" }));
    chain.send(buyer, order("buy", size, 1, { market: call, mode: "immediateOrCancel" }));
    return chain.series(call).openInterest;
  };
  chain.must(["alice", deposit(9_000)], ["bob", deposit(9_000)]);
  t.equal(cross("alice", "bob", HALF), HALF, "the fill that would pass half is tested too");
  chain.must(["alice", deposit(2_900_000)], ["bob", deposit(2_900_000)]);
  chain.addTwin();
  t.equal(cross("alice", "bob", HALF), 2 * HALF);
  const spare = chain.portfolio("alice").cover - 10 * DOLLAR - (HALF * DOLLAR) / 25;
  t.same([chain.send("alice", withdrawal(spare + 1)), chain.send("alice", withdrawal(spare))], ["marginTooLow", "ok"]);

  chain.tradeIn(call, ["dave", "erin"], HALF, 1);
  t.equal(chain.send("alice", withdrawal(2_800_000 * DOLLAR)), "ok", "accounts without a reserve closed, which frees all others");
});

t.test("X448: above half, a trader needs 2 % more, and a reducing fill cannot pass the reserve to another account", async (t) => {
  const { chain, put } = halfFull();
  chain.tradeIn(put, ["alice", "bob"], 1_000, 700);
  t.hasStrict(chain.portfolio("bob"), { cover: 170 * DOLLAR, maintenance: 0 });
  t.same([chain.send("bob", withdrawal(120 * DOLLAR + 1)), chain.send("bob", withdrawal(120 * DOLLAR))], ["marginTooLow", "ok"]);
  chain.must(["bob", deposit(85)]);
  const { mark } = chain.series(put);
  const lots = Math.floor((85 * DOLLAR) / ((9_000 - mark + 400) * 100));
  const offer = (size) => chain.send("bob", order("sell", size, 1_500, { market: put }));
  t.same([offer(lots + 1), offer(lots)], ["freeTooLow", "ok"]);

  const other = halfFull();
  other.chain.tradeIn(other.put, ["alice", "bob"], 1_000, 700);
  other.chain.must(["dave", deposit(100)]);
  const buyBack = (ticks) => {
    other.chain.must(["alice", order("sell", 300, ticks, { market: other.call, mode: "postOnly" })]);
    other.chain.must(["dave", order("buy", 300, ticks, { market: other.call, mode: "immediateOrCancel" })]);
    return HALF + other.chain.sizeOf("dave", other.call);
  };
  t.same([buyBack(402), buyBack(401)], [0, 300], "the mark is 1, and a lot frees 400 ticks");
});

t.test("X448: module and model are equal where a small open interest needs the reserve", async (t) => {
  t.equal(compareOptions({ seed: 58, operations: 2_000 }).difference, undefined);
});
