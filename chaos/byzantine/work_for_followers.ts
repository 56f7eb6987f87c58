/** Gives its clients' transactions to all but the leader. On a quiet chain the followers then wait for a proposal that the leader has no
 *  reason to make (M9). */

import { defineStrategy } from "./definition.ts";

export const workForFollowers = defineStrategy({
  onSend({ kind }, { to, leader, drop, note }) {
    if (kind !== "transactions" || to !== leader) return;
    note(`keeps a batch from the leader ${to}`);
    drop();
  },
});
