/** TN46: one direction of a relayed connection. Its data, its end and its reset arrive in order, each after the one-way delay. */

/** The one-way delays between a dialer and its target. */
export interface Distance {
  readonly outMs: number;
  readonly backMs: number;
  /** Each delay is longer by a random share of up to this. */
  readonly jitter: number;
}

export interface DelayLine {
  /** Calls `arrive` after the delay, or at once if there is none. */
  carry(bytes: number, arrive: () => void): void;
  /** The sender has to wait until something has arrived. */
  readonly isFull: boolean;
}

export interface Clock {
  nowMs(): number;
  after(ms: number, act: () => void): void;
}

export const NO_DISTANCE: Distance = { outMs: 0, backMs: 0, jitter: 0 };
/** Like a TCP window, this bounds what is in flight. */
export const WINDOW_BYTES = 4 * 2 ** 20;

const REAL_CLOCK: Clock = { nowMs: () => performance.now(), after: (ms, act) => void setTimeout(act, Math.ceil(ms)) };

/** Both directions of a connection that is dialed now. Loopback connects at once, so the lines add TCP's handshake: the dialer's first
 *  byte leaves after one round trip, and a refusal takes as long to come back. */
export function openLines({ outMs, backMs, jitter }: Distance, clock = REAL_CLOCK): { readonly out: DelayLine; readonly back: DelayLine } {
  const nowMs = clock.nowMs();
  return {
    out: createLine({ delayMs: outMs, jitter, opensAtMs: nowMs + outMs + backMs }, clock),
    back: createLine({ delayMs: backMs, jitter, opensAtMs: nowMs + outMs }, clock),
  };
}

function createLine({ delayMs, jitter, opensAtMs }: Readonly<Record<"delayMs" | "jitter" | "opensAtMs", number>>, clock: Clock): DelayLine {
  const queue: { readonly dueMs: number; readonly bytes: number; readonly arrive: () => void }[] = [];
  let bytesInFlight = 0;

  function deliver(): void {
    for (let next = queue[0]; next !== undefined; next = queue[0]) {
      const waitMs = next.dueMs - clock.nowMs();
      if (waitMs > 0) {
        clock.after(waitMs, deliver);
        return;
      }
      bytesInFlight -= next.bytes;
      next.arrive();
      queue.shift();
    }
  }

  return {
    carry(bytes, arrive) {
      const dueMs = Math.max(clock.nowMs(), opensAtMs) + delayMs * (1 + jitter * Math.random());
      bytesInFlight += bytes;
      if (queue.push({ dueMs, bytes, arrive }) === 1) deliver();
    },
    get isFull() {
      return bytesInFlight >= WINDOW_BYTES;
    },
  };
}
