/** Cheats in the distributed key generation (DKG), in one way for the whole run: it deals invalid shares to some validators, deals
 *  nothing, never responds, complains without cause, copies another dealer's ephemeral point, or sends a malformed deal. Complaints and
 *  proofs exclude it, and the others generate the key. */

import type { KeyDeal, SealingBackend } from "../../types/sealing/sealing.ts";
import type { ByzantineContext, KeygenCheat, Strategy } from "./strategy.ts";

const WAYS = ["badShares", "silentDealer", "silentRecipient", "groundless", "copiedEphemeral", "malformed"] as const;
type Way = (typeof WAYS)[number];

export function createKeygenCheating(): Strategy {
  let way: Way | undefined;
  return {
    onKeygen(suite, context) {
      way ??= context.stream.pick(WAYS);
      if (!context.acts(0)) return { suite, isSilent: () => false };
      context.note(0, `cheats in the key generation: ${way}`);
      return cheatOf(way, suite, context);
    },
  };
}

function cheatOf(way: Way, suite: SealingBackend, context: ByzantineContext): KeygenCheat {
  const { stream, self, count } = context;
  const honestly: KeygenCheat = { suite, isSilent: () => false };
  switch (way) {
    case "badShares": {
      // The victim stays the same, so that the deal has the same bytes after a restart.
      const first = (self + stream.between(1, Math.max(1, count - 1))) % count;
      return {
        ...honestly,
        suite: {
          ...suite,
          // Encrypts the victim's share to another key, so the deal is well formed but useless to the victim.
          deal: (given) =>
            suite.deal({
              ...given,
              recipients: given.recipients.map((key, index) => (index === first ? (given.recipients[self] ?? key) : key)),
            }),
        },
      };
    }
    case "silentDealer":
      return { suite, isSilent: (phase) => phase === "dealing" };
    case "silentRecipient":
      return { suite, isSilent: (phase) => phase === "answering" };
    case "groundless":
      return { ...honestly, suite: { ...suite, receiveShare: () => undefined } };
    case "copiedEphemeral": {
      let seen: KeyDeal | undefined;
      return {
        suite: {
          ...suite,
          isDealWellFormed(given) {
            seen ??= given.deal;
            return suite.isDealWellFormed(given);
          },
          deal: (given) => ({ ...suite.deal(given), ...(seen === undefined ? {} : { ephemeral: seen.ephemeral }) }),
        },
        // Waits for a deal to copy from.
        isSilent: (phase) => phase === "dealing" && seen === undefined,
      };
    }
    case "malformed":
      return { ...honestly, suite: { ...suite, deal: (given) => withoutLast(suite.deal(given)) } };
  }
}

const withoutLast = (deal: KeyDeal): KeyDeal => ({ ...deal, commitments: deal.commitments.slice(0, -1) });
