/** Sends each validator a vote, a fast vote or a keep for the same block, whichever kind the block calls for. FF2: the kinds are never
 *  added up. */

import { VOTE_NAMES } from "../trace/vote_kinds.ts";
import { defineStrategy } from "./definition.ts";

const KINDS = ["vote", "fastVote", "keep"] as const;

export const mixedVotes = defineStrategy({
  memory: () => ({ isFast: false }),
  onReceive({ kind }, { memory }) {
    memory.isFast ||= kind === "fastVote";
  },
  onSend(message, { to, view, memory, random, acts, drop, send, signVote, note }) {
    memory.isFast ||= message.kind === "fastVote";
    if ((message.kind !== "vote" && message.kind !== "fastVote") || !memory.isFast || !acts(view)) return;
    const kind = random.pick(KINDS);
    if (kind === message.kind) return;
    note(`sends ${to} a ${VOTE_NAMES[kind]} in place of its ${VOTE_NAMES[message.kind]}`);
    drop();
    send(to, signVote({ ...message, kind }));
  },
});
