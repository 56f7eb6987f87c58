/** R13 and domain separation: changing any one thing that a signature is about changes the signed bytes. */

import * as fc from "fast-check";
import t from "tap";
import { bytesEqual, concatBytes, toHex } from "../../types/bytes.ts";
import { type BlockHash, type ChainId, Epoch, Height, type ValidatorSetHash, View } from "../../types/ids.ts";
import { proposalSigningBytes, type SigningDomain, TAGS, transactionSigningBytes, voteSigningBytes } from "../../types/votes/signing.ts";
import type { VotePayload } from "../../types/votes/vote.ts";
import { ballots } from "../support/arbitraries.ts";
import { holds } from "../support/property.ts";

const domain: SigningDomain = {
  chainId: "11".repeat(32) as ChainId,
  epoch: Epoch.of(1),
  validatorSetHash: "22".repeat(32) as ValidatorSetHash,
};
const votePayload: VotePayload = {
  kind: "vote",
  epoch: Epoch.of(1),
  view: View.of(7),
  height: Height.of(5),
  blockHash: "33".repeat(32) as BlockHash,
};

t.test("TAGS: 16 bytes each, all different, none another's beginning", async (t) => {
  const tags = Object.values(TAGS);
  t.ok(tags.every((tag) => tag.length === 16));
  t.equal(new Set(tags.map((tag) => toHex(tag))).size, tags.length);
});

t.test("voteSigningBytes: R13, another chain, epoch, set, view, kind, height or block, other bytes", async (t) => {
  const original = toHex(voteSigningBytes(domain, votePayload));
  const changed = [
    voteSigningBytes({ ...domain, chainId: "44".repeat(32) as ChainId }, votePayload),
    voteSigningBytes({ ...domain, epoch: Epoch.of(2) }, votePayload),
    voteSigningBytes({ ...domain, validatorSetHash: "44".repeat(32) as ValidatorSetHash }, votePayload),
    voteSigningBytes(domain, { ...votePayload, view: View.of(8) }),
    voteSigningBytes(domain, { ...votePayload, kind: "commit" }),
    voteSigningBytes(domain, { ...votePayload, kind: "timeout" }),
    voteSigningBytes(domain, { ...votePayload, height: Height.of(6) }),
    voteSigningBytes(domain, { ...votePayload, blockHash: "44".repeat(32) as BlockHash }),
  ].map((bytes) => toHex(bytes));
  t.equal(new Set([original, ...changed]).size, changed.length + 1);
});

t.test("voteSigningBytes: any two vote payloads, the same 136 bytes exactly when they are the same vote payload", async (t) => {
  const property = fc.property(ballots, ballots, (left, right) => {
    const [first, second] = [voteSigningBytes(domain, left), voteSigningBytes(domain, right)];
    // The epoch under the signature is the domain's, not the vote payload's.
    const isSame =
      left.kind === right.kind && left.view === right.view && left.height === right.height && left.blockHash === right.blockHash;
    return first.length === 136 && bytesEqual(first, second) === isSame;
  });
  await holds(t, property, 200);
});

t.test("proposalSigningBytes: R13, another view, block or domain, other bytes; never a vote payload's", async (t) => {
  const variants = [
    proposalSigningBytes(domain, votePayload.view, votePayload.blockHash),
    proposalSigningBytes(domain, View.of(8), votePayload.blockHash),
    proposalSigningBytes(domain, votePayload.view, "44".repeat(32) as BlockHash),
    proposalSigningBytes({ ...domain, epoch: Epoch.of(2) }, votePayload.view, votePayload.blockHash),
    proposalSigningBytes({ ...domain, chainId: "44".repeat(32) as ChainId }, votePayload.view, votePayload.blockHash),
    proposalSigningBytes({ ...domain, validatorSetHash: "44".repeat(32) as ValidatorSetHash }, votePayload.view, votePayload.blockHash),
    voteSigningBytes(domain, votePayload),
  ];
  t.equal(new Set(variants.map((bytes) => toHex(bytes))).size, variants.length);
});

t.test("transactionSigningBytes: the tag in front of the payload", async (t) => {
  await holds(
    t,
    fc.property(fc.uint8Array({ maxLength: 50 }), (payload) =>
      bytesEqual(transactionSigningBytes(payload), concatBytes([TAGS.transaction, payload])),
    ),
    20,
  );
});
