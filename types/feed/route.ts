/** The feed's route (PF1). Its rules are in node/feed/SPEC.md. */

import { defineRoute } from "../rpc/route.ts";
import { t } from "../schema/index.ts";
import { FEED_PATH } from "./messages.ts";

export const feedRoute = defineRoute({
  method: "GET",
  path: FEED_PATH,
  summary: "The feed: a WebSocket that sends books, trades, candles, tickers and accounts as they change",
  contentType: "text/plain",
  response: t.string,
  otherResponses: { 101: { description: "the WebSocket is open" } },
  errors: { notFound: "the chain has no ledger, or the feed is off" },
});
