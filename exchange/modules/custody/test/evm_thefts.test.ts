/** What stolen keys and money in circles achieve against the real programs and the contract on anvil. */

import t from "tap";
import { slotsOf } from "../../../../chaos/modules/slots.ts";
import { custody } from "../api.ts";
import { ask } from "../client/contract.ts";
import { ownerCalls, payCall } from "../commands/evm/calls.ts";
import { idOf } from "../sim/chain.ts";
import { VENUE } from "../sim/fixture.ts";
import { openOf, stateOf } from "../sim/reads.ts";
import { moveIdOf } from "../wire/log.ts";
import { deploy, openAnvil, skip, TERMS, USD } from "./evm_fixture.ts";
import { clientOn, listOf, openVenue, signal, unreachable } from "./evm_venue.ts";

t.setTimeout(600_000);

const [ANN, THIEF] = ["ann", "thief"].map(idOf);
const [TO, LOOT] = ["c1", "c2"].map((byte) => `0x${byte.repeat(20)}`);
const [LIMIT, DELAY_MS, DAY_MS] = [TERMS.dailyLimit, TERMS.payDelayMs, 86_400_000];
/** The stated time for 300 behind a whole limit of 1,000. */
const WAIT_MS_MAX = 1.3 * (DAY_MS + 2 * DELAY_MS) + 2 * DELAY_MS;
const anvil = skip === false ? await openAnvil(t) : undefined;

const isPaused = async ({ reader }) => (await reader.summary()).isPaused;
const signedAmountsOf = ({ chain }) =>
  openOf(chain.ledger)
    .filter(({ signatures }) => signatures.length > 0)
    .sort((left, right) => left.number - right.number)
    .map(({ amount }) => Number(amount / USD));

async function forge(venue, amount: bigint, signers = venue.witnesses) {
  const { count, logHash } = await venue.reader.summary();
  return venue.request({ id: idOf("forged"), to: LOOT, amount, count, logHash }, signers);
}

async function reportFalsely({ chain }, signers, entry) {
  const { count, logHash } = stateOf(chain.ledger);
  for (const { account } of listOf(signers)) await clientOn(chain, account).report({ count, logHash, entries: [entry] });
}

t.test(
  "CU112: the four witnesses on the validators' hosts can neither credit, pay nor void, and one of six may be down",
  { skip },
  async (t) => {
    const venue = await openVenue(anvil, { witnessCount: 6 });
    const stolen = venue.witnesses.slice(0, 4);
    await reportFalsely(venue, stolen, { kind: "deposit", subject: THIEF, amount: 10n ** 9n * USD, address: LOOT });
    t.equal(venue.chain.balanceOf(THIEF), undefined, "no false money can leave in its block");
    const { id } = venue.withdraw(VENUE, TO, USD);
    t.same([await forge(venue, USD, stolen), await venue.void(id, stolen)], ["NoQuorum", "NoQuorum"]);
    await venue.witness("sign", venue.witnesses.slice(1)).then(venue.relay);
    await venue.advance(DELAY_MS).then(venue.relay);
    t.equal(await venue.wallet.balanceOf(TO), USD);
  },
);

t.test("CU83: an outage from the sixth minute after a forged request finds the contract paused", { skip }, async (t) => {
  const venue = await openVenue(anvil, { witnessCount: 1 });
  const { tasks } = venue.watcherOf();
  await forge(venue, USD);
  await venue.advance(5 * 60_000 + 1_000);
  await tasks.watch(signal);
  await venue.advance(78 * 60_000);
  t.equal(await venue.send(venue.customer, payCall(idOf("forged"))), "IsPaused");
});

for (const version of [1, 2])
  t.test(`CU113: a watcher that is given an unopened successor guards contract ${version}`, { skip }, async (t) => {
    const venue = await openVenue(anvil, { version, witnessCount: 1 });
    const { contract, deployment } = await deploy(anvil, { witnessCount: 1, predecessor: venue });
    const { tasks } = venue.watcherOf({ deployment });
    await t.resolves(tasks.audit(signal), "it audits before the plan too");
    const move = version === 1 ? { kind: "payment" } : { kind: "move", address: contract };
    await reportFalsely(venue, venue.witnesses, { ...move, subject: moveIdOf(contract), amount: 100n * USD });
    t.equal(venue.plan({ contract }), undefined);
    await forge(venue, USD);
    await venue.advance(DELAY_MS);
    await tasks.audit(signal);
    await tasks.watch(signal);
    t.equal(await venue.send(venue.customer, payCall(idOf("forged"))), "IsPaused");
  });

