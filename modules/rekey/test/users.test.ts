/** An owner changes its key by SDK and by command, against one real validator. */

import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import t from "tap";
import { createGateway } from "../../../client/gateway.ts";
import { accountFromSeed, closeAccount, createClient, generateSeed, markets, rekey, serve, setAgent } from "../../../client/index.ts";
import { checkIsAccount } from "../../../client/rekey/deposits.ts";
import { checkLogin } from "../../../exchange/client/dashboard/customers/secrets.ts";
import { protecting } from "../../../exchange/modules/guards/test/guards_fixture.ts";
import { startSiteChain } from "../../../exchange/test/client/dashboard/site_chain.ts";
import { until } from "../../../test/support/local_nodes.ts";
import { runSealstone } from "../../../test/support/run_sealstone.ts";

t.setTimeout(400_000);

const MORE = "feeds: { prices: { BTC/USD: } }\nperpetuals: { contracts: { BTC/USD: } }\nguards: {}\n";
const latest = await startSiteChain(t, { more: MORE });
const { url, directory, clientOf, deposit, newCustomer } = latest;
const CHANGE_SLOTS = 4;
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

/** An account to which a thief has given an agent, and which it has made its own agent. */
async function newVictim({ newCustomer } = latest) {
  const { client: old, seed } = await newCustomer();
  const { client: thief } = await newCustomer();
  await Promise.all([old, thief].map(({ markets }) => markets.deposit({ amount: "900", asset: "USD" })));
  await thief.send([serve({ owner: old.account })]);
  await old.send([setAgent({ key: thief.account, rights: "trade" }), serve({ owner: thief.account })]);
  await old.custody.setExit(`0x${"3".repeat(40)}`);
  return { old, seed, thief };
}

t.test("CL51, AK6: behind a gateway a change ends the agents, and one that serves no markets fails the calls", async (t) => {
  const { old, seed, thief } = await newVictim();
  const { chainId } = await old.chain();
  const gateway = createGateway({ nodes: [url], chainId, deadlineMs: 60_000, ageMsMax: 600_000 });
  const error = { code: "notFound", message: "this gateway answers /v1/status, /v1/genesis" };
  const behind = (unserved: RegExp) =>
    createClient({
      url: "http://gateway",
      chainId,
      account: seed,
      deadlineMs: 120_000,
      requestDeadlineMs: 60_000,
      fetch: async (to, init) => (unserved.test(to) ? Response.json({ error }, { status: 404 }) : gateway.fetch(new Request(to, init))),
    })
      .use(markets)
      .use(rekey);
  const released = behind(/\/v1\/(markets|pretrade|accounts\/\w+\/)/);
  for (const call of [
    () => released.rekey.change({ to: generateSeed() }),
    () => released.markets.orders(),
    () => released.markets.order(1),
  ])
    await t.rejects(call(), { reason: "unanswered", message: /this gateway answers/ });
  await t.rejects(released.balance({ asset: "XYZ" }), { message: /has no asset "XYZ"/ }, "assets need no markets");

  const present = behind(/^$/);
  await present.send([serve(undefined)], { sealed: false });
  const { id } = await present.markets.buy(ORDER);
  t.match([await present.markets.orders(), await present.markets.order(id)], [[{ id }], { status: "open" }]);
  t.equal(await present.markets.order(id + 1), undefined);
  t.same((await present.rekey.change({ to: generateSeed() })).endedAgents, [thief.account]);
  await t.rejects(thief.markets.buy(ORDER), { reason: "noRight" });
});

t.test("AK6: the first transaction alone ends the agents and the account's own service", async (t) => {
  const { old, thief } = await newVictim();
  const signed = [];
  const { signer } = await old.rekey.change({ to: generateSeed() }, { onSigned: (transaction) => signed.push(transaction) });
  t.equal((await thief.resume(signed[0])).status.operationCodes.length, CHANGE_SLOTS + 2);
  t.equal(await old.custody.exit(), undefined, "AK10: the thief's exit address is gone");
  await t.rejects(thief.markets.buy(ORDER), { reason: "noRight" });
  await t.resolves(clientOf(signer).markets.buy(ORDER));
});

t.test("AK6, AK9, LG9: an agent that leaves does not stop the change, and no deposit goes to the new key's own id", async (t) => {
  const { old, thief } = await newVictim();
  let leaving: Promise<unknown> | undefined;
  const { signer, key } = await old.rekey.change({ to: generateSeed() }, { onSigned: () => (leaving ??= thief.send([serve(undefined)])) });
  const owner = clientOf(signer);
  await t.resolves(owner.markets.buy(ORDER));
  for (const { account } of [old, thief]) await t.resolves(checkIsAccount(owner, account));
  await t.rejects(checkIsAccount(owner, key), /only a key of the account/);
  const chain = { accountOfKey: owner.rekey.accountOf };
  await t.resolves(checkLogin({ account: old.account, signingKey: key }, chain));
  for (const account of [old.account, key]) await t.rejects(checkLogin({ account }, chain), /key has changed/);
});

/** The second key pays for the change of an account that the thief has closed. */
async function closedVictim(chain) {
  const { url, directory, newCustomer } = chain;
  const { old, seed, thief } = await newVictim(chain);
  const second = await newCustomer();
  for (const { account } of [second.client, thief]) await old.send(protecting(1, { secondKey: account, daily: new Uint8Array(0) }));
  await old.send([closeAccount({ asset: 1, to: thief.account })]);
  const [own, other, out] = ["own", "second", "out"].map((name) => join(directory, `${name}.seed`));
  writeFileSync(own, seed);
  writeFileSync(other, second.seed);
  const keys = ["--seed-file", own, "--second-key-file", other, "--second-key-pays", "--out", out];
  const change = () => runSealstone("rekey", "change", ...keys, "--node", url, "--json");
  return { old, thief, change };
}

t.test("AK6, AK8: the second key pays for an account that the thief has closed, and that ends the agents", async (t) => {
  const { thief, change } = await closedVictim(latest);
  t.match(await change(), { code: 0 });
  await t.rejects(thief.markets.buy(ORDER), { reason: "noRight" });
});

t.test("AK6, AK8, revision 4: after a change that the second key pays for, a repeat ends the agents", async (t) => {
  const earlier = await startSiteChain(t, { more: MORE, revision: "4" });
  const { old, thief, change } = await closedVictim(earlier);
  t.match(await change(), { code: 1, stderr: /has its new key, but agents may remain/ });
  await earlier.deposit(old.account);
  await until("AK10: the exit address is gone", async () => (await old.custody.exit()) === undefined);
  t.match(await change(), { code: 0, json: { endedAgents: [thief.account] } });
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
