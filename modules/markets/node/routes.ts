/** Reading the markets: terms, books, candles; what a subaccount holds and has open; what became of orders; trades. */

import type { Context, Hono } from "hono";
import * as z from "zod";
import type { MarketsCore, NodeCore } from "../../../node/rpc/core.ts";
import { failureResponse, notFound } from "../../../node/rpc/http/errors.ts";
import { accountText, HEIGHT_MAX, readParameters, wholeNumber } from "../../../node/rpc/http/parameters.ts";
import { toHex } from "../../../types/bytes.ts";
import { Height } from "../../../types/ids.ts";
import { subaccountProofCodec } from "../../../types/markets/market_proof.ts";
import { ALL_MARKETS, type Market, type MarketAsset, type MarketsReader } from "../../../types/markets/markets.ts";
import { eventJson } from "./event_json.ts";
import { CANDLE_SPANS_MS, type CandleSpan } from "./event_store.ts";
import type { EventPosition, MarketHistory } from "./market_history.ts";

export const BOOK_DEPTH_MAX = 1_000;
export const CANDLES_MAX = 1_000;
export const TRADES_PAGE_MAX = 100;

const MARKET = "a market is a number from 1 on";
export const marketNumber = wholeNumber({ min: 1, max: 2 ** 32 - 2, error: MARKET });
const marketInPath = z.object({ market: marketNumber });
const SUBACCOUNT = "an account is 64 lower-case hex digits, a subaccount a number from 0 to 65535";
const number = wholeNumber({ min: 0, max: 65_535, error: SUBACCOUNT });
const ofSubaccount = { id: accountText(SUBACCOUNT), number };
const PLACE = "a place is a height and the number of an event in it, such as 1200.3";
export const placeText = z
  .string({ error: PLACE })
  .regex(/^(0|[1-9]\d{0,14})\.(0|[1-9]\d{0,6})$/, { error: PLACE })
  .meta({ description: "height and number of an event in it, as in 1200.3" });
const isSpan = (text: string): text is CandleSpan => Object.hasOwn(CANDLE_SPANS_MS, text);
const SPANS = Object.keys(CANDLE_SPANS_MS);
const SPAN = `span must be one of ${SPANS.join(", ")}`;

export const bookParameters = {
  path: marketInPath,
  query: z.object({
    depth: wholeNumber({ min: 1, max: BOOK_DEPTH_MAX, error: `depth must be a number from 1 to ${BOOK_DEPTH_MAX}` }).default(20),
  }),
};
export const candleParameters = {
  path: marketInPath,
  query: z.object({
    span: z
      .string({ error: SPAN })
      .refine(isSpan, { error: SPAN })
      .default("1m")
      .meta({ override: { type: "string", enum: SPANS, default: "1m" } }),
    before: wholeNumber({ min: 0, max: HEIGHT_MAX, error: "before must be a time in ms" }).optional(),
    count: wholeNumber({ min: 1, max: CANDLES_MAX, error: `count must be a number from 1 to ${CANDLES_MAX}` }).default(100),
  }),
};
/** Of which the latest trades are told, and how many of them. */
const HEIGHTS_MAX = 64;
const LATEST_FILLS_MAX = 1_000;
export const latestFillsParameters = {
  path: marketInPath,
  query: z.object({ from: wholeNumber({ min: 0, max: HEIGHT_MAX, error: "from must be a height" }).default(0) }),
};
export const agentParameters = { path: z.object({ id: accountText(SUBACCOUNT) }) };
export const subaccountParameters = { path: z.object(ofSubaccount) };
export const orderParameters = {
  path: z.object({ ...ofSubaccount, order: wholeNumber({ min: 0, max: Number.MAX_SAFE_INTEGER, error: "an order has a number" }) }),
};
export const fillParameters = {
  path: z.object({ id: accountText(SUBACCOUNT) }),
  query: z.object({
    before: placeText.optional(),
    count: wholeNumber({ min: 1, max: TRADES_PAGE_MAX, error: `count must be a number from 1 to ${TRADES_PAGE_MAX}` }).default(50),
  }),
};
export const marketEventParameters = { path: z.object({ place: placeText }) };

export const NO_MARKETS = notFound("this chain has no markets", "ask a chain that has some");
const NO_SUBACCOUNT = notFound("there is no such subaccount", "open it first, or name its owner and number");
const NO_AGENT = notFound("this account is nobody's agent", "it becomes one by the operation agentServe");
const NO_MARKET = notFound("there is no such market", "see /v1/markets");
export const NO_HISTORY = notFound(
  "this node keeps no history of the markets",
  'ask another node; its operator may have switched it off ("rpc.history" of the configuration)',
);

/** What is answered, or the response that says why not. */
type Answer = object | Response;

interface Answering {
  /** By what this node knows after the last executed block. */
  respond(context: Context, answer: (markets: MarketsCore, height: Height) => Answer): Response;
  withHistory(markets: MarketsCore, answer: (history: MarketHistory) => Answer): Answer;
}

/** X11, X25: of each market, as `/v1/markets` has them. */
function limitsIn({ parameters }: MarketsReader, assets: readonly MarketAsset[]): (market: Market) => object {
  const units = new Map(assets.map(({ asset, unit }) => [asset, unit]));
  return ({ quote }) => ({ orderValueMin: parameters.orderUnitsMin * (units.get(quote) ?? 0), bandPpm: parameters.bandPpm });
}

