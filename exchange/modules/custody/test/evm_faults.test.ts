/** The programs on both contracts, while nodes are late, providers lie, and the token refuses. */

import t from "tap";
import { ask } from "../client/contract.ts";
import { ownerCalls } from "../commands/evm/calls.ts";
import { GAS } from "../commands/evm/fee_quote.ts";
import { UNLIMITED } from "../commands/evm/moving.ts";
import { whyUnpayable } from "../commands/evm/token.ts";
import { calldataOf } from "../crypto/abi.ts";
import { idOf } from "../sim/chain.ts";
import { VENUE } from "../sim/fixture.ts";
import { stateOf } from "../sim/reads.ts";
import { moveIdOf, returnIdOf } from "../wire/log.ts";
import { deploy, EXIT_DELAY_MS, openAnvil, signersOf, skip, TERMS, USD } from "./evm_fixture.ts";
import { listOf, openVenue, signal, unreachable } from "./evm_venue.ts";

t.setTimeout(600_000);

const ANN = idOf("ann");
const [TO, OTHER] = ["c1", "c2"].map((byte) => `0x${byte.repeat(20)}`);
const anvil = skip === false ? await openAnvil(t) : undefined;
const isPaused = async ({ reader }) => (await reader.summary()).isPaused;

function onBoth(title: string, run): void {
  for (const version of [1, 2])
    t.test(`${title} (contract and module ${version})`, { skip }, async (t) =>
      run(t, await openVenue(anvil, { version, moduleVersion: version, witnessCount: 1 }), version),
    );
}

onBoth("CU83: a watcher that starts before its node, which then catches up, pauses no true request", async (t, venue) => {
  await venue.request(venue.withdraw(VENUE, TO, USD));
  await venue.advance(11 * 60_000);
  const custody = {};
  const { tasks, readings } = venue.watcherOf({ custody, deployment: venue.deployment });
  const behind = async () => ({ value: undefined, timeMs: Date.now() - 3_600_000 });
  const unmatched = [];
  for (custody.proveWithdrawal of [unreachable, behind, venue.client.proveWithdrawal, unreachable]) {
    await Promise.allSettled([tasks.watch(signal)]);
    unmatched.push(readings.unmatched_requests);
    await venue.advance(4 * 60_000);
  }
  t.same([await isPaused(venue), unmatched], [false, [1, 1, 0, 0]]);
});

onBoth("CU82: a witness with two providers reports only what both have finalized", async (t, venue) => {
  async function recorded() {
    const page = await ask(venue.evm, "eth_call", { to: venue.contract, data: calldataOf("entries(uint256,uint256)", 1, 32) }, "latest");
    return { request: async (asked) => (asked.params[1] === "finalized" ? page : venue.evm.request(asked)) };
  }
  const snapshot = await ask(venue.evm, "evm_snapshot");
  const lying = await venue.deposit(ANN, 900n * USD).then(recorded);
  await ask(venue.evm, "evm_revert", snapshot);
  const report = (evm, secondEvm) => venue.witnessOf(venue.witnesses[0], { evm, secondEvm }).tasks.report(signal);
  await report(lying, venue.evm);
  const lagging = await venue.deposit(ANN, 10n * USD).then(recorded);
  await venue.deposit(ANN, 20n * USD).then(venue.finalize);
  await t.rejects(report(lying, venue.evm), /different logs/);
  await t.rejects(report(venue.evm, lying), /different logs/);
  await t.rejects(report(venue.evm, { request: () => Promise.reject({}) }), { code: "unanswered" });
  t.equal(stateOf(venue.chain.ledger).count, 1);
  await report(venue.evm, lagging);
  t.hasStrict(stateOf(venue.chain.ledger), { count: 2, deposited: 110n * USD });
});

