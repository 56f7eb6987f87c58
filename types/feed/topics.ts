/** Which topics a feed has, and when a node reads them (PF4, PF5). A topic has one spelling, so that all pages share it. A node
 *  repeats a read for as long as it is followed, so only those that the site needs are listed. */

import type { AccountId } from "../ids.ts";

/** A node looks for changes at this interval. Writing to a socket is most of what a page costs, so it sets that cost. */
export const ROUND_MS = 500;

export type TopicKind =
  /** It is read in every so many rounds. */
  | { readonly type: "public"; readonly rounds: number; readonly isCacheable: boolean }
  /** `canDrift`: prices or time can change it without an event of the account. `item`: the topic names one by any number. */
  | { readonly type: "account"; readonly account: AccountId; readonly canDrift: boolean; readonly item: "asset" | "order" | undefined };

const TOPIC_LENGTH_MAX = 256;

const PUBLIC_TOPICS: readonly (readonly [pattern: RegExp, rounds: number])[] = [
  [/^\/v1\/markets\/(0|[1-9]\d*)\/(book\?depth=100|fills\?count=26|candles\?span=\d+[smhd]&count=10)$/, 1],
  [/^\/v1\/tickers$/, 1],
  [/^\/v1\/modules\/margin\/queries\/contracts$/, 1],
  [/^\/v1\/modules\/oracles\/queries\/feed\?symbol=([\w.-]|%2F)+$/, 1],
  // PF5: the indices at which collateral is valued.
  [/^\/v1\/modules\/oracles\/queries\/feeds$/, 2],
  [/^\/head$/, 4],
  [/^\/v1\/markets$/, 10],
];

const ACCOUNT_ID = /[0-9a-f]{64}/;
/** With ID in place of the account. */
const ACCOUNT_TOPICS: readonly (readonly [pattern: RegExp, item?: "asset" | "order"])[] = [
  [/^\/changes\/ID$/],
  [/^\/v1\/accounts\/ID\?asset=(0|[1-9]\d*)$/, "asset"],
  [/^\/v1\/accounts\/ID\/subaccounts\/[01]\/orders\/(0|[1-9]\d*)$/, "order"],
  [/^\/v1\/accounts\/ID\/(agents|subaccounts\/[01]|(orders\?subaccount=[01]|trades\?subaccount=0)&count=50)$/],
  [/^\/v1\/margin\/accounts\/ID\/1\/((fills|triggers|funding)\?count=50|triggers\?count=20)$/],
  [/^\/v1\/modules\/margin\/queries\/(health|withdrawals|feeTiers)\?owner=ID&subaccount=1$/],
  [/^\/v1\/modules\/margin\/events\/(called|liquidating|positionClosed)\?where\.owner=ID&count=10$/],
  [/^\/v1\/modules\/lending\/events\/(collateralSold|collateralSeized)\?where\.owner=ID&count=10$/],
  [/^\/v1\/modules\/custody\/events\/(credited|paid|refunded)\?where\.account=ID&count=10$/],
];
const DRIFTING = /\/queries\/|\/funding\b|\/(subaccounts|orders)\/\d+$/;

/** Undefined if the feed has no such topic. */
export function kindOfTopic(topic: string): TopicKind | undefined {
  if (topic.length > TOPIC_LENGTH_MAX) return undefined;
  for (const [pattern, rounds] of PUBLIC_TOPICS) if (pattern.test(topic)) return { type: "public", rounds, isCacheable: rounds === 1 };
  const account = ACCOUNT_ID.exec(topic)?.[0] as AccountId | undefined;
  if (account === undefined) return undefined;
  const path = topic.replace(account, "ID");
  const found = ACCOUNT_TOPICS.find(([pattern]) => pattern.test(path));
  return found && { type: "account", account, canDrift: DRIFTING.test(topic), item: found[1] };
}
