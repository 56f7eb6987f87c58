/** The latest trades of a market. */

import { useEffect, useState } from "preact/hooks";
import { ask } from "../../../../client/dashboard/ask.ts";
import { watch } from "../../../../client/dashboard/watch.ts";
import { clockText } from "../../../../client/dashboard/words.ts";
import type { MarketInfo } from "../../../client/catalog.ts";
import { priceText, sizeText } from "../../../client/dashboard/units.ts";
import { type Fill, fillsOf } from "./responses.ts";

const EVERY_MS = 700;
const SHOWN = 26;

export function Tape({ node, market }: { readonly node: string; readonly market: MarketInfo }) {
  const [fills, setFills] = useState<readonly Fill[]>([]);
  useEffect(() => {
    const path = `/v1/markets/${market.market}/fills?count=${SHOWN}`;
    let from = 0;
    const add = (json: unknown): boolean => {
      const page = fillsOf(json);
      if (page === undefined) return false;
      const added = page.fills.filter(({ height }) => height >= from).reverse();
      if (added.length > 0) setFills((known) => [...added, ...known].slice(0, SHOWN));
      from = Math.max(from, page.toHeight + 1);
      return true;
    };
    const poll = async (signal: AbortSignal) => add(await ask(`${node}${path}&from=${from}`, signal));
    return watch({ topics: [path], onPushed: ([json]) => add(json), poll, everyMs: EVERY_MS });
  }, [node, market.market]);
  return (
    <div class="tape">
      <table aria-label="Trades">
        <thead>
          <tr>
            <th scope="col">Price ({market.quote.symbol})</th>
            <th scope="col">Size ({market.base.symbol})</th>
            <th scope="col">Time</th>
          </tr>
        </thead>
        <tbody>
          {fills.map(({ height, index, timeMs, price, size, taker }) => (
            <tr key={`${height}.${index}`}>
              <th scope="row" class={taker}>
                {priceText(market, price)} <small>{taker === "buy" ? "▲" : taker === "sell" ? "▼" : "◆"}</small>
              </th>
              <td>{sizeText(market, size)}</td>
              <td class="dim">{clockText(timeMs).slice(0, 8)}</td>
            </tr>
          ))}
        </tbody>
      </table>
      {fills.length === 0 && <p class="empty">No recent trades.</p>}
    </div>
  );
}
