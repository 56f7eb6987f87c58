/** VF35: who holds a role on a chain, and who has lost one. It is one node's word, which cannot name a payee. */

import { fetchAs, type NodeChoice } from "../../command/sdk/node_option.ts";
import type { Genesis } from "../../types/genesis.ts";
import { membersRoute } from "../../types/members/routes.ts";
import { isActiveVersion } from "../../types/modules/version_numbers.ts";
import { select } from "../../types/schema/index.ts";
import { presentParametersOf, versionOf } from "../command/sdk/venue_changes.ts";
import { type CustodyParameters, custody } from "../modules/custody/api.ts";
import { decodeWitnesses } from "../modules/custody/wire/terms.ts";
import { markets } from "../modules/markets/api.ts";
import { feedsOf } from "../modules/oracles/commands/venue_changes.ts";
import { marketsRoute } from "../types/markets/routes.ts";
import { decodeKeys } from "../types/venue/announcement.ts";
import { venue } from "../types/venue/venue.ts";
import { type GovernedChain, readChain } from "./venue_plan/running_chain.ts";

export interface RoleHolders {
  holdsRole(account: string): boolean;
  /** The genesis or its name gives it a role that the chain knows, and it holds none now. */
  lacksRole(role: Readonly<Record<"name" | "account", string>>): boolean;
}

/** Throws CommandFailure or ClientError. */
export async function readRoleHolders(choice: NodeChoice): Promise<RoleHolders> {
  const chain = await readChain(choice);
  const { keys, genesis, catalog } = chain;
  const ofCustody = presentParametersOf(chain, custody) as CustodyParameters | undefined;
  const members =
    genesis.members === undefined ? [] : (await fetchAs(chain, "members", select(membersRoute.response, ["members"]))).members;
  const byName = new Map<string, readonly string[]>([
    ["reporter", (await feedsOf(chain)).flatMap(({ reporters }) => reporters.map(({ reporter }) => reporter))],
    ["witness", ((ofCustody && decodeWitnesses(ofCustody.witnesses)) ?? []).map(({ account }) => account)],
    ["validator", members.flatMap(({ key, owner }) => [key, owner])],
    ["signer", keys === undefined ? [] : decodeKeys(keys.keys)],
    ["guardian", keys === undefined ? [] : [keys.guardian]],
  ]);
  const feeAccount = isActiveVersion(versionOf(chain, markets))
    ? (await fetchAs(chain, "markets", marketsRoute.response)).venue
    : undefined;
  // Anybody can register an asset without a symbol.
  const issuers = catalog.assets
    .filter(({ isNamed, asset }) => isNamed || genesis.assets.some((each) => each.asset === asset))
    .map(({ issuer }) => issuer);
  const holders = new Set<unknown>([...[...byName.values()].flat(), feeAccount, ...issuers, ...parametersOf(chain)]);
  const founders = foundersOf(genesis);
  const isRoleName = (name: string): boolean =>
    (name === "venue" && feeAccount !== undefined) ||
    (name === "issuer" && issuers.length > 0) ||
    (byName.get(name.replace(/^independent-(?=witness)|-\d+$/g, "")) ?? []).length > 0;
  return {
    holdsRole: (account) => holders.has(account),
    lacksRole: ({ name, account }) => !holders.has(account) && (founders.includes(account) || isRoleName(name)),
  };
}

/** Among them are roles such as the registrar. The keys and the fee account change without their modules' parameters. */
const parametersOf = ({ list }: GovernedChain): readonly unknown[] =>
  list.modules.filter(({ id }) => id !== venue.id && id !== markets.id).flatMap(({ parameters }) => Object.values(Object(parameters)));

function foundersOf({ plan, assets, markets: terms }: Genesis): readonly unknown[] {
  const planned = plan?.modules.find(({ id }) => id === venue.id);
  const first = planned && venue.parameters.decode(planned.parameters, 0);
  return [terms?.venue, ...assets.map(({ issuer }) => issuer), ...(first === undefined ? [] : [first.guardian, ...decodeKeys(first.keys)])];
}