t.test("CU111: a deficit that both chains show pauses, and a node's word or an old state does not", { skip }, async (t) => {
  const venue = await openVenue(anvil, { witnessCount: 1 });
  await forge(venue, 30n * USD);
  await venue.advance(DELAY_MS);
  await venue.send(venue.customer, payCall(idOf("forged"))).then(venue.finalize);
  await venue.witness("report");
  const audit = (change = {}) => venue.watcherOf(change).tasks.audit(signal);
  const proving = (proveDeficit) => ({ custody: { ...venue.client, proveDeficit } });
  await t.rejects(audit(proving(unreachable)), { reason: "unanswered" });
  await audit(proving(async () => ({ value: 0n, timeMs: Date.now() })));
  await audit(proving(async () => ({ value: USD, timeMs: Date.now() - 120_000 })));
  const old = (Math.floor(Date.now() / 1_000) - 400).toString(16).padStart(64, "0");
  const request = async (asked) => {
    const result = await venue.evm.request(asked);
    return asked.params[0]?.to === venue.contract ? result.replace(/(?<=^0x.{64}).{64}/, old) : result;
  };
  await audit({ evm: { request } });
  t.equal(await isPaused(venue), false);
  await audit();
  t.same([await isPaused(venue), venue.lines.at(-1)], [true, "sent a pause: the module has a proven deficit of 30 USD"]);
  await venue.cover(30n * USD);
  for (const call of [ownerCalls.renewWatcher(venue.watcher), ownerCalls.resume()]) await venue.send(venue.owner, call);
  await audit();
  t.equal(await isPaused(venue), false, "a cover counts before the witnesses have reported it");
});

t.test("CU111: the repair of a reorganisation pauses nothing, unless money is about to leave", { skip }, async (t) => {
  const venue = await openVenue(anvil, { witnessCount: 1 });
  const { count, logHash } = await venue.reader.summary();
  const earlier = venue.withdraw(VENUE, TO, USD);
  const snapshot = await ask(venue.evm, "evm_snapshot");
  await venue.credit(ANN, 80n * USD);
  await ask(venue.evm, "evm_revert", snapshot);
  const { tasks, readings } = venue.watcherOf();
  await tasks.audit(signal);
  t.equal(venue.plan({ repair: { number: 1, count, logHash } }), undefined);
  await tasks.audit(signal);
  t.same([await isPaused(venue), readings.books_agree], [false, 0]);
  await venue.request(earlier);
  await tasks.audit(signal);
  t.equal(await isPaused(venue), true);
});

t.test("CU114: the audit of version 3 wants the contract's daily limit in the module", { skip }, async (t) => {
  for (const moduleVersion of [2, custody.version]) {
    const venue = await openVenue(anvil, { witnessCount: 1, moduleVersion });
    t.equal(venue.plan({ withdrawalMax: LIMIT / 2n }), undefined);
    t.equal((await venue.audit()).settingsAgree, moduleVersion === 2);
  }
});

t.test("CU110: a customer who asks for each refill delays an older withdrawal by nothing", { skip }, async (t) => {
  const venue = await openVenue(anvil, { witnessCount: 1 });
  await venue.credit(ANN, 10_000n * USD);
  await venue.credit(THIEF, (9n * LIMIT) / 4n + 40n * USD);
  const { sign } = venue.witnessOf(venue.witnesses[0]).tasks;
  const own = [venue.withdraw(THIEF, venue.customer, LIMIT)];
  venue.withdraw(ANN, TO, 300n * USD);
  let waitedMs = 0;
  // The thief is faster than the relayer.
  for (; waitedMs <= WAIT_MS_MAX && (await venue.wallet.balanceOf(TO)) === 0n; waitedMs += 3 * DELAY_MS) {
    if (venue.chain.balanceOf(THIEF) > 45n * USD) own.push(venue.withdraw(THIEF, venue.customer, 40n * USD));
    await sign(signal).then(venue.relay);
    await venue.advance(3 * DELAY_MS);
    for (const { id } of own) await venue.send(venue.customer, payCall(id));
    await venue.relay();
  }
  t.same([await venue.wallet.balanceOf(TO), waitedMs / 3_600_000], [300n * USD, 10], "after the 7.2 hours of its own refill");
});

