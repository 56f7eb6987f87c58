/** FE16: chooses what a transaction offers. The offer follows a node's advice, which is unverified, and never passes the cap. */

import "./codecs.ts";

import { parseUnits } from "../types/assets/units.ts";
import { fees } from "../types/fees/fees.ts";
import { gasOfOperations, type Weights, weightsOf } from "../types/fees/gas.ts";
import { costAt, fixedPrices, type PerDimension, PRICE_MULTIPLE_MAX, perDimension } from "../types/fees/prices.ts";
import type { FeeQuote } from "../types/fees/routes.ts";
import type { Genesis } from "../types/genesis.ts";
import { MARKET_OPERATION_KINDS } from "../types/markets/market_operation.ts";
import { isLongKind } from "../types/modules/long_operation.ts";
import { OPERATION_KINDS, type Operation } from "../types/transactions/transaction.ts";

/** An amount of the fee asset: a decimal in whole units such as "0.05", or a bigint in smallest units. */
export type FeeAmount = string | bigint;

export interface FeeOptions {
  /** "advised", the default, follows the node's advice and signs an open transaction again if prices outrun it. An amount
   *  is offered as it is. */
  readonly fee?: "advised" | (FeeAmount & {}) | undefined;
  /** The most that one transaction may offer. Default for "advised": 1,024 times its fee at the floors of genesis, and for a sealed one
   *  at most 4 times its fee at those floors or at proven prices. */
  readonly feeCap?: FeeAmount | undefined;
}

export interface OfferRequest extends FeeOptions {
  readonly genesis: Pick<Genesis, "parameters" | "assets" | "plan">;
  /** Undefined on a chain with fixed fees. */
  readonly quote: FeeQuote | undefined;
  readonly operations: readonly Operation[];
  /** urgent: open, and expected to need only the floors (FE6). */
  readonly kind: "open" | "urgent" | "sealed";
  /** Where more slots are paid for than `operations` has. */
  readonly slots?: number | undefined;
  /** GW1: the first byte of a transaction of a module's own kind, which has no operations. */
  readonly transactionKind?: number | undefined;
  /** X28: a sealed one whose fee must not show its content. */
  readonly isPadded?: boolean | undefined;
  /** The gas that the sender's own declarations give a priority call. The default cap allows for it, unless the call is sealed. */
  readonly declaredGas?: number | undefined;
  /** What the sender has of the fee asset, if that is known. */
  readonly available?: bigint | undefined;
  /** A sealed offer is never below these (FE19). Default: those of genesis. */
  readonly floors?: PerDimension | undefined;
  /** Those of a certified state, which raise the default cap of a sealed offer (FE16). */
  readonly provenPrices?: PerDimension | undefined;
  /** Of gas slots that the caller has chosen, and that joined orders need (CL68). The default cap of a sealed offer allows for it. */
  readonly addedGas?: number | undefined;
  /** CL20: adds a random amount to an advised offer of the kind "open". */
  readonly isSpread?: boolean | undefined;
  /** An open offer that was too low. */
  readonly refused?: bigint | undefined;
}

/** badFee: `fee` or `feeCap` is no amount. feeAboveCap: the present prices ask for more than the cap. feeTooLow: the `fee` of a
 *  sealed transaction is below the floors. */
export type FeeError = "badFee" | "feeAboveCap" | "feeTooLow";

/** FE16: a sealed transaction pays all that it offers, so a node's word raises that to at most this many times what is proven. */
export const UNPROVEN_MULTIPLE_MAX = 4;
/** X28: all sealed transactions with up to this many operations look alike. */
export const COMMON_GAS_LIMIT = 3;
/** The default cap allows for weights up to this much gas in each slot. A node could claim any weight. */
const CAP_GAS_PER_SLOT = 16;
const { place, quote: quoteKind, cancel, cancelAll } = MARKET_OPERATION_KINDS;
const PADDED_KINDS: readonly number[] = [OPERATION_KINDS.transfer, place, quoteKind, cancel, cancelAll];
const OFFER_END = 2n ** 64n;
/** CL20: the random part of an offer is at most the balance divided by this, so that a full window of transactions is still covered. */
const SPREAD_BALANCE_DIVISOR = 1_024n;
const NO_FLOORS = /* @__PURE__ */ perDimension(() => 0);

