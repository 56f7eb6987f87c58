/** Keeps the state at a height whose root a final header names, with that header and its own commit certificate, so that proofs can be verified.
 *
 *  Nobody knows in advance which roots will be named: a leader names the height that it has executed when it proposes. So the current state is
 *  frozen and kept until a header names its height. If a header names a later height first, a newer state is frozen.
 *
 *  SP14: on a busy chain most heights are never named, and most headers have no certificate of their own. The pattern repeats, so it can miss
 *  the frozen state every time. After a few misses consecutive states are frozen, and the node checks every block's certificate. */

import { PROVEN_HEIGHTS_APART } from "../../../consensus/link_finality.ts";
import type { FinalizedBlock } from "../../../engine/replica/interface.ts";
import type { FrozenAccounts } from "../../../ledger/proofs/frozen_accounts.ts";
import { type BlockHeader, blockHeaderCodec } from "../../../types/blocks/block.ts";
import { type Certificate, certificateCodec } from "../../../types/votes/vote.ts";
import type { CertifiedState } from "../../modules/service.ts";

interface NamedState {
  readonly accounts: FrozenAccounts;
  readonly header: BlockHeader;
  readonly certificate: Certificate;
}

export interface CertifiedAccounts {
  /** Undefined until a header names a state after startup, which takes a block or two on a live chain. */
  readonly latest: NamedState | undefined;
  /** Like `latest`, with the header and certificate encoded once for all requests between two blocks. */
  readonly encoded: () => CertifiedState | undefined;
  /** SP14: true while frozen states keep being missed. Every block then needs its own certificate. */
  readonly isStale: () => boolean;
  /** Call with executed blocks, in order. */
  noteFinal(blocks: readonly Pick<FinalizedBlock, "blockHash" | "header" | "certificate">[], nowMs: number): void;
}

/** After a freeze, heavily written pages of this many records are copied, at about 20 µs each. Resting for each page limits that cost to
 *  a fiftieth of the time, and makes a proof two seconds old on a chain with a million accounts. */
const PAGE_RECORDS = 512;
const REST_MS_PER_PAGE = 1;
/** Single misses are usual, and not worth more checks. */
const STALE_MISSES = 3;

export function createCertifiedAccounts(freeze: () => FrozenAccounts): CertifiedAccounts {
  let latest: NamedState | undefined;
  let encoded: CertifiedState | undefined;
  let candidates: FrozenAccounts[] = [];
  let misses = 0;
  let restsUntilMs = 0;
  const isStale = (): boolean => misses >= STALE_MISSES;

  return {
    isStale,
    get latest() {
      return latest;
    },
    encoded() {
      if (latest === undefined || encoded?.frozen === latest.accounts) return encoded;
      const { accounts: frozen, header, certificate } = latest;
      encoded = { frozen, header: blockHeaderCodec.encode(header), certificate: certificateCodec.encode(certificate) };
      return encoded;
    },
    noteFinal(blocks, nowMs) {
      for (const { blockHash, header, certificate } of blocks) {
        misses += candidates.filter(({ height }) => height < header.executedHeight).length;
        candidates = candidates.filter(({ height }) => height >= header.executedHeight);
        const [accounts] = candidates;
        // A block finalized by a descendant's certificate has none of its own. The next block may name the same height.
        if (accounts?.height !== header.executedHeight || certificate.ballot.blockHash !== blockHash) continue;
        latest = { accounts, header, certificate };
        candidates = candidates.filter(({ height }) => height > accounts.height);
        misses = 0;
      }
      if (candidates.length >= (isStale() ? PROVEN_HEIGHTS_APART : 1) || nowMs < restsUntilMs) return;
      const candidate = freeze();
      candidates.push(candidate);
      restsUntilMs = nowMs + REST_MS_PER_PAGE * Math.ceil(candidate.count / PAGE_RECORDS);
    },
  };
}
