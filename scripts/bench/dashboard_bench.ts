/** The dashboard: its size, how soon it answers, how evenly it moves, and what eight open pages do to finality. That is measured twice: with their requests alone, as
 *  from browsers on other machines, and with a Chromium that draws all eight on the validators' cores. */

import { get } from "node:http";
import { setTimeout as pause } from "node:timers/promises";
import type { BrowserContext, Page } from "playwright-core";
import { loadPage } from "../../node/dashboard/files.ts";
import { startTestnet, type Testnet } from "../../testnet/index.ts";
import { findChromium, openBrowser } from "./chromium.ts";
import { finalityOf, medianMs } from "./rpc_bench.ts";

const PAGES = 8;
const LOAD = 200;
const PHASE_MS = 4_000;
/** With and without pages in turns, so that a busy moment of the machine meets both. */
const ROUNDS = 3;
/** Pages load the light client a second after they open. */
const SETTLE_MS = 3_000;
const OPEN_MS_MAX = 120_000;

export async function benchDashboard(): Promise<object> {
  const executable = findChromium();
  if (executable === undefined) throw new Error("there is no Chromium on the PATH");
  const gzipBytes = [...(await loadPage()).values()].reduce((sum, { gzip }) => sum + gzip.length, 0);
  await using testnet = await startTestnet({ validators: 4, load: LOAD });
  // Without the token: pages that watch.
  const { origin } = new URL(await testnet.openDashboard());
  await using browser = await openBrowser(executable);
  browser.setDefaultTimeout(OPEN_MS_MAX);
  await pause(2 * PHASE_MS);
  const one = await measurePage(browser, origin);
  const counts = { alone: [] as number[], asked: [] as number[], drawn: [] as number[] };
  for (let round = 0; round < ROUNDS; round++) {
    await addFinality(counts.alone, testnet, () => pause(PHASE_MS));
    await addFinality(counts.asked, testnet, () => Promise.all(Array.from({ length: PAGES }, () => askAsPage(origin, testnet))));
    const pages: Page[] = [];
    while (pages.length < PAGES) pages.push(await openPage(browser, origin));
    await pause(SETTLE_MS);
    await addFinality(counts.drawn, testnet, () => pause(PHASE_MS));
    await Promise.all(pages.map((page) => page.close()));
    await pause(SETTLE_MS);
  }
  const aloneMs = medianMs(counts.alone);
  return {
    gzipBytes,
    ...one,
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

/** With an empty cache. */
async function measurePage(browser: BrowserContext, origin: string): Promise<object> {
  const page = await openPage(browser, origin);
  await pause(SETTLE_MS);
  const figures = await page.evaluate<object>(`(async () => {
    const height = () => Number(document.querySelector(".height .number").textContent.replaceAll(",", ""));
    const [first, endMs] = [height(), performance.now() + ${PHASE_MS}];
    let frames = 0;
    while ((await new Promise(requestAnimationFrame)) < endMs) frames++;
    return { answerMs, framesPerSecond: frames / ${PHASE_MS / 1_000}, blocksPerSecond: (height() - first) / ${PHASE_MS / 1_000} };
  })()`);
  await page.close();
  return figures;
}

/** What web/feed/feed.ts asks, at its pace. */
async function askAsPage(origin: string, { urls }: Testnet): Promise<void> {
  const endMs = performance.now() + PHASE_MS;
  const repeat = async (path: string, everyMs: number): Promise<void> => {
    for (let waitMs = Math.random() * everyMs; performance.now() + waitMs < endMs; waitMs = everyMs) {
      await pause(waitMs);
      await new Promise((resolve, reject) =>
        get(`${origin}/nodes/${path}`, (answer) => answer.resume().once("end", resolve)).once("error", reject),
      );
    }
  };
  await Promise.all([repeat("0/v1/views/latest?count=24", 500), ...urls.map((_, node) => repeat(`${node}/v1/status`, 1_000))]);
}

async function addFinality(sums: number[], testnet: Testnet, meanwhile: () => Promise<unknown>): Promise<void> {
  const before = await finalityOf(testnet);
  await meanwhile();
  for (const [bucket, count] of (await finalityOf(testnet)).entries()) sums[bucket] = (sums[bucket] ?? 0) + count - (before[bucket] ?? 0);
}
