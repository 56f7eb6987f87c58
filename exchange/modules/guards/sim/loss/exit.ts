/** X545: the owner gets out as the manual says, while the thief still has its key. */

import { ClientError } from "../../../../../client/modules/errors.ts";
import { idOf } from "../../../margin/sim/fixture.ts";
import { guards } from "../../api.ts";
import type { GuardsClient } from "../../client/index.ts";
import { dollarsOf } from "./books.ts";
import { type SdkOptions, sdkOf } from "./sdk.ts";
import type { Thief } from "./thief.ts";
import { BTC_USD, cancelAll, DAILY_DOLLARS, DOLLAR, PERPETUAL, SUBACCOUNTS, type Venue } from "./venue.ts";

const OWNER = idOf("owner");
const CHANGE_SECONDS = 172_800;

/** Returns what keeps the owner in; undefined if nothing does. */
export async function findExitError(venue: Venue, thief: Thief, sdk: SdkOptions["sdk"]): Promise<string | undefined> {
  const as = (name: string): GuardsClient => sdkOf(venue, name, { beforeSending: () => thief.obstruct(), sdk });
  let act = "";
  try {
    const rescuer = as(thief.key === "second" ? "owner" : "second");
    act = "pause";
    await rescuer.pause({ owner: OWNER });
    const numbers = thief.key === "second" ? [SUBACCOUNTS.spot, SUBACCOUNTS.margin] : Object.values(SUBACCOUNTS);
    const missed = numbers.filter((subaccount) => venue.query(guards, "status", { owner: OWNER, subaccount }).pause.length === 0);
    if (missed.length > 0) return `the pause misses subaccount ${missed.join(", ")}`;
    if (!closePosition(venue, thief)) return "the owner cannot close its position at the mark";
    act = "rescue";
    const missing = await rescueAll(venue, rescuer);
    if (missing !== 0) return `the safe account lacks ${dollarsOf(missing)}`;
    act = "change of terms";
    return await findTermsError(thief, as);
  } catch (error) {
    if (error instanceof ClientError) return `the owner's ${act} fails with ${error.reason}`;
    throw error;
  }
}

function closePosition(venue: Venue, thief: Thief): boolean {
  const lots = venue.position();
  venue.must(["owner", cancelAll(PERPETUAL)], ["friend", cancelAll(PERPETUAL)]);
  if (lots === 0) return true;
  const price = venue.contract().mark;
  const close = venue.order(PERPETUAL, { lots: -lots, price, mode: "limit", isReduceOnly: true });
  venue.run(["dealer", venue.order(PERPETUAL, { lots, price, mode: "postOnly" })], ["owner", close]);
  // After a halt the contract trades in auctions. A longer stride would let the index go stale, which ends the dealer's order.
  for (let second = 0; second < 20 && venue.position() !== 0; second++) thief.wait(1);
  return venue.position() === 0;
}

/** Returns the USD that have not arrived. Profit has to wait in any account (X160), so it stays. */
async function rescueAll(venue: Venue, rescuer: GuardsClient): Promise<number> {
  const before = venue.balanceOf("safe", venue.usd);
  let due = 0;
  for (const subaccount of Object.values(SUBACCOUNTS)) {
    const health = subaccount === SUBACCOUNTS.spot ? undefined : venue.health(subaccount);
    const grains = health === undefined ? venue.holding(venue.usd) : Math.min(health.equity, health.paidIn);
    if (grains > 0) await rescuer.rescue({ owner: OWNER, subaccount, amount: `${(grains / DOLLAR).toFixed(6)} USD` });
    due += grains;
  }
  // A lot is 0.001 ETH, which has no daily limit.
  const lots = venue.holding(venue.eth) / venue.spotTerms().lot;
  if (lots > 0) await rescuer.rescue({ owner: OWNER, amount: `${(lots / 1_000).toFixed(3)} ETH` });
  const bitcoinLots = Math.floor(venue.holding(venue.btc) / venue.spotTerms(BTC_USD).lot);
  if (bitcoinLots > 0) await rescuer.rescue({ owner: OWNER, amount: `${(bitcoinLots / 100_000).toFixed(5)} BTC` });
  return due - Number(venue.balanceOf("safe", venue.usd) - before);
}

/** What `rescue` does not reach needs terms that the thief has no say in. */
async function findTermsError(thief: Thief, as: (name: string) => GuardsClient): Promise<string | undefined> {
  const safe = idOf("safe");
  const owner = as("owner");
  if (thief.key === "second") {
    await owner.protect({ secondKey: safe, safeAccount: safe, daily: [`${DAILY_DOLLARS} USD`] });
    thief.obstruct();
  } else if ((nextSecondKeyOf(await owner.protection()) ?? safe) !== safe) await as("second").strike({ owner: OWNER });
  if (thief.key === "agent") return undefined;
  thief.wait(CHANGE_SECONDS);
  const { terms } = await owner.protection();
  const isHonest = terms?.secondKey === safe || (thief.key === "owner" && terms?.secondKey === idOf("second"));
  return isHonest && terms?.safeAccount === safe ? undefined : "the thief keeps a say in the terms";
}

/** Undefined if no change waits, and "" if it ends the protection. */
const nextSecondKeyOf = ({ change }: Awaited<ReturnType<GuardsClient["protection"]>>): string | undefined =>
  change && (change.terms?.secondKey ?? "");