const min = (left: bigint, right: bigint): bigint => (left < right ? left : right);
const max = (left: bigint, right: bigint): bigint => (left > right ? left : right);

/** Returns `feeMax` for an open transaction and `fee` for a sealed one, in smallest units. */
export function offerFor(request: OfferRequest): bigint | FeeError {
  const { genesis, quote, operations, kind, slots = operations.length, available, refused, fee = "advised", feeCap } = request;
  const given = fee === "advised" ? undefined : unitsOf(fee, genesis);
  const ownCap = feeCap === undefined ? undefined : unitsOf(feeCap, genesis);
  if (given === "badFee" || ownCap === "badFee") return "badFee";
  // A leader could have an envelope below the floors decrypted, for free and without running it (FE19).
  const floors = kind === "sealed" ? (request.floors ?? genesisFloorsOf(genesis)) : NO_FLOORS;
  if (given !== undefined && given < costAt(floors, slots, "sealed")) return "feeTooLow";
  if (given !== undefined) return given > (ownCap ?? given) ? "feeAboveCap" : given;
  const gas = paidGasOf(request);
  const cost = (prices: PerDimension, used = gas): bigint => BigInt(costAt(prices, used, kind === "sealed" ? "sealed" : "open"));
  const capGas = Math.min(gas, Math.max(CAP_GAS_PER_SLOT * slots, kind === "sealed" ? 0 : (request.declaredGas ?? 0)));
  const highest = BigInt(PRICE_MULTIPLE_MAX) * cost(capFloorsOf(genesis), capGas);
  const cap = ownCap ?? (kind === "sealed" ? min(highest, sealedCapOf(request, { gas, slots })) : highest);
  const quoted = quote === undefined ? fixedPrices(genesis.parameters) : kind === "urgent" ? quote.floors : quote.prices;
  const needed = cost(perDimension((dimension) => Math.max(quoted[dimension], floors[dimension])));
  if (needed > cap) return "feeAboveCap";
  const spread = (offer: bigint): bigint =>
    request.isSpread === true && kind === "open" ? offer + randomUpTo(min(cap - offer, (available ?? 0n) / SPREAD_BALANCE_DIVISOR)) : offer;
  if (quote === undefined || kind === "urgent") return spread(needed);
  // An open transaction pays only what is due, so after a refusal it can afford to double.
  const open = max(2n * (refused ?? 0n), cost(quote.advised));
  // A sealed offer is never raised, and its quote may be a second old. So it looks a third of the way further, from 0.5 s towards 4 s.
  const near = cost(quote.advisedSealed);
  const advised = kind === "sealed" ? near + max(0n, open - near) / 3n : open;
  // FE3: the sender must have its whole offer, and may have other transactions waiting.
  const affordable = available === undefined || available < 0n ? advised : min(advised, available / 4n);
  return spread(min(cap, max(needed, affordable)));
}

/** The gas limit that a sealed transaction shows. */
export const gasLimitOf = (operations: readonly Operation[], { isPadded }: { readonly isPadded: boolean }): number =>
  isPadded ? Math.max(operations.length, COMMON_GAS_LIMIT) : operations.length;

/** The gas that an advised offer pays for. A padded sealed one counts each slot as the heaviest of the kinds that it hides (X28). */
export function paidGasOf(request: Pick<OfferRequest, "quote" | "operations" | "kind" | "slots" | "isPadded" | "transactionKind">): number {
  const { quote, operations, kind, slots = operations.length } = request;
  const hidden = kind === "sealed" && request.isPadded === true && quote !== undefined ? hiddenWeightsOf(quote) : [];
  const slotGas = Math.min(CAP_GAS_PER_SLOT, Math.max(1, ...hidden.map((weight) => weight.gas)));
  return Math.max(slots * slotGas, quote === undefined ? 0 : gasOf(operations, quote, request));
}

