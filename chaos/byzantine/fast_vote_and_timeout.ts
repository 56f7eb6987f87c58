/** Signs a timeout beside each fast vote, and sends each validator one of them or both. So it counts towards an FC at some validators, and
 *  against the same block at others. FF5 allows for that, and FF11 makes the pair evidence. */

import { defineStrategy } from "./definition.ts";

export const fastVoteAndTimeout = defineStrategy({
  onSend(message, { to, view, random, acts, drop, send, signVote, note }) {
    if (message.kind !== "fastVote" || !acts(view)) return;
    const timeout = signVote({ kind: "timeout", view: message.view });
    const messages = random.pick([[message], [timeout], [message, timeout], [timeout, message]]);
    if (!messages.includes(timeout)) return;
    note(`sends ${to} a timeout after its fast vote`);
    drop();
    for (const each of messages) send(to, each);
  },
});
