/** L10: presence and absence of accounts, proved against the root; nothing else can be proved. */

import * as fc from "fast-check";
import t from "tap";
import { LEDGER_LIMITS } from "../../ledger/limits.ts";
import { accountProofCodec, verifyAccountProof } from "../../ledger/proofs/account_proof.ts";
import { toHex } from "../../types/bytes.ts";
import { type AccountId, Height, TimestampMs } from "../../types/ids.ts";
import { holds } from "../support/property.ts";
import { ALICE, account, BOB, FEE_ASSET, LedgerFixture, operation, testGenesis, ZERO_ACCOUNT } from "./ledger_fixture.ts";

const LAST_ACCOUNT = "f".repeat(64) as AccountId;

/** `count` accounts beside those of the genesis, so that the table spans pages. */
function fixtureOf(count: number): LedgerFixture {
  const genesis = testGenesis();
  const extra = Array.from({ length: count }, (_, index) => ({
    account: account(`holder ${index}`),
    asset: FEE_ASSET,
    amount: BigInt(index) + 1n,
  }));
  return new LedgerFixture({ genesis: { ...genesis, balances: [...genesis.balances, ...extra] }, limits: LEDGER_LIMITS });
}

function resultOf(fixture: LedgerFixture, query: { readonly account: AccountId; readonly asset: number }, proof: Uint8Array): string {
  const verified = verifyAccountProof({ root: fixture.ledger.root, ...query, proof });
  if (!verified.ok) return verified.reason;
  return verified.record === undefined ? "absent" : "present";
}

for (const count of [0, 1, 3, 505, 506, 507, 508, 1_200]) {
  t.test(`L10: accountProof, ${count + 5} accounts: presence and absence verify, at both ends too`, async (t) => {
    const fixture = fixtureOf(count);
    const queries = [
      [ALICE, FEE_ASSET, "present"],
      [BOB, FEE_ASSET, "present"],
      [ALICE, FEE_ASSET - 1, "absent"],
      [ALICE, FEE_ASSET + 1, "absent"],
      [ZERO_ACCOUNT, 0, "absent"],
      [LAST_ACCOUNT, 2 ** 32 - 1, "absent"],
      [account("nobody"), FEE_ASSET, "absent"],
      [account("holder 0"), FEE_ASSET, count > 0 ? "present" : "absent"],
      [account(`holder ${count - 1}`), FEE_ASSET, count > 0 ? "present" : "absent"],
    ] as const;
    for (const [id, asset, expected] of queries) {
      const answer = fixture.ledger.query("accountProof", { account: id, asset });
      t.equal(resultOf(fixture, { account: id, asset }, answer.proof), expected);
      t.equal(answer.record === undefined ? "absent" : "present", expected);
      if (answer.record !== undefined) t.equal(answer.record.available, fixture.model.account(id, asset)?.creditsPosted);
    }
  });
}

t.test("L10: verifyAccountProof: the root names the block; an older root refuses a newer proof", async (t) => {
  const fixture = fixtureOf(10);
  const old = fixture.ledger.root;
  fixture.run([fixture.payload(ALICE, [operation("openAccount", { asset: 9, account: BOB })])]);
  const { proof } = fixture.ledger.query("accountProof", { account: BOB, asset: 9 });
  t.equal(resultOf(fixture, { account: BOB, asset: 9 }, proof), "present");
  t.strictSame(verifyAccountProof({ root: old, account: BOB, asset: 9, proof }), { ok: false, reason: "wrongRoot" });
});

t.test("L10: verifyAccountProof: any changed byte, cut or extension is refused", async (t) => {
  const fixture = fixtureOf(600);
  const absent = { account: account("nobody"), asset: FEE_ASSET };
  const proofs = [
    {
      query: { account: ALICE, asset: FEE_ASSET },
      proof: fixture.ledger.query("accountProof", { account: ALICE, asset: FEE_ASSET }).proof,
    },
    { query: absent, proof: fixture.ledger.query("accountProof", absent).proof },
  ];
  const property = fc.property(fc.constantFrom(...proofs), fc.nat(), fc.integer({ min: 1, max: 255 }), ({ query, proof }, at, change) => {
    const changed = proof.slice();
    changed[at % proof.length] = (changed[at % proof.length] as number) ^ change;
    const cut = proof.slice(0, at % proof.length);
    return [changed, cut, Uint8Array.of(...proof, change)].every(
      (bytes) => !verifyAccountProof({ root: fixture.ledger.root, ...query, proof: bytes }).ok,
    );
  });
  await holds(t, property, 400);
});

