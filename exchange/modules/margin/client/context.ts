/** What the methods of `client.margin` share: the markets' context with margin's defaults, and reads of the module. */

import { asInput } from "../../../../client/modules/assets.ts";
import type { Client } from "../../../../client/modules/client.ts";
import { ClientError, inputError, orThrow, show } from "../../../../client/modules/errors.ts";
import type {
  ModuleClient,
  ModuleOperation,
  ProvableReceipt,
  ReadOptions,
  TransactionOptions,
} from "../../../../client/modules/interface.ts";
import { idOf } from "../../../../client/modules/session.ts";
import { moduleVersion, type VersionOptions } from "../../../../client/modules/versions.ts";
import { InputError } from "../../../../client/units.ts";
import type { AccountId } from "../../../../types/ids.ts";
import { MARKET_CODES } from "../../../../types/markets/codes.ts";
import type { SubaccountId } from "../../../../types/markets/terms.ts";
import { findMarket, findTradedAsset, type MarketInfo, parseGrains, type TradedAsset } from "../../../client/catalog.ts";
import { decimalOf, isZero, type MarketName, MarketsContext, type OfSubaccount, wholeNumberOf } from "../../../client/markets/context.ts";
import { notPerpetual } from "../../../client/markets/orders.ts";
import { margin as api } from "../api.ts";
import { type Call, callForVersion } from "../earlier/wire.ts";
import { type TriggerPlacement, triggerCallOf } from "./calls.ts";
import { FOR_PLACING } from "./earlier_chains.ts";
import { PendingEntries } from "./pending_entries.ts";
import { requireAsset } from "./proven_asset.ts";
import {
  ISOLATED_SUBACCOUNTS_FROM,
  isolatedIn,
  PURPOSES,
  type Purpose,
  purposeOfSubaccount,
  subaccountFor,
  subaccountsBesideFirst,
} from "./subaccounts.ts";
import { MARGIN_SUBACCOUNT } from "./terms.ts";
import type { MarginAccountId, Output, StoredContract } from "./views.ts";

export interface OfMarginAccount {
  /** From 0 to 65,535; default: 1, since subaccount 0 is for spot orders, or the one of an isolated contract. */
  readonly subaccount?: number | undefined;
}

/** "perpetuals", "options", "collateral", or the symbol of a perpetual. */
export type PurposeName = Purpose | (string & {});

export interface ForPurpose {
  /** Chooses the subaccount that holds this by default. `subaccount` wins. */
  readonly for?: PurposeName | undefined;
}

export type OwnedAccount = Output<"ownerAccounts">["accounts"][number];

type Funded = Output<"health"> & { readonly quote: TradedAsset };

type OfMarket = { readonly market?: MarketName | undefined };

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

/** For so long a venue is taken to have portfolio margin still. */
const PORTFOLIO_TRUSTED_MS = 10_000;

export class MarginContext extends MarketsContext {
  readonly module: ModuleClient<typeof api>;
  readonly entries = new PendingEntries();
  /** A venue never returns to portfolio margin. */
  #isSegregated = false;
  #portfolioUntilMs = 0;

  constructor(client: Client) {
    super(client);
    this.module = client.use(api).margin;
  }

  override own({ subaccount = MARGIN_SUBACCOUNT }: OfSubaccount): SubaccountId {
    return super.own({ subaccount });
  }

