/** A live list of the newest blocks. */

import { useRef } from "preact/hooks";
import type { Feed } from "../feed/feed.ts";
import { Table } from "../look/table.tsx";
import { useStore } from "../store.ts";
import { clockText, numberText, shortHash } from "../words.ts";
import { Missing } from "./facts.tsx";
import { type BlockRow, blockRowsOf } from "./responses.ts";
import { useResponse } from "./use_response.ts";

const SHOWN = 20;
const EVERY_MS = 1_000;

export function LatestBlocks({ feed, node }: { readonly feed: Feed; readonly node: string }) {
  const { nodes, viewpoint } = useStore(feed.state);
  // The previous list of this node stays visible while the next one loads.
  const shown = useRef({ node, height: 0, blocks: undefined as readonly BlockRow[] | null | undefined });
  if (shown.current.node !== node) shown.current = { node, height: 0, blocks: undefined };
  const last = shown.current;
  last.height = nodes[viewpoint]?.status?.finalHeight ?? last.height;
  const from = Math.max(1, SHOWN * Math.floor(last.height / SHOWN) - SHOWN + 1);
  // The node's height is as old as its last status, so the list reaches beyond it.
  const blocks = useResponse(nodes.length === 0 ? undefined : `${node}/v1/blocks?from=${from}&count=${3 * SHOWN}`, blockRowsOf, EVERY_MS);
  if (blocks !== undefined && last.height > 0) last.blocks = blocks;
  return (
    <section class="panel">
      <h1>Latest blocks</h1>
      {last.blocks ? <BlockTable blocks={last.blocks.slice(-SHOWN).reverse()} /> : <Missing answer={last.blocks} what="blocks" />}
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
