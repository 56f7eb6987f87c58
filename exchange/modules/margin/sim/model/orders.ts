/** Orders and fills in the model: X35, X37, X50, X70 and X91, as SPEC.md has them. */

import { MARKET_CODES } from "../../../../../types/markets/codes.ts";
import { EVENT_TAKERS } from "../../../../types/markets/market_event.ts";
import { CANCEL, type Clearing, ORDER_FLAGS, type Trade } from "../../../markets/state/service.ts";
import * as amounts from "./amounts.ts";
import { equityOf, initialMargin, MILLION, maintenanceOf, max, min, positionOf, reducibleOf, sum, worstCaseLots } from "./amounts.ts";
import { change, credit, endsReducers, putPosition } from "./changes.ts";
import { isOtherProduct } from "./products.ts";
import { noteLoss } from "./profits.ts";
import { checkExposure, doubtfulLossOf } from "./spare_margin.ts";
import type { Account, Contract, Model, Position, SeriesRules } from "./store.ts";
import { afterFill, beforeFill } from "./triggers.ts";

/** One side of an order or a trade. */
interface Party {
  readonly account: Account;
  readonly contract: Contract;
  readonly position: Position;
  /** 1 buys, and −1 sells. */
  readonly direction: bigint;
  readonly flags: number;
  readonly mayGrow: boolean;
  /** X239: those that its volume reaches. */
  readonly tiers: Model["store"]["tiers"];
}

interface Fill {
  readonly size: bigint;
  readonly price: bigint;
}

interface Terms {
  readonly fee: bigint;
  /** The open interest that gives the initial rate. */
  readonly longs: bigint;
  readonly isAuction: boolean;
}

const has = ({ flags }: Party, flag: keyof typeof ORDER_FLAGS): boolean => (flags & ORDER_FLAGS[flag]) !== 0;
const reducible = ({ position, direction }: Party): bigint => reducibleOf(position, direction);
const isNew = ({ account, position }: Party): boolean => !account.positions.includes(position);
const rulesOf = ({ account, contract }: Party): SeriesRules | undefined => contract.series?.rules ?? amounts.rulesOf(account);
const onlyReduces = (party: Party): boolean => has(party, "reduceOnly") || has(party, "forced") || !party.mayGrow;

export function orderRules(
  model: Model,
): Pick<Clearing, "accept" | "reserve" | "release" | "mayFill" | "fill" | "covered" | "isNearCap" | "isPerpetual"> {
  const partiesOf = ({ market, buyer, buyerFlags, buyerVolume, seller, sellerFlags, sellerVolume }: Trade): readonly [Party, Party] => [
    partyOf(model, buyer, market, buyerFlags, buyerVolume),
    partyOf(model, seller, market, sellerFlags, sellerVolume),
  ];
  return {
    accept(slot, market, flags, price, size, replaced) {
      const party = partyOf(model, slot, market, flags);
      const { account, contract, direction } = party;
      if (contract.series === undefined && account.isVault) return -MARKET_CODES.noRight;
      const refusal = contract.series?.rules.refusalOf(account, contract, { direction, price: BigInt(price) }) ?? 0;
      const onlyCloses = (flags & ORDER_FLAGS.reduceOnly) !== 0 && model.context.changes.roomToClose;
      if (refusal === MARKET_CODES.noRoom && onlyCloses) return -MARKET_CODES.freeTooLow;
      const lots = refusal === 0 ? accept(model, party, { size, replaced }) : -refusal;
      return lots > 0 && replaced === 0 && isOneTooMany(model, party) ? -MARKET_CODES.tooManyOrders : lots;
    },
    reserve: (slot, market, flags, size, isFirst) => addOpen(model, partyOf(model, slot, market, flags), BigInt(size), isFirst ? 1 : 0),
    release: (slot, market, flags, size, isLast) => addOpen(model, partyOf(model, slot, market, flags), -BigInt(size), isLast ? -1 : 0),
    isPerpetual: (market) => model.store.clearedOf(market)?.series === undefined,
    isNearCap(market, lots) {
      const contract = model.store.clearedOf(market) as Contract;
      const longs = contract.longs + BigInt(lots);
      return (
        contract.series === undefined &&
        (longs > amounts.capLotsOf(contract) ||
          amounts.initialRateOf(contract, (each) => (each === contract ? longs : each.longs)) > contract.terms.initialPpm)
      );
    },
    mayFill: (trade) => mayFill(model, trade, partiesOf(trade)),
    fill: (trade) => fill(model, trade, partiesOf(trade)),
    covered: (slot, market, flags, price, size) =>
      Number(covered(model, partyOf(model, slot, market, flags), { price: BigInt(price), size: BigInt(size) })),
  };
}

