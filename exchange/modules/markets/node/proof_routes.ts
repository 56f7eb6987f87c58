/** X60: serves an event, a receipt, an open order or the terms with its Merkle path to a state root that the validators certified. */

import { createResultProofs, NOT_YET, withHeader } from "../../../../node/history/receipts/route.ts";
import { failureResponse, notFound } from "../../../../node/rpc/http/errors.ts";
import type { ServedRoute } from "../../../../node/rpc/http/serve.ts";
import { serveStored } from "../../../../node/rpc/http/serve_stored.ts";
import { type EventPosition, type FastChoice, parseEventPosition } from "../../../../types/rpc/values.ts";
import { marketEventProofCodec, orderProofCodec } from "../../../types/markets/market_proof.ts";
import { marketEventRoute, orderProofRoute, receiptProofRoute } from "../../../types/markets/routes.ts";
import { MARKS_TABLES, marksProofRoute, TERMS_TABLES, termsProofRoute } from "../../../types/markets/terms_proof.ts";
import { typedEventJson } from "./event_json.ts";
import type { MarketHistory } from "./market_history.ts";
import type { OrderName } from "./order_index.ts";
import { type MarketsView, NO_HISTORY, servingMarkets } from "./routes.ts";
import type { CurrentMarkets } from "./service.ts";

export function proofRoutes(view: MarketsView): readonly ServedRoute[] {
  const serveMarkets = servingMarkets(view);
  const proveResult = createResultProofs(view.core);
  return [
    serveMarkets(termsProofRoute, (choice, markets) => proveTerms(markets.certified(choice))),
    serveMarkets(marksProofRoute, (choice, markets) => proveMarks(markets.certified(choice))),
    serveMarkets(marketEventRoute, ({ place, fast }, markets) => proveEvent(parseEventPosition(place), markets, { fast })),
    serveStored(view.core, receiptProofRoute, async ({ account, subaccount, order: id, ...wanted }, { req }) => {
      const { service } = view;
      const name = account === undefined || id === undefined ? undefined : { owner: account, number: subaccount, id };
      let outcome: ReturnType<MarketHistory["order"]>;
      const proven = await proveResult({ ...wanted, signal: req.raw.signal }, service, async (height) => {
        outcome = name && (await service?.receipts?.history?.order(name, height));
      });
      return proven instanceof Response ? proven : { ...proven, order: name && outcome && { id: name.id, ...outcome } };
    }),
    serveMarkets(orderProofRoute, ({ id: owner, number, order: id, fast }, markets) =>
      proveOrder({ owner, number, id }, markets, { fast }),
    ),
  ];
}

/** CL60: whole tables, so that the request names no market. */
function proveTerms(certified: ReturnType<CurrentMarkets["certified"]>) {
  if (certified === undefined) return failureResponse({ ...NOT_YET, code: "notCertified" });
  const { header, certificate, frozen, markets } = certified;
  const declared = frozen.modules && {
    symbols: frozen.modules.proveWhole(TERMS_TABLES.symbols),
    feeds: frozen.modules.proveWhole(TERMS_TABLES.feeds),
    contracts: frozen.modules.proveWhole(TERMS_TABLES.contracts),
    series: frozen.modules.proveWhole(TERMS_TABLES.series),
  };
  return { header, certificate, ...markets.proveTerms(), declared };
}

function proveMarks(certified: ReturnType<CurrentMarkets["certified"]>) {
  if (certified === undefined) return failureResponse({ ...NOT_YET, code: "notCertified" });
  const { header, certificate, frozen, markets } = certified;
  const declared = frozen.modules && {
    marks: frozen.modules.proveWhole(MARKS_TABLES.marks),
    contracts: frozen.modules.proveWhole(MARKS_TABLES.contracts),
    series: frozen.modules.proveWhole(MARKS_TABLES.series),
  };
  return { header, certificate, markets: markets.proveTerms().markets, declared };
}

async function proveEvent(place: EventPosition, markets: CurrentMarkets, choice: FastChoice) {
  const { history } = markets;
  if (history === undefined) return failureResponse(NO_HISTORY);
  const event = await history.eventAt(place);
  if (event === undefined)
    return failureResponse(notFound("this node knows no such event", `it knows heights from ${await history.first} on`));
  const certified = markets.certified(choice);
  if (certified === undefined || certified.frozen.height < place.height) return failureResponse(NOT_YET);
  const { historySiblings: stateSiblings, height } = certified.frozen;
  const proof = await history.prove(place, height + 1);
  if (proof === undefined) return failureResponse(NO_HISTORY);
  return { event: typedEventJson(event), ...withHeader(marketEventProofCodec.encode({ ...proof, stateSiblings }), certified) };
}

function proveOrder(name: OrderName, markets: CurrentMarkets, choice: FastChoice) {
  const { reader } = markets;
  const certified = markets.certified(choice);
  const proof = certified?.markets.proveOrder(name);
  if (certified !== undefined && proof !== undefined) return withHeader(orderProofCodec.encode(proof), certified);
  if (reader.openOrders(name).some(({ id }) => id === name.id)) return failureResponse(NOT_YET);
  return failureResponse(notFound("no such order is open", "the end of an order is proven by its last event"));
}
