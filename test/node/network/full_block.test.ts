/** The largest block that there can be, at real size: its body is full, and 32 validators could open none of its sealed transactions. With what proves that
 *  it exceeds one answer, so it travels in parts; here through the codecs, as on the wire. */

import t from "tap";
import { hashHeader } from "../../../crypto/hashes.ts";
import type { FinalityEntry, OperationEntry } from "../../../engine/replica/interface.ts";
import { listQuorumOf } from "../../../engine/replica/sealing/sealing.ts";
import { createSyncServer } from "../../../node/network/sync_server.ts";
import type { Block } from "../../../types/blocks/block.ts";
import { Height, ValidatorIndex } from "../../../types/ids.ts";
import {
  BLOCK_BODY_BYTES_MAX,
  BLOCK_SEALED_MAX,
  RANGE_BYTES_MAX,
  RESPONSE_BYTES_MAX,
  SEALED_LANE_BYTES_MAX,
  TRANSACTION_BYTES_MAX,
} from "../../../types/limits.ts";
import type { DecryptionResult, KeyId } from "../../../types/sealing/sealing.ts";
import { syncResponseCodec } from "../../../types/sync/sync.ts";
import { type SyncRequest, syncRequestCodec } from "../../../types/sync/sync_request.ts";
import { createFixture, headerOver, payloadOf } from "../../support/consensus_fixture.ts";
import { NO_SNAPSHOTS } from "../../support/no_snapshots.ts";

const VALIDATORS = 32;
const SEALED_BYTES = SEALED_LANE_BYTES_MAX / BLOCK_SEALED_MAX;
const OPEN_COUNT = (BLOCK_BODY_BYTES_MAX - SEALED_LANE_BYTES_MAX) / TRANSACTION_BYTES_MAX;

const openings: readonly DecryptionResult[] = Array.from({ length: BLOCK_SEALED_MAX }, (_, position) => ({
  type: "failed",
  shares: Array.from({ length: listQuorumOf(VALIDATORS) }, (_share, validator) => ({
    validator: ValidatorIndex.of(validator),
    share: new Uint8Array(32).fill(position),
    proof: new Uint8Array(64).fill(validator),
  })),
}));

const block: Block = {
  header: headerOver(undefined, 1, {
    count: VALIDATORS,
    change: {
      sealedCount: BLOCK_SEALED_MAX,
      transactionCount: BLOCK_SEALED_MAX + OPEN_COUNT,
      bodyBytes: BLOCK_BODY_BYTES_MAX,
      keyId: "11".repeat(32) as KeyId,
    },
  }),
  parentCertificate: undefined,
  timeoutCertificates: [],
  transactions: [
    ...Array.from({ length: BLOCK_SEALED_MAX }, () => new Uint8Array(SEALED_BYTES)),
    ...Array.from({ length: OPEN_COUNT }, () => new Uint8Array(TRANSACTION_BYTES_MAX)),
  ],
  lists: [],
  signature: new Uint8Array(64),
};

t.test("createSyncServer: a full block of failed sealed transactions with 32 validators, arrives whole in several responses", async (t) => {
  const blockHash = hashHeader(block.header);
  const height = Height.of(1);
  const certificate = createFixture([1, 1, 1, 1]).certificate(payloadOf("commit", block.header), [0, 1, 2]);
  const finality: FinalityEntry = { height, blockHash, view: block.header.view, certificate };
  const serve = createSyncServer({
    store: {
      boundary: () => undefined,
      finalHeight: height,
      finality: () => finality,
      blockAt: () => block,
      blockByHash: () => block,
      heightOf: () => height,
      operation: () => ({ height, blockHash, openings }) as unknown as OperationEntry,
      snapshots: NO_SNAPSHOTS,
    },
    commonHeightsApart: 4_096,
    answerBytesMax: RANGE_BYTES_MAX,
    replica: { answer: () => undefined, heldBlock: () => undefined, isJustified: () => true },
    currentStatus: () => {
      throw new Error("nobody asks for it");
    },
  });
  const got: DecryptionResult[] = [];
  let answers = 0;
  for (let last = 1; last > 0 && got.length < BLOCK_SEALED_MAX; answers++) {
    const request: SyncRequest = { type: "blocks", fromHeight: height, hashes: [blockHash], openingsFrom: got.length };
    const asked = syncRequestCodec.decode(syncRequestCodec.encode(request));
    if (!asked.ok) throw new Error(asked.reason);
    const bytes = syncResponseCodec.encode(await serve(asked.value));
    t.ok(bytes.length <= RESPONSE_BYTES_MAX, `answer ${answers + 1} has ${bytes.length} bytes`);
    const answer = syncResponseCodec.decode(bytes);
    if (!answer.ok || answer.value.type !== "blocks") throw new Error("it is no answer");
    t.equal(answer.value.blocks.length, answers === 0 ? 1 : 0, "the block itself comes once");
    const [part = []] = answer.value.openings;
    got.push(...part);
    last = part.length;
  }
  t.ok(answers > 1, `${answers} answers`);
  t.ok(got.length === BLOCK_SEALED_MAX && got.every((opening, position) => isSame(opening, openings[position])), "all of them, in order");
});

const isSame = (left: DecryptionResult, right: DecryptionResult | undefined): boolean =>
  left.type === "failed" &&
  right?.type === "failed" &&
  left.shares.length === right.shares.length &&
  left.shares[0]?.share[0] === right.shares[0]?.share[0];
