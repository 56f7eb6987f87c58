/** The modules of this release, for tests that start a node or create a ledger. */

import type { MarketLimits } from "../../exchange/modules/markets/limits.ts";
import { marketsWithLimits } from "../../exchange/modules/markets/state/index.ts";
import type { ModuleState } from "../../ledger/modules/interface.ts";
import { buildersWithLimit } from "../../modules/builders/state/index.ts";
import { MODULES } from "../../modules/index.ts";
import { loadStates } from "../../node/modules/entry.ts";
import { loadNodeParts } from "../../node/modules/host.ts";
import type { HostedModule } from "../../node/modules/interface.ts";

export { MODULES };

export const STATES = await loadStates(MODULES);

const NODE_PARTS = await loadNodeParts(MODULES);

/** The node parts as an RPC takes them, with these services by module name. The others have none, as on a chain without them. */
export const hostedWith = (services: Readonly<Record<string, unknown>> = {}): readonly HostedModule[] =>
  NODE_PARTS.map(({ api, node }) => ({ name: api.name, node, service: services[api.name] as HostedModule["service"] }));

/** The SQLite files of modules that a backup includes. */
export const DATABASES = NODE_PARTS.flatMap(({ node }) => node.databases ?? []);

export interface ModuleLimits {
  readonly markets: MarketLimits;
  readonly buildersMax: number;
}

/** The same list with other bounds, for tests that fill tables. */
export function statesWith({ markets, buildersMax }: ModuleLimits): readonly ModuleState[] {
  const bounded = [marketsWithLimits(markets), buildersWithLimit(buildersMax)];
  return STATES.map((state) => bounded.find(({ api }) => api === state.api) ?? state);
}
