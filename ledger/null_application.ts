/** The null application orders opaque bytes and gives them no meaning: the second implementation behind `Application`, and what
 *  the ordering benchmarks run. It has no senders, nonces or fees, and keeps no transaction.
 *
 *  NA1 a transaction is 1 to TRANSACTION_BYTES_MAX bytes, never expires, and always succeeds. NA2 the root is a running hash over
 *  height, time and body root, so two nodes agree on it exactly when they executed the same blocks. NA3 `check` refuses nothing: the
 *  replica remembers what was ordered lately. */

import { bodyRootOf, hashTransaction, sha256 } from "../crypto/hashes.ts";
import type {
  Application,
  CheckResult,
  ChunkName,
  ExecutableBlock,
  ExecutionResult,
  ParseResult,
  SnapshotPlan,
  StateSnapshot,
} from "../types/application.ts";
import { createQuery, NO_FEES } from "../types/application.ts";
import { assert } from "../types/assert.ts";
import { asciiBytes, concatBytes, fromHex, toHex } from "../types/bytes.ts";
import { hashesOf } from "../types/collections/hash_column.ts";
import { type ChainId, Height, type StateRoot } from "../types/ids.ts";
import { TRANSACTION_BYTES_MAX } from "../types/limits.ts";
import type { FinalityMode } from "../types/modules/fast_finality.ts";
import { changesOf } from "../types/revisions.ts";
import { bytesOfChunk } from "../types/sync/chunk.ts";
import { NO_SENDER, type PlainReader } from "../types/transactions/plain.ts";
import { type Outcome, ReceiptColumn } from "../types/transactions/receipt_column.ts";

/** FF15: the chain id does not cover the finality, so the root does. */
const ROOT_TAGS: Readonly<Record<FinalityMode, Uint8Array>> = {
  standard: asciiBytes("sealstone null application/1"),
  fast: asciiBytes("sealstone null application, fast/1"),
};
const EXPIRY_NEVER = Height.of(Number.MAX_SAFE_INTEGER);
const SUCCESS: Outcome = { code: 0, operationCodes: [0] };
const SNAPSHOT_BYTES = 40;

export interface NullApplicationOptions {
  readonly chainId: ChainId;
  readonly finality?: FinalityMode;
  /** RV1: that of the genesis, for good, since no plan is executed. Left out: 0. */
  readonly revision?: number;
}

export function createNullApplication(options: NullApplicationOptions): Application {
  const { chainId, finality = "standard", revision = 0 } = options;
  const rootTag = ROOT_TAGS[finality];
  const changes = changesOf(revision);
  const queries = { fastFromHeight: () => (finality === "fast" ? Height.ZERO : undefined), changesAt: () => changes };
  let height = Height.ZERO;
  let root: Uint8Array = sha256(concatBytes([rootTag, fromHex(chainId)]));

  function execute(block: ExecutableBlock): ExecutionResult {
    assert(block.height === Height.next(height), "blocks are executed in order of height");
    assert(block.opened.length === 0, "opaque bytes are never sealed");
    assert(block.built === undefined && block.bundle === undefined, "nobody builds blocks of opaque bytes");
    const hashes = hashesOf(block.transactions);
    const bodyRoot = fromHex(bodyRootOf(hashes));
    root = sha256(concatBytes([rootTag, root, uint64(block.height), uint64(block.timeMs), bodyRoot]));
    height = block.height;
    return { stateRoot: toHex<StateRoot>(root), receipts: new ReceiptColumn(hashes, new Array<Outcome>(hashes.length).fill(SUCCESS)) };
  }

  function snapshot(): StateSnapshot {
    const state = concatBytes([root, uint64(height)]);
    const manifest = sha256(state);
    return { height, root: toHex<StateRoot>(root), manifest, chunks: [state], names: [toHex<ChunkName>(manifest)] };
  }

  /** The manifest names the state, which begins with its own root. */
  function planOf(manifest: Uint8Array, wanted: StateRoot): SnapshotPlan {
    const name = toHex<ChunkName>(manifest);
    const isChunk = (index: number, chunk: Uint8Array): boolean =>
      index === 0 && toHex(sha256(chunk)) === name && toHex(chunk.subarray(0, 32)) === wanted;
    return { names: [name], isChunk };
  }

  function restore(from: StateSnapshot): boolean {
    const [state] = from.chunks.map(bytesOfChunk);
    if (state === undefined || from.chunks.length !== 1 || state.length !== SNAPSHOT_BYTES) return false;
    const isListed = toHex(sha256(state)) === toHex(from.manifest);
    const isWanted = toHex(state.subarray(0, 32)) === from.root && toHex(state.subarray(32)) === toHex(uint64(from.height));
    if (!isListed || !isWanted) return false;
    root = state.slice(0, 32);
    height = from.height;
    return true;
  }

  return {
    name: "null",
    chainId,
    get height() {
      return height;
    },
    get root() {
      return toHex<StateRoot>(root);
    },
    takesSealed: false,
    takesBids: false,
    takesCandidates: false,
    query: createQuery(() => queries),
    parse,
    check: () => OK,
    plain: PLAIN,
    execute,
    describeCode: (code) => (code === 0 ? "ok" : `unknown code ${code}`),
    snapshot,
    planOf,
    restore,
  };
}

const OK: CheckResult = { ok: true };

const PLAIN: PlainReader = {
  read(_bytes, start, end, into) {
    into.expiryHeight = EXPIRY_NEVER;
    into.operationCount = 1;
    into.nonce = 0;
    into.senderAt = NO_SENDER;
    return end > start && end - start <= TRANSACTION_BYTES_MAX;
  },
  signatureOf: () => undefined,
  check: () => OK,
  fees: () => NO_FEES,
  spending: () => 0n,
  hidesSpending: () => false,
};

function parse(bytes: Uint8Array): ParseResult {
  if (bytes.length === 0) {
    return { ok: false, refusal: { code: "empty", canRetry: false, advice: "Send at least one byte." } };
  }
  if (bytes.length > TRANSACTION_BYTES_MAX) {
    return { ok: false, refusal: { code: "oversize", canRetry: false, advice: `Send at most ${TRANSACTION_BYTES_MAX} bytes.` } };
  }
  const hash = hashTransaction(bytes);
  return {
    ok: true,
    transaction: { hash, bytes, sender: "", nonce: 0, expiryHeight: EXPIRY_NEVER, operationCount: 1 },
    signature: undefined,
  };
}

function uint64(value: number): Uint8Array {
  const bytes = new Uint8Array(8);
  new DataView(bytes.buffer).setBigUint64(0, BigInt(value), true);
  return bytes;
}
