/** Random operations for the comparison, beside those of margin, which trade in series too. They look at the model's state, so that most
 *  succeed and many lie exactly at a bound. */

import { slotsOf } from "../../../../chaos/modules/slots.ts";
import type { Stream } from "../../../../chaos/trace/streams.ts";
import type { AccountId } from "../../../../types/ids.ts";
import { encodeMarketOperation } from "../../../../types/markets/market_operation.ts";
import { OPERATION_FLAG_LINKED, type Operation } from "../../../../types/transactions/transaction.ts";
import { margin } from "../../margin/api.ts";
import { GUARDIAN, type Sending, VENUE } from "../../margin/sim/chain.ts";
import * as amounts from "../../margin/sim/model/amounts.ts";
import { largestUpTo } from "../../margin/sim/model/orders.ts";
import type { Account, Contract } from "../../margin/sim/model/store.ts";
import { options } from "../api.ts";
import { decodeWords, encodeStrikes, encodeWords } from "../wire/series.ts";
import { hasCeiling, type Input, type Model, termsOf, type Vault } from "./model/store.ts";
import { meetsMinimumPrice } from "./model/vaults.ts";

export interface Sampler {
  readonly stream: Stream;
  readonly model: Model;
  readonly timeMs: number;
}

const DAY_MS = 86_400_000;
const VAULT = 4;
/** Margin's own random operations never use it, so it stays free for covered series. */
const COVERED = 5;

const rarely = <Value>({ stream }: Sampler, usual: Value, odd: Value): Value => (stream.chance(0.05) ? odd : usual);
const pick = <Item>({ stream }: Sampler, items: readonly Item[]): Item | undefined => (items.length === 0 ? undefined : stream.pick(items));
const sent = (sender: AccountId, ...operations: readonly (readonly Operation[])[]): Sending => ({ sender, operations: operations.flat() });

/** Undefined where the state has nothing to do it with. */
export function randomSending(draw: Sampler): Sending | undefined {
  const roll = draw.stream.real();
  if (draw.model.margin.store.segregation !== undefined && draw.stream.chance(0.15)) return moveCover(draw);
  if (roll < 0.04) return list(draw);
  if (roll < 0.045) return settleExpiry(draw);
  if (roll < 0.07) return openVault(draw);
  if (roll < 0.13) return changeShares(draw);
  if (roll < 0.32) return manageVault(draw);
  if (roll < 0.4) return buyFromVault(draw);
  if (roll < 0.44) return helpFund(draw);
  if (roll < 0.5) return close(draw);
  return roll < 0.72 ? offer(draw) : take(draw);
}

/** Keeps few series, so that their books meet: some that end within a minute, and some with much time value. */
function list(draw: Sampler): Sending {
  const { stream, model, timeMs } = draw;
  const { contracts } = model.margin.store;
  const perpetual = rarely(draw, contracts[Number(stream.chance(0.2))] as Contract, stream.pick(contracts));
  const known = stream.chance(0.15) ? pick(draw, model.own.expiries) : undefined;
  const far = model.own.expiries.filter(({ expiryMs }) => expiryMs > timeMs + DAY_MS).length;
  const aheadMs = far < 2 ? stream.pick([3, 30, 90]) * DAY_MS : stream.between(8, 40) * 1_000;
  const expiryMs = known?.expiryMs ?? timeMs - (timeMs % 1_000) + rarely(draw, aheadMs, stream.pick([60_001, 732 * DAY_MS]));
  const shares = Array.from({ length: stream.between(1, 2) }, () =>
    stream.pick(aheadMs < DAY_MS ? [1, 1.1, 1.2, 1.3] : [0.5, 0.9, 1, 1, 1.1, 1.4]),
  );
  const strikes = encodeStrikes(shares.map((share) => Math.max(1, Math.round(share * Number(perpetual.mark)))));
  const input = {
    perpetual: rarely(draw, (known?.perpetual ?? perpetual).market, 999),
    expiryMs,
    batchMs: stream.pick(aheadMs < DAY_MS ? [0, 2_000, 2_000, 2_000, 4_000] : [0, 0, 0, 1, 2_000]),
    hasFuture: known !== undefined || stream.chance(0.5),
    kinds: stream.pick(["both", "calls", "puts", "puts"] as const),
    strikes: known === undefined ? rarely(draw, strikes, encodeWords([7, 7])) : stream.pick([strikes, new Uint8Array()]),
  };
  const slots = slotsOfListing(draw, input, perpetual);
  // MK5: the second listing fails, and takes the first one back.
  if (stream.chance(0.15))
    return sent(
      VENUE,
      slots.map((slot) => ({ ...slot, flags: OPERATION_FLAG_LINKED })),
      slots,
    );
  return sent(rarely(draw, VENUE, GUARDIAN), slots);
}

