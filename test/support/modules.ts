/** The modules of this release, for tests that start a node or create a ledger. */

import type { ModuleState } from "../../ledger/modules/interface.ts";
import { buildersWithLimit } from "../../modules/builders/state/index.ts";
import { MODULES } from "../../modules/index.ts";
import type { MarketLimits } from "../../modules/markets/limits.ts";
import { marketsWithLimits } from "../../modules/markets/state/index.ts";
import { loadStates } from "../../node/modules/entry.ts";

export { MODULES };

export const STATES = await loadStates(MODULES);

export interface ModuleLimits {
  readonly markets: MarketLimits;
  readonly buildersMax: number;
}

/** The same list with other bounds, for tests that fill tables. */
export function statesWith({ markets, buildersMax }: ModuleLimits): readonly ModuleState[] {
  const bounded = [marketsWithLimits(markets), buildersWithLimit(buildersMax)];
  return STATES.map((state) => bounded.find(({ api }) => api === state.api) ?? state);
}
