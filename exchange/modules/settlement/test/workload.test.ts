/** The balances from which the testnet's workload counts half-done swaps. */

import t from "tap";
import { countsOf } from "../sim/testnet/run.ts";

t.test("the dealers' balances include a deposit that the reader's validator executes late", async (t) => {
  const depositHeight = 9;
  const nothing = async () => ({ ok: true, value: undefined });
  const rpcAt = (executedHeight) => ({
    status: () => ({ executedHeight }),
    account: () => ({ available: executedHeight < depositHeight ? 10_000_000n : 5_000_000n }),
  });
  const clientAt = (height) => ({
    settlement: { status: nothing, offersOf: nothing },
    read: async (request, { minHeight = 0 } = {}) => request(rpcAt(Math.max(height, minHeight))),
  });
  const { legs } = await countsOf(clientAt(7), [{ maker: clientAt(8), taker: clientAt(depositHeight) }]);
  t.strictSame(legs, [[-5, 5, 2, -2]]);
});
