/** A module imports another only along the `needs` of its declaration, directly or not. Tests and benchmarks may import any. */

import { partOf } from "./module_parts.ts";
import { type Project, rulePathOf } from "./project.ts";

/** By the name of a module's folder: what its declarations name in `needs`. */
export type Needs = ReadonlyMap<string, readonly string[]>;

/** By the start of a path below `modules/`: the further modules that it may import.
 *  It runs on a chain without them, so `needs` cannot name them. */
const EXCEPTIONS: Readonly<Record<string, readonly string[]>> = {
  // A pledge becomes collateral on the other chain, where that has lending.
  "bridges/": ["oracles", "margin", "lending"],
  // Programs read the state of these, send their operations, and price options.
  "programs/": ["markets", "oracles", "margin", "options", "settlement"],
  // The reporter also reports volatilities, and a plan checks that no contract loses its feed.
  "oracles/commands/": ["margin", "options"],
  "oracles/node/reporter/option_board.ts": ["options"],
  // Announcements are shown in the words of the module that they change.
  "venue/client/views.ts": ["oracles", "margin", "options"],
  "venue/wire/description.ts": ["margin"],
  // Spot markets and perpetuals have one trading screen.
  "markets/panel/index.tsx": ["margin"],
  // The list of markets names series, and a plan counts assets that the venue has announced.
  "markets/node/contract_terms.ts": ["options"],
  "markets/commands/venue_changes.ts": ["venue"],
  // A venue file lists its assets and spot markets together.
  "symbols/commands/venue_section.ts": ["markets"],
  // A wind-down closes positions, loans and vaults.
  "custody/commands/wind_down/holdings.ts": ["margin", "lending", "options"],
  // A program has no key to claim with.
  "custody/commands/wind_down/key_claims.ts": ["programs", "bridges"],
  // At revision 0 a dividend looks into the account of margin.
  "settlement/earlier/holders.ts": ["margin"],
  // The losses of a wrong index include collateral.
  "margin/client/losses.ts": ["lending"],
  // A repair collects from margin accounts and lenders.
  "custody/commands/earlier/collection.ts": ["margin", "lending"],
  "custody/commands/earlier/unowned.ts": ["margin"],
  "custody/commands/earlier/exposure.ts": ["margin", "options", "lending", "programs", "statements"],
  // Both ends of a bridge are books to compare.
  "statements/commands/agent/bridge.ts": ["bridges"],
  // It reuses the load forecast.
  "shards/planner/gas_forecast.ts": ["fees"],
  // The switch of earlier releases, which is not a module.
  "members/": ["compat"],
  // Simulations build whole chains, or account for what other modules do on them.
  "margin/sim/": ["builders", "options", "lending", "guards", "revision"],
  "custody/sim/": ["rent", "revision", "markets", "venue", "oracles", "margin", "lending", "guards"],
  "custody/sim/bounds/": ["fees", "settlement", "bridges", "programs", "channels", "rollups", "validity", "hidden"],
  "hidden/sim/": ["revision"],
  "guards/sim/": ["bridges", "programs"],
  "fees/sim/": ["rent"],
  "programs/sim/": ["rent"],
  // A fixture has the latest revision, and changes of keys beside its module.
  "rent/sim/chain.ts": ["revision"],
  "channels/sim/ledger_chain.ts": ["rekey"],
  "hidden/sim/fixture.ts": ["rekey"],
};

/** A declaration stands in a module's pure part, or in `types/` if the kernel uses it. */
export function readNeeds({ sources }: Project): Needs {
  const needs = new Map<string, readonly string[]>();
  for (const { path, text } of sources) {
    if (partOf(path) !== "api" && !rulePathOf(path).startsWith("types/")) continue;
    const [, name = ""] = rulePathOf(path).split("/");
    const named = [...text.matchAll(/^ {2}needs: \[(.*)\],$/gm)].flatMap(([, list = ""]) => list.split(", "));
    needs.set(name, [...(needs.get(name) ?? []), ...named]);
  }
  return needs;
}

/** Why one file of `modules/` may not import another; undefined if it may. */
export function findNeedsError({ from, to }: { readonly from: string; readonly to: string }, needs: Needs): string | undefined {
  const part = partOf(from);
  if (part === undefined || ["list", "test", "bench"].includes(part)) return undefined;
  const [own = "", other = ""] = [from, to].map((path) => rulePathOf(path).split("/")[1]);
  const allowed = new Set([own]);
  // The loop also visits what it adds.
  for (const each of allowed) for (const needed of needs.get(each) ?? []) allowed.add(needed);
  const isExcepted = Object.entries(EXCEPTIONS).some(
    ([start, names]) => rulePathOf(from).startsWith(`modules/${start}`) && names.includes(other),
  );
  return allowed.has(other) || isExcepted ? undefined : `${own} does not need ${other}: move what they share to the kernel's side`;
}
