/** The two steps of a deal in a margin pool (PM1, PM10): one party makes an offer, and the other completes and sends it. */

import { checkKeys, inputError } from "../../../../client/modules/errors.ts";
import type { Receipt } from "../../../../client/modules/interface.ts";
import { idOf } from "../../../../client/modules/session.ts";
import { proveModuleKey } from "../../../../client/rekey/present_key.ts";
import type { AccountId } from "../../../../types/ids.ts";
import { Mismatch } from "../../../../types/schema/index.ts";
import { formatSize } from "../../../client/catalog.ts";
import { wholeNumberOf } from "../../../client/markets/context.ts";
import { type Band, edgesOf, type Factors, PERCENT, POSITION_LOTS_LIMIT, percentOf } from "../wire/terms.ts";
import { bandOf, type HiddenContext, type HiddenOptions, moneyOf, type OwnState, type PoolName, refusal, SEND_KEYS } from "./context.ts";
import { completeDeal, type Offer, offerSchema, proposeDeal } from "./offers.ts";
import { type HiddenLimit, limitOf } from "./orders.ts";
import type { ProvenMember } from "./proven.ts";
import { priceOfValue } from "./views.ts";
import { leastEquity, withChange } from "./wallet.ts";

/** Plain JSON. It shows size and price, so send it to the counterparty over a private channel. */
export type HiddenOffer = Readonly<Record<string, string | number>>;

/** Each party states the deal from its own side. */
export interface HiddenTerms extends HiddenLimit {
  readonly pool: PoolName;
  /** The account's margin rate from then on: "10%", "20%" or "50%". It is public. Default: its present one, or "20%". */
  readonly rate?: string | undefined;
}

export interface HiddenProposal extends HiddenTerms {
  /** The counterparty's account. */
  readonly to: string;
  /** Default: 60 s. The offer also ends when either account changes, or the price moves by 1 %. */
  readonly validMs?: number | undefined;
}

export interface HiddenDeal extends HiddenTerms, HiddenOptions {
  readonly offer: HiddenOffer;
}

const TERMS_KEYS = ["pool", "side", "size", "price", "rate"];
const VALID_MS = { default: 60_000, max: 86_400_000 } as const;

export async function offer(context: HiddenContext, request: HiddenProposal): Promise<HiddenOffer> {
  checkKeys(request, [...TERMS_KEYS, "to", "validMs"], 'offer({ pool: "BTC-PERP", to, side: "buy", size: "0.5", price: "60000" })');
  const second = idOf(request.to, "to");
  const validMs = wholeNumberOf(request.validMs ?? VALID_MS.default, "validMs", VALID_MS.max + 1);
  const { state, lots, value, band } = await readTerms(context, await context.numberOf(request.pool), request);
  const { version } = await counterparty(context, state, second);
  requireBand(state, { change: changeAt(lots, value), band });
  const proposed = proposeDeal(state.wallet, { second, version, lots, value, expiresAtMs: state.stored.timeMs + validMs }, band);
  return offerSchema.write({ ...proposed.offer, signature: await context.sign(proposed.message) }) as HiddenOffer;
}

export async function deal(context: HiddenContext, request: HiddenDeal): Promise<Receipt & { readonly counterparty: string }> {
  checkKeys(
    request,
    [...TERMS_KEYS, "offer", ...SEND_KEYS],
    'deal({ pool: "BTC-PERP", offer, side: "sell", size: "0.5", price: "60000" })',
  );
  const { pool: name, side, size, price, rate, offer: json, ...how } = request;
  const offered = offerSchema.match(json);
  if (offered instanceof Mismatch) throw inputError(`This is no offer (${offered.message}).`);
  const pool = await context.numberOf(name);
  return context.submit(how, async () => {
    const terms = await readTerms(context, pool, request);
    const { state, lots, band } = terms;
    const first = await requireMatch(context, terms, offered);
    requireBand(state, { change: changeAt(lots, offered.value), band });
    const key = await proveModuleKey(context.client, offered.first, { minHeight: context.proven.minHeight, signal: request.signal });
    const input = completeDeal(state.wallet, { offer: offered, first, key }, band);
    if (input === undefined)
      throw refusal("badSignature", "The offer was changed, its signer has another key now, or its proof is false. Ask for a new one.");
    return { operation: context.module.operations.deal(input), counterparty: offered.first };
  });
}

