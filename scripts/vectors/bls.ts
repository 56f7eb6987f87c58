/** BLS12-381: one list for each operation, of cases that the sources keep in a file each. */

import { parse } from "yaml";
import type { Download } from "./download.ts";
import type { Recipe } from "./provide.ts";

/** It has a copy of ethereum/bls12-381-tests v0.1.1. */
const CONSTANTINE = "mratsim/constantine/e6bee85e8c7a89af279460e4ca03283d817d1ce9";
const CONSENSUS_TESTS = "ethereum/consensus-spec-tests/194a91fd9e6f97118156421aac4c80e6e47a9a7f";

/** A case's name in the source begins with its operation. */
const CASES: Readonly<Record<string, readonly string[]>> = {
  aggregate: ["0x0000000000000000000000000000000000000000000000000000000000000000", "infinity_signature", "na_signatures"],
  aggregate_verify: ["infinity_pubkey", "na_pubkeys_and_na_signature", "valid"],
  batch_verify: ["invalid_forged_signature_set", "valid_simple_signature_set"],
  deserialization_G1: [
    "fails_infinity_with_false_b_flag",
    "fails_not_in_G1",
    "fails_too_few_bytes",
    "fails_with_b_flag_and_a_flag_true",
    "fails_with_wrong_c_flag",
    "fails_x_greater_than_modulus",
    "succeeds_correct_point",
    "succeeds_infinity_with_true_b_flag",
  ],
  deserialization_G2: [
    "fails_infinity_with_false_b_flag",
    "fails_not_in_G2",
    "fails_too_few_bytes",
    "fails_with_b_flag_and_a_flag_true",
    "fails_with_wrong_c_flag",
    "fails_xim_greater_than_modulus",
    "fails_xre_greater_than_modulus",
    "succeeds_correct_point",
    "succeeds_infinity_with_true_b_flag",
  ],
  eth_aggregate_pubkeys: ["empty_list", "infinity_pubkey", "valid_e235e92e3a313f43", "valid_pubkeys"],
  eth_fast_aggregate_verify: [
    "extra_pubkey_4f079f946446fabf",
    "extra_pubkey_5a38e6b4017fe4dd",
    "na_pubkeys_and_infinity_signature",
    "na_pubkeys_and_zero_signature",
    "tampered_signature_3d7576f3c0e3570a",
    "valid_3d7576f3c0e3570a",
    "valid_5e745ad0c6199a6c",
  ],
  fast_aggregate_verify: [
    "extra_pubkey_4f079f946446fabf",
    "extra_pubkey_5a38e6b4017fe4dd",
    "infinity_pubkey",
    "tampered_signature_3d7576f3c0e3570a",
    "valid_3d7576f3c0e3570a",
    "valid_5e745ad0c6199a6c",
  ],
  sign: [
    "case_11b8c7cad5238946",
    "case_37286e1a6d1f6eb3",
    "case_84d45c9c7cca6b92",
    "case_c82df61aa3ee60fb",
    "case_f2ae1097e7d0e18b",
    "case_zero_privkey",
  ],
  verify: [
    "infinity_pubkey_and_infinity_signature",
    "tampered_signature_case_2ea479adf8c40300",
    "tampered_signature_case_3208262581c8fc09",
    "tampered_signature_case_6eeb7c52dfd9baf0",
    "tampered_signature_case_d34885d766d5f705",
    "valid_case_195246ee3bd3b6ec",
    "valid_case_2f09d443ab8a3ac2",
    "valid_case_6b3b17f6962a490c",
    "valid_case_8761a0b7e920c323",
    "valid_case_e8a50c445c855360",
    "wrong_pubkey_case_195246ee3bd3b6ec",
    "wrong_pubkey_case_2f09d443ab8a3ac2",
    "wrong_pubkey_case_6b3b17f6962a490c",
    "wrong_pubkey_case_8761a0b7e920c323",
    "wrong_pubkey_case_e8a50c445c855360",
  ],
};

export const BLS_RECIPES: Readonly<Record<string, Recipe>> = Object.fromEntries(
  Object.keys(CASES).map((operation) => [`bls12-381/${operation}.json`, (download: Download) => listOf(operation, download)]),
);

async function listOf(operation: string, download: Download): Promise<string> {
  const cases = (CASES[operation] ?? []).map(async (ending) => {
    const name = `${operation.replace(/_G\d$/, "")}_${ending}`;
    const bytes = await (operation.startsWith("eth_")
      ? download(CONSENSUS_TESTS, `tests/general/altair/bls/${operation}/bls/${name}/data.yaml`)
      : download(CONSTANTINE, `tests/protocol_blssig_pop_on_bls12381_g2_test_vectors_v0.1.1/${operation}/${name}.json`));
    // JSON is YAML too.
    const { input, output } = parse(bytes.toString()) as { readonly input: unknown; readonly output: unknown };
    return { name, input, output };
  });
  return JSON.stringify(await Promise.all(cases));
}
