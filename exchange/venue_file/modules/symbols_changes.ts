/** UP15: compares the assets of a venue file, and their registrar, with a chain. */

import type { AccountId } from "../../../types/ids.ts";
import { isModuleAccountId } from "../../../types/modules/table_layout.ts";
import { isActiveVersion } from "../../../types/modules/version_numbers.ts";
import * as changes from "../../command/sdk/venue_changes.ts";
import { announcementOf } from "../../types/venue/announcement.ts";
import { venue as venueApi } from "../../types/venue/venue.ts";
import type { VenueAsset } from "../venue.ts";

const NEW_ISSUER = "The new issuer must have an account in the asset, and its balance there is redeemed.";

export const compare: changes.Compare = async (context) => {
  const { venue, module, chain, version, parameters } = context;
  const registrar = changes.presentParametersOf(chain, module.api)?.registrar as AccountId | undefined;
  const presentOf = ({ asset }: VenueAsset) => chain.catalog.assets.find((each) => each.asset === asset);
  const differences = venue.assets.flatMap((wanted): changes.Difference[] => {
    const [key, present] = [`assets.${wanted.symbol}`, presentOf(wanted)];
    const issuerText = (id: string): string => (isModuleAccountId(id) ? "a module" : changes.accountText(venue, id));
    const issuer = issuerText(wanted.issuer);
    if (present === undefined) {
      const remedy = registrar === undefined ? changes.later("the plan must activate symbols first") : creating(wanted, registrar);
      return [{ sign: "+", key, text: `${wanted.decimals} decimals, issued by ${issuer}`, remedy }];
    }
    const remedy: changes.Remedy = registrar === undefined ? changes.BY_PLAN : { type: "commands", commands: [naming(wanted, registrar)] };
    const caution = `Make sure that asset ${present.asset}, which exists without a symbol, is meant to be ${wanted.symbol}.`;
    const named = changes.changedOf(key, { symbol: [present.symbol, wanted.symbol] }, remedy).map((each) => ({ ...each, caution }));
    return [
      ...named,
      ...changes.changedOf(key, { decimals: [`${present.decimals}`, `${wanted.decimals}`] }, changes.fixed("an asset keeps its decimals")),
      ...changes
        .changedOf(key, { issuer: [issuerText(present.issuer), issuer] }, settingIssuer(chain, wanted, present.issuer))
        .map((each) => ({ ...each, caution: NEW_ISSUER })),
    ];
  });
  const others = chain.catalog.assets.filter(({ asset, isNamed }) => isNamed && !venue.assets.some((each) => each.asset === asset));
  const remedy = changes.fixed("an asset keeps its symbol; list it in the file");
  const own = changes.compareParameters(context, { ignored: ["assets"] });
  // Only the first plan names assets, and only those that exist.
  const assets = isActiveVersion(version) ? [] : venue.assets.filter(presentOf).map(({ asset, symbol }) => ({ asset, symbol }));
  return {
    differences: [
      ...differences,
      ...others.map(({ symbol, asset }) => ({ sign: "-" as const, key: `assets.${symbol}`, text: `asset ${asset}`, remedy })),
      ...own.differences,
    ],
    planned: own.planned && { ...parameters, assets },
  };
};

function settingIssuer(chain: changes.RunningChain, { asset, issuer }: VenueAsset, present: AccountId): changes.Remedy {
  if ([present, issuer].some(isModuleAccountId)) return changes.fixed("a module issues only an asset that it has backed from the start");
  const announced = announcementOf(venueApi, "setIssuer", { asset, issuer });
  return changes.fromVersion2(chain, venueApi, changes.announcing(["venue", "announce", "issuer", `${asset}`, issuer], announced));
}

const naming = ({ asset, symbol }: VenueAsset, signer: AccountId) => ({ words: ["asset", "name", `${asset}`, symbol], signer });

function creating(wanted: VenueAsset, registrar: AccountId): changes.Remedy {
  const { asset, symbol, decimals, issuer } = wanted;
  if (isModuleAccountId(issuer)) return changes.later("the plan must activate the module that registers it first");
  const terms = ["--decimals", `${decimals}`, "--number", `${asset}`];
  const commands =
    issuer === registrar
      ? [{ words: ["asset", "create", symbol, ...terms], signer: issuer }]
      : [{ words: ["asset", "create", ...terms], signer: issuer }, naming(wanted, registrar)];
  return { type: "commands", commands };
}
