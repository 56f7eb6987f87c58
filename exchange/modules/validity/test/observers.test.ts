/** ZK27: each observer of the manual's table, with all that it can see. The SDK's wallets and operator play two histories that differ
 *  only in what the table hides: amounts, the number of transfers, and which member of a group is paid. An observer's view of both must be
 *  the same but for fields that look random, and no attack on those may succeed. In version 1 the same attacks do. */

import t from "tap";
import { commitmentOf, tagOf, unmaskBalance } from "../crypto/accounts.ts";
import { poseidon } from "../crypto/poseidon.ts";
import { decodeBatch } from "../wire/batch.ts";
import { elementOfHex, reduce } from "../wire/elements.ts";
import { openStage } from "./stage.ts";

t.setTimeout(300_000);

/** Ids. The groups are 1 and 2, 3 and 4, and so on. */
const [PAYER, CUSTOMER, SHOP, NEIGHBOUR, LEAVER] = [1, 3, 7, 8, 9];
const [DEPOSIT, BALANCE_MAX] = [100n, 160n];
const HISTORIES = [
  { payee: 5, wages: [[3n], [5n], [2n], [7n], [1n], [4n]], purchases: [11n, 2n, 17n] },
  { payee: 6, wages: [[1n, 1n], [9n], [6n], [1n], [1n, 2n], [1n]], purchases: [4n, 20n, 6n] },
];
const sum = (amounts) => amounts.reduce((all, each) => all + each, 0n);

/** A payer pays one payee six times, and a customer pays a shop, while people join, deposit, sign together and leave. Then the venue
 *  retires the rollup, and everybody leaves. Last balances are public, so the payee and its mate end with the same in both histories. */
async function play(t, version, { payee, wages, purchases }) {
  const stage = await openStage(t, { version, people: 12 });
  const { fixture } = stage;
  const personOf = (id) => fixture.people[id - 1];
  const wallets = fixture.people.map(stage.walletOf);
  const as = (id) => wallets[id - 1];
  const pay = (id, to, amounts) => as(id).pay({ transfers: amounts.map((amount) => ({ to: personOf(to).account, amount })), waitMs: 0 });
  async function join(id) {
    stage.reseed(`person ${id}`);
    await as(id).deposit({ amount: DEPOSIT });
  }
  async function leave(ids) {
    for (const id of ids) await as(id).exit();
    fixture.passExitDelay();
    for (const id of ids) await as(id).exit();
  }
  const between = [
    () => join(11),
    () => as(6).deposit({ amount: 2n }),
    () => leave([LEAVER]),
    () => as(5).deposit({ amount: 1n }),
    () => join(12),
  ];
  for (let id = 1; id <= 10; id++) await join(id);
  for (const [round, amounts] of wages.entries()) {
    await pay(PAYER, payee, amounts);
    // Both members of the group sign now and then, so that each is named for a reason of its own.
    if (round < 2) await as(5 + round).pay({ transfers: [], waitMs: 0 });
    await stage.settle(round < 2 ? 2 : 1);
    await between[round]?.();
    if (round >= purchases.length) continue;
    await pay(CUSTOMER, SHOP, [purchases[round]]);
    await stage.settle();
  }
  for (const id of [5, 6]) await pay(id, 11 - id, id === payee ? [sum(wages.flat()) / 2n] : [0n]);
  await stage.settle(2);
  await leave([SHOP]);
  fixture.send(fixture.operator, "retire");
  const withdrawal = await as(CUSTOMER)
    .withdraw({ amount: 9n, waitMs: 0 })
    .then(
      (payment) => stage.settle().then(() => as(CUSTOMER).outcome(payment)),
      ({ reason }) => reason,
    );
  const stolen = await stealTransferBatches(stage, personOf(PAYER));
  await leave([1, 2, 3, 4, 5, 6, 8, 10, 11, 12]);
  await stage.close();
  const circuit = { shape: "small", version };
  const transactions = stage.transactions.map(({ input, ...rest }) => ({
    ...rest,
    input: input?.batch === undefined ? input : { ...input, batch: decodeBatch(circuit, input.batch) },
  }));
  const batches = transactions.flatMap(({ input }) => (input?.batch === undefined ? [] : [input.batch.places]));
  const requestsOf = (id) => stage.requests.filter(({ sender }) => sender === personOf(id).account);
  const keyOf = (id) => elementOfHex(JSON.parse(requestsOf(id)[0].body).key);
  return { ...stage, transactions, batches, requestsOf, keyOf, personOf, withdrawal, stolen };
}

