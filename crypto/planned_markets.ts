/** UP11: the entry of an upgrade plan that activates the markets in their latest version, or upgrades them to it. */

import { type Genesis, marketParametersCodec } from "../types/genesis.ts";
import { markets } from "../types/markets/declaration.ts";
import type { MarketParameters } from "../types/markets/parameters.ts";
import { declaredVersionsOf, type ModuleApi } from "../types/modules/declaration.ts";
import type { PlannedModule } from "../types/modules/upgrade_plan.ts";
import { declarationHashOf } from "./table_proof.ts";

export function plannedMarketsOf(parameters: MarketParameters, version?: number): PlannedModule {
  const api = declaredVersionsOf(markets).findLast((each) => each.version === (version ?? each.version)) as ModuleApi;
  return { id: api.id, version: api.version, declaration: declarationHashOf(api), parameters: marketParametersCodec.encode(parameters) };
}

/** The genesis whose markets begin in `version`, by default their latest. One without markets, or whose plan names them already,
 *  stays as it is. */
export function withLatestMarkets<G extends Pick<Genesis, "markets" | "plan">>(genesis: G, version?: number): G {
  const { markets: parameters, plan } = genesis;
  if (parameters === undefined || plan?.modules.some(({ id }) => id === markets.id)) return genesis;
  const modules = [plannedMarketsOf(parameters, version), ...(plan?.modules ?? [])];
  return { ...genesis, plan: { name: plan?.name ?? markets.name, sequence: 0, height: 0, modules } };
}