/** Throws unless the account is solvent across the band after the change (PM2). */
export function requireBand({ market, wallet }: OwnState, { change, band }: { readonly change: Factors; readonly band: Band }): void {
  const after = withChange(wallet.held, change);
  const least = leastEquity(after, edgesOf(band));
  if (least < 0n)
    throw refusal("badProof", `At a margin rate of ${band.rate}% the account lacks ${moneyOf(market, -least)}. Move more in.`);
  if (Math.abs(Number(after.size.amount)) >= POSITION_LOTS_LIMIT)
    throw inputError(`A position is less than ${formatSize(market, POSITION_LOTS_LIMIT)}.`);
}

const changeAt = (lots: number, value: number): Factors => ({ size: BigInt(lots), cash: -BigInt(lots) * BigInt(value) });

/** `lots` are negative for a sale. `value` is what a lot at that price is worth in the pool, which counts funding in. */
async function readTerms(context: HiddenContext, pool: number, request: HiddenTerms & HiddenOptions) {
  const state = await context.readUnpaused(pool, { kind: "margin", signal: request.signal });
  const { isBuy, lots, ticks } = limitOf(state.market, request);
  const { value, lotValue } = state.stored;
  const worth = ticks * state.market.tickValue + value - lotValue;
  if (worth < 0 || !Number.isSafeInteger(worth)) throw inputError(`The price ${request.price} is too far from the mark.`);
  return { state, lots: isBuy ? lots : -lots, value: worth, funding: lotValue - value, band: bandOf(state, request.rate) };
}

async function counterparty(context: HiddenContext, { stored, wallet, report }: OwnState, owner: AccountId): Promise<ProvenMember> {
  const member = owner === wallet.owner ? undefined : await context.proven.account(report, owner);
  if (member === undefined) throw refusal("noAccount", `${owner} is no other account of pool ${stored.pool}. It must move money in first.`);
  return member;
}

/** Returns the offer's first account. Funding moves while an offer travels, so its price may be one tick worse. */
async function requireMatch(
  context: HiddenContext,
  { state, lots, value, funding }: Awaited<ReturnType<typeof readTerms>>,
  offered: Offer,
): Promise<ProvenMember> {
  const { stored, market, wallet } = state;
  if (offered.chainId !== wallet.scope.chainId || offered.pool !== stored.pool || offered.second !== wallet.owner)
    throw inputError(`The offer is for the account ${offered.second} in pool ${offered.pool} of the chain ${offered.chainId}.`);
  if (offered.lots !== -lots || Math.sign(lots) * (offered.value - value) > market.tickValue) {
    const size = `${formatSize(market, Math.abs(offered.lots))} ${market.base.symbol}`;
    throw inputError(
      `With this offer you would ${offered.lots > 0 ? "sell" : "buy"} ${size} at ${priceOfValue(market, offered.value + funding)}.`,
    );
  }
  const first = await counterparty(context, state, offered.first);
  if (first.version !== offered.firstVersion || wallet.account.version !== offered.version)
    throw refusal("staleVersion", "The offer was used, or one of the two accounts has changed since. Ask for a new one.");
  if (stored.timeMs > offered.expiresAtMs) throw refusal("expired");
  if (Math.abs(offered.firstCentre - stored.value) > percentOf(stored.lotValue, PERCENT.centre))
    throw refusal("badBand", `The price has moved by more than ${PERCENT.centre}% since the offer. Ask for a new one.`);
  return first;
}
