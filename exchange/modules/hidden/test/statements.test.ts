/** The statements of hidden accounts, with real proofs. Each field of a statement and each element of a proof is changed in turn. */

import { createHash } from "node:crypto";
import t from "tap";
import { concatBytes } from "../../../../types/bytes.ts";
import { addAmount, commit, EMPTY_OPENING, encrypt, IDENTITY, isPoint, scalarFromBytes } from "../crypto/commitments.ts";
import { encodePoint, pointFromHash } from "../crypto/points.ts";
import { proveBand, proveDealSide, proveDealSize, proveOrder, proveWithdrawal } from "../crypto/prove.ts";
import { encodeScalar, fromLittleEndian, GROUP_ORDER, toLittleEndian } from "../crypto/scalars.ts";
import { DEAL_PROOF_BYTES, HIDDEN_BYTES } from "../crypto/statements.ts";
import { verifyStatement } from "../crypto/verify.ts";

const hash = (text) => Uint8Array.from(createHash("sha512").update(text).digest());
const randomness = hash("randomness");
const key = encodePoint(pointFromHash(hash("key")));
const scope = { chainId: "ab".repeat(32), pool: 3, key };
const openingOf = (amount, name) => ({ amount, blinding: scalarFromBytes(hash(name)) });
const edges = { low: 90n, high: 110n };

function accountOf(size, cash, owner = "01") {
  const held = { size: openingOf(size, `${owner} size`), cash: openingOf(cash, `${owner} cash`) };
  return { held, account: { owner, version: 7, size: commit(key, held.size), cash: commit(key, held.cash) } };
}

function withdrawal(cash, amount) {
  const { held, account } = accountOf(5n, cash);
  const statement = { type: "withdrawal", scope, account, asset: "cash", amount };
  return [statement, proveWithdrawal(statement, { held, randomness })];
}

function band(size, cash, change = { size: 0n, cash: 0n }) {
  const { held, account } = accountOf(size, cash);
  const statement = { type: "band", purpose: "takeover", scope, account, change, edges };
  return [statement, proveBand(statement, { held, randomness })];
}

/** Buys at level 2, where a lot costs 102, and sells at level 5. A lot has 10 scaled base units. */
function order({ size = 10_230n, cash = 104_346n, buy = 1023n, sell = 1023n, damage = (bytes) => bytes, prover = {} }) {
  const { held, account } = accountOf(size, cash);
  const lots = Array.from({ length: 16 }, (_, level) => openingOf(level === 2 ? buy : level === 13 ? sell : 0n, `lots ${level}`));
  const ciphertexts = damage(concatBytes(lots.map((opening) => encrypt(key, opening))));
  const buyCosts = Array.from({ length: 8 }, (_, level) => BigInt(100 + level));
  const statement = { type: "order", scope, account, auction: 4, buyCosts, lotSize: 10n, ciphertexts };
  return [statement, proveOrder(statement, { held, lots, randomness, ...prover })];
}

/** The first buys 10 lots at 100, so each side needs 100 of its own. */
function deal(firstCash, secondCash) {
  const moved = { size: openingOf(10n, "deal size"), cash: openingOf(-1000n, "deal cash") };
  const parties = { first: accountOf(0n, firstCash, "01"), second: accountOf(0n, secondCash, "02") };
  const [first, second] = ["01", "02"].map((owner) => ({ owner, version: 7 }));
  const terms = { scope, first, second, size: encrypt(key, moved.size), cash: commit(key, moved.cash), expiresAtMs: 9000 };
  const sideOf = (role) => ({ size: parties[role].account.size, cash: parties[role].account.cash, edges });
  const sides = ["first", "second"].map((role) =>
    proveDealSide(terms, { ...moved, role, side: sideOf(role), held: parties[role].held, randomness }),
  );
  const proof = concatBytes([proveDealSize(terms, { size: moved.size, randomness }), ...sides]);
  return [{ type: "deal", terms, first: sideOf("first"), second: sideOf("second") }, proof];
}

const TRUE = { withdrawal: withdrawal(9n, 9n), band: band(4n, 700n, { size: 6n, cash: -1600n }), order: order({}), deal: deal(100n, 100n) };

t.test("HO20: statements that are barely true pass, with proofs of the declared sizes", async (t) => {
  const { withdrawalProof, bandProof, orderProof } = HIDDEN_BYTES;
  t.same(
    Object.values(TRUE).map(([, proof]) => proof.length),
    [withdrawalProof, bandProof, orderProof, DEAL_PROOF_BYTES],
  );
  for (const [name, proved] of Object.entries(TRUE)) t.ok(verifyStatement(...proved), name);
  t.ok(verifyStatement(...withdrawal(2n ** 64n, 1n)), "64 bits remain");
  t.ok(verifyStatement(...band(-(2n ** 23n), 110n * 2n ** 23n)), "the largest short");
  const statement = {
    ...TRUE.band[0],
    account: { owner: "01", version: 0, size: IDENTITY, cash: IDENTITY },
    change: { size: 0n, cash: 0n },
  };
  t.ok(
    verifyStatement(statement, proveBand(statement, { held: { size: EMPTY_OPENING, cash: EMPTY_OPENING }, randomness })),
    "a new account",
  );
});

