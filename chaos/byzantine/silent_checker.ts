/** Withholds its attestations, so the others have to check its share of the signatures themselves (SP12). */

import type { Strategy } from "./strategy.ts";
import { unchanged } from "./vote_payloads.ts";

export function createSilentChecker(): Strategy {
  return {
    onSend(message, { to }, context) {
      if (message.type !== "attestation" || !context.acts(context.status.view)) return unchanged(message);
      context.note(context.status.view, `withholds an attestation from ${to}`);
      return [];
    },
  };
}
