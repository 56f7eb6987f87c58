/** Runs `sealstone site`: reads its settings and the chain, and writes the files. */

import { createHash } from "node:crypto";
import { lookup } from "node:dns/promises";
import { resolve } from "node:path";
import { clientCheckpoint } from "../../../cli/checkpoint.ts";
import { readCheckpoint } from "../../../client/modules/checkpoints.ts";
import { usageFailure } from "../../../command/failure.ts";
import { type JsonChoice, printResult } from "../../../command/result.ts";
import { clientOf, orFail, type TrustChoice } from "../../../command/sdk/client.ts";
import { baseUrlOf, fetchAs } from "../../../command/sdk/node_option.ts";
import { warn } from "../../../command/sdk/outcome.ts";
import { withLastingTrust } from "../../../command/sdk/restart.ts";
import { MODULES } from "../../../modules/index.ts";
import type { AccountId } from "../../../types/ids.ts";
import { membersRoute } from "../../../types/members/routes.ts";
import { statusRoute } from "../../../types/rpc/status.ts";
import { select } from "../../../types/schema/index.ts";
import { isSettled } from "../../client/catalog.ts";
import { orUndefined } from "../../client/markets/context.ts";
import { readMarkets } from "../../client/terms.ts";
import type { VenueJson } from "../../client/venue_site.ts";
import { custody } from "../../modules/custody/client/index.ts";
import { readVenue } from "../../venue_file/read.ts";
import { ALL_LISTED } from "../../venue_file/review.ts";
import { isLocal, type SiteSettings, siteSchema } from "../../venue_file/site_schema.ts";
import { coloursOf } from "./colours.ts";
import { writeSite } from "./files.ts";
import { serveSite } from "./serve.ts";
import { findSubdomainRisk } from "./subdomains.ts";

export interface SiteOptions extends TrustChoice, JsonChoice, Partial<Record<keyof SiteSettings | "venue", string>> {
  readonly serve?: true;
}

const LOCAL_URL = "http://localhost:8000";
const statusSchema = select(statusRoute.response, ["finalHeight", "modules?"]);

export async function runSite(directory: string, options: SiteOptions): Promise<void> {
  const settings = await settingsOf(options);
  const described = await describeVenue(settings, options);
  const risk = await findSubdomainRisk(described, lookup);
  if (risk !== undefined) warn(risk.text);
  const venue: VenueJson = { ...described, ...(risk?.isCertain === true && { hasSubdomains: true }) };
  await writeSite(directory, venue);
  const serving = options.serve === true ? await serveSite(directory, venue) : undefined;
  const { name, origin, chainId, nodes } = venue;
  const next =
    serving === undefined
      ? `Publish it at ${origin}, and run this command again each day.`
      : `It is served at ${origin} until you press Ctrl-C.`;
  const text = `The site of ${name} is in ${directory}. ${next}\nThese nodes must list ${origin} in rpc.origins: ${nodes.join(", ")}`;
  const result = { directory: resolve(directory), name, url: origin, chainId, nodes, custody: venue.custody ?? null };
  printResult(result, { json: options.json, text, pipe: "text" });
  await serving?.ended;
}

type Settings = SiteSettings & { readonly url: string; readonly nodes: readonly string[] };

/** An option wins over the venue file. Throws CommandFailure "usage". */
async function settingsOf(options: SiteOptions): Promise<Settings> {
  // Only the section `site` matters here, so any ids will do for the accounts.
  const accountOf = (account: string) => createHash("sha256").update(account).digest("hex") as AccountId;
  const file =
    options.venue === undefined ? {} : (await readVenue(options.venue, { modules: MODULES, accountOf, listings: ALL_LISTED })).site;
  const { name = file.name, colour = file.colour, darkColour = file.darkColour } = options;
  const url = options.url ?? file.url ?? (options.serve === true ? LOCAL_URL : undefined);
  if (url === undefined)
    throw usageFailure("say with --url where the site will be served, such as https://trade.example, or try it with --serve");
  const named = options.nodes?.split(/[\s,]+/).filter((each) => each !== "") ?? file.nodes;
  const parsed = siteSchema.safeParse({ url, nodes: named ?? [baseUrlOf(options.node)], name, colour, darkColour });
  if (!parsed.success) {
    const flagOf = (key: unknown): string => `--${String(key).replace("darkColour", "dark-colour")}`;
    throw usageFailure(parsed.error.issues.map(({ path, message }) => `${flagOf(path[0])} ${message}`).join("; "));
  }
  const settings = parsed.data as Settings;
  const site = new URL(settings.url);
  if (options.serve === true && !(isLocal(site) && site.protocol === "http:"))
    throw usageFailure(`--serve is for trying the site on this machine: give a --url such as ${LOCAL_URL}`);
  const unreachable = isLocal(site) ? undefined : settings.nodes.find((node) => isLocal(new URL(node)));
  if (unreachable !== undefined) throw usageFailure(`customers cannot reach ${unreachable}: name the public addresses with --nodes`);
  return settings;
}

/** LG6: what `venue.json` holds. Throws CommandFailure. */
export async function describeVenue(settings: Settings, choice: TrustChoice): Promise<VenueJson> {
  const client = clientOf(await withLastingTrust(choice)).use(custody);
  const { chainId, genesis } = await orFail(client.chain());
  const { finalHeight, modules = [] } = await fetchAs(choice, "status", statusSchema);
  if (finalHeight === 0) throw usageFailure("nothing is final there yet: start the validators first");
  const catalog = await orFail(readMarkets(client, (rpc) => rpc.catalog()));
  const markets = catalog.markets
    .filter((each) => !isSettled(each))
    .map(({ conditions: _, ...terms }) => ({ ...terms, bid: undefined, ask: undefined }));
  if (markets.length === 0) throw usageFailure("the chain has no markets: open one first, and then write its site");
  const terms = modules.includes("custody") ? await orFail(client.custody.terms()) : undefined;
  const hasMembers = await orFail(client.read(async (rpc) => orUndefined(await rpc.call(membersRoute, {})))).then(Boolean);
  // Without --chain the node is trusted for everything.
  const checkpointFor = () => (choice.chain === undefined ? clientCheckpoint(choice, finalHeight) : orFail(readCheckpoint(client)));
  // Anybody can register assets, and the site shows only those of the venue.
  const shown = new Set([catalog.feeAsset, terms?.asset, ...catalog.traded.map(({ asset }) => asset)]);
  return {
    name: settings.name ?? genesis.name,
    origin: settings.url,
    colours: coloursOf(settings),
    chainId,
    ...(hasMembers && { checkpoint: await checkpointFor() }),
    nodes: [...new Set(settings.nodes)],
    modules,
    ...(terms && {
      custody: { evmChainId: Number(terms.evmChainId), contract: terms.contract, asset: terms.asset, version: terms.version },
    }),
    catalog: { ...catalog, assets: catalog.assets.filter(({ asset }) => shown.has(asset)), markets },
  };
}