onBoth("CU44, CU81: a refusal in unknown words holds up no payment, hides no stall, and is not requested again", async (t, venue) => {
  await venue.request(venue.withdraw(VENUE, OTHER, USD));
  venue.chain.timeMs += 5_000;
  const later = venue.withdraw(VENUE, TO, USD);
  await venue.witness("sign").then(venue.relay);
  await venue.setBlacklisted(OTHER, true);
  await venue.advance(TERMS.payDelayMs);
  const request = (asked) => venue.evm.request(asked).catch(() => Promise.reject({ code: -32015, message: "no" }));
  const { tasks, readings } = venue.relayerOf({ evm: { request } });
  await tasks.relay(signal);
  for (const call of [ownerCalls.pause(), ownerCalls.resume()]) await venue.send(venue.owner, call);
  await tasks.relay(signal);
  t.same([await venue.wallet.balanceOf(TO), (await venue.reader.summary()).pendingCount], [USD, 0]);
  t.hasStrict(readings, { unpayable_withdrawals: 1, oldest_withdrawal_timestamp_seconds: later.timeMs / 1_000 });
});

onBoth("CU81: the audit finds a frozen contract, and neither that nor a failing node makes a withdrawal unpayable", async (t, venue) => {
  const holder = { ...(await venue.reader.summary()), contract: venue.contract };
  const whyAfter = (failures) => {
    const request = (asked) => (failures-- > 0 ? Promise.reject({}) : venue.evm.request(asked));
    return whyUnpayable({ request }, holder, { to: TO, amount: USD });
  };
  t.equal(await whyAfter(1), undefined);
  await t.rejects(whyAfter(9), { code: "unanswered" });
  await venue.setBlacklisted(venue.contract, true);
  await t.rejects(whyAfter(0), { code: "reverted" });
  t.match(await venue.audit(), { isFrozen: true, booksAgree: true, problems: [/has frozen the contract/] });
});

onBoth("CU64: a watcher lets a return pass only where the contract limits it to the surplus", async (t, venue, version) => {
  await venue.send(venue.customer, calldataOf("transfer(address,uint256)", venue.contract, USD), venue.token);
  const { count, logHash } = await venue.reader.summary();
  t.equal(await venue.request({ id: returnIdOf(ANN), to: TO, amount: USD, count, logHash }), "ok");
  await venue.advance(TERMS.payDelayMs);
  const { tasks, readings } = venue.watcherOf();
  await tasks.watch(signal);
  t.same([await isPaused(venue), readings.pending_returns], version === 1 ? [true, 0] : [false, 1]);
});

t.test("CU67: a watcher lets the first contract pay the named successor, and nobody else under that id", { skip }, async (t) => {
  for (const to of [TO, OTHER]) {
    const venue = await openVenue(anvil, { version: 1, witnessCount: 1 });
    const witnesses = venue.witnesses.map(({ address }) => address);
    await venue.send(venue.owner, ownerCalls.propose({ witnesses, dailyLimit: UNLIMITED, depositMin: UNLIMITED }));
    await venue.advance(TERMS.changeDelayMs);
    t.equal(await venue.send(venue.owner, ownerCalls.enact()), "ok");
    const { count, logHash } = await venue.reader.summary();
    await venue.request({ id: moveIdOf(TO), to, amount: USD, count, logHash });
    await venue.advance(TERMS.payDelayMs);
    await venue.watcherOf({ successor: TO }).tasks.watch(signal);
    t.equal(await isPaused(venue), to !== TO);
  }
});

t.test("CU62: after an emergency rotation new witnesses credit at once, and a payment waits without a pause", { skip }, async (t) => {
  const venue = await openVenue(anvil, { witnessCount: 1 });
  const next = signersOf([21]);
  venue.withdraw(VENUE, TO, USD);
  await venue.witness("sign").then(venue.relay);
  await venue.send(venue.owner, ownerCalls.rotate([next[0].address]));
  t.equal(venue.plan({ witnesses: listOf(next) }), undefined);
  await venue.deposit(ANN, 10n * USD);
  await venue.settle(next);
  const { tasks, readings } = venue.watcherOf();
  await tasks.audit(signal);
  t.same([venue.chain.balanceOf(ANN) > 9n * USD, await venue.wallet.balanceOf(TO), readings.payments_held], [true, 0n, 1]);
  await venue.advance(TERMS.changeDelayMs);
  await tasks.watch(signal).then(venue.relay);
  t.same([await venue.wallet.balanceOf(TO), (await venue.audit()).problems], [USD, []]);
});

