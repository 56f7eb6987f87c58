/** A backstop for perpetuals. It takes the positions of failing accounts at the mark, together with their remaining equity, and closes them
 *  on the book. It earns that equity, and loses what the price moves against it meanwhile.
 *  It has no loss limit and no reserve for fees, so use `sealstone maker` for real money. */

import type { HealthView } from "../../client/index.ts";
import { logFailure, repeat, startBot } from "./bot.ts";

/** The largest value of all positions, as a multiple of equity. */
const LEVERAGE = 3;
/** Below this, the chain accepts neither an offer nor a share of an account. It is for a quote asset that is worth a dollar. */
const VALUE_MIN = 1_000;

const { perps, endMs } = await startBot();
/** The markets whose present position has had a close. */
const closing = new Set<string>();
const capacityOf = ({ equity, value }: HealthView): number => Math.floor(LEVERAGE * Number(equity) - Number(value));

/** An offer is used in the block in which an account fails, before any takeover that is sent afterwards. */
async function renewOffer(account: HealthView): Promise<void> {
  const [wanted, standing] = [capacityOf(account), Number(account.backstop ?? 0)];
  const cap = Math.min(wanted, Number(account.available)) < VALUE_MIN ? 0 : wanted;
  if (Math.abs(cap - standing) <= standing / 10) return;
  await perps.setBackstop({ cap: `${cap}`, prove: false });
  console.log(`offering to take ${cap} ${account.asset}`);
}

/** Only the 16 strongest offers are used, so the bot also takes over by itself. */
async function takeOver(account: HealthView): Promise<boolean> {
  const target = (await perps.takeovers()).find(({ asset, owner }) => asset === account.asset && owner !== account.owner);
  if (target === undefined) return false;
  const percent = Math.min(100, Math.floor((100 * capacityOf(account)) / Number(target.value)));
  if (percent < 100 && (percent / 100) * Number(target.value) < VALUE_MIN) return false;
  await perps.takeOver({ target, share: `${percent}%`, prove: false });
  console.log(`took over ${percent}% of ${target.owner.slice(0, 8)}, whose positions were worth ${target.value} ${target.asset}`);
  return true;
}

/** Only the first close of a position is encrypted. It may be public afterwards, so a second envelope would hide nothing (CL49). The bot
 *  goes on closing, since holding the position is the greater risk. */
async function unwind({ positions }: HealthView): Promise<void> {
  for (const market of closing) if (!positions.some(({ symbol }) => symbol === market)) closing.delete(market);
  for (const { symbol, side, size } of positions) {
    console.log(`holding ${side} ${size} ${symbol}`);
    const secrecy = closing.has(symbol) ? { sealed: false } : { onSigned: () => void closing.add(symbol) };
    await perps
      .close({ market: symbol, slippage: "0.5%", prove: false, ...secrecy })
      .then(({ filled = "0", averagePrice = "no price" }) => console.log(`closed ${filled} ${symbol} at ${averagePrice}`), logFailure);
  }
}

async function step(): Promise<void> {
  const account = await perps.health();
  // After a takeover the account has changed, so the rest waits for the next step.
  if (account === undefined || (await takeOver(account).catch(logFailure))) return;
  await renewOffer(account).catch(logFailure);
  await unwind(account);
}

await repeat(step, { endMs, pauseMs: 500 });
await perps.setBackstop({ cap: "0", prove: false });
console.log("withdrew the offer");
