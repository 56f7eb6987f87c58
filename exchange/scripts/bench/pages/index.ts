/** What an open trading page costs a full node: polling as earlier sites do, and with the feed. The cost is the node's processor time
 *  above that without pages, divided by the pages. Loading a page is measured apart. */

import { setTimeout as pause } from "node:timers/promises";
import { PROJECT_ROOT } from "../../../../command/runtimes.ts";
import { INSTALL, withCheckout } from "../../../../scripts/bench/checkout.ts";
import { untilInterrupted } from "../../../../scripts/bench/harness.ts";
import type { Figure } from "../../../../scripts/bench/report.ts";
import { Crowd, type Page } from "./crowd.ts";
import { type FullNode, withFullNode } from "./full_node.ts";
import { type Market, openMarket } from "./market.ts";
import * as traffic from "./traffic.ts";

export interface PagesOptions {
  readonly pages: number;
  /** The length of each measurement. */
  readonly seconds: number;
  /** The checkout whose node is polled. Undefined: this one. */
  readonly against: string | undefined;
  readonly cache: string | undefined;
  readonly say: (line: string) => void;
}

interface Run extends PagesOptions {
  readonly signal: AbortSignal;
}

interface Scene extends Market, Run {
  readonly node: FullNode;
  readonly trades: { onTrade?: (customer: traffic.Customer) => void };
}

type Measurement = Awaited<ReturnType<typeof measure>>;

/** Few enough that the node keeps up with them. */
const POLLING_PAGES = 100;
const WARM_UP_MS = 3_000;
const LOADING_AT_ONCE = 50;
const CPU = "process_cpu_seconds_total";

const figureOf = (name: string, value: number, unit = "", target?: string): Figure => ({
  name,
  value,
  unit,
  relativeTo: undefined,
  target,
});

export const measurePages = (options: PagesOptions): Promise<Figure[]> =>
  untilInterrupted(async (signal) => {
    const { against = PROJECT_ROOT, cache, say, pages } = options;
    const polled = await withCheckout(against, { repository: PROJECT_ROOT, install: INSTALL, cache, say, signal }, ({ root }) =>
      withScene(root, { ...options, pages: POLLING_PAGES, signal }, measurePolling),
    );
    say(`${POLLING_PAGES} polling customers take ${(polled.customer.cores - polled.idle.cores).toFixed(2)} cores`);
    const pushed = await withScene(PROJECT_ROOT, { ...options, signal }, measurePushing);
    const figures = (["visitor", "customer"] as const).flatMap((kind) => {
      const pollingUs = (1e6 * (polled[kind].cores - polled.idle.cores)) / POLLING_PAGES;
      const pushedUs = (1e6 * (pushed[kind].cores - pushed.idle.cores)) / pages;
      return [
        figureOf(`${kind}, polling: requests`, polled[kind].requests / POLLING_PAGES, "per s"),
        figureOf(`${kind}, polling: bytes`, polled[kind].bytes / POLLING_PAGES, "per s"),
        figureOf(`${kind}, polling: failed requests`, polled[kind].failures),
        figureOf(`${kind}, polling: processor time in each second`, pollingUs, "us"),
        figureOf(`${kind}, pushed: processor time in each second`, pushedUs, "us"),
        figureOf(`${kind}: polling over pushed`, pollingUs / pushedUs, "", "≥ 20"),
        ...pushedFigures(`${kind}, pushed`, pushed[kind], pages),
      ];
    });
    return [...figures, figureOf("cores without pages", pushed.idle.cores), ...pushed.figures];
  });

function pushedFigures(name: string, { cores, bytes, failures, agesMs, metric }: Measurement, pages: number): Figure[] {
  const ageAt = (share: number): number => agesMs[Math.floor(share * (agesMs.length - 1))] ?? Number.NaN;
  return [
    figureOf(`${name}: pages`, metric("sealstone_page_feed_connections"), "", `${pages}`),
    figureOf(`${name}: bytes`, bytes / pages, "per s"),
    figureOf(`${name}: the node's cores`, cores, "", "< 1"),
    figureOf(`${name}: the node's MB`, metric("process_resident_memory_bytes") / 1e6),
    figureOf(`${name}: age of a book at its replacement, median`, ageAt(0.5), "ms"),
    figureOf(`${name}: the same, p99`, ageAt(0.99), "ms", "< 1000"),
    figureOf(`${name}: the same, greatest`, ageAt(1), "ms"),
    figureOf(`${name}: failed requests and dropped topics`, failures + metric("sealstone_page_feed_dropped_topics_total"), "", "0"),
  ];
}

