/** X8: validators that will compute other state roots than this node, by what they say of their markets. For people: links to them stay. */

import type { PeerInfo } from "../../../p2p/interface.ts";
import type { ValidatorIndex } from "../../../types/ids.ts";
import type { MarketsPlan, ReportedMarketsPlan } from "../../../types/markets/markets_plan.ts";

export interface OtherPlan {
  readonly validator: ValidatorIndex;
  readonly markets: ReportedMarketsPlan;
}

/** Of those that are connected and have answered, by seat. */
export function otherPlansOf(node: {
  readonly marketsPlan: MarketsPlan | undefined;
  readonly peers: readonly Pick<PeerInfo, "validator" | "markets">[];
  readonly replica: { readonly executedHeight: number };
}): readonly OtherPlan[] {
  const { marketsPlan: own, peers, replica } = node;

  function isOther(reported: ReportedMarketsPlan): boolean {
    // Behind the switch, whoever still follows the chain agrees.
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
