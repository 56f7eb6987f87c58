/** The chain on which the markets are compared with their model: its accounts, and the setup before trading starts. */

import { operation } from "../../../../chaos/workload/sending.ts";
import { ed25519PublicKeyOf, signEd25519 } from "../../../../crypto/ed25519_noble.ts";
import { sha256 } from "../../../../crypto/hashes.ts";
import { plannedMarketsOf, withLatestMarkets } from "../../../../crypto/planned_markets.ts";
import { LEDGER_LIMITS } from "../../../../ledger/limits.ts";
import { asciiBytes, toHex } from "../../../../types/bytes.ts";
import { FIRST_RULES_PARAMETERS, type Genesis } from "../../../../types/genesis.ts";
import { type AccountId, type ChainId, Epoch, TimestampMs } from "../../../../types/ids.ts";
import { encodeMarketOperation, type MarketOperation } from "../../../../types/markets/market_operation.ts";
import type { MarketParameters } from "../../../../types/markets/parameters.ts";
import { planOperations, planSigningBytes } from "../../../../types/modules/upgrade_plan.ts";
import type { Operation } from "../../../../types/transactions/transaction.ts";
import { MARKET_LIMITS } from "../limits.ts";

const personOf = (name: string): AccountId => toHex<AccountId>(sha256(asciiBytes(name)));
export const VENUE = personOf("venue");
/** The issuer of all assets, which can pay any amount. */
export const ISSUER = personOf("issuer");
export const TRADERS = Array.from({ length: 6 }, (_, index) => personOf(`trader ${index}`));
export const BUILDER = TRADERS[0] as AccountId;
const VALIDATOR_SEED = sha256(asciiBytes("validator"));
export const PROPOSER = toHex<AccountId>(ed25519PublicKeyOf(VALIDATOR_SEED));
export const ASSETS = [1, 2, 3] as const;
/** Registered, and admitted late or never. */
const LATE_ASSET = 4;
const FUNDS = 10n ** 12n;
/** The first trader's balance, which is more than the markets can hold. */
const FORTUNE = 10n ** 19n;
const DEPOSIT_GRAINS = 40_000_000;

/** Fee levels have low thresholds, so that runs reach all of them. */
export function marketFiguresOf(venue: AccountId): MarketParameters {
  return {
    venue,
    subaccountFee: 7n,
    orderUnitsMin: 10,
    bandPpm: 100_000,
    feeLevels: [
      { fromUnits: 0, takerPpm: 4_500, makerPpm: 1_000 },
      { fromUnits: 1_000, takerPpm: 4_000, makerPpm: 0 },
      { fromUnits: 4_000, takerPpm: 3_000, makerPpm: -2_500 },
    ],
  };
}

export const FULL_LIMITS = { ...LEDGER_LIMITS, markets: MARKET_LIMITS };
export type ChainLimits = typeof FULL_LIMITS;

/** Limits so low that random traders reach all of them. */
export const NARROW_LIMITS: ChainLimits = {
  ...FULL_LIMITS,
  markets: {
    ...MARKET_LIMITS,
    assetsMax: 3,
    marketsMax: 3,
    subaccountsMax: 17,
    holdingsMax: 48,
    ordersMax: 60,
    ordersCrowded: 45,
    subaccountOrdersMax: 12,
    subaccountAgentsMax: 1,
    blockScansMax: 6,
    subaccountScansMax: 8,
    fillOrKillOrdersMax: 4,
    fillOrKillOrdersMin: 1,
    failedScansMax: 5,
    tradesMax: 6,
    marketTradesMax: 4,
    expiriesMax: 4,
    auctionTradesMax: 2,
    midpointLevelsMax: 2,
    endsMax: 1,
  },
};

/** UP11: the fields of genesis for markets that begin with this version. Left out: the latest. */
export function marketsSectionOf(venue: AccountId, version: number | undefined): Pick<Genesis, "markets" | "plan"> {
  const section = { markets: marketFiguresOf(venue) };
  return version === 1 ? section : withLatestMarkets(section);
}

/** The transaction that upgrades the compared chain from version 1 at this height. */
export function upgradeAt(height: number, chainId: ChainId): Sending {
  const plan = { name: "markets 2", sequence: 1, height, modules: [plannedMarketsOf(marketFiguresOf(VENUE))] };
  const signatures = [{ publicKey: PROPOSER, signature: signEd25519(VALIDATOR_SEED, planSigningBytes(chainId, plan)) }];
  return { sender: VENUE, operations: planOperations({ plan, signatures }) };
}

/** With `hasDeposits`, accounts and subaccounts cost a deposit. */
export function comparedGenesis({ hasDeposits, version }: { readonly hasDeposits: boolean; readonly version: number }): Genesis {
  const storage = hasDeposits
    ? ({ rules: 2, accountDeposit: 30n, assetDeposit: 400n, feeBurnPercent: 40 } as const)
    : FIRST_RULES_PARAMETERS;
  const keys = { blsPublicKey: new Uint8Array(48), blsPossession: new Uint8Array(96), sealingPublicKey: new Uint8Array(32) };
  return {
    name: "markets",
    application: "ledger",
    timeMs: TimestampMs.of(1_000_000),
    epoch: Epoch.ZERO,
    parameters: {
      deltaMsMin: 1,
      deltaMsMax: 2,
      heartbeatMs: 1,
      feeAsset: 1,
      feePerTransaction: 2,
      feePerOperation: 1,
      sealingSuite: 1,
      keygenWindowMs: 1_000,
      builderBondMin: 10n,
      ...storage,
    },
    validators: [{ ...keys, ed25519PublicKey: PROPOSER, weight: 1 }],
    assets: [...ASSETS, LATE_ASSET].map((asset) => ({ asset, decimals: 6, issuer: ISSUER })),
    // The last trader has no account in the last asset.
    balances: [VENUE, ...TRADERS]
      .flatMap((account) => ASSETS.map((asset) => ({ account, asset, amount: account === TRADERS[0] ? FORTUNE : FUNDS })))
      .slice(0, -1),
    ...marketsSectionOf(VENUE, version),
  };
}

export interface Sending {
  readonly sender: AccountId;
  readonly operations: readonly Operation[];
}

/** The setup transactions, block by block. */
export function beginningOfTrade(): readonly (readonly Sending[])[] {
  const asked = (...operations: readonly MarketOperation[]): Operation[] => operations.map(encodeMarketOperation);
  const markets = [
    { type: "marketOpen", market: 1, base: 2, quote: 1, lot: 3, tickValue: 1 },
    { type: "marketOpen", market: 2, base: 3, quote: 1, lot: 1, tickValue: 2 },
  ] as const;
  const admitted = [
    { type: "assetAdmit", asset: 1, grainDigits: 1, unit: 100 },
    { type: "assetAdmit", asset: 2, grainDigits: 0, unit: 0 },
    { type: "assetAdmit", asset: 3, grainDigits: 2, unit: 10 },
  ] as const;
  const openings = [0, 1].map((subaccount) => ({ type: "subaccountOpen", subaccount }) as const);
  const deposits = openings.flatMap(({ subaccount }) =>
    ASSETS.map((asset) => ({ type: "deposit", subaccount, asset, grains: DEPOSIT_GRAINS }) as const),
  );
  const register = operation("builderRegister", { account: BUILDER, amount: 1_000n });
  return [
    [
      { sender: VENUE, operations: asked(...admitted, ...markets) },
      { sender: BUILDER, operations: [register] },
    ],
    [...TRADERS, ISSUER].map((sender) => ({ sender, operations: asked(...openings, ...deposits) })),
  ];
}
