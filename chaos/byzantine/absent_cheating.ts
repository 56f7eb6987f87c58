/** Cheats offline validators in the distributed key generation (DKG), and exploits that later. It deals once all but f others have, with
 *  invalid shares for those f, who cannot complain. Asked to reveal their shares, it stays silent or reveals something else. Afterwards
 *  it withholds its decryption shares, seeds and proofs. If such a deal counted, the victims' shares and its own would be missing, and
 *  nothing could be decrypted (KG7). A key of rules 1 has that weakness, so there it waits for the next key (KG8). */

import type { ByzantineContext, KeygenCheat, Strategy } from "./strategy.ts";
import { unchanged } from "./vote_payloads.ts";

export function createAbsentCheating(): Strategy {
  return {
    onKeygen(suite, context) {
      context.note(0, "cheats whoever is away while the key is made");
      return cheatOf(suite, context);
    },
    onSend(message, { to }, context) {
      const isHelp = message.type === "shares" || message.type === "seeds" || message.type === "proofs";
      if (!isHelp || context.status.sealing?.keygen.isWhole !== true) return unchanged(message);
      context.note(context.status.view, `keeps its ${message.type} from ${to}`);
      return [];
    },
  };
}

function cheatOf(suite: KeygenCheat["suite"], { self, count, stream }: ByzantineContext): KeygenCheat {
  const isMute = stream.chance(0.5);
  /** The validators that have dealt, including this one. */
  const present = new Set<number>([self]);
  const enough = count - Math.floor((count - 1) / 3);
  return {
    suite: {
      ...suite,
      isDealWellFormed(given) {
        // A deal's context ends with the index of its dealer.
        present.add(new DataView(given.context.slice(-2).buffer).getUint16(0, true));
        return suite.isDealWellFormed(given);
      },
      // Encrypts the victim's share to another key, so the deal is well formed but useless to the victim.
      deal: (given) =>
        suite.deal({
          ...given,
          recipients: given.recipients.map((key, index) => (present.has(index) ? key : (given.recipients[self] ?? key))),
        }),
    },
    isSilent: (phase) => (phase === "revealing" && isMute) || (phase === "dealing" && present.size < enough),
  };
}
