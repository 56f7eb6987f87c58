/** Deposits on a ledger without money at genesis. The model and the books are checked after every block. */

import { createHash } from "node:crypto";
import t from "tap";
import { slotsOf } from "../../../../chaos/modules/slots.ts";
import { operation } from "../../../../chaos/workload/sending.ts";
import { plannedModuleOf } from "../../../../crypto/table_proof.ts";
import { evict, leavesOf, revive } from "../../../../modules/rent/sim/slots.ts";
import { moduleAccountOf } from "../../../../types/modules/table_layout.ts";
import { REVISIONS } from "../../../../types/revisions.ts";
import { STORAGE_DEPOSIT_ACCOUNT } from "../../../../types/transactions/transaction.ts";
import { custody } from "../api.ts";
import { ACCOUNT_DEPOSIT, CustodyChain, DOLLAR, FEE_ASSET, idOf, RENT } from "../sim/chain.ts";
import { CustodyFixture, SETTINGS, VENUE } from "../sim/fixture.ts";
import { encodeEntries } from "../wire/log.ts";
import { parametersOf } from "../wire/parameters.ts";
import { NOBODY } from "../wire/terms.ts";
import { ANN, BOB, CAT, depositOf, free, fundedFixture, lastEventsOf, mislead, OPENING, reportAfter, W1, W2, W3, W4 } from "./support.ts";

const many = (count) => Array.from({ length: count }, (_, index) => depositOf(idOf(`customer ${index}`), 5n * DOLLAR));

t.test("CU1: the log's hash is the SHA-256 of the packed, big-endian fields", async (t) => {
  const sha256 = (hex) => createHash("sha256").update(Buffer.from(hex, "hex")).digest("hex");
  const fixture = new CustodyFixture({ contractVersion: 1 });
  const first = sha256(`${"7a69".padStart(64, "0")}${SETTINGS.contract.slice(2)}`);
  t.equal(fixture.state.logHash, first);
  fixture.deposit(ANN, 5_000_000n);
  t.equal(fixture.state.logHash, sha256(`${first}01${ANN}${"4c4b40".padStart(64, "0")}`));
});

t.test("CU2, CU4, CU5, MK63: a stranger's deposit opens its account, which pays deposit and rent, and can then pay a fee", async (t) => {
  const fixture = new CustodyFixture();
  const { chain, contract } = fixture;
  contract.tokenFee = 30n;
  fixture.deposit(ANN, 5n * DOLLAR);
  t.equal(chain.balanceOf(ANN), 5n * DOLLAR - 30n - OPENING, "a token's fee is not credited");
  t.same([fixture.state.supply, chain.balanceOf(STORAGE_DEPOSIT_ACCOUNT)], [contract.balance, 2n * ACCOUNT_DEPOSIT]);
  t.equal(chain.balanceOf(W1.account), undefined, "the witnesses have needed no account");
  t.equal(chain.send(ANN, [operation("openAccount", { account: BOB, asset: FEE_ASSET })]), "ok");
  t.equal(chain.send(ANN, [operation("closeAccount", { account: BOB, asset: FEE_ASSET })]), "ok");
  contract.tokenFee = 0n;
  fixture.deposit(ANN, 5n * DOLLAR);
  t.equal(chain.balanceOf(ANN), 5n * DOLLAR - OPENING + ACCOUNT_DEPOSIT, "its nonce window is paid for once");
});

t.test("CU3: votes count by entry, and an entry needs more than two thirds", async (t) => {
  const fixture = new CustodyFixture();
  const log = many(9);
  const counts = [
    [W1, 9],
    [W2, 7],
    [W3, 5],
    [W4, 8],
  ].map(([witness, seen]) => {
    t.equal(fixture.report(witness, log.slice(0, seen)), "ok");
    return fixture.state.count;
  });
  t.same(counts, [0, 0, 5, 7]);
  const three = new CustodyFixture({ settings: { witnesses: [W1, W2, W3] } });
  for (const witness of [W1, W2]) three.report(witness, log);
  t.equal(three.state.count, 0, "two of three are no quorum");
});

t.test("CU3: a report that does not fit the log is refused", async (t) => {
  const fixture = fundedFixture();
  fixture.deposit(W1.account, 5n * DOLLAR);
  const { count, logHash } = fixture.state;
  const entries = encodeEntries([depositOf(BOB, 1n)]);
  const send = (change, sender = W1.account) =>
    fixture.chain.send(sender, slotsOf(custody, "report", { count, logHash, entries, ...change }));
  t.equal(send({}, ANN), "notWitness");
  for (const bad of [entries.slice(0, 0), entries.slice(1), entries.with(0, 9)]) t.equal(send({ entries: bad }), "badEntries");
  t.equal(send({ count: count + 1 }), "reportAhead");
  t.equal(send({ count: count - 1 }), "nothingNew");
  t.equal(send({ logHash: NOBODY }), "logMismatch");
  t.same([send({}), send({})], ["ok", "nothingNew"]);
});

