/** Which keys get tables, and how libsodium watches over them. Tables, libsodium and the clock are doubles, for which a signature is valid
 *  if its first byte is 1. test/crypto/ed25519_tables/ has the arithmetic, and signature_tables.test.ts the real threads. */

import t from "tap";
import { verifyEd25519 } from "../../../crypto/ed25519_sodium.ts";
import { createKeyTables, keyTablesWithin, TABLE_MESSAGE_BYTES_MAX } from "../../../crypto/ed25519_tables/key_tables.ts";
import { ACCEPTED_MIN, HALVING_PERIOD, KeyCounts } from "../../../node/ingress/key_counts.ts";
import { bucketOf, createTableSetup, TABLES_BYTES, TableState } from "../../../node/ingress/table_state.ts";
import { SAMPLE_ONE_IN, TableVerifier, type TableVerifierOptions } from "../../../node/ingress/table_verifier.ts";
import type { SignatureCheck } from "../../../types/application.ts";
import { toHex } from "../../../types/bytes.ts";
import { type KnownPoint, pointOf, signWith } from "../../crypto/ed25519_tables/support.ts";
import { createPrng } from "../../support/prng.ts";

const random = createPrng(1);
const SECRET = new Int32Array(random.bytes(64).buffer);
const BUILD_MS = 2;
const many = <Each>(length: number, make: (index: number) => Each): Each[] => Array.from({ length }, (_, index) => make(index));
const KEYS = many(200, () => random.bytes(32));
const [KEY, OTHER_KEY, THIRD_KEY] = KEYS as [Uint8Array, Uint8Array, Uint8Array];

const valid = (publicKey: Uint8Array): SignatureCheck => ({ publicKey, message: new Uint8Array(1), signature: Uint8Array.of(1) });
const forged = (publicKey: Uint8Array): SignatureCheck => ({ ...valid(publicKey), signature: Uint8Array.of(0) });
const stateOf = (workerCount: number): TableState => new TableState({ ...createTableSetup(workerCount), secret: SECRET });

function bench(change: Partial<TableVerifierOptions> = {}) {
  const seen = { nowMs: 0, buildMs: 0, libsodium: 0, created: 0, built: [] as string[], off: [] as string[] };
  const faults = { tableSays: undefined as boolean | undefined, refusesKeys: false, draw: 1 };
  const { state = stateOf(1) } = change;
  const tables = new Map<number, string>();
  const spend = (): void => {
    seen.nowMs += BUILD_MS;
    seen.buildMs += BUILD_MS;
  };
  const verifier = new TableVerifier({
    state,
    worker: 0,
    verifyEd25519(_key, _message, signature) {
      seen.libsodium += 1;
      return signature[0] === 1;
    },
    createKeyTables() {
      seen.created += 1;
      spend();
      return {
        build(table, key) {
          spend();
          seen.built.push(toHex(key));
          tables.set(table, toHex(key));
          return !faults.refusesKeys;
        },
        verify: (checks) =>
          checks.map(({ check, table }) => faults.tableSays ?? (check.signature[0] === 1 && tables.get(table) === toHex(check.publicKey))),
      };
    },
    randomBelow: (bound) => (bound === SAMPLE_ONE_IN ? faults.draw : Number.NaN),
    nowMs: () => seen.nowMs,
    onOff: (reason) => seen.off.push(reason),
    ...change,
  });
  function run(checks: readonly SignatureCheck[], afterMs = 1_000): boolean[] {
    seen.nowMs += afterMs;
    const results = verifier.verify(checks);
    verifier.build();
    return results;
  }
  /** The first build is the base point's. */
  function makeBusy(key: Uint8Array): void {
    for (let round = 0; round < 2; round++) run(many(ACCEPTED_MIN, () => valid(key)));
    seen.libsodium = 0;
  }
  return { seen, faults, state, run, makeBusy };
}

t.test("ET2: forged signatures and keys that never repeat, no table and no memory; enough accepted ones, a table", async (t) => {
  const { seen, state, run } = bench();
  for (let batch = 0; batch < 100; batch++) run([forged(KEY), forged(KEY), ...many(62, () => valid(random.bytes(32)))]);
  run(many(ACCEPTED_MIN - 1, () => valid(KEY)));
  t.equal(seen.created, 0);
  for (let batch = 0; batch < 2; batch++) run([valid(KEY)]);
  t.same([seen.created, seen.built], [1, [toHex(KEY)]]);
  seen.libsodium = 0;
  const long = { ...valid(KEY), message: new Uint8Array(TABLE_MESSAGE_BYTES_MAX + 1) };
  t.same(run([valid(KEY), forged(OTHER_KEY), long, valid(KEY)]), [true, false, true, true]);
  t.same([seen.libsodium, state.total("checks"), state.total("builds"), state.tableCount], [2, 2, 1, 1]);
});

