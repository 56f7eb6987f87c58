/** The latest trades of a market. */

import { useEffect, useState } from "preact/hooks";
import type { MarketInfo } from "../../../client/catalog.ts";
import { ask } from "../../../client/dashboard/ask.ts";
import { after, whileSeen } from "../../../client/dashboard/attention.ts";
import { priceText, sizeText } from "../../../client/dashboard/units.ts";
import { clockText } from "../../../client/dashboard/words.ts";
import { type Fill, fillsOf } from "./responses.ts";

const EVERY_MS = 700;
const SHOWN = 26;

export function Tape({ node, market }: { readonly node: string; readonly market: MarketInfo }) {
  const [fills, setFills] = useState<readonly Fill[]>([]);
  useEffect(() => {
    const ending = new AbortController();
    let callOff: (() => void) | undefined;
    let from = 0;
    const look = async (): Promise<void> => {
      const page = fillsOf(await ask(`${node}/v1/markets/${market.market}/fills?from=${from}`, ending.signal));
      if (ending.signal.aborted) return;
      if (page !== undefined && page.fills.length > 0) setFills((known) => [...page.fills.toReversed(), ...known].slice(0, SHOWN));
      from = page === undefined ? from : page.toHeight + 1;
      callOff = after(whileSeen(EVERY_MS), () => void look());
    };
    void look();
    return () => {
      callOff?.();
      ending.abort();
    };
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
