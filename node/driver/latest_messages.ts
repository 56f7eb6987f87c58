/** Our last few consensus messages, resent to a validator whose link has just come up. Without them a new or healed network would wait
 *  for the retransmission timer. Receivers drop duplicates before any signature check. */

import type { Message } from "../../types/message.ts";

/** A view's worth: proposal, vote, commit vote, timeout and the certificates that we forwarded. */
export const LATEST_MESSAGES_MAX = 6;

export interface LatestMessages {
  note(message: Message): void;
  clear(): void;
  /** Oldest first. */
  all(): readonly Message[];
}

export function createLatestMessages(): LatestMessages {
  const messages: Message[] = [];
  return {
    note(message) {
      messages.push(message);
      if (messages.length > LATEST_MESSAGES_MAX) messages.shift();
    },
    clear: () => void messages.splice(0),
    all: () => [...messages],
  };
}
