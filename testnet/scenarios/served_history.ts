/** CF10 What a validator has served of the past, it serves again after the faults. Once a second, this notes each validator's newest
 *  receipt, proofs, fills and events. After the heal it asks for them again, and asks another validator for the fills and events. */

import { setTimeout as pause } from "node:timers/promises";
import { type Check, checkOf } from "../../chaos/verdict/verdict.ts";
import { type Ask, type Json, type Sample, takeSamples } from "./history_samples.ts";

export interface ServedHistory {
  stop(): void;
  /** Call it when the validators have caught up. An index gets until `waitMs` to do the same. */
  check(waitMs: number): Promise<Check>;
}

export interface ServedHistoryOptions {
  /** The validators to look at, now. */
  readonly validators: () => readonly number[];
  readonly askOf: (validator: number) => Ask;
  readonly isRequired: boolean;
}

const INTERVAL_MS = 1_000;
const ASK_AGAIN_MS = 250;
/** Of one kind and validator. Beyond it, every second one is dropped. */
const SAMPLES_MAX = 12;
/** What no state root covers once it is served, so that a wrong execution can leave it behind (HK9). */
const COMPARED_KINDS = ["events", "fills", "margin fills", "proofs of fills"];

/** Takes the first samples at once. */
export function watchServedHistory({ validators, askOf, isRequired }: ServedHistoryOptions): ServedHistory {
  const samples = new Map<number, Map<string, readonly Sample[]>>();
  const stopped = new AbortController();

  async function sample(validator: number): Promise<void> {
    const own = samples.get(validator) ?? new Map<string, readonly Sample[]>();
    samples.set(validator, own);
    for (const taken of await takeSamples(askOf(validator))) {
      const known = own.get(taken.kind) ?? [];
      if (known.some(({ path }) => path === taken.path)) continue;
      own.set(taken.kind, [...(known.length < SAMPLES_MAX ? known : known.filter((_, at) => at % 2 === 0)), taken]);
    }
  }

  async function sampleOn(): Promise<void> {
    // A paused validator must not hold up the samples of the others.
    const open = new Map<number, Promise<unknown>>();
    while (!stopped.signal.aborted) {
      for (const validator of validators()) {
        if (open.has(validator)) continue;
        const taking = sample(validator).finally(() => open.delete(validator));
        open.set(validator, taking);
      }
      await pause(INTERVAL_MS, undefined, { signal: stopped.signal }).catch(() => undefined);
    }
    await Promise.all(open.values());
  }

  const sampling = sampleOn();
  return {
    stop: () => stopped.abort(),
    async check(waitMs) {
      stopped.abort();
      await sampling;
      const samplesOf = (validator: number): readonly Sample[] => [...(samples.get(validator)?.values() ?? [])].flat();
      const own = await Promise.all(
        validators().map((validator) => askAgain({ validator, source: validator }, askOf(validator), samplesOf(validator), waitMs)),
      );
      const compared = await Promise.all(
        pairsOf(own).map((pair) => {
          const asked = samplesOf(pair.source).filter(({ kind }) => COMPARED_KINDS.includes(kind));
          return askAgain(pair, askOf(pair.validator), asked, waitMs);
        }),
      );
      const results = [...own, ...compared];
      const count = results.reduce((sum, result) => sum + result.count, 0);
      const detail = results.find(({ lost }) => lost !== undefined)?.lost;
      const incomplete = results.find(({ open }) => open !== undefined)?.open;
      return checkOf({
        name: "servedHistory",
        count,
        unit: "responses",
        violation: detail === undefined ? undefined : { kind: "safety", detail },
        incomplete,
        isRequired: isRequired && incomplete !== undefined,
      });
    },
  };
}

/** `validator` is asked for what `source` has served. */
interface Pair {
  readonly validator: number;
  readonly source: number;
}

interface Result {
  /** Set if it has served all that it still keeps. */
  readonly whole?: { readonly validator: number; readonly oldestHeight: number };
  /** The samples that were served again. */
  readonly count: number;
  readonly lost?: string | undefined;
  /** Why some could not be compared. */
  readonly open?: string | undefined;
}

/** Each validator with the next one that keeps the same heights. */
function pairsOf(results: readonly Result[]): readonly Pair[] {
  const all = results.flatMap(({ whole }) => whole ?? []);
  return all.flatMap(({ validator: source, oldestHeight }, at) => {
    const next = [...all.slice(at + 1), ...all.slice(0, at)].find((other) => other.oldestHeight === oldestHeight);
    return next === undefined ? [] : [{ validator: next.validator, source }];
  });
}

async function askAgain({ validator, source }: Pair, ask: Ask, samples: readonly Sample[], waitMs: number): Promise<Result> {
  const untilMs = performance.now() + waitMs;
  let count = 0;
  for (let waiting = samples; ; await pause(ASK_AGAIN_MS)) {
    const differing: { readonly sample: Sample; readonly response: Awaited<ReturnType<Ask>> }[] = [];
    for (const sample of waiting) {
      const response = await ask(sample.path);
      if (response?.status === 200 && sample.read(response.json) === sample.served) count++;
      else differing.push({ sample, response });
      if (response === undefined) return { count, open: `validator ${validator} does not respond` };
    }
    // The status is read last, since pruning goes on meanwhile.
    const status = await ask("/v1/status");
    const { oldestHeight = 0, finalHeight = 0, historyGaps } = status?.json ?? ({} as Json);
    const owed = differing.filter(({ sample }) => sample.height >= oldestHeight);
    if (status?.status === 200 && owed.length === 0 && historyGaps === undefined) return { count, whole: { validator, oldestHeight } };
    waiting = owed.map(({ sample }) => sample);
    if (performance.now() < untilMs) continue;
    if (status?.status !== 200) return { count, open: `validator ${validator} does not say which heights it has` };
    const lost = owed.filter(
      ({ sample, response }) => response?.status !== 503 && sample.height <= (response?.json.toHeight ?? finalHeight),
    );
    const [first] = lost;
    if (first === undefined && historyGaps === undefined) return { count, open: `validator ${validator} has not caught up` };
    if (first === undefined) return { count, lost: `Validator ${validator} reports gaps in its history: ${JSON.stringify(historyGaps)}.` };
    const kinds = [...new Set(lost.map(({ sample }) => sample.kind))].join(", ");
    const now = first.response?.json.error?.message ?? "other content";
    const example = `For height ${first.sample.height}, ${first.sample.path} now gives: ${now}.`;
    const failure = source === validator ? "no longer serves" : `differs from validator ${source} in`;
    return { count, lost: `Validator ${validator} ${failure} ${lost.length} of ${samples.length} responses (${kinds}). ${example}` };
  }
}