/** The transfer batches that somebody gets who has a copy of a request, and so the view key. */
async function stealTransferBatches(stage, { account }) {
  const { body } = stage.requests.findLast(({ sender }) => sender === account);
  const { rollup, id, key } = JSON.parse(body);
  const responses = [await stage.post(body), await stage.post(JSON.stringify({ rollup, id, key, payees: [] }))];
  return responses.flatMap(({ sheets }) => sheets);
}

/** What looks random, and the wallets' clocks. */
const OPAQUE = ["value", "salt", "commitment", "hash", "signature", "proof", "blinding", "nonce", "challenge", "expiresAtMs"];
const plainOf = (view) =>
  JSON.parse(JSON.stringify(view, (name, value) => (OPAQUE.includes(name) ? "opaque" : typeof value === "bigint" ? `${value}` : value)));

const publicViewOf = ({ transactions, fixture }) => ({ transactions, events: fixture.events, escrow: fixture.rollup().escrow });
const placesOf = ({ batches }, id) => batches.flatMap((places) => places.filter((place) => place.id === id));

/** Every element that a claim has published, and every mask that follows from one. */
function publishedOf({ transactions }) {
  const claims = transactions.filter(({ name }) => name.startsWith("claim")).map(({ input }) => input);
  return claims.flatMap(({ key, blinding }) => [key, blinding].filter((each) => each !== undefined).map(elementOfHex));
}

/** The balances of an account that these elements open as a key, as a mask or as a blinding, by batch. */
function openBalances(run, id, elements) {
  const tags = run.transactions.filter(({ name }) => name === "open").map(({ input }) => input.tag);
  const keys = elements.filter((element) => tagOf(element) === tags[id - 1]);
  const places = placesOf(run, id);
  const guesses = Array.from({ length: Number(BALANCE_MAX) }, (_, at) => BigInt(at));
  const own = run.transactions.filter(({ sender, name }) => name === "claimBalance" && sender === run.personOf(id).account);
  const masks = own.map(({ input }) => reduce(elementOfHex(places.at(-1).value) - input.balance));
  const blindings = own.map(({ input }) => elementOfHex(input.blinding));
  return places.map((place) => {
    const value = elementOfHex(place.value);
    const unmasked = [...keys.map((key) => unmaskBalance(key, place)), ...[0n, ...masks, ...elements].map((mask) => reduce(value - mask))];
    // A commitment without a secret of its own would fall to trying each balance.
    const opens = (balance) =>
      [...blindings, 0n, place.salt, reduce(value - balance)].some(
        (blinding) => commitmentOf({ balance, blinding }) === place.commitment,
      ) || poseidon(4n, [reduce(value - balance)]) === elementOfHex(place.commitment);
    return unmasked.find((balance) => balance < BALANCE_MAX) ?? (place.commitment && guesses.find(opens));
  });
}

/** What an account has received in each batch, with those who signed it, as far as its balances are known. */
function receiptsOf(run, id, balances) {
  const named = run.batches.filter((places) => places.some((place) => place.id === id));
  return placesOf(run, id).flatMap((place, at) => {
    const [before, after] = [at === 0 ? 0n : balances[at - 1], balances[at]];
    if (before === undefined || after === undefined || after - before - place.absorbed <= 0n) return [];
    return [{ signers: named[at].filter(({ sheet }) => sheet).map((each) => each.id), amount: after - before - place.absorbed }];
  });
}

/** Those that every batch names which the payer has signed. */
function suspectsOf({ batches }, payer) {
  const signed = batches.filter((places) => places.some(({ id, sheet }) => id === payer && sheet !== undefined));
  return signed[0].map(({ id }) => id).filter((id) => id !== payer && signed.every((places) => places.some((place) => place.id === id)));
}

/** The other owners whom a wallet has looked up at a node. */
const lookedUpBy = ({ reads }, { account }) => [
  ...new Set(
    reads.flatMap(({ sender, key }) => (sender === account && key.owner !== undefined && key.owner !== account ? [key.owner] : [])),
  ),
];

