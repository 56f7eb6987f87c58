/** SP31: the part `peers`, which measures the projects of `init --replica` and `init --sql`, and then each other system that is on PATH. It builds none. */

import { setTimeout as pause } from "node:timers/promises";
import { messageOf, systemCodeOf } from "../../../command/failure.ts";
import { describeWarmUp } from "../../../testnet/monitor/warm_up.ts";
import type { Checkout } from "../checkout.ts";
import { type Figure, figure, numberOf, type Section } from "../report.ts";
import { runWindow, warmUpUnder } from "./load.ts";
import { PEERS, type Peer } from "./peer_stores.ts";
import {
  initStore,
  measureIdle,
  REGISTRY,
  REPLICAS,
  readsOf,
  SETTLE_MS,
  type Store,
  type StoreClient,
  startStore,
  writesOf,
} from "./store.ts";
import { type Context, openFolder, openWorkspace } from "./workspace.ts";

const OWN_ABOUT = "four nodes tolerate one that lies; writes are signed and synced, and reads linearizable; the defaults of init";
const OWN = [
  { name: "Sealstone", whose: "Sealstone's is", project: REPLICAS },
  { name: "Sealstone with SQL", whose: "with SQL", project: REGISTRY },
];
/** The best rate is the highest with this many writes under way. */
const UNDER_WAY = [64, 512, 2_048];

export async function measurePeers(installed: Checkout, context: Context): Promise<Section[]> {
  const sections: Section[] = [];
  for (const { name, project } of OWN) {
    const own = await sectionsOf({ name, about: `${OWN_ABOUT} ${project.flag}` }, context, async (stack) => {
      const workspace = stack.use(await openWorkspace(installed, context));
      await initStore(workspace, project);
      return startStore(stack, workspace, { ...context, project });
    });
    sections.push(...own);
  }
  const ours = sections.map(({ figures }) => figures);
  function beside(theirs: Figure): Figure {
    const ratios = OWN.flatMap(({ whose }, at) => {
      const value = ours[at]?.find(({ name }) => name === theirs.name)?.value;
      return value && theirs.value ? `${whose} ${numberOf(value / theirs.value)} × that` : [];
    });
    return ratios.length === 0 ? theirs : { ...theirs, target: ratios.join(", ") };
  }
  for (const peer of PEERS)
    for (const section of await measurePeer(peer, context)) sections.push({ ...section, figures: section.figures.map(beside) });
  return sections;
}

export async function measurePeer({ name, version: [program, argument], about, start }: Peer, context: Context): Promise<Section[]> {
  await using folder = openFolder(context);
  let version: string | undefined;
  try {
    version = /\d+\.\d+\.\d+/.exec((await folder.run(program, [argument])).join(" "))?.[0];
  } catch (error) {
    context.signal.throwIfAborted();
    const failure = systemCodeOf(error) === "ENOENT" ? undefined : messageOf(error);
    return [{ name, about: `not measured, because ${program} ${failure ? "does not run" : "is not on PATH"}`, figures: [], failure }];
  }
  const named = { name: version === undefined ? name : `${name} ${version}`, about };
  return await sectionsOf(named, context, (stack) => start(stack, folder, context.signal));
}

/** One section for each way to call the store. */
async function sectionsOf(
  { name, about }: Pick<Section, "name" | "about">,
  context: Context,
  start: (stack: AsyncDisposableStack) => Promise<Store>,
): Promise<Section[]> {
  context.say(`${name}: ${about}`);
  const sections: Section[] = [];
  await using stack = new AsyncDisposableStack();
  try {
    const store = await start(stack);
    await pause(SETTLE_MS, undefined, { signal: context.signal });
    const idle = await measureIdle(store, context);
    const resting = [
      figure("start to the first write", store.firstWriteMs / 1_000, "s"),
      figure("an idle node's memory", idle.megabytes, "MB"),
      figure("an idle node's processor time", idle.cores, "cores"),
    ];
    for (const client of store.clients) {
      // The other systems are compiled ahead of time, so they only have to warm up this process's client.
      const isOwn = OWN.some((own) => own.name === name);
      const warmUpMsMax = isOwn ? context.warmUpMsMax : Math.min(context.warmUpMsMax, 1_000 * context.seconds);
      const warmUp = await warmUpUnder(writesOf(client, 64), { ...context, warmUpMsMax });
      if (isOwn) context.say(`  ${describeWarmUp(warmUp)}`);
      const figures = [...(await measureCalls(client, context)), ...resting];
      sections.push({ name: `${name}, ${client.name}`, about, figures, failure: undefined });
    }
  } catch (error) {
    context.signal.throwIfAborted();
    sections.push({ name, about, figures: [], failure: messageOf(error) });
  }
  return sections;
}

async function measureCalls(client: StoreClient, context: Context): Promise<Figure[]> {
  const write = await runWindow(writesOf(client, 1), context);
  const read = client.read === undefined ? undefined : await runWindow(readsOf(client), context);
  const rates: number[] = [];
  for (const underWay of UNDER_WAY) {
    const window = await runWindow(writesOf(client, underWay), context).catch((error: unknown) => {
      if (rates.length === 0 || context.signal.aborted) throw error;
      context.say(`  ${underWay} under way do not count, because a write failed: ${messageOf(error)}`);
      return undefined;
    });
    if (window === undefined) break;
    rates.push(window.perSecond);
  }
  const best = Math.max(...rates);
  context.say(`  ${client.name}: ${rates.map((rate, at) => `${numberOf(rate)} writes/s with ${UNDER_WAY[at]} under way`).join(", ")}`);
  return [
    figure("best rate", best, "writes/s"),
    figure("rate, 64 under way", rates[0], "writes/s"),
    figure("a lone write, p50", write.medianMs, "ms"),
    figure("a lone linearizable read, p50", read?.medianMs, "ms"),
  ];
}
