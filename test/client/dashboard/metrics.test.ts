/** The overview in a browser against `/metrics` of the same node. The node stands still and has another value in every place, so numbers must be equal, and none
 *  can stand in for another. A number on the page that is compared with nothing fails the test. */

import process from "node:process";
import t from "tap";
import { OWN_RUNTIME } from "../../../command/runtimes.ts";
import { checkAttention } from "../../../exchange/test/client/dashboard/attention_journey.ts";
import { openBrowser } from "../../../scripts/bench/chromium.ts";
import { executable, hasNoBrowser } from "../../testnet/example_page.ts";
import { NAME, nodeAfter, SINCE_START } from "./still_node.ts";

t.setTimeout(240_000);

/** Over which the page counts throughput. */
const SECONDS = 5;
/** Digits that measure nothing: names, legends and scales; and what single views did, which `/v1/views` tells in the same words. */
const LABELS = [".rows b", "tbody th", "option", ".runtime", ".legend", ".rows .scale", ".lost-views", ".sentence", ".head-proof"];

type Scrape = ReadonlyMap<string, number>;

const scrapeOf = (text: string): Scrape =>
  new Map([...text.matchAll(/^(?:sealstone_)?([a-z]\S+) (\S+)$/gm)].map(([, name = "", value]) => [name, Number(value)]));

/** By place on the page, what must stand there. `first`: an earlier scrape, for rates. */
function expectedBy(samples: Scrape, first: Scrape): ReadonlyMap<string, string> {
  const metric = (name: string): number => samples.get(name) ?? Number.NaN;
  const grown = (name: string): number => metric(name) - (first.get(name) ?? Number.NaN);
  const ms = (name: string): string => `${Math.round(1_000 * metric(name))} ms`;
  const money = (name: string): string => `${metric(name) / 100} of asset 0`;
  const percent = (share: number): string => `${Math.round(100 * share)} %`;
  const quantile = (name: string, share: number): string => {
    const [bucket] =
      [...samples].find(([key, count]) => key.startsWith(`${name}_bucket`) && count >= share * metric(`${name}_count`)) ?? [];
    return `${1_000 * Number(bucket?.split('"')[1])} ms`;
  };
  const of = (name: string, validator: number): string => `${name}{validator="${validator}"}`;
  const voter = (validator: number): string => {
    const missing = metric(of("votes_missing_ratio", validator));
    return `v${validator} ${ms(of("vote_delay_seconds", validator))}${missing === 0 ? "" : ` ${percent(missing)} missing`}`;
  };
  const [height, built] = [metric("executed_height"), metric("blocks_by_builders_total")];
  const blocks = built + metric("blocks_by_proposers_total");
  const executed = height - SINCE_START.height;
  // Each view that is over has brought a block, or was lost.
  const lost = metric("view") - 1 - SINCE_START.view - executed;
  const reported = metric(of("peer_final_height", 1));
  const bids = `${metric('peers{role="builder"}')} builders connected, ${metric("bids_total")} bids, ${money("builders_paid_total")} paid`;
  const own = "tbody tr:nth-child(1) td";
  return new Map([
    [".height dd", `${height} ${Math.round(metric("last_block_age_seconds") / 60)} min ago`],
    [".figures div:nth-child(2) dd", `${quantile("finality_seconds", 0.5)} p99: ${quantile("finality_seconds", 0.99)}`],
    [".figures div:nth-child(3) dd", `${metric("transactions_total") / SECONDS} tx/s ${executed / SECONDS} blocks/s`],
    [".rows li:not(.scale)", [0, 1, 2, 3].map(voter).join("|")],
    [".votes h3", `${lost} views failed in the last …`],
    [".chart:nth-child(1) p span", ` slowest ${ms("block_finality_max_seconds")}| median ${ms("block_finality_median_seconds")}`],
    [".chart:nth-child(2) p span", ` all ${metric("transactions_total")}| sealed ${metric("sealed_transactions_total")}`],
    [".cards section:nth-child(1) p", `${metric("pool_transactions")}|pending, ${metric("pool_bytes")} B`],
    [".steps b", ["sealed_pool_transactions", "unopened_transactions", "opening_seconds_count"].map(metric).join("|")],
    [".steps + p", `median time from final order to decryption: ${quantile("opening_seconds", 0.5)}`],
    [".cards section:nth-child(3) p:not(:last-child)", `${percent(built / blocks)}|of blocks built by builders (${built} of ${blocks})`],
    [".cards section:nth-child(3) p:last-child", `${bids}; last abababab…ababab for ${money("last_block_paid")}`],
    [`${own}:nth-child(3)`, `${height}`],
    [`${own}:nth-child(5)`, percent(grown("process_cpu_seconds_total") / grown("uptime_seconds"))],
    [`${own}:nth-child(6)`, `${Math.round(metric("process_resident_memory_bytes") / 1e6)} MB`],
    [`${own}:nth-child(7)`, `${Math.round(metric("uptime_seconds") / 3_600)} h`],
    // Blocks of the last two seconds do not count: nodes are asked at different moments.
    ["tbody tr:nth-child(2) td:nth-child(3)", `${reported} ${height - executed - reported} blocks behind`],
    ["tbody tr:nth-child(2) td:nth-child(2) small", " equivocated: evidence is stored"],
    ["tbody tr:nth-child(2) td:nth-child(4)", ms(of("round_trip_seconds", 1))],
    ["tbody tr:nth-child(2) td:nth-child(8)", `${ms(of("leader_delay_seconds", 1))} slow, loses turns`],
  ]);
}

