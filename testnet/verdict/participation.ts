/** TV3 A validator works again when another one has a new vote of it, and a new block of it is final. Equal heights and roots do not show
 *  that. The limits count blocks as well as time, so that a slow machine causes no violation. */

import { CommandFailure } from "../../command/failure.ts";
import type { MonitorTarget } from "../monitor/monitor.ts";
import type { RpcClient } from "../monitor/rpc_client.ts";
import { fetchProposers, fetchStatus, fetchVoters } from "../monitor/rpc_shapes.ts";
import { CheckFailure } from "./failures.ts";

/** What has happened in the views after the first look. */
export interface Activity {
  readonly blocks: number;
  readonly leaders: ReadonlySet<number>;
  /** Those whose vote another validator has, or whose peers are all of a release that does not show votes. */
  readonly voters: ReadonlySet<number>;
  /** Those that lack blocks now, or did not respond. They cannot vote. */
  readonly lagging: ReadonlySet<number>;
}

export interface ParticipationContext {
  /** The number of all validators. */
  readonly size: number;
  readonly look: () => Promise<Activity>;
  readonly sleep: (ms: number) => Promise<void>;
  readonly nowMs: () => number;
}

const LOOK_INTERVAL_MS = 200;
const REQUEST_DEADLINE_MS = 5_000;
/** Nothing is a violation before this time, and a chain without a new block for so long is one. */
const PATIENCE_MS = 60_000;
/** In rotations of the leaders. One that missed its views is paused for at most 64, so it gets three turns. */
const ROTATIONS_MAX = { vote: 8, lead: 3 * 66 } as const;

/** On an overloaded machine a validator may execute no faster than the chain grows. */
const LAGGING = { blocksMax: 8, msMax: 240_000 } as const;

/** Resolves with why it could not be checked, or undefined. Throws CommandFailure "liveness". */
export async function awaitParticipation(
  validators: readonly number[],
  { size, look, sleep, nowMs }: ParticipationContext,
): Promise<string | undefined> {
  const fromMs = nowMs();
  let level = { blocks: 0, atMs: fromMs };
  for (let last = level; ; await sleep(LOOK_INTERVAL_MS)) {
    const { blocks, leaders, voters, lagging } = await look();
    const owing = validators.filter((validator) => !voters.has(validator) || !leaders.has(validator));
    if (owing.length === 0) return undefined;
    if (blocks > last.blocks) last = { blocks, atMs: nowMs() };
    if (nowMs() - last.atMs > PATIENCE_MS) throw new CommandFailure("liveness", `nothing became final for ${PATIENCE_MS / 1_000} s`);
    const slow = owing.find((validator) => lagging.has(validator));
    if (slow !== undefined && nowMs() - fromMs > LAGGING.msMax)
      return `validator ${slow} stays behind the chain; the machine may be too slow`;
    if (slow !== undefined) level = { blocks, atMs: nowMs() };
    if (nowMs() - level.atMs <= PATIENCE_MS) continue;
    const [mute, count] = [owing.find((validator) => !voters.has(validator)), blocks - level.blocks];
    if (mute !== undefined && count > ROTATIONS_MAX.vote * size)
      throw new CheckFailure(
        "participation",
        "liveness",
        `validator ${mute} follows the chain, but no vote of it arrived during ${count} blocks`,
      );
    if (count > ROTATIONS_MAX.lead * size)
      throw new CheckFailure("participation", "liveness", `validator ${owing[0]} follows the chain, but led none of ${count} final blocks`);
  }
}

/** `targets` have their index in the validator set. One that does not respond is asked again at the next look. */
export function watchActivity(client: RpcClient, targets: () => readonly MonitorTarget[]): () => Promise<Activity> {
  const [leaders, voters, withoutVotes] = [new Set<number>(), new Set<number>(), new Set<number>()];
  let first: { readonly view: number; readonly height: number } | undefined;
  let height = 0;

  async function begin(): Promise<typeof first> {
    const asked = await Promise.allSettled(targets().map(({ rpc }) => fetchStatus(client, rpc, REQUEST_DEADLINE_MS)));
    const statuses = asked.flatMap((each) => (each.status === "fulfilled" ? each.value : []));
    if (statuses.length === 0) return undefined;
    height = Math.max(...statuses.map(({ finalHeight }) => finalHeight));
    return { view: Math.max(...statuses.map(({ view }) => view)), height };
  }

  async function read({ validator: observer, rpc }: MonitorTarget, afterView: number): Promise<void> {
    for (const block of await fetchProposers(client, rpc, height + 1, REQUEST_DEADLINE_MS)) {
      height = Math.max(height, block.height);
      if (block.view > afterView) leaders.add(block.proposer);
    }
    if (targets().every(({ validator }) => voters.has(validator))) return;
    const seen = await fetchVoters(client, rpc, afterView + 1, REQUEST_DEADLINE_MS);
    if (seen === undefined) withoutVotes.add(observer);
    for (const voter of seen ?? []) if (voter !== observer) voters.add(voter);
  }

  /** `known` was final before these requests, so their duration does not count as lag. */
  async function findLagging(known: number): Promise<ReadonlySet<number>> {
    const asking = targets().map(async ({ validator, rpc }) => {
      const [asked] = await Promise.allSettled([fetchStatus(client, rpc, REQUEST_DEADLINE_MS)]);
      return asked.status === "fulfilled" && asked.value.finalHeight + LAGGING.blocksMax >= known ? [] : [validator];
    });
    return new Set((await Promise.all(asking)).flat());
  }

  return async () => {
    first ??= await begin();
    if (first === undefined) return { blocks: 0, leaders, voters, lagging: new Set() };
    const { view } = first;
    await Promise.allSettled(targets().map((target) => read(target, view)));
    const all = targets().map(({ validator }) => validator);
    const unseen = all.filter((validator) => all.every((other) => other === validator || withoutVotes.has(other)));
    return { blocks: height - first.height, leaders, voters: new Set([...voters, ...unseen]), lagging: await findLagging(height) };
  };
}
