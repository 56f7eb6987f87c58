/** Planted bugs in the Ed25519 tables for busy keys (ET1 to ET5). No simulated cluster has signature workers, so each names a test. */

import type { Mutant } from "./mutant.ts";

const ARITHMETIC = "crypto/ed25519_tables/arithmetic.ts";
const KEY_TABLES = "crypto/ed25519_tables/key_tables.ts";
const VERIFIER = "node/ingress/table_verifier.ts";
const AGREEMENT_TEST = "test/crypto/ed25519_tables/agreement.test.ts";
const VERIFIER_TEST = "test/node/ingress/table_verifier.test.ts";

export const SIGNATURE_TABLE_MUTANTS: readonly Mutant[] = [
  {
    name: "tables-skip-the-strict-checks",
    rule: "ET1",
    class: "pool",
    file: KEY_TABLES,
    find: "!isEd25519InputStrict(each.check.publicKey, each.check.signature)",
    replace: "each.check.signature.length !== 64 || each.check.signature[63] > 16",
    what: "Tables look only at the size of S, so they accept a key or R of small order.",
    test: AGREEMENT_TEST,
  },
  {
    name: "tables-ignore-the-sign-of-x",
    rule: "ET1",
    class: "pool",
    file: KEY_TABLES,
    find: "signature[index] !== encoding[index]",
    replace: "(signature[index] ^ encoding[index]) & (index === 31 ? 0x7f : 0xff)",
    what: "Tables compare only y, so they accept −R for R.",
    test: AGREEMENT_TEST,
  },
  {
    name: "table-entry-grows-past-its-bound",
    rule: "C4",
    class: "pool",
    file: ARITHMETIC,
    find: "add(u, u, u);\n    multiply(entry + Z, u, curveD);",
    replace: "multiply(entry + Z, u, curveD);\n    add(entry + Z, entry + Z, entry + Z);",
    what: "An entry's 2dxy has the right value in limbs of twice the size that the bounds assume.",
    test: "test/crypto/ed25519_tables/arithmetic.test.ts",
  },
  {
    name: "forgeries-earn-a-table",
    rule: "ET2",
    class: "pool",
    file: VERIFIER,
    find: "if (verdicts[index] === true) ",
    replace: "",
    what: "Refused signatures count towards a table.",
    test: VERIFIER_TEST,
  },
  {
    name: "busy-keys-compared-in-part",
    rule: "ET3",
    class: "pool",
    file: "node/ingress/key_counts.ts",
    find: "if (equalBytes === KEY_BYTES)",
    replace: "if (equalBytes >= 8)",
    what: "A key gets the table of another key with the same first bytes, whose owner can then sign for it.",
    test: VERIFIER_TEST,
  },
  {
    name: "tables-built-without-a-pause",
    rule: "ET3",
    class: "bounds",
    file: VERIFIER,
    find: "if (startMs < this.#nextBuildAtMs) return;",
    replace: "",
    what: "A sender with many keys makes a worker build a table after every batch.",
    test: VERIFIER_TEST,
  },
  {
    name: "acceptances-are-never-sampled",
    rule: "ET5",
    class: "pool",
    file: VERIFIER,
    find: " || this.#options.randomBelow(SAMPLE_ONE_IN) === 0",
    replace: "",
    what: "No acceptance is confirmed, so a table that accepts forgeries stays in use.",
    test: VERIFIER_TEST,
  },
];
