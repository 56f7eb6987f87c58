/** LG13: words the forced sales and seizures of an account's collateral. It is pure. */

import { EVENTS_READ, eventsReaderOf, type Notification, stampOf } from "../../../../client/dashboard/notifications.ts";
import { t } from "../../../../types/schema/index.ts";
import type { Catalog } from "../../../client/catalog.ts";
import { sizeText } from "../../../client/dashboard/units.ts";
import { isShownWith } from "../../margin/client/subaccounts.ts";
import { cashText } from "../../markets/panel/numbers.ts";

export const readSales = eventsReaderOf(t.object({ subaccount: t.u16, market: t.u32, lots: t.u32, grains: t.u64 }));
export const readSeizures = eventsReaderOf(t.object({ subaccount: t.u16, asset: t.u32, grains: t.u64 }));

type Sale = NonNullable<ReturnType<typeof readSales>>[number];
type Run = [newest: Sale, ...earlier: Sale[]];

/** Each list has the newest first, and the events of all subaccounts. */
interface Events {
  readonly sales: readonly Sale[];
  readonly seizures: NonNullable<ReturnType<typeof readSeizures>>;
}

/** A sale can go on in every second. Those of one asset that follow each other within this time are told as one. */
const RUN_MS = 60_000;

export const eventsPathOf = (name: "collateralSold" | "collateralSeized", owner: string): string =>
  `/v1/modules/lending/events/${name}?where.owner=${owner}&count=${EVENTS_READ}`;

export function collateralNotificationsOf({ markets, traded }: Catalog, subaccount: number, { sales, seizures }: Events): Notification[] {
  const isOwn = ({ fields }: { readonly fields: { readonly subaccount: number } }): boolean => isShownWith(fields.subaccount, subaccount);
  const sold = runsOf(sales.filter(isOwn)).map((run): Notification => {
    const market = markets.find((each) => each.market === run[0].fields.market);
    const sumOf = (name: "lots" | "grains"): number => run.reduce((sum, { fields }) => sum + fields[name], 0);
    const isCut = sales.length >= EVENTS_READ && isSoonAfter(run, sales.at(-1) as Sale);
    const amount = market && `${sizeText(market, sumOf("lots"))} ${market.base.symbol} for ${cashText(market.quote, sumOf("grains"))}`;
    const text = `The venue sold ${isCut ? "at least " : ""}${amount ?? "some of it"}. The money went to your margin account. Check your margin and debt.`;
    return { ...stampOf("sold", run[0]), level: "loss", title: "Collateral sold", text };
  });
  const seized = seizures.filter(isOwn).map((event): Notification => {
    const asset = traded.find((each) => each.asset === event.fields.asset);
    const price = asset === undefined ? "" : ` for ${cashText(asset, event.fields.grains)}`;
    const text = `Your account could not cover its debt, so all of its collateral passed to the lenders${price}.`;
    return { ...stampOf("seized", event), level: "loss", title: "Collateral seized", text };
  });
  return [...sold, ...seized];
}

const isSoonAfter = (run: Run, earlier: Sale): boolean => (run.at(-1) as Sale).timeMs - earlier.timeMs < RUN_MS;

function runsOf(sales: readonly Sale[]): readonly Run[] {
  const runs: Run[] = [];
  for (const sale of sales) {
    const run = runs.findLast(([newest]) => newest.fields.market === sale.fields.market);
    if (run !== undefined && isSoonAfter(run, sale)) run.push(sale);
    else runs.push([sale]);
  }
  return runs;
}