function withScene<Result>(root: string, run: Run, work: (scene: Scene) => Promise<Result>): Promise<Result> {
  return withFullNode(root, async (node) => {
    run.say(`opening the positions of ${run.pages} customers`);
    const market = await openMarket(node.net, run.pages);
    const ending = new AbortController();
    const trades: Scene["trades"] = {};
    const moving = market.move(ending.signal, (customer) => trades.onTrade?.(customer)).catch((error: unknown) => ending.abort(error));
    try {
      return await work({ ...run, ...market, node, trades, signal: AbortSignal.any([run.signal, ending.signal]) });
    } finally {
      ending.abort();
      await moving;
    }
  });
}

/** Rates are for one second. */
async function measure({ node, seconds, signal }: Scene, crowd: Crowd) {
  await pause(WARM_UP_MS, undefined, { signal });
  const before = await node.scrape();
  const startMs = performance.now();
  crowd.tally = { requests: 0, bytes: 0, failures: 0, agesMs: [] };
  await pause(1_000 * seconds, undefined, { signal });
  const metric = await node.scrape();
  const elapsed = (performance.now() - startMs) / 1_000;
  const { requests, bytes, failures, agesMs } = crowd.tally;
  const rates = { cores: (metric(CPU) - before(CPU)) / elapsed, requests: requests / elapsed, bytes: bytes / elapsed };
  return { ...rates, failures, metric, agesMs: agesMs.toSorted((left, right) => left - right) };
}

/** The node without pages is measured last, when its code is warm. */
async function measurePolling(scene: Scene) {
  async function measureWith(customers: readonly (traffic.Customer | undefined)[], seconds = scene.seconds): Promise<Measurement> {
    using crowd = new Crowd(scene.node.url);
    for (const customer of customers) crowd.poll(traffic.earlierPollsOf(scene.screen, customer));
    return await measure({ ...scene, seconds }, crowd);
  }
  await measureWith(scene.customers, 0);
  const customer = await measureWith(scene.customers);
  return { customer, visitor: await measureWith(scene.customers.map(() => undefined)), idle: await measureWith([]) };
}

async function measurePushing(scene: Scene) {
  const { node, screen, customers, signal, say } = scene;
  using crowd = new Crowd(node.url);
  const pages = new Map<traffic.Customer, Page>();
  /** Returns the node's processor time for each page, which includes serving those that are open already. */
  async function loadEach(load: (customer: traffic.Customer) => Promise<void>): Promise<number> {
    const before = await node.scrape();
    const waiting = customers.values();
    const lanes = Array.from({ length: LOADING_AT_ONCE }, async () => {
      for (const customer of waiting) if (!signal.aborted) await load(customer);
    });
    await Promise.all(lanes);
    return (1_000 * ((await node.scrape())(CPU) - before(CPU))) / customers.length;
  }
  say(`opening ${customers.length} pages`);
  const connectMs = await loadEach(async (customer) => {
    const page = await crowd.openPage(traffic.bookOf(screen));
    pages.set(customer, page);
    await page.follow(traffic.publicTopicsOf(screen));
  });
  const visitor = await measure(scene, crowd);
  say(`visitors: ${visitor.cores.toFixed(2)} cores, and books up to ${visitor.agesMs.at(-1)} ms old; logging them in`);
  let loggedIn = 0;
  const loginMs = await loadEach(async (customer) => {
    await pages.get(customer)?.follow(traffic.ownTopicsOf(screen, customer));
    crowd.poll(traffic.auditsOf(screen, customer));
    if (++loggedIn % 1_000 === 0) say(`${loggedIn} are logged in`);
  });
  scene.trades.onTrade = (customer) => {
    // The first proof after a change may be of an older state, so a page asks twice.
    const paths = [...traffic.proofsOf(screen, customer), ...traffic.agentChecksOf(screen, customer)];
    for (const path of [...paths, ...paths]) void crowd.request(path);
  };
  const customer = await measure(scene, crowd);
  delete scene.trades.onTrade;
  crowd[Symbol.dispose]();
  const idle = await measure(scene, crowd);
  const figures = [
    figureOf("processor time to connect a page", connectMs, "ms"),
    figureOf("processor time to follow an account", loginMs, "ms"),
    figureOf("the feed's bytes in memory for a customer", customer.metric("sealstone_page_feed_held_bytes") / customers.length),
    figureOf("margin accounts", customer.metric("sealstone_margin_accounts"), "", `≥ ${customers.length}`),
    figureOf("the node is held to one core", Number(node.isPinned), "", "1"),
  ];
  return { visitor, customer, idle, figures };
}
