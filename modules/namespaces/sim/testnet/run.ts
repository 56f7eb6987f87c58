/** Runs the writers and followers of a testnet, and compares what the followers have verified with what the writers have sent (SQ8). */

import type { Client } from "../../../../client/modules/client.ts";
import { ClientError } from "../../../../client/modules/errors.ts";
import { loadBlsBackend } from "../../../../node/machine/bls_backend.ts";
import { moduleCheckOf } from "../../../../testnet/modules/checks.ts";
import type { ModuleContext, ModuleReport, ModuleRun } from "../../../../testnet/modules/module_testnet.ts";
import { createSenders, readValue, type Senders } from "../../../../testnet/modules/senders.ts";
import { ANYBODY, namespaces } from "../../api.ts";
import { type NamespaceClient, type NamespaceFollowOptions, namespace } from "../../client/index.ts";
import { BundleTally } from "../bundle_tally.ts";

export interface NamespaceSettings {
  readonly count: number;
  /** In each second, for all namespaces together. */
  readonly entries: number;
}

export interface NamespacesSummary {
  /** What the followers have verified. */
  readonly entries: number;
  readonly entriesPerSecond: number;
  /** They have seen every part of every bundle that succeeded, once and in its namespace, and nothing else from the writers. */
  readonly complete: boolean;
  /** Bundles of which they have seen some parts, but not all. */
  readonly bundlesSplit: number;
}

type Writer = Client & { readonly namespace: NamespaceClient };

interface Run {
  readonly names: readonly string[];
  readonly senders: Senders;
  /** Undefined on a testnet that stays up, where it would grow without end. */
  readonly tally: BundleTally | undefined;
  readonly errors: string[];
  /** Why a follower could not read to the end. */
  readonly unread: string[];
  /** The last block with a receipt or a verified entry. */
  height: number;
}

const [EVERY_MS, DATA_BYTES] = [100, 100];
/** So many bundles fit the slots of one transaction. */
const BUNDLES_MAX = 150;
/** For each writer. */
const IN_FLIGHT_MAX = 32;
/** One bundle in so many ends with a part for a namespace that does not exist, and must leave no entry. */
const FAILING_EVERY = 20;

export async function startNamespaces({ count, entries }: NamespaceSettings, context: ModuleContext): Promise<ModuleRun> {
  const senders = createSenders(context, (await loadBlsBackend()).suite);
  const writers = context.accounts.map((account) => senders.clientOf(account).use(namespace).use(namespaces));
  const [owner] = writers as [(typeof writers)[number]];
  const names = Array.from({ length: count }, (_, at) => `rollup-${at}`);
  const openings = names.map((name) => owner.namespaces.operations.open({ name, writer: ANYBODY }));
  await senders.require(owner, openings, ["nameTaken"]);
  const run: Run = { names, senders, tally: context.isMeasured ? new BundleTally() : undefined, errors: [], unread: [], height: 0 };
  const followers: ReturnType<typeof createFollower>[] = [];
  for (const [at, name] of context.isMeasured ? names.entries() : []) {
    const { value, height } = await owner.namespaces.logs.get({ name }).then((read) => ({ height: 0, ...read, value: readValue(read) }));
    const follow = createFollower(run, { name, from: value?.count ?? 0, reader: writers[at % writers.length] as Writer, writers });
    senders.own(follow({ minHeight: height, signal: senders.signal }));
    followers.push(follow);
  }
  const span = { fromMs: Date.now(), untilMs: Number.POSITIVE_INFINITY };
  for (const writer of writers) startWriter(run, writer, entries / writers.length);
  context.say(`${writers.length} writers append ${entries} entries a second to ${count} namespace${count === 1 ? "" : "s"}`);
  return {
    openTransactions: () => senders.executed,
    stop() {
      span.untilMs = Math.min(span.untilMs, Date.now());
      return senders.stop();
    },
    async conclude() {
      // All followers end at one height, or a late bundle would count as split.
      const minHeight = Math.max(run.height, context.finalHeight());
      await Promise.all(followers.map((follow) => follow({ isLive: false, minHeight }, minHeight)));
      return summarize(run, span.untilMs - span.fromMs);
    },
  };
}