function partyOf(model: Model, slot: number, market: number, flags: number, volume = 0): Party {
  const { store } = model;
  const account = store.accountAt(slot) as Account;
  const contract = store.clearedOf(market) as Contract;
  const tiers = store.tiers.filter(({ fromUnits }) => BigInt(volume) >= BigInt(fromUnits) * contract.pool.unit);
  const direction = (flags & ORDER_FLAGS.sell) === 0 ? 1n : -1n;
  const mayGrow = amounts.mayGrow(model, contract) && !isOtherProduct(model, account, contract);
  return { account, contract, position: positionOf(account, contract), direction, flags, tiers, mayGrow };
}

function accept(model: Model, party: Party, { size, replaced }: { readonly size: number; readonly replaced: number }): number {
  const { account, contract, direction } = party;
  const { limits, store } = model;
  if (contract.mark === 0n || contract.status === "settling") return -MARKET_CODES.marketClosed;
  if (contract.pool !== account.pool) return -MARKET_CODES.freeTooLow;
  if (has(party, "reduceOnly")) {
    const reserve = model.context.changes.roomToClose && has(party, "immediateOrCancel") ? limits.reducersMax : 0;
    if (replaced > 0 || party.position.reducers < limits.reducersMax + reserve) return Math.min(size, Number(reducible(party)));
    model.reach("X70 too many reduce-only orders");
    return -MARKET_CODES.tooManyOrders;
  }
  if (isOtherProduct(model, account, contract)) {
    model.reach("X421 order of another product");
    return has(party, "quote") ? 0 : -MARKET_CODES.otherProduct;
  }
  const isTableFull = store.positionCount >= limits.positionsMax;
  if (isNew(party) && (isTableFull || !amounts.mayHold(model, account, 1))) {
    model.reach(isTableFull ? "X30 no room on the chain" : "X30 no room in the account");
    return has(party, "quote") ? 0 : -MARKET_CODES[isTableFull ? "noRoom" : "tooManyOrders"];
  }
  const side = direction > 0n ? "buys" : "sells";
  const position = { ...party.position, [side]: party.position[side] - BigInt(replaced) };
  if (!party.mayGrow) {
    const lots = Number(max(0n, reducible(party) - position[side]));
    model.reach(size <= lots ? "X50 order reduces" : "X50 order would not reduce");
    return size <= lots || has(party, "quote") ? Math.min(size, lots) : -MARKET_CODES.marketClosed;
  }
  const rules = rulesOf(party);
  if (rules !== undefined && !rules.isAlone(account, contract))
    return Number(largestUpTo(BigInt(size), (lots) => rules.covers(account, position, { direction, lots })));
  const others = account.positions.filter((each) => each.contract !== contract);
  const budget = equityOf(account) - amounts.initialOf({ ...account, positions: others });
  const accepted = largestUpTo(BigInt(size), (lots) => {
    const exposure = direction * position.size + position[side] + lots;
    return exposure <= worstCaseLots(position) || (exposure <= amounts.lotsMaxOf(contract) && initialMargin(contract, exposure) <= budget);
  });
  if (accepted < size) model.reach(has(party, "quote") ? "X35 quote cut" : "X35 order refused");
  else if (initialMargin(contract, worstCaseLots(position)) > budget) model.reach("X35 order raises no need");
  if (amounts.initialRateOf(contract) > contract.terms.initialPpm) model.reach("X37 initial rate has risen");
  return Number(accepted);
}

/** Whether a further resting order would need more equity than the account has (X255). */
function isOneTooMany({ context: { changes, markets } }: Model, party: Party): boolean {
  const { account, contract } = party;
  const rests = !has(party, "immediateOrCancel") || markets.isInAuction(contract.market);
  if (!changes.ordersByEquity || has(party, "reduceOnly") || !rests) return false;
  return markets.openOrderCount(account.slot) >= max(2n, equityOf(account) / (5n * account.pool.unit));
}

