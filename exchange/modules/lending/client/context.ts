/** What the methods of `client.lending` share: margin's context, and the pool or the collateral that a name means. */

import type { Client } from "../../../../client/modules/client.ts";
import { inputError, orThrow } from "../../../../client/modules/errors.ts";
import type { ModuleClient } from "../../../../client/modules/interface.ts";
import { findMarket, findTradedAsset, type MarketInfo, type TradedAsset } from "../../../client/catalog.ts";
import { MarginContext, type OfAnyAccount } from "../../margin/client/context.ts";
import type { MarginAccountId } from "../../margin/client/views.ts";
import { lending as api } from "../api.ts";
import type { Output, StoredCollateral, StoredPool } from "./views.ts";

/** A symbol such as "USD", or a number. */
export type AssetName = string | number;

export interface Listed {
  readonly spot: MarketInfo;
  readonly stored: StoredCollateral;
}

export class LendingContext extends MarginContext {
  readonly lending: ModuleClient<typeof api>;

  constructor(client: Client) {
    super(client);
    this.lending = client.use(api).lending;
  }

  async pools(): Promise<readonly StoredPool[]> {
    return orThrow(await this.lending.pools({}), { what: "The pools could not be read" }).value?.pools ?? [];
  }

  async listed(): Promise<readonly Listed[]> {
    const assets = orThrow(await this.lending.collateral({}), { what: "The collateral could not be read" }).value?.assets ?? [];
    return this.lookUp((catalog) => assets.map((stored) => ({ spot: findMarket(catalog, stored.market), stored })));
  }

  /** The asset of the named pool, or else of the only one. */
  async pool(name: AssetName | undefined): Promise<TradedAsset> {
    const pools = await this.pools();
    if (pools.length === 0) throw inputError("The chain has no pool. It opens when the venue runs `sealstone lend collateral set`.");
    const assets = await this.lookUp((catalog) => pools.map(({ asset }) => findTradedAsset(catalog, asset)));
    const named = name === undefined ? undefined : await this.lookUp((catalog) => findTradedAsset(catalog, name));
    const [found, other] = assets.filter(({ asset }) => named === undefined || asset === named.asset);
    if (found !== undefined && other === undefined) return found;
    throw inputError(`Name the asset of a pool: ${assets.map(({ symbol }) => symbol).join(", ")}.`);
  }

  /** `name` is an asset, or a spot market such as "ETH/USD". `quote` is that of the margin account, if it exists. */
  async collateral(name: AssetName, quote?: number): Promise<Listed> {
    if (typeof name !== "string" && typeof name !== "number") throw inputError('Name the `asset`, such as "ETH".');
    const listed = await this.listed();
    const meant = await this.lookUp((catalog) =>
      /[/-]/.test(String(name)) ? findMarket(catalog, name) : { base: findTradedAsset(catalog, name), market: undefined },
    );
    const [found, other] = listed.filter(({ spot }) =>
      meant.market === undefined
        ? spot.base.asset === meant.base.asset && spot.quote.asset === (quote ?? spot.quote.asset)
        : spot.market === meant.market,
    );
    if (found !== undefined && other === undefined) return found;
    const choices = listed.map(({ spot }) => spot.symbol).join(", ") || "none";
    const problem = found === undefined ? "is no collateral here" : "is collateral for several assets, so name its market";
    throw inputError(`${meant.base.symbol} ${problem}. The chain has: ${choices}.`);
  }

  async lender(key: Parameters<ModuleClient<typeof api>["lender"]>[0]): Promise<Output<"lender">> {
    const { value } = orThrow(await this.lending.lender(key), { what: "The shares could not be read" });
    return value ?? { shares: 0n, value: 0, redemptions: [] };
  }

  /** X460: by default, the subaccount that holds the owner's collateral. */
  async debtorOf({ owner, subaccount }: OfAnyAccount): Promise<MarginAccountId> {
    return this.accountOf({ owner, subaccount: await this.chosenBy({ owner, subaccount, for: "collateral" }) });
  }

  async loan(id: Parameters<ModuleClient<typeof api>["account"]>[0]): Promise<Output<"account"> | undefined> {
    return orThrow(await this.lending.account(id), { what: "The margin account could not be read" }).value;
  }
}
