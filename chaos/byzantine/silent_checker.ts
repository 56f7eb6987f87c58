/** Withholds its attestations, so the others have to check its share of the signatures themselves (SP12). */

import { defineStrategy } from "./definition.ts";

export const silentChecker = defineStrategy({
  onSend({ kind }, { to, drop, note }) {
    if (kind !== "attestation") return;
    note(`withholds an attestation from ${to}`);
    drop();
  },
});
