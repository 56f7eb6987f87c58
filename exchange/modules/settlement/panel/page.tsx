/** Open offers and announced dividends. All of it is one node's word. */

import { Nothing } from "../../../../client/dashboard/explorer/facts.tsx";
import type { PageProps } from "../../../../client/dashboard/lazy_panel.tsx";
import { Table } from "../../../../client/dashboard/look/table.tsx";
import { unitsOf } from "../../../../client/dashboard/units.ts";
import { useQuery } from "../../../../client/dashboard/use_query.ts";
import { countOf, dateText, numberText, shortHash, spanText } from "../../../../client/dashboard/words.ts";
import { t } from "../../../../types/schema/index.ts";
import { useCatalog } from "../../../client/dashboard/use_catalog.ts";

const legs = { giveAsset: t.u32, giveAmount: t.u128, wantAsset: t.u32, wantAmount: t.u128 };
const offer = t.object({ offer: t.u64, ...legs, maker: t.account, taker: t.account, firmUntilMs: t.u64, isFirm: t.bool });
const dividend = t.object({ asset: t.u32, payAsset: t.u32, amount: t.u128, recordMs: t.u64, isPartial: t.bool, isRecorded: t.bool });
const OFFERS = t.object({ offers: t.list(offer, 256) });
const DIVIDENDS = t.object({ dividends: t.list(dividend, 256) });
const STATUS = t.object({ timeMs: t.u64, open: t.u32, swapped: t.u64, dividends: t.u64 });
const SHOWN_MAX = 50;

const linkOf = (account: string) => <a href={`#/account/${account}`}>{shortHash(account)}</a>;

export function Page({ node }: PageProps) {
  const status = useQuery(node, "settlement/queries/status", STATUS.read);
  const offers = useQuery(node, "settlement/queries/openOffers?from=0", OFFERS.read)?.offers ?? [];
  const dividends = useQuery(node, "settlement/queries/openDividends?from=0", DIVIDENDS.read)?.dividends ?? [];
  const catalog = useCatalog(node);
  if (!status || catalog === undefined) return <Nothing answer={status === null ? null : undefined} what="settlement module" />;
  const { amountText } = unitsOf(catalog);
  const symbolOf = (asset: number): string => catalog.assets.find((each) => each.asset === asset)?.symbol ?? `asset ${asset}`;
  return (
    <>
      <h1>Settlement</h1>
      <section class="panel">
        <h2>Dividends</h2>
        <p>{countOf(status.dividends, "dividend")} paid out.</p>
        <Table
          heads={["Asset", "For all holders", "Record time", "Status"]}
          rows={dividends.map((each) => [
            symbolOf(each.asset),
            amountText(each.payAsset, each.amount),
            dateText(each.recordMs),
            `${each.isRecorded ? "paying" : "announced"}${each.isPartial ? ", not for cold or margin accounts, shards or other modules" : ""}`,
          ])}
        />
      </section>
      <section class="panel">
        <h2>Offers</h2>
        <p>
          {numberText(status.swapped)} swapped, {numberText(status.open)} open
          {offers.length > SHOWN_MAX && `, of which these are the ${SHOWN_MAX} oldest`}.
        </p>
        <Table
          heads={["Offer", "From", "Gives", "To", "For", "Firm for"]}
          rows={offers
            .slice(0, SHOWN_MAX)
            .map((each) => [
              each.offer,
              linkOf(each.maker),
              amountText(each.giveAsset, each.giveAmount),
              linkOf(each.taker),
              amountText(each.wantAsset, each.wantAmount),
              each.isFirm ? spanText(Math.max(0, each.firmUntilMs - status.timeMs)) : "lapsed",
            ])}
        />
      </section>
    </>
  );
}
