/** Keeps the state at a height whose root a final header names, with that header and its own certificate, so that proofs can be verified.
 *
 *  Nobody knows in advance which roots will be named: a leader names the height that it has executed when it proposes. So the current state is
 *  frozen and kept until a header names its height. If a header names a later height first, a newer state is frozen.
 *
 *  SP14: on a busy chain most heights are never named, and most headers have no certificate of their own. The pattern repeats, so it can miss
 *  the frozen state every time. After a few misses consecutive states are frozen, and the node checks every block's certificate.
 *
 *  CL32: a read of the certified state asks for a header. Only one follows a sealed block. So consecutive states are frozen from that
 *  block on, until one of them is certified. Where that was not done, during a rest or a replay, the state is frozen before a small block.
 *  After open transactions the state is frozen only before an empty block.
 *
 *  FF14: with fast finality few headers have a CC, so the newest state under one is kept too. Under load those headers name multiples of
 *  16, which are frozen as they are executed. A Byzantine leader can make them name a later height, so after a miss the next few are
 *  frozen too. A heartbeat may name any height, so consecutive states are always frozen. */

import { PROVEN_HEIGHTS_APART } from "../../../consensus/link_finality.ts";
import type { FinalizedBlock } from "../../../engine/replica/interface.ts";
import type { FrozenAccounts } from "../../../ledger/proofs/frozen_accounts.ts";
import { type BlockHeader, blockHeaderCodec } from "../../../types/blocks/block.ts";
import type { Height } from "../../../types/ids.ts";
import { EXECUTION_LAG_MAX } from "../../../types/limits.ts";
import type { FastChoice } from "../../../types/rpc/values.ts";
import { ORDINARY_HEIGHTS_APART } from "../../../types/votes/fast_finality.ts";
import { type Certificate, certificateCodec } from "../../../types/votes/vote.ts";
import type { CertifiedState } from "../../modules/service.ts";

interface NamedState {
  readonly accounts: FrozenAccounts;
  readonly header: BlockHeader;
  readonly certificate: Certificate;
  encoded?: CertifiedState;
}

export type HeaderListener = (height: Height, how?: { readonly isAwaited: true }) => void;

export interface CertifiedAccounts {
  /** Undefined until a header names a state after startup, which takes a block or two on a live chain. */
  readonly latest: NamedState | undefined;
  /** Like `latest`, with the header and certificate encoded once for all requests between two blocks. Without `fast`, under a CC. */
  readonly encoded: (choice?: FastChoice) => CertifiedState | undefined;
  /** SP14: true while frozen states keep being missed, or clients wait for proofs. Every block then needs its own certificate. */
  readonly isStale: () => boolean;
  /** CL31: a client waits for a proof. `isMissing`: its state is not certified yet. */
  readonly noteAwaited: (wait: { readonly isMissing: boolean }) => void;
  /** CL32: `listener` gets the executed height at the first call of `encoded` after each block, and at the first wait for a missing state. */
  readonly onRead: (listener: HeaderListener) => void;
  /** Call before the ledger executes a block, also in a replay. */
  noteNext(block: Pick<BlockHeader, "height" | "transactionCount" | "sealedCount">): void;
  /** Call while the ledger stands at `height`. */
  noteExecuted(height: Height, nowMs: number): void;
  /** TH11: call before the ledger leaves a height that has a checked CC, since `noteFinal` of that height may come later. */
  readonly noteProven: (height: Height, nowMs: number) => void;
  /** Call with executed blocks, in order. */
  noteFinal(blocks: readonly Pick<FinalizedBlock, "blockHash" | "header" | "certificate">[], nowMs: number): void;
}

/** After a freeze, heavily written pages of this many records are copied, at about 20 µs each. Resting for each page limits that cost to
 *  a fiftieth of the time, and makes a proof two seconds old on a chain with a million accounts. */
const PAGE_RECORDS = 512;
const REST_MS_PER_PAGE = 1;
/** CL32: a sealed block with at most this many transactions ends the rest. Such blocks write few pages, and no other may follow. */
const SMALL_BLOCK_TRANSACTIONS_MAX = 16;
/** Single misses are usual, and not worth more checks. */
const STALE_MISSES = 3;
/** CL31: a waiting client counts for so many blocks. Its proof needs two or three. */
const AWAITED_BLOCKS = 8;
/** FF1: a run of ordinary blocks names heights from the multiple up to just below its first block, which is rarely further above it. */
const RUN_HEIGHTS_MAX = 4;
/** Enough for the execution lag of a header with content. */
const MULTIPLES_MAX = RUN_HEIGHTS_MAX * (EXECUTION_LAG_MAX / ORDINARY_HEIGHTS_APART + 1);

