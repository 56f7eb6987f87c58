/** The holdings and claims of a wind-down, on real ledgers, and their file. */

import t from "tap";
import { slotsOf } from "../../../../chaos/modules/slots.ts";
import { accountFromSeed } from "../../../../client/keys.ts";
import { openAccount, transfer } from "../../../../client/operations.ts";
import { isEd25519PublicKey } from "../../../../crypto/ed25519_noble.ts";
import { rent } from "../../../../modules/rent/api.ts";
import { fromHex } from "../../../../types/bytes.ts";
import { rekey } from "../../../../types/modules/rekey.ts";
import { moduleAccountOf } from "../../../../types/modules/table_layout.ts";
import { ACCOUNT_KEY } from "../../../../types/rent/leaf.ts";
import { OPERATION_KINDS } from "../../../../types/transactions/transaction.ts";
import { deposit } from "../../../client/market_operations.ts";
import { remoteAccountOf } from "../../bridges/crypto/packets.ts";
import { BRIDGE, openPair } from "../../bridges/test/fixture.ts";
import { LendingFixture, op as lendingOp, supply } from "../../lending/sim/fixture.ts";
import { BTC, COIN, DOLLAR, idOf, MarginFixture, order, USD } from "../../margin/sim/fixture.ts";
import { NEAR_MS, OptionsFixture, optionsOp } from "../../options/test/options_fixture.ts";
import { programs } from "../../programs/api.ts";
import * as settlement from "../../settlement/test/fixture.ts";
import * as shards from "../../shards/test/fixture.ts";
import { custody } from "../api.ts";
import { claimsOf, formatWindDown, parseWindDown, windDownOf } from "../client/claims.ts";
import { Amounts, sumOf } from "../commands/wind_down/amounts.ts";
import { computeClaims, withdrawalsIn } from "../commands/wind_down/claims.ts";
import { holdingsOf } from "../commands/wind_down/holdings.ts";
import { signingKeysOf } from "../commands/wind_down/key_claims.ts";
import { RENT } from "../sim/chain.ts";
import { addressNamed, CustodyFixture } from "../sim/fixture.ts";
import { addressBytesOf } from "../wire/terms.ts";

const ONE = BigInt(DOLLAR);
const [ANN, BEN, CAT] = ["ann", "ben", "cat"].map(idOf);
const [EXIT, TO, WALLET, OWNER, TOKEN, TRUSTEE] = ["exit", "to", "wallet", "owner", "token", "trustee"].map(addressNamed);

/** Returns a function that gives the dollars that each of its names has gained since, to the cent. */
function gainsIn(t, { ledger }, asset = USD) {
  const before = holdingsOf(ledger, asset);
  return (...names: string[]) => {
    const now = holdingsOf(ledger, asset);
    t.equal(
      now.values().reduce((sum, each) => sum + each),
      sumOf(ledger.query("owners", asset).balances),
      "they add up to the supply",
    );
    return names.map(idOf).map((id) => Math.round((100 * Number((now.get(id) ?? 0n) - before.get(id))) / DOLLAR) / 100 + 0);
  };
}

t.test("CU71: positions close at the mark", async (t) => {
  const fixture = new MarginFixture({ revision: 1 });
  const gains = gainsIn(t, fixture);
  fixture.open("alice", 500).open("bob", 500).trade("alice", "bob", 1_000);
  fixture.second({ [BTC]: 10_500 });
  t.same(gains("alice", "bob").map(Math.round), [50, -50]);
});

