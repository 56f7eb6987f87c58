/** TV3 A validator works again when another one has a new vote of it, and a new block of it is final. Equal heights and roots do not show
 *  that. The limits count blocks as well as time, so that a slow machine causes no violation. */

import { CommandFailure } from "../../node/command/failure.ts";
import type { MonitorTarget } from "../monitor.ts";
import type { RpcClient } from "../rpc_client.ts";
import { fetchProposers, fetchStatus, fetchVoters } from "../rpc_shapes.ts";
import { CheckFailure } from "./failures.ts";

/** What has happened in the views after the first look. */
export interface Activity {
  readonly blocks: number;
  readonly leaders: ReadonlySet<number>;
  /** Those whose vote another validator has, or whose peers are all of a release that does not show votes. */
  readonly voters: ReadonlySet<number>;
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

/** Throws CommandFailure "liveness". */
export async function awaitParticipation(validators: readonly number[], { size, look, sleep, nowMs }: ParticipationContext): Promise<void> {
  const fromMs = nowMs();
  for (let last = { blocks: 0, atMs: fromMs }; ; await sleep(LOOK_INTERVAL_MS)) {
    const { blocks, leaders, voters } = await look();
    const [mute, idle] = [voters, leaders].map((seen) => validators.find((validator) => !seen.has(validator)));
    if (mute === undefined && idle === undefined) return;
    if (blocks > last.blocks) last = { blocks, atMs: nowMs() };
    if (nowMs() - last.atMs > PATIENCE_MS) throw new CommandFailure("liveness", `nothing became final for ${PATIENCE_MS / 1_000} s`);
    if (nowMs() - fromMs <= PATIENCE_MS) continue;
    if (mute !== undefined && blocks > ROTATIONS_MAX.vote * size)
      throw new CheckFailure("participation", "liveness", `validator ${mute} runs, but no vote of it arrived during ${blocks} blocks`);
    if (idle !== undefined && blocks > ROTATIONS_MAX.lead * size)
      throw new CheckFailure("participation", "liveness", `validator ${idle} runs, but led none of ${blocks} final blocks`);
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

  return async () => {
    first ??= await begin();
    if (first === undefined) return { blocks: 0, leaders, voters };
    const { view } = first;
    await Promise.allSettled(targets().map((target) => read(target, view)));
    const all = targets().map(({ validator }) => validator);
    const unseen = all.filter((validator) => all.every((other) => other === validator || withoutVotes.has(other)));
    return { blocks: height - first.height, leaders, voters: new Set([...voters, ...unseen]) };
  };
}
