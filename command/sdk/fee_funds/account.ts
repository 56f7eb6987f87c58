/** Reads what the account of a client has for its fees. It is one node's word, which can cause a warning or a pause, but no payment. */

import { type AssetCatalog, fetchAssetCatalog } from "../../../client/catalog.ts";
import type { Client } from "../../../client/modules/client.ts";
import type { ReadOptions } from "../../../client/modules/interface.ts";
import { costAt, PRICE_MULTIPLE_MAX } from "../../../types/fees/prices.ts";
import type { FeeQuote } from "../../../types/fees/routes.ts";
import type { FundsReading, ReadFunds } from "./funds.ts";

export interface FeeAccount<Catalog = AssetCatalog> {
  /** In smallest units. Undefined if the account is not open. */
  readonly available: number | undefined;
  readonly quote: FeeQuote;
  readonly catalog: Catalog;
  /** `reserve` is in smallest units. */
  readingWith(reserve: number): FundsReading;
}

/** That of an operation which declares none. */
const OPERATION_GAS = 128;
const CATALOG_MS = 600_000;

/** The function gives undefined for a client without a key, and for the issuer, whose money never ends. It throws ClientError. */
export function feeAccountReader<Catalog extends AssetCatalog>(
  client: Client,
  readCatalog: (how: ReadOptions) => Promise<Catalog>,
): (signal: AbortSignal | undefined) => Promise<FeeAccount<Catalog> | undefined> {
  const { account } = client;
  let known: { readonly catalog: Catalog; readonly untilMs: number } | undefined;
  return async (signal) => {
    if (account === undefined) return undefined;
    const how = { signal };
    if (known === undefined || performance.now() > known.untilMs)
      known = { catalog: await readCatalog(how), untilMs: performance.now() + CATALOG_MS };
    const { catalog } = known;
    const asset = catalog.assets.find((each) => each.asset === catalog.feeAsset);
    if (asset === undefined || asset.issuer === account) return undefined;
    const [{ chainId }, { available }, quote] = await Promise.all([
      client.chain(),
      client.read((rpc) => rpc.account({ account, asset: asset.asset }, { nonces: 0, signal }), how),
      client.read((rpc) => rpc.fees(how), how),
    ]);
    const readingWith = (reserve: number): FundsReading => ({
      chain: chainId,
      account,
      asset: asset.symbol,
      balance: Number(available ?? 0n) / 10 ** asset.decimals,
      reserve: reserve / 10 ** asset.decimals,
      remedy: `Add some with "sealstone pay AMOUNT --open --to ${account}".`,
    });
    return { available: available === undefined ? undefined : Number(available), quote, catalog, readingWith };
  };
}

/** FM2: the reserve of a service pays for two transactions at the highest prices that congestion can lead to. */
export function serviceFundsOf(client: Client): ReadFunds {
  const read = feeAccountReader(client, (how) => client.read((rpc) => fetchAssetCatalog(rpc.call, how), how));
  return async (signal) => {
    const account = await read(signal);
    return account?.readingWith(2 * PRICE_MULTIPLE_MAX * costAt(account.quote.floors, OPERATION_GAS, "open"));
  };
}