/** Most ceilings lie so near the index that prices pass them. */
function slotsOfListing(draw: Sampler, input: Input<"list">, { mark }: Contract): readonly Operation[] {
  const isSegregated = draw.model.margin.store.segregation !== undefined;
  // Only a segregated venue draws from the stream here, so that the seeds of the others stay as they are.
  if (isSegregated ? draw.stream.chance(0.3) : input.batchMs !== 4_000) return slotsOf(options, "list", input);
  const ceiling = isSegregated ? Math.floor(Number(mark) * draw.stream.pick([1, 1.002, 1.02, 1.15, 1.5, 10, 11])) : 0;
  const below = encodeWords(decodeWords(input.strikes).filter((strike) => strike < ceiling));
  const fitting = isSegregated && rarely(draw, true, false) && { strikes: below, hasFuture: input.hasFuture || below.length === 0 };
  return slotsOf(options, "listWithCeiling", { ...input, ...fitting, ceiling });
}

/** Pays into a subaccount for covered series, or takes out all that its cover leaves, or one base unit more. */
function moveCover(draw: Sampler): Sending | undefined {
  const { stream, model } = draw;
  const { traders, contracts } = model.margin.store;
  const account = pick(draw, traders.filter(amounts.isCovered));
  if (account !== undefined && stream.chance(0.5)) {
    const grains = Number(amounts.max(0n, amounts.spareOf(account)) + BigInt(stream.below(2)));
    return sent(account.id.owner, slotsOf(margin, "move", { subaccount: account.id.subaccount, to: 0, grains }));
  }
  const { pool } = contracts[0] as Contract;
  const owner = pick(draw, traders)?.id.owner;
  const grains = Number(pool.unit) * stream.pick([15, 2_000, 2_000, 20_000, 60_000]);
  const opening = encodeMarketOperation({ type: "subaccountOpen", subaccount: COVERED });
  return owner && sent(owner, [opening], slotsOf(margin, "deposit", { subaccount: COVERED, asset: pool.asset, grains }));
}

/** The accounts in the contract's asset. For a covered series, most often only those that may hold it. */
function tradersIn({ stream, model }: Sampler, contract: Contract): readonly Account[] {
  const all = model.margin.store.traders.filter(({ pool }) => pool === contract.pool);
  if (!hasCeiling(contract) || stream.chance(0.05)) return all;
  return all.filter((each) => amounts.isCovered(each) || each.id.subaccount === COVERED);
}

function settleExpiry(draw: Sampler): Sending | undefined {
  const expiry = pick(draw, draw.model.own.expiries);
  const slots = expiry && slotsOf(options, "settleExpiry", { perpetual: expiry.perpetual.market, expiryMs: expiry.expiryMs });
  return slots && sent(draw.stream.pick([VENUE, VENUE, GUARDIAN]), slots, slots);
}

function openVault(draw: Sampler): Sending | undefined {
  const { stream, model } = draw;
  const { store } = model.margin;
  const { market, pool } = store.contracts[Number(stream.chance(0.2))] as Contract;
  const payer = pick(
    draw,
    store.traders.filter((each) => each.pool === pool && amounts.spareOf(each) > 1_500n * pool.unit),
  );
  if (payer === undefined) return undefined;
  const terms = {
    from: rarely(draw, payer.id.subaccount, 9),
    perpetual: rarely(draw, market, 999),
    tenorDays: stream.pick([0, 1, 1, 1, 1]),
  };
  const grains = Number(pool.unit) * stream.pick([9, 1_500, 1_500, 5_000, 20_000]);
  const opening = encodeMarketOperation({ type: "subaccountOpen", subaccount: VAULT });
  return sent(payer.id.owner, [opening], slotsOf(options, "openVault", { subaccount: VAULT, ...terms, grains }));
}

