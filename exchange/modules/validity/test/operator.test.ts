/** The operator and the wallets of the SDK, on the ledger: groups, signed requests, floods, payouts and the upgrade. */

import t from "tap";
import { closeAccount, transfer } from "../../../../client/operations.ts";
import { Challenges } from "../client/challenges.ts";
import { SheetBook } from "../client/sheet_book.ts";
import { tagOf } from "../crypto/accounts.ts";
import { requestSigningBytes } from "../crypto/requests.ts";
import { hashedTransferBatchOf } from "../crypto/transfer_batches.ts";
import { transferBatchSigningBytes } from "../wire/batch.ts";
import { hexOfElement, ZERO_HEX } from "../wire/elements.ts";
import { groupOf, idsOfGroup, unrelatedPaymentsOf } from "../wire/groups.ts";
import { requestSchema } from "../wire/operator.ts";
import { SHAPES, VERSIONS } from "../wire/shapes.ts";
import { ASSET, personOf } from "./fixture.ts";
import { openStage } from "./stage.ts";

t.setTimeout(300_000);

/** An operator's book of the full shape, with records in place of a chain. */
function openBook(count) {
  const [scope, person] = [{ chainId: ZERO_HEX, rollup: 1, shape: "full", version: 2, isRetired: false }, personOf(1)];
  const [book, records] = [new SheetBook(scope, new Map()), new Map()];
  function join() {
    const id = records.size + 1;
    records.set(id, { owner: person.account, tag: tagOf(BigInt(id)), value: ZERO_HEX, salt: 0n, waiting: 1_000n, lastSheet: ZERO_HEX });
    book.register(id, records.get(id), hexOfElement(BigInt(id)));
  }
  function sign(id, payees, withdrawal = 0n) {
    const transfers = payees.map((payee) => ({ payee, amount: 1n }));
    const terms = { previous: records.get(id).lastSheet, expiresAtMs: 600_000, withdrawal, payments: [ZERO_HEX], transfers };
    const sheet = hashedTransferBatchOf({ ...scope, id }, terms);
    return book.accept(id, records.get(id), { ...sheet, signature: person.sign(transferBatchSigningBytes({ ...scope, id }, sheet)) }, 0);
  }
  function settle() {
    const { members } = book.take(new Map(book.choose().map((id) => [id, records.get(id)])), 0);
    book.noteSettled(members, 0);
    for (const { id, sheet } of members) records.get(id).lastSheet = sheet?.link ?? records.get(id).lastSheet;
    return { named: members.map(({ id }) => id), signers: members.filter(({ sheet }) => sheet).map(({ id }) => id) };
  }
  while (records.size < count) join();
  return { records, join, sign, settle };
}

const groupAround = (id) => idsOfGroup(SHAPES.full, groupOf(SHAPES.full, id));
const common = (batches) => batches[0].named.filter((id) => batches.every(({ named }) => named.includes(id)));

t.test("ZK20, ZK21: among 1,000 accounts, repeated payments leave a payee's group, and at low traffic its cover too", async (t) => {
  const { records, join, sign, settle } = openBook(1_001);
  const alone = [1, 2, 3, 4].map(() => sign(1, [1_001]) && settle());
  t.ok(common(alone).length >= 57, "also a newcomer whose group is still empty");
  const busy = [];
  for (let round = 0; round < 6; round++) {
    const others = Array.from({ length: 6 }, (_, at) => 20 + 6 * round + at);
    for (const id of others) sign(id, [8 * id]);
    sign(2, [500]);
    join();
    if (round === 2) records.get(498).isExiting = true;
    busy.push(settle());
    t.same(busy.at(-1).signers.toSorted(), [2, ...others].toSorted());
  }
  t.same(
    common(busy)
      .filter((id) => id > 2 && id < 1_000)
      .toSorted(),
    groupAround(500).filter((id) => id !== 498),
  );
});

