/** Withholds its decryption shares, seeds and proofs from all or some validators. The other n − f shares decrypt every lane. If it is the
 *  opener, the all-to-all exchange of shares replaces it. */

import { defineStrategy } from "./definition.ts";
import { createFifoMap } from "./memory.ts";

export const shareWithholding = defineStrategy({
  memory: () => createFifoMap<number, readonly number[]>(1),
  onSend({ kind, view }, context) {
    const { to, memory: deprived, random, acts, drop, note } = context;
    if ((kind !== "shares" && kind !== "seeds" && kind !== "proofs") || !acts()) return;
    const choose = () => (random.chance(0.5) ? context.others : context.others.filter(() => random.chance(0.5)));
    if (!deprived.ensure(view, choose).includes(to)) return;
    note(`keeps its ${kind} from ${to}`);
    drop();
  },
});
