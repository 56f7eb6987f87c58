/** A program that pays from a shared key, as the manual says: it retries until a result or "never", and only then pays again. It runs in a
 *  worker, since programs in one thread would share their record of nonces. */

import { once } from "node:events";
import { type MessagePort, parentPort, workerData } from "node:worker_threads";
import { accountFromSeed, createClient } from "../../client/index.ts";

const { seed, options, payment, callers, rounds } = workerData;
const port = parentPort as MessagePort;
const client = createClient({ ...options, account: accountFromSeed(seed) });
let isStopped = false;
let paid = 0;

async function payOnce(): Promise<void> {
  for (;;) {
    let result = await client.pay(payment).catch((error) => error);
    while (result.type === "unfinished" && result.mayHappenUntil !== "never" && result.reason !== "resultLost")
      result = await result.retry().catch((error) => error);
    if (result.ok) return;
    if (result.mayHappenUntil !== "never") throw new Error(result.message);
  }
}

await client.chain();
port.postMessage("ready");
await once(port, "message");
port.once("message", () => {
  isStopped = true;
});
await Promise.all(
  Array.from({ length: callers }, async () => {
    while (!isStopped) {
      await payOnce();
      paid += 1;
      if (paid === callers * rounds) port.postMessage("enough");
    }
  }),
);
port.postMessage(paid);
