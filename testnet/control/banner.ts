/** What `up` and `status` print about a testnet's addresses and funded accounts. */

import { TESTNET_ACCOUNTS } from "../../client/testnet.ts";
import { formatTable } from "../../command/result.ts";
import type { AccountId, ChainId } from "../../types/ids.ts";
import { describeRegions } from "../options/regions.ts";
import { describeStatus, type LiveStatus } from "./status.ts";

export interface TestnetAccess {
  /** The RPC and the faucet. */
  readonly url: string;
  /** The same address with the token that allows faults. */
  readonly dashboard: string;
  readonly chainId: ChainId;
  readonly builderUrls: readonly string[];
  /** The name of the user's own application. */
  readonly applicationModule?: string | undefined;
  /** The first funded accounts, with their seeds in hex. Empty for the null application. */
  readonly accounts: readonly { readonly id: AccountId; readonly seed: string }[];
  /** The file with all of them. */
  readonly accountsPath: string;
  /** What genesis gives each account, in whole units. */
  readonly funds: readonly { readonly asset: number; readonly symbol: string; readonly amount: string }[];
  readonly custody?: CustodyAccess;
}

/** The EVM side of a testnet with custody. Its keys are public, and anvil also signs for them on request. */
export interface CustodyAccess {
  readonly evmUrl: string;
  readonly evmChainId: number;
  readonly contract: string;
  readonly token: string;
  readonly decimals: number;
  /** What each wallet has of the token, in whole units. */
  readonly funds: string;
  readonly wallets: readonly { readonly address: string; readonly privateKey: string }[];
  /** Of the contract. */
  readonly owner: { readonly address: string; readonly privateKey: string };
}

export const ACCOUNTS_SHOWN = 5;

/** The testnet of a chaos scenario has no addresses to show, and neither has one that is still starting. */
export type ShownCluster = LiveStatus & { readonly ended?: readonly string[] } & (TestnetAccess | { readonly url?: undefined });

/** All clusters fund the same accounts, so these are shown once, at the end. */
export function describeClusters(clusters: readonly ShownCluster[]): string {
  const parts = clusters.flatMap((cluster, index) => [
    `${clusters.length === 1 ? "" : `Cluster ${index}\n`}${describeStatus(cluster)}`,
    ...(cluster.regions === undefined ? [] : [describeRegions(cluster.regions, cluster.validators.length)]),
    ...(cluster.ended ?? []),
    ...(cluster.url === undefined ? [] : [describeAccess(index === clusters.length - 1 ? cluster : { ...cluster, accounts: [] })]),
    ...(cluster.url === undefined || cluster.custody === undefined ? [] : [describeCustody(cluster.custody)]),
  ]);
  return parts.join("\n\n");
}

function describeAccess({ url, dashboard, chainId, builderUrls, applicationModule, accounts, funds }: TestnetAccess): string {
  const builders = builderUrls.map((rpc, index) => [`Builder ${index}`, rpc]);
  const application =
    applicationModule === undefined ? [] : [["Application", `${applicationModule}, at ${url}/#/module/${applicationModule}`]];
  const addresses = formatTable([["RPC", url], ["Dashboard", dashboard], ...application, ...builders, ["Chain id", chainId]]);
  if (accounts.length === 0) return addresses;
  const amounts = funds.map(({ amount, symbol }) => `${amount.replace(/\B(?=(\d{3})+$)/g, ",")} ${symbol}`);
  return [
    addresses,
    "",
    funds.length === 0 ? "The members' accounts" : `Accounts 0 to ${TESTNET_ACCOUNTS - 1}, each funded with ${amounts.join(", ")}`,
    ...accounts.map(({ id }, index) => `  (${index}) ${id}`),
    "Private keys (seeds). WARNING: they are public, so never use them on a real network",
    ...accounts.map(({ seed }, index) => `  (${index}) ${seed}`),
  ].join("\n");
}

function describeCustody({ evmUrl, evmChainId, contract, token, decimals, funds, wallets }: CustodyAccess): string {
  const network = [
    ["  RPC URL", evmUrl],
    ["  Chain ID", `${evmChainId}`],
    ["  Currency", "ETH"],
    ["  Token", `${token} (USDC, ${decimals} decimals)`],
  ];
  return [
    `Custody contract ${contract}. Add this network and token to your wallet`,
    formatTable(network),
    `Import one of these private keys, each with ether and ${funds} USDC. WARNING: they are public too`,
    ...wallets.map(({ privateKey }) => `  ${privateKey}`),
  ].join("\n");
}
