/** The overview in a browser against `/metrics` of the same node. The node stands still and has another value in every place, so numbers must be equal, and none
 *  can stand in for another. */

import t from "tap";
import { OWN_RUNTIME } from "../../command/runtimes.ts";
import { addDashboard } from "../../node/dashboard/routes.ts";
import { createViewLog } from "../../node/driver/view_log.ts";
import type { NodeCore } from "../../node/rpc/core.ts";
import { createHistogram } from "../../node/rpc/histogram.ts";
import type { PeerInfo } from "../../p2p/interface.ts";
import type { ReplicaInput, SealingStatus } from "../../replica/interface.ts";
import { openBrowser } from "../../scripts/bench/chromium.ts";
import { Height, type Moment, View } from "../../types/ids.ts";
import { appOf, fakeCore, HASH, header } from "../node/rpc/fake_core.ts";
import { executable, hasNoBrowser } from "../testnet/example_page.ts";

t.setTimeout(240_000);

const NAME = '<img src="x"><b>chain</b>';
const HEIGHT = Height.of(812);
const BLOCKS = 15;
/** Over which the page counts throughput. */
const SECONDS = 5;

/** All blocks of the node's life were executed a second ago, whenever one asks. */
function latestViews(): NodeCore["views"] {
  const log = createViewLog();
  const receipts = Array.from({ length: 7 }, () => ({ hash: HASH, code: 0, operationCodes: [] }));
  for (let height = HEIGHT - BLOCKS + 1; height <= HEIGHT; height++) {
    const own = { ...header, height: Height.of(height), view: View.of(height) };
    log.note({ type: "proposal", proposal: { header: own } } as unknown as ReplicaInput, { nowMs: 0, wallMs: 0 } as Moment);
    log.noteExecuted([{ header: own, receipts, built: undefined }], 20);
  }
  return {
    transactionCount: log.transactionCount,
    executedAtMs: performance.now(),
    latestFrom: (_, count) => log.latestFrom(0, count).map((record) => ({ ...record, startWallMs: Date.now() - 1_000 })),
  };
}

function histogramOf(valuesMs: readonly number[], times: number) {
  const histogram = createHistogram();
  for (let count = 0; count < times; count++) for (const valueMs of valuesMs) histogram.record(valueMs);
  return histogram.snapshot();
}

/** `looks`: the page shows what came between two of them, so with each the same transactions have become final once more. */
function nodeAfter(looks: number) {
  const { replica, genesis } = fakeCore();
  const openings = [true, false].map((isFinal) => ({ isFinal, positionCount: 13 }));
  const sealing = {
    keygen: { phase: "live", missing: [], barred: [], revealed: [] },
    waiting: 11,
    waitingBytes: 1,
    openings,
  } as unknown as SealingStatus;
  const peers = [{ validator: 1, roundTripMs: 37 }, { builder: HASH }, { builder: HASH }].map(
    (peer) => ({ ...peer, isLinked: true, queuedBytes: 0 }) as unknown as PeerInfo,
  );
  const app = appOf({
    genesis: { ...genesis, name: NAME },
    replica: { ...replica, finalHeight: HEIGHT, executedHeight: HEIGHT, poolTransactions: 43, poolBytes: 917, sealing },
    builtBlocks: { byBuilders: 300, bySelf: 100, bidsReceived: 555, paid: 666n, last: undefined, bidToProposal: histogramOf([], 0) },
    finality: histogramOf([31, 63, 63, 255], looks),
    opening: histogramOf([15.5], 29),
    views: latestViews(),
    peers,
  });
  addDashboard(app);
  return app;
}

/** By place on the page, what must stand there. */
function expectedBy(text: string): ReadonlyMap<string, string> {
  const samples = new Map([...text.matchAll(/^sealstone_(\S+) (\S+)$/gm)].map(([, name = "", value]) => [name, Number(value)]));
  const metric = (name: string): number => samples.get(name) ?? Number.NaN;
  const quantileMs = (name: string, share: number): number => {
    const [bucket] =
      [...samples].find(([key, count]) => key.startsWith(`${name}_bucket`) && count >= share * metric(`${name}_count`)) ?? [];
    return 1_000 * Number(bucket?.split('"')[1]);
  };
  const built = metric("blocks_by_builders_total");
  const blocks = built + metric("blocks_by_proposers_total");
  return new Map([
    [".height .number", `${metric("executed_height")}`],
    [".figures div:nth-child(1) dd", `${quantileMs("finality_seconds", 0.5)} ms 99 %: ${quantileMs("finality_seconds", 0.99)} ms`],
    [".figures div:nth-child(2) dd", `${metric("transactions_total") / SECONDS} tx/s ${BLOCKS / SECONDS} blocks/s`],
    [".cards section:nth-child(1) p", `${metric("pool_transactions")}|waiting, ${metric("pool_bytes")} B`],
    [".steps b", ["sealed_pool_transactions", "unopened_transactions", "opening_seconds_count"].map(metric).join("|")],
    [".steps + p", `half of them opened ${quantileMs("opening_seconds", 0.5)} ms after their order was final`],
    [".cards section:nth-child(3) p:not(:last-child)", `${(100 * built) / blocks} %|of blocks built by builders (${built} of ${blocks})`],
    [
      ".cards section:nth-child(3) p:last-child",
      `${metric('peers{role="builder"}')} builders linked, ${metric("bids_total")} bids, ${metric("builders_paid_total")} paid`,
    ],
    ["tbody tr:nth-child(1) td:nth-child(3)", `${metric("executed_height")}`],
    ["tbody tr:nth-child(2) td:nth-child(4)", `${1_000 * metric('round_trip_seconds{validator="1"}')} ms`],
  ]);
}

const skip = OWN_RUNTIME === "deno" ? "the browser is the same for both runtimes" : hasNoBrowser;

t.test("the overview of a validator: its numbers are those of /metrics, and text from the chain stays text", { skip }, async (t) => {
  let looks = 1;
  // The first request builds the page.
  await nodeAfter(looks).request("/");
  const metrics = await (await nodeAfter(looks).request("/metrics")).text();
  await using browser = await openBrowser(executable ?? "");
  browser.setDefaultTimeout(60_000);
  // No request reaches a socket.
  await browser.route("**", async (route) => {
    const url = route.request().url();
    const answer = await nodeAfter(url.endsWith("/v1/status") ? ++looks : looks).request(url);
    await route.fulfill({
      status: answer.status,
      headers: Object.fromEntries(answer.headers),
      body: Buffer.from(await answer.arrayBuffer()),
    });
  });
  const page = await browser.newPage();
  await page.goto("http://node.invalid/");
  const endMs = Date.now() + 60_000;
  for (const [place, expected] of expectedBy(metrics)) {
    let shown: string;
    do shown = (await page.locator(place).allTextContents()).join("|");
    while (shown !== expected && Date.now() < endMs);
    t.equal(shown, expected, place);
  }
  t.equal(await page.locator(".chain").textContent(), NAME);
  t.equal(await page.locator("img, .chain *").count(), 0);
  await page.close();
  await browser.unrouteAll({ behavior: "ignoreErrors" });
});