/** The largest number up to `most` that meets a monotonic condition, or 0. */
export function largestUpTo(most: bigint, isMet: (lots: bigint) => boolean): bigint {
  if (isMet(most)) return most;
  let met = 0n;
  let unmet = most;
  while (unmet - met > 1n) {
    const middle = (met + unmet) / 2n;
    if (isMet(middle)) met = middle;
    else unmet = middle;
  }
  return met;
}

function addOpen(model: Model, party: Party, lots: bigint, orders: number): void {
  if (has(party, "forced") || (has(party, "triggered") && has(party, "immediateOrCancel"))) return;
  const position = positionOf(party.account, party.contract);
  const side = party.direction > 0n ? "buys" : "sells";
  const changes = has(party, "reduceOnly") ? { reducers: position.reducers + orders } : { [side]: position[side] + lots };
  putPosition(model, party.account, { ...position, ...changes });
}

/** Step 1 of `mayFill`. */
function isBarred(model: Model, party: Party): boolean {
  const { account } = party;
  if (onlyReduces(party) && reducible(party) === 0n) return true;
  const { feed } = (party.contract.series?.perpetual ?? party.contract).listing;
  if (has(party, "forced") && model.context.oracles.latestPrice(feed) !== model.context.oracles.price(feed)) return true;
  if (has(party, "forced") && account.mode !== "fund" && !amounts.isBelowMaintenance(account) && !model.store.begunLots.get(account)) {
    model.reach("X43 stops at h = 1");
    return true;
  }
  return isNew(party) && (!amounts.mayHold(model, account, 1) || model.store.positionCount + 2 > model.limits.positionsMax);
}

const equityAfter = ({ account, contract, direction }: Party, { size, price }: Fill): bigint =>
  equityOf(account) + direction * size * (contract.mark - price) * contract.tickValue;

/** The reducible lots, or for an account's liquidation order the fewest slices after which it is healthy (X270). */
function closable(model: Model, party: Party, price: bigint): bigint {
  const { account, contract, direction } = party;
  const held = reducible(party);
  if (!model.context.changes.boundedLiquidations || !has(party, "forced") || account.mode === "fund") return held;
  const begun = model.store.begunLots.get(account) ?? 0n;
  if (begun > 0n) return min(held, begun);
  const restores = (size: bigint): boolean =>
    equityAfter(party, { size, price }) - feeOf(party, { size, price }, "auction") >=
    maintenanceOf(amounts.withLots(account, contract, direction * size));
  return [1n, 2n, 3n, 4n].map((slices) => min(held, slices * amounts.forcedLotsOf(contract, held))).find(restores) ?? held;
}

/** Step 3 of `mayFill`. */
function stands(model: Model, party: Party, fill: Fill, { fee, longs, isAuction }: Terms): boolean {
  const { account, contract, direction } = party;
  const equity = equityAfter(party, fill) - (model.context.changes.checksWithoutRebates ? max(0n, fee) : fee);
  if (account.mode === "fund") return equity >= contract.floor;
  const rules = rulesOf(party);
  if (account.isVault) return isAuction && rules?.vaultStands(account, contract, fill) === true;
  if (has(party, "forced") && rules?.isAlone(account, contract) !== false) return equity >= 0n;
  const after = amounts.withLots(account, contract, direction * fill.size);
  if (amounts.isCovered(after)) {
    const cash = account.cash - direction * fill.size * fill.price * contract.tickValue - max(0n, fee);
    const closed = fill.size <= reducible(party) ? fill.size : 0n;
    return rules?.coverStands({ ...after, cash }, { series: contract, longs, closed, loss: equityOf(account) - equity }) === true;
  }
  const initial = amounts.initialOf(amounts.withoutOrders(after), (each) => (each === contract ? longs : each.longs));
  const doubtful = fill.size > reducible(party) ? doubtfulLossOf(model, account) : 0n;
  if (!has(party, "forced") && equity >= initial + doubtful) return true;
  const isReducing = fill.size <= reducible(party) && equity >= 0n;
  if (isReducing && maintenanceOf(after) > maintenanceOf(account)) {
    model.reach("X97 a reduction would raise the margin");
    return false;
  }
  const isChecked = model.context.changes.fillsKeepInitial && isReducing && !has(party, "forced");
  if (isChecked && equity * amounts.initialOf(amounts.withoutOrders(account)) < equityOf(account) * initial) return false;
  const keepsHealth = isReducing && equity * maintenanceOf(account) >= equityOf(account) * maintenanceOf(after);
  model.reach(keepsHealth ? "X35 fill reduces" : isReducing ? "X35 fill would lower h" : "X35 fill lacks margin");
  return keepsHealth;
}

