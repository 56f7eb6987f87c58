/** What the methods of `client.guards` share: the markets' context, reads of the module, and amounts with their symbols. */

import { findTradedAsset, formatGrains, parseGrains } from "../../../client/catalog.ts";
import { decimalOf, isZero, MarketsContext, wholeNumberOf } from "../../../client/markets/context.ts";
import type { Client } from "../../../client/modules/client.ts";
import { inputError, orThrow, show } from "../../../client/modules/errors.ts";
import type { ModuleClient } from "../../../client/modules/interface.ts";
import { idOf } from "../../../client/modules/session.ts";
import { openAccount } from "../../../client/operations.ts";
import { InputError } from "../../../client/units.ts";
import type { AccountId } from "../../../types/ids.ts";
import type { Operation } from "../../../types/transactions/transaction.ts";
import { MarginContext } from "../../margin/client/context.ts";
import { isShownWith } from "../../margin/client/subaccounts.ts";
import { MARGIN_SUBACCOUNT } from "../../margin/client/terms.ts";
import { guards as api } from "../api.ts";
import type { DailyLimit } from "../wire/limits.ts";
import type { Output } from "./views.ts";

export interface OfOwner {
  /** Default: the client's account. A second key and a monitor name the owner. */
  readonly owner?: string | undefined;
}

export interface OfGuarded extends OfOwner {
  /** Default: the open ones of 0, which is for spot orders, 1, which is for margin, and those that products have to themselves. */
  readonly subaccount?: number | undefined;
}

export type Guarded = Output<"status"> & { readonly id: { readonly owner: AccountId; readonly subaccount: number } };

export const UNREAD = { what: "The guards could not be read" } as const;

export class GuardsContext extends MarketsContext {
  readonly module: ModuleClient<typeof api>;

  constructor(client: Client) {
    super(client);
    this.module = client.use(api).guards;
  }

  ownerOf(owner: string | undefined): AccountId {
    return owner === undefined ? this.account : idOf(owner, "owner");
  }

  /** The subaccounts that are meant and open. `more` are looked at beside the default ones. */
  async guarded({ owner: given, subaccount }: OfGuarded, more: readonly number[] = []): Promise<readonly Guarded[]> {
    const owner = this.ownerOf(given);
    const numbers =
      subaccount === undefined
        ? new Set([0, 1, ...(await this.#productsOf(owner)), ...more])
        : [wholeNumberOf(subaccount, "subaccount", 2 ** 16)];
    const found = await Promise.all(
      [...numbers].map(async (number) => {
        const id = { owner, subaccount: number };
        const { value } = orThrow(await this.module.status(id), UNREAD);
        return value === undefined ? [] : [{ ...value, id }];
      }),
    );
    return found.flat();
  }

  /** X461: the subaccounts that products have to themselves. */
  async #productsOf(owner: AccountId): Promise<readonly number[]> {
    const owned = await new MarginContext(this.client).accountsOf(owner, { from: MARGIN_SUBACCOUNT });
    return owned.map(({ subaccount }) => subaccount).filter((subaccount) => isShownWith(subaccount, MARGIN_SUBACCOUNT));
  }

  /** Like `guarded`, but throws ClientError "badInput" if there is none. */
  async required(given: OfGuarded): Promise<readonly Guarded[]> {
    const found = await this.guarded(given);
    if (found.length > 0) return found;
    const which = given.subaccount === undefined ? "Neither subaccount 0 nor 1 is open" : `Subaccount ${given.subaccount} is not open`;
    throw inputError(`${which} for ${this.ownerOf(given.owner)}. Deposit first, or name another owner or subaccount.`);
  }

  /** Opens the owner's safe account in an asset, unless that is open. It is seldom used, so a chain with rent may have evicted it (CS2). */
  async safeOpening(owner: AccountId, asset: number): Promise<readonly Operation[]> {
    const account = orThrow(await this.module.protection({ owner }), UNREAD).value?.terms[0]?.safeAccount;
    if (account === undefined) return [];
    const { available } = await this.client.read((rpc) => rpc.account({ account, asset }, { nonces: 0 }));
    return available === undefined ? [openAccount({ account, asset })] : [];
  }

  async overview(): Promise<Output<"overview">> {
    return orThrow(await this.module.overview({}), UNREAD).value as Output<"overview">;
  }

  /** "500 USD", or "500" where prices are in one asset only. */
  money(text: string, name: string): Promise<DailyLimit & { readonly unit: number; readonly unitText: string }> {
    const [, amount, symbol] = /^\s*(\S+)(?:\s+(\S.*?))?\s*$/.exec(decimalOf(text, name)) ?? [];
    if (amount === undefined) throw inputError(`\`${name}\` must be an amount such as "500 USD", not ${show(text)}.`);
    return this.lookUp((catalog) => {
      const quoted = catalog.traded.filter(({ unit }) => unit > 0);
      if (symbol === undefined && quoted.length !== 1) throw new InputError(`name the asset of the ${name}, as in "${amount} USD"`);
      const asset = findTradedAsset(catalog, symbol ?? quoted[0]?.asset ?? 0);
      const unitText = `${formatGrains(asset, asset.unit)} ${asset.symbol}`;
      return { asset: asset.asset, grains: isZero(amount) ? 0 : parseGrains(asset, amount), unit: asset.unit, unitText };
    });
  }

  /** The ledger counts a subaccount's limits in units, which hold in every quote asset. */
  async units(text: string, name: string): Promise<number> {
    const { grains, unit, unitText } = await this.money(text, name);
    if (unit === 0) throw inputError(`Give the ${name} in an asset that prices are in.`);
    if (grains % unit === 0 && grains / unit < 2 ** 32) return grains / unit;
    throw inputError(`The ${name} must be a multiple of ${unitText}, and below 2^32 times that.`);
  }
}
