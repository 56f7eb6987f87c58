/** The output of a run: text for people, and with --json one event per line on standard output. With --json the text goes to standard
 *  error. A terminal redraws the live status in place; other streams get an occasional line. */

export interface Output {
  /** A line for people. */
  say(text: string): void;
  /** Shows the cluster's current status, on one line or a few. */
  live(text: string): void;
  /** An event for scripts; nothing without --json. */
  event(event: { readonly type: string } & Readonly<Record<string, unknown>>): void;
}

/** The part of a stream that is written to. */
export interface TextStream {
  write(text: string): unknown;
  readonly isTTY?: boolean;
  readonly columns?: number;
}

/** The interval between status lines when the output is not a terminal. */
const LIVE_LINE_INTERVAL_MS = 1_000;
const COLUMNS_WITHOUT_TERMINAL = 120;

export function createOutput(options: {
  readonly json: boolean;
  readonly stdout: TextStream;
  readonly stderr: TextStream;
  readonly nowMs: () => number;
  /** The minimum interval between status lines when the output is not a terminal. Default: one second. */
  readonly liveLineEveryMs?: number;
}): Output {
  const human = options.json ? options.stderr : options.stdout;
  const isTerminal = human.isTTY === true;
  let linesShown = 0;
  let lastLiveMs = Number.NEGATIVE_INFINITY;

  function clearLive(): void {
    if (linesShown > 0) human.write(`\r\u001b[K${"\u001b[1A\u001b[K".repeat(linesShown - 1)}`);
    linesShown = 0;
  }

  return {
    say(text) {
      clearLive();
      human.write(`${text}\n`);
    },
    live(text) {
      if (isTerminal) {
        const columns = human.columns ?? COLUMNS_WITHOUT_TERMINAL;
        const lines = text.split("\n").map((line) => line.slice(0, columns - 1));
        clearLive();
        human.write(lines.join("\n"));
        linesShown = lines.length;
        return;
      }
      const nowMs = options.nowMs();
      if (nowMs - lastLiveMs < (options.liveLineEveryMs ?? LIVE_LINE_INTERVAL_MS)) return;
      lastLiveMs = nowMs;
      human.write(`${text.replace(/\n */g, "; ")}\n`);
    },
    event(event) {
      if (options.json) options.stdout.write(`${JSON.stringify(event)}\n`);
    },
  };
}