t.test("L10: verifyAccountProof: true records do not prove the absence of an account that is open", async (t) => {
  const fixture = fixtureOf(8);
  const keys = fixture.model.state.accounts.flatMap((each) =>
    each === undefined ? [] : [{ account: each.id as AccountId, asset: each.asset }],
  );
  const leaves = keys.map((key) => accountProofCodec.decode(fixture.ledger.query("accountProof", key).proof));
  const forged: string[] = [];
  for (const [index, victim] of keys.entries()) {
    for (const left of leaves) {
      for (const right of leaves) {
        if (!left.ok || !right.ok) continue;
        const records = [...left.value.records, ...right.value.records];
        const proof = accountProofCodec.encode({ ...left.value, records });
        const alone = accountProofCodec.encode(left.value);
        if ([proof, alone].some((each) => resultOf(fixture, victim, each) === "absent")) forged.push(`${index}`);
      }
    }
  }
  t.strictSame(forged, []);
  t.ok(leaves.every((leaf) => leaf.ok));
});

t.test("L10: verifyAccountProof: reasons name what is wrong", async (t) => {
  const fixture = fixtureOf(40);
  const nobody = { account: account("nobody"), asset: FEE_ASSET };
  const decoded = accountProofCodec.decode(fixture.ledger.query("accountProof", nobody).proof);
  if (!decoded.ok) throw new Error("the ledger's own proof decodes");
  const [before, after] = decoded.value.records;
  if (before === undefined || after === undefined) throw new Error("absence between keys takes two records");
  const prove = (records: typeof decoded.value.records): Uint8Array => accountProofCodec.encode({ ...decoded.value, records });
  t.equal(resultOf(fixture, nobody, prove([before, after])), "absent");
  t.equal(resultOf(fixture, nobody, prove([before])), "notAdjacent", "the successor is withheld");
  t.equal(resultOf(fixture, nobody, prove([after])), "wrongKey", "a greater key alone says nothing");
  t.equal(resultOf(fixture, nobody, prove([before, before])), "notAdjacent");
  t.equal(resultOf(fixture, nobody, prove([{ ...before, record: after.record }])), "wrongRoot");
  t.equal(resultOf(fixture, nobody, prove([{ ...before, siblings: before.siblings.slice(1) }])), "malformed");
  t.equal(resultOf(fixture, nobody, new Uint8Array(0)), "malformed");
  t.equal(toHex(accountProofCodec.encode(decoded.value)), toHex(fixture.ledger.query("accountProof", nobody).proof), "one encoding only");
});

t.test("L10: frozenState: proves what was, whatever is opened and paid later", async (t) => {
  const names = Array.from({ length: 40 }, (_, index) => account(`name ${index}`));
  const step = fc.array(fc.nat({ max: names.length - 1 }), { maxLength: 6 });
  const property = fc.property(fc.constantFrom(0, 500, 1_100), fc.array(step, { minLength: 2, maxLength: 5 }), (count, steps) => {
    const fixture = fixtureOf(count);
    const queries = [ALICE, BOB, account("holder 3"), ZERO_ACCOUNT, LAST_ACCOUNT, ...names].map((id) => ({
      account: id,
      asset: FEE_ASSET,
    }));
    const frozen = [];
    for (const opened of steps) {
      const now = queries.map((query) => fixture.ledger.query("accountProof", query).record);
      frozen.push({ accounts: fixture.ledger.query("frozenState"), was: now, root: fixture.ledger.root, height: fixture.ledger.height });
      const open = opened.map((index) => operation("openAccount", { asset: FEE_ASSET, account: names[index] as AccountId }));
      const pay = operation("transfer", { asset: FEE_ASSET, account: BOB, amount: 1n });
      fixture.run([fixture.payload(ALICE, [...open, pay])]);
    }
    return frozen.every(({ accounts, was, root, height }) =>
      queries.every((query, index) => {
        const { record, proof } = accounts.prove(query);
        const verified = verifyAccountProof({ root, ...query, proof });
        if (!verified.ok || accounts.root !== root || accounts.height !== height) return false;
        const [expected, found, reported] = [was[index], verified.record, record].map((each) => each?.available);
        return expected === found && found === reported;
      }),
    );
  });
  await holds(t, property, 25);
});

t.test("L10: frozenState: a simulation before it leaves no trace", async (t) => {
  const fixture = new LedgerFixture({ genesis: testGenesis({ builderBondMin: 1_000n }), limits: LEDGER_LIMITS });
  const paid = fixture.parse(fixture.payload(ALICE, [operation("transfer", { asset: FEE_ASSET, account: BOB, amount: 7n })]));
  const place = { height: Height.next(fixture.ledger.height), timeMs: TimestampMs.of(2_000_000), payee: BOB, rules: 2 } as const;
  const simulated = fixture.ledger.query("dryRun", { ...place, groups: [{ transactions: [paid], isAllOrNone: true }] });
  t.equal(simulated?.[0]?.result.isIncluded, true);
  const query = { account: BOB, asset: FEE_ASSET };
  const { record, proof } = fixture.ledger.query("frozenState").prove(query);
  t.strictSame(verifyAccountProof({ root: fixture.ledger.root, ...query, proof }), { ok: true, record });
});
