/** `last_order.ts URL` cancels a few times, prints the time, and closes nothing. */

import process from "node:process";
import { createClient, markets, testnetAccount } from "../../client/index.ts";

const client = createClient({ url: process.argv[2], account: testnetAccount(6) }).use(markets);
for (let count = 0; count < 4; count++) await client.markets.cancel({ prove: false });
process.stdout.write(String(Date.now()));