t.test("CU110: money in circles, which keeps the bucket low, starves no withdrawal", { skip }, async (t) => {
  const venue = await openVenue(anvil, { witnessCount: 1 });
  const pay = ({ id }) => venue.send(venue.customer, payCall(id));
  await venue.credit(ANN, 10_000n * USD);
  await venue.credit(THIEF, 4n * LIMIT);
  venue.withdraw(THIEF, venue.customer, LIMIT);
  await venue.settle();
  venue.withdraw(ANN, TO, 300n * USD);
  // Each six hours it takes the refill, deposits more than the bucket holds, and empties that, before the relayer can act.
  for (let waitedMs = DAY_MS / 4; waitedMs <= WAIT_MS_MAX && (await venue.wallet.balanceOf(TO)) === 0n; waitedMs += DAY_MS / 4) {
    const [small, large] = [LIMIT / 4n, LIMIT].map((amount) => venue.withdraw(THIEF, venue.customer, amount));
    await venue.witness("sign").then(venue.relay);
    await venue.advance(DAY_MS / 4);
    await pay(small);
    await venue.deposit(THIEF, LIMIT + LIMIT / 4n);
    await pay(large);
    await venue.relay().then(venue.finalize);
    await venue.witness("report");
  }
  t.equal(await venue.wallet.balanceOf(TO), 300n * USD);
});

for (const version of [1, 2])
  t.test(`CU110: contract ${version}: a refused, paid or too large withdrawal holds up nobody`, { skip }, async (t) => {
    const venue = await openVenue(anvil, { version, witnessCount: 1 });
    await venue.credit(ANN, 10_000n * USD);
    await venue.setBlacklisted(LOOT, true);
    t.equal(venue.plan({ withdrawalMax: 2n * LIMIT }), undefined);
    venue.withdraw(ANN, TO, 1_500n * USD);
    venue.withdraw(ANN, LOOT, 900n * USD);
    for (const dollars of [600n, 500n, 10n]) venue.withdraw(ANN, TO, dollars * USD);
    const down = { request: () => Promise.reject({}) };
    const { sign } = venue.witnessOf(venue.witnesses[0], { evm: down, secondEvm: venue.evm }).tasks;
    await sign(signal).then(venue.relay);
    t.same(signedAmountsOf(venue), [900, 600], "the 10 do not pass the 500");
    await venue.advance(DELAY_MS);
    await sign(signal).then(venue.relay);
    await venue.deposit(ANN, 120n * USD);
    await sign(signal);
    t.same(signedAmountsOf(venue), [900, 600, 500, 10], "the payment is not final, and counts only once");
  });

t.test("CU110: a cancelled withdrawal gives up its place with its void, and a pause keeps the order", { skip }, async (t) => {
  const venue = await openVenue(anvil, { witnessCount: 1 });
  await venue.credit(ANN, 10_000n * USD);
  const [first] = [800n, 700n, 400n].map((dollars) => venue.withdraw(ANN, TO, dollars * USD));
  t.equal(venue.chain.send(ANN, slotsOf(custody, "cancel", { id: first.id })), "ok");
  await venue.send(venue.owner, ownerCalls.pause());
  await venue.witness("sign");
  t.same(signedAmountsOf(venue), [800]);
  t.equal(await venue.void(first.id), "ok");
  await venue.advance(DAY_MS);
  await venue.witness("sign");
  t.same(signedAmountsOf(venue), [800, 700]);
  await venue.send(venue.owner, ownerCalls.resume());
  for (let day = 0; day < 2; day++) await venue.settle().then(() => venue.advance(DAY_MS));
  t.equal(await venue.wallet.balanceOf(TO), 1_100n * USD);
});
