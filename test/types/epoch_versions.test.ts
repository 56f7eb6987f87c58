/** What holds nothing of changing validator sets keeps the version that release 0.1.0 reads. The bytes themselves are in `test/conformance/`. */

import t from "tap";
import { genesisAnswerOf, genesisOf } from "../../client/genesis.ts";
import { chainIdOf } from "../../crypto/hashes.ts";
import { genesisSchema, genesisToJson } from "../../node/config/genesis_file.ts";
import { genesisTemplateSchema } from "../../node/config/genesis_template.ts";
import { blockCodec, proposalCodec } from "../../types/blocks/block.ts";
import { blockHeaderCodec } from "../../types/blocks/block_header.ts";
import { concatBytes } from "../../types/bytes.ts";
import { type Genesis, genesisCodec } from "../../types/genesis.ts";
import { DEFAULT_MEMBERS_PARAMETERS } from "../../types/members/members.ts";
import { validatorSetCodec } from "../../types/votes/validator_set.ts";
import {
  activeSet,
  closingHeader,
  endingBlock,
  endingProposal,
  HASHED_MEMBERS_PARAMETERS,
  tailHeader,
} from "../conformance/epoch_samples.ts";
import { block, genesis, header, proposal, validatorSet } from "../conformance/samples.ts";

t.test("E37: only what names a next set, a member binding or members has the later version", async (t) => {
  const versionsOf = <T>(codec: { encode(value: T): Uint8Array }, ...values: readonly T[]) => values.map((value) => codec.encode(value)[0]);
  t.same(versionsOf(blockHeaderCodec, header, closingHeader, tailHeader), [3, 4, 4]);
  t.same(versionsOf(proposalCodec, proposal, endingProposal), [3, 4]);
  t.same(versionsOf(blockCodec, block, endingBlock), [3, 4]);
  t.same(versionsOf(validatorSetCodec, validatorSet, activeSet), [2, 3]);
  t.same(versionsOf(genesisCodec, genesis, { ...genesis, members: DEFAULT_MEMBERS_PARAMETERS }), [3, 5]);
});

t.test("E41: the height of epoch rules 2 is no part of the chain id, and a client reads a genesis with it", async (t) => {
  const [before, after] = [HASHED_MEMBERS_PARAMETERS, DEFAULT_MEMBERS_PARAMETERS].map((members) => ({ ...genesis, members }));
  const chainId = chainIdOf(before as Genesis);
  const json = genesisToJson(after as Genesis);
  t.same(genesisAnswerOf({ chainId, genesis: json })?.genesis.members, DEFAULT_MEMBERS_PARAMETERS);
  t.equal(genesisOf({ ...json, members: { ...json.members, epochRules2FromHeight: "soon" } }), undefined);
  t.equal(genesisTemplateSchema.parse({ members: {} }).members?.epochRules2FromHeight, 1, "a new chain begins with them");
  t.equal(genesisSchema.parse(genesisToJson(before as Genesis)).members?.epochRules2FromHeight, undefined, "an older file does not");
});

t.test("E37: an ordinary header in version 4, with zeros for the two fields, is refused: a header has one hash", async (t) => {
  const fields = blockHeaderCodec.encode(header).subarray(1);
  const closing = blockHeaderCodec.encode(closingHeader);
  t.same(closing.subarray(1, 1 + fields.length), fields, "the two fields stand last");
  const zeros = new Uint8Array(closing.length - 1 - fields.length);
  t.same(blockHeaderCodec.decode(concatBytes([Uint8Array.of(4), fields, zeros])), { ok: false, reason: "nonCanonical" });
});