t.test("ZK21: an empty payment repeats its cover like any other, and a public withdrawal does not give that cover away", async (t) => {
  const { sign, settle } = openBook(200);
  const [empty, withdrawal, again] = [0n, 1n, 0n].map((amount) => sign(1, [], amount) && settle().named.toSorted());
  t.strictSame(again, empty);
  t.strictNotSame(withdrawal, empty);
});

t.test("ZK20: a proof carries 7 unrelated payments, and no transfer batch whose payee is named without its group", async (t) => {
  const { sign, settle } = openBook(200);
  // The eighth pays a signer of the first batch, and is itself in a group that is paid.
  for (let at = 0; at < 7; at++) sign(1 + 8 * at, [101 + 8 * at]);
  sign(102, [1]);
  t.same([settle().signers.length, unrelatedPaymentsOf({ shape: "full", version: 2 })], [7, 7]);
  const { named, signers } = settle();
  t.same([signers, groupAround(1).every((id) => named.includes(id))], [[102], true]);
  const spread = (count) => Array.from({ length: count }, (_, at) => 9 + 8 * at);
  t.same([sign(2, spread(8)), sign(2, [1, ...spread(7)])], ["badSheet", "ok"]);
});

/** So many people have deposited 100. */
async function openWith(t, { version = 2, opened = 2, people = 4 } = {}) {
  const stage = await openStage(t, { version, people });
  const wallets = stage.fixture.people.map(stage.walletOf);
  for (const wallet of wallets.slice(0, opened)) await wallet.deposit({ amount: 100n });
  return { stage, fixture: stage.fixture, wallets };
}

t.test("ZK23: a request holds once, for its owner, chain, rollup and content, and not after a restart", async (t) => {
  const { stage, fixture, wallets } = await openWith(t);
  const [ada, bob] = fixture.people;
  await wallets[0].pay({ to: 2, amount: 5n, waitMs: 0 });
  const { body } = stage.requests.at(-1);
  const { sheet: _, ...asked } = requestSchema.read(JSON.parse(body));
  let nonce = 0n;
  async function post({ by = ada, chainId = fixture.ledger.chainId, signed = {}, sent = {} }) {
    const request = { ...asked, nonce: hexOfElement(nonce++) };
    const signature = by.sign(requestSigningBytes(chainId, { ...request, ...signed }));
    const { result, sheets } = await stage.post(JSON.stringify(requestSchema.write({ ...request, signature, ...sent })));
    return `${result} ${sheets.length}`;
  }
  t.equal(await post({}), "ok 1");
  const changes = [{ by: bob }, { chainId: ZERO_HEX }, { signed: { rollup: 2 } }, { signed: { id: 2 } }, { sent: { payees: [1] } }];
  for (const change of [...changes, { sent: { nonce: "07".repeat(32) } }]) t.equal(await post(change), "notSigned 0");
  t.has(await stage.post(body), { result: "staleChallenge", sheets: { length: 0 } });
  await stage.restart();
  t.equal(await post({}), "staleChallenge 0");
  await wallets[0].pay({ to: 2, amount: 6n, waitMs: 0 });
  await stage.settle(2);
  t.equal((await wallets[1].balance()).units, 111n, "the wallet takes the new challenge");
  const challenges = new Challenges();
  const [first, next] = [challenges.current(0), challenges.current(60_000)];
  t.same([first === next, challenges.holds(first, 119_999), challenges.holds(first, 120_000)], [false, true, false]);
});

