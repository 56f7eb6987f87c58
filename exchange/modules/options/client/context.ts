/** What the methods of `client.options` share: margin's context, with series in the place of perpetuals. */

import type { Client } from "../../../../client/modules/client.ts";
import { inputError, orThrow, show } from "../../../../client/modules/errors.ts";
import type { ModuleClient, ProvableReceipt, ReadOptions, TransactionOptions } from "../../../../client/modules/interface.ts";
import { InputError } from "../../../../client/units.ts";
import { MARKET_CODES } from "../../../../types/markets/codes.ts";
import { findMarket, findTradedAsset, type MarketInfo } from "../../../client/catalog.ts";
import type { MarketName } from "../../../client/markets/context.ts";
import { EXPIRY_RULE, parseExpiry } from "../../../types/markets/series_symbols.ts";
import { MarginContext, type OfAnyAccount } from "../../margin/client/context.ts";
import { subaccountFor } from "../../margin/client/subaccounts.ts";
import type { MarginAccountId } from "../../margin/client/views.ts";
import { options as api } from "../api.ts";
import { PORTFOLIO_UNITS_MIN } from "../wire/series.ts";
import type { Output } from "./views.ts";

/** "25DEC26" or "2026-12-25", which mean 08:00 UTC; a time such as "2026-12-25T16:00:00Z"; or ms since 1970. */
export type Expiry = string | number;

export const READ = { what: "The options module could not be read" } as const;

/** What these codes of the markets mean for a series. */
const CODES = {
  freeTooLow: {
    code: MARKET_CODES.freeTooLow,
    meaning: [
      "The account cannot bear this order. Under segregated margin its cash must cover the worst payoff, which a preview or --dry-run shows.",
      `Under portfolio margin its equity must cover the initial margin, and the ${PORTFOLIO_UNITS_MIN} units with which a portfolio begins.`,
    ].join(" "),
    advice: "Deposit more margin, cancel orders, or trade less.",
  },
  marketClosed: {
    code: MARKET_CODES.marketClosed,
    meaning: "The series has expired or is halted, or it has no valid mark and accepts only orders that reduce a position.",
    advice: "See its status in the option chain.",
  },
};

export class OptionsContext extends MarginContext {
  readonly options: ModuleClient<typeof api>;

  constructor(client: Client) {
    super(client);
    this.options = client.use(api).options;
  }

  override send(operations: Parameters<Client["send"]>[0], options: TransactionOptions): Promise<ProvableReceipt> {
    return super.send(operations, { ...options, codes: { ...CODES, ...options.codes } });
  }

  override async market(name: MarketName, how?: ReadOptions): Promise<MarketInfo> {
    try {
      return await this.lookUp(({ markets }) => {
        const listed = markets.filter(({ series }) => series !== undefined);
        if (listed.length === 0)
          throw new InputError("the chain has no futures or options; the venue lists them with `sealstone options list`");
        return findMarket({ markets: listed }, name, "series");
      }, how);
    } catch (error) {
      // If the module is not active, this says so.
      await this.expiries();
      throw error;
    }
  }

  /** "BTC" means "BTC-PERP". */
  perpetual(name: MarketName): Promise<MarketInfo> {
    return super.market(typeof name === "string" && /^(?!\d+$)[a-z\d]+$/i.test(name.trim()) ? `${name.trim()}-PERP` : name);
  }

  override async position(id: MarginAccountId, market: number): ReturnType<MarginContext["position"]> {
    const portfolio = await this.portfolio(id);
    if (portfolio === undefined && (await this.#hasEarlierSeries(id)))
      throw inputError(
        `Covered series cannot join those from before the switch. Deposit for them: \`sealstone perp deposit 1000 --subaccount ${id.subaccount}\`.`,
      );
    // Margin has the message for an account that does not exist.
    if (portfolio === undefined) return super.position(id, market);
    const quote = await this.lookUp((catalog) => findTradedAsset(catalog, portfolio.asset));
    return { quote, lots: portfolio.positions.find((each) => each.market === market)?.size ?? 0 };
  }

  /** Whether this is the subaccount for covered series, while `for: "options"` still means the one with series from before a switch. */
  async #hasEarlierSeries({ owner, subaccount }: MarginAccountId): Promise<boolean> {
    if (subaccount !== subaccountFor("options", []) || (await this.segregation()) === undefined) return false;
    return (await this.subaccountFor("options", owner)) !== subaccount;
  }

  async portfolio(id: MarginAccountId): Promise<Output<"portfolio"> | undefined> {
    return orThrow(await this.options.portfolio(id), READ).value;
  }

  /** The request with the subaccount that holds the owner's series, unless it names one. */
  async forOptions<Request extends OfAnyAccount>(request: Request): Promise<Request> {
    // The caller's own check has the message for what is no object.
    if (typeof request !== "object" || request === null || request.subaccount !== undefined) return request;
    return { ...request, subaccount: await this.subaccountFor("options", request.owner) };
  }

  async expiries(): Promise<Output<"expiries">["expiries"]> {
    return orThrow(await this.options.expiries({}), READ).value?.expiries ?? [];
  }
}

export function expiryMsOf(expiry: Expiry): number {
  const ms = typeof expiry === "string" ? parseExpiry(expiry) : expiry;
  if (typeof ms === "number" && ms % 1_000 === 0 && ms > 1e12 && ms < 1_000 * 2 ** 32) return ms;
  throw inputError(`The expiry must be ${EXPIRY_RULE}, or a whole second in ms since 1970, not ${show(expiry)}.`);
}
