/** The latest trades of a market. */

import { useEffect, useState } from "preact/hooks";
import { ask } from "../../../client/dashboard/ask.ts";
import { after, whileSeen } from "../../../client/dashboard/attention.ts";
import { clockText, numberText } from "../../../client/dashboard/words.ts";
import { type Fill, fillsOf } from "./answers.ts";

const EVERY_MS = 700;
const SHOWN = 12;

export function Tape({ node, market }: { readonly node: string; readonly market: number }) {
  const [fills, setFills] = useState<readonly Fill[]>([]);
  useEffect(() => {
    const ending = new AbortController();
    let callOff: (() => void) | undefined;
    let from = 0;
    const look = async (): Promise<void> => {
      const page = fillsOf(await ask(`${node}/v1/markets/${market}/fills?from=${from}`, ending.signal));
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
  }, [node, market]);
  return (
    <section class="panel tape" aria-labelledby="tape-title">
      <h2 id="tape-title">Trades</h2>
      {fills.length === 0 && <p class="soft">None lately.</p>}
      <table>
        <tbody>
          {fills.map(({ height, index, timeMs, price, size, taker }) => (
            <tr key={`${height}.${index}`}>
              <td class="soft">{clockText(timeMs).slice(0, 8)}</td>
              <th scope="row" class={taker}>
                {taker === "buy" ? "▲ " : taker === "sell" ? "▼ " : "◆ "}
                {numberText(price)}
              </th>
              <td>{numberText(size)}</td>
            </tr>
          ))}
        </tbody>
      </table>
    </section>
  );
}
