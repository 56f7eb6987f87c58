/** What holds nothing of changing validator sets keeps the version that release 0.1.0 reads. The bytes themselves are in `test/conformance/`. */

import t from "tap";
import { blockCodec, proposalCodec } from "../../types/block.ts";
import { blockHeaderCodec } from "../../types/block_header.ts";
import { concatBytes } from "../../types/bytes.ts";
import { genesisCodec } from "../../types/genesis.ts";
import { DEFAULT_MEMBERS_PARAMETERS } from "../../types/members.ts";
import { validatorSetCodec } from "../../types/validator_set.ts";
import { closingHeader, endingBlock, endingProposal, seatedSet, tailHeader } from "../conformance/epoch_samples.ts";
import { block, genesis, header, proposal, validatorSet } from "../conformance/samples.ts";

t.test("E37: only what names a next set, a seat or members has the later version", async (t) => {
  const versionsOf = <T>(codec: { encode(value: T): Uint8Array }, ...values: readonly T[]) => values.map((value) => codec.encode(value)[0]);
  t.same(versionsOf(blockHeaderCodec, header, closingHeader, tailHeader), [3, 4, 4]);
  t.same(versionsOf(proposalCodec, proposal, endingProposal), [3, 4]);
  t.same(versionsOf(blockCodec, block, endingBlock), [3, 4]);
  t.same(versionsOf(validatorSetCodec, validatorSet, seatedSet), [2, 3]);
  t.same(versionsOf(genesisCodec, genesis, { ...genesis, members: DEFAULT_MEMBERS_PARAMETERS }), [3, 5]);
});

t.test("E37: an ordinary header in version 4, with zeros for the two fields, is refused: a header has one hash", async (t) => {
  const fields = blockHeaderCodec.encode(header).subarray(1);
  const closing = blockHeaderCodec.encode(closingHeader);
  t.same(closing.subarray(1, 1 + fields.length), fields, "the two fields stand last");
  const zeros = new Uint8Array(closing.length - 1 - fields.length);
  t.same(blockHeaderCodec.decode(concatBytes([Uint8Array.of(4), fields, zeros])), { ok: false, reason: "nonCanonical" });
});