/** It is also below 2^16, however high a caller's own cap is. */
const randomUpTo = (most: bigint): bigint => BigInt(crypto.getRandomValues(new Uint16Array(1))[0] as number) % (max(0n, most) + 1n);

/** X28: the weights that a padded fee must not tell apart. With declared gas, paying for the heaviest operation would multiply the fee of
 *  every order, so it hides only which of these kinds a slot has. */
function hiddenWeightsOf({ weights, work }: FeeQuote): FeeQuote["weights"] {
  return work === undefined ? weights : weights.filter(({ kind }) => PADDED_KINDS.includes(kind));
}

/** One quote serves many orders, and its tables take longer to build than the rest of an order. */
const tablesByWeights = new WeakMap<object, Pick<FeeQuote, "furtherWeights"> & { readonly all: Weights }>();

/** FE13: the gas of operations under a node's weights. */
export function gasOf(
  operations: readonly Operation[],
  { weights, furtherWeights }: Pick<FeeQuote, "weights" | "furtherWeights">,
  { transactionKind }: Pick<OfferRequest, "transactionKind"> = {},
): number {
  const kept = tablesByWeights.get(weights);
  const isKept = kept !== undefined && kept.furtherWeights === furtherWeights;
  const all = isKept ? kept.all : weightsOf([...weights, ...(furtherWeights ?? [])], { hasGasSlots: true });
  if (!isKept) tablesByWeights.set(weights, { furtherWeights, all });
  return transactionKind === undefined ? gasOfOperations(operations, all) : (all.transactions[transactionKind] as number);
}

/** What the chain id vouches for: the floors of the genesis plan, or else the fixed fees. */
export function genesisFloorsOf({ parameters, plan }: OfferRequest["genesis"]): PerDimension {
  const bytes = plan?.modules.find(({ id }) => id === fees.id)?.parameters;
  const planned = bytes?.length === fees.parameters.bytes ? fees.parameters.decode(bytes, 0) : undefined;
  return planned === undefined ? fixedPrices(parameters) : perDimension((dimension) => planned[`${dimension}Floor`]);
}

/** The operations of modules differ so much in their gas that only the general cap bounds it. */
function sealedCapOf(
  { genesis, operations, provenPrices, addedGas = 0 }: OfferRequest,
  { gas, slots }: Readonly<Record<"gas" | "slots", number>>,
): bigint {
  const floors = capFloorsOf(genesis);
  const known = perDimension((dimension) => Math.max(floors[dimension], provenPrices?.[dimension] ?? 0));
  const counted = operations.some(({ kind }) => isLongKind(kind)) ? gas : Math.min(gas, CAP_GAS_PER_SLOT * slots + addedGas);
  return BigInt(UNPROVEN_MULTIPLE_MAX) * BigInt(costAt(known, counted, "sealed"));
}

/** The prices behind the default cap: the floors of genesis or the fixed fees, whichever are higher, and at least 1. */
export function capFloorsOf(genesis: OfferRequest["genesis"]): PerDimension {
  const floors = genesisFloorsOf(genesis);
  return perDimension((dimension) => Math.max(1, fixedPrices(genesis.parameters)[dimension], floors[dimension]));
}

function unitsOf(amount: FeeAmount, { assets, parameters }: OfferRequest["genesis"]): bigint | "badFee" {
  const decimals = assets.find(({ asset }) => asset === parameters.feeAsset)?.decimals ?? 0;
  try {
    const units = typeof amount === "string" ? parseUnits(amount, decimals) : amount;
    return typeof units === "bigint" && units >= 0n && units < OFFER_END ? units : "badFee";
  } catch {
    return "badFee";
  }
}