for (const version of VERSIONS) {
  t.test(`ZK24: in version ${version}, 1,200 requests without a key keep neither an owner nor a newcomer out`, async (t) => {
    const { stage, wallets } = await openWith(t, { version });
    await stage.restart();
    const signed = (challenge) => (version === 1 ? {} : { challenge, nonce: ZERO_HEX, signature: "00".repeat(64) });
    const ask = (id, challenge) => stage.post(JSON.stringify({ rollup: 1, id, key: ZERO_HEX, payees: [], ...signed(challenge) }));
    const { challenge } = await ask(1, ZERO_HEX);
    // The node holds back what the strangers make the operator read.
    const held = Promise.withResolvers();
    stage.onRead = (name, { id }) => (name === "accounts" && id === 2 ? held.promise : undefined);
    const before = stage.reads.length;
    const flood = Promise.all(Array.from({ length: 1_200 }, (_, at) => ask(at % 2 === 0 ? 2 : 10 + at, challenge)));
    await wallets[0].withdraw({ amount: 1n, waitMs: 0 });
    t.equal((await wallets[2].deposit({ amount: 0n })).isRegistered, true);
    held.resolve();
    t.same(new Set((await flood).map(({ result }) => result)), new Set(["wrongKey"]));
    t.equal(stage.reads.slice(before).filter(({ name, key }) => name === "accounts" && key.id !== 1 && key.id !== 3).length, 1);
  });

  t.test(`ZK25, ZK26: in version ${version}, money reaches an owner without an account, and a leaving one has no sheets`, async (t) => {
    const { stage, fixture, wallets } = await openWith(t, { version });
    const [[ada, bob], [wallet]] = [fixture.people, wallets];
    const publicUnits = () => fixture.ledger.query("account", { account: ada.account, asset: ASSET }).record?.available;
    function close() {
      fixture.sendSlots(ada, [transfer({ to: bob.account, asset: ASSET, amount: publicUnits() })]);
      t.equal(fixture.sendSlots(ada, [closeAccount({ asset: ASSET, to: bob.account })]), "ok");
    }
    close();
    const paid = await wallet.withdraw({ amount: 10n, waitMs: 0 });
    await stage.settle();
    t.same([await wallet.outcome(paid), publicUnits()], ["settled", 10n]);
    const kept = await wallet.withdraw({ amount: 20n, waitMs: 0 });
    close();
    await stage.settle();
    t.same([await wallet.outcome(paid), await wallet.outcome(kept), (await wallet.balance()).units], ["settled", "kept", 90n]);
    t.has(await wallet.exit(), { stage: "waiting", showsKey: version === 1 });
    await wallet.outcome(paid);
    t.has(stage.requests.at(-1).response, { result: "exiting", sheets: { length: 0 } });
    fixture.passExitDelay();
    t.has(await wallet.exit(), { stage: "exited", amount: "90" });
    t.equal(publicUnits(), 90n);
  });
}

t.test("ZK22: an operator that names another id for a payee is not believed", async (t) => {
  const { stage, fixture, wallets } = await openWith(t, { opened: 4 });
  const { post } = stage;
  stage.post = async (body) => ({ ...(await post(body)), ids: [2] });
  await t.rejects(wallets[0].pay({ to: fixture.people[2].account, amount: 1n }), { reason: "badInput" });
});

t.test("ZK19: a running operator follows an upgrade, drops what no longer fits, and gives every account a commitment", async (t) => {
  const { stage, fixture, wallets } = await openWith(t, { version: 1, opened: 7, people: 7 });
  const pay = (id, payees) => wallets[id - 1].pay({ transfers: payees.map((to) => ({ to, amount: 1n })), waitMs: 0 });
  await pay(1, [3, 5, 7]);
  await pay(2, [4, 6]);
  await stage.settle(2);
  await pay(1, [3, 5, 7]);
  await pay(2, [4]);
  await wallets[6].exit();
  t.equal(fixture.upgrade(), "ok");
  const uncommitted = () => fixture.rollup().accounts.filter(({ commitment }) => commitment === undefined);
  await stage.runUntil(() => uncommitted().length === 1);
  t.same([stage.operator.version, stage.events.filter(({ type }) => type === "dropped")], [2, [{ type: "dropped", accounts: [1] }]]);
  await t.rejects(pay(1, [3, 5]), { message: /at most 1 of the groups of 2 ids/ });
  for (const wallet of wallets.slice(0, 6)) await wallet.exit();
  fixture.passExitDelay();
  const exits = [];
  for (const wallet of wallets) exits.push(await wallet.exit());
  t.same(
    exits.map(({ amount, showsKey }) => `${amount}${showsKey ? " by key" : ""}`),
    ["97", "97", "101", "102", "101", "101", "101 by key"],
  );
});

