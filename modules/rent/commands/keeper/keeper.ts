/** CS7: one round of a keeper. It learns from the accounts that it saw lapsed 90 days ago, and evicts those least likely to return. */

import { ClientError } from "../../../../client/modules/errors.ts";
import type { LapsedAccount, RentClient } from "../../../../client/rent/index.ts";
import type { AccountId } from "../../../../types/ids.ts";
import { SEGMENT_LEAVES_MAX } from "../../../../types/rent/leaf.ts";
import { FIRST_RANKING, type Idle, learn, type Outcome, type Ranking, rank } from "./ranking.ts";

type Candidate = Pick<LapsedAccount, "account" | "asset"> & Idle;

/** What a keeper carries from one round to the next. */
export interface KeeperMemory {
  readonly ranking: Ranking;
  /** Lapsed accounts as they were on `sampleDay`, whether they were evicted or not. */
  readonly sample: readonly Candidate[];
  readonly sampleDay: number;
}

export interface KeeperOptions {
  readonly rent: RentClient;
  /** The keeper's own id, whose accounts it cannot evict. */
  readonly account: AccountId | undefined;
  /** It evicts only while more accounts than this are open. */
  readonly hotMax: number;
  /** A smaller eviction is not worth its fee, which is the same for 1 account as for 512. */
  readonly batchMin: number;
  readonly isDryRun: boolean;
  readonly signal: AbortSignal;
}

export interface Round {
  readonly memory: KeeperMemory;
  readonly lapsed: number;
  readonly chosen: readonly Candidate[];
  /** The evictions that were executed. */
  readonly transactions: number;
}

export const FIRST_MEMORY: KeeperMemory = { ranking: FIRST_RANKING, sample: [], sampleDay: 0 };
export const SAMPLE_MAX = 2_048;
const PERIOD_DAYS = 90;
/** A round holds so many accounts in memory. The others wait for the next one. */
const CANDIDATES_MAX = 2 ** 20;
const LEASES_AT_ONCE = 8;

/** Throws ClientError. */
export async function runRound(options: KeeperOptions, before: KeeperMemory): Promise<Round> {
  const { rent, hotMax, batchMin, signal } = options;
  const { today, hot } = await rent.status({ signal });
  const candidates: Candidate[] = [];
  for await (const page of rent.lapsed({ signal })) {
    for (const { account, asset, usedDay, activeDays } of page)
      if (account !== options.account) candidates.push({ account, asset, idleDays: today - usedDay, activeDays });
    if (candidates.length >= CANDIDATES_MAX) break;
  }
  let memory = before;
  if (before.sample.length === 0 || today >= before.sampleDay + PERIOD_DAYS) {
    const step = Math.ceil(candidates.length / SAMPLE_MAX);
    const sample = candidates.filter((_, index) => index % step === 0);
    memory = { ranking: learn(before.ranking, await outcomesOf(options, before)), sample, sampleDay: today };
  }
  const wanted = rank(memory.ranking, candidates).slice(0, Math.max(0, hot - hotMax));
  const rest = wanted.length % SEGMENT_LEAVES_MAX;
  const chosen = wanted.slice(0, wanted.length - (rest < batchMin ? rest : 0));
  let transactions = 0;
  for (let at = 0; at < chosen.length && !options.isDryRun && !signal.aborted; at += SEGMENT_LEAVES_MAX) {
    try {
      await rent.evict(chosen.slice(at, at + SEGMENT_LEAVES_MAX), { prove: false });
      transactions++;
    } catch (error) {
      if (!(error instanceof ClientError) || error.reason !== "nothingToEvict") throw error;
      // Another keeper is at work, and would make this one pay for each further batch.
      break;
    }
  }
  return { memory, lapsed: candidates.length, chosen, transactions };
}

/** An account has returned if it was revived or renewed since. */
async function outcomesOf({ rent, signal }: KeeperOptions, { sample, sampleDay }: KeeperMemory): Promise<readonly Outcome[]> {
  const outcomes: Outcome[] = [];
  const outcomeOf = async ({ account, asset, ...idle }: Candidate): Promise<Outcome> => {
    const lease = await rent.lease({ account, asset }, { signal });
    return { ...idle, hasReturned: lease !== undefined && lease.lapseDay > sampleDay };
  };
  for (let at = 0; at < sample.length; at += LEASES_AT_ONCE)
    outcomes.push(...(await Promise.all(sample.slice(at, at + LEASES_AT_ONCE).map(outcomeOf))));
  return outcomes;
}
