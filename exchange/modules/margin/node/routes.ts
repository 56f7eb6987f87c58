/** Serves the history of margin accounts and perpetuals (X233, X234). */

import type { ActiveModule } from "../../../../ledger/modules/reader.ts";
import type { EventTopics } from "../../../../node/modules/interface.ts";
import { absent, busy, failureResponse, notFound } from "../../../../node/rpc/http/errors.ts";
import { type HandlerResult, type ServedRoute, serve } from "../../../../node/rpc/http/serve.ts";
import type { SubaccountId } from "../../../../types/markets/terms.ts";
import type { InputOf, Route } from "../../../../types/rpc/route.ts";
import type { InferShape } from "../../../../types/schema/index.ts";
import type { MarketsReader } from "../../../types/markets/markets.ts";
import type { margin } from "../api.ts";
import { allFillsRoute, contractHoursRoute, fundingPaymentsRoute, marginFillsRoute, triggerHistoryRoute } from "../wire/history_routes.ts";
import { activeMarginOf } from "./block_notes.ts";
import type { Accrual } from "./funding_store.ts";
import type { MarginNodeService } from "./service.ts";

interface Served {
  readonly history: NonNullable<MarginNodeService["history"]>["ask"];
  readonly ledger: MarginNodeService["ledger"];
  readonly module: ActiveModule;
}

const NO_HISTORY = notFound(
  "this chain has no perpetuals, or this node keeps no history of them",
  'see /v1/modules, or ask another node; its operator may have switched the history off ("rpc.history" of the configuration)',
);
const BEHIND = busy("this node's history of margin accounts is not at the height of its state");
const NO_CONTRACT = absent("market", "there is no such perpetual", "see /v1/markets");

function servedBy(service: MarginNodeService | undefined): Served | undefined {
  const module = service && activeMarginOf(service.ledger);
  return service?.history && module && { history: service.history.ask, ledger: service.ledger, module };
}

/** Undefined if the history is behind. After a start from a snapshot, it knows only with the next block from when on it is complete. */
type Found<R extends Route> = HandlerResult<R> | undefined;

export function marginRoutes(view: { readonly service: MarginNodeService | undefined }): readonly ServedRoute[] {
  const serveHistory = <R extends Route>(
    route: R,
    handler: (input: InputOf<R>, served: Served) => Found<R> | Promise<Found<R>>,
  ): ServedRoute =>
    serve(route, async (input) => {
      const served = servedBy(view.service);
      return served === undefined ? failureResponse(NO_HISTORY) : ((await handler(input, served)) ?? failureResponse(BEHIND));
    });
  return [
    serveHistory(marginFillsRoute, ({ id: owner, subaccount: number, ...filter }, { history, ledger }) =>
      history.fills(ledger.height, { owner, number }, filter),
    ),
    serveHistory(allFillsRoute, (filter, { history, ledger }) => history.allFills(ledger.height, filter)),
    serveHistory(triggerHistoryRoute, ({ id: owner, subaccount: number, ...filter }, { history, ledger }) =>
      history.triggers(ledger.height, { owner, number }, filter),
    ),
    serveHistory(fundingPaymentsRoute, async ({ id: owner, subaccount: number, ...filter }, { history, ledger, module }) => {
      const { height } = ledger;
      const timeMs = ledger.query("timeMs");
      const open = accrualsOf(module, { owner, number });
      const page = open && (await history.payments(height, { owner, number }, filter, { open, timeMs }));
      // The file and the state add up, so they must be of one height.
      return page?.toHeight === height ? { ...page, timeMs } : undefined;
    }),
    serveHistory(contractHoursRoute, async ({ market, ...filter }, { history, ledger, module }) => {
      if ((ledger.service("markets") as MarketsReader).market(market)?.clearing !== module.api.id) return failureResponse(NO_CONTRACT);
      const hours = await history.hours(ledger.height, market, filter, ledger.query("timeMs"));
      return hours && { market, hours };
    }),
  ];
}

export const marginTopics: EventTopics<MarginNodeService> = {
  types: ["marginFill"],
  firstHeight(service) {
    if (service?.history === undefined || servedBy(service) === undefined) return failureResponse(NO_HISTORY);
    const { first, height } = service.history.call.heights;
    return height < service.ledger.height ? failureResponse(BEHIND) : first;
  },
  eventsAt: (service, height) =>
    (service?.history?.call.fillsAt(height) ?? []).map((fields) => ({ index: fields.index, fields, accounts: [fields.owner] })),
};

/** Undefined if the query fails. */
function accrualsOf(module: ActiveModule, { owner, number: subaccount }: SubaccountId): readonly Accrual[] | undefined {
  const result = module.query("health", { owner, subaccount });
  if (!result.ok) return undefined;
  const health = result.output as InferShape<typeof margin.queries.health.output> | undefined;
  return (health?.positions ?? []).flatMap(({ market, size, fundingOwed: owed }) => {
    const row = size === 0 ? undefined : module.tables.positions?.get({ owner, subaccount, market });
    return row === undefined ? [] : { market, size, owed, fundingSum: BigInt.asIntN(128, row.fundingSum as bigint) };
  });
}
