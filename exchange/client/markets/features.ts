/** Which of the trading features of revision 1 a chain has. */

import { inputError, orThrow } from "../../../client/modules/errors.ts";
import { chainRevision } from "../../../client/modules/versions.ts";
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
  const { client } = context;
  const [revision, { version = 1 }] = await Promise.all([chainRevision(client), context.readCatalog()]);
  // CL90: the catalog's version is a node's word too, and version 1 ignores the revision.
  if (client.provesTerms && !followsRevisions(version)) {
    const [{ genesis }, { checkMarketsVersion }] = await Promise.all([client.chain(), import("../../../client/modules/version_floor.ts")]);
    orThrow(checkMarketsVersion(genesis, version) ?? { ok: true }, { what: "The rules of the markets could not be read" });
  }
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
