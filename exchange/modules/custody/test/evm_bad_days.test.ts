/** The programs with the SDK, between a real node and a contract on anvil. `find` says where things stand after each step. */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import t from "tap";
import { generateSeed } from "../../../../client/index.ts";
import { MODULES } from "../../../../modules/index.ts";
import { addToJson, startLocal } from "../../../../test/support/local_nodes.ts";
import { createNativeClient } from "../../../../test/support/native_client.ts";
import { runSealstone } from "../../../../test/support/run_sealstone.ts";
import { initNetwork } from "../../../test/cli/init_network.ts";
import { ask } from "../client/contract.ts";
import { custody } from "../client/index.ts";
import { auditCustody, createRelayer, createWatcher, createWitness, evmSigner, findTransfers, ownerCalls } from "../commands/entry.ts";
import { calldataOf } from "../crypto/abi.ts";
import { deploy, openAnvil, skip, TERMS, USD } from "./evm_fixture.ts";

t.setTimeout(900_000);

const [TO, LISTED, FEED] = ["c1", "c2", "c3"].map((byte) => `0x${byte.repeat(20)}`);
const { signal } = new AbortController();

async function openVenue(t, version: number) {
  const anvil = await openAnvil(t);
  const side = await deploy(anvil, { version, witnessCount: 1 });
  const places = `evmChainId: 31337, contract: "${side.contract}", token: "${side.token}", witnesses: ["${side.witnesses[0].address}"]`;
  const section = `{ ${places}, dailyLimit: 1000, withdrawalFeeMax: 50, etherPrice: "${FEED}" }`;
  const folder = t.testdir({ "venue.yaml": `validators: 1\nchain: { heartbeat: 200ms }\ncustody: ${section}\n` });
  const { directory, chainId, venue } = await initNetwork(join(folder, "net"), { venue: join(folder, "venue.yaml") });
  const read = (path: string) => readFileSync(join(directory, path), "utf8").trim();
  const config = join(directory, "127.0.0.1/v0/config.json");
  addToJson(config, { listen: ["/ip4/127.0.0.1/tcp/0"], announce: [], rpc: { port: 0 } });
  const { rpcUrl: url } = await startLocal(t, config, { modules: MODULES, passphrase: read("127.0.0.1/v0/passphrase") });
  const [ann, own] = [generateSeed(), read("witness-1/account.seed")].map((account) =>
    createNativeClient({ url, chainId, account, deadlineMs: 120_000 }).use(custody),
  );
  const common = { evm: side.evm, custody: own.custody, log: () => undefined };
  const witnessOf = (change = {}) => createWitness({ ...common, account: own.account, signer: side.witnesses[0], ...change }).tasks;
  const witness = witnessOf();
  const find = (what: string, change = {}) => findTransfers(what, { client: ann, evm: side.evm, ...change });
  return {
    ...side,
    ann,
    own,
    witness,
    witnessOf,
    find,
    programs: venue.programs,
    nodeOptions: ["--node", url, "--evm-url", anvil.url],
    watcher: createWatcher({ ...common, signer: evmSigner(anvil.wallets[2].privateKey) }),
    relay: () => createRelayer({ ...common, signer: evmSigner(anvil.wallets[4].privateKey) }).tasks.relay(signal),
    report: () => side.finalize().then(() => witness.report(signal)),
    audit: () => auditCustody(common),
    stands: async (what: string) => (await find(what)).transfers.map(({ stage, waitsFor }) => `${stage} ${waitsFor}`).join(", "),
    lastTransaction: async () => (await ask(side.evm, "eth_getBlockByNumber", "latest", false)).transactions[0],
  };
}

