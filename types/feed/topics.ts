/** Which topics a feed has, and when a node reads them (PF4, PF5). A public topic has one spelling, so that all pages share it, and
 *  clients cannot make more of them than the chain has markets. */

import type { AccountId } from "../ids.ts";

/** A node looks for changes at this interval. Writing to a socket is most of what a page costs, so it sets that cost. */
export const ROUND_MS = 500;

export type TopicKind =
  /** It is read in every so many rounds. */
  | { readonly type: "public"; readonly rounds: number; readonly isCacheable: boolean }
  /** `canDrift`: prices or time can change it without an event of the account. */
  | { readonly type: "account"; readonly account: AccountId; readonly canDrift: boolean };

const TOPIC_LENGTH_MAX = 256;

const PUBLIC_TOPICS: readonly (readonly [pattern: RegExp, rounds: number])[] = [
  [/^\/v1\/markets\/(0|[1-9]\d*)\/(book\?depth=100|fills\?count=26|candles\?span=\d+[smhd]&count=10)$/, 1],
  [/^\/v1\/tickers$/, 1],
  [/^\/v1\/modules\/margin\/queries\/contracts$/, 1],
  [/^\/v1\/modules\/oracles\/queries\/feed\?symbol=([\w.-]|%2F)+$/, 1],
  [/^\/head$/, 4],
  [/^\/v1\/markets$/, 10],
];

const ACCOUNT_TOPICS: readonly RegExp[] = [
  /^\/changes\/([0-9a-f]{64})$/,
  /^\/v1(?:\/margin)?\/accounts\/([0-9a-f]{64})(\/\w+)*(\?[\w.=&%-]*)?$/,
  /^\/v1\/modules\/\w+\/(?:queries|events)(?:\/\w+)?\?(?:[\w.=&-]*&)?[\w.]+=([0-9a-f]{64})(&[\w.=&-]*)?$/,
];
const DRIFTING = /\/queries\/|\/funding\b|\/(subaccounts|orders)\/\d+$/;

/** Undefined if the feed has no such topic. */
export function kindOfTopic(topic: string): TopicKind | undefined {
  if (topic.length > TOPIC_LENGTH_MAX || topic.includes("/proof")) return undefined;
  for (const [pattern, rounds] of PUBLIC_TOPICS) if (pattern.test(topic)) return { type: "public", rounds, isCacheable: rounds === 1 };
  for (const pattern of ACCOUNT_TOPICS) {
    const account = pattern.exec(topic)?.[1] as AccountId | undefined;
    if (account !== undefined) return { type: "account", account, canDrift: DRIFTING.test(topic) };
  }
  return undefined;
}
