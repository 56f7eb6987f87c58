/** The clients of a run: they report prices, fund their accounts, and then send the signed orders in a closed or an open loop. */

import { setMaxListeners } from "node:events";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { fromHex } from "../../../../types/bytes.ts";
import { oracles } from "../../../modules/oracles/api.ts";
import { encodePrices } from "../../../modules/oracles/wire/feeds.ts";
import type { Cluster } from "./cluster.ts";
import { createTally, Link, type Tally } from "./link.ts";
import { accountOf, createRandom, createSender, LOADS, PERPETUALS, VALIDATORS } from "./loads.ts";
import { type PreparedChain, signedLoad } from "./prepared_chain.ts";

export interface Traders {
  readonly tally: Tally;
  /** Keeps so many orders under way on each link. */
  setWindow(window: number): void;
  /** Resolves when so many more orders are executed. */
  execute(count: number): Promise<void>;
  /** Ends the closed loop, and waits for all results. */
  drain(): Promise<void>;
  /** Sends single orders at random moments, and waits for their results. */
  offer(load: { readonly perSecond: number; readonly seconds: number }): Promise<void>;
  /** Sends one order, and waits for its result. */
  sendOne(): Promise<void>;
}

const POLL_MS = 5;
const REPORT_MS = 1_000;

export async function startTraders(cluster: Cluster, chain: PreparedChain, orderCount: number): Promise<Traders> {
  const { accounts, links: length } = LOADS[chain.load];
  const tally = createTally();
  setMaxListeners(0, cluster.signal);
  for (const { url } of cluster.validators)
    await cluster.until("the start", async () => (await fetch(`${url}/ready`, { signal: cluster.signal })).ok, 200);
  const urlOf = (at: number): string => `${cluster.validators[(at >> 1) % VALIDATORS]?.url}/v1/orders?account=${accountOf(at)}`;
  const links = Array.from({ length }, (_, at) => new Link(urlOf(at), tally, cluster));
  await Promise.all(links.map((link) => link.chainId));
  const signed = signedLoad(chain, await (links[0] as Link).chainId, orderCount);
  const stocks = Map.groupBy(signed, (_, at) => links[at % length]);
  const below = createRandom();
  const isIdle = (): boolean => links.every(({ openCount }) => openCount === 0);
  let turn = 0;

  function send(link: Link, count: number): void {
    const taken = stocks.get(link)?.splice(0, count) ?? [];
    link.send(taken);
    if (taken.length < count && isIdle()) cluster.fail(new Error(`the signed orders are used up: ${JSON.stringify(tally.reasons)}`));
  }

  function setWindow(window: number): void {
    for (const link of links) {
      link.onMessage = () => send(link, window - link.openCount);
      link.onMessage();
    }
  }

  function drain(): Promise<void> {
    setWindow(0);
    return cluster.until("the last results", isIdle, POLL_MS);
  }

  const sendNext = (): void => send(links[turn++ % length] as Link, 1);
  for (const link of links) send(link, accounts / length);
  if (chain.load === "mix") await reportPrices(cluster);
  await drain();
  if (tally.failed > 0) throw new Error(`${tally.failed} deposits failed: ${JSON.stringify(tally.reasons)}`);
  return {
    tally,
    setWindow,
    drain,
    execute(count) {
      const goal = tally.latenciesMs.length + count;
      return cluster.until(`executing ${count} orders`, () => tally.latenciesMs.length >= goal, POLL_MS);
    },
    async offer({ perSecond, seconds }) {
      const startMs = performance.now();
      for (let dueMs = startMs; dueMs < startMs + 1_000 * seconds; dueMs += (-1_000 * Math.log(1 - below(1e6) / 1e6)) / perSecond) {
        await cluster.pause(Math.max(0, dueMs - performance.now()));
        sendNext();
      }
      await drain();
    },
    sendOne() {
      sendNext();
      return drain();
    },
  };
}

/** Each reporter reports once a second until the run ends. Resolves when all contracts trade. */
async function reportPrices(cluster: Cluster): Promise<void> {
  for (const [index, { url }] of cluster.validators.entries()) {
    const link = new Link(`${url}/v1/orders`, createTally(), cluster);
    const seed = fromHex(readFileSync(join(cluster.directory, `reporter-${index + 1}`, "account.seed"), "utf8").trim());
    const sign = createSender(await link.chainId, seed);
    const report = (): void => {
      const timeMs = Date.now();
      const prices = Array.from({ length: PERPETUALS }, (_, at) => ({
        feed: at + 1,
        price: 6e6 + Math.round(20 * Math.sin(timeMs / 3_000 + at)),
      }));
      link.send([sign([{ api: oracles, name: "report", input: { timeMs, prices: encodePrices(prices) } }])]);
    };
    report();
    const timer = setInterval(report, REPORT_MS).unref();
    cluster.signal.addEventListener("abort", () => clearInterval(timer));
  }
  const liveCount = async () =>
    JSON.stringify(await cluster.validators[0].get("/v1/modules/margin/queries/contracts")).match(/"status":"live"/g)?.length;
  await cluster.until("opening the contracts", async () => (await liveCount()) === PERPETUALS, 200);
}
