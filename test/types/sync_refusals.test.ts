/** What decoding requests and their responses refuses beyond form: what was never to be asked, and answers that lack their proof. */

import * as fc from "fast-check";
import t from "tap";
import { type Block, PLAIN_BLOCK } from "../../types/blocks/block.ts";
import { concatBytes } from "../../types/bytes.ts";
import { Height, View, ZERO_HASH } from "../../types/ids.ts";
import { BLOCK_DECRYPTIONS_MAX, PAGE_HEADERS_MAX, RANGE_BLOCKS_MAX, RANGE_CERTIFICATES_MAX } from "../../types/limits.ts";
import { answerBytesMax, syncResponseCodec } from "../../types/sync/sync.ts";
import { syncRequestCodec } from "../../types/sync/sync_request.ts";
import { timeoutPayload } from "../../types/votes/vote.ts";
import * as arbitraries from "../support/arbitraries.ts";

/** One value of an arbitrary, always the same. */
async function sampleOf<T>(values: fc.Arbitrary<T>): Promise<T> {
  const [value] = await fc.sample(values, { numRuns: 1, seed: 7 });
  return value as T;
}

const header = {
  ...(await sampleOf(arbitraries.blockHeaders)),
  view: View.of(9),
  parentView: View.of(8),
  height: Height.of(5),
  executedHeight: Height.of(4),
  ...PLAIN_BLOCK,
};
const quorum = await sampleOf(arbitraries.certificates.filter(({ ballot }) => ballot.kind === "vote"));
const commit = { ...quorum, ballot: { ...quorum.ballot, kind: "commit" as const } };
const timeout = { ...quorum, ballot: timeoutPayload(quorum.ballot.epoch, quorum.ballot.view) };
const block: Block = {
  header: { ...header, transactionCount: 1 },
  parentCertificate: quorum,
  timeoutCertificates: [timeout],
  transactions: [Uint8Array.of(1)],
  lists: [],
  signature: new Uint8Array(64),
};

t.test("SyncRequest: fields of another type, ranges without end, refused", async (t) => {
  const table: readonly (readonly [string, object])[] = [
    ["views backwards", { type: "timeoutCertificates", fromView: 2, toView: 1 }],
    ["more views than a range", { type: "timeoutCertificates", fromView: 0, toView: RANGE_CERTIFICATES_MAX }],
    ["transactions without a hash", { type: "transactions", hashes: [] }],
    ["headers from genesis", { type: "headers", fromHeight: 0, last: undefined }],
    ["blocks without a hash", { type: "blocks", fromHeight: 1, hashes: [], openingsFrom: 0 }],
    [
      "more blocks by hash than a range",
      { type: "blocks", fromHeight: 1, hashes: Array(RANGE_BLOCKS_MAX + 1).fill(ZERO_HASH), openingsFrom: 0 },
    ],
    ["the rest of two blocks", { type: "blocks", fromHeight: 1, hashes: [ZERO_HASH, ZERO_HASH], openingsFrom: 1 }],
    ["openings that no block has", { type: "blocks", fromHeight: 1, hashes: [ZERO_HASH], openingsFrom: BLOCK_DECRYPTIONS_MAX }],
  ];
  for (const [what, request] of table) {
    t.same(syncRequestCodec.decode(syncRequestCodec.encode(request as never)).ok, false, what);
  }
  const status = syncRequestCodec.encode({ type: "status" });
  for (const type of [1, 2, 4, 5, 6, 8, 255])
    t.equal(syncRequestCodec.decode(status.with(1, type)).ok, false, `nothing asked under type ${type}`);
  for (let position = 2; position < 18; position++) {
    const withRange = status.slice();
    withRange[position] = 1;
    t.equal(syncRequestCodec.decode(withRange).ok, false, `status with a range, byte ${position}`);
  }
  t.equal(syncRequestCodec.decode(concatBytes([status, new Uint8Array(32)])).ok, false, "status with a hash");
});

t.test("SyncResponse: a range without its proof, with the wrong proof, or fields of another type, refused", async (t) => {
  const table: readonly (readonly [string, object])[] = [
    ["a header that is refused alone", { type: "headers", headers: [{ ...header, height: 0 }], certificate: commit }],
    ["headers under a timeout certificate", { type: "headers", headers: [header], certificate: timeout }],
    ["headers under a vote certificate", { type: "headers", headers: [header], certificate: quorum }],
    ["a proof without headers", { type: "headers", headers: [], certificate: commit }],
    ["blocks without openings", { type: "blocks", blocks: [block], openings: [] }],
    ["openings of two unnamed blocks", { type: "blocks", blocks: [], openings: [[], []] }],
    ["a block that is refused alone", { type: "block", block: { ...block, transactions: [] } }],
    [
      "a certificate that is refused alone",
      { type: "timeoutCertificates", certificates: [{ ...commit, ballot: { ...commit.ballot, height: 0, blockHash: ZERO_HASH } }] },
    ],
  ];
  for (const [what, response] of table) {
    t.equal(syncResponseCodec.decode(syncResponseCodec.encode(response as never)).ok, false, what);
  }
  // The type byte says whose fields may be used: any other type must refuse the same fields.
  const bytes = syncResponseCodec.encode({ type: "transactions", transactions: [Uint8Array.of(1)] });
  t.ok(syncResponseCodec.decode(bytes).ok);
  for (const type of [0, 1, 2, 3, 5, 255])
    t.equal(syncResponseCodec.decode(bytes.with(1, type)).ok, false, `transactions under type ${type}`);
});

t.test("answerBytesMax: a full page of headers with its proof, and a full range of TCs, fit", async (t) => {
  const page = { type: "headers", headers: Array(PAGE_HEADERS_MAX).fill(header), certificate: commit } as const;
  const range = { type: "timeoutCertificates", certificates: Array(RANGE_CERTIFICATES_MAX).fill(timeout) } as const;
  for (const answer of [page, range]) t.ok(syncResponseCodec.encode(answer).length <= answerBytesMax(answer.type));
});