t.test("HO20: statements that are barely false fail", async (t) => {
  const cases = {
    "one grain too many": withdrawal(9n, 10n),
    "65 bits remain": withdrawal(2n ** 64n + 1n, 1n),
    "a long is insolvent at the lower edge": band(10n, -901n),
    "a short is insolvent at the upper edge": band(-10n, 1099n),
    "the size has 25 bits": band(2n ** 23n, 0n),
    "1,024 lots": order({ buy: 1024n, cash: 200_000n }),
    "negative lots": order({ sell: -1n }),
    "cash lacks a grain": order({ cash: 104_345n }),
    "size lacks a grain": order({ size: 10_229n }),
    "the buyer is insolvent": deal(99n, 100n),
    "the seller is insolvent": deal(100n, 99n),
  };
  for (const [name, proved] of Object.entries(cases)) t.notOk(verifyStatement(...proved), name);
});

t.test("HO20: a prover cannot use a U or a second point of another r, even if two errors cancel", async (t) => {
  // The range proof sees only C, so it is left out.
  const verdictOf = (damage) => verifyStatement(...order({ damage, prover: { rangeProver: () => new Uint8Array(0) } }), () => true);
  const cancelling = (offset) => (bytes) => withChanged(withChanged(bytes, offset, 1n), 96 + offset, -1n);
  t.same([undefined, cancelling(32), cancelling(64)].map(verdictOf), [true, false, false]);
});

function withChanged(bytes, start, amount) {
  const changed = bytes.slice();
  changed.set(addAmount(bytes.subarray(start, start + 32), amount), start);
  return changed;
}

/** Copies of `value` with one leaf changed to another valid one. */
function* variantsOf(value) {
  if (value instanceof Uint8Array) for (let start = 0; start < value.length; start += 32) yield withChanged(value, start, 1n);
  else if (typeof value === "bigint") yield value - 1n;
  else if (typeof value === "number") yield value + 1;
  else if (typeof value === "string") yield value === "cash" ? "size" : `${value}0`;
  else {
    for (const [name, field] of Object.entries(value).filter(([name]) => name !== "type")) {
      for (const variant of variantsOf(field))
        yield Array.isArray(value) ? value.with(Number(name), variant) : { ...value, [name]: variant };
    }
  }
}

t.test("HO20: a change to any field of a statement fails", async (t) => {
  for (const [name, [statement, proof]] of Object.entries(TRUE)) {
    const variants = [...variantsOf(statement)];
    t.ok(variants.length >= 9);
    t.same(
      variants.filter((variant) => verifyStatement(variant, proof)),
      [],
      `${name}: ${variants.length} changes`,
    );
  }
});

t.test("ZK3: a change to any element of a proof fails", async (t) => {
  for (const [name, [statement, proof]] of Object.entries(TRUE)) {
    const accepted = [];
    for (let start = 0; start < proof.length; start += 32) {
      const element = proof.subarray(start, start + 32);
      const number = fromLittleEndian(element);
      // An element may read as both. A scalar plus the group's order is the same scalar in another encoding.
      const others = number < GROUP_ORDER ? [encodeScalar(number + 1n), toLittleEndian(number + GROUP_ORDER, 32)] : [];
      if (isPoint(element)) others.push(addAmount(element, 1n));
      const changed = others.map((other) => concatBytes([proof.subarray(0, start), other, proof.subarray(start + 32)]));
      if (changed.length === 0 || changed.some((bytes) => verifyStatement(statement, bytes))) accepted.push(start);
    }
    t.same(accepted, [], name);
  }
});

t.test("HO20: damaged proofs and points are false, and nothing throws", async (t) => {
  const damaged = (bytes) => [
    ...[0, 31, 96, bytes.length - 32, bytes.length - 1].map((length) => bytes.subarray(0, Math.min(length, bytes.length - 1))),
    concatBytes([bytes, IDENTITY]),
    ...[0, 255].map((byte) => new Uint8Array(bytes.length).fill(byte)),
    bytes.map((byte, index) => byte ^ randomness[index % 64]),
  ];
  function* damagedFields(value) {
    for (const [name, field] of Object.entries(value).filter(([, field]) => typeof field === "object" && !Array.isArray(field))) {
      for (const variant of field instanceof Uint8Array ? damaged(field) : damagedFields(field)) yield { ...value, [name]: variant };
    }
  }
  for (const [name, [statement, proof]] of Object.entries(TRUE)) {
    t.notOk(
      damaged(proof).some((bytes) => verifyStatement(statement, bytes)),
      `${name}: proofs`,
    );
    t.notOk(
      [...damagedFields(statement)].some((variant) => verifyStatement(variant, proof)),
      `${name}: points`,
    );
  }
});
