/** An owner changes its key by SDK and by command, against one real validator. */

import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import t from "tap";
import { accountFromSeed, generateSeed, serve, setAgent } from "../../../client/index.ts";
import { startSiteChain } from "../../../test/client/dashboard/site_chain.ts";
import { until } from "../../../test/released/local_nodes.ts";
import { runSealstone } from "../../../test/support/run_sealstone.ts";

t.setTimeout(400_000);

const { url, directory, clientOf, deposit, newCustomer } = await startSiteChain(t);
const ORDER = { market: "ETH/USD", size: "0.1", price: "3000" };

t.test("AK1, AK6: orders, open withdrawals and late deposits go with the account, and the old key and its agent are out", async (t) => {
  const { client: old } = await newCustomer();
  const { client: agent, seed: usedSeed } = await newCustomer();
  const { account } = old;
  await old.markets.deposit({ amount: "900", asset: "USD" });
  await agent.send([serve({ owner: account, subaccount: 0 })]);
  await old.send([setAgent({ key: agent.account, rights: "trade" })]);
  await agent.markets.buy(ORDER);
  const { id } = await old.custody.withdraw({ to: `0x${"2".repeat(40)}`, amount: "10" });
  await t.rejects(old.rekey.change({ to: usedSeed }), { reason: "badInput", message: /has an account already/ });

  const to = generateSeed();
  const { signer, key, endedAgents } = await old.rekey.change({ to });
  t.same([key, endedAgents], [accountFromSeed(to).id, [agent.account]]);
  await t.rejects(old.pay({ to: agent.account, amount: "1" }), { reason: "keyRetired" });
  await t.rejects(agent.markets.buy(ORDER), { reason: "noRight" });
  t.same(await old.rekey.accountOf(account), { key: account, account, isRetired: true });
  t.same(await old.rekey.accountOf(key), { key, account, isRetired: false });

  const owner = clientOf(signer);
  await owner.markets.buy({ ...ORDER, sealed: false });
  t.equal((await owner.markets.orders()).length, 2);
  t.match(await owner.custody.withdrawals(), { withdrawals: [{ id }] });
  await deposit(account);
  const { hash } = await owner.pay({ to: agent.account, amount: "1050" });
  const listed = async () => (await owner.read((rpc) => rpc.history({ account }))).transactions.find((each) => each.hash === hash);
  await until("the history has it", async () => (await listed()) !== undefined);
  t.match(await listed(), { sender: account, operations: [{ account: agent.account }] });
});

t.test("AK7: the command writes a key that other commands take, can be repeated, and overwrites no file", async (t) => {
  const { seed, client } = await newCustomer();
  const [old, next, other] = ["old", "next", "other"].map((name) => join(directory, `${name}.seed`));
  writeFileSync(old, seed);
  writeFileSync(other, "11".repeat(32));
  const run = (...words) => runSealstone(...words, "--node", url, "--json");
  const change = (out) => run("rekey", "change", "--seed-file", old, "--out", out);
  t.match(await change(other), { code: 1, stderr: /another account/ });
  t.equal(readFileSync(other, "utf8"), "11".repeat(32));
  const { json } = await change(next);
  t.match(await change(next), { code: 0, json: { account: client.account, key: json.key } });
  t.match(await run("rekey", "show", "--seed-file", next), { json: { account: client.account, key: json.key } });
  t.match(await run("custody", "withdraw", "900", "--to", `0x${"2".repeat(40)}`, "--seed-file", next), { code: 0 });
});
