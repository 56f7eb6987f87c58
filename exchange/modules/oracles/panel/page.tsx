/** The price feeds with their indices, and the reporters of one of them. All of it is one node's word. */

import type { PageProps } from "../../../../client/dashboard/lazy_panel.tsx";
import { Table } from "../../../../client/dashboard/look/table.tsx";
import { useQuery } from "../../../../client/dashboard/use_query.ts";
import { amountText, shortHash, spanText } from "../../../../client/dashboard/words.ts";
import { type Infer, t } from "../../../../types/schema/index.ts";

const reporter = t.object({ reporter: t.account, price: t.u64, timeMs: t.u64 });
const index = { status: t.string, counted: t.u8, price: t.u64, validMs: t.u64, median: t.u64 };
const feed = t.object({ feed: t.u32, symbol: t.string, decimals: t.u8, jumpPpm: t.u32, ...index, reporters: t.list(reporter, 16) });
const output = t.object({ timeMs: t.u64, feeds: t.list(feed, 256) });
const doubt = t.object({ feed: t.u32, waitedSeconds: t.u32, heldSeconds: t.u32 });
const doubtedOutput = t.object({ feeds: t.list(doubt, 256) });

type Feed = Infer<typeof feed>;

const priceText = (price: number, { decimals }: Feed): string => (price === 0 ? "–" : amountText(BigInt(price), decimals));
const ageText = (atMs: number, timeMs: number): string => (atMs === 0 ? "–" : spanText(timeMs - atMs));

export function Page({ node, route }: PageProps) {
  const read = useQuery(node, "oracles/queries/feeds", output.read);
  const doubts = useQuery(node, "oracles/queries/doubted", doubtedOutput.read)?.feeds ?? [];
  const { feeds = [], timeMs = 0 } = read ?? {};
  const chosen = feeds.find((each) => `${each.feed}` === route.name) ?? feeds[0];
  const lack = read === undefined ? "Loading…" : "The chain has no feeds.";
  return (
    <>
      <section class="panel">
        <h1>Price feeds</h1>
        {chosen === undefined ? (
          <p role="status">{lack}</p>
        ) : (
          <Table
            heads={["Feed", "Index", "Status", "Age", "Reporters", "Jump limit"]}
            rows={feeds.map((each) => cellsOf(feedRowOf(each, timeMs, doubts)))}
          />
        )}
      </section>
      {chosen && (
        <section class="panel">
          <h2>Reporters of {chosen.symbol}</h2>
          <Table
            heads={["Reporter", "Price", "From the median", "Age"]}
            rows={chosen.reporters.map((each) => cellsOf(reporterRowOf(each, chosen, timeMs)))}
          />
        </section>
      )}
    </>
  );
}

interface Row {
  readonly name: string;
  readonly link: string;
  readonly isBad: boolean;
  readonly cells: readonly string[];
}

function feedRowOf(of: Feed, timeMs: number, doubts: readonly Infer<typeof doubt>[]): Row {
  const { waitedSeconds = 0, heldSeconds = 0 } = doubts.find((each) => each.feed === of.feed) ?? {};
  const waited = waitedSeconds === 0 ? "" : `, far jump has waited ${spanText(1_000 * waitedSeconds)}`;
  const held = heldSeconds === 0 ? "" : `, held for ${spanText(1_000 * heldSeconds)}`;
  const status = of.status === "jumping" ? `jumping to ${priceText(of.median, of)}` : of.status;
  const cells = [
    priceText(of.price, of),
    status + waited + held,
    ageText(of.validMs, timeMs),
    `${of.counted} of ${of.reporters.length}`,
    `${of.jumpPpm / 1e4} %`,
  ];
  return { name: of.symbol, link: `feeds/${of.feed}`, isBad: of.status !== "valid", cells };
}

function reporterRowOf({ reporter: id, price, timeMs: atMs }: Infer<typeof reporter>, of: Feed, timeMs: number): Row {
  const percent = price === 0 || of.median === 0 ? undefined : 100 * (price / of.median - 1);
  const cells = [priceText(price, of), percent === undefined ? "–" : `${percent.toFixed(2)} %`, ageText(atMs, timeMs)];
  return { name: shortHash(id), link: `account/${id}`, isBad: Math.abs(percent ?? 0) > 5 || timeMs - atMs > 5_000, cells };
}

const cellsOf = ({ name, link, isBad, cells }: Row) => [
  <a key="name" href={`#/${link}`}>
    {name}
  </a>,
  ...cells.map((cell, at) => (
    <span key={at} class={isBad ? "warn" : undefined}>
      {cell}
    </span>
  )),
];
