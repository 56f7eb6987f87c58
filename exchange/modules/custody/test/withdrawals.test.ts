/** Withdrawals, new lists, repairs and successor chains, against the model of the contract. */

import t from "tap";
import { query } from "../../../../chaos/modules/reading.ts";
import { slotsOf } from "../../../../chaos/modules/slots.ts";
import { custody } from "../api.ts";
import { DOLLAR } from "../sim/chain.ts";
import { signatureOf } from "../sim/contract.ts";
import { addressNamed, CustodyFixture, SETTINGS, VENUE, witnessNamed } from "../sim/fixture.ts";
import { messageOf, openOf } from "../sim/reads.ts";
import { NOBODY, OPEN_LISTED_MAX } from "../wire/terms.ts";
import { ANN, BOB, depositOf, free, fundedFixture, lastEventsOf, mislead, OPENING, reportAfter, W1, W2, W3, W4 } from "./support.ts";

t.test("CU6, CU8, CU9: a withdrawal burns, pays the venue, which need not have an account, and ends with its payment", async (t) => {
  const fixture = new CustodyFixture();
  const { chain, contract } = fixture;
  fixture.deposit(ANN, 100n * DOLLAR);
  t.equal(fixture.withdraw(ANN, 40n * DOLLAR), "ok");
  t.equal(chain.balanceOf(VENUE), DOLLAR - OPENING);
  t.match(fixture.state, { supply: 60n * DOLLAR, unpaid: 40n * DOLLAR });
  t.match(fixture.open, [{ account: ANN, amount: 40n * DOLLAR, count: 1, logHash: contract.hashes[1] }]);
  fixture.sign([W1, W2]);
  t.equal(fixture.request(fixture.open[0]), "noQuorum");
  fixture.sign([W3]);
  const [[record], locked] = [fixture.open, chain.balanceOf(ANN)];
  t.same(fixture.relay(), ["ok"]);
  t.match(fixture.state, { supply: contract.balance, unpaid: 0n, openCount: 0, alarms: 0 });
  t.ok(chain.balanceOf(ANN) > locked, "the row's deposit comes back");
  t.equal(fixture.request(record), "known", "a replay fails");
});

t.test("CU6, CU10: what could never arrive is refused, and costs only the transaction's fee", async (t) => {
  const fixture = fundedFixture({ settings: { withdrawalMax: 200n * DOLLAR } });
  for (const to of [`0x${"0".repeat(40)}`, SETTINGS.contract, "0x1234"]) t.equal(fixture.withdraw(ANN, DOLLAR, to), "badAddress");
  for (const amount of [0n, 200n * DOLLAR + 1n, 2n ** 128n - 1n]) t.equal(fixture.withdraw(ANN, amount), "badAmount");
  t.equal(fixture.withdraw(ANN, 99n * DOLLAR), "insufficientFunds", "the fee comes on top");
  t.match(fixture.state, { supply: 200n * DOLLAR, lastWithdrawal: 0 });
});

t.test("CU5, CU7: a first signature is free, and a second one is not", async (t) => {
  const fixture = fundedFixture();
  fixture.deposit(W1.account, 5n * DOLLAR);
  fixture.withdraw(ANN, DOLLAR);
  const [{ id }] = fixture.open;
  const send = (sender, change, nonce) =>
    fixture.chain.send(sender, slotsOf(custody, "sign", { id, round: 1, signature: new Uint8Array(65), ...change }), nonce);
  t.equal(send(ANN, {}), "notWitness");
  t.equal(send(W1.account, { signature: new Uint8Array(64) }), "badSignature");
  t.equal(send(W1.account, { id: NOBODY }), "withdrawalNotFound");
  t.equal(send(W1.account, { round: 0 }), "staleRound");
  t.equal(send(W1.account, {}, free(3)), "ok");
  const signature = new Uint8Array(65).fill(1);
  t.equal(send(W1.account, { signature }, free(3)), "feeTooLow");
  t.equal(send(W1.account, { signature }), "ok");
  t.same(query(fixture.chain.ledger, custody, "withdrawal", { id }).signatures[0].signature, signature);
});

