/** TN39 The resident memory of one validator over a run, and whether it still grows at the end. */

export interface MemoryTrend {
  /** Medians of up to 12 equal parts of the run. `atMs` counts from the start of the testnet. */
  readonly series: readonly { readonly atMs: number; readonly bytes: number }[];
  /** From the third to the last quarter of the time since the process started. Null if that was under five minutes. */
  readonly growthPerHour: number | null;
  /** Null if the run was too short to tell. */
  readonly trend: "flat" | "growing" | null;
}

export interface MemoryHistory {
  add(atMs: number, bytes: number): void;
  /** The next reading is of a new process. */
  restarted(): void;
  summary(): MemoryTrend;
}

interface Reading {
  readonly atMs: number;
  readonly bytes: number;
}

const TREND_WORDS = { flat: "flat", growing: "GROWING" } as const;
const READINGS_MAX = 2_048;
const SERIES_LENGTH = 12;
/** Until then, compiled code and caches hide any leak. */
const TREND_MS_MIN = 300_000;
/** As shares of the memory: growth within a quarter of the run, and change in an hour. */
const GROWTH_MIN = 0.05;
const FLAT_PER_HOUR_MAX = 0.05;

export function createMemoryHistory(): MemoryHistory {
  let readings: Reading[] = [];
  let gapMs = 1_000;
  let startMs: number | undefined;
  return {
    add(atMs, bytes) {
      startMs ??= atMs;
      if (atMs < (readings.at(-1)?.atMs ?? -gapMs) + gapMs) return;
      if (readings.push({ atMs, bytes }) < READINGS_MAX) return;
      readings = readings.filter((_, at) => at % 2 === 1);
      gapMs *= 2;
    },
    restarted() {
      startMs = undefined;
    },
    summary() {
      const series = mediansOf(readings, SERIES_LENGTH).filter((each) => each !== undefined);
      const life = readings.filter(({ atMs }) => atMs >= (startMs ?? Number.POSITIVE_INFINITY));
      const [, , third, last] = mediansOf(life, 4);
      if (third === undefined || last === undefined || spanOf(life) < TREND_MS_MIN) return { series, growthPerHour: null, trend: null };
      const growth = last.bytes - third.bytes;
      const growthPerHour = Math.round((growth * 3_600_000) / (last.atMs - third.atMs));
      if (growth > GROWTH_MIN * third.bytes) return { series, growthPerHour, trend: "growing" };
      return { series, growthPerHour, trend: Math.abs(growthPerHour) <= FLAT_PER_HOUR_MAX * third.bytes ? "flat" : null };
    },
  };
}

export function describeMemory({ series, growthPerHour, trend }: MemoryTrend): string {
  const megabytes = (bytes: number): number => Math.round(bytes / 1e6);
  const verdict =
    growthPerHour === null
      ? `no trend before ${TREND_MS_MIN / 60_000} minutes`
      : `${trend === null ? "too short to tell" : TREND_WORDS[trend]} (${megabytes(growthPerHour)} MB an hour at the end)`;
  return `${series.map(({ bytes }) => megabytes(bytes)).join(" ")} MB; ${verdict}`;
}

const spanOf = (readings: readonly Reading[]): number => (readings.at(-1)?.atMs ?? 0) - (readings[0]?.atMs ?? 0);

/** Cuts the time into equal parts. One in which the validator was down is undefined. */
function mediansOf(readings: readonly Reading[], parts: number): readonly (Reading | undefined)[] {
  const [fromMs, partMs] = [readings[0]?.atMs ?? 0, (spanOf(readings) + 1) / parts];
  return Array.from({ length: parts }, (_, part) => {
    const own = readings.filter(({ atMs }) => Math.floor((atMs - fromMs) / partMs) === part);
    const bytes = own.map((each) => each.bytes).sort((left, right) => left - right)[own.length >> 1];
    return bytes === undefined ? undefined : { atMs: Math.round(fromMs + (part + 0.5) * partMs), bytes };
  });
}