export function addMarketRoutes(app: Hono, core: NodeCore): void {
  const respond: Answering["respond"] = (context, answer) => {
    const { markets } = core;
    const result = markets === undefined ? failureResponse(NO_MARKETS) : answer(markets, core.replica.executedHeight);
    return result instanceof Response ? result : context.json(result);
  };
  const withHistory: Answering["withHistory"] = ({ history }, answer) =>
    history === undefined ? failureResponse(NO_HISTORY) : answer(history);

  app.get("/v1/markets", (context) =>
    respond(context, ({ reader }, height) => {
      const assets = reader.assets();
      const limitsOf = limitsIn(reader, assets);
      const markets = reader.markets().map((market) => ({ ...market, ...limitsOf(market), ...bestOf(reader, market.market) }));
      return { height, markets, assets, feeLevels: reader.parameters.feeLevels };
    }),
  );

  app.get("/v1/markets/:market/book", (context) => {
    const asked = readParameters(context, bookParameters, "for example /v1/markets/1/book?depth=10");
    if (asked instanceof Response) return asked;
    return respond(context, ({ reader }, height) => {
      const book = reader.book(asked);
      return book === undefined ? failureResponse(NO_MARKET) : { height, ...book };
    });
  });

  app.get("/v1/markets/:market/candles", (context) => {
    const asked = readParameters(context, candleParameters, "for example /v1/markets/1/candles?span=1m&count=60");
    if (asked instanceof Response) return asked;
    const { market, span, count, before = Number.MAX_SAFE_INTEGER } = asked;
    return respond(context, (markets) =>
      withHistory(markets, (history) => {
        if (markets.reader.market(market) === undefined) return failureResponse(NO_MARKET);
        const candles = history.candles({ market, span, beforeMs: before, count }).map(({ market: _, ...candle }) => candle);
        return { market, span, candles };
      }),
    );
  });

  app.get("/v1/markets/:market/fills", (context) => {
    const asked = readParameters(context, latestFillsParameters, "for example /v1/markets/1/fills?from=1200");
    if (asked instanceof Response) return asked;
    return respond(context, (markets, toHeight) =>
      withHistory(markets, (history) => {
        if (markets.reader.market(asked.market) === undefined) return failureResponse(NO_MARKET);
        const fromHeight = Height.of(Math.max(0, asked.from, toHeight - HEIGHTS_MAX + 1));
        const reported = history.latestFills({ market: asked.market, fromHeight, toHeight, count: LATEST_FILLS_MAX });
        return { toHeight, fills: reported.map(eventJson) };
      }),
    );
  });

  addAgentRoute(app, respond);
  addAccountRoutes(app, { respond, withHistory });
}

/** X10. */
function addAgentRoute(app: Hono, respond: Answering["respond"]): void {
  app.get("/v1/accounts/:id/agent", (context) => {
    const asked = readParameters(context, agentParameters, "for example /v1/accounts/<key>/agent");
    if (asked instanceof Response) return asked;
    return respond(context, ({ reader }, height) => {
      const agent = reader.agent(asked.id);
      if (agent === undefined) return failureResponse(NO_AGENT);
      const { serves, rights, market, tillMs } = agent;
      return { height, serves, rights, market: market === ALL_MARKETS ? null : market, tillMs };
    });
  });
}

/** Of whom the account is. */
function addAccountRoutes(app: Hono, { respond, withHistory }: Answering): void {
  app.get("/v1/accounts/:id/subaccounts/:number", (context) => {
    const asked = readParameters(context, subaccountParameters, "for example /v1/accounts/<key>/subaccounts/0");
    if (asked instanceof Response) return asked;
    const name = { owner: asked.id, number: asked.number };
    return respond(context, ({ reader, certified }, height) => {
      const subaccount = reader.subaccount(name);
      if (subaccount === undefined) return failureResponse(NO_SUBACCOUNT);
      const { header = null, certificate = null } = certified ?? {};
      const proof = certified?.frozen.proveSubaccount(name);
      const proven = proof === undefined ? NOT_PROVEN : { proof: toHex(subaccountProofCodec.encode(proof)), header, certificate };
      return { height, ...subaccount, orders: reader.openOrders(name), ...proven };
    });
  });

  app.get("/v1/accounts/:id/subaccounts/:number/orders/:order", (context) => {
    const asked = readParameters(context, orderParameters, "for example /v1/accounts/<key>/subaccounts/0/orders/7");
    if (asked instanceof Response) return asked;
    return respond(context, (markets) =>
      withHistory(markets, (history) => {
        const outcome = history.order({ owner: asked.id, number: asked.number, id: asked.order });
        if (outcome !== undefined) return { toHeight: history.indexedHeight, id: asked.order, ...outcome };
        const message = `this node knows no such order up to height ${history.indexedHeight}`;
        return failureResponse(notFound(message, "a new one is found a moment after its block"));
      }),
    );
  });

  app.get("/v1/accounts/:id/fills", (context) => {
    const asked = readParameters(context, fillParameters, "for example /v1/accounts/<key>/fills?count=20");
    if (asked instanceof Response) return asked;
    const before = asked.before === undefined ? undefined : placeOf(asked.before);
    return respond(context, (markets) =>
      withHistory(markets, (history) => {
        const reported = history.trades(asked.id, { before, count: asked.count });
        const last = reported.length < asked.count ? undefined : reported.at(-1);
        const next = last === undefined ? null : `${last.block.height}.${last.index}`;
        return { account: asked.id, toHeight: history.indexedHeight, fills: reported.map(eventJson), next };
      }),
    );
  });
}

const NOT_PROVEN = { proof: null, header: null, certificate: null } as const;

function bestOf(reader: MarketsCore["reader"], market: number): { readonly bid: number | null; readonly ask: number | null } {
  const book = reader.book({ market, depth: 1 });
  return { bid: book?.bids[0]?.price ?? null, ask: book?.asks[0]?.price ?? null };
}

export function placeOf(text: string): EventPosition {
  const [height, index] = text.split(".").map(Number);
  return { height: Height.of(height as number), index: index as number };
}
