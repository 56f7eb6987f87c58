/** Builds the operations of X330 to X333 from symbols and decimals. They are checked here, since the chain refuses them only when their
 *  announcement is due. */

import { findAsset } from "../../../../client/catalog.ts";
import { asInput } from "../../../../client/modules/assets.ts";
import type { Client } from "../../../../client/modules/client.ts";
import { checkKeys, inputError, orThrow } from "../../../../client/modules/errors.ts";
import type { ModuleOperation } from "../../../../client/modules/interface.ts";
import { idOf } from "../../../../client/modules/session.ts";
import { moduleVersion } from "../../../../client/modules/versions.ts";
import { InputError, parsePercent, parseUnits } from "../../../../types/assets/units.ts";
import type { FeeLevel } from "../../../../types/markets/parameters.ts";
import { isKeylessAccountId } from "../../../../types/modules/table_layout.ts";
import { accountRoute } from "../../../../types/rpc/chain.ts";
import { type Catalog, findMarket, type MarketInfo } from "../../../client/catalog.ts";
import { decimalOf, type MarketName } from "../../../client/markets/context.ts";
import { areFeeLevels, encodeFeeLevels, FEE_LEVELS_RULE, parseMakerFee } from "../../../types/markets/fee_levels.ts";
import { planListings, unitMaxOf } from "../../../types/markets/listing.ts";
import { venue as api, SPOT_FEE_TIERS_MAX } from "../../../types/venue/venue.ts";
import { canChangeTerms } from "../versions.ts";
import { READING, readCatalog } from "./views.ts";

/** `from` is the 30-day volume in whole units of the fee asset. The fees are percentages, and a negative maker fee is a rebate. */
export type SpotFeeTier = Readonly<Record<"from" | "taker" | "maker", string>>;

export interface IssuerChange {
  readonly asset: string | number;
  readonly issuer: string;
}

export interface TickChange {
  readonly market: MarketName;
  readonly tick: string;
  /** By default the present one. */
  readonly lot?: string | undefined;
}

export async function feeAccountChangeOf(client: Client, given: string): Promise<ModuleOperation> {
  const account = idOf(given, "the fee account");
  const { operations, canTakeFees } = await moduleOf(client);
  if (orThrow(await canTakeFees({ account }), READING).value?.isSo !== true) throw inputError(api.errors.badFeeAccount.advice);
  return operations.setFeeAccount({ account });
}

export async function issuerChangeOf(client: Client, change: IssuerChange): Promise<ModuleOperation> {
  checkKeys(change, ["asset", "issuer"], 'announceIssuer({ asset: "USD", issuer })');
  const issuer = idOf(change.issuer, "issuer");
  const { operations, isEntrusted } = await moduleOf(client);
  const catalog = await readCatalog(client);
  const { asset, symbol, issuer: present } = asInput(() => findAsset(catalog, change.asset));
  if (isKeylessAccountId(present)) throw inputError(api.errors.issuerFixed.advice);
  if (orThrow(await isEntrusted({ asset }), READING).value?.isSo !== true) throw inputError(api.errors.notEntrusted.advice);
  if (issuer === present || isKeylessAccountId(issuer)) throw inputError(api.errors.badIssuer.advice);
  const { record } = await client.read((_, call) => call(accountRoute, { id: issuer, asset }));
  if (record === null) throw inputError(`The new issuer needs an account in ${symbol}. Pay it any amount with \`sealstone pay --open\`.`);
  return operations.setIssuer({ asset, issuer });
}

export async function entrustingOf(client: Client, name: string | number): Promise<ModuleOperation> {
  const { operations } = await moduleOf(client);
  const catalog = await readCatalog(client);
  return operations.entrustAsset({ asset: asInput(() => findAsset(catalog, name)).asset });
}

export async function feesChangeOf(client: Client, tiers: readonly SpotFeeTier[]): Promise<ModuleOperation> {
  const feeLevels = feeLevelsOf(tiers);
  const { operations } = await moduleOf(client);
  const catalog = await readCatalog(client);
  const unitMax = unitMaxOf({ ...rulesIn(catalog), feeLevels });
  const tooFine = catalog.traded.find(({ unit }) => unit > unitMax);
  if (tooFine !== undefined) throw inputError(`The markets cannot count the last tier's volume in ${tooFine.symbol}. Lower it.`);
  return operations.setSpotFees({ tiers: encodeFeeLevels(feeLevels) });
}

export function feeLevelsOf(tiers: readonly SpotFeeTier[]): readonly FeeLevel[] {
  if (!Array.isArray(tiers) || tiers.length > SPOT_FEE_TIERS_MAX) throw inputError(`Give a list of 1 to ${SPOT_FEE_TIERS_MAX} tiers.`);
  const levels = tiers.map((tier: SpotFeeTier) => {
    checkKeys(tier, ["from", "taker", "maker"], '{ from: "0", taker: "0.045%", maker: "0.01%" }');
    return asInput(() => ({
      fromUnits: Number(parseUnits(decimalOf(tier.from, "from"), 0)),
      takerPpm: parsePercent(tier.taker, "the taker fee"),
      makerPpm: parseMakerFee(tier.maker),
    }));
  });
  if (!areFeeLevels(levels)) throw inputError(`These fees are refused: ${FEE_LEVELS_RULE}.`);
  return levels;
}

export async function tickChangeOf(client: Client, change: TickChange): Promise<ModuleOperation> {
  checkKeys(change, ["market", "tick", "lot"], 'announceTick({ market: "ETH/USD", tick: "0.1" })');
  const { operations } = await moduleOf(client);
  const catalog = await readCatalog(client);
  const market = asInput(() => findMarket(catalog, change.market));
  if (market.isContract) throw inputError(`${market.symbol} is no spot market. Use \`sealstone perp contract tick\`.`);
  const obstacle = await findTickObstacle(client, market);
  if (obstacle !== undefined) throw inputError(obstacle);
  const steps = { tick: decimalOf(change.tick, "tick"), lot: decimalOf(change.lot ?? market.lotSize, "lot") };
  return operations.setSpotTick(asInput(() => spotTickInputOf(catalog, market, steps)));
}

/** Why no tick can be set for this market now. */
export async function findTickObstacle(client: Client, { market }: MarketInfo): Promise<string | undefined> {
  const { value } = orThrow(await client.use(api).venue.isMarketInUse({ market }), READING);
  return value?.isSo === true ? api.errors.marketInUse.advice : undefined;
}

/** Throws InputError. */
export function spotTickInputOf(catalog: Catalog, present: MarketInfo, steps: Readonly<Record<"tick" | "lot", string>>) {
  const { market, base, quote, symbol } = present;
  const [{ lot, tickValue } = present] = planListings([{ base, quote, ...steps }], rulesIn(catalog), catalog.traded).markets;
  if (lot === present.lot && tickValue === present.tickValue) throw new InputError(`${symbol} has this tick and lot already`);
  return { market, lot, tickValue };
}

export function rulesIn({ rules }: Catalog) {
  if (rules === undefined) throw inputError("This chain has no markets.");
  return rules;
}

async function moduleOf(client: Client) {
  if (!canChangeTerms(await moduleVersion(client, api)))
    throw inputError("This needs version 2 of venue. See: sealstone upgrade plan --latest");
  return client.use(api).venue;
}