t.test("CU71: orders, shares, loans and collateral change nobody's holdings, and lenders bear a loan that is spent", async (t) => {
  const fixture = new LendingFixture();
  const gains = gainsIn(t, fixture);
  const coins = gainsIn(t, fixture, COIN);
  fixture.must(["carol", supply(3_001)], ["dave", supply(1_000)]);
  fixture.second();
  fixture.borrow("alice", { lots: 2_000, dollars: 400 }).fundSpot("bob").bid("bob", 100, 9_900);
  fixture.must(["dave", lendingOp("redeem", { asset: USD, shares: fixture.lender("dave").shares / 2n })]);
  t.same(gains("alice", "bob", "carol", "dave"), [0, 0, -1, 0], "a pool's first unit is nobody's");
  t.same(coins("alice", "bob"), [0, 0]);
  const { available } = fixture.ledger.query("account", { account: idOf("alice"), asset: USD }).record;
  fixture.must([
    "alice",
    [{ kind: OPERATION_KINDS.transfer, flags: 0, code: 0, reference: 0, account: idOf("erin"), asset: USD, amount: available }],
  ]);
  t.same(gains("bob", "carol", "dave"), [0, -301, -100]);
});

t.test("CU71: a vault is its shareholders', with its puts at their mark", async (t) => {
  const fixture = new OptionsFixture();
  const gains = gainsIn(t, fixture);
  fixture.open("alice", 10_000).open("bob", 10_000).open("carol", 100_000);
  const open = optionsOp("openVault", { subaccount: 1, from: 0, perpetual: BTC, tenorDays: 7, grains: 1_000 * DOLLAR });
  const join = optionsOp("joinVault", { subaccount: 0, vault: 1, grains: 9_000 * DOLLAR });
  fixture.must(["alice", { type: "subaccountOpen", subaccount: 1 }, open], ["bob", join]);
  t.same(gains("alice", "bob"), [-1, 0]);
  fixture.list({ expiryMs: NEAR_MS, hasFuture: false, kinds: "puts", strikes: [10_100], batchMs: 2_000 });
  for (let tries = 0; tries < 8 && fixture.send("alice", order("sell", 5_000, 120, { subaccount: 1, market: 4 })) !== "ok"; tries++)
    fixture.run([], 250);
  fixture.must(["carol", order("buy", 5_000, 120, { market: 4 })]);
  fixture.until(fixture.timeMs + 2_000);
  t.same(gains("bob", "carol").map(Math.round), [9, -10], "50 puts were sold 0.20 above their worth");
});

t.test("CU71: money on another shard is its owner's", async (t) => {
  const fixture = shards.openFixture();
  const before = holdingsOf(fixture.ledger, shards.ACME);
  fixture.moveNow(1, 1);
  fixture.fund(1);
  t.same(holdingsOf(fixture.ledger, shards.ACME), before);
});

t.test("CU71: a module that has too little pays its owners in proportion", async (t) => {
  const from = moduleAccountOf(7);
  const amounts = new Amounts([[from, 100n]]);
  amounts.distribute(from, [
    { account: ANN, amount: 100n },
    { account: BEN, amount: 200n },
  ]);
  t.same(
    [ANN, BEN, from].map((account) => amounts.get(account)),
    [33n, 66n, 1n],
  );
});

t.test("CU71: cold money is its account's", async (t) => {
  const fixture = new CustodyFixture();
  fixture.deposit(ANN, 100n * ONE);
  fixture.chain.timeMs += 10_000 * RENT.dayMs;
  fixture.deposit(BEN, 100n * ONE);
  const accounts = new Uint8Array(ACCOUNT_KEY.bytes);
  ACCOUNT_KEY.encode({ account: ANN, asset: USD }, accounts, 0);
  fixture.chain.send(BEN, slotsOf(rent, "evict", { accounts }));
  t.same([fixture.chain.balanceOf(ANN), holdingsOf(fixture.chain.ledger, USD).get(ANN) / ONE], [undefined, 99n]);
});

