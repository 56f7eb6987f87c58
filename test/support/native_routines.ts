/** A validator's routines for hashes and signatures, for tests that open many chains. Importing this file installs those of the process. */

import { createBlstBackend } from "../../crypto/bls_blst.ts";
import { verifyEd25519 } from "../../crypto/ed25519_sodium.ts";
import { useHashPairs } from "../../crypto/hashes.ts";
import type { ChainRoutines } from "../../ledger/modules/test_chain.ts";
import { nativePairHasher } from "../../ledger/tables/pair_hasher_native.ts";
import { useNativeBytes } from "../../node/machine/native_bytes.ts";

useNativeBytes();
useHashPairs(nativePairHasher.hashPairs);

export const NATIVE_ROUTINES: ChainRoutines = { hasher: nativePairHasher, backends: { bls: createBlstBackend(), verifyEd25519 } };
