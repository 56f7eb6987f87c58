/** What the methods of `client.margin` share: the markets' context with margin's defaults, and reads of the module. */

import { findMarket, findTradedAsset, type MarketInfo, parseGrains, type TradedAsset } from "../../../client/catalog.ts";
import { decimalOf, isZero, type MarketName, MarketsContext, type OfSubaccount, wholeNumberOf } from "../../../client/markets/context.ts";
import { notPerpetual } from "../../../client/markets/orders.ts";
import { asInput } from "../../../client/modules/assets.ts";
import type { Client } from "../../../client/modules/client.ts";
import { inputError, orThrow, show } from "../../../client/modules/errors.ts";
import type { ModuleClient, ModuleOperation, ProvableReceipt, ReadOptions, TransactionOptions } from "../../../client/modules/interface.ts";
import { idOf } from "../../../client/modules/session.ts";
import { moduleVersion, type VersionOptions } from "../../../client/modules/versions.ts";
import { InputError } from "../../../client/units.ts";
import { MARKET_CODES } from "../../../types/markets/codes.ts";
import type { SubaccountId } from "../../../types/markets/markets.ts";
import { margin as api } from "../api.ts";
import { type Call, callForVersion } from "../earlier/wire.ts";
import { type TriggerPlacement, triggerCallOf } from "./calls.ts";
import { FOR_PLACING } from "./earlier_chains.ts";
import { PendingEntries } from "./pending_entries.ts";
import { MARGIN_SUBACCOUNT } from "./terms.ts";
import type { MarginAccountId, Output, StoredContract } from "./views.ts";

export interface OfMarginAccount {
  /** From 0 to 65,535; default: 1, since subaccount 0 is for spot orders. */
  readonly subaccount?: number | undefined;
}

export interface OfAnyAccount extends OfMarginAccount {
  /** Default: the client's account, or the one that it serves as an agent. */
  readonly owner?: string | undefined;
}

/** What these codes of the markets mean for a contract. */
const CODES = {
  freeTooLow: {
    code: MARKET_CODES.freeTooLow,
    meaning: "Equity does not cover the initial margin of this order.",
    advice: "Deposit more margin, cancel orders, or trade less.",
  },
  marketClosed: {
    code: MARKET_CODES.marketClosed,
    meaning: "The contract is halted or settling, or accepts only orders that reduce a position.",
    advice: "See its status in the list of contracts.",
  },
};

export class MarginContext extends MarketsContext {
  readonly module: ModuleClient<typeof api>;
  readonly entries = new PendingEntries();

  constructor(client: Client) {
    super(client);
    this.module = client.use(api).margin;
  }

  override own({ subaccount = MARGIN_SUBACCOUNT }: OfSubaccount): SubaccountId {
    return super.own({ subaccount });
  }

  override send(operations: Parameters<Client["send"]>[0], options: TransactionOptions): Promise<ProvableReceipt> {
    return super.send(operations, { ...options, codes: { ...CODES, ...options.codes } });
  }

  override async market(name: MarketName, how?: ReadOptions): Promise<MarketInfo> {
    try {
      return await this.lookUpMarket(
        name,
        ({ markets }) => {
          const contracts = markets.filter(({ isContract, series }) => isContract && series === undefined);
          const other = markets.find(
            ({ series, symbol, market }) => series && [symbol, `${market}`].includes(`${name}`.trim().toUpperCase()),
          );
          if (other !== undefined) throw new InputError(notPerpetual(other));
          if (contracts.length === 0)
            throw new InputError("the chain has no perpetuals; the venue lists one with `sealstone perp contract open`");
          return findMarket({ markets: contracts }, name, "perpetual");
        },
        how,
      );
    } catch (error) {
      // If the module is not active, this says so.
      await this.contracts();
      throw error;
    }
  }

  /** The version of margin on the chain. Without `FOR_AMENDING`, it may miss an upgrade of the last seconds (AM4). */
  version(options?: VersionOptions): Promise<number> {
    return moduleVersion(this.client, api, { ...FOR_PLACING, ...options });
  }

  /** The operation in the form that the chain's version accepts. */
  async operation(call: Call): Promise<ModuleOperation> {
    return this.#operationOf(callForVersion(call, await this.version()));
  }

