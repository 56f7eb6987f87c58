/** Measures the dashboard: its size, its time to the first verdict, its smoothness, its cost in a browser, and the effect of eight open
 *  pages on finality. That effect is measured twice: with their requests alone, as from other machines, and with one Chromium that shows
 *  all eight on the validators' cores. */

import { get } from "node:http";
import { setTimeout as pause } from "node:timers/promises";
import type { BrowserContext, Page } from "playwright-core";
import { BUILT, loadPage } from "../../node/dashboard/files.ts";
import { startTestnet, type Testnet } from "../entries/testnet.ts";
import { pageSizeOf } from "../package/page_size.ts";
import { findChromium, openBrowser } from "./chromium.ts";
import { finalityOf, medianMs } from "./rpc_bench.ts";

const PAGES = 8;
const LOAD = 200;
/** A single validator reaches this block rate, which four on a small machine do not. */
const BLOCKS_PER_SECOND = 25;
const PHASE_MS = 4_000;
const MOTION_MS = 10_000;
/** Phases with and without pages alternate, so that a busy moment of the machine affects both. */
const ROUNDS = 3;
/** Pages load the light client a second after they open. */
const SETTLE_MS = 4_000;
const OPEN_MS_MAX = 120_000;

export async function benchDashboard(): Promise<object> {
  const executable = findChromium();
  if (executable === undefined) throw new Error("there is no Chromium on the PATH");
  await loadPage();
  const { firstLoad: gzipBytes, lazy: lazyGzipBytes } = pageSizeOf(BUILT);
  await using browser = await openBrowser(executable);
  browser.setDefaultTimeout(OPEN_MS_MAX);
  return { gzipBytes, lazyGzipBytes, oneValidator: await benchMotion(browser), fourValidators: await benchFinality(browser) };
}

async function benchMotion(browser: BrowserContext): Promise<object> {
  await using testnet = await startTestnet({ validators: 1, load: BLOCKS_PER_SECOND, receipts: false });
  // Waits until the chart of votes is full.
  await pause(2 * PHASE_MS);
  return await measurePage(browser, await originOf(testnet));
}

/** The address without the token, for read-only pages. */
const originOf = async (testnet: Testnet): Promise<string> => new URL(await testnet.openDashboard()).origin;

async function benchFinality(browser: BrowserContext): Promise<object> {
  await using testnet = await startTestnet({ validators: 4, load: LOAD, receipts: false });
  const origin = await originOf(testnet);
  await pause(2 * PHASE_MS);
  const one = await measurePage(browser, origin);
  let cores = 0;
  const counts = { alone: [] as number[], asked: [] as number[], drawn: [] as number[] };
  for (let round = 0; round < ROUNDS; round++) {
    await addFinality(counts.alone, testnet, () => pause(PHASE_MS));
    await addFinality(counts.asked, testnet, () => Promise.all(Array.from({ length: PAGES }, () => askAsPage(origin))));
    const pages: Page[] = [];
    while (pages.length < PAGES) pages.push(await openPage(browser, origin));
    await pause(SETTLE_MS);
    await addFinality(counts.drawn, testnet, async () => (cores += await coresOf(browser)));
    await Promise.all(pages.map((page) => page.close()));
    await pause(SETTLE_MS / 2);
  }
  const aloneMs = medianMs(counts.alone);
  return {
    ...one,
    coresForEightPages: cores / ROUNDS,
    finality: { aloneMs, eightPagesElsewhere: medianMs(counts.asked) / aloneMs, eightPagesHere: medianMs(counts.drawn) / aloneMs },
  };
}

async function openPage(browser: BrowserContext, origin: string): Promise<Page> {
  const page = await browser.newPage();
  await page.addInitScript(`new MutationObserver((_, observer) => {
    if (document.querySelector(".headline.final") === null) return;
    globalThis.answerMs = performance.now();
    observer.disconnect();
  }).observe(document, { subtree: true, childList: true, attributes: true })`);
  await page.goto(origin);
  await page.locator(".headline.final").waitFor();
  return page;
}

/** How many cores all processes of the browser keep busy during the next phase. */
async function coresOf(context: BrowserContext): Promise<number> {
  const session = await context.browser()?.newBrowserCDPSession();
  if (session === undefined) throw new Error("the browser does not report its processes");
  const look = async () => (await session.send("SystemInfo.getProcessInfo")).processInfo;
  const before = new Map((await look()).map(({ id, cpuTime }) => [id, cpuTime]));
  await pause(PHASE_MS);
  const seconds = (await look()).reduce((sum, { id, cpuTime }) => sum + cpuTime - (before.get(id) ?? 0), 0);
  await session.detach();
  return seconds / (PHASE_MS / 1_000);
}

/** With an empty cache. A step is a frame that shows another height than the one before; a long task holds the page for more than 50 ms. */
async function measurePage(browser: BrowserContext, origin: string): Promise<object> {
  const page = await openPage(browser, origin);
  await pause(SETTLE_MS);
  const coresForOnePage = await coresOf(browser);
  const figures = await page.evaluate<object>(`(async () => {
    const height = () => Number(document.querySelector(".height .number").textContent.replaceAll(",", ""));
    let longTasks = 0;
    new PerformanceObserver((list) => (longTasks += list.getEntries().length)).observe({ type: "longtask" });
    const [first, frames, steps] = [height(), [], []];
    for (let shown = first; (frames.at(-1) ?? 0) - (frames[0] ?? 0) < ${MOTION_MS}; shown = height()) {
      frames.push(await new Promise(requestAnimationFrame));
      if (height() !== shown) steps.push(frames.at(-1));
    }
    const rates = (times) => {
      const gaps = times.slice(1).map((time, index) => time - times[index]).sort((left, right) => left - right);
      return { countPerSecond: times.length / ${MOTION_MS / 1_000}, gapMs: { p99: gaps[Math.floor(0.99 * gaps.length)], longest: gaps.at(-1) } };
    };
    return { answerMs, blocksPerSecond: (height() - first) / ${MOTION_MS / 1_000}, frames: rates(frames), steps: rates(steps), longTasks };
  })()`);
  await page.close();
  return { ...figures, coresForOnePage };
}

/** Sends the requests of client/dashboard/feed/feed.ts, at the pace of a lively page. */
async function askAsPage(origin: string): Promise<void> {
  const endMs = performance.now() + PHASE_MS;
  const repeat = async (path: string, everyMs: number): Promise<void> => {
    for (let waitMs = Math.random() * everyMs; performance.now() + waitMs < endMs; waitMs = everyMs) {
      await pause(waitMs);
      await new Promise((resolve, reject) =>
        get(`${origin}/${path}`, (answer) => answer.resume().once("end", resolve)).once("error", reject),
      );
    }
  };
  await Promise.all([repeat("nodes/0/v1/views/latest?count=24", 500), repeat("statuses", 1_000)]);
}

async function addFinality(sums: number[], testnet: Testnet, meanwhile: () => Promise<unknown>): Promise<void> {
  const before = await finalityOf(testnet);
  await meanwhile();
  for (const [bucket, count] of (await finalityOf(testnet)).entries()) sums[bucket] = (sums[bucket] ?? 0) + count - (before[bucket] ?? 0);
}