t.test("CU85: running programs follow a move, and a watcher guards the successor without its node", { skip }, async (t) => {
  const venue = await openVenue(anvil, { witnessCount: 1 });
  const next = await deploy(anvil, { witnessCount: 1, predecessor: venue });
  const watcher = venue.watcherOf({ deployment: venue.deployment });
  const { report, sign } = venue.witnessOf(venue.witnesses[0]).tasks;
  const tasks = [report, sign, venue.relayerOf().tasks.relay, watcher.tasks.watch, watcher.tasks.audit];
  async function pass(): Promise<void> {
    await venue.finalize();
    for (const task of tasks) await task(signal);
  }
  venue.withdraw(VENUE, TO, USD);
  await venue.send(venue.owner, ownerCalls.proposeMove(next.contract)).then(pass);
  t.equal(watcher.readings.exit_proposed, 1);
  await venue.advance(EXIT_DELAY_MS);
  t.same([await venue.send(venue.owner, ownerCalls.move()), await next.send(next.owner, ownerCalls.takeOver(2))], ["ok", "ok"]);
  await pass();
  t.match(await venue.audit(), { booksAgree: true, problems: [/An upgrade plan must name/] });
  t.equal(venue.plan({ contract: next.contract }), undefined);
  for (let round = 0; round < 3; round++) await pass().then(() => venue.advance(TERMS.payDelayMs));
  t.same([await venue.wallet.balanceOf(TO), (await venue.audit()).problems, watcher.readings.exit_proposed], [USD, [], 0]);

  await next.request({ ...venue.withdraw(VENUE, TO, USD), to: OTHER });
  await venue.advance(TERMS.payDelayMs);
  await t.rejects(
    venue.watcherOf({ deployment: venue.deployment, custody: { proveWithdrawal: unreachable }, graceMs: 0 }).tasks.watch(signal),
  );
  t.equal(await isPaused(next), true);
});

t.test("CU43: old signatures of a record that a repair has released with a later count pause nothing", { skip }, async (t) => {
  const venue = await openVenue(anvil, { witnessCount: 1 });
  const old = venue.withdraw(VENUE, TO, USD);
  await venue.deposit(ANN, 10n * USD);
  await venue.request(old);
  await venue.advance(TERMS.payDelayMs);
  const { count, logHash: trueHash } = await venue.reader.summary();
  for (const logHash of [trueHash, ANN]) {
    const custody = {
      status: async () => ({ repairs: 1 }),
      proveWithdrawal: async () => ({ value: { ...old, count, logHash }, timeMs: Date.now() }),
    };
    await venue.watcherOf({ custody, deployment: venue.deployment }).tasks.watch(signal);
    t.equal(await isPaused(venue), logHash !== trueHash);
  }
});

t.test("CU88: a withdrawal takes the quoted gas, within a tenth", { skip }, async (t) => {
  const venue = await openVenue(anvil);
  const first = Number(await ask(venue.evm, "eth_blockNumber"));
  venue.withdraw(VENUE, TO, USD);
  await venue.settle();
  t.equal(await venue.wallet.balanceOf(TO), USD);
  let gas = 0;
  for (let block = Number(await ask(venue.evm, "eth_blockNumber")); block > first; block--)
    gas += Number((await ask(venue.evm, "eth_getBlockByNumber", `0x${block.toString(16)}`, false)).gasUsed);
  t.ok(Math.abs(gas / Number(GAS.base + 3n * GAS.signature) - 1) < 0.1, `${gas} gas`);
});
