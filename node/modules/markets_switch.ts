/** X8: finds validators that report other markets than this node, and so will compute other state roots. It only informs operators; links stay up.
 *  A node without markets takes part too, since its configuration may be the one that lacks them. */

import type { PeerInfo } from "../../p2p/interface.ts";
import type { ValidatorIndex } from "../../types/ids.ts";
import {
  decodeMarketsPlan,
  encodeMarketsPlan,
  MARKETS_PLAN_BYTES,
  type MarketsPlan,
  type ReportedMarketsPlan,
} from "../../types/markets/markets_plan.ts";
import type { ModuleView, NodeModule } from "./interface.ts";
import type { ModuleService } from "./service.ts";

export interface OtherPlan {
  readonly validator: ValidatorIndex;
  readonly markets: ReportedMarketsPlan;
}

interface Plans extends ModuleService {
  /** What genesis or the configuration says. */
  readonly configuredPlan?: MarketsPlan | undefined;
  /** The same, or what an upgrade plan says. */
  readonly plan?: MarketsPlan | undefined;
}

const othersOf = ({ core, service }: ModuleView<Plans>) => otherPlansOf({ marketsPlan: service?.configuredPlan, peers: core.peers });

export const MARKETS_SWITCH = {
  status: { read: (view) => ({ markets: view.service?.plan ?? null, otherMarkets: othersOf(view) }) },
  addMetrics({ gauge }, view) {
    const others = () => othersOf(view).map(({ validator }) => [{ validator: String(validator) }, 1] as const);
    gauge("other_markets", "1 for each validator that is configured with other markets.", others, ["validator"]);
  },
  inquiry: (service) => ({
    protocol: "/sealstone/markets/1",
    responseBytes: MARKETS_PLAN_BYTES,
    response: encodeMarketsPlan(service?.configuredPlan),
    read: decodeMarketsPlan,
  }),
} satisfies NodeModule<Plans>;

/** Considers the validators that are connected and have answered. Sorted by validator index. */
export function otherPlansOf(node: {
  readonly marketsPlan: MarketsPlan | undefined;
  readonly peers: readonly (Pick<PeerInfo, "validator"> & { readonly markets?: ReportedMarketsPlan | undefined })[];
}): readonly OtherPlan[] {
  const { marketsPlan: own, peers } = node;

  function isOther(reported: ReportedMarketsPlan): boolean {
    if (reported === "none") return own !== undefined;
    return reported.fromHeight !== own?.fromHeight || reported.parametersHash !== own.parametersHash;
  }

  return peers
    .flatMap(({ validator, markets }) =>
      validator !== undefined && markets !== undefined && isOther(markets) ? [{ validator, markets }] : [],
    )
    .sort((left, right) => left.validator - right.validator);
}