/** Texts with digits that stand in none of these places. */
const numbersOutside = (places: readonly string[]): string => `[...document.querySelectorAll("main *")]
  .filter((element) => element.closest(${JSON.stringify(places.join())}) === null)
  .flatMap(({ childNodes }) => [...childNodes].filter(({ nodeType, data }) => nodeType === Node.TEXT_NODE && /\\d/.test(data)))
  .map(({ parentElement }) => parentElement.textContent)`;

const skip = OWN_RUNTIME === "deno" ? "the browser is the same for both runtimes" : hasNoBrowser;

t.test("the overview of a validator: all its numbers are those of /metrics, and text from the chain stays text", { skip }, async (t) => {
  t.capture(process, "cpuUsage", () => ({ user: Math.round(370 * performance.now()), system: 0 }));
  let looks = 1;
  const watched = nodeAfter(looks);
  // The first request builds the page.
  await watched.request("/");
  const scrape = async (): Promise<Scrape> => scrapeOf(await (await watched.request("/metrics")).text());
  const first = await scrape();
  /** Memory does not stand still: the page shows it as it was at one of its questions. */
  const expectations = [expectedBy(first, first)];
  await using browser = await openBrowser(executable ?? "");
  browser.setDefaultTimeout(60_000);
  // No request reaches a socket.
  await browser.route("**", async (route) => {
    const url = route.request().url();
    const isStatus = url.endsWith("/v1/status");
    const answer = await nodeAfter(isStatus ? ++looks : looks).request(url);
    if (isStatus) expectations.push(expectedBy(await scrape(), first));
    await route.fulfill({
      status: answer.status,
      headers: Object.fromEntries(answer.headers),
      body: Buffer.from(await answer.arrayBuffer()),
    });
  });
  const page = await browser.newPage();
  await page.goto("http://node.invalid/");
  const endMs = Date.now() + 60_000;
  const places = [...expectedBy(first, first).keys()];
  for (const place of places) {
    const lately = () => expectations.slice(-2).map((expected) => expected.get(place));
    let shown: string;
    do shown = (await page.locator(place).allTextContents()).join("|").replace(/in the last .*/, "in the last …");
    while (!lately().includes(shown) && Date.now() < endMs);
    t.equal(shown, lately().find((text) => text === shown) ?? lately().at(-1), place);
  }
  t.same(await page.evaluate(numbersOutside([...places, ...LABELS])), [], "no other number is on the page");
  t.not((await page.evaluate<string[]>(numbersOutside([...places.slice(1), ...LABELS]))).length, 0, "one would be found");
  t.equal(await page.locator(".chain").textContent(), NAME);
  t.equal(await page.locator("img, .chain *").count(), 0);
  await t.test("of two pages, the one that was opened or touched last is lively", (t) => checkAttention(t, page));
  await page.close();
  await browser.unrouteAll({ behavior: "ignoreErrors" });
});