t.test("CU3: a full report, whose entries all open accounts, fits its gas, also at revision 0", async (t) => {
  for (const revision of REVISIONS) {
    const witnesses = Array.from({ length: 16 }, (_, at) => ({ account: idOf(`w${at}`), address: `0x${idOf(`w${at}`).slice(0, 40)}` }));
    const fixture = new CustodyFixture({ revision, settings: { witnesses } });
    for (const witness of witnesses.slice(0, 11)) t.equal(fixture.report(witness, many(32)), "ok");
    t.equal(fixture.state.count, 32);
  }
});

t.test("CU4: an amount that cannot open its account waits for the next deposit, or for a retry", async (t) => {
  const fixture = fundedFixture();
  const { chain } = fixture;
  const retry = (account) => chain.send(ANN, slotsOf(custody, "retry", { account }));
  for (const account of [BOB, CAT]) fixture.deposit(account, OPENING - 1n);
  t.same([chain.balanceOf(BOB), fixture.state.waiting], [undefined, 2n * OPENING - 2n]);
  t.same([retry(BOB), retry(ANN)], ["stillWaiting", "nothingWaiting"]);
  fixture.deposit(BOB, 8n);
  t.equal(chain.balanceOf(BOB), 7n);
  chain.send(ANN, [operation("openAccount", { account: CAT, asset: FEE_ASSET })]);
  t.same([retry(CAT), chain.balanceOf(CAT), fixture.state.waiting], ["ok", OPENING - 1n, 0n]);
});

t.test("CU4: a full table of accounts or of senders makes a deposit wait, and the log goes on", async (t) => {
  for (const limits of [{ accountsMax: 5 }, { sendersMax: 2 }]) {
    const fixture = fundedFixture({ limits });
    const before = fixture.chain.balanceOf(ANN);
    for (const account of [BOB, ANN]) fixture.deposit(account, 5n * DOLLAR);
    t.match(fixture.state, { count: 4, waiting: 5n * DOLLAR });
    t.equal(fixture.chain.balanceOf(ANN), before + 5n * DOLLAR);
  }
});

t.test(
  "CU4, CU5: a cold account is opened again and keeps its cold money; rent evicts neither a witness nor the fee account",
  async (t) => {
    const fixture = fundedFixture();
    const { chain } = fixture;
    for (const account of [BOB, W1.account]) fixture.deposit(account, 5n * DOLLAR);
    const cold = chain.balanceOf(ANN);
    chain.timeMs += 200 * RENT.dayMs;
    t.equal(chain.send(BOB, evict([ANN, VENUE, W1.account].map((account) => ({ account, asset: FEE_ASSET })))), "ok");
    t.same(
      [ANN, VENUE, W1.account].map((account) => chain.balanceOf(account) !== undefined),
      [false, true, true],
    );
    fixture.deposit(ANN, 5n * DOLLAR);
    const hot = chain.balanceOf(ANN);
    t.equal(chain.send(BOB, revive(leavesOf(chain.ledger, ANN)[0])), "ok");
    t.equal(chain.balanceOf(ANN), hot + cold + ACCOUNT_DEPOSIT, "the spare deposit comes back");
    fixture.check();
  },
);

t.test("CU4: no amount and no account stalls the log", async (t) => {
  const fixture = new CustodyFixture();
  const odd = [
    depositOf(ANN, 2n ** 96n),
    depositOf(ANN, 2n ** 256n - 1n),
    depositOf(NOBODY, 7n),
    depositOf(moduleAccountOf(custody.id), 7n),
  ];
  const payment = { kind: "payment", subject: idOf("none"), amount: 2n ** 200n };
  const fine = [
    depositOf(ANN, 0n),
    depositOf("f".repeat(64), DOLLAR),
    depositOf(moduleAccountOf(12), DOLLAR),
    depositOf(BOB, 2n ** 96n - 1n),
  ];
  mislead(fixture, [...odd, payment, ...fine]);
  t.same(
    lastEventsOf(fixture).flatMap(({ reason }) => reason ?? []),
    ["amountOutOfRange", "amountOutOfRange", "badAccount", "badAccount", "amountOutOfRange"],
  );
  t.match(fixture.state, { count: 9, alarms: 5, waiting: 0n });
  t.same([fixture.chain.balanceOf(ANN), fixture.chain.balanceOf(BOB)], [undefined, 2n ** 96n - 1n - OPENING]);
});

