/** Noise, ristretto255, its VOPRF, and range proofs. */

import { ristretto255, ristretto255_hasher } from "@noble/curves/ed25519.js";
import { sha3_512 } from "@noble/hashes/sha3.js";
import type { Recipe } from "./provide.ts";
import { captures, converted, section } from "./text.ts";

export const CRYPTOGRAPHY_RECIPES: Readonly<Record<string, Recipe>> = {
  "noise/cacophony-ik.json": converted(
    "haskell-cryptography/cacophony/8ee9d41e34a1a596cfa3ab12aa4069ff87dc1247",
    "vectors/cacophony.txt",
    noiseOf,
  ),
  "voprf-ristretto255.json": converted(
    "cfrg/draft-irtf-cfrg-voprf/43da59f797c92248c0362e4c74cc10a8bd2b7b7d",
    "poc/vectors/allVectors.json",
    voprfOf,
  ),
  "ristretto255.json": converted(
    "paulmillr/noble-curves/ef106458a5bba5408ba4c342f2ae2ab54adb892e",
    "test/rfc9496-ristretto-decaf.test.ts",
    ristrettoOf,
  ),
  "programs/range-proofs.json": converted(
    "zkcrypto/bulletproofs/29c9e3c94856cbb4d8f8a65cb43660b2433cb1bb",
    "tests/range_proof.rs",
    rangeProofsOf,
  ),
};

function noiseOf(text: string): string {
  const { vectors } = JSON.parse(text) as { readonly vectors: readonly { readonly protocol_name: string }[] };
  return JSON.stringify({ vectors: vectors.filter(({ protocol_name }) => protocol_name === "Noise_IK_25519_ChaChaPoly_SHA256") });
}

function voprfOf(text: string): string {
  const suites = JSON.parse(text) as readonly { readonly identifier: string }[];
  return JSON.stringify({ suites: suites.filter(({ identifier }) => identifier === "ristretto255-SHA512") });
}

/** Appendix A of RFC 9496. */
function ristrettoOf(text: string): string {
  const list = (name: string): string => section(text, { start: `const ${name} = [`, end: "];" });
  const strings = (part: string): string[] => captures(part, /'([^'\n]+)'/g);
  const invalidEncodings = list("badEncodings")
    .split(/\/\/ (?:These are all bad because they(?:'re)?|This is) /)
    .flatMap((part) => strings(part).map((encoding) => ({ reason: part.slice(0, part.indexOf(".")), encoding })));
  const uniformBytes = captures(list("VECTORS"), /\{([^}]+)\}/g).map((entry) => {
    const [uniformBytes, encoding] = entry.split("O:").map((part) => strings(part).join("").replaceAll(" ", ""));
    return { uniformBytes, encoding };
  });
  const ofLabels = strings(list("encodedHashToPoints"));
  return JSON.stringify({
    smallMultiples: strings(list("encodingsOfSmallMultiples")).map((encoding, k) => ({ k, encoding })),
    invalidEncodings,
    hashToGroup: { uniformBytes },
    hashToGroupFromLabels: { vectors: strings(list("labels")).map((label, at) => ({ label, encoding: ofLabels[at] })) },
  });
}

/** The source has four widths with four counts each, and the default bases of its library. */
function rangeProofsOf(text: string): string {
  const { BASE } = ristretto255.Point;
  const proofs = captures(text, /b"([0-9a-f]{128,})"/g);
  return JSON.stringify({
    transcriptLabel: section(text, { start: 'Transcript::new(b"', end: '"' }),
    valueBase: BASE.toHex(),
    blindingBase: ristretto255_hasher.deriveToCurve?.(sha3_512(BASE.toBytes())).toHex(),
    commitments: captures(text, /hex::decode\("([0-9a-f]{64})"\)/g),
    cases: proofs.map((proof, at) => ({ bits: 8 << Math.floor(at / 4), count: 1 << (at % 4), proof })),
  });
}
