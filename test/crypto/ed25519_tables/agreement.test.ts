/** The results of tables against libsodium's, on constructed and on seeded cases. SEALSTONE_CASES sets the number of seeded cases, and
 *  SEALSTONE_SEED their seed. crypto/SPEC.md has the commands for a million. */

import process from "node:process";
import t from "tap";
import { createEd25519Signer, ed25519PublicKeyOf, verifyEd25519 } from "../../../crypto/ed25519_sodium.ts";
import { SUMS_MAX } from "../../../crypto/ed25519_tables/arithmetic.ts";
import { createKeyTables, TABLE_MESSAGE_BYTES_MAX, type TableCheck } from "../../../crypto/ed25519_tables/key_tables.ts";
import type { SignatureCheck } from "../../../types/application.ts";
import { concatBytes, toHex } from "../../../types/bytes.ts";
import { createPrng } from "../../support/prng.ts";
import {
  EDGE_SCALARS,
  type KnownPoint,
  littleEndian,
  ORDER,
  P,
  pointOf,
  randomScalar,
  signWith,
  TORSIONS,
  toBigint,
  withBitFlipped,
} from "./support.ts";

const CASES = Number(process.env.SEALSTONE_CASES ?? 1_000);
const SEED = Number(process.env.SEALSTONE_SEED ?? 1);
/** The keys change after so many cases. */
const ROUND_CASES = 5_000;
const HONEST_KEYS = 4;

t.setTimeout(300_000 + 2 * CASES);
const random = createPrng(SEED);
const tables = createKeyTables(HONEST_KEYS + TORSIONS.length);
const pick = <Each>(list: readonly Each[]): Each => list[random.below(list.length)] as Each;

/** Checks in batches of every size. Returns the common results, and throws at the first difference. */
function verdictsOf(cases: readonly TableCheck[]): boolean[] {
  const results: boolean[] = [];
  while (results.length < cases.length) {
    results.push(...tables.verify(cases.slice(results.length, results.length + 1 + random.below(SUMS_MAX))));
  }
  for (const [index, { check }] of cases.entries()) {
    if (results[index] === verifyEd25519(check.publicKey, check.message, check.signature)) continue;
    const input = [check.publicKey, check.signature, check.message].map(toHex).join(" ");
    throw new Error(`seed ${SEED}: only the tables say ${results[index]} to key, signature and message ${input}`);
  }
  return results;
}

function resultsUnder(key: Uint8Array, checks: readonly SignatureCheck[]): boolean[] {
  if (!tables.build(0, key)) throw new Error(`${toHex(key)} has no table`);
  return verdictsOf(checks.map((check) => ({ check, table: 0 })));
}

const withResponse = (check: SignatureCheck, response: bigint): SignatureCheck => ({
  ...check,
  signature: concatBytes([check.signature.subarray(0, 32), littleEndian(response)]),
});
const responseOf = ({ signature }: SignatureCheck): bigint => toBigint(signature.subarray(32));
const freshPoint = (torsion: number): KnownPoint => pointOf(randomScalar(random), torsion);
const many = <Each>(length: number, make: (index: number) => Each): Each[] => Array.from({ length }, (_, index) => make(index));

const key = freshPoint(0);
const good = signWith({ key, nonce: freshPoint(0), message: random.bytes(8) });

t.test("ET1: each bit of a signature and its message flipped, libsodium's refusal", async (t) => {
  const flipped = [
    ...many(512, (bit) => ({ ...good, signature: withBitFlipped(good.signature, bit) })),
    ...many(64, (bit) => ({ ...good, message: withBitFlipped(good.message, bit) })),
  ];
  t.same(resultsUnder(key.bytes, [good, ...flipped]), [true, ...flipped.map(() => false)]);
});

t.test("ET1: keys and R of mixed order, valid only where the equation holds without the cofactor", async (t) => {
  const nonces = TORSIONS.map(freshPoint);
  for (const mixed of TORSIONS.map(freshPoint)) {
    const checks = nonces.flatMap((nonce) => many(6, () => signWith({ key: mixed, nonce, message: random.bytes(8) })));
    const expected = checks.map(({ holds }) => holds);
    t.same(resultsUnder(mixed.bytes, checks), expected, `torsion ${mixed.torsion}: ${expected.filter(Boolean).length} valid`);
  }
});

t.test("ET1: a key or R of small order, refused although the equation holds", async (t) => {
  const holding = (signer: KnownPoint, nonce: KnownPoint): SignatureCheck => {
    for (;;) {
      const check = signWith({ key: signer, nonce, message: random.bytes(8) });
      if (check.holds) return check;
    }
  };
  const mixed = freshPoint(1);
  const smallNonces = TORSIONS.map((torsion) => holding(mixed, pointOf(0n, torsion)));
  t.notOk(resultsUnder(mixed.bytes, smallNonces).includes(true));
  for (const small of TORSIONS.map((torsion) => pointOf(0n, torsion))) {
    if (small.torsion % 4 === 0) t.notOk(tables.build(0, small.bytes), "x is 0");
    else t.same(resultsUnder(small.bytes, [holding(small, freshPoint(0))]), [false]);
  }
});