  /** Returns what builds the operations that place triggers on a chain with this version. Released programs may call it. */
  triggerPlacer(version: number): (trigger: TriggerPlacement) => ModuleOperation {
    return (trigger) => this.#operationOf(triggerCallOf(trigger, version));
  }

  #operationOf({ name, input }: Call): ModuleOperation {
    return this.module.operations[name](input as never);
  }

  async contracts(): Promise<readonly StoredContract[]> {
    return orThrow(await this.module.contracts({}), { what: "The contracts could not be read" }).value?.contracts ?? [];
  }

  async contract(name: MarketName): Promise<{ readonly market: MarketInfo; readonly stored: StoredContract }> {
    const [market, contracts] = await Promise.all([this.market(name), this.contracts()]);
    const stored = contracts.find((each) => each.market === market.market);
    if (stored !== undefined) return { market, stored };
    // X274: after a change of tick the symbol names another market.
    const { markets } = await this.readCatalog();
    const successor = markets.find((each) => each.symbol === `${name}`.trim().toUpperCase() && each.quote.asset === market.quote.asset);
    const moved = contracts.find((each) => each.market === successor?.market);
    if (successor !== undefined && moved !== undefined) return { market: successor, stored: moved };
    throw inputError(`${market.symbol} has been settled.`);
  }

  /** The named asset, or else the one in which all contracts are quoted. */
  async asset(name: string | number | undefined): Promise<TradedAsset> {
    const quoted = [...new Set((await this.contracts()).map(({ asset }) => asset))];
    const chosen = name ?? (quoted.length === 1 ? quoted[0] : undefined);
    if (chosen !== undefined) return this.lookUp((catalog) => findTradedAsset(catalog, chosen));
    throw inputError(`The chain has ${quoted.length === 0 ? "no perpetuals" : "perpetuals in several assets"}. Name the \`asset\`.`);
  }

  async accountOf({ owner, subaccount = MARGIN_SUBACCOUNT }: OfAnyAccount): Promise<MarginAccountId> {
    if (owner !== undefined) return { owner: idOf(owner, "owner"), subaccount: subaccountOf(subaccount, "subaccount") };
    const served = await this.tradedFor({ subaccount });
    return { owner: served.owner, subaccount: served.number };
  }

  async health(id: MarginAccountId, how?: ReadOptions): Promise<Output<"health"> | undefined> {
    return orThrow(await this.module.health(id, how), { what: "The margin account could not be read" }).value;
  }

  /** Throws ClientError "badInput" if the subaccount is no margin account. */
  async funded(id: MarginAccountId): Promise<Output<"health"> & { readonly quote: TradedAsset }> {
    const health = await this.health(id);
    if (health === undefined)
      throw inputError(`Subaccount ${id.subaccount} holds no margin. Deposit first, as in \`sealstone perp deposit 1000\`.`);
    return { ...health, quote: await this.lookUp((catalog) => findTradedAsset(catalog, health.asset)) };
  }

  /** The account's asset, and its position in a market, negative if short. Throws as `funded` does. */
  async position(id: MarginAccountId, market: number): Promise<{ readonly quote: TradedAsset; readonly lots: number }> {
    const { quote, positions } = await this.funded(id);
    return { quote, lots: positions.find((each) => each.market === market)?.size ?? 0 };
  }
}

export const subaccountOf = (value: number, name: string): number => wholeNumberOf(value, name, 2 ** 16);

/** `name` is the field, for the message. */
export function grainsOf(asset: TradedAsset, amount: string, name: string): number {
  return asInput(() => {
    try {
      return parseGrains(asset, decimalOf(amount, name));
    } catch (error) {
      throw error instanceof InputError ? new InputError(error.message.replace("the amount", `the ${name}`)) : error;
    }
  });
}

/** For a limit that "0" turns off. */
export const grainsOrZeroOf = (asset: TradedAsset, amount: string, name: string): number =>
  isZero(decimalOf(amount, name)) ? 0 : grainsOf(asset, amount, name);

/** A text such as "false" must not count as true. */
export function flagOf(value: boolean | undefined, name: string): boolean | undefined {
  if (value === undefined || typeof value === "boolean") return value;
  throw inputError(`\`${name}\` must be true or false, not ${show(value)}.`);
}