t.test(
  "CU72: later entries settle records, and money goes to the exit address, or else to its sender, its recipient or the trustee",
  async (t) => {
    const fixture = new CustodyFixture();
    const { chain } = fixture;
    for (const account of [ANN, BEN]) fixture.deposit(account, 100n * ONE);
    t.equal(chain.send(ANN, slotsOf(custody, "setExit", { address: addressBytesOf(EXIT) })), "ok");
    fixture.withdraw(ANN, 10n * ONE, TO);
    fixture.withdraw(BEN, 20n * ONE, TO);
    const [record] = withdrawalsIn(chain.last);
    const later = { ...record, id: CAT, account: ANN };
    const payment = { kind: "payment", subject: record.id, amount: 20n * ONE, address: TO };
    const deposit = { kind: "deposit", subject: CAT, amount: 7n * ONE, address: WALLET };
    const cases = [
      ["nothing later", [], [99, 20, 0, 81, 0]],
      ["paid", [payment], [99, 0, 0, 81, 0]],
      ["paid by the first contract", [{ ...payment, address: undefined }], [99, 0, 0, 81, 0]],
      ["forged", [{ ...payment, address: WALLET }], [99, 0, 0, 101, 20]],
      ["voided", [{ ...payment, kind: "void", amount: 0n }], [99, 0, 0, 101, 0]],
      ["paid after the height", [{ ...payment, subject: later.id }], [79, 20, 0, 81, 0]],
      ["deposits", [deposit, deposit, { ...deposit, subject: ANN }, { ...deposit, address: TOKEN }], [106, 20, 14, 88, 0]],
      [
        "a cover and a return",
        [
          { ...deposit, kind: "cover" },
          { ...payment, kind: "return" },
        ],
        [99, 20, 0, 81, 0],
      ],
    ];
    for (const [name, entries, expected] of cases) {
      const { leaves, unexplained } = computeClaims(chain.ledger, {
        asset: USD,
        entries,
        laterWithdrawals: [later],
        keyClaims: () => OWNER,
        owner: OWNER,
        trustee: OWNER,
        unpayable: [TOKEN],
      });
      const file = windDownOf({}, leaves);
      const sums = [...[EXIT, TO, WALLET, OWNER].map((to) => sumOf(claimsOf(file, to))), unexplained];
      t.same(
        sums.map((units) => Math.round(Number(units) / DOLLAR)),
        expected,
        name,
      );
      if (entries.length === 0) t.equal(file.total, fixture.contract.balance);
    }
  },
);

t.test("CU72: a cancelled withdrawal does not go to its recipient", async (t) => {
  const fixture = new CustodyFixture();
  fixture.deposit(ANN, 100n * ONE);
  for (const amount of [10n, 20n]) fixture.withdraw(ANN, amount * ONE, TO);
  fixture.send(ANN, "cancel", { id: withdrawalsIn(fixture.chain.last)[0].id });
  const { leaves } = computeClaims(fixture.chain.ledger, {
    asset: USD,
    entries: [],
    laterWithdrawals: [],
    keyClaims: () => OWNER,
    owner: OWNER,
    trustee: OWNER,
    unpayable: [],
  });
  t.equal(sumOf(leaves.filter(({ to }) => to === TO)), 10n * ONE);
});

t.test("parseWindDown: another spelling gives the same claims, and a changed file is refused", async (t) => {
  const head = { evmChainId: 1, contract: TOKEN, decimals: 6, height: 9, stateRoot: ANN, count: 2, logHash: BEN };
  const file = windDownOf(
    head,
    [ANN, BEN, CAT, ANN].map((account) => ({ account, to: TO, amount: 5n })),
  );
  t.match(claimsOf(file, ` 0x${ANN.toUpperCase()}`), { length: 1, 0: { amount: 10n } }, "equal leaves are joined");
  const text = formatWindDown(file);
  const json = JSON.parse(text);
  for (const same of [text, `\ufeff${text.replaceAll("\n", "\r\n")}`, JSON.stringify({ ...json, claims: json.claims.toReversed() })])
    t.same(parseWindDown(same), file);
  const changed = [{ total: "21" }, { claims: [null] }, { decimals: 1e9 }, { count: -1 }].map((change) =>
    JSON.stringify({ ...json, ...change }),
  );
  for (const bad of ["", "null", text.slice(0, -9), text.replace(TO, EXIT), text.replace('"5"', "5"), ...changed])
    t.throws(() => parseWindDown(bad), { code: "badInput" });
});

