/** VF33: finds those of a reporter's feeds that the chain has. It looks for the others again, so a new feed needs no restart. */

import { ClientError } from "../../../../client/modules/errors.ts";
import { usageFailure } from "../../../../command/failure.ts";
import type { AccountId } from "../../../../types/ids.ts";
import { meantHint } from "../../../../types/near.ts";
import type { FeedView, OraclesClient } from "../client/index.ts";
import { failureTextOf, type Problems, type Reporting } from "./reporting.ts";

/** In reports, of which there is one a second. */
const LIST_EVERY = 5;

/** Throws ClientError or CommandFailure if the account can report none of its feeds. */
export async function followFeeds(
  client: Pick<OraclesClient, "feed" | "list">,
  account: AccountId,
  { config, log }: Pick<Reporting, "config" | "log">,
) {
  const { symbols, optionSymbols } = config;
  const decimals = new Map<string, number>();
  const optionDecimals = new Map<string, number>();
  /** The list is only a hint. What is signed comes from proofs, which also follow a change of decimals (X276). */
  async function prove(wanted: readonly string[]): Promise<void> {
    for (const feed of await Promise.all(wanted.map((symbol) => client.feed(symbol)))) {
      decimals.set(feed.symbol, feed.decimals);
      if (optionSymbols.includes(feed.symbol)) optionDecimals.set(feed.symbol, feed.decimals);
    }
  }
  const lacking = (): readonly string[] => symbols.filter((symbol) => !decimals.has(symbol));
  const openedIn = (feeds: readonly FeedView[]) => lacking().filter((symbol) => feeds.some((each) => each.symbol === symbol));

  const listed = await client.list();
  const open = openedIn(listed);
  // Without any, the proof fails and names the chain's feeds.
  await prove(open.length === 0 ? symbols : open);
  const own = listed.filter(({ reporters }) => reporters.some(({ reporter }) => reporter === account)).map(({ symbol }) => symbol);
  const foreign = [...decimals.keys()].filter((symbol) => !own.includes(symbol));
  const advice = `${account} is no reporter of ${foreign.join(", ")}; the venue adds it with "sealstone feed set"`;
  if (foreign.length === decimals.size) throw usageFailure(advice);
  if (foreign.length > 0) log(advice);
  const unread = own.filter((symbol) => !symbols.includes(symbol));
  if (unread.length > 0) log(`warning: the chain expects reports of ${unread.join(", ")} from this account, which has no sources for that`);
  for (const symbol of lacking()) log(`skipping ${symbol} until the chain has that feed${meantHint(symbol, unread)}`);
  log(`reporting ${open.join(", ")} as ${account}`);

  let reports = 0;
  let isListing = false;
  async function addOpened(): Promise<void> {
    if (++reports % LIST_EVERY !== 0 || isListing || lacking().length === 0) return;
    isListing = true;
    try {
      const opened = openedIn(await client.list());
      await prove(opened);
      if (opened.length > 0) log(`reporting ${opened.join(", ")} too`);
    } finally {
      isListing = false;
    }
  }
  async function refresh(problems: Problems): Promise<void> {
    try {
      await Promise.all([prove([...decimals.keys()]), addOpened()]);
      problems.clear("feeds");
    } catch (error) {
      if (!(error instanceof ClientError)) throw error;
      problems.note("feeds", failureTextOf(error));
    }
  }
  return { decimals, optionDecimals, refresh };
}
