/** A live list of the newest blocks. */

import { useRef } from "preact/hooks";
import type { Feed } from "../feed/feed.ts";
import { Table } from "../look/table.tsx";
import { useStore } from "../store.ts";
import { clockText, numberText, shortHash } from "../words.ts";
import { type BlockRow, blockRowsOf } from "./responses.ts";
import { useResponse } from "./use_response.ts";

const SHOWN = 20;
const EVERY_MS = 1_000;

export function LatestBlocks({ feed, node }: { readonly feed: Feed; readonly node: string }) {
  const { finalHeight } = useStore(feed.state);
  const from = Math.max(1, SHOWN * Math.floor(finalHeight / SHOWN) - SHOWN + 1);
  const blocks = useResponse(finalHeight === 0 ? undefined : `${node}/v1/blocks?from=${from}&count=${2 * SHOWN}`, blockRowsOf, EVERY_MS);
  // The previous list stays visible while the next one loads.
  const shown = useRef<readonly BlockRow[]>([]);
  shown.current = blocks ?? shown.current;
  return (
    <section class="panel">
      <h1>Latest blocks</h1>
      <BlockTable blocks={shown.current.slice(-SHOWN).reverse()} />
    </section>
  );
}

export function BlockTable({ blocks }: { readonly blocks: readonly BlockRow[] }) {
  const most = Math.max(1, ...blocks.map(({ transactionCount }) => transactionCount));
  return (
    <Table
      heads={["Height", "Time", "Transactions", "Sealed", "Proposed by", "Built by"]}
      keys={blocks.map(({ height }) => height)}
      rows={blocks.map(({ height, timeMs, transactionCount, sealedCount, proposer, builder }) => [
        <a key="height" href={`#/block/${height}`}>
          {numberText(height)}
        </a>,
        clockText(timeMs),
        <div key="count" class="amount" style={{ "--share": `${(90 * transactionCount) / most}%` }}>
          {numberText(transactionCount)}
        </div>,
        numberText(sealedCount),
        `v${proposer}`,
        builder === undefined ? (
          "its proposer"
        ) : (
          <a key="builder" href={`#/account/${builder}`}>
            {shortHash(builder)}
          </a>
        ),
      ])}
    />
  );
}