/** `isFast`: whether fast finality is on. */
export function createCertifiedAccounts(freeze: () => FrozenAccounts, isFast: () => boolean): CertifiedAccounts {
  let latest: NamedState | undefined;
  let committed: NamedState | undefined;
  let candidates: FrozenAccounts[] = [];
  let multiples: FrozenAccounts[] = [];
  /** The last multiple that was frozen, and the last height that is frozen with it. */
  let run = { fromHeight: 0, toHeight: 0 };
  let finalHeight = 0;
  let sealedHeight = 0;
  /** The last block with transactions and the last sealed one that the ledger has begun, and how many more states may be frozen for them
   *  despite a rest. */
  let owed = { height: 0, sealedHeight: 0, freezes: 0 };
  let misses = 0;
  let awaitedBlocks = 0;
  /** The executed height, until a read has reported it. */
  let unreportedHeight: Height | undefined;
  let unawaitedHeight: Height | undefined;
  let reportRead: HeaderListener = () => undefined;
  const restsUntilMs = { candidates: 0, multiples: 0 };
  const isStale = (): boolean => misses >= STALE_MISSES || awaitedBlocks > 0;

  /** The frozen state of a height, if it is no candidate: at or just above a multiple of 16, or one that is only under an FC so far. */
  function otherStateAt(named: Height): FrozenAccounts | undefined {
    return latest !== committed && latest?.accounts.height === named ? latest.accounts : multiples.find(({ height }) => height === named);
  }

  function addCandidate(nowMs: number): void {
    if (nowMs < restsUntilMs.candidates) return;
    const candidate = freeze();
    candidates.push(candidate);
    restsUntilMs.candidates = nowMs + restMsAfter(candidate);
  }

  return {
    isStale,
    noteProven(height, nowMs) {
      if (height > finalHeight && candidates.at(-1)?.height !== height && candidates.length < PROVEN_HEIGHTS_APART) addCandidate(nowMs);
    },
    noteAwaited({ isMissing }) {
      awaitedBlocks = AWAITED_BLOCKS;
      if (!isMissing || unawaitedHeight === undefined) return;
      reportRead(unawaitedHeight, { isAwaited: true });
      unawaitedHeight = undefined;
    },
    onRead(listener) {
      reportRead = listener;
    },
    get latest() {
      return latest;
    },
    encoded(choice) {
      if (unreportedHeight !== undefined && choice?.stale !== 1) {
        reportRead(unreportedHeight);
        unreportedHeight = undefined;
      }
      const state = choice?.fast === 1 ? latest : committed;
      if (state === undefined) return undefined;
      const { accounts: frozen, header, certificate } = state;
      state.encoded ??= { frozen, header: blockHeaderCodec.encode(header), certificate: certificateCodec.encode(certificate) };
      return state.encoded;
    },
    noteNext({ height, transactionCount, sealedCount }) {
      const certifiedHeight = latest?.accounts.height ?? 0;
      const transactionsMax = certifiedHeight < owed.sealedHeight ? SMALL_BLOCK_TRANSACTIONS_MAX : 0;
      const isOwed = owed.freezes > 0 && certifiedHeight < owed.height;
      if (isOwed && transactionCount <= transactionsMax && candidates.at(-1)?.height !== height - 1) {
        candidates = [...candidates, freeze()].slice(-PROVEN_HEIGHTS_APART);
        owed.freezes--;
      }
      if (transactionCount > 0)
        owed = { height, sealedHeight: sealedCount > 0 ? height : owed.sealedHeight, freezes: PROVEN_HEIGHTS_APART };
    },
    noteExecuted(height, nowMs) {
      unreportedHeight = height;
      unawaitedHeight = height;
      if (height % ORDINARY_HEIGHTS_APART === 0 && nowMs >= restsUntilMs.multiples && isFast()) {
        const wasMissed = (committed?.accounts.height ?? 0) < run.fromHeight;
        run = { fromHeight: height, toHeight: wasMissed ? height + RUN_HEIGHTS_MAX - 1 : height };
      }
      if (height > run.toHeight) return;
      const frozen = freeze();
      multiples = [...multiples, frozen].slice(-MULTIPLES_MAX);
      restsUntilMs.multiples = Math.max(nowMs, restsUntilMs.multiples) + restMsAfter(frozen);
    },
    noteFinal(blocks, nowMs) {
      awaitedBlocks = Math.max(0, awaitedBlocks - blocks.length);
      for (const { blockHash, header, certificate } of blocks) {
        finalHeight = header.height;
        if (header.sealedCount > 0) sealedHeight = header.height;
        if (header.sealedCount > 0 && header.transactionCount <= SMALL_BLOCK_TRANSACTIONS_MAX) restsUntilMs.candidates = 0;
        misses += candidates.filter(({ height }) => height < header.executedHeight).length;
        candidates = candidates.filter(({ height }) => height >= header.executedHeight);
        multiples = multiples.filter(({ height }) => height >= header.executedHeight);
        const accounts = candidates[0]?.height === header.executedHeight ? candidates[0] : otherStateAt(header.executedHeight);
        // A block finalized by a descendant's certificate has none of its own. The next block may name the same height.
        if (accounts === undefined || certificate.ballot.blockHash !== blockHash) continue;
        latest = { accounts, header, certificate };
        if (certificate.ballot.kind === "commit") committed = latest;
        candidates = candidates.filter(({ height }) => height > accounts.height);
        misses = 0;
      }
      const isHeaderDue = (latest?.accounts.height ?? 0) < sealedHeight;
      if (candidates.length < (isStale() || isFast() || isHeaderDue ? PROVEN_HEIGHTS_APART : 1)) addCandidate(nowMs);
    },
  };
}

const restMsAfter = ({ count }: FrozenAccounts): number => REST_MS_PER_PAGE * Math.ceil(count / PAGE_RECORDS);