t.test("ET3: keys that keep becoming busy, building takes a tenth of the time, and the tables stay within their memory", async (t) => {
  const { seen, state, run } = bench();
  for (let batch = 0; batch < 1_200; batch++) {
    const key = KEYS[Math.floor(batch / 3) % KEYS.length] as Uint8Array;
    run(
      many(16, () => valid(key)),
      3,
    );
  }
  for (const key of KEYS) run([valid(key)], 9 * BUILD_MS);
  t.equal(state.tableCount, keyTablesWithin(TABLES_BYTES));
  t.same([state.tableCount, 4 * keyTablesWithin(createTableSetup(64).ownerBytes)], [132, 100], "as the manual says");
  t.ok(seen.buildMs < seen.nowMs / 10);

  const flood = bench();
  for (const key of KEYS) {
    flood.run(
      many(ACCEPTED_MIN, () => valid(key)),
      1,
    );
  }
  t.ok(flood.seen.built.length > 5 && flood.seen.buildMs <= flood.seen.nowMs / 10 + BUILD_MS);
});

function countsOf(tablesMax: number, secret: Int32Array = SECRET) {
  const counts = new KeyCounts(secret, tablesMax);
  const use = (key: Uint8Array, times: number): number | undefined => {
    for (let time = 0; time < times; time++) counts.noteAccepted(key);
    return counts.assignTable(key);
  };
  return { counts, use };
}

t.test("ET3: all tables taken, a key twice as busy as the least used one takes its table", async (t) => {
  const { counts, use } = countsOf(2);
  t.same([use(KEY, 300), use(OTHER_KEY, 100), use(THIRD_KEY, 199), use(THIRD_KEY, 1)], [0, 1, undefined, 1]);
  t.same([KEY, OTHER_KEY, THIRD_KEY].map(counts.tableOf, counts), [0, undefined, 1]);
  t.equal(counts.noteAccepted(OTHER_KEY), 0, "the evicted key has to earn a table again");
});

// The tables and libsodium are real here. No acceptance is sampled, so only the tables stand between a forgery and its acceptance.
t.test("ET3: two keys take one table in turn, neither can sign for the other", async (t) => {
  const setup = { ...createTableSetup(1), ownerBytes: 2_000_000 };
  t.equal(keyTablesWithin(setup.ownerBytes), 1);
  const { state, run } = bench({ state: new TableState(setup), verifyEd25519, createKeyTables });
  const [first, second, nonce] = [11n, 12n, 13n].map((scalar) => pointOf(scalar, 0)) as [KnownPoint, KnownPoint, KnownPoint];
  const signed = (key: KnownPoint, { scalar }: KnownPoint) => signWith({ key: { ...key, scalar }, nonce, message: new Uint8Array(0) });
  const checks = [signed(first, first), signed(second, second), signed(first, second), signed(second, first)];
  for (const [builds, holder] of [first, second, first].entries()) {
    const batch = new Array<SignatureCheck>(ACCEPTED_MIN).fill(signed(holder, holder));
    for (let round = 0; round < 20 && state.total("builds") === builds; round++) run(batch);
    // These use up the bypass that the last round's refusal has left.
    run(batch.slice(0, 4));
    const checksBefore = state.total("checks");
    t.same(run(checks), [true, true, false, false]);
    t.same([state.total("builds"), state.total("checks") - checksBefore, state.isOff], [builds + 1, 2, false]);
  }
});

t.test("ET3: a key that has stopped, its count fades and a new key takes its table", async (t) => {
  const { use } = countsOf(1);
  t.equal(use(KEY, HALVING_PERIOD - 1), 0);
  t.equal(use(OTHER_KEY, HALVING_PERIOD + 1), 0);
});

