/** Who gets what when a venue winds down after a theft. The thief has no money of its own, and the daily limit is 1,000. */

import t from "tap";
import { operation } from "../../../../chaos/workload/sending.ts";
import { sumOf } from "../commands/wind_down/amounts.ts";
import { computeClaims } from "../commands/wind_down/claims.ts";
import { DOLLAR, FEE_ASSET, idOf } from "../sim/chain.ts";
import { signatureOf } from "../sim/contract.ts";
import { addressNamed, CustodyFixture, VENUE } from "../sim/fixture.ts";
import { moveIdOf } from "../wire/log.ts";
import { addressBytesOf } from "../wire/terms.ts";

const LIMIT = 1_000n * DOLLAR;
const [ANN, BOB, THIEF, MULE] = ["ann", "bob", "thief", "mule"].map(idOf);
const [LOOT, OWNER] = ["loot", "owner"].map(addressNamed);
const dollars = (units: bigint): number => Math.round(Number(units) / Number(DOLLAR));

function openVenue(version: number, options = {}) {
  const fixture = new CustodyFixture({ version, settings: { withdrawalMax: LIMIT, withdrawalFee: 0n }, ...options });
  const { contract, chain } = fixture;
  fixture.deposit(ANN, 10n * LIMIT);
  fixture.deposit(VENUE, 5n * DOLLAR);
  function forge(amount = LIMIT, id = idOf(`forged ${contract.log.length}`)): void {
    const record = { id, to: LOOT, amount, count: contract.log.length, logHash: contract.hashes.at(-1) };
    const signatures = fixture.settings.witnesses.map(({ address }) => signatureOf(address, record));
    t.same([contract.request(record, signatures), contract.pay(id)], ["ok", "ok"]);
  }
  return {
    fixture,
    forge,
    /** Deposits each payment again, which refills the limit for the next. */
    recycle(loops: number) {
      forge();
      for (let loop = 0; loop < loops; loop++) {
        contract.deposit(THIEF, LIMIT, LOOT);
        forge();
      }
    },
    windDown({ height = chain.ledger.height, count = fixture.state.count, ...more } = {}) {
      const sources = {
        asset: FEE_ASSET,
        entries: contract.log.slice(count),
        laterWithdrawals: [],
        keyClaims: () => OWNER,
        owner: OWNER,
        trustee: OWNER,
        unpayable: [],
        ...more,
      };
      const claims = computeClaims(height === chain.ledger.height ? chain.ledger : chain.ledgerAt(height), sources);
      const of = (...accounts) => dollars(sumOf(claims.leaves.filter(({ account }) => accounts.includes(account))));
      return { ...claims, of, shortfall: dollars(sumOf(claims.leaves) - contract.balance) };
    },
  };
}

for (const version of [2, 3]) {
  t.test(`CU120, CU121: in version ${version}, recycled payments cost two limits, however many the chain has applied`, async (t) => {
    for (const applied of [0, 3, 6]) {
      const { fixture, recycle, forge, windDown } = openVenue(version);
      for (let loop = 0; loop < 6; loop++) {
        forge();
        fixture.contract.deposit(THIEF, LIMIT, LOOT);
        if (loop < applied) fixture.catchUp();
      }
      recycle(2);
      const { of, shortfall, withheld, unbounded } = windDown();
      t.same([of(ANN), of(THIEF), shortfall, unbounded], [10_000, 1_000, 2_000, undefined]);
      t.equal(sumOf(withheld), 7n * LIMIT);
    }
  });

  t.test(`CU120: in version ${version}, a deposit loses only what is missing beyond one limit`, async (t) => {
    const cases = [
      ["one limit", [LIMIT], 0n, 500],
      ["a fifth more", [LIMIT, LIMIT / 5n], 0n, 300],
      ["two limits", [LIMIT, LIMIT], 0n, 0],
      ["two limits, of which one is covered", [LIMIT, LIMIT], LIMIT, 500],
    ];
    for (const [name, payments, covered, expected] of cases) {
      const { fixture, forge, windDown } = openVenue(version);
      for (const amount of payments) forge(amount);
      if (covered > 0n) fixture.contract.cover(covered);
      fixture.contract.deposit(BOB, LIMIT / 2n);
      const before = windDown();
      fixture.catchUp();
      t.same([before.of(BOB), windDown().of(BOB)], [expected, expected], name);
      t.same(before.withheld.at(0)?.entry, expected < 500 ? fixture.state.count : undefined);
    }
  });
}

