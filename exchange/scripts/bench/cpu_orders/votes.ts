/** SP21: the time from a proposal to a validator's vote: undisturbed, under the heaviest query, and while a block executes for a second. */

import type { Cluster } from "./cluster.ts";
import { accountOf, LOADS } from "./loads.ts";
import { machineMs, PROBE, type ProbeNote } from "./probe.ts";
import type { RunPlan, RunResult } from "./runs.ts";
import { startTraders } from "./traders.ts";

interface Span {
  readonly fromMs: number;
  readonly toMs: number;
}

/** They fill the books and the history, so that queries have something to read. */
const FIRST_ORDERS_MAX = 10_000;
const PER_SECOND = 10;
const SLOW_BLOCK_EVERY_SECONDS = 2;
/** Far enough for every validator to learn of it in time. */
const SLOW_HEIGHTS_AHEAD = 8;

export async function runVotes(cluster: Cluster, { chain, seconds, orders }: RunPlan): Promise<RunResult> {
  const traders = await startTraders(cluster, chain, 4 * FIRST_ORDERS_MAX + 100 * seconds);
  traders.setWindow(LOADS[chain.load].window.real);
  await traders.execute(Math.min(orders, FIRST_ORDERS_MAX));
  const fullHeight = traders.tally.height;
  await traders.drain();
  const heaviest = await findHeaviestQuery(cluster, fullHeight);

  async function trade(): Promise<Span> {
    const fromMs = machineMs();
    await traders.offer({ perSecond: PER_SECOND, seconds });
    return { fromMs, toMs: machineMs() };
  }

  async function query(): Promise<void> {
    for (const endMs = performance.now() + 1_000 * seconds; performance.now() < endMs;) await timeQuery(cluster, heaviest.path);
  }

  const [queried] = await Promise.all([trade(), query()]);
  const calm = await trade();
  for (let done = 0; done < seconds; done += SLOW_BLOCK_EVERY_SECONDS) {
    const slowHeight = traders.tally.height + SLOW_HEIGHTS_AHEAD;
    for (const validator of cluster.validators) validator.control({ slowHeight });
    await cluster.pause(PROBE.everyMs);
    while (traders.tally.height < slowHeight) await traders.offer({ perSecond: PER_SECOND, seconds: SLOW_BLOCK_EVERY_SECONDS });
  }
  await cluster.pause(2 * PROBE.everyMs);
  const notes = cluster.validators.map((each) => each.notes());
  const slowSpans = (own: readonly ProbeNote[]) =>
    own.flatMap(({ type, atMs }) => (type === "slowed" ? { fromMs: atMs, toMs: atMs + PROBE.slowMs } : []));
  const figures = {
    ...figuresOf(
      "undisturbed",
      notes.flatMap((_, voter) => voteDelays(notes, voter, [calm])),
    ),
    ...figuresOf("heaviest query", voteDelays(notes, 0, [queried])),
    ...figuresOf(
      "slow block",
      notes.flatMap((own, voter) => voteDelays(notes, voter, slowSpans(own))),
    ),
    "the query alone, ms": heaviest.ms,
  };
  return { figures, remark: `the heaviest query is ${heaviest.path}` };
}

/** For the others' proposals that waited within a span, and whose named height the voter had executed. `notes` are by validator. */
export function voteDelays(notes: readonly (readonly ProbeNote[])[], voter: number, spans: readonly Span[]): number[] {
  const own = notes[voter] ?? [];
  const others = notes.filter((each) => each !== own).flat();
  return others.flatMap((proposal) => {
    if (proposal.type !== "proposed") return [];
    const vote = own.find((note) => note.type === "voted" && note.view === proposal.view);
    const hadExecuted = own.some((note) => note.type === "executed" && note.height >= proposal.namedHeight && note.atMs <= proposal.atMs);
    if (vote === undefined || !hadExecuted) return [];
    return spans.some(({ fromMs, toMs }) => vote.atMs >= fromMs && proposal.atMs < toMs) ? vote.atMs - proposal.atMs : [];
  });
}

function figuresOf(name: string, delaysMs: readonly number[]): Record<string, number> {
  const sorted = delaysMs.toSorted((left, right) => left - right);
  const at = (share: number): number => sorted[Math.round(share * (sorted.length - 1))] ?? Number.NaN;
  return {
    [`${name}: median, ms`]: at(0.5),
    [`${name}: p90, ms`]: at(0.9),
    [`${name}: worst, ms`]: at(1),
    [`${name}: votes`]: sorted.length,
  };
}

interface Operation {
  readonly parameters?: readonly { readonly name: string; readonly required?: boolean; readonly schema: { readonly maximum?: number } }[];
}

/** Tries each GET route whose parameters it can fill, with the largest page. */
async function findHeaviestQuery(cluster: Cluster, height: number): Promise<{ readonly path: string; readonly ms: number }> {
  const { paths } = await cluster.validators[0].get<{ paths: Record<string, { get?: Operation }> }>("/v1/openapi.json");
  const id = accountOf(0);
  const known: Record<string, string | number> = {
    id,
    owner: id,
    market: 2,
    subaccount: 1,
    number: 1,
    from: 1,
    height,
    heightOrHash: height,
  };
  const timed: { path: string; ms: number }[] = [];
  for (const [template, { get }] of Object.entries(paths)) {
    const query = (get?.parameters ?? []).flatMap(({ name, required, schema }) => {
      if (["count", "depth", "limit"].includes(name)) return `${name}=${schema.maximum}`;
      return required === true && !template.includes(`{${name}}`) ? `${name}=${known[name]}` : [];
    });
    const path = `${template.replace(/\{(\w+)\}/g, (_, name) => `${known[name]}`)}?${query.join("&")}`;
    const isStream = ["/v1/events", "/v1/orders", "/v1/feed"].includes(template);
    if (get !== undefined && !isStream && !path.includes("undefined")) timed.push({ path, ms: await timeQuery(cluster, path) });
  }
  // A first call also loads code and fills caches.
  const slowest = timed.sort((left, right) => right.ms - left.ms).slice(0, 12);
  for (const each of [...slowest, ...slowest]) each.ms = Math.min(each.ms, await timeQuery(cluster, each.path));
  return slowest.reduce((most, each) => (each.ms > most.ms ? each : most));
}

/** 0 if the node refuses it. */
async function timeQuery({ validators: [{ url }], signal }: Cluster, path: string): Promise<number> {
  const startMs = performance.now();
  const response = await fetch(url + path, { signal });
  await response.arrayBuffer();
  return response.ok ? performance.now() - startMs : 0;
}
