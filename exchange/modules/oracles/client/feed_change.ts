/** X88: a change of a feed in the module's units. It is checked here, since the chain refuses it only when its announcement is due. */

import { asInput } from "../../../../client/modules/assets.ts";
import { inputError } from "../../../../client/modules/errors.ts";
import { idOf } from "../../../../client/modules/session.ts";
import { parsePercent } from "../../../../types/assets/units.ts";
import { oracles } from "../api.ts";
import * as feeds from "../wire/feeds.ts";

/** What is left out stays as it is. A new feed needs `decimals`. */
export interface FeedChange {
  readonly symbol: string;
  readonly decimals?: number | undefined;
  /** 4 to 16 accounts. They replace the present ones, and cannot be left out: no proof shows that a node's list of them is complete. */
  readonly reporters: readonly string[];
  /** A larger move of the index waits two seconds for confirmation. A new feed has "5%". */
  readonly jumpLimit?: string | undefined;
}

/** The arguments of `setFeed`. `present` is the feed as it is, if it exists. Throws ClientError "badInput". */
export function setFeedInputOf(change: FeedChange, present?: Readonly<Record<"decimals" | "jumpPpm", number>>) {
  const { symbol, decimals = present?.decimals, reporters: ids, jumpLimit } = change;
  if (decimals === undefined) throw inputError(`${symbol} is a new feed, so it needs decimals.`);
  if (!Array.isArray(ids)) throw inputError("`reporters` must list all reporters of the feed, also those that stay.");
  if (present !== undefined && decimals !== present.decimals)
    throw inputError(`${symbol} has ${present.decimals} decimals. Change them with \`sealstone feed decimals\`.`);
  const jumpPpm =
    jumpLimit === undefined ? (present?.jumpPpm ?? feeds.JUMP_PPM_DEFAULT) : asInput(() => parsePercent(jumpLimit, "the jump limit"));
  if (decimals >>> 0 !== decimals || decimals > feeds.FEED_DECIMALS_MAX || jumpPpm < feeds.JUMP_PPM_MIN)
    throw inputError(oracles.errors.badTerms.advice);
  const reporters = feeds.encodeReporters(ids.map((id: string) => idOf(id, "reporters")));
  if (feeds.decodeReporters(reporters) === undefined) throw inputError(oracles.errors.badReporters.advice);
  return { symbol, decimals, jumpPpm, reporters };
}

/** Throws ClientError "badInput" unless the feed can get these decimals now (X276). */
export function checkDecimals(
  present: { readonly symbol: string; readonly decimals: number; readonly price: number },
  decimals: number,
): void {
  const { symbol, price } = present;
  if (decimals >>> 0 !== decimals || decimals > feeds.FEED_DECIMALS_MAX) throw inputError(`Give 0 to ${feeds.FEED_DECIMALS_MAX} decimals.`);
  if (decimals === present.decimals) throw inputError(`${symbol} has ${decimals} decimals already.`);
  if (feeds.canShiftPrice(price, decimals - present.decimals)) return;
  throw inputError(
    `With ${decimals} decimals the index of ${symbol} would have ${decimals < present.decimals ? "fewer than 6 digits" : "2^48 steps or more"}.`,
  );
}