t.test("ZK28: an exit just after the upgrade gets a commitment first, and goes on by its key if the operator is gone", async (t) => {
  const { stage, fixture, wallets } = await openWith(t, { version: 1 });
  await wallets[0].pay({ to: 2, amount: 5n, waitMs: 0 });
  await stage.settle();
  fixture.upgrade();
  await stage.restart();
  const { post } = stage;
  stage.post = () => Promise.reject(new TypeError("the operator is gone"));
  t.has(await wallets[1].exit(), { stage: "waiting", showsKey: true });
  // The operator gets to its next batch only when the wallet has sent its transfer batch, or has left without one.
  const sheet = Promise.withResolvers();
  stage.post = (body) => post(body).finally(() => body.includes('"sheet"') && sheet.resolve());
  const leaving = wallets[0].exit();
  await Promise.race([sheet.promise, leaving]);
  await stage.settle();
  t.has(await leaving, { stage: "waiting", showsKey: false });
  fixture.passExitDelay();
  t.has(
    [await wallets[0].exit(), await wallets[1].exit()],
    [
      { amount: "95", showsKey: false },
      { amount: "105", showsKey: true },
    ],
  );
});

t.test("ZK29: the operator reads a payee's whole group, so its cache is the same for each member", async (t) => {
  const { stage, fixture, wallets } = await openWith(t, { opened: 4 });
  const readFor = async (to) => {
    await stage.restart();
    const before = stage.reads.length;
    await wallets[0].pay({ to, amount: 1n, waitMs: 0 });
    const reads = stage.reads.slice(before).filter(({ sender, name }) => sender === fixture.operator.account && name === "accounts");
    return [...new Set(reads.map(({ key }) => key.id))].join();
  };
  t.same([await readFor(3), await readFor(4)], ["1,3,4", "1,3,4"]);
  await stage.settle(2);
  await wallets[3].exit();
  t.equal(await readFor(3), "1,3,4", "a member that leaves stops no payment to another");
  await t.rejects(readFor(4), { reason: "payeeUnknown" });
});

t.test("ZK17: after a retirement the operator drops a waiting transfer, and the wallet can still withdraw", async (t) => {
  const { stage, fixture, wallets } = await openWith(t);
  await wallets[0].pay({ to: 2, amount: 5n, waitMs: 0 });
  fixture.send(fixture.operator, "retire");
  await stage.runUntil(({ type }) => type === "dropped");
  await t.rejects(wallets[0].pay({ to: 2, amount: 5n }), { reason: "rollupRetired", message: /private withdraw/ });
  await stage.restart();
  const payment = await wallets[0].withdraw({ amount: 100n, waitMs: 0 });
  await stage.settle();
  t.same([await wallets[0].outcome(payment), fixture.rollup().escrow], ["settled", 100n]);
});

t.test("ZK5: a chain with a copy of another's rollup gets no view key of that chain, unless the user names it", async (t) => {
  const stage = await openStage(t, { version: 2, people: 2 });
  const [ada, bob] = stage.fixture.people;
  const [home, chainId] = [stage.fixture.ledger.chainId, "bb".repeat(32)];
  await stage.walletOf(ada).deposit({ amount: 1_000n });
  const asked = stage.requests.length;
  await t.rejects(stage.walletOf(ada, { chainId }).pay({ to: ada.account, amount: 1n, waitMs: 0 }), { reason: "earlierChain" });
  t.equal(stage.requests.length, asked);
  t.has(await stage.walletOf(ada, { chainId, earlierChain: home }).balance({}), { units: 1_000n });
  t.has(await stage.walletOf(bob, { chainId }).deposit({ amount: 5n }), { units: 5n }, "a new account needs no name");
});