t.test("CU121: version 2 names the block before the theft if the thief has passed its credits on, and that block bounds it", async (t) => {
  const { fixture, recycle, windDown } = openVenue(2);
  const { chain } = fixture;
  fixture.deposit(MULE, 5n * DOLLAR);
  const { count } = fixture.state;
  recycle(5);
  fixture.catchUp();
  chain.send(THIEF, [operation("transfer", { account: MULE, asset: FEE_ASSET, amount: 4_900n * DOLLAR })]);
  const { shortfall, unbounded } = windDown();
  t.equal(shortfall, 5_900);
  t.equal(windDown({ height: unbounded.height - 1, count }).shortfall, 2_000);
});

t.test("CU121: a theft that the venue has covered touches no deposit after a second one", async (t) => {
  const { fixture, forge, windDown } = openVenue(2);
  for (const _ of [1, 2, 3]) forge();
  fixture.deposit(BOB, LIMIT);
  fixture.cover();
  for (const _ of [1, 2]) forge();
  fixture.catchUp();
  t.same([windDown().of(BOB), windDown().withheld], [1_000, []]);
});

t.test("CU120: a later withdrawal is missing only as far as its account lacks the money", async (t) => {
  for (const [account, expected] of [
    [ANN, 500],
    [THIEF, 0],
  ]) {
    const { fixture, forge, windDown } = openVenue(3);
    const laterWithdrawals = ["a", "b"].map((name) => ({ id: idOf(name), account, to: addressBytesOf(LOOT), amount: LIMIT }));
    for (const { id } of laterWithdrawals) forge(LIMIT, id);
    fixture.contract.deposit(BOB, LIMIT / 2n);
    t.equal(windDown({ laterWithdrawals }).of(BOB), expected);
  }
});

t.test("CU120, CU121: a stolen plan that raises `withdrawalMax` does not lift the bound", async (t) => {
  const { fixture, recycle, windDown } = openVenue(3);
  fixture.plan({ withdrawalMax: 100n * LIMIT });
  recycle(5);
  t.equal(windDown({ dailyLimit: LIMIT }).shortfall, 2_000);
  fixture.catchUp();
  t.type(windDown({ dailyLimit: LIMIT }).unbounded.height, "number");
});

t.test("CU121: a raise after the theft needs an earlier height, and a slow theft in version 3 does not", async (t) => {
  for (const version of [2, 3]) {
    const { fixture, recycle, forge, windDown } = openVenue(version);
    recycle(3);
    for (const _ of ["a day", "another"]) forge();
    fixture.catchUp();
    fixture.version = 3;
    t.equal(fixture.plan({}), undefined);
    t.equal(windDown().unbounded !== undefined, version === 2);
  }
});

t.test("CU120: the first contract's move is no theft, although the chain has died before its plan", async (t) => {
  for (const version of [2, 3]) {
    const { fixture, windDown } = openVenue(version, { contractVersion: 1 });
    const contract = addressNamed("successor");
    const successor = fixture.contract.moveTo({ ...fixture.settings, contract }, []);
    fixture.catchUp();
    t.ok(fixture.state.unmatched > 2n * LIMIT);
    successor.deposit(BOB, LIMIT);
    const { of, unbounded } = windDown({ entries: successor.log.slice(fixture.state.count), successors: [contract] });
    t.same([of(BOB), unbounded], [1_000, undefined]);
  }
});

t.test("CU107: stolen plans cannot book the second contract's forged payments as moves", async (t) => {
  const { fixture, forge, windDown } = openVenue(3, { isModelled: false });
  for (let loop = 0; loop < 6; loop++) {
    const contract = addressNamed(`false successor ${loop}`);
    forge(LIMIT, moveIdOf(contract));
    fixture.catchUp();
    // An undone entry in the first contract's form must not make this payment look like one.
    fixture.mislead([{ kind: "deposit", subject: THIEF, amount: 0n }]);
    fixture.beginRepair();
    t.match(fixture.plan({ contract }), /unless the log's last entry has moved/);
    fixture.contract.deposit(THIEF, LIMIT, LOOT);
  }
  forge();
  const { of, shortfall } = windDown({ dailyLimit: LIMIT });
  t.same([of(THIEF), shortfall], [1_000, 2_000]);
});

t.test("CU107: version 3 still follows the first contract's move, also back from a false copy", async (t) => {
  const { fixture } = openVenue(3, { contractVersion: 1 });
  const next = { ...fixture.settings, contract: addressNamed("successor") };
  fixture.contract = fixture.contract.moveTo(next, []);
  fixture.catchUp();
  fixture.mislead(fixture.contract.log.slice(-1));
  t.equal(fixture.plan(next), undefined);
  fixture.beginRepair();
  t.hasStrict(fixture.state, { movedAt: 3, alarms: 0, unmatched: 0n });
});