type Role = "taker" | "maker" | "auction";

/** An option's fee follows its forward, up to an eighth of the premium (X97). */
function feeOf(party: Party, fill: Fill, role: Role): bigint {
  const { contract } = party;
  if (!amounts.isOption(contract)) return feeAt(party, fill, role);
  return min(feeAt(party, { ...fill, price: amounts.forwardOf(contract) }, role), (fill.size * fill.price * contract.tickValue) / 8n);
}

function feeAt(party: Party, fill: Fill, role: Role): bigint {
  const { contract } = party;
  const offers = [contract.terms, ...party.tiers];
  const takerPpm = Math.min(...offers.map((each) => each.takerPpm));
  const makerPpm = Math.min(...offers.map((each) => each.makerPpm - each.rebatePpm));
  const value = fill.size * fill.price * contract.tickValue;
  if (party.account.mode === "fund") return 0n;
  if (has(party, "forced")) return min((value * amounts.maintenanceRateOf(contract)) / (5n * MILLION), max(0n, equityAfter(party, fill)));
  if (role === "auction") return (value * max(0n, BigInt(takerPpm + makerPpm))) / (2n * MILLION);
  return (value * BigInt(role === "taker" ? takerPpm : makerPpm)) / MILLION;
}

/** Of the buyer and of the seller. */
function feesOf([buyer, seller]: readonly [Party, Party], fill: Fill, taker: number): readonly [bigint, bigint] {
  if (taker !== EVENT_TAKERS.buy && taker !== EVENT_TAKERS.sell) {
    const role = taker === EVENT_TAKERS.both ? "taker" : "auction";
    return [feeOf(buyer, fill, role), feeOf(seller, fill, role)];
  }
  const isBuying = taker === EVENT_TAKERS.buy;
  const ofTaker = feeOf(isBuying ? buyer : seller, fill, "taker");
  const ofMaker = max(-ofTaker, feeOf(isBuying ? seller : buyer, fill, "maker"));
  return isBuying ? [ofTaker, ofMaker] : [ofMaker, ofTaker];
}

function mayFill(model: Model, trade: Trade, parties: readonly [Party, Party]): number {
  const [buyer, seller] = parties;
  const { contract } = buyer;
  const inOrder = trade.taker === EVENT_TAKERS.sell ? [seller, buyer] : parties;
  const cancel = (party: Party): number => (party === buyer ? CANCEL.buyer : CANCEL.seller);
  const barred = inOrder.find((party) => isBarred(model, party));
  if (barred !== undefined) return cancel(barred);
  const wanted = min(BigInt(trade.size), ...parties.filter(onlyReduces).map((party) => closable(model, party, BigInt(trade.price))));
  if (wanted < trade.size) model.reach("X70 cut when it trades");
  const size = min(wanted, max(0n, amounts.capLotsOf(contract) - contract.longs) + sum(parties, reducible));
  if (size < wanted) model.reach("X37 cap cuts a fill");
  if (model.context.changes.prepaidRemovals && size < trade.size && buyer.account === seller.account) return CANCEL.both;
  const hasOneTaker = trade.taker === EVENT_TAKERS.buy || trade.taker === EVENT_TAKERS.sell;
  if (size === 0n) return hasOneTaker ? cancel(inOrder[0] as Party) : CANCEL.both;
  const fill = { size, price: BigInt(trade.price) };
  const fees = feesOf(parties, fill, trade.taker);
  const longs =
    contract.longs + sum(parties, ({ position, direction }) => max(0n, position.size + direction * size) - max(0n, position.size));
  const { account } = buyer;
  const isOwn = account === seller.account && rulesOf(buyer) !== undefined;
  if (isOwn) model.reach("X97 own orders meet");
  if (isOwn && equityOf(account) - fees[0] - fees[1] < amounts.initialOf(amounts.withoutOrders(account))) return CANCEL.both;
  const isAuction = !hasOneTaker && trade.taker !== EVENT_TAKERS.both;
  const failing = inOrder.find((party) => !stands(model, party, fill, { fee: fees[party === buyer ? 0 : 1], longs, isAuction }));
  return failing === undefined ? Number(size) : cancel(failing);
}