t.test("the second contract", { skip }, async (t) => {
  const venue = await openVenue(t, 2);
  const { ann, witness, stands, relay, report } = venue;
  const withdraw = (to: string) => ann.custody.withdraw({ to, amount: "40" }, { sealed: false });
  const balance = async () => (await ann.read((rpc) => rpc.account({ account: ann.account, asset: 1 }, { nonces: 0 }))).available;
  const delay = () => venue.advance(TERMS.payDelayMs);
  async function follow(t, names: readonly string[], steps): Promise<void> {
    for (const [step, expected] of steps) {
      await step?.(signal);
      for (const name of names) t.equal(await stands(name), expected);
    }
  }

  await t.test("CU89: a deposit and a withdrawal are found at each stage, by each of their names", async (t) => {
    await venue.deposit(ann.account, 500n * USD);
    await follow(
      t,
      [await venue.lastTransaction(), venue.customer, ` ${ann.account.toUpperCase()}\r\n`],
      [
        [undefined, "mined evm"],
        [venue.finalize, "finalized witnesses"],
        [report, "credited nobody"],
      ],
    );
    const { id, hash } = await withdraw(TO);
    await follow(
      t,
      [id, hash, TO],
      [
        [undefined, "signing witnesses"],
        [witness.sign, "signed relayer"],
        [relay, "delayed time"],
        [delay, "due relayer"],
        [relay, "paid witnesses"],
      ],
    );
    await follow(t, [await venue.lastTransaction()], [[report, "paid nobody"]]);
    await venue.send(venue.customer, calldataOf("transfer(address,uint256)", venue.contract, 7n * USD), venue.token);
    t.equal(await stands(await venue.lastTransaction()), "uncredited venue");
    t.match(await runSealstone("custody", "find", ann.account, ...venue.nodeOptions, "--json"), {
      code: 0,
      json: {
        transfers: [
          { type: "deposit", amount: { text: "500 USD" } },
          { id, address: TO },
        ],
      },
    });
    t.same((await venue.find(TO)).gaps, []);
    t.match(await venue.find(venue.customer, { depth: 1 }), { transfers: { length: 0 }, gaps: [/Only the newest 1 entries/] });
    await t.rejects(venue.find("0x12"), { code: "badInput" });
  });

  await t.test("CU86: a withdrawal to a blacklisted address is refunded after two checks, and a payable one is not voided", async (t) => {
    await venue.setBlacklisted(LISTED, true);
    const { id } = await withdraw(LISTED);
    const payable = await withdraw(TO);
    const before = await balance();
    await follow(
      t,
      [id],
      [
        [witness.refund, "unpayable witnesses"],
        [witness.refund, "unpayable witnesses"],
        [() => delay().then(() => witness.refund(signal)), "voiding relayer"],
        [relay, "voided witnesses"],
        [report, "refunded nobody"],
      ],
    );
    t.equal(((await balance()) - before) / USD, 40n, "the amount, and the row's deposit of less than a dollar");
    t.equal(await stands(payable.id), "signing witnesses");

    await witness.sign(signal).then(relay).then(delay);
    await ann.custody.cancel(payable.id, { sealed: false });
    const pause = () => venue.send(venue.owner, ownerCalls.pause());
    await follow(
      t,
      [payable.id],
      [
        [relay, "voiding witnesses"],
        [witness.cancel, "voiding relayer"],
        [() => pause().then(relay).then(report), "refunded nobody"],
      ],
    );
    await venue.send(venue.owner, ownerCalls.resume());
    t.same([(await venue.audit()).problems, await venue.wallet.balanceOf(TO)], [[], 40n * USD]);
  });

  await t.test("CU88: the fee follows the price of gas and a feed, and a stale feed gives no quote", async (t) => {
    t.match(venue.programs[0].arguments.join(" "), `--ether-price ${FEED}`);
    const words = (...values) => `0x${values.map((value) => value.toString(16).padStart(64, "0")).join("")}`;
    function quoteAt(ageSeconds: number) {
      const round = words(1, 3_000e8, 0, Math.floor(Date.now() / 1_000) - ageSeconds, 1);
      const results = { eth_maxPriorityFeePerGas: words(1e9), eth_getBlockByNumber: { baseFeePerGas: words(9e9) } };
      const request = async ({ method, params }) => results[method] ?? (params[0].data === calldataOf("decimals()") ? words(8) : round);
      return venue.witnessOf({ evm: { request }, etherPrice: FEED }).quote(signal);
    }
    await t.rejects(witness.quote(signal), /--ether-price/);
    await t.rejects(quoteAt(26 * 3_600), { code: "behind" });
    await quoteAt(60);
    // 369,000 gas at 10 gwei and 3,000 dollars.
    t.equal((await ann.custody.status()).withdrawalFee.text, "11.07 USD");
  });

  await t.test("CU111: a forged payment makes the watcher pause, and its withdrawal is refunded", async (t) => {
    const { id } = await ann.custody.withdraw({ to: TO, amount: "5", feeMax: "50" }, { sealed: false });
    await venue.request({ ...(await ann.custody.withdrawal(id)), to: FEED });
    await delay()
      .then(() => venue.send(venue.customer, calldataOf("pay(bytes32)", id)))
      .then(report);
    t.match((await venue.find(id)).transfers, [{ stage: "refunded", detail: /forged/ }]);
    await venue.watcher.tasks.audit(signal);
    t.hasStrict(venue.watcher.readings, { log_alarms: 1, books_agree: 0 }, "the plain transfer of 7 hides no deficit of 5");
    await venue.cover(5n * USD).then(report);
    t.equal(await venue.send(venue.owner, ownerCalls.resume()), "ok", "it was paused");
    t.same((await venue.audit()).problems, []);
  });

  await t.test("CU87: a witness stops credits on an entry that the contract lacks, but not for a provider that lags", async (t) => {
    const { count, logHash } = await ann.custody.status();
    const entries = [{ kind: "deposit", subject: ann.account, amount: 10n ** 15n, address: TO }];
    await venue.own.custody.report({ count, logHash, entries });
    const time = Math.floor(Date.now() / 1_000)
      .toString(16)
      .padStart(64, "0");
    const lagging = { request: async (asked) => (await venue.evm.request(asked)).replace(/(?<=^0x.{64}).{64}/, time) };
    for (const change of [{ evm: lagging }, { secondEvm: lagging }]) await venue.witnessOf(change).verify(signal);
    t.same((await ann.custody.status()).stoppedBy, []);
    await t.rejects(witness.verify(signal), { code: "otherLog" });
    await venue.watcher.tasks.audit(signal);
    t.hasStrict(venue.watcher.readings, { credits_stopped: 1, books_agree: 0 });
    await venue.deposit(ann.account, 9n * USD);
    t.equal(await stands(await venue.lastTransaction()), "blocked venue");
    await venue.finalize();
    await t.rejects(venue.witnessOf({ evm: lagging }).verify(signal), { code: "otherLog" }, "another finalized hash needs no time");
  });
});

t.test("CU89: on the first contract, senders come from events, and a provider that refuses them leaves a gap", { skip }, async (t) => {
  const venue = await openVenue(t, 1);
  await venue.deposit(venue.ann.account, 50n * USD).then(venue.report);
  t.equal(await venue.stands(venue.customer), "credited nobody");
  const request = (asked) => (asked.method === "eth_getLogs" ? Promise.reject({ code: -32005 }) : venue.evm.request(asked));
  t.match(await venue.find(venue.customer, { evm: { request } }), { transfers: { length: 0 }, gaps: [/senders of 1 deposits/] });
  await venue.setBlacklisted(LISTED, true);
  await venue.ann.custody.withdraw({ to: LISTED, amount: "5" }, { sealed: false });
  for (const task of ["refund", "cancel", "verify"]) await venue.witness[task](signal);
  t.equal(await venue.stands(LISTED), "unpayable venue");
});
