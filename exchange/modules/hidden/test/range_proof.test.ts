/** Points, transcripts and range proofs, against published vectors and against noble. */

import { createHash } from "node:crypto";
import t from "tap";
import { nobleGroup } from "../../../../crypto/sealing/noble_group.ts";
import { hashInputs, SEALING_TAGS } from "../../../../crypto/sealing/transcript.ts";
import { readVectors } from "../../../../test/support/vectors.ts";
import { fromHex, toHex } from "../../../../types/bytes.ts";
import { createPortableArithmetic } from "../crypto/arithmetic.ts";
import { bases } from "../crypto/bases.ts";
import { addAmount, amountPoint, combineOpenings, combinePoints, commit, IDENTITY } from "../crypto/commitments.ts";
import { findAmount } from "../crypto/discrete_log.ts";
import { Transcript } from "../crypto/merlin.ts";
import { decodePoint, encodePoint, pointFromHash, sumOf } from "../crypto/points.ts";
import { proveRange, verifyRange } from "../crypto/range_proof.ts";
import { reduce, scalarFromBytes } from "../crypto/scalars.ts";

const hash = (text) => Uint8Array.from(createHash("sha512").update(text).digest());
const published = readVectors("programs/range-proofs.json");

t.test("ZK3: the 16 published proofs pass, and none under another label", { skip: published.missing }, async (t) => {
  const { transcriptLabel, valueBase, blindingBase, commitments, cases } = published.vectors;
  const point = (hex) => decodePoint(fromHex(hex));
  t.equal(cases.length, 16);
  for (const { bits, count, proof } of cases) {
    const values = commitments.slice(0, count).map((hex) => ({ commitment: point(hex), bits }));
    const statement = { valueBase: point(valueBase), blindingBase: point(blindingBase), values };
    const results = [transcriptLabel, "other"].map((label) => verifyRange(new Transcript(label), statement, fromHex(proof)));
    t.same(results, [true, false], `${count} of ${bits} bits`);
  }
});

t.test("ZK3: with mixed widths, 0 and the top of each range pass; one above and -1 fail", async (t) => {
  const widths = [3, 8, 5];
  const [valueBase, blindingBase] = [pointFromHash(hash("value")), pointFromHash(hash("blinding"))];
  function verdictOf(amounts, verifiedWidths = widths) {
    const openings = amounts.map((amount, index) => ({ amount, blinding: scalarFromBytes(hash(`r${index}`)) }));
    const commitments = openings.map(({ amount, blinding }) =>
      sumOf([
        [valueBase, amount],
        [blindingBase, blinding],
      ]),
    );
    const statementOf = (list) => ({
      valueBase,
      blindingBase,
      values: list.map((bits, index) => ({ commitment: commitments[index], bits })),
    });
    const proof = proveRange(new Transcript("test"), statementOf(widths), { openings, randomness: hash("nonces") });
    return verifyRange(new Transcript("test"), statementOf(verifiedWidths), proof);
  }
  const tops = [7n, 255n, 31n];
  t.ok(verdictOf([0n, 0n, 0n]));
  t.ok(verdictOf(tops));
  t.notOk(verdictOf([1n, 1n, 1n], [5, 8, 3]), "other widths");
  for (const [index, top] of tops.entries())
    t.same([verdictOf(tops.with(index, top + 1n)), verdictOf(tops.with(index, -1n))], [false, false]);
});

t.test("points: hashing to the group, the bases and sums are noble's", async (t) => {
  const noble = nobleGroup;
  for (let seed = 0; seed < 24; seed++) {
    const [bytes, factor] = [hash(`point ${seed}`), scalarFromBytes(hash(`factor ${seed}`)) * BigInt(seed - 12)];
    const expected = noble.multiplyPublic(noble.pointFromHash(bytes), reduce(factor));
    t.equal(toHex(encodePoint(sumOf([[pointFromHash(bytes), factor]]))), toHex(noble.encodePoint(expected)));
  }
  t.same(encodePoint(bases().first), noble.encodePoint(noble.multiplyBase(1n)));
  t.same(encodePoint(bases().second), noble.encodePoint(noble.pointFromHash(hashInputs(noble, SEALING_TAGS.generator, []))));
});

t.test("points: the portable arithmetic gives the same bytes, also for the identity", async (t) => {
  const portable = createPortableArithmetic();
  const [first, second] = [hash("first"), hash("second")];
  const terms = [
    { point: portable.fromHash(first), size: 2n ** 250n, sign: -1 },
    { point: portable.fromHash(second), size: 3n, sign: 1 },
  ];
  const expected = sumOf([
    [pointFromHash(first), -(2n ** 250n)],
    [pointFromHash(second), 3n],
  ]);
  t.same(portable.encode(portable.plus(portable.sum(terms), portable.decode(IDENTITY))), encodePoint(expected));
  t.same(portable.encode(portable.sum([])), IDENTITY);
  t.equal(portable.decode(new Uint8Array(32).fill(255)), undefined);
});

t.test("commitments: a combination of openings opens the same combination of points", async (t) => {
  const key = encodePoint(pointFromHash(hash("key")));
  const terms = [5n, -70n, 0n].map((factor, index) => ({
    factor,
    opening: { amount: BigInt(index - 9), blinding: scalarFromBytes(hash(`r${index}`)) },
  }));
  const points = terms.map(({ factor, opening }) => ({ factor, point: commit(key, opening) }));
  t.same(combinePoints(points, -3n), commit(key, combineOpenings(terms, -3n)));
  t.same(addAmount(amountPoint(4n), -4n), IDENTITY);
});

t.test("findAmount: finds the ends of a range and of a stride, and nothing outside", async (t) => {
  const range = { min: -8193n, max: 12288n };
  for (const amount of [0n, 1n, -1n, 4095n, 4096n, -4096n, -4097n, range.min, range.max])
    t.equal(findAmount(amountPoint(amount), range), amount);
  for (const amount of [range.min - 1n, range.max + 1n, 2n ** 40n]) t.equal(findAmount(amountPoint(amount), range), undefined);
  t.equal(findAmount(new Uint8Array(32).fill(255), range), undefined);
});