t.test("ET1: S + L, S near L and 0, encodings with y ≥ p, and wrong lengths, libsodium's refusal", async (t) => {
  const above = many(15, (multiple) => responseOf(good) + BigInt(multiple + 1) * ORDER).filter((value) => value < 2n ** 256n);
  const responses = [...above, ...EDGE_SCALARS, ORDER, ORDER + 1n, 2n ** 253n - 1n, 2n ** 256n - 1n];
  const encodings = many(19, (y) => P + BigInt(y)).flatMap((y) => [y, y + 2n ** 255n].map(littleEndian));
  const checks = [
    ...responses.map((response) => withResponse(good, response)),
    ...encodings.map((bytes) => signWith({ key, nonce: { scalar: 0n, torsion: 0, bytes }, message: good.message })),
    ...encodings.map((publicKey) => ({ ...good, publicKey })),
    ...[0, 63, 65].map((length) => ({ ...good, signature: concatBytes([good.signature, good.message]).subarray(0, length) })),
  ];
  t.notOk(resultsUnder(key.bytes, checks).includes(true));
});

t.test("ET1: R with the other sign of x, and a signature for the negated key, refused", async (t) => {
  const negated = (point: KnownPoint): KnownPoint => ({ ...point, bytes: withBitFlipped(point.bytes, 255) });
  const [nonce, message] = [freshPoint(0), good.message];
  t.same(resultsUnder(key.bytes, [signWith({ key, nonce: negated(nonce), message })]), [false]);
  t.same(resultsUnder(negated(key).bytes, [signWith({ key: negated(key), nonce, message })]), [false]);
});

t.test("ET1: extreme secret keys and nonces, and the shortest and longest message, valid", async (t) => {
  const nonces = [1n, 2n ** 252n, ORDER - 1n].map((scalar) => pointOf(scalar, 0));
  const messages = [TABLE_MESSAGE_BYTES_MAX, 0].map(random.bytes);
  for (const signer of nonces) {
    const checks = nonces.flatMap((nonce) => messages.map((message) => signWith({ key: signer, nonce, message })));
    t.notOk(resultsUnder(signer.bytes, checks).includes(false));
  }
});

/** Builds the tables of fresh keys: those of libsodium's signer, and one for each torsion. Returns a source of signatures by them. */
function startRound(): () => TableCheck {
  const nonces = TORSIONS.flatMap((torsion) => [freshPoint(torsion), freshPoint(torsion)]);
  const honest = many(HONEST_KEYS, () => random.bytes(32)).map((seed) => {
    const [publicKey, sign] = [ed25519PublicKeyOf(seed), createEd25519Signer(seed)];
    return (message: Uint8Array): SignatureCheck => ({ publicKey, message, signature: sign(message) });
  });
  const mixed = TORSIONS.map(freshPoint).map((signer) => (message: Uint8Array): SignatureCheck => {
    // The equation holds for one nonce in eight, so a second is tried.
    const check = signWith({ key: signer, nonce: pick(nonces), message });
    return check.holds ? check : signWith({ key: signer, nonce: pick(nonces), message });
  });
  const signers = [...honest, ...mixed];
  for (const [table, sign] of signers.entries()) tables.build(table, sign(good.message).publicKey);
  const text = random.bytes(2_048);
  return () => {
    const table = random.below(4) > 0 ? random.below(HONEST_KEYS) : HONEST_KEYS + random.below(TORSIONS.length);
    const start = random.below(1_024);
    return { check: (signers[table] as (typeof signers)[number])(text.subarray(start, start + 1 + random.below(300))), table };
  };
}

function mutated({ check, table }: TableCheck): TableCheck {
  const flip = (bytes: Uint8Array): Uint8Array => withBitFlipped(bytes, random.below(8 * bytes.length));
  const mutations = [
    () => ({ ...check, signature: flip(check.signature) }),
    () => ({ ...check, signature: flip(flip(check.signature)) }),
    () => ({ ...check, message: flip(check.message) }),
    () => ({ ...check, publicKey: flip(check.publicKey) }),
    () => withResponse(check, pick([responseOf(check) + ORDER, ORDER - responseOf(check), pick(EDGE_SCALARS)])),
  ];
  return { check: pick(mutations)(), table };
}

t.test(`ET1: ${CASES} cases of seed ${SEED}, libsodium's verdicts`, async (t) => {
  let [count, validCount] = [0, 0];
  while (count < CASES) {
    const nextSigned = startRound();
    let last = nextSigned();
    const cases = many(Math.min(ROUND_CASES, CASES - count), () => {
      if (random.below(3) === 0) return mutated(last);
      last = nextSigned();
      return last;
    });
    validCount += verdictsOf(cases).filter(Boolean).length;
    count += cases.length;
  }
  t.ok(validCount > 0.4 * count && validCount < 0.7 * count, `${validCount} of ${count} are valid`);
});
