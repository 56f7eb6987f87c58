/** The feed's messages, and the numbers that both ends must know (PF1). A topic is the path of a GET route, and its value a JSON text. */

import type { Patch } from "./patch.ts";

export const FEED_PATH = "/v1/feed";

/** The node's executed height, with its newest certified header. */
export const HEAD_TOPIC = "/head";
/** A height that rises whenever the account changes. */
export const changesTopicOf = (account: string): string => `/changes/${account}`;

/** `read` counts all messages that the client has processed. */
export type Command = { readonly follow: string } | { readonly unfollow: string } | { readonly read: number };

/** A server's message is a list of these. The change is a snapshot, a patch to the last value, or null if the topic is dropped. */
export type Update = readonly [topic: string, change: string | Patch | null];

/** PF3: a client reports after so many messages, and a server sends at most twice as many ahead. */
export const REPORT_MESSAGES = 5;
/** The topics of one connection that may wait for their first value. */
export const AWAITED_TOPICS_MAX = 64;
/** A connection that has got nothing for a whole interval gets an empty list. */
export const KEEP_ALIVE_MS = 2_000;
/** PF9: a page proves its unchanged balances and positions again after this time. */
export const AUDIT_MS = 60_000;
export const COMMAND_LENGTH_MAX = 1_024;
export const VALUE_LENGTH_MAX = 256 * 1_024;

/** Undefined if it is no JSON text. */
export function parseJson(text: unknown): unknown {
  try {
    return typeof text === "string" ? JSON.parse(text) : undefined;
  } catch {
    return undefined;
  }
}