/** Returns a function that follows on from where its last call has ended. */
function createFollower(
  run: Run,
  given: { readonly name: string; readonly from: number; readonly reader: Writer; readonly writers: readonly Writer[] },
) {
  const { name, reader, writers } = given;
  let start: NamespaceFollowOptions = { from: given.from };
  return async (options: NamespaceFollowOptions, heightMax = Number.POSITIVE_INFINITY): Promise<void> => {
    try {
      for await (const entry of reader.namespace.follow(name, { ...start, ...options })) {
        if (entry.height > heightMax) return;
        start = { after: entry.cursor };
        run.height = Math.max(run.height, entry.height);
        const error = writers.some(({ account }) => account === entry.sender) ? run.tally?.see(name, entry) : undefined;
        if (error !== undefined) run.errors.push(error);
      }
    } catch (error) {
      if (!(error instanceof ClientError)) throw error;
      // What a live follower has missed is read again at the end.
      if (options.isLive === false) run.unread.push(error.message);
    }
  };
}

/** Each bundle has parts for two namespaces, and each transaction the bundles that are due. */
function startWriter(run: Run, writer: Writer, perSecond: number): void {
  const { names, senders } = run;
  const fromMs = Date.now();
  let [due, drawn, inFlight] = [0, 0, 0];

  function draw(tally: BundleTally) {
    const pair = [drawn, drawn + 1].map((at) => names[at % names.length] as string);
    const isFailing = ++drawn % FAILING_EVERY === 0;
    due += isFailing ? 0 : pair.length;
    return tally.draw({ sender: writer.account ?? "", names: isFailing ? [...pair, "unopened"] : pair, bytes: DATA_BYTES });
  }

  async function send(): Promise<void> {
    const [tally, bundles] = [run.tally ?? new BundleTally(), [] as ReturnType<typeof draw>[]];
    while (bundles.length < BUNDLES_MAX && due < (perSecond * (Date.now() - fromMs)) / 1_000) bundles.push(draw(tally));
    if (bundles.length === 0) return;
    inFlight++;
    const operations = bundles.map(({ parts }) => writer.namespace.operation(parts));
    const receipt = await senders.send(writer, operations).finally(() => inFlight--);
    if (receipt === undefined) return;
    run.height = Math.max(run.height, receipt.height);
    for (const [at, { noteResult }] of bundles.entries()) noteResult({ isAppended: receipt.results[at] === "ok" });
  }

  senders.repeat(EVERY_MS, () => Promise.resolve(inFlight < IN_FLIGHT_MAX && senders.own(send())));
}

function summarize({ tally = new BundleTally(), errors, unread }: Run, durationMs: number): ModuleReport {
  const { entries, missing, split: bundlesSplit, failedButSeen } = tally;
  const complete = errors.length + unread.length === 0 && missing === 0 && failedButSeen === 0;
  const entriesPerSecond = Math.round((1_000 * entries) / Math.max(1, durationMs));
  const summary: NamespacesSummary = { entries, entriesPerSecond, complete, bundlesSplit };
  const result = complete
    ? "complete"
    : `NOT complete (${errors[0] ?? unread[0] ?? `${missing} bundles missing, ${failedButSeen} failed but seen`})`;
  const text = `${entries} entries verified (${entriesPerSecond} a second), ${result}, ${bundlesSplit} bundles split`;
  // A follower that could not read to the end misses entries.
  const isWrong = errors.length + failedButSeen > 0 || (unread.length === 0 && missing + bundlesSplit > 0);
  const subject = { name: "namespaces.complete", count: entries, unit: "entries" };
  return { summary, text, checks: [moduleCheckOf(subject, { error: isWrong ? text : undefined, unread: unread[0] })] };
}
