/** X89: runs a reporter's sources, and sends one report a second. A slow chain never delays the next report. */

import { ClientError } from "../../../../client/modules/errors.ts";
import { pause } from "../../../../command/pause.ts";
import { formatUnits } from "../../../../types/assets/units.ts";
import type { OraclesClient } from "../client/index.ts";
import type { ReporterConfig } from "../node/reporter/config.ts";
import { createOptionBoard, type SurfaceReading } from "../node/reporter/option_board.ts";
import { createPriceBoard, type FeedReading, type PriceBoard } from "../node/reporter/price_board.ts";
import { SOURCE_TIMES } from "../node/reporter/source.ts";
import { PRICE_LIMIT, REPORT_AGE_MS_MAX } from "../wire/feeds.ts";

export interface Reporting {
  readonly config: ReporterConfig;
  readonly signal: AbortSignal;
  /** Gets a line when something begins to fail, when that goes on for a minute, and when it works again. */
  readonly log: (line: string) => void;
  /** Called once a second. */
  readonly publish: (readings: ReadonlyMap<string, FeedReading>, problems: Problems) => Promise<void>;
  /** Called once a second, if the configuration names options (X106). */
  readonly publishSurfaces?: ((readings: readonly SurfaceReading[], problems: Problems) => Promise<void>) | undefined;
}

export interface Problems {
  note(subject: string, text: string): void;
  clear(subject: string): void;
}

export interface ReportCounts {
  accepted: number;
  failed: number;
}

/** Reports leave so long after a full second, to be final shortly before the next index is computed. */
const REPORT_PHASE_MS = 600;
const REPEAT_MS = 60_000;
/** A source that fails in part, or now and then, is not announced as working between its failures. */
const RECOVERY_MS = 5_000;

/** Returns when the signal has aborted and everything has ended. */
export async function runReporter({ config, signal: stop, log, publish, publishSurfaces }: Reporting): Promise<void> {
  const board = createPriceBoard(config);
  const optionBoard = createOptionBoard({ sourcesMin: config.optionSourcesMin });
  const problems = createProblems(log);
  const failing = new AbortController();
  const signal = AbortSignal.any([stop, failing.signal]);
  const running = new Set<Promise<unknown>>();
  const own = (work: Promise<void>): void => {
    const owned: Promise<unknown> = work.catch((error: unknown) => failing.abort(error)).finally(() => running.delete(owned));
    running.add(owned);
  };
  for (const [source, run] of config.sources) {
    own(
      run({
        // A signal of its own, because runtimes warn about many listeners on one.
        signal: AbortSignal.any([signal]),
        times: SOURCE_TIMES,
        onPrice(observed) {
          board.note({ source, ...observed });
          problems.clear(`source ${source}`);
        },
        onOptions(observed) {
          optionBoard.note({ source, ...observed });
          problems.clear(`source ${source}`);
        },
        onMaintenance() {
          board.withdraw(source);
          optionBoard.withdraw(source);
        },
        onFailure({ reason, retryMs }) {
          problems.note(`source ${source}`, retryMs === undefined ? reason : `${reason}; next try in ${Math.ceil(retryMs / 1_000)} s`);
        },
      }),
    );
  }
  const patientUntilMs = performance.now() + SOURCE_TIMES.deadlineMs;
  for (await untilPhase(signal); !signal.aborted; await untilPhase(signal)) {
    own(publish(readAll(board, config, performance.now() < patientUntilMs ? undefined : problems), problems));
    if (publishSurfaces !== undefined && config.optionSymbols.length > 0)
      own(publishSurfaces(optionBoard.read({ nowMs: performance.now(), timeMs: Date.now() }), problems));
  }
  await Promise.all(running);
  failing.signal.throwIfAborted();
}

/** Waits for the next time to report. A timer that fires a little early does not cause two reports. */
export const untilPhase = (signal: AbortSignal): Promise<void> => pause(1_050 - ((Date.now() - REPORT_PHASE_MS + 50) % 1_000), signal);

interface ReportedChain {
  readonly oracles: Pick<OraclesClient, "report">;
  /** Of each feed that the chain has. The others are skipped (VF33). */
  readonly decimals: ReadonlyMap<string, number>;
  /** Updates `decimals`. */
  readonly refresh?: (problems: Problems) => Promise<void>;
}

/** The `publish` that sends the prices to the chain. */
export function sendReports({ oracles, decimals, refresh }: ReportedChain, counts: ReportCounts): Reporting["publish"] {
  const send: Reporting["publish"] = async (readings, problems) => {
    const prices: Record<string, string> = {};
    for (const [symbol, { price }] of readings) {
      const digits = decimals.get(symbol);
      if (price === undefined || digits === undefined) continue;
      const units = Math.round(price * 10 ** digits);
      if (units >= 1 && units < PRICE_LIMIT) prices[symbol] = formatUnits(units, digits);
      else problems.note(`feed ${symbol}`, `the price ${price} does not fit the feed, which has ${digits} decimals`);
    }
    if (Object.keys(prices).length === 0) return;
    try {
      // An older report is of no use, so at most five are under way.
      await oracles.report(prices, { prove: false, signal: AbortSignal.timeout(REPORT_AGE_MS_MAX) });
      counts.accepted++;
      problems.clear("report");
    } catch (error) {
      if (!(error instanceof ClientError)) throw error;
      counts.failed++;
      problems.note("report", failureTextOf(error));
    }
  };
  // The refresh begins first, so that it is the call that waits for the proofs.
  return async (readings, problems) => void (await Promise.all([refresh?.(problems), send(readings, problems)]));
}

export const failureTextOf = ({ reason, advice }: ClientError): string =>
  reason === "aborted" ? "not final in time; are the node and the chain running?" : `${reason}: ${advice}`;

function readAll(board: PriceBoard, { symbols, rates }: ReporterConfig, problems?: Problems): ReadonlyMap<string, FeedReading> {
  const readings = new Map([...symbols, ...rates].map((symbol) => [symbol, board.read(symbol, performance.now())]));
  for (const [symbol, { problem, details }] of readings) {
    const [subject, outcome] = rates.includes(symbol) ? [`rate ${symbol}`, "no conversion"] : [`feed ${symbol}`, "not reported"];
    if (problem === undefined) problems?.clear(subject);
    else problems?.note(subject, `${outcome}: ${problem}`);
    for (const { source, status } of details) {
      if (status === "frozen") problems?.note(`${symbol} of ${source}`, "dropped: its price stands still while the others move");
      else if (status === "ok") problems?.clear(`${symbol} of ${source}`);
    }
  }
  return new Map([...readings].filter(([symbol]) => symbols.includes(symbol)));
}

function createProblems(log: (line: string) => void): Problems {
  const open = new Map<string, { readonly loggedMs: number; readonly notedMs: number }>();
  return {
    note(subject, text) {
      const notedMs = performance.now();
      const loggedMs = open.get(subject)?.loggedMs ?? -Infinity;
      const isDue = notedMs - loggedMs >= REPEAT_MS;
      if (isDue) log(`${subject}: ${text}`);
      open.set(subject, { loggedMs: isDue ? notedMs : loggedMs, notedMs });
    },
    clear(subject) {
      if (performance.now() - (open.get(subject)?.notedMs ?? Infinity) < RECOVERY_MS) return;
      open.delete(subject);
      log(`${subject}: works again`);
    },
  };
}
