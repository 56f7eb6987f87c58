/** Two busy programs with one key, against a real validator. Each goes on paying until both have paid enough, so a program that is starved
 *  never lets the test end. */

import { once } from "node:events";
import { Worker } from "node:worker_threads";
import t from "tap";
import { accountFromSeed, createClient, generateSeed } from "../../client/index.ts";
import { startShopChain } from "../support/shop_chain.ts";

t.setTimeout(240_000);

const { chainId, seeds, accounts, node } = await startShopChain(t);
const options = { url: node.rpcUrl, chainId, deadlineMs: 120_000, requestDeadlineMs: 60_000 };
const observer = createClient({ ...options, account: accounts[1] });

for (const sealed of [true, false])
  t.test(`CL26: of two busy programs with one key, both get on, and each call is paid once (sealed: ${sealed})`, async (t) => {
    const payees = [0, 1].map(() => accountFromSeed(generateSeed()).id);
    await Promise.all(payees.map((to) => observer.pay({ to, amount: 1n, open: true })));
    const workers = payees.map((to) => {
      const workerData = { seed: seeds[0], options, payment: { to, amount: 1n, sealed }, callers: 100, rounds: 3 };
      return new Worker(new URL("./shared_key_program.ts", import.meta.url), { workerData });
    });
    t.teardown(() => Promise.all(workers.map((worker) => worker.terminate())));
    const nextMessages = () => Promise.all(workers.map(async (worker) => (await once(worker, "message"))[0]));
    await nextMessages();
    for (const worker of workers) worker.postMessage("start");
    await nextMessages();
    for (const worker of workers) worker.postMessage("stop");
    const paid = await nextMessages();
    const balances = await Promise.all(payees.map((account) => observer.balance({ account, linearizable: true })));
    t.strictSame(
      balances.map(({ units }) => Number(units) - 1),
      paid,
    );
  });
