/** VF5: what a venue contributes to a genesis, of a real network or of a testnet: all but the name, the time and the validators. VF8:
 *  it depends on its arguments alone. */

import { usageFailure } from "../../command/failure.ts";
import { withModules } from "../../node/config/template_modules.ts";
import { parseUnits } from "../../types/assets/units.ts";
import type { Genesis, GenesisBalance } from "../../types/genesis.ts";
import type { AccountId } from "../../types/ids.ts";
import { isModuleAccountId } from "../../types/modules/table_layout.ts";
import { FUNDS_DEFAULT } from "./accounts.ts";
import type { Venue } from "./venue.ts";

export type VenueGenesis = Pick<Genesis, "parameters" | "assets" | "balances" | "markets" | "listings" | "members" | "plan">;

/** An earlier revision would silently leave out what the file asks for. Undefined means the latest. Throws CommandFailure. */
export function requireRevision({ modules }: Pick<Venue, "modules">, revision: number | undefined): void {
  for (const { needs } of modules)
    if (needs !== undefined && revision !== undefined && revision < needs.revision)
      throw usageFailure(`${needs.what} needs revision ${needs.revision}; take it out of the venue file, or leave out --revision`);
}

/** `validators` are the accounts of their Ed25519 keys. Where the set can change, these pay for votes and key rotations. */
export function venueGenesisOf({ parameters, assets, accounts, modules }: Venue, validators: readonly AccountId[]): VenueGenesis {
  const balances = accounts.flatMap(({ id, balances: own }) => own.map((balance): GenesisBalance => ({ account: id, ...balance })));
  const core: VenueGenesis = { parameters, assets: assets.map(({ asset, decimals, issuer }) => ({ asset, decimals, issuer })), balances };
  const genesis = withModules<VenueGenesis>(Object.assign(core, ...modules.map((module) => module.genesis)), modules);
  const { feeAsset: asset } = parameters;
  const { decimals = 0, issuer = "" } = assets.find((each) => each.asset === asset) ?? {};
  if (genesis.members === undefined || isModuleAccountId(issuer)) return genesis;
  const amount = parseUnits(FUNDS_DEFAULT, decimals);
  return { ...genesis, balances: [...balances, ...validators.map((account) => ({ account, asset, amount }))] };
}
