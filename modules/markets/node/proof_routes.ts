/** X60: an event, a receipt or an open order, with what leads from it to a state root that the validators certified. */

import type { Context, Hono } from "hono";
import * as z from "zod";
import type { MarketsCore, NodeCore } from "../../../node/rpc/core.ts";
import { busy, failureResponse, notFound } from "../../../node/rpc/http/errors.ts";
import { hashText, readParameters } from "../../../node/rpc/http/parameters.ts";
import { toHex } from "../../../types/bytes.ts";
import type { TransactionHash } from "../../../types/ids.ts";
import { marketEventProofCodec, orderProofCodec, receiptProofCodec } from "../../../types/markets/market_proof.ts";
import { eventJson } from "./event_json.ts";
import type { EventPosition } from "./market_history.ts";
import type { OrderName } from "./order_index.ts";
import { marketEventParameters, NO_HISTORY, NO_MARKETS, orderParameters, placeOf } from "./routes.ts";

/** An encoded proof with what is told beside it, or the response that says why there is none. */
type Proving = { readonly proof: Uint8Array; readonly event?: object } | Response;

const detailsParameters = { path: z.object({ hash: hashText<TransactionHash>("the hash is not 64 lower-case hex digits") }) };
const NOT_YET = busy("no certified header names a state that has this yet");

export function addMarketProofRoutes(app: Hono, core: NodeCore): void {
  function respond(context: Context, prove: (markets: MarketsCore) => Proving): Response {
    const { markets } = core;
    if (markets === undefined) return failureResponse(NO_MARKETS);
    const proven = prove(markets);
    if (proven instanceof Response) return proven;
    const { header, certificate } = markets.certified ?? {};
    return context.json({ ...proven, proof: toHex(proven.proof), header, certificate });
  }

  app.get("/v1/markets/events/:place", (context) => {
    const asked = readParameters(context, marketEventParameters, "for example /v1/markets/events/1200.3");
    return asked instanceof Response ? asked : respond(context, (markets) => proveEvent(placeOf(asked.place), markets));
  });

  app.get("/v1/transactions/:hash/proof", (context) => {
    const asked = readParameters(context, detailsParameters, "send the hash that submit returned");
    return asked instanceof Response ? asked : respond(context, (markets) => proveReceipt(asked.hash, core, markets));
  });

  app.get("/v1/accounts/:id/subaccounts/:number/orders/:order/proof", (context) => {
    const asked = readParameters(context, orderParameters, "for example /v1/accounts/<key>/subaccounts/0/orders/7/proof");
    if (asked instanceof Response) return asked;
    return respond(context, (markets) => proveOrder({ owner: asked.id, number: asked.number, id: asked.order }, markets));
  });
}

function proveEvent(place: EventPosition, { history, certified }: MarketsCore): Proving {
  if (history === undefined) return failureResponse(NO_HISTORY);
  const reported = history.eventAt(place);
  if (reported === undefined)
    return failureResponse(notFound("this node knows no such event", `it knows heights from ${history.first} on`));
  if (certified === undefined || certified.frozen.height < place.height) return failureResponse(NOT_YET);
  const { historySiblings: stateSiblings, height } = certified.frozen;
  const proof = history.prove(place, height + 1);
  if (proof === undefined) return failureResponse(NO_HISTORY);
  return { event: { type: reported.event.type, ...eventJson(reported) }, proof: marketEventProofCodec.encode({ ...proof, stateSiblings }) };
}

function proveReceipt(hash: TransactionHash, core: NodeCore, { history, certified }: MarketsCore): Proving {
  if (history === undefined) return failureResponse(NO_HISTORY);
  const status = core.transaction(hash);
  const stored = status.status === "final" ? core.blockAt(status.height) : undefined;
  if (status.status !== "final" || stored?.operation === undefined)
    return failureResponse(notFound("this transaction is not final here", "ask /v1/transactions/<hash> where it stands"));
  if (certified === undefined || certified.frozen.height < status.height) return failureResponse(NOT_YET);
  // X59: the bundle runs between the two lanes.
  const { sealedCount } = stored.block.header;
  const { receipts: ofLanes, bundleReceipts } = stored.operation;
  const receipts = [...ofLanes.slice(0, sealedCount), ...bundleReceipts, ...ofLanes.slice(sealedCount)];
  const { lane, position } = status.place;
  const index = { sealed: 0, bundle: sealedCount, open: sealedCount + bundleReceipts.length }[lane] + position;
  const { historySiblings: stateSiblings, height } = certified.frozen;
  const proof = history.proveReceipt({ height: status.height, index, receipts }, height + 1);
  if (proof !== undefined) return { proof: receiptProofCodec.encode({ ...proof, stateSiblings }) };
  return failureResponse(notFound("this node cannot prove receipts of that height", `it can from height ${history.first} on`));
}

function proveOrder(name: OrderName, { reader, certified }: MarketsCore): Proving {
  const proof = certified?.frozen.proveOrder(name);
  if (proof !== undefined) return { proof: orderProofCodec.encode(proof) };
  if (reader.openOrders(name).some(({ id }) => id === name.id)) return failureResponse(NOT_YET);
  return failureResponse(notFound("no such order is open", "the end of an order is proven by its last event"));
}