  override async tradedFor(given: OfSubaccount & OfMarket, how?: ReadOptions): Promise<SubaccountId> {
    const [served, subaccount] = await Promise.all([super.tradedFor(given, how), this.#subaccountIn(given, how)]);
    return served.owner === this.account ? this.own({ subaccount }) : served;
  }

  /** CL47: the read does not name an isolated contract's subaccount. An order in a contract uses none of the holdings that it returns. */
  override async readForOrder(...[order, how]: Parameters<MarketsContext["readForOrder"]>): ReturnType<MarketsContext["readForOrder"]> {
    const { subaccount, market } = order;
    const isHidden = this.own(order).number > ISOLATED_SUBACCOUNTS_FROM;
    const read = await super.readForOrder({ market, subaccount: isHidden ? undefined : subaccount }, how);
    return { ...read, owner: read.serves ?? this.own({ subaccount: subaccount ?? subaccountFor(read.market) }) };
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

  /** `market` chooses the default subaccount. */
  async accountOf({ owner, subaccount, market }: OfAnyAccount & OfMarket): Promise<MarginAccountId> {
    if (owner !== undefined)
      return { owner: idOf(owner, "owner"), subaccount: subaccountOf(await this.#subaccountIn({ subaccount, market }), "subaccount") };
    const served = await this.tradedFor({ subaccount, market });
    return { owner: served.owner, subaccount: served.number };
  }

  async #subaccountIn({ subaccount, market }: OfSubaccount & OfMarket, how?: ReadOptions): Promise<number> {
    if (subaccount !== undefined || market === undefined) return subaccount === undefined ? MARGIN_SUBACCOUNT : subaccount;
    try {
      return subaccountFor(await this.lookUp((catalog) => findMarket(catalog, market), how));
    } catch (error) {
      // The caller's own search for the market has the better message.
      if (error instanceof ClientError && error.reason === "badInput") return MARGIN_SUBACCOUNT;
      throw error;
    }
  }

  /** X460: the default subaccount for a purpose. `owner` defaults to the client's account. No read names an order's market. */
  async subaccountFor(name: PurposeName, owner?: string): Promise<number> {
    if (typeof name !== "string") throw inputError(`Name ${PURPOSES_TEXT}, not ${show(name)}.`);
    const purpose = PURPOSES.find((each) => each === name.trim().toLowerCase());
    if (purpose === undefined) return subaccountFor(await this.lookUp(({ markets }) => findPerpetual(markets, name)));
    if (purpose === "perpetuals" || !(await this.#hasSegregatedMargin())) return subaccountFor(purpose);
    const first = await this.health({ owner: owner === undefined ? this.account : idOf(owner, "owner"), subaccount: MARGIN_SUBACCOUNT });
    return subaccountFor(purpose, first?.products ?? []);
  }

  /** The subaccount that a request names by its number or its purpose. */
  async chosenBy({ subaccount, for: name, owner }: OfAnyAccount & ForPurpose): Promise<number | undefined> {
    return subaccount !== undefined || name === undefined ? subaccount : await this.subaccountFor(name, owner);
  }

  /** Undefined under portfolio margin. */
  async segregation(): Promise<Output<"contracts">["segregation"]> {
    const { segregation } = orThrow(await this.module.contracts({}), { what: "The contracts could not be read" }).value ?? {};
    this.#isSegregated ||= segregation !== undefined;
    this.#portfolioUntilMs = performance.now() + PORTFOLIO_TRUSTED_MS;
    return segregation;
  }

  async #hasSegregatedMargin(): Promise<boolean> {
    if (!this.#isSegregated && performance.now() >= this.#portfolioUntilMs) await this.segregation();
    return this.#isSegregated;
  }

  /** The owner's margin accounts with the numbers `from` to `to`. */
  async accountsOf(owner: AccountId, range: { readonly from: number; readonly to?: number }, how?: ReadOptions): Promise<OwnedAccount[]> {
    const all: OwnedAccount[] = [];
    for (let { from } = range; ;) {
      const answer = await this.module.ownerAccounts({ owner, from }, how);
      const page = orThrow(answer, { what: "The margin accounts could not be read" }).value;
      all.push(...(page?.accounts ?? []));
      if (page === undefined || page.next <= from || page.next > (range.to ?? page.next)) return all;
      from = page.next;
    }
  }

  /** The owner's accounts for the isolated contracts among `markets`. Without such a contract it reads nothing. */
  isolatedAccountsOf(owner: AccountId, markets: readonly MarketInfo[], how?: ReadOptions): Promise<readonly OwnedAccount[]> {
    return this.accountsAmong(owner, subaccountsBesideFirst(isolatedIn(markets)), how);
  }

  /** Without a number it reads nothing. */
  async accountsAmong(owner: AccountId, numbers: readonly number[], how?: ReadOptions): Promise<readonly OwnedAccount[]> {
    if (numbers.length === 0) return [];
    const owned = await this.accountsOf(owner, { from: Math.min(...numbers), to: Math.max(...numbers) }, how);
    return owned.filter(({ subaccount }) => numbers.includes(subaccount));
  }

  /** CL47: whether a request that names this subaccount would tell which perpetual an order is in. */
  async showsMarket(subaccount: number): Promise<boolean> {
    const isolated = await this.lookUp(({ markets }) => isolatedIn(markets));
    return isolated.some((market) => subaccount === MARGIN_SUBACCOUNT || subaccount === subaccountFor(market));
  }

  /** CL47: `health`, by the same requests whichever perpetual's subaccount it is. */
  async healthForOrder(id: MarginAccountId): Promise<Output<"health"> | undefined> {
    if (!(await this.showsMarket(id.subaccount))) return this.health(id);
    const [first, others] = await Promise.all([
      this.health({ ...id, subaccount: MARGIN_SUBACCOUNT }),
      this.isolatedAccountsOf(id.owner, await this.lookUp(({ markets }) => markets)),
    ]);
    return id.subaccount === MARGIN_SUBACCOUNT ? first : others.find(({ subaccount }) => subaccount === id.subaccount)?.health;
  }

  async health(id: MarginAccountId, how?: ReadOptions): Promise<Output<"health"> | undefined> {
    return orThrow(await this.module.health(id, how), { what: "The margin account could not be read" }).value;
  }

  /** The node's word. Throws ClientError "badInput" if the subaccount is no margin account. */
  async reported(id: MarginAccountId): Promise<Funded> {
    const health = await this.healthForOrder(id);
    if (health === undefined) throw inputError(await this.lookUp(({ markets }) => noMarginMessage(id.subaccount, markets)));
    return { ...health, quote: await this.lookUp((catalog) => findTradedAsset(catalog, health.asset)) };
  }

  /** The same with a proven `quote`, by which an amount may be scaled (CL60). */
  async funded(id: MarginAccountId): Promise<Funded> {
    const health = await this.reported(id);
    await requireAsset(this.client, id, health.asset);
    return health;
  }

  /** The account's asset, and its position in a market, negative if short. Throws as `reported` does. */
  async position(id: MarginAccountId, market: number): Promise<{ readonly quote: TradedAsset; readonly lots: number }> {
    const { quote, positions } = await this.reported(id);
    return { quote, lots: positions.find((each) => each.market === market)?.size ?? 0 };
  }
}

const PURPOSES_TEXT = `${PURPOSES.join(", ")} or the symbol of a perpetual`;

function findPerpetual(markets: readonly MarketInfo[], name: string): MarketInfo {
  try {
    return findMarket({ markets: markets.filter(({ isContract, series }) => isContract && series === undefined) }, name, "perpetual");
  } catch (error) {
    throw error instanceof InputError ? new InputError(`margin is for ${PURPOSES_TEXT}, and ${error.message}`) : error;
  }
}

function noMarginMessage(subaccount: number, markets: readonly MarketInfo[]): string {
  const purpose = subaccount === MARGIN_SUBACCOUNT ? undefined : purposeOfSubaccount(subaccount, markets);
  if (purpose === undefined) return `Subaccount ${subaccount} holds no margin. Deposit first, as in \`sealstone perp deposit 1000\`.`;
  if (purpose === "collateral")
    return `Subaccount ${subaccount} holds no collateral. Post some, as in \`sealstone lend collateral post 2 ETH\`.`;
  const remedy = `\`sealstone perp deposit 1000 --for ${purpose}\`, or \`deposit({ amount, for: "${purpose}" })\``;
  return `Margin for ${purpose} is kept apart in subaccount ${subaccount}, which holds none. Deposit first: ${remedy}.`;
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
