/** D13, SP6: between validators a proposal names runs of batches in place of their hashes. The receiver puts the hashes back, and nothing
 *  above the link sees a difference. Whoever still lacks a batch after a wait asks the proposer for the whole proposal, and gets the next
 *  few whole as well. So an author who withholds a batch costs a wait and a round trip now and then. The simulator runs this code too.
 *
 *  | what                        | limit                      | at the limit                           |
 *  |-----------------------------|----------------------------|----------------------------------------|
 *  | hashes of batches           | `namedHashesMax`           | the largest author's oldest batch goes |
 *  | proposals that wait         | one of each peer           | the older one is asked for whole       |
 *  | bytes made from runs        | `expandedBytesPerSecond`   | the proposal is asked for whole        |
 *  | our proposals to send whole | KEPT_MAX, once to each peer| the request is ignored                 | */

import { hashEach, isHashed } from "../../crypto/hashes.ts";
import type { Proposal } from "../../types/blocks/block.ts";
import { transactionsOffsetIn } from "../../types/blocks/block_parts.ts";
import { columnOf, type HashColumn } from "../../types/collections/hash_column.ts";
import type { BatchId, ValidatorIndex } from "../../types/ids.ts";
import { FRAME_BYTES_MAX } from "../../types/limits.ts";
import type { NetworkLimits } from "../limits.ts";
import { createRateLimiter, type RateLimiter } from "../rate_limiter.ts";
import { CONTROL_RUNS, tokenOf } from "../wire.ts";
import { BatchDirectory } from "./batch_directory.ts";
import { decodeRuns, encodeRuns, encodeWholeRequest, expandRuns, type RunsFrame } from "./runs_frame.ts";

export interface ProposalRunsOptions {
  readonly limits: Pick<NetworkLimits, "batchWaitMs" | "namedHashesMax" | "expandedBytesPerSecond">;
  readonly nowMs: () => number;
  readonly after: (ms: number, act: () => void) => void;
  /** This and the next two take a frame without its length. */
  readonly ask: (to: ValidatorIndex, request: Uint8Array) => void;
  readonly sendWhole: (to: ValidatorIndex, whole: Uint8Array) => void;
  /** A peer's proposal, as if it had come whole. */
  readonly onWhole: (from: ValidatorIndex, whole: Uint8Array) => void;
  readonly onMalformed: (from: ValidatorIndex) => void;
}

export interface ProposalRuns {
  /** A batch that went over the links, from a peer or from us. */
  noteBatch(author: ValidatorIndex | "self", hashes: HashColumn): void;
  /** W16: the same for a peer's batch that the admission thread may be hashing. It is hashed here only if a proposal needs it first. */
  noteTransactions(author: ValidatorIndex, transactions: readonly Uint8Array[]): void;
  /** The frame of runs for our proposal; undefined if it has no runs. `encode` gives its whole frame. */
  shorten(proposal: Proposal, encode: () => Uint8Array): Uint8Array | undefined;
  /** False for a peer that lately lacked a batch. */
  takesRuns(peer: ValidatorIndex): boolean;
  /** Takes either control frame. */
  onFrame(from: ValidatorIndex, body: Uint8Array): void;
}

/** So many of our proposals with runs are kept for peers that ask. */
const KEPT_MAX = 4;
/** After its request a peer gets so many of them whole. */
const WHOLE_COUNT = 8;
/** So many batches may wait for the admission thread to hash them. */
const UNNOTED_MAX = 128;
const SERIALS = 2 ** 32;

interface Waiting {
  readonly frame: RunsFrame;
  readonly missing: Set<BatchId>;
}

