/** BR62: `testnet --pledges`. The collateral has a feed of its own, whose price falls while all of the source chain's validators are
 *  suspended. */

import type { FundedAccount } from "../../../../../testnet/load/transactions.ts";
import { checkBooks, isHeld } from "../../../../../testnet/modules/checks.ts";
import type { ModuleContext, ModuleReport } from "../../../../../testnet/modules/module_testnet.ts";
import { readValue } from "../../../../../testnet/modules/senders.ts";
import { FEE_ASSET } from "../../../../../testnet/network/parameters.ts";
import { admitAsset } from "../../../../client/market_operations.ts";
import { UNIT } from "../../../../testnet/market_parameters.ts";
import { lending } from "../../../lending/api.ts";
import { oracles } from "../../../oracles/api.ts";
import { runReporters } from "../../../oracles/sim/testnet/run.ts";
import { encodeReporters, JUMP_PPM_DEFAULT } from "../../../oracles/wire/feeds.ts";
import { type Both, both, fundOnPeer, isDrained, isSoWithin, type Link, openRoute, type Route, requireSoon, startBooks } from "./link.ts";
import { countPledges, listVoucher, pledgeAndBorrow, pledgedOf } from "./pledges.ts";

export interface PledgesSummary {
  /** Accounts that lost their collateral while the source chain was down. */
  readonly seized: number;
  readonly released: number;
  /** What the source chain has locked equals the vouchers, pledged and seized ones included. */
  readonly backed: boolean;
}

const FEED = { symbol: "PLEDGED/USD", decimals: 4 };
const PRICE = 100;
/** Below the loans, which are 89 % of the value. A price below 100 / 1.3 would be a far jump, and wait five minutes. */
const FALLEN_PRICE = 78;
const SUPPLY_UNITS = 1_000_000;
const SEIZURE_MS_MAX = 20_000;

/** `from` is the index of the pledger among the module's accounts, and the reporters follow it. Resolves with the final check once the
 *  source chain is up again. On a testnet that stays up, the price stays and nothing is suspended. */
export async function startPledgeRun(
  { link, route, count, from }: { readonly link: Link; readonly route: Route; readonly count: number; readonly from: number },
  [home, peer]: Both<ModuleContext>,
): Promise<() => Promise<ModuleReport>> {
  const [own, senders] = [home.accounts[from] as FundedAccount, link.senders[1]];
  const [rich, ...reporters] = peer.accounts.slice(from) as [FundedAccount, ...FundedAccount[]];
  const pledger = { link, route, clients: both((side) => link.senders[side].clientOf(own)) };
  await fundOnPeer(link, { from: rich, account: own.account });
  await openRoute(link, route, [own.account]);
  const findImbalance = await startBooks(link, route, [own.account]);
  let price = PRICE;
  const feed = await startFeed(link, { reporters, price: () => price });
  const market = await listVoucher(pledger, { quote: FEE_ASSET, feed, unit: UNIT, lot: UNIT, tickValue: 1_000 });
  const lender = senders.clientOf(rich).use(lending);
  await senders.require(lender, [lender.lending.operations.supply({ asset: FEE_ASSET, grains: SUPPLY_UNITS * UNIT })]);
  await pledgeAndBorrow(pledger, { market, lot: UNIT, count });
  await requireSoon("the releases have no results", () => isDrained(link), senders.signal);
  const validators = Array.from({ length: home.cluster?.size ?? 0 }, (_, validator) => validator);
  let counts: Awaited<ReturnType<typeof countPledges>>;
  try {
    for (const validator of validators) home.cluster?.pause(validator);
    if (validators.length > 0) {
      home.say(`suspended, while the price of ${count} pledges falls on cluster 1`);
      price = FALLEN_PRICE;
      await isSoWithin(SEIZURE_MS_MAX, async () => (await countPledges(pledger)).seized === count, senders.signal);
    }
    counts = await countPledges(pledger);
  } finally {
    for (const validator of validators) home.cluster?.resume(validator);
  }
  return async () => {
    const subject = { name: "bridges.backed", count, unit: "pledges" };
    const check = await checkBooks(subject, async () => findImbalance(await pledgedOf(pledger)));
    const summary: PledgesSummary = { ...counts, backed: isHeld(check) };
    const backing = check.outcome === "held" ? "all vouchers are backed" : `NOT SHOWN TO BE BACKED: ${check.detail}`;
    return { summary, text: `${counts.seized} seized while home was down, ${counts.released} released; ${backing}`, checks: [check] };
  };
}

/** Also admits the quote asset. Resolves with the feed's number. */
async function startFeed(
  link: Link,
  { reporters, price }: { readonly reporters: readonly FundedAccount[]; price(): number },
): Promise<number> {
  const [senders, venue] = [link.senders[1], link.ends[1].client.use(oracles)];
  const terms = { ...FEED, jumpPpm: JUMP_PPM_DEFAULT, reporters: encodeReporters(reporters.map(({ account }) => account)) };
  const admission = admitAsset({ asset: FEE_ASSET, grainDigits: 0, unit: UNIT });
  await senders.require(venue, [admission, venue.oracles.operations.setFeed(terms)], ["assetAdmitted"]);
  const feed = readValue(await venue.oracles.feeds({}))?.feeds.find(({ symbol }) => symbol === FEED.symbol)?.feed ?? 0;
  const clients = reporters.map((account) => senders.clientOf(account));
  senders.own(runReporters(senders, clients, { feeds: [{ ...FEED, feed, price }], lying: 0 }));
  return feed;
}
