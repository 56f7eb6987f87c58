/** `sealstone account balance`: what an account can spend, verified against a state root that the validators certified. */

import type { Command } from "commander";
import { fetchAssetCatalog } from "../client/catalog.ts";
import type { AccountId, Balance } from "../client/index.ts";
import { objectOf } from "../client/json.ts";
import type { Client } from "../client/modules/client.ts";
import { callPath } from "../client/route_caller.ts";
import { usageFailure } from "../command/failure.ts";
import { formatTable, type JsonChoice, printResult } from "../command/result.ts";
import { clientOf, orFail, type TrustChoice, withTrustOptions } from "../command/sdk/client.ts";
import { tryDeposits } from "../command/sdk/deposits.ts";
import { baseUrlOf, REQUEST_DEADLINE_MS } from "../command/sdk/node_option.ts";
import { warn } from "../command/sdk/outcome.ts";
import { fromOption, readSigner, resolveAccount, type SignerChoice } from "../command/sdk/testnet_account.ts";

interface BalanceOptions extends TrustChoice, SignerChoice, JsonChoice {
  readonly asset?: string;
}

/** Each asset costs a request, since no route lists the assets of an account. */
const ASSETS_MAX = 64;

export function addBalance(parent: Command): void {
  const command = parent
    .command("balance")
    .description("show the balances of an account, as the validators certified them")
    .argument("[account]", "64 hex digits, or on a testnet the index of a funded account; default: the account of --seed-file")
    .option("--asset <asset>", "a symbol such as USD, or an asset's number; default: every asset that the account has")
    .option("--seed-file <file>", "a file of `sealstone account create`, or a key file with SEALSTONE_PASSPHRASE; default: SEALSTONE_SEED")
    .addOption(fromOption());
  withTrustOptions(command).action(async (given: string | undefined, options: BalanceOptions) => {
    if (given !== undefined && (options.seedFile ?? options.from) !== undefined)
      throw usageFailure("name the account once: as an argument, with --seed-file or with --from");
    const { node, json } = options;
    const account = given === undefined ? (await readSigner(options)).id : await resolveAccount(given, { name: "the account", node });
    const client = clientOf(options);
    const assets = options.asset === undefined ? await orFail(assetsOf(client, account)) : [options.asset];
    const balances = await orFail(Promise.all(assets.map((asset) => client.balance({ account, asset }))));
    const listed = balances.map(({ asset, symbol, decimals = null, amount = null, units, isOpen, height, cold }) => {
      return {
        asset,
        symbol,
        decimals,
        amount,
        units,
        isOpen,
        height,
        ...(cold && { cold: { amount: cold.amount ?? null, units: cold.units } }),
      };
    });
    const table = formatTable(balances.map(rowOf), { right: [0] });
    const connection = { baseUrl: baseUrlOf(node), deadlineMs: REQUEST_DEADLINE_MS };
    const isTrader = (await callPath(connection, `/v1/accounts/${account}/subaccounts/0`, { read: objectOf })).ok;
    const lines = isTrader ? [table, "Money that is deposited in the markets comes on top: see `sealstone spot orders`."] : [table];
    const { locked } = (await tryDeposits(client, account)) ?? {};
    const hasLocked = locked !== undefined && locked.rows > 0;
    if (hasLocked) lines.push(`The node reports ${locked.text} locked in deposits, which come back when their rows are removed.`);
    const deposits = hasLocked && { deposits: { units: locked.units, rows: locked.rows } };
    printResult({ account, balances: listed, ...deposits }, { json, pipe: "text", text: lines.join("\n") });
  });
}

/** The fee asset, and those in which the node reports an account or cold money. */
async function assetsOf(client: Client, account: AccountId): Promise<readonly number[]> {
  const { feeAsset, assets } = await client.read((rpc) => fetchAssetCatalog(rpc.call));
  if (assets.length > ASSETS_MAX) warn(`Only the first ${ASSETS_MAX} of ${assets.length} assets were checked. Name another with --asset.`);
  const { lease } = await client.read((rpc) => rpc.account({ account, asset: feeAsset }, { nonces: 0 }));
  const cold = lease === undefined ? [] : (await client.cold({ account })).amounts;
  const held = [feeAsset];
  for (const { asset } of assets.slice(0, ASSETS_MAX).filter((each) => each.asset !== feeAsset)) {
    const { available } = await client.read((rpc) => rpc.account({ account, asset }, { nonces: 0 }));
    if (available !== undefined) held.push(asset);
  }
  return [...new Set([...held, ...cold.map(({ asset }) => asset)])];
}

function rowOf({ amount, units, symbol, isOpen, cold }: Balance): readonly string[] {
  return [
    amount ?? String(units),
    amount === undefined ? `smallest units of ${symbol}` : symbol,
    cold === undefined ? (isOpen ? "" : "(the account is not open)") : `(and ${cold.text} in cold storage, which a payment revives)`,
  ];
}
