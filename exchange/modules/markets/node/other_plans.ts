/** X8: finds validators that report other markets than this node, and so will compute other state roots. It only informs operators; links stay up. */

import type { PeerInfo } from "../../../../p2p/interface.ts";
import type { ValidatorIndex } from "../../../../types/ids.ts";
import type { MarketsPlan, ReportedMarketsPlan } from "../../../types/markets/markets_plan.ts";

export interface OtherPlan {
  readonly validator: ValidatorIndex;
  readonly markets: ReportedMarketsPlan;
}

/** Considers the validators that are connected and have answered. Sorted by validator index. */
export function otherPlansOf(node: {
  readonly marketsPlan: MarketsPlan | undefined;
  readonly peers: readonly (Pick<PeerInfo, "validator"> & { readonly markets?: ReportedMarketsPlan | undefined })[];
  readonly replica: { readonly executedHeight: number };
}): readonly OtherPlan[] {
  const { marketsPlan: own, peers, replica } = node;

  function isOther(reported: ReportedMarketsPlan): boolean {
    // After the switch, a validator that still follows the chain must agree.
    if (reported === "olderRelease") return own !== undefined && replica.executedHeight < own.fromHeight;
    if (reported === "none") return own !== undefined;
    return reported.fromHeight !== own?.fromHeight || reported.parametersHash !== own.parametersHash;
  }

  return peers
    .flatMap(({ validator, markets }) =>
      validator !== undefined && markets !== undefined && isOther(markets) ? [{ validator, markets }] : [],
    )
    .sort((left, right) => left.validator - right.validator);
}
