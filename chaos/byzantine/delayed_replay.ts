/** Delays its own messages by up to seconds, and replays everybody's old messages, some from the start of the run. Known vote payloads and
 *  certificates are dropped before signature checks (R3), finalized views are ignored, R13 binds messages to their epoch, and timeouts
 *  depend on the view, not on when a message was sent. */

import { defineStrategy, type StrategyMessage } from "./definition.ts";
import { createSample } from "./memory.ts";

const DELAY_MS_MAX = 5_000;
const DELAY_CHANCE = 0.5;
const REPLAYS_MAX = 6;

export const delayedReplay = defineStrategy({
  memory: () => createSample<StrategyMessage>({ earlyMax: 128, lateMax: 256 }),
  onSend(message, { to, view, memory: seen, random, acts, delay, note }) {
    seen.add(message);
    if (!acts(view) || !random.chance(DELAY_CHANCE)) return;
    const delayMs = random.between(1, random.chance(0.3) ? DELAY_MS_MAX : 500);
    note(`sends its ${message.kind} to ${to} ${delayMs} ms late`);
    delay(delayMs);
  },
  onReceive: (message, { memory: seen }) => seen.add(message),
  onView(_view, { others, memory: seen, random, acts, send, note }) {
    if (others.length === 0 || seen.count === 0 || !acts()) return;
    const count = random.between(1, REPLAYS_MAX);
    for (let index = 0; index < count; index++) {
      const message = random.chance(0.4) ? seen.pickEarly(random) : seen.pickLate(random);
      if (message !== undefined) send(random.pick(others), message, random.below(1_000));
    }
    note(`replays ${count} messages`);
  },
});