t.test("CU15: a witness's free report and signature have priority, each under a key of its own, and a change has none", async (t) => {
  const fixture = fundedFixture();
  const { chain } = fixture;
  fixture.deposit(W1.account, 5n * DOLLAR);
  fixture.withdraw(ANN, DOLLAR);
  function claimOf({ account }, slots, nonce) {
    const { bytes } = chain.sign(account, slots, nonce);
    return chain.ledger.plain.priorityClaims(bytes, 0, bytes.length)?.[0];
  }
  const reportOf = (amount) => reportAfter(fixture, Array(32).fill(depositOf(BOB, amount)));
  const signOf = (byte) => slotsOf(custody, "sign", { id: fixture.open[0].id, round: 1, signature: new Uint8Array(65).fill(byte) });
  const claims = [W1, W2].flatMap((witness) => [claimOf(witness, reportOf(1n), free(70)), claimOf(witness, signOf(1), free(3))]);
  t.equal(new Set(claims.flatMap((claim) => claim?.key ?? [])).size, 4);
  t.same([claimOf({ account: ANN }, reportOf(1n)), claimOf({ account: ANN }, signOf(1))], [undefined, undefined]);
  t.same([chain.send(W1.account, reportOf(1n), free(70)), chain.send(W1.account, signOf(1), free(3))], ["ok", "ok"]);
  t.same([claimOf(W1, reportOf(2n)), claimOf(W1, signOf(2))], [undefined, undefined]);
});

t.test("CU9: a blacklisted address blocks only its own withdrawal", async (t) => {
  const fixture = fundedFixture();
  fixture.contract.blacklist.add(addressNamed("thief"));
  fixture.withdraw(ANN, DOLLAR, addressNamed("thief"));
  fixture.withdraw(ANN, 2n * DOLLAR);
  t.same(fixture.relay().toSorted(), ["blacklisted", "ok"]);
  t.equal(fixture.state.unpaid, DOLLAR);
  fixture.check();
});

t.test("open: pages hold every withdrawal once, and leave out what a witness has signed", async (t) => {
  const fixture = fundedFixture({ settings: { withdrawalFee: 0n } });
  const { chain } = fixture;
  const withdraw = slotsOf(custody, "withdraw", { to: new Uint8Array(20).fill(1), amount: 1n });
  t.equal(chain.send(ANN, Array.from({ length: OPEN_LISTED_MAX + 3 }, () => withdraw).flat()), "ok");
  t.equal(new Set(fixture.open.map(({ id }) => id)).size, OPEN_LISTED_MAX + 3);
  fixture.sign([W1]);
  t.same([openOf(chain.ledger, W1.account).length, openOf(chain.ledger, W2.account).length], [0, OPEN_LISTED_MAX + 3]);
  t.equal(query(chain.ledger, custody, "open", { from: NOBODY, unsignedBy: ANN }), undefined);
});

t.test("CU12: a new list voids old keys, votes and signatures, and loses no withdrawal", async (t) => {
  const fixture = fundedFixture();
  const { contract } = fixture;
  fixture.withdraw(ANN, DOLLAR);
  fixture.sign();
  const [signed] = fixture.open;
  t.equal(fixture.request(signed), "ok");
  contract.deposit(BOB, 5n * DOLLAR);
  contract.finalize();
  for (const witness of [W1, W2]) fixture.report(witness);
  fixture.setWitnesses([W1, W2, witnessNamed("new 1"), witnessNamed("new 2")]);
  t.same([fixture.pay(signed.id), fixture.request(signed), fixture.open[0].signatures], ["notPending", "noQuorum", []]);
  t.equal(fixture.report(W4), "feeTooLow", "an old witness has nothing free");
  fixture.report(witnessNamed("new 1"));
  t.equal(fixture.state.count, 2, "old votes do not count");
  t.same(fixture.relay(), ["ok"]);
  t.match(fixture.state, { count: 4, round: 2, unpaid: 0n });
  t.equal(fixture.plan({ withdrawalFee: 0n }), undefined);
  t.equal(fixture.state.round, 2, "the same list keeps the round");
});