t.test("CU140: an account without an exit address keeps its claim for its present key, and keyless money needs a trustee", async (t) => {
  const [first, changed, next, program] = [1, 2, 3, 4].map((byte) => accountFromSeed(new Uint8Array(32).fill(byte)).id);
  const fixture = new CustodyFixture();
  for (const account of [first, changed, program, ANN]) fixture.deposit(account, 100n * ONE);
  const tableOf = (key, value) => ({ list: () => ({ entries: [{ key, value }] }) });
  const { modules, query, service } = fixture.chain.ledger;
  const active = [
    ...modules.active.filter(({ api }) => ![rekey.id, programs.id].includes(api.id)),
    { api: rekey, tables: { accounts: tableOf({ account: changed }, { key: next }) } },
    { api: programs, tables: { instances: tableOf({ program }, {}) } },
  ];
  const sources = { asset: USD, entries: [], laterWithdrawals: [], keyClaims: () => WALLET, owner: OWNER, unpayable: [] };
  const ledger = { modules: { active }, query: query.bind(fixture.chain.ledger), service };
  t.throws(() => computeClaims(ledger, sources), { code: "badInput", message: new RegExp(`${program} +(99|100).*--trustee`, "s") });
  const { leaves } = computeClaims(ledger, { ...sources, trustee: TRUSTEE });
  const head = { evmChainId: 1, contract: TOKEN, decimals: 6, height: 9, stateRoot: ANN, count: 2, logHash: BEN };
  const file = parseWindDown(formatWindDown(windDownOf(head, leaves)));
  t.same(
    [first, changed, program, ANN].map((id) => claimsOf(file, id).map(({ account, to }) => [account, to])),
    [[[first, WALLET]], [[next, WALLET]], [[program, TRUSTEE]], [[ANN, TRUSTEE]]],
  );
});

t.test("CU140: on a chain with a bridge only an id that has signed is a key, so no remote account is", async (t) => {
  const { home } = openPair();
  const looksLikeKey = (id) => isEd25519PublicKey(fromHex(id));
  const names = Array.from({ length: 200 }, (_, at) => `sender ${at}`);
  const remote = names.map((name) => remoteAccountOf(BRIDGE, idOf(name))).find(looksLikeKey);
  const signer = names.find((name) => looksLikeKey(idOf(name)));
  const opening = [remote, idOf(signer)].flatMap((to) => [
    openAccount({ account: to, asset: USD }),
    transfer({ to, asset: USD, amount: 10n * ONE }),
  ]);
  home.must(["issuer", opening], [signer, [transfer({ to: remote, asset: USD, amount: 1n })]]);
  t.same([remote, idOf(signer)].map(signingKeysOf(home.ledger)), [undefined, idOf(signer)]);
  const sources = { asset: USD, entries: [], laterWithdrawals: [], keyClaims: () => WALLET, owner: OWNER, unpayable: [] };
  t.throws(() => computeClaims(home.ledger, sources), { message: remote }, "CU141: the owner does not get the money of such an id");
});

t.test("CU71: a dividend counts for its holders, before its record and in each block of its payout", async (t) => {
  const { ACME, NOTICE_MS, PEOPLE, USD: CASH } = settlement;
  const { chain, account, must, announce, offer } = settlement.openFixture({ limits: { holdingsMax: 1, slotsMax: 1, accountsMax: 2 } });
  for (const name of ["ann", "bob"]) must(name, deposit({ asset: ACME, grains: 400 }));
  offer("cat", "dan", { giveAsset: ACME, giveAmount: 300n, wantAsset: CASH, wantAmount: 1n }, 2 * NOTICE_MS);
  const dollars = () => [...PEOPLE, "issuer"].map((name) => holdingsOf(chain.ledger, CASH).get(account(name)) ?? 0n);
  const due = dollars().map((before, at) => before + (at < PEOPLE.length ? 1_000n : 1n));
  t.equal(announce(4_001n), "ok");
  t.same(dollars(), due);
  chain.advance(NOTICE_MS);
  must("bob", deposit({ asset: ACME, grains: 100 }));
  must("dan", transfer({ to: account("ann"), asset: ACME, amount: 500n }));
  for (; chain.tables.payouts.count > 0; chain.advance(1)) t.same(dollars().slice(0, -1), due.slice(0, -1));
});
