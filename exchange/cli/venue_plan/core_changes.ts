/** UP15: compares the keys of a venue file that belong to no module with a chain: `name`, `chain`, `validators` and `accounts`. */

import { createRouteCaller } from "../../../client/route_caller.ts";
import { formatDuration } from "../../../command/duration.ts";
import { answered, baseUrlOf, REQUEST_DEADLINE_MS } from "../../../command/sdk/node_option.ts";
import { formatUnits } from "../../../types/assets/units.ts";
import type { ChainParameters } from "../../../types/genesis.ts";
import { accountRoute } from "../../../types/rpc/chain.ts";
import { SEALING_SUITES } from "../../../types/sealing/sealing.ts";
import { changedOf, type Difference, feeAmountText, fixed, later, type RunningChain } from "../../command/sdk/venue_changes.ts";
import type { Venue, VenueAccount, VenueAsset } from "../../venue_file/venue.ts";

const IN_GENESIS = fixed("it is part of the genesis");

export function compareChain(venue: Venue, chain: RunningChain): readonly Difference[] {
  const pairOf = (textOf: (parameters: ChainParameters) => string) => [textOf(chain.genesis.parameters), textOf(venue.parameters)] as const;
  const amountsOf = (key: "feePerTransaction" | "feePerOperation" | "accountDeposit" | "assetDeposit") =>
    pairOf((parameters) => feeAmountText(chain, parameters[key]));
  const pairs = {
    feeAsset: pairOf(({ feeAsset }) => venue.assets.find(({ asset }) => asset === feeAsset)?.symbol ?? `asset ${feeAsset}`),
    feeBurn: pairOf(({ feeBurnPercent }) => `${feeBurnPercent}%`),
    accountDeposit: amountsOf("accountDeposit"),
    assetDeposit: amountsOf("assetDeposit"),
    sealing: pairOf(({ sealingSuite }) => `${sealingSuite !== SEALING_SUITES.none}`),
    heartbeat: pairOf(({ heartbeatMs }) => formatDuration(heartbeatMs)),
  };
  const has = (name: string): boolean => venue.modules.some(({ api }) => api.name === name);
  // With the module `fees` they are its floors, which a plan changes.
  const floors = has("fees") ? {} : { transactionFee: amountsOf("feePerTransaction"), gasFee: amountsOf("feePerOperation") };
  const count = { validators: [`${chain.list.signers.length}`, `${venue.validators}`] } as const;
  const byOperators = 'their operators use "sealstone validator register" and "leave"; see the page Changing the validators';
  return [
    ...changedOf("", { name: [chain.genesis.name, venue.name] }, IN_GENESIS),
    ...changedOf("chain", pairs, IN_GENESIS),
    ...changedOf("chain", floors, fixed('without the section "fees", it is part of the genesis')),
    ...changedOf("", count, has("members") ? { type: "manual", why: byOperators } : fixed('first add "members" under "modules"')),
  ];
}

/** The file has starting balances. The issuer pays those that neither the genesis nor an earlier payment has given. */
export async function compareBalances(venue: Venue, chain: RunningChain, assets: readonly VenueAsset[]): Promise<readonly Difference[]> {
  const differences: Difference[] = [];
  for (const account of venue.accounts) for (const asset of assets) differences.push(...(await compareBalance(account, asset, chain)));
  return differences;
}

async function compareBalance(account: VenueAccount, own: VenueAsset, chain: RunningChain): Promise<Difference[]> {
  const { name, id, balances, testnetBalances = [] } = account;
  const { asset, symbol, decimals, issuer } = own;
  const key = `accounts.${name}.balances.${symbol}`;
  const wanted = formatUnits(balances.find((each) => each.asset === asset)?.amount ?? 0n, decimals);
  // An account that has become the issuer may have begun with a balance (X331).
  if (id === issuer) return [];
  const first = chain.genesis.balances.find((each) => each.account === id && each.asset === asset);
  if (testnetBalances.some((each) => each.asset === asset && each.amount === first?.amount)) return [];
  const why = 'it is the balance in the genesis; use "sealstone pay" for more';
  if (first !== undefined) return changedOf("", { [key]: [formatUnits(first.amount, decimals), wanted] }, fixed(why));
  if (wanted === "0") return [];
  const present = chain.catalog.assets.find((each) => each.asset === asset);
  const call = createRouteCaller({ baseUrl: baseUrlOf(chain.node), deadlineMs: REQUEST_DEADLINE_MS });
  const { record = null, lease } = present === undefined ? {} : answered(await call(accountRoute, { id, asset }), chain);
  if (record !== null) return [];
  if (chain.names.assets.length === 0) return [{ sign: "+", key, text: wanted, remedy: later("the plan must activate symbols first") }];
  const commands = [{ words: ["pay", wanted, symbol, "--to", id, "--open"], signer: present?.issuer ?? issuer }];
  const ifEvicted = lease === undefined ? "" : ' If rent has evicted this account, use "sealstone rent revive" instead.';
  return [{ sign: "+", key, text: wanted, remedy: { type: "commands", commands }, caution: `The issuer creates this money.${ifEvicted}` }];
}
