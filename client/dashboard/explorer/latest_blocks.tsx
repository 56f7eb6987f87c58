/** A live list of the newest blocks. */

import { useRef } from "preact/hooks";
import type { Feed } from "../feed/feed.ts";
import { useStore } from "../store.ts";
import { clockText, numberText, shortHash } from "../words.ts";
import { type BlockRow, blockRowsOf } from "./answers.ts";
import { useAnswer } from "./use_answer.ts";

const SHOWN = 20;
const EVERY_MS = 1_000;

export function LatestBlocks({ feed, node }: { readonly feed: Feed; readonly node: string }) {
  const { finalHeight } = useStore(feed.state);
  const from = Math.max(1, SHOWN * Math.floor(finalHeight / SHOWN) - SHOWN + 1);
  const blocks = useAnswer(finalHeight === 0 ? undefined : `${node}/v1/blocks?from=${from}&count=${2 * SHOWN}`, blockRowsOf, EVERY_MS);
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
    <div class="wide">
      <table>
        <thead>
          <tr>
            <th scope="col">Height</th>
            <th scope="col">Time</th>
            <th scope="col">Transactions</th>
            <th scope="col">Sealed</th>
            <th scope="col">Proposed by</th>
            <th scope="col">Built by</th>
          </tr>
        </thead>
        <tbody>
          {blocks.map(({ height, timeMs, transactionCount, sealedCount, proposer, builder }) => (
            <tr key={height}>
              <th scope="row">
                <a href={`#/block/${height}`}>{numberText(height)}</a>
              </th>
              <td>{clockText(timeMs)}</td>
              <td class="amount" style={{ "--share": `${(90 * transactionCount) / most}%` }}>
                {numberText(transactionCount)}
              </td>
              <td>{numberText(sealedCount)}</td>
              <td>v{proposer}</td>
              <td>{builder === undefined ? "its proposer" : <a href={`#/account/${builder}`}>{shortHash(builder)}</a>}</td>
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}
