/** Checks each validator against its own earlier reports, between one start and the next. It never proposes (M2) or refuses a
 *  transaction that it reported as final. A transaction that it accepted becomes final, or is dropped with a reason once the validator's
 *  chain passes the expiry height (M3). A crash cancels these obligations, since clients retry. */

import type { TransactionHash } from "../../types/ids.ts";
import type { TraceEventOf } from "../trace/events.ts";
import { ANY_COUNT, type Expiry, RecentMap } from "../trace/recent_map.ts";
import { isAboutNode, isAlreadyHeld } from "./refusals.ts";

export interface Promises {
  /** `expiryHeight` is undefined if the transaction has none. Returns a message if a rule is violated. */
  noteAnswered(event: TraceEventOf<"answered">, expiryHeight: number | undefined): string | undefined;
  noteProposal(event: TraceEventOf<"signedProposal">): string | undefined;
  noteDropped(event: TraceEventOf<"dropped">): void;
  noteFinalized(event: TraceEventOf<"finalized">): string | undefined;
  /** Forgets a validator's obligations, because it has restarted. */
  noteRestart(validator: number): void;
}

interface Word {
  readonly final: RecentMap<TransactionHash, true>;
  /** The expiry heights of accepted transactions that are neither final nor dropped. */
  readonly accepted: Map<TransactionHash, number>;
  finalHeight: number;
}

/** `isFinal` says whether any validator has saved the transaction as final. A validator that finalized it before a restart answers that
 *  it has it, which creates no obligation. */
export function createPromises(isFinal: (hash: TransactionHash) => boolean, expiry?: Expiry): Promises {
  const words = new Map<number, Word>();

  function wordOf(validator: number): Word {
    let word = words.get(validator);
    if (word === undefined) {
      word = { final: new RecentMap(ANY_COUNT, expiry), accepted: new Map(), finalHeight: 0 };
      words.set(validator, word);
    }
    return word;
  }

  return {
    noteAnswered({ validator, hash, refusal }, expiryHeight) {
      if (hash === undefined) return undefined;
      const { final, accepted } = wordOf(validator);
      if (refusal === undefined) {
        if (expiryHeight !== undefined && !final.has(hash)) accepted.set(hash, expiryHeight);
        return undefined;
      }
      if (isAlreadyHeld(refusal) || isAboutNode(refusal) || !final.has(hash)) return undefined;
      return `Validator ${validator} refused transaction ${hash} with ${refusal.code}, after it had reported it as final.`;
    },
    noteProposal({ validator, proposal }) {
      const { final, finalHeight } = wordOf(validator);
      // RS19: a validator's second node repeats a recorded proposal, whose very block may be final on the first.
      if (proposal.header.height <= finalHeight) return undefined;
      const again = proposal.transactionHashes.find((hash) => final.has(hash));
      if (again === undefined) return undefined;
      return `Validator ${validator} proposed transaction ${again} in view ${proposal.header.view}, after it had reported it as final.`;
    },
    noteDropped({ validator, hash }) {
      wordOf(validator).accepted.delete(hash);
    },
    noteFinalized({ validator, blocks }) {
      const word = wordOf(validator);
      // Drops follow the finality that causes them, so all have arrived by the next finality.
      const broken = brokenPromise(validator, word, isFinal);
      for (const { header, receipts } of blocks) {
        word.finalHeight = header.height;
        for (const { hash } of receipts) {
          word.final.set(hash, true);
          word.accepted.delete(hash);
        }
      }
      return broken;
    },
    noteRestart(validator) {
      words.delete(validator);
    },
  };
}

function brokenPromise(
  validator: number,
  { accepted, finalHeight }: Word,
  isFinal: (hash: TransactionHash) => boolean,
): string | undefined {
  for (const [hash, expiryHeight] of accepted) {
    if (expiryHeight > finalHeight || isFinal(hash)) continue;
    return `Validator ${validator} accepted transaction ${hash} and said no more of it, although its chain passed the expiry height ${expiryHeight}.`;
  }
  return undefined;
}
