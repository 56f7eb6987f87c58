/** Shows what the encrypted mempool is for. A builder that sandwiches runs against the same trader twice, with unencrypted and with
 *  encrypted orders. The loss is what the trader's fills cost beyond the asks that it saw. */

import { createClient, createRpc, markets } from "../../client/index.ts";
import { startTestnet } from "../../scripts/entries/testnet.ts";

const market = "ETH/USD";
const ORDERS = 4;
/** Each order buys both of these asks, and would pay up to LIMIT. The next ask is at LIMIT. */
const ASKS = [
  { price: "10.00", size: "5" },
  { price: "10.10", size: "5" },
];
const SIZE = "10";
const LIMIT = "10.30";
const fairCost = ASKS.reduce((sum, { price, size }) => sum + Number(price) * Number(size), 0);

console.log("starting four validators and the builder");
const builder = new URL("./sandwich_builder.ts", import.meta.url);
await using net = await startTestnet({ builder, markets: 1, makers: 0, takers: 0, load: 5 });
const [maker, trader] = net.accounts.slice(1, 3).map((account) => createClient({ url: net.url, account }).use(markets).markets);
const about = await createRpc({ baseUrl: net.builderUrls[0] ?? "", deadlineMs: 10_000 }).builder();
if (maker === undefined || trader === undefined || !about.ok) throw new Error("the testnet lacks its accounts or its builder");
await net.faucet({ account: about.value.account, asset: "ETH" });
await Promise.all([maker.deposit({ asset: "ETH", amount: "100" }), trader.deposit({ asset: "USD", amount: "1000" })]);
await maker.sell({ market, price: LIMIT, size: SIZE, mode: "postOnly" });
// Validators are far apart, and a builder pays for fast links. On one machine, leaders would rarely have its bid in time.
await net.inject({ type: "delay", from: [0, 1, 2, 3], to: [0, 1, 2, 3], by: "100ms" });

for (const sealed of [false, true]) {
  let paid = 0;
  for (let round = 0; round < ORDERS; round++) {
    await Promise.all(ASKS.map((ask) => maker.sell({ market, ...ask, mode: "postOnly", prove: false })));
    const order = await trader.buy({ market, size: SIZE, price: LIMIT, mode: "immediateOrCancel", sealed, prove: false });
    if (Number(order.filled) !== Number(SIZE)) throw new Error(`the order is ${order.status}, with ${order.filled} ETH filled`);
    paid += Number(order.filled) * Number(order.averagePrice);
    console.log(`  bought ${order.filled} ETH at ${order.averagePrice}`);
  }
  const lost = Math.round(100 * (paid - ORDERS * fairCost)) / 100;
  console.log(`${sealed ? "encrypted" : "unencrypted"} orders: paid ${paid.toFixed(2)} USD, lost ${lost.toFixed(2)} USD`);
}