t.test("ET3: keys in one bucket that differ in one bit, each has its own table or none", async (t) => {
  const { counts, use } = countsOf(8, new Int32Array(16));
  t.equal(use(KEY, ACCEPTED_MIN), 0);
  const near = many(256, (bit) => KEY.map((byte, at) => (at === bit >> 3 ? byte ^ (1 << (bit & 7)) : byte)));
  t.ok(near.every((key) => counts.noteAccepted(key) === 0 && counts.tableOf(key) === undefined));
  for (let time = 0; time < 2 * ACCEPTED_MIN; time++) for (const key of [OTHER_KEY, THIRD_KEY]) counts.noteAccepted(key);
  t.same([counts.tableOf(KEY), use(OTHER_KEY, 0), use(THIRD_KEY, 0)], [0, 1, 2], "two that arrive in turn both become busy");
});

t.test("ET3: bucketOf: two nodes, other buckets for the same keys", async (t) => {
  const bucketsAt = ({ secret } = createTableSetup(1)): number[] => KEYS.map((key) => bucketOf(secret, key));
  t.notSame(bucketsAt(), bucketsAt());
});

t.test("ET4: several workers see a busy key, only its owner builds a table, and routing begins", async (t) => {
  const state = stateOf(5);
  t.same(new Set(KEYS.map((key) => state.ownerOf(key))), new Set([0, 1, 2, 3]));
  t.notOk(state.isRouting);
  for (let worker = 0; worker < 5; worker++) {
    const { seen, makeBusy } = bench({ state, worker });
    makeBusy(KEY);
    t.equal(seen.created, Number(worker === state.ownerOf(KEY)));
    t.ok(state.isRouting);
  }
  t.equal(state.tableCount, 1);
});

t.test("ET5: a flood of forgeries has ended, valid signatures return to the table after a bounded number", async (t) => {
  const { seen, run, makeBusy } = bench();
  makeBusy(KEY);
  for (let batch = 0; batch < 101; batch++) run(many(64, () => forged(KEY)));
  seen.libsodium = 0;
  for (let batch = 0; batch < 10; batch++) run(many(64, () => valid(KEY)));
  t.equal(seen.libsodium, 4 * 64);
});

t.test("ET5: a refusal and a sampled acceptance, libsodium confirms them; a flood of forgeries mostly bypasses the table", async (t) => {
  const { seen, faults, state, run, makeBusy } = bench();
  makeBusy(KEY);
  faults.draw = 0;
  t.same([run([valid(KEY)]), seen.libsodium], [[true], 1]);
  faults.draw = 1;
  t.same([run([valid(KEY), forged(KEY)]), seen.libsodium], [[true, false], 2]);
  for (let batch = 0; batch < 100; batch++) run(many(10, () => forged(KEY)));
  t.ok(state.total("checks") <= 210);
  t.same([seen.off, state.isOff], [[], false]);
});

for (const [name, tableSays, reason] of [
  ["refuses a valid signature", false, /refused a signature and libsodium did not \(key [0-9a-f]{64}, signature 01, message 00\)/],
  ["accepts a forgery", true, /accepted a signature and libsodium did not/],
] as const) {
  t.test(`ET5: a table that ${name}, libsodium decides the whole batch and the tables of all workers are off`, async (t) => {
    // Only the last of three acceptances is sampled.
    const draws = [1, 1, 0];
    const { seen, faults, state, run, makeBusy } = bench({ randomBelow: () => draws.shift() ?? 1 });
    makeBusy(KEY);
    faults.tableSays = tableSays;
    t.same(run([forged(KEY), valid(KEY), forged(KEY)]), [false, true, false]);
    t.match(seen.off, [reason]);
    for (let batch = 0; batch < 20; batch++) t.same(run([valid(KEY), forged(KEY)]), [true, false]);
    t.same([state.total("differences"), state.total("checks"), state.tableCount], [1, 3, 0]);
    const other = bench({ state: new TableState(state.setup) });
    other.makeBusy(KEY);
    t.equal(other.seen.created, 0);
  });
}

t.test("ET5: tables that refuse an accepted key, or get no memory, are off, and libsodium goes on", async (t) => {
  const refusing = bench();
  refusing.faults.refusesKeys = true;
  const withoutMemory = bench({
    createKeyTables() {
      throw new RangeError("out of memory");
    },
  });
  for (const { seen, state, run, makeBusy } of [refusing, withoutMemory]) {
    makeBusy(KEY);
    t.same([run([valid(KEY)]), seen.libsodium, seen.off.length, state.isOff], [[true], 1, 1, true]);
  }
  t.same([refusing.state.total("differences"), withoutMemory.state.total("differences")], [1, 0]);
});
