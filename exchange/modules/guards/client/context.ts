/** What the methods of `client.guards` share: the markets' context, reads of the module, and amounts with their symbols. */

import type { Client } from "../../../../client/modules/client.ts";
import { inputError, orThrow, show } from "../../../../client/modules/errors.ts";
import type { ModuleClient, Receipt } from "../../../../client/modules/interface.ts";
import { idOf } from "../../../../client/modules/session.ts";
import { openAccount } from "../../../../client/operations.ts";
import { InputError } from "../../../../client/units.ts";
import type { AccountId } from "../../../../types/ids.ts";
import type { Operation } from "../../../../types/transactions/transaction.ts";
import { findTradedAsset, formatGrains, parseGrains } from "../../../client/catalog.ts";
import { decimalOf, isZero, MarketsContext, wholeNumberOf } from "../../../client/markets/context.ts";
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
  /** Default: the open ones of 0, which is for spot orders, 1, which is for margin, and those that products have to themselves. A second
   *  key pauses all other margin accounts too. */
  readonly subaccount?: number | undefined;
}

export type Guarded = Output<"status"> & { readonly id: { readonly owner: AccountId; readonly subaccount: number } };

export const UNREAD = { what: "The guards could not be read" } as const;

/** So many subaccounts fit into one transaction, whatever is done to them. */
const BATCH_SUBACCOUNTS = 128;

export class GuardsContext extends MarketsContext {
  readonly module: ModuleClient<typeof api>;

  constructor(client: Client) {
    super(client);
    this.module = client.use(api).guards;
  }

  ownerOf(owner: string | undefined): AccountId {
    return owner === undefined ? this.account : idOf(owner, "owner");
  }

  /** The subaccounts that are meant and open, the richest first. `more` are looked at beside the default ones. */
  async guarded({ owner: given, subaccount }: OfGuarded, more: readonly number[] = []): Promise<readonly Guarded[]> {
    const owner = this.ownerOf(given);
    const numbers =
      subaccount === undefined
        ? [...new Set([0, ...(await this.#marginAccountsOf(owner)).filter(isDefault), MARGIN_SUBACCOUNT, ...more])]
        : [wholeNumberOf(subaccount, "subaccount", 2 ** 16)];
    const found: Guarded[] = [];
    for (const batch of batchesOf(numbers)) {
      const reading = batch.map(async (number) => {
        const id = { owner, subaccount: number };
        const { value } = orThrow(await this.module.status(id), UNREAD);
        return value === undefined ? [] : [{ ...value, id }];
      });
      found.push(...(await Promise.all(reading)).flat());
    }
    return found;
  }

  /** X542: the numbers of the subaccounts that a pause is for, the richest first. Throws ClientError "badInput" if there is none. */
  async pausable(given: OfGuarded): Promise<readonly number[]> {
    const owner = this.ownerOf(given.owner);
    const isOwner = owner === this.account;
    if (given.subaccount === undefined && (isOwner || (await this.#isSecondKeyOf(owner)))) {
      // Reading the status of each would let a thief's dust delay the pause.
      const margin = (await this.#marginAccountsOf(owner)).filter((number) => !isOwner || isDefault(number));
      const others = [0, MARGIN_SUBACCOUNT].filter((number) => !margin.includes(number));
      const spot = (await Promise.all(others.map((subaccount) => this.guarded({ owner, subaccount })))).flat();
      if (spot.length + margin.length > 0) return [...spot.map(({ id }) => id.subaccount), ...margin];
    }
    const open = await this.required(given);
    // A monitor that may pause only one of them must not fail on the other.
    const monitored = open.filter(({ monitor }) => monitor === this.account);
    return (monitored.length > 0 ? monitored : open).map(({ id }) => id.subaccount);
  }

  /** The richest first. Nodes cannot list an owner's spot subaccounts. */
  async #marginAccountsOf(owner: AccountId): Promise<readonly number[]> {
    const owned = await new MarginContext(this.client).accountsOf(owner, { from: MARGIN_SUBACCOUNT });
    return owned.toSorted((left, right) => right.health.equity - left.health.equity).map(({ subaccount }) => subaccount);
  }

  /** X542: a thief chooses how many subaccounts there are, so they may need several transactions. Returns the first one's receipt. */
  async sendForEach<Item>(items: readonly Item[], send: (batch: readonly Item[]) => Promise<Receipt>): Promise<Receipt> {
    const [first = [], ...others] = batchesOf(items);
    const receipt = await send(first);
    for (const batch of others) await send(batch);
    return receipt;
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

  async #isSecondKeyOf(owner: AccountId): Promise<boolean> {
    return orThrow(await this.module.protection({ owner }), UNREAD).value?.terms[0]?.secondKey === this.account;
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

const isDefault = (subaccount: number): boolean => isShownWith(subaccount, MARGIN_SUBACCOUNT);

const batchesOf = <Item>(items: readonly Item[]): readonly (readonly Item[])[] =>
  Array.from({ length: Math.ceil(items.length / BATCH_SUBACCOUNTS) }, (_, at) =>
    items.slice(at * BATCH_SUBACCOUNTS, (at + 1) * BATCH_SUBACCOUNTS),
  );
