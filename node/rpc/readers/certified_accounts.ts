/** Accounts at a height whose state root a final header names, with the header and its own commit certificate: what an account's proof is good for.
 *
 *  Which roots will be named nobody knows beforehand: leaders name the height that they have executed when they propose. So the accounts are
 *  frozen as they are now, until a header names that height, or a later one, which begins it anew. */

import type { FinalizedBlock } from "../../../engine/replica/interface.ts";
import type { FrozenAccounts } from "../../../ledger/proofs/frozen_accounts.ts";
import type { BlockHeader } from "../../../types/blocks/block.ts";
import type { Certificate } from "../../../types/votes/vote.ts";

export interface CertifiedState {
  readonly accounts: FrozenAccounts;
  readonly header: BlockHeader;
  readonly certificate: Certificate;
}

export interface CertifiedAccounts {
  /** Undefined until the first one since the start: a block or two on a chain that moves. */
  readonly latest: CertifiedState | undefined;
  /** Blocks were executed; in order. */
  noteFinal(blocks: readonly Pick<FinalizedBlock, "blockHash" | "header" | "certificate">[], nowMs: number): void;
}

/** Freezing has pages of so many records copied where much of them is written next, each in some 20 µs: after this rest for each page it costs at
 *  most a fiftieth of the time, and a proof from a chain with a million accounts is two seconds old. */
const PAGE_RECORDS = 512;
const REST_MS_PER_PAGE = 1;

export function createCertifiedAccounts(freeze: () => FrozenAccounts): CertifiedAccounts {
  let latest: CertifiedState | undefined;
  let candidate: FrozenAccounts | undefined;
  let restsUntilMs = 0;

  return {
    get latest() {
      return latest;
    },
    noteFinal(blocks, nowMs) {
      for (const { blockHash, header, certificate } of blocks) {
        if (candidate === undefined || header.executedHeight < candidate.height) continue;
        const isNamed = header.executedHeight === candidate.height;
        // A block that became final under a later one's certificate has none to show; the next may name the same height.
        if (isNamed && certificate.ballot.blockHash !== blockHash) continue;
        if (isNamed) latest = { accounts: candidate, header, certificate };
        candidate = undefined;
      }
      if (candidate !== undefined || nowMs < restsUntilMs) return;
      candidate = freeze();
      restsUntilMs = nowMs + REST_MS_PER_PAGE * Math.ceil(candidate.count / PAGE_RECORDS);
    },
  };
}
