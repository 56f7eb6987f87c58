/** W6: open and sealed transactions have a door each, so that neither kind keeps the other out. To the rest of the node they are one. */

import type { Door } from "./door.ts";

export function joinDoors({ open, sealed }: { readonly open: Door; readonly sealed: Door }): Door {
  return {
    visit() {
      const visits = { open: open.visit(), sealed: sealed.visit() };
      return { enter: (entrant) => (entrant.isSealed === true ? visits.sealed : visits.open).enter(entrant) };
    },
    leave: (entrant, hash) => (entrant.isSealed === true ? sealed : open).leave(entrant, hash),
    // What a request holds is not known before it is read, and large ones are mostly open.
    get refusal() {
      return open.refusal;
    },
    noteDropped(hash) {
      open.noteDropped(hash);
      sealed.noteDropped(hash);
    },
    noteFinal(blocks) {
      open.noteFinal(blocks);
      sealed.noteFinal(blocks);
    },
  };
}
