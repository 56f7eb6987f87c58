/** The latest trades of a market. */

import { useEffect, useState } from "preact/hooks";
import type { MarketInfo } from "../../../client/catalog.ts";
import { ask } from "../../../client/dashboard/ask.ts";
import { after, whileSeen } from "../../../client/dashboard/attention.ts";
import { priceText, sizeText } from "../../../client/dashboard/units.ts";
import { clockText } from "../../../client/dashboard/words.ts";
import { type Fill, fillsOf } from "./responses.ts";

const EVERY_MS = 700;
const SHOWN = 10;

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
    <section class="panel tape" aria-labelledby="tape-title">
      <h2 id="tape-title">Trades</h2>
      {fills.length === 0 && <p class="soft">No recent trades.</p>}
      <table>
        <thead>
          <tr>
            <th scope="col">Time</th>
            <th scope="col">Price ({market.quote.symbol})</th>
            <th scope="col">Size ({market.base.symbol})</th>
          </tr>
        </thead>
        <tbody>
          {fills.map(({ height, index, timeMs, price, size, taker }) => (
            <tr key={`${height}.${index}`}>
              <td class="soft">{clockText(timeMs).slice(0, 8)}</td>
              <th scope="row" class={taker}>
                {taker === "buy" ? "▲ " : taker === "sell" ? "▼ " : "◆ "}
                {priceText(market, price)}
              </th>
              <td>{sizeText(market, size)}</td>
            </tr>
          ))}
        </tbody>
      </table>
    </section>
  );
}
