/** The commented venue file that `sealstone init --venue` writes. Each module adds its own section. */

import { knownModulesOf, sectionsOf } from "./file_schema.ts";
import type { VenueModuleEntry } from "./venue.ts";

export const SCHEMA_FILE = "venue.schema.json";

export async function exampleVenue(name: string, entries: readonly VenueModuleEntry[]): Promise<string> {
  const known = await knownModulesOf(entries);
  const sections = sectionsOf(known).flatMap(({ example }) => example || []);
  const others = known.flatMap(({ api, section }) => (section === undefined && api.maturity !== "experimental" ? api.name : []));
  const names = `${others.join(", ")}.`.replace(/(.{1,96})( |$)/g, "# $1\n");
  return [
    `# yaml-language-server: $schema=${SCHEMA_FILE}
#
# A trading venue. Try it:  npx sealstone testnet up --venue venue.yaml
# Make its real network:    npx sealstone network init net --venue venue.yaml
# With separate operators:  see node_modules/sealstone/exchange/docs/venue/launch.md
# Change it when it runs:   npx sealstone upgrade plan --venue venue.yaml
#
# Whatever you leave out has a default. An editor that reads the schema lists all keys.

name: ${/^[a-z][\w-]*$/.test(name) ? name : JSON.stringify(name)}

# Validators order and execute the trades. Four tolerate one failure, and seven tolerate two.
# They all run on one machine, unless you name their hosts.
validators: 4
# hosts: [203.0.113.1, 203.0.113.2, 203.0.113.3, 203.0.113.4]

# Transaction fees are paid in the first asset, and the defaults take it to be worth about a dollar.
# The account "issuer" can create any amount of each, so keep its key offline.
assets:
  USD: { decimals: 6 }
  ETH: { decimals: 18 }

# "network init" makes a key for each account, unless you give the id of an existing one, as in
# "alice: { id: ... }". One without balances starts with 100 USD for its fees. Only a testnet
# gets the money below. On a real network it would be new money that nothing backs.
accounts:
  maker: { testnetBalances: [100000 USD, 10 ETH] }
  taker: { testnetBalances: [100000 USD] }
  signer-1: {}
  signer-2: {}
  signer-3: {}
`,
    ...sections,
    `# The site on which customers trade, for "npx sealstone site public --venue venue.yaml".
# Their accounts are derived from its address, so choose one that you will keep.
# site:
#   url: https://trade.example
#   nodes: [https://rpc-1.example, https://rpc-2.example]
#   name: Example Exchange
#   colour: "#0b7a75"
`,
    `# Further modules, each with those parameters that are not to have the default. Among them are
${names}modules:
  members: {} # lets validators join, leave and replace their keys
  # statements: { watchDeposit: 1 USD }
`,
  ].join("\n");
}
