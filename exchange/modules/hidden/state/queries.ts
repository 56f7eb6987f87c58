/** The queries of the hidden module. They show only what its tables hold. */

import type { Handlers } from "../../../../ledger/modules/interface.ts";
import type { AccountRecord, hidden, PoolRecord } from "../api.ts";
import { decodeFactors, decodeIntegers } from "../wire/lists.ts";
import { auctionPricesOf, CLAIMS_MAX, collarAround, edgesOf, orderCostsOf } from "../wire/terms.ts";
import { resultsIn } from "./auctions.ts";
import { type AccountKey, countersOf, entriesIn, type HiddenContext, NO_POINT, NOBODY, ONLY } from "./context.ts";
import { bucketMsOf } from "./proofs.ts";

export function queriesOf(context: HiddenContext): Handlers<typeof hidden>["queries"] {
  const { tables, parameters, block } = context;
  return {
    status() {
      const { key = NO_POINT, sharing = 0 } = tables.keys.get(ONLY) ?? {};
      const { pools, opened } = countersOf(context);
      const { accountFee, patienceMs } = parameters;
      return { accountFee, patienceMs, key, sharing, pools, opened, waiting: tables.requests.count, bucketMs: bucketMsOf(context) };
    },
    poolsFrom: ({ from }) => ({
      pools: tables.pools.list({ from: { pool: from }, limit: 100 }).entries.map(({ key, value }) => poolViewOf(context, key.pool, value)),
    }),
    poolOf({ pool }) {
      const record = tables.pools.get({ pool });
      if (record === undefined) return undefined;
      const members = entriesIn(tables.accounts, pool).map(({ key, value }) => accountViewOf(context, key, value));
      return { ...poolViewOf(context, pool, record), timeMs: block.timeMs, members };
    },
    resultsOf({ pool }) {
      const record = tables.pools.get({ pool });
      if (record === undefined) return undefined;
      const results = resultsIn(context, pool).map(({ key, value: { mid, sums, ...result } }) => ({
        number: key.number,
        ...result,
        prices: auctionPricesOf(record, mid),
        sums: decodeIntegers(sums).map(Number),
      }));
      return { results: results.reverse() };
    },
    detailsOf({ pool }) {
      if (!tables.pools.has({ pool })) return undefined;
      const { feed = 0, isWindingUp = false } = tables.live.get({ pool }) ?? {};
      const { entries } = tables.claims.list({ from: { pool, debtor: NOBODY, creditor: NOBODY }, limit: CLAIMS_MAX });
      return {
        feed: context.oracles.feed(feed)?.symbol ?? null,
        isWindingUp,
        claims: entries.flatMap(({ key: { debtor, creditor, ...key }, value }) =>
          key.pool === pool ? [{ debtor, creditor, ...value }] : [],
        ),
      };
    },
  };
}

function poolViewOf({ tables }: HiddenContext, pool: number, record: PoolRecord) {
  const { sizeDue: _size, cashDue: _cash, auctions: _auctions, fundingBase: _base, ...rest } = record;
  const { heldSinceMs: _since, graceUntilMs: _grace, ...shown } = rest;
  const running = tables.auctions.get({ pool });
  if (running === undefined) return { pool, ...shown, auction: null };
  const { number, mid, closesAtMs, orders, isClosed } = running;
  // HO31: until a midpoint auction has its price, it shows the two ends of its collar.
  const { low, high } = collarAround(mid);
  const shownPrices = record.hasIndex && !isClosed ? [low, high] : auctionPricesOf(record, mid);
  const prices = { prices: shownPrices, buyCosts: orderCostsOf(record, mid).map(Number) };
  return { pool, ...shown, auction: { number, mid, closesAtMs, orders, isClosed, ...prices } };
}

function accountViewOf({ tables }: HiddenContext, key: AccountKey, { sizePoint: _point, ...account }: AccountRecord) {
  const band = tables.bands.get(key);
  return {
    owner: key.owner,
    ...account,
    factors: decodeFactors(account.factors).map(({ size, cash }) => ({ size: Number(size), cash: Number(cash) })),
    band: band === undefined ? null : { centre: band.centre, lotValue: band.lotValue, rate: band.rate, ...edgesOf(band) },
    lots: band === undefined || band.lots === 0 ? null : band.isShort ? -band.lots : band.lots,
  };
}