t.test("CU8, CU13, version 1: a credited deposit that is reverted pays nothing until the repair, and is not credited twice", async (t) => {
  const fixture = fundedFixture({ version: 1 });
  const { chain, contract } = fixture;
  fixture.deposit(BOB, 50n * DOLLAR);
  fixture.deposit(ANN, 20n * DOLLAR);
  const before = chain.balanceOf(ANN);
  contract.reorganise(2);
  contract.deposit(ANN, 20n * DOLLAR);
  fixture.withdraw(BOB, 45n * DOLLAR);
  t.same(fixture.relay(), ["logMismatch"]);
  for (const amount of [6n, 7n]) fixture.deposit(VENUE, amount * DOLLAR);
  t.equal(fixture.state.count, 4, "the log has stopped");
  fixture.repair();
  t.match(lastEventsOf(fixture), [{ name: "repaired", count: 2, undone: 2 }]);
  t.same(fixture.open[0].signatures, []);
  fixture.catchUp();
  t.equal(chain.balanceOf(ANN), before);
  t.match(fixture.state, { count: 5, owed: 50n * DOLLAR });
  t.same(fixture.relay(), ["ok"]);
  fixture.check();
  const { count } = fixture.state;
  fixture.plan({ withdrawalFee: 0n });
  t.match(fixture.state, { count, repairs: 1 }, "a plan that repeats the repair does nothing");
});

t.test("CU13, version 1: a repair restores what a misled quorum has deleted, and takes back what only waits", async (t) => {
  const fixture = fundedFixture({ version: 1 });
  fixture.withdraw(ANN, 10n * DOLLAR);
  const [{ id, amount, account, to, number }] = fixture.open;
  const payment = { kind: "payment", subject: id, amount };
  mislead(fixture, [{ ...payment, amount: 1n }, payment, payment, depositOf(BOB, 9n)]);
  t.match(fixture.state, { openCount: 0, alarms: 2, unmatched: amount + 1n, waiting: 9n });
  fixture.repair();
  t.match(fixture.state, { count: 2, alarms: 0, unmatched: 0n, waiting: 0n, owed: 0n, paid: 0n });
  t.match(fixture.open, [{ id, amount, account, to, number, count: 2 }]);
  t.same(fixture.relay(), ["ok"]);
  fixture.check();
});

t.test("CU12, CU13: a plan that would move the money or leave a false entry is dropped, and changes nothing", async (t) => {
  const fixture = fundedFixture({ isModelled: false });
  const { hashes } = fixture.contract;
  for (const [change, message] of [
    [{ contract: addressNamed("another") }, /contract and its chain cannot change/],
    [{ evmChainId: 1 }, /contract and its chain cannot change/],
    [{ asset: 9 }, /asset and its decimals cannot change/],
    [{ repair: { number: 2, count: 1, logHash: hashes[1] } }, /next repair has the number 1/],
    [{ repair: { number: 1, count: 3, logHash: hashes[1] } }, /only 2 entries/],
    [{ repair: { number: 1, count: 2, logHash: hashes[1] } }, /another hash at 2/],
    [{ repair: { number: 1, count: 0, logHash: hashes[1] } }, /another hash at 0/],
  ])
    t.match(fixture.plan(change), message);
  t.match(fixture.state, { count: 2, round: 1, repairs: 0 });
});

t.test(
  "CU13, version 1: a successor chain credits lost deposits again, reuses no id, and raises an alarm for a lost withdrawal",
  async (t) => {
    const fixture = fundedFixture({ version: 1 });
    const { chain, contract } = fixture;
    fixture.withdraw(ANN, DOLLAR);
    const succession = chain.succession();
    fixture.deposit(BOB, 50n * DOLLAR);
    fixture.withdraw(ANN, 2n * DOLLAR);
    const lost = fixture.open.find(({ number }) => number === 2);
    const signatures = [W1, W2, W3].map(({ address }) => signatureOf(address, messageOf(lost)));
    t.same([contract.request(messageOf(lost), signatures), contract.pay(lost.id)], ["ok", "ok"]);
    chain.succeed(succession);
    t.equal(chain.balanceOf(BOB), undefined);
    fixture.withdraw(ANN, 2n * DOLLAR);
    t.notOk(fixture.open.some(({ id }) => id === lost.id));
    fixture.catchUp();
    t.equal(chain.balanceOf(BOB), 50n * DOLLAR - OPENING);
    t.match(fixture.state, { alarms: 1, unmatched: 2n * DOLLAR });
    t.throws(() => fixture.check(), /CU14/, "the contract is short until the venue covers it");
    fixture.cover();
    t.same(fixture.relay(), ["ok", "ok"]);
    fixture.check();
  },
);
