/** Which of the trading features of revision 1 a chain has. */

import { inputError } from "../../../client/modules/errors.ts";
import { followsRevisions } from "../../../types/markets/versions.ts";
import { changesOf, LATEST_REVISION } from "../../../types/revisions.ts";
import type { MarketsContext } from "./context.ts";

export interface TradingFeatures {
  /** X236: stop-limit orders whose remainder rests. */
  readonly restingTriggers: boolean;
  /** X237: `cancelAfter` by block time. */
  readonly timer: boolean;
  /** X238: an order that is reduced keeps its place in the queue. */
  readonly shrinking: boolean;
  /** X239: fee tiers on derivatives. */
  readonly feeTiers: boolean;
}

export async function featuresOf(context: MarketsContext): Promise<TradingFeatures> {
  const [{ revision = 0 }, { version = 1 }] = await Promise.all([context.client.read((rpc) => rpc.status()), context.readCatalog()]);
  const changes = changesOf(followsRevisions(version) ? Math.min(revision, LATEST_REVISION) : 0);
  return {
    restingTriggers: changes.restingTriggers,
    timer: changes.cancelAfterTime,
    shrinking: changes.reductionsKeepPriority,
    feeTiers: changes.derivativeFeeTiers,
  };
}

/** Throws ClientError "badInput" unless the chain has the feature. */
export async function requireFeature(context: MarketsContext, name: keyof TradingFeatures, what: string): Promise<void> {
  if (!(await featuresOf(context))[name])
    throw inputError(`${what} needs revision 1 and version 2 of the markets, which upgrade plans activate. This chain lacks one of them.`);
}
