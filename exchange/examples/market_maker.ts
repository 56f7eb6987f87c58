/** A market maker for one perpetual. It quotes around the mark, and shifts its quotes against its position so that the position shrinks.
 *  The mark is a second or more behind the outside venues, so a maker with real money takes its price from those. */

import { inSteps, repeat, startBot } from "./bot.ts";

/** As shares of the mark: the distance of each quote, and how far both move when the position is at its limit. */
const HALF_SPREAD = 0.001;
const SKEW = 0.001;
/** As multiples of equity: the value of each quote, and of the largest position. */
const QUOTE_LEVERAGE = 0.5;
const POSITION_LEVERAGE = 2;
/** If the bot or the chain stops, its quotes expire after so long. */
const LIFETIME_MS = 10_000;

const { perps, market: named, endMs } = await startBot();
const { symbol: market } = await perps.contract(named ?? (await perps.contracts())[0]?.symbol ?? "");

async function requote(): Promise<void> {
  const [{ status, acceptsMakers, mark, tick, lot, minimum }, account] = await Promise.all([perps.contract(market), perps.health()]);
  if (account === undefined || (status !== "live" && status !== "auctions" && !acceptsMakers)) {
    if ((await perps.orders()).length > 0) await perps.cancel({ market, prove: false });
    return console.log(`${market} is ${status}; not quoting`);
  }
  const [price, equity] = [Number(mark), Number(account.equity)];
  const position = account.positions.find(({ symbol }) => symbol === market);
  const held = (position?.side === "short" ? -1 : 1) * Number(position?.value ?? 0);
  const limit = POSITION_LEVERAGE * equity;
  const middle = price * (1 - SKEW * Math.max(-1, Math.min(1, held / limit)));
  function offer(sign: 1 | -1) {
    const at = inSteps(middle * (1 - sign * HALF_SPREAD), tick, sign > 0 ? Math.floor : Math.ceil);
    const size = inSteps(Math.min(QUOTE_LEVERAGE * equity, limit - sign * held) / price, lot);
    return Number(size) * Number(at) >= Number(minimum) ? { price: at, size } : undefined;
  }
  const { bid, ask } = await perps.quote({ market, bid: offer(1), ask: offer(-1), tillMs: Date.now() + LIFETIME_MS, prove: false });
  const holding = position === undefined ? "no position" : `${position.side} ${position.size}`;
  console.log(`${market} ${mark}: bid ${bid?.price ?? "none"}, ask ${ask?.price ?? "none"}, ${holding}`);
}

await repeat(requote, { endMs, pauseMs: 500 });
await perps.cancel({ market, prove: false });
console.log("cancelled the quotes");