function fill(model: Model, trade: Trade, parties: readonly [Party, Party]): void {
  const { store } = model;
  const [buyer, seller] = parties;
  const { contract } = buyer;
  const size = BigInt(trade.size);
  const price = BigInt(trade.price);
  const [buyerFee, sellerFee] = feesOf(parties, { size, price }, trade.taker);
  const equities = parties.map((party) => equityAfter(party, { size, price }));
  const sides = [[buyer, buyerFee, trade.buyerOpen] as const, [seller, sellerFee, trade.sellerOpen] as const];
  for (const [party, , open] of model.context.changes.boundedLiquidations ? sides : []) {
    if (has(party, "forced")) store.begunLots.set(party.account, min(BigInt(open), closable(model, party, price)) - size);
  }
  if (model.context.changes.reduceOnlyEnds && buyer.account === seller.account && reducible(buyer) > 0n) sides.reverse();
  for (const [party, fee, open] of sides) {
    const filled = { market: trade.market, id: party === buyer ? trade.buyerId : trade.sellerId, size: trade.size };
    if (open !== trade.size || model.context.markets.openOrderCount(party.account.slot) > 1) checkExposure(model, party.account);
    beforeFill(model, party.account, filled);
    change(model, party.account, contract, { lots: party.direction * size, price });
    addOpen(model, party, -size, open === trade.size ? -1 : 0);
    afterFill(model, party.account, filled);
    trade[party === buyer ? "hasBuyerClosed" : "hasSellerClosed"] = endsReducers(model, party.account, contract, party.direction * size);
    credit(model, party.account, -fee);
    noteLoss(model, party.account, equities[party === buyer ? 0 : 1]);
    if (fee < 0n) model.reach("X91 rebate");
    if (has(party, "triggered")) model.reach("X70 trigger trades");
    if (has(party, "triggered") && !has(party, "immediateOrCancel")) model.reach("X236 stop-limit trades");
    if (party.tiers.length > 0) model.reach("X239 fill in a tier");
    if (has(party, "forced")) model.reach(party.account.mode === "fund" ? "X45 fund trades on the book" : "X43 forced fill");
  }
  if (trade.taker >= EVENT_TAKERS.both)
    model.reach(trade.taker === EVENT_TAKERS.both ? "X91 fill in the middle" : "X91 fill in an auction");
  const forced = parties.filter((party) => has(party, "forced"));
  const ofFund = forced.length > 0 ? buyerFee + sellerFee : (buyerFee + sellerFee) / 5n;
  const { pool } = contract;
  credit(model, contract.fund, ofFund);
  const liquidated = pool.liquidated + BigInt(forced.filter(({ account }) => account.mode !== "fund").length);
  store.set(pool, { fees: pool.fees + buyerFee + sellerFee - ofFund, liquidated });
  if (forced.length > 0) store.set(contract, { forcedLots: contract.forcedLots + size });
  if (model.context.changes.volumeUpToForward && amounts.isOption(contract))
    trade.volumePrice = Number(min(price, amounts.forwardOf(contract)));
  Object.assign(trade, { buyerFee: Number(buyerFee), sellerFee: Number(sellerFee) });
}

function covered(model: Model, party: Party, { size: asked, price }: Fill): bigint {
  if (isBarred(model, party)) return 0n;
  const size = onlyReduces(party) ? min(asked, closable(model, party, price)) : asked;
  if (has(party, "forced") && (size === 0n || !model.context.changes.screenedLiquidations)) return size;
  const { contract } = party;
  const terms = { fee: feeOf(party, { size, price }, "auction"), longs: contract.longs, isAuction: true };
  if (size <= amounts.lotsMaxOf(contract) + reducible(party) && stands(model, party, { size, price }, terms)) return size;
  model.reach(has(party, "reduceOnly") ? "X70 limit too wide for an auction" : "X35 not covered in an auction");
  return 0n;
}