export function createProposalRuns(options: ProposalRunsOptions): ProposalRuns {
  const { limits, nowMs } = options;
  const directory = new BatchDirectory<ValidatorIndex | "self">(limits.namedHashesMax);
  const kept: { readonly serial: number; readonly whole: Uint8Array; readonly served: Set<ValidatorIndex> }[] = [];
  const wholeUntil = new Map<ValidatorIndex, number>();
  const waiting = new Map<ValidatorIndex, Waiting>();
  /** The peers whose timer runs. One that sends incomplete proposals in quick succession gets no timer for each. */
  const timed = new Set<ValidatorIndex>();
  const rates = new Map<ValidatorIndex, RateLimiter>();
  const unnoted = new Map<readonly Uint8Array[], ValidatorIndex>();
  let shortened = 0;

  function askForWhole(from: ValidatorIndex, { serial }: RunsFrame): void {
    waiting.delete(from);
    options.ask(from, encodeWholeRequest(serial));
  }

  const missingOf = ({ runs }: RunsFrame): Set<BatchId> =>
    new Set(runs.map(({ batch }) => batch).filter((id) => directory.get(id) === undefined));

  function expand(from: ValidatorIndex, frame: RunsFrame): void {
    const rate =
      rates.get(from) ?? createRateLimiter({ perSecond: limits.expandedBytesPerSecond, burst: 4 * FRAME_BYTES_MAX, nowMs: nowMs() });
    rates.set(from, rate);
    // A batch may have been forgotten during the wait for another.
    if (missingOf(frame).size > 0 || !rate.take(frame.wholeBytes, nowMs())) return askForWhole(from, frame);
    waiting.delete(from);
    const whole = expandRuns(frame, (id) => directory.get(id));
    // An id binds the length of its batch, so no honest peer names a run beyond it.
    if (whole === undefined) options.onMalformed(from);
    else options.onWhole(from, whole);
  }

  function noteBatch(author: ValidatorIndex | "self", hashes: HashColumn): void {
    const id = directory.add(author, hashes);
    if (id === undefined) return;
    for (const [from, { frame, missing }] of waiting) if (missing.delete(id) && missing.size === 0) expand(from, frame);
  }

  function noteUnnoted(which: "all" | "hashed"): void {
    for (const [transactions, author] of unnoted) {
      if (which === "hashed" && !isHashed(transactions)) continue;
      unnoted.delete(transactions);
      noteBatch(author, hashEach(transactions));
    }
  }

  function onRuns(from: ValidatorIndex, body: Uint8Array): void {
    const frame = decodeRuns(body);
    if (frame === undefined) return options.onMalformed(from);
    const older = waiting.get(from);
    if (older !== undefined) askForWhole(from, older.frame);
    noteUnnoted("hashed");
    if (unnoted.size > 0 && missingOf(frame).size > 0) noteUnnoted("all");
    const missing = missingOf(frame);
    if (missing.size === 0) return expand(from, frame);
    if (timed.has(from)) return askForWhole(from, frame);
    waiting.set(from, { frame, missing });
    timed.add(from);
    options.after(limits.batchWaitMs, () => {
      timed.delete(from);
      if (waiting.has(from)) askForWhole(from, frame);
    });
  }

  function onRequest(from: ValidatorIndex, body: Uint8Array): void {
    const serial = tokenOf(body);
    if (serial === undefined) return options.onMalformed(from);
    wholeUntil.set(from, shortened + WHOLE_COUNT);
    const proposal = kept.find((each) => each.serial === serial);
    if (proposal === undefined || proposal.served.has(from)) return;
    proposal.served.add(from);
    options.sendWhole(from, proposal.whole);
  }

  return {
    noteBatch,
    noteTransactions(author, transactions) {
      unnoted.set(transactions, author);
      noteUnnoted(waiting.size > 0 || unnoted.size > UNNOTED_MAX ? "all" : "hashed");
    },
    shorten(proposal, encode) {
      noteUnnoted("hashed");
      const runs = directory.runsIn(columnOf(proposal.transactionHashes));
      if (runs.length === 0) return undefined;
      const whole = encode();
      const serial = ++shortened % SERIALS;
      kept.push({ serial, whole, served: new Set() });
      if (kept.length > KEPT_MAX) kept.shift();
      return encodeRuns({ serial, whole, columnAt: 1 + transactionsOffsetIn(whole.subarray(1), proposal.header), runs });
    },
    takesRuns: (peer) => shortened > (wholeUntil.get(peer) ?? 0),
    onFrame: (from, body) => (body[0] === CONTROL_RUNS ? onRuns(from, body) : onRequest(from, body)),
  };
}