function changeShares(draw: Sampler): Sending | undefined {
  const { stream, model } = draw;
  const vault = pick(draw, model.own.vaults);
  const account = pick(draw, model.margin.store.traders);
  if (vault === undefined || account === undefined) return undefined;
  const { owner, subaccount } = account.id;
  const key = { subaccount, vault: rarely(draw, vault.vault, 99) };
  const held = vault.holders.get(owner) ?? 0n;
  const spare = amounts.max(0n, amounts.spareOf(account));
  if (held > 0n && stream.chance(0.5))
    return sent(owner, slotsOf(options, "leaveVault", { ...key, shares: Number(stream.pick([held, held + 1n, held / 3n])) }));
  const grains = stream.pick([spare + 9n, amounts.min(spare, 5_000n * account.pool.unit + 7n), 10n * account.pool.unit - 1n]);
  return sent(owner, slotsOf(options, "joinVault", { ...key, grains: Number(grains) }));
}

function manageVault(draw: Sampler): Sending | undefined {
  const { stream, model } = draw;
  const resting = model.own.vaults.filter(({ restUntilMs }) => restUntilMs > draw.timeMs);
  const vault = pick(draw, stream.chance(0.3) && resting.length > 0 ? resting : model.own.vaults);
  if (vault === undefined) return undefined;
  const { account } = vault;
  const own = marked(draw).filter((each) => termsOf(each).perpetual.market === vault.perpetual && termsOf(each).kind === "put");
  const inTerms = own.filter((each) => termsOf(each).expiryMs < draw.timeMs + DAY_MS);
  const series = pick(draw, stream.chance(0.8) ? inTerms : model.margin.store.series);
  if (stream.chance(0.03)) return sent(account.id.owner, slotsOf(margin, "withdraw", { subaccount: VAULT, grains: 1 }));
  if (series === undefined) return stream.chance(0.2) ? listPut(draw, vault) : undefined;
  const least = largestUpTo(2n * series.mark, (price) => !meetsMinimumPrice(series, price)) + 1n;
  const size = largestCovered(account, series, -1n);
  const price = stream.pick([least - 1n, least, least, series.mark]);
  return place(draw, account, series, { lots: rarely(draw, -1n, 1n) * stream.pick([size, size + 1n, size / 2n]), price });
}

/** One that the vault may sell. */
function listPut({ stream, model, timeMs }: Sampler, { perpetual }: Vault): Sending {
  const strikes = encodeStrikes([Math.ceil(1.1 * Number(model.margin.store.contractOf(perpetual)?.mark ?? 1n))]);
  const expiryMs = timeMs - (timeMs % 1_000) + 1_000 * stream.between(12, 20);
  return sent(VENUE, slotsOf(options, "list", { perpetual, expiryMs, batchMs: 2_000, hasFuture: false, kinds: "puts", strikes }));
}

function buyFromVault(draw: Sampler): Sending | undefined {
  const offered = pick(
    draw,
    draw.model.own.vaults.flatMap(({ account }) => account.positions.filter(({ sells }) => sells > 0n)),
  );
  const buyer = offered && richIn(draw, offered.contract);
  return buyer && place(draw, buyer, offered.contract, { lots: offered.sells, price: (offered.contract.mark * 11n) / 10n });
}

/** Buys a series from a fund, or gives the fund enough to hold some. */
function helpFund(draw: Sampler): Sending | undefined {
  const { stream, model } = draw;
  const held = pick(
    draw,
    marked(draw).filter((series) => amounts.positionOf(series.fund, series).size !== 0n),
  );
  const contract = held ?? (model.margin.store.contracts[0] as Contract);
  const account = richIn(draw, contract);
  const { market, pool } = contract;
  if (account === undefined || (held === undefined && stream.chance(0.9))) return undefined;
  const { owner, subaccount } = account.id;
  if (held === undefined) return sent(owner, slotsOf(margin, "giveToFund", { market, grains: 20_000 * Number(pool.unit) }));
  return sent(owner, slotsOf(margin, "takeFromFund", { subaccount, market, size: stream.between(1, 200) }));
}

