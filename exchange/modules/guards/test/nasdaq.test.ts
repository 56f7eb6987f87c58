/** One hour of AAPL on Nasdaq with the guards on. The file names no traders, so its executions are dealt out to 16 takers with little
 *  money, who take with a limit 1% beyond the price, as a market order does. Each maker's order is placed when the file executes it. */

import t from "tap";
import { readVectorText } from "../../../../test/support/vectors.ts";
import { COIN, DOLLAR, order, SPOT, USD } from "../../margin/test/margin_fixture.ts";
import { eventsOf, GuardsFixture } from "./guards_fixture.ts";

const messages = readVectorText("markets/nasdaq-aapl-messages.csv.gz");
const TAKERS = Array.from({ length: 16 }, (_, index) => `taker ${index}`);
/** A share is 100 lots. Each taker has 3,000 shares and about as much money, which is little more than the largest execution. */
const [LOTS, SHARES, DOLLARS] = [100, 3_000, 1_750_000];

t.test("X68: calm real flow pauses nobody, and finds no wash trading or front-running", { skip: messages.missing }, async (t) => {
  const executions = messages.vectors.split("\n").flatMap((line) => {
    const [seconds, type, , size, price, direction] = line.split(",").map(Number);
    return type === 4 ? [{ timeMs: Math.floor(1_000 * seconds), size: LOTS * size, price: price / 100, isBuy: direction === -1 }] : [];
  });
  const fixture = new GuardsFixture({ traders: TAKERS }).openSpot("alice", 100_000_000);
  const deposits = [
    { type: "deposit", subaccount: 0, asset: USD, grains: DOLLARS * DOLLAR },
    { type: "deposit", subaccount: 0, asset: COIN, grains: SHARES * DOLLAR },
  ];
  fixture.must(...TAKERS.map((name) => [name, { type: "subaccountOpen", subaccount: 0 }, ...deposits]));
  const shares = new Map(TAKERS.map((name) => [name, 0]));
  let [fills, lastMs, worst] = [0, executions[0].timeMs, 0];
  const events = [];
  for (const { timeMs, size, price, isBuy } of executions) {
    // The one with the most room takes, so that nobody runs out of money.
    const taker = TAKERS.toSorted((left, right) => (shares.get(left) - shares.get(right)) * (isBuy ? 1 : -1))[0];
    shares.set(taker, shares.get(taker) + (isBuy ? size : -size));
    const making = order(isBuy ? "sell" : "buy", size, price, { market: SPOT, mode: "postOnly" });
    const taking = order(isBuy ? "buy" : "sell", size, Math.round(price * (isBuy ? 1.01 : 0.99)), {
      market: SPOT,
      mode: "immediateOrCancel",
    });
    const cancelling = { type: "cancelAll", subaccount: 0, market: SPOT, sides: "both" };
    const outcome = fixture.run(
      [
        ["alice", cancelling, making],
        [taker, taking],
      ],
      Math.max(1, timeMs - lastMs),
    );
    lastMs = timeMs;
    fills += outcome.marketEvents.filter(({ type }) => type === "fill").length;
    events.push(...eventsOf(outcome).map(({ name }) => name));
    for (const { loss, limit } of fixture.status(taker).counts) worst = Math.max(worst, loss / limit);
  }
  t.comment(`${fills} fills; the highest count was ${(100 * worst).toFixed(1)} % of its limit`);
  t.ok(fills >= 4_060 && worst > 0, "the executions trade, and are counted");
  t.strictSame(events, []);
});
