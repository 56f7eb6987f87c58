/** Arbitrary evidence of bridges. */

import * as fc from "fast-check";
import { blockHeaders, certificatesOf, hashes, integersFrom, record, validatorSets } from "../../../test/support/arbitraries.ts";
import type { ChainId } from "../../../types/ids.ts";

const bytes = fc.uint8Array({ maxLength: 40 });

const finalities = record({
  set: validatorSets.map((set) => ({ ...set, validators: set.validators.slice(0, 2) })),
  headers: fc.array(blockHeaders, { minLength: 1, maxLength: 2 }),
  // FF14: the codec refuses the kinds of fast finality.
  certificate: certificatesOf(fc.constantFrom("vote", "commit", "timeout")),
});

const proofs = record({
  record: bytes,
  results: bytes,
  first: integersFrom(0),
  previous: hashes(),
  packets: fc.array(bytes, { maxLength: 2 }),
  next: bytes,
});

export const bridgeEvidences = record({
  chainId: hashes<ChainId>(),
  finalities: fc.array(finalities, { minLength: 1, maxLength: 2 }),
  proofs: fc.option(proofs, { nil: undefined }),
});