const purchasesOf = ({ purchases }) => purchases.map((amount) => ({ signers: [CUSTOMER], amount }));

t.test("ZK27: in version 2 no observer learns more than the table says", async (t) => {
  const [first, second] = [await play(t, 2, HISTORIES[0]), await play(t, 2, HISTORIES[1])];

  await t.test("the public, through repeated payments and everybody's exit", async (t) => {
    t.strictSame(plainOf(publicViewOf(first)), plainOf(publicViewOf(second)));
    t.equal(first.fixture.rollup().escrow, 0n, "everybody has left");
    for (const run of [first, second]) t.ok(suspectsOf(run, PAYER).includes(5) && suspectsOf(run, PAYER).includes(6), "ZK20");
    // The last batch is the customer's withdrawal, which has no payee.
    t.ok(suspectsOf({ batches: first.batches.slice(0, -1) }, CUSTOMER).includes(NEIGHBOUR), "ZK20: the shop's group too");
    for (const id of [SHOP, 5]) {
      const balances = openBalances(first, id, publishedOf(first));
      const { amount } = first.fixture.events.find(({ name, fields }) => name === "exited" && fields.id === id).fields;
      t.ok(balances.length >= HISTORIES[0].purchases.length);
      t.strictSame(balances, [...balances.slice(1).map(() => undefined), amount], "ZK15, ZK16: only the last balance");
    }
    t.strictSame(first.stolen, [], "ZK23: neither a copied request nor the view key opens a sheet");
  });

  await t.test("the venue, which retires the rollup", async (t) => {
    t.equal(first.withdrawal, "settled", "ZK17");
    const keys = first.fixture.people.map((_, at) => first.keyOf(at + 1));
    t.strictSame(
      publishedOf(first).filter((element) => keys.includes(element)),
      [],
    );
  });

  await t.test("a third of the validators, whose nodes serve all wallets", async (t) => {
    const readsOf = (run, id) => run.reads.filter(({ sender }) => sender === run.personOf(id).account);
    for (const id of [PAYER, CUSTOMER, SHOP]) t.strictSame(readsOf(first, id), readsOf(second, id), `ZK22: the reads of ${id}`);
    t.strictSame(
      first.fixture.people.flatMap((person) => lookedUpBy(first, person)),
      [],
    );
  });

  await t.test("a payee, and a member of its group", async (t) => {
    for (const [at, run] of [first, second].entries()) {
      const receiptsWith = (holder, id) =>
        receiptsOf(
          run,
          id,
          placesOf(run, id).map((place) => unmaskBalance(run.keyOf(holder), place)),
        );
      t.strictSame(receiptsWith(SHOP, SHOP), purchasesOf(HISTORIES[at]), "it sees its own sums, and who signed");
      t.strictSame(receiptsWith(NEIGHBOUR, NEIGHBOUR), []);
      t.ok(placesOf(run, SHOP).every((place) => unmaskBalance(run.keyOf(NEIGHBOUR), place) > BALANCE_MAX));
    }
    for (const id of [SHOP, NEIGHBOUR])
      t.strictSame(plainOf(first.requestsOf(id)), plainOf(second.requestsOf(id)), "what the operator tells");
  });

  await t.test("the operator sees every transfer", async (t) => {
    for (const [at, { payee, wages }] of HISTORIES.entries()) {
      const { sheets } = JSON.parse([first, second][at].store.get(PAYER));
      t.strictSame(
        sheets.map(({ transfers }) => transfers),
        wages.map((amounts) => amounts.map((amount) => ({ payee, amount: `${amount}` }))),
      );
    }
  });
});

t.test("ZK27: the same attacks find the leaks of version 1", async (t) => {
  const [history] = HISTORIES;
  const run = await play(t, 1, history);
  t.strictSame(suspectsOf(run, PAYER), [history.payee], "repeated payments show the payee");
  t.strictSame(receiptsOf(run, SHOP, openBalances(run, SHOP, publishedOf(run))), purchasesOf(history), "an exit shows others' payments");
  t.equal(run.withdrawal, "rollupRetired", "the venue forces everybody to that");
  t.strictSame(lookedUpBy(run, run.personOf(PAYER)), [run.personOf(history.payee).account], "a node sees the payee");
  t.equal(run.stolen.length, 2 * history.wages.length, "the view key is the operator's password");
});
