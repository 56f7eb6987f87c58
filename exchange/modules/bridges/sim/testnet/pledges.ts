/** BR62: a pledger backs margin accounts on the peer with money on the source chain. Each account gets two shares, releases one, and
 *  borrows all that it can against the other, so that a fall of the price has it seized. */

import type { Client } from "../../../../../client/modules/client.ts";
import { eventsSince, readValue } from "../../../../../testnet/modules/senders.ts";
import { moduleAccountOf } from "../../../../../types/modules/table_layout.ts";
import { admitAsset, openMarket, openSubaccount } from "../../../../client/market_operations.ts";
import { MarketsContext } from "../../../../client/markets/context.ts";
import { lending } from "../../../lending/api.ts";
import { margin } from "../../../margin/api.ts";
import { VALID_MS_DEFAULT } from "../../wire/terms.ts";
import { type Both, type Link, type Route, recordsOf, requireSoon } from "./link.ts";

export interface Pledger {
  readonly link: Link;
  readonly route: Route;
  readonly clients: Both<Client>;
}

/** The spot market of the voucher, and its feed. */
export interface Listing {
  readonly quote: number;
  readonly feed: number;
  readonly unit: number;
  readonly lot: number;
  readonly tickValue: number;
}

/** Of one share. */
const LOTS = 20;

/** Lists the voucher as collateral, and resolves with its market once it has a value. The quote asset must be admitted. */
export async function listVoucher({ link, route }: Pledger, { quote, feed, unit, lot, tickValue }: Listing): Promise<number> {
  const [senders, venue, base] = [link.senders[1], link.ends[1].client.use(lending), route.assets[1]];
  const listed = await new MarketsContext(venue).lookUp(({ markets }) => markets);
  const market = 1 + Math.max(0, ...listed.map((each) => each.market));
  await senders.require(venue, [
    admitAsset({ asset: base, grainDigits: 0, unit }),
    openMarket({ market, base, quote, lot, tickValue }),
    venue.lending.operations.setCollateral({ market, feed, haircutPpm: 100_000, capUnits: 1_000_000 }),
  ]);
  const hasValue = async (): Promise<boolean> =>
    readValue(await venue.lending.collateral({}))?.assets.some((each) => each.market === market && each.lotValue > 0) === true;
  await requireSoon("the voucher has no value as collateral", hasValue, senders.signal);
  return market;
}

export async function pledgeAndBorrow(
  { link, route, clients }: Pledger,
  { market, lot, count }: Readonly<Record<"market" | "lot" | "count", number>>,
): Promise<void> {
  const { bridge, senders, ends } = link;
  const [trader, owner] = [clients[1].use(lending).use(margin), clients[1].account ?? ""];
  const subaccounts = Array.from({ length: count }, (_, subaccount) => subaccount);
  const terms = { bridge, validMs: VALID_MS_DEFAULT };
  const share = BigInt(LOTS * lot);
  await senders[1].require(
    trader,
    subaccounts.map((subaccount) => openSubaccount({ subaccount })),
  );
  const pledge = (subaccount: number) =>
    ends[0].raw.operations.pledge({ ...terms, asset: route.assets[0], amount: 2n * share, market, subaccount });
  await senders[0].require(clients[0], subaccounts.map(pledge));
  const [{ sent }] = await recordsOf(link);
  await requireSoon("the pledges have not arrived", async () => (await recordsOf(link))[1].received >= sent, senders[1].signal);
  const sendHome = ends[1].raw.operations.send({ ...terms, asset: route.assets[1], amount: share, to: owner });
  const releases = subaccounts.flatMap((subaccount) => [trader.lending.operations.release({ subaccount, market, lots: LOTS }), sendHome]);
  await senders[1].require(trader, releases);
  const loans = subaccounts.map(async (subaccount) => {
    const withdrawable = readValue(await trader.margin.health({ owner, subaccount }))?.withdrawable ?? 0;
    return trader.margin.operations.withdraw({ subaccount, grains: Math.floor(0.99 * withdrawable) });
  });
  await senders[1].require(trader, await Promise.all(loans));
}

/** By the peer's events: the accounts that have lost their collateral to the lenders or in a forced sale, and the releases. */
export async function countPledges({ clients: [, client] }: Pledger) {
  const { events } = client.use(lending).lending;
  const isOwn = ({ fields }: { readonly fields: { readonly owner: string } }): boolean => fields.owner === client.account;
  const lost = [...(await eventsSince(events.collateralSeized, 0)), ...(await eventsSince(events.collateralSold, 0))].filter(isOwn);
  const released = (await eventsSince(events.released, 0)).filter(isOwn).length;
  return { seized: new Set(lost.map(({ fields }) => fields.subaccount)).size, released };
}

/** The vouchers that serve as collateral or have been seized. Nobody bids for them, so the module of lending has them all. */
export const pledgedOf = async ({ route, clients }: Pledger): Promise<bigint> =>
  (await clients[1].balance({ account: moduleAccountOf(lending.id), asset: route.assets[1] })).units;