const richIn = (draw: Sampler, contract: Contract): Account | undefined =>
  pick(
    draw,
    tradersIn(draw, contract).filter((each) => amounts.equityOf(each) > 30_000n * each.pool.unit),
  );

const marked = ({ model }: Sampler): readonly Contract[] => model.margin.store.series.filter(({ mark }) => mark > 0n);

/** One of the richest accounts offers near the mark. */
function offer(draw: Sampler): Sending | undefined {
  const { stream } = draw;
  const series = pick(draw, marked(draw));
  const account = series && richIn(draw, series);
  if (series === undefined || account === undefined) return undefined;
  const direction = stream.pick([1n, -1n]);
  const lots = (BigInt(stream.between(5_000, 40_000)) * series.pool.unit) / amounts.lotNotionalOf(series);
  return place(draw, account, series, {
    lots: direction * lots,
    price: series.mark - (direction * series.mark * BigInt(stream.below(3))) / 100n,
  });
}

/** A small account takes all that its margin covers, often in the perpetual beside its options. */
function take(draw: Sampler): Sending | undefined {
  const { stream } = draw;
  const series = pick(draw, marked(draw));
  const small = (series ? tradersIn(draw, series) : []).filter((each) => amounts.equityOf(each) < 30_000n * each.pool.unit);
  const account = pick(draw, small);
  if (series === undefined || account === undefined) return undefined;
  const contract = stream.chance(0.2) ? termsOf(series).perpetual : series;
  const direction = stream.pick([1n, -1n, -1n]);
  const size = largestCovered(account, contract, direction);
  const price = contract.mark + (direction * contract.mark * BigInt(stream.pick([0, 1, 3, 3, 30]))) / 100n;
  return place(draw, account, contract, { lots: direction * stream.pick([size, size + 1n, (size * 4n) / 5n, size / 3n]), price });
}

/** A portfolio without free margin closes a position, which may be a hedge. */
function close(draw: Sampler): Sending | undefined {
  const { stream, model } = draw;
  const account = pick(
    draw,
    model.margin.store.traders.filter((each) => amounts.rulesOf(each) && amounts.freeMarginOf(each) === 0n),
  );
  const position =
    account &&
    pick(
      draw,
      account.positions.filter(({ size }) => size !== 0n),
    );
  if (account === undefined || position === undefined) return undefined;
  const { contract, size } = position;
  return place(draw, account, contract, {
    lots: -size / BigInt(stream.between(1, 3)),
    price: (contract.mark * (size > 0n ? 97n : 103n)) / 100n,
  });
}

function largestCovered(account: Account, contract: Contract, direction: bigint): bigint {
  const rules = contract.series?.rules ?? amounts.rulesOf(account);
  const position = amounts.positionOf(account, contract);
  const isMismatch = account.positions.some((each) => hasCeiling(each.contract) !== hasCeiling(contract));
  if (contract.mark === 0n || (account.isVault && contract.series === undefined) || isMismatch) return 1n;
  const most = (100_000n * contract.pool.unit) / amounts.lotNotionalOf(contract);
  return largestUpTo(most, (lots) => rules?.covers(account, position, { direction, lots }) ?? false);
}

function place(
  { stream, timeMs }: Sampler,
  { id }: Account,
  { market }: Contract,
  { lots, price }: Record<"lots" | "price", bigint>,
): Sending {
  const terms = { side: lots > 0n ? "buy" : "sell", size: Math.max(1, Math.abs(Number(lots))), price: Math.max(1, Number(price)) } as const;
  const life = { mode: "limit", tillMs: timeMs + stream.between(3_000, 12_000), id: 100 + stream.below(1_000) } as const;
  return sent(id.owner, [encodeMarketOperation({ type: "place", subaccount: id.subaccount, market, ...terms, ...life })]);
}
