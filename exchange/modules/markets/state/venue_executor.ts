/** Executes the venue's operations (X13): admitting assets, opening markets and setting their state. The venue can halt trading and list
 *  any asset, but these cannot touch funds, orders or fees. */

import { readInteger } from "../../../../ledger/bank/amounts.ts";
import { accountKey } from "../../../../ledger/genesis_state.ts";
import { ASSET_DECIMALS_MAX } from "../../../../ledger/limits.ts";
import type { KernelState } from "../../../../ledger/modules/kernel_state.ts";
import { PAYLOAD } from "../../../../ledger/transactions/transaction_bytes.ts";
import { assert } from "../../../../types/assert.ts";
import { MARKET_CODES as CODES } from "../../../../types/markets/codes.ts";
import { type Admission, type Listing, MARKETS_ACCOUNT } from "../../../../types/markets/parameters.ts";
import { MARKET_STATES } from "../../../../types/markets/terms.ts";
import { OPERATION_CODES } from "../../../../types/transactions/result_codes.ts";
import { unitMaxOf } from "../../../types/markets/listing.ts";
import { GRAINS_MAX, MARKET_DEPTHS } from "../limits.ts";
import { FIELD, MARKET, MARKET_ASSET } from "./market_layout.ts";
import { setAuction, setMarketState } from "./market_mode.ts";
import type { MarketsState } from "./markets_state.ts";
import { presentParametersOf } from "./present_terms.ts";

const { ok } = OPERATION_CODES;
const STATES: readonly number[] = Object.values(MARKET_STATES);

export class VenueExecutor {
  readonly #ledger: KernelState;
  readonly #state: MarketsState;
  readonly #words: Uint32Array;

  constructor({ ledger, state, words }: { readonly ledger: KernelState; readonly state: MarketsState; readonly words: Uint32Array }) {
    this.#ledger = ledger;
    this.#state = state;
    this.#words = words;
  }

  admitAsset(at: number): number {
    const words = this.#words;
    const { assets, limits } = this.#state;
    const asset = words[at + FIELD.subject] as number;
    const grainDigits = words[at + FIELD.options] as number;
    const unit = readInteger(words, at + FIELD.last);
    if (grainDigits > ASSET_DECIMALS_MAX || unit > unitMaxOf(presentParametersOf(this.#state))) return CODES.termsOutOfRange;
    if (!this.#isVenue()) return CODES.notVenue;
    if (!this.#ledger.assets.has(asset)) return CODES.assetNotRegistered;
    if (assets.find(Uint32Array.of(asset)) !== 0) return CODES.assetAdmitted;
    const hasVault = this.#ledger.accounts.find(accountKey(MARKETS_ACCOUNT, asset)) !== 0;
    if (assets.count >= limits.assetsMax || (!hasVault && this.#ledger.isAccountTableFull)) return CODES.noRoom;
    addAsset(this.#ledger, this.#state, { asset, grainDigits, unit });
    return ok;
  }

  openMarket(at: number): number {
    const words = this.#words;
    const { assets, markets } = this.#state;
    const base = words[at + FIELD.base] as number;
    const quote = words[at + FIELD.quote] as number;
    const lot = readInteger(words, at + FIELD.lot);
    const tickValue = readInteger(words, at + FIELD.tickValue);
    if (lot === 0 || lot >= GRAINS_MAX || tickValue === 0 || tickValue >= GRAINS_MAX) return CODES.termsOutOfRange;
    if (base === quote) return CODES.sameAsset;
    if (!this.#isVenue()) return CODES.notVenue;
    const quoteAsset = assets.find(Uint32Array.of(quote));
    if (quoteAsset === 0 || assets.find(Uint32Array.of(base)) === 0) return CODES.assetNotAdmitted;
    if (assets.getInteger(quoteAsset, MARKET_ASSET.unit) === 0) return CODES.assetWithoutUnit;
    if (words[at + FIELD.subject] !== markets.count + 1) return CODES.marketNumberWrong;
    if (!hasMarketCapacity(this.#state)) return CODES.noRoom;
    const market = addMarket(this.#state, { base, quote, lot, tickValue });
    assert(market === words[at + FIELD.subject], "X2: a market's number is its slot");
    return ok;
  }

  setMarket(at: number, nowMs: number): number {
    const words = this.#words;
    const { markets } = this.#state;
    const state = words[at + FIELD.options] as number;
    if (!STATES.includes(state)) return CODES.optionUnknown;
    const atMs = readInteger(words, at + FIELD.auctionAtMs);
    if (atMs > Number.MAX_SAFE_INTEGER) return CODES.integerTooLarge;
    if (!this.#isVenue()) return CODES.notVenue;
    const market = words[at + FIELD.subject] as number;
    if (market === 0 || market > markets.count) return CODES.marketNotFound;
    if (markets.get(market, MARKET.isClosed) !== 0) return CODES.marketClosed;
    setMarketState(this.#state, market, state);
    setAuction(this.#state, market, { batchMs: words[at + FIELD.batchMs] as number, atMs, nowMs });
    return ok;
  }

  #isVenue(): boolean {
    return this.#state.isVenue(this.#words, PAYLOAD.sender);
  }
}

/** Writes an admission that has been validated, and opens the vault's account in the asset. */
export function addAsset(ledger: KernelState, { assets }: MarketsState, { asset, grainDigits, unit }: Admission): void {
  const vault = accountKey(MARKETS_ACCOUNT, asset);
  if (ledger.accounts.find(vault) === 0) ledger.openAccount(vault, { isIssuer: false });
  const slot = assets.add(Uint32Array.of(asset));
  assets.set(slot, MARKET_ASSET.grainDigits, grainDigits);
  assets.setInteger(slot, MARKET_ASSET.unit, unit);
}

/** X86: a closed contract market keeps its number, and no longer counts against the limit. */
export function hasMarketCapacity({ markets, limits }: MarketsState): boolean {
  let count = markets.count;
  for (let market = 1; market <= markets.count && count >= limits.marketsMax; market++) count -= markets.get(market, MARKET.isClosed);
  return count < limits.marketsMax && markets.table.count < 2 ** MARKET_DEPTHS.markets;
}

/** Writes a market that has been validated, and returns its number. */
export function addMarket({ markets, holdings, venueSubaccount }: MarketsState, { base, quote, lot, tickValue }: Listing): number {
  const market = markets.add(new Uint32Array(MARKET.keyWords));
  markets.set(market, MARKET.base, base);
  markets.set(market, MARKET.quote, quote);
  markets.setInteger(market, MARKET.lot, lot);
  markets.setInteger(market, MARKET.tickValue, tickValue);
  holdings.open(venueSubaccount, quote);
  return market;
}
