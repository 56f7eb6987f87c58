/** Every file of vectors that a test reads, with its hash from hashes.txt and the recipe that makes it. */

import { readFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { MARKET_RECIPES } from "../../exchange/scripts/vectors/markets.ts";
import { assert } from "../../types/assert.ts";
import { BLS_RECIPES } from "./bls.ts";
import { CRYPTOGRAPHY_RECIPES } from "./cryptography.ts";
import type { Recipe, Vector } from "./provide.ts";

const HASH_TO_CURVE = "cfrg/draft-irtf-cfrg-hash-to-curve/664b13592116cecc9e52fb192dcde0ade36f904e";
const JAM = "w3f/jamtestvectors/5af0d27fc814c6efb2baeb575da271663d56777a";

/** Unchanged copies. A folder stands for its files, which keep their names. */
const COPIES: Readonly<Record<string, readonly [repository: string, path: string]>> = {
  "hash-to-curve": [HASH_TO_CURVE, "poc/vectors"],
  "hash-to-curve/BLS12381G2_XMD_SHA-256_SSWU_RO_.json": [HASH_TO_CURVE, "poc/vectors/BLS12381G2_XMD:SHA-256_SSWU_RO_.json"],
  "programs/webassembly": ["WebAssembly/spec/fffc6e12fa454e475455a7b58d3b5dc343980c10", "test/core"],
  "scale/camt053": ["genkgo/camt/c99e4fe37347cd6d0daf9dc211186aa28794e60f", "test/data"],
  "scale/dormancy": ["CamDavidsonPilon/lifetimes/4f2833f4518621343bb6983eb3e540c11f66ec6a", "lifetimes/datasets"],
  "scale/erasure/full-ec-4104.json": [JAM, "erasure/full/ec-4104.json"],
  "scale/erasure/tiny-ec-100.json": [JAM, "erasure/tiny/ec-100.json"],
  "scale/erasure/tiny-ec-4096.json": [JAM, "erasure/tiny/ec-4096.json"],
  "statements/enveloped_camt053.xml": [
    "prowide/prowide-iso20022/8d2c05801bc976bcb68a61bf77deff1d5087ad62",
    "iso20022-core/src/test/resources/camt.053.001.07.xml",
  ],
  "statements/ing_mt940.sta": ["WoLpH/mt940/d3f8b44f26b220f5bf97bf448f8960efe4278d3f", "mt940_tests/jejik/ing.sta"],
  "statements/ing_return_camt053.xml": ["svapnil/iso20022.js/0f2d5107c70cf42f8d40fbbedb3bd74125c4133d", "test/assets/ing/example_camt.xml"],
  "statements/knab_unsigned.csv": [
    "gpaulissen/ofxstatement-dutch/03a09889ca972c990a3d3aa99813518ac5c826af",
    "tests/samples/Knab_transactieoverzicht_ok.csv",
  ],
  "statements/ocbc_sgd.csv": [
    "bank2ynab/bank2ynab/3fbdbc51f31c6130edbecaf22f7e24757154f830",
    "test/test-data/TransactionHistory_20180418043121.csv",
  ],
};

/** Extracts and conversions. */
const RECIPES: Readonly<Record<string, Recipe>> = { ...BLS_RECIPES, ...CRYPTOGRAPHY_RECIPES, ...MARKET_RECIPES };

export function listVectors(): Vector[] {
  const lines = readFileSync(join(import.meta.dirname, "hashes.txt"), "utf8")
    .trim()
    .split(/\r?\n/);
  return lines.map((line) => {
    const [hash = "", file = ""] = line.split(" ");
    return { file, hash, recipe: RECIPES[file] ?? copyOf(file) };
  });
}

function copyOf(file: string): Recipe {
  const [repository, path] = COPIES[file] ?? COPIES[dirname(file)] ?? [];
  assert(repository !== undefined && path !== undefined, `${file} has a source`);
  return (download) => download(repository, file in COPIES ? path : `${path}/${basename(file)}`);
}
