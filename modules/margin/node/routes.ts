/** Serves the history of margin accounts and perpetuals (X233, X234). */

import type { ActiveModule } from "../../../ledger/modules/reader.ts";
import type { EventTopics } from "../../../node/modules/interface.ts";
import { busy, failureResponse, notFound } from "../../../node/rpc/http/errors.ts";
import { type HandlerResult, type ServedRoute, serve } from "../../../node/rpc/http/serve.ts";
import type { MarketsReader, SubaccountId } from "../../../types/markets/markets.ts";
import type { InputOf, Route } from "../../../types/rpc/route.ts";
import type { InferShape } from "../../../types/schema/index.ts";
import type { margin } from "../api.ts";
import {
  allFillsRoute,
  contractHoursRoute,
  fundingPaymentsRoute,
  HOUR_MS,
  marginFillsRoute,
  triggerHistoryRoute,
} from "../wire/history_routes.ts";
import { activeMarginOf } from "./block_notes.ts";
import { type Accrual, firstHourOf } from "./funding_store.ts";
import type { MarginHistory } from "./history_store.ts";
import type { MarginNodeService } from "./service.ts";

interface Served {
  readonly history: MarginHistory;
  readonly ledger: MarginNodeService["ledger"];
  readonly module: ActiveModule;
}

const NO_HISTORY = notFound(
  "this chain has no perpetuals, or this node keeps no history of them",
  'see /v1/modules, or ask another node; its operator may have switched the history off ("rpc.history" of the configuration)',
);
const BEHIND = busy("this node's history of margin accounts is not at the height of its state");
const NO_CONTRACT = notFound("there is no such perpetual", "see /v1/markets");

/** After a start from a snapshot, the file knows only with the next block from when on it is complete. */
function servedBy(service: MarginNodeService | undefined): Served | Response {
  const module = service && activeMarginOf(service.ledger);
  if (service === undefined || module === undefined) return failureResponse(NO_HISTORY);
  const history = service.read();
  return history.height < service.ledger.height ? failureResponse(BEHIND) : { history, ledger: service.ledger, module };
}

export function marginRoutes(view: { readonly service: MarginNodeService | undefined }): readonly ServedRoute[] {
  const serveHistory = <R extends Route>(route: R, handler: (input: InputOf<R>, served: Served) => HandlerResult<R>): ServedRoute =>
    serve(route, (input) => {
      const served = servedBy(view.service);
      return served instanceof Response ? served : handler(input, served);
    });
  return [
    serveHistory(marginFillsRoute, ({ id: owner, subaccount: number, ...filter }, { history }) => history.fills({ owner, number }, filter)),
    serveHistory(allFillsRoute, (filter, { history }) => history.allFills(filter)),
    serveHistory(triggerHistoryRoute, ({ id: owner, subaccount: number, ...filter }, { history }) =>
      history.triggers({ owner, number }, filter),
    ),
    serveHistory(fundingPaymentsRoute, ({ id: owner, subaccount: number, ...filter }, { history, ledger, module }) => {
      // The file and the state add up, so they must be of one height.
      const open = history.height === ledger.height ? accrualsOf(module, { owner, number }) : undefined;
      if (open === undefined) return failureResponse(BEHIND);
      const timeMs = ledger.query("timeMs");
      const { knownFromMs } = history;
      const page = history.funding.payments({ owner, number }, filter, { open, timeMs, knownFromMs });
      return { ...page, timeMs, toHeight: history.height, knownFromMs: firstHourOf(knownFromMs) * HOUR_MS };
    }),
    serveHistory(contractHoursRoute, ({ market, ...filter }, { history, ledger, module }) => {
      if ((ledger.service("markets") as MarketsReader).market(market)?.clearing !== module.api.id) return failureResponse(NO_CONTRACT);
      return { market, hours: history.funding.hours(market, filter, ledger.query("timeMs")) };
    }),
  ];
}

export const marginTopics: EventTopics<MarginNodeService> = {
  types: ["marginFill"],
  firstHeight(service) {
    const served = servedBy(service);
    return served instanceof Response ? served : served.history.first;
  },
  eventsAt: (service, height) =>
    (service?.read().fillsAt(height) ?? []).map((fields) => ({ index: fields.index, fields, accounts: [fields.owner] })),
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