t.test("CU5: a witness has one free report for each entry, however it votes", async (t) => {
  const fixture = fundedFixture();
  const { chain } = fixture;
  const isFree = (witness, entries, sequence = 2 * (fixture.state.count + entries.length)) =>
    chain.send(witness.account, reportAfter(fixture, entries), free(sequence)) === "ok";
  t.notOk(isFree({ account: BOB }, many(1)), "not for a stranger");
  t.notOk(isFree(W1, many(1), 7), "not under another nonce");
  let count = 0;
  // It votes for a new lie each time, with every length, up and down.
  for (const length of [1, 2, 1, 2, 16, 3, 16, 32, 32, 31, 32])
    count += Number(isFree(W1, [depositOf(ANN, BigInt(chain.ledger.height)), ...many(length - 1)]));
  t.equal(count, 4);
  fixture.deposit(W1.account, 5n * DOLLAR);
  t.ok(isFree(W1, many(32)), "a new entry brings one more");
  const before = chain.balanceOf(W1.account);
  t.equal(chain.send(W1.account, reportAfter(fixture, [depositOf(BOB, 1n)])), "ok");
  t.ok(chain.balanceOf(W1.account) < before, "a change costs a fee");
  t.notOk(isFree(W1, many(2)), "and a shorter list frees no vote again");
});

t.test("CU5: a witness that is killed at any write, and sends it again, changes nothing", async (t) => {
  const fixture = new CustodyFixture();
  const { chain, contract } = fixture;
  contract.deposit(ANN, 5n * DOLLAR);
  const reports = [W1, W2, W3, W4].map(({ account }) => chain.sign(account, reportAfter(fixture, contract.log), free(2)));
  const ran = reports.map((report) => [1, 2].map(() => chain.execute([report]).receipts.at(0).code === 0));
  t.same(ran, [
    [true, false],
    [true, false],
    [true, false],
    [false, false],
  ]);
  t.equal(fixture.state.supply, 5n * DOLLAR);
});

const ISSUED = {
  assets: [{ asset: FEE_ASSET, decimals: 6, issuer: idOf("issuer") }],
  balances: [{ account: VENUE, asset: FEE_ASSET, amount: DOLLAR }],
};

t.test("CU5, UP6: a plan activates it on a running chain, with an asset of its own, whose credits wait for an account", async (t) => {
  const fixture = new CustodyFixture({ modules: [], genesis: ISSUED, isModelled: false });
  const { chain } = fixture;
  t.match(fixture.plan({}), /asset 1 has another issuer/);
  t.equal(fixture.plan({ asset: 7 }), undefined);
  fixture.deposit(ANN, 5n * DOLLAR);
  t.equal(fixture.state.waiting, 5n * DOLLAR);
  t.equal(chain.send(VENUE, [operation("openAccount", { account: ANN, asset: 7 }), ...slotsOf(custody, "retry", { account: ANN })]), "ok");
  t.same([chain.balanceOf(ANN, 7), chain.balanceOf(ANN)], [5n * DOLLAR, undefined]);
});

t.test("CU5: a genesis with unbacked balances, other decimals or bad parameters is refused", async (t) => {
  const open = (settings, genesis) =>
    new CustodyChain({ modules: [plannedModuleOf(custody, parametersOf({ ...SETTINGS, ...settings }))], genesis });
  t.throws(() => open({}, { balances: ISSUED.balances }), /nothing backs the balances/);
  for (const [settings, message] of [
    [{ decimals: 18 }, /token's 18 decimals/],
    [{ witnesses: [] }, /"witnesses"/],
    [{ witnesses: [W1, { ...W2, address: W1.address }] }, /"witnesses"/],
    [{ witnesses: [W1, { ...W2, account: W1.account }] }, /"witnesses"/],
    [{ contract: `0x${"0".repeat(40)}` }, /"contract"/],
    [{ withdrawalMax: 2n ** 96n }, /"withdrawalMax"/],
    [{ feeAccount: moduleAccountOf(custody.id) }, /"feeAccount"/],
  ])
    t.throws(() => open(settings), message);
});

t.test("version 1 credits no deposit of the second contract, and a new genesis in version 2 credits and pays it", async (t) => {
  const stuck = new CustodyFixture({ version: 1, contractVersion: 2 });
  stuck.deposit(ANN, 100n * DOLLAR);
  t.equal(stuck.state.count, 0);
  const fixture = new CustodyFixture();
  fixture.contract = stuck.contract;
  fixture.catchUp();
  t.same([fixture.withdraw(ANN, 98n * DOLLAR), fixture.relay()], ["ok", ["ok"]]);
});
