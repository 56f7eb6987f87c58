/** `testnet up --closed`: every kind of transaction goes through a full node, and a builder gets in. */

import t from "tap";
import { createRpc } from "../../client/index.ts";
import { cancelOrder, deposit, openSubaccount, placeOrder } from "../../exchange/client/market_operations.ts";
import { createTrader } from "../../exchange/client/trader.ts";
import { DEPOSIT, FIRST_PRICE } from "../../exchange/testnet/market_parameters.ts";
import { startTestnet } from "../../scripts/entries/testnet.ts";
import { FEE_ASSET } from "../../testnet/network/parameters.ts";
import { useOwnRegistry } from "./own_registry.ts";

t.setTimeout(300_000);
useOwnRegistry(t);

t.test("TN45, CN4: open, sealed and priority transactions reach a closed validator through its full node", async (t) => {
  const testnet = await startTestnet({ closed: true, validators: 1, builders: 1, markets: 1, makers: 0, takers: 0 });
  t.teardown(() => testnet.stop());
  const { guests = [] } = await testnet.status();
  t.match(guests, [{ guest: "f0", state: "up" }]);
  const client = createTrader({
    rpc: createRpc({ baseUrl: guests[0].rpc, deadlineMs: 60_000 }),
    chainId: testnet.chainId,
    account: testnet.accounts[9],
  });
  const order = (id: number) => placeOrder({ market: 1, side: "buy", price: FIRST_PRICE / 2, size: 20_000, id });
  const open = await client.send([openSubaccount(), deposit({ asset: FEE_ASSET, grains: DEPOSIT }), order(1)]);
  const sealed = await client.send([order(2)], { isSealed: true });
  const priority = await client.send([cancelOrder({ market: 1, id: 1 })]);
  for (const result of [open, sealed, priority]) t.match(result, { type: "executed", status: { operationCodeNames: ["ok"] } });
  const metrics = await (await fetch(`${testnet.urls[0]}/metrics`)).text();
  const lines = metrics
    .split("\n")
    .filter((line) => /^sealstone_(own_nodes_connected|urgent_transactions_total|peers.*builder)/.test(line));
  t.same(
    lines.map((line) => line.split(" ")[1]),
    ["1", "1", "1"],
    lines.join(", "),
  );
});
