/** Reads a chain, and a venue file with that chain's accounts and asset numbers. */

import { fetchModules } from "../../../cli/module.ts";
import { fetchPlanNames } from "../../../cli/upgrade_check.ts";
import { clientOf } from "../../../command/sdk/client.ts";
import { answered, type NodeChoice } from "../../../command/sdk/node_option.ts";
import { warn } from "../../../command/sdk/outcome.ts";
import { formatUnits, InputError } from "../../../types/assets/units.ts";
import type { AccountId } from "../../../types/ids.ts";
import { revision } from "../../../types/modules/revision.ts";
import { isActiveVersion } from "../../../types/modules/version_numbers.ts";
import { marketRpcOf } from "../../command/sdk/catalog.ts";
import { type RunningChain, versionOf } from "../../command/sdk/venue_changes.ts";
import { contractsOf, feedsOf } from "../../modules/oracles/commands/venue_changes.ts";
import { readState } from "../../modules/venue/client/views.ts";
import { type VenueState, venue as venueApi } from "../../types/venue/venue.ts";
import { readVenue } from "../../venue_file/read.ts";
import { ALL_LISTED, type Listings } from "../../venue_file/review.ts";
import type { Venue, VenueModuleEntry } from "../../venue_file/venue.ts";
import { type NetworkFolder, presentIdOf } from "./network_folder.ts";

export interface GovernedChain extends RunningChain {
  /** Undefined while the module `venue` is not active. */
  readonly keys: VenueState | undefined;
}

/** Throws CommandFailure or ClientError. */
export async function readChain({ node }: NodeChoice): Promise<GovernedChain> {
  const choice = { node };
  const list = await fetchModules(choice);
  const client = clientOf(choice);
  // First, so that an announcement that runs meanwhile is seen as waiting or as done, and never as missing.
  const keys = isActiveVersion(versionOf({ list }, venueApi)) ? await readState(client) : undefined;
  const rpc = marketRpcOf(choice);
  const [genesis, catalog, names] = await Promise.all([rpc.genesis(), rpc.catalog(), fetchPlanNames(choice, list)]);
  const announced = keys?.announcements ?? [];
  return { node, client, list, keys, announced, names, genesis: answered(genesis, choice).genesis, catalog: answered(catalog, choice) };
}

interface Reading {
  readonly modules: readonly VenueModuleEntry[];
  readonly chain: RunningChain;
  readonly folder: NetworkFolder | undefined;
}

/** Throws CommandFailure. */
export async function readVenueOf(file: string, { modules, chain, folder }: Reading): Promise<Venue> {
  function accountOf(name: string, given: AccountId | undefined): AccountId {
    const id = presentIdOf(name, given, folder);
    if (id !== undefined) return id;
    const byId = `write its id under "accounts", as in "${name}: { id: ... }"`;
    if (folder === undefined)
      throw new InputError(`the id of ${name} is not known; name the network's directory with --network, or ${byId}`);
    throw new InputError(`${name} is a new account; make its key with "sealstone account create", and ${byId}`);
  }
  const { assets } = await readVenue(file, { modules, accountOf, listings: ALL_LISTED });
  const running = { revision: versionOf(chain, revision), assetNumbers: assetNumbersOf(assets, chain), listings: await listingsOf(chain) };
  return readVenue(file, { modules, accountOf, ...running, warn });
}

async function listingsOf(chain: RunningChain): Promise<Listings> {
  const feeds = await feedsOf(chain);
  const listed: Readonly<Record<string, readonly { readonly symbol: string }[]>> = {
    feeds,
    perpetuals: await contractsOf(chain),
    spot: chain.catalog.markets,
  };
  return {
    isListed: (section, pair) => listed[section]?.some(({ symbol }) => symbol === pair) === true,
    priceOf(pair) {
      const feed = feeds.find(({ symbol, price }) => symbol === pair && price > 0);
      return feed && formatUnits(feed.price, feed.decimals);
    },
  };
}

/** Anybody can register a number, so an asset without a symbol that is not in the genesis must have the file's issuer and decimals. */
function assetNumbersOf(assets: Venue["assets"], { catalog, genesis }: RunningChain): ReadonlyMap<string, number> {
  const numbers = new Map(catalog.assets.filter(({ isNamed }) => isNamed).map(({ symbol, asset }) => [symbol, asset]));
  // On a chain without symbols, the file's order gives the numbers of the genesis.
  if (numbers.size === 0)
    for (const { symbol, asset } of assets) if (genesis.assets.some((each) => each.asset === asset)) numbers.set(symbol, asset);
  const taken = new Set(catalog.assets.map(({ asset }) => asset));
  let free = 0;
  for (const { symbol, issuer, decimals } of assets.filter((each) => !numbers.has(each.symbol))) {
    const used = [...numbers.values()];
    const created = catalog.assets.find((each) => each.issuer === issuer && each.decimals === decimals && !used.includes(each.asset));
    if (created === undefined)
      do free++;
      while (taken.has(free));
    numbers.set(symbol, created?.asset ?? free);
  }
  return numbers;
}
