/** Random operations for the comparison. They look at the model's state, so that most succeed and many lie exactly at a bound. Accounts
 *  borrow as much as they may, and two rich traders make the markets. */

import { slotsOf } from "../../../../chaos/modules/slots.ts";
import type { Stream } from "../../../../chaos/trace/streams.ts";
import type { AccountId } from "../../../../types/ids.ts";
import { encodeMarketOperation, type MarketOperation } from "../../../../types/markets/market_operation.ts";
import { OPERATION_FLAG_LINKED, type Operation } from "../../../../types/transactions/transaction.ts";
import { ALL_MARKETS, SENT_ORDER_ID_FIRST } from "../../../types/markets/markets.ts";
import { margin } from "../api.ts";
import { type Call, callForVersion } from "../earlier/wire.ts";
import { encodePayments } from "../wire/repayments.ts";
import { NO_TRIGGER_OPTIONS } from "../wire/trigger_options.ts";
import { GUARDIAN, personOf, type Sending, VENUE } from "./chain.ts";
import * as amounts from "./model/amounts.ts";
import { narrowed, withdrawableOf } from "./model/rows.ts";
import type { Account, Contract, Input, Store, Terms } from "./model/store.ts";

export const TRADERS = Array.from({ length: 6 }, (_, index) => personOf(`trader ${index}`));
export const AGENT = personOf("agent");
/** Each trader opens these subaccounts. The last holds spot money for top-ups. */
export const SUBACCOUNTS = [0, 1, 2, 3];
export const SPOT = 3;
const MAKERS = TRADERS.slice(0, 2);

/** One draw: who acts, in which contract. */
interface Sampler {
  readonly stream: Stream;
  readonly store: Store;
  readonly timeMs: number;
  readonly sender: AccountId;
  readonly subaccount: number;
  readonly account: Account | undefined;
  readonly contract: Contract;
  /** The contract's, or rarely one that does not exist. */
  readonly market: number;
}

type Drawer = (draw: Sampler) => readonly Operation[];

const call = <Name extends keyof typeof margin.operations>(name: Name, input: Input<Name>) =>
  slotsOf(margin, name, narrowed({ ...input }) as never);
const onBook = (operation: MarketOperation): readonly Operation[] => [encodeMarketOperation(operation)];
const unitsOf = ({ stream, contract }: Sampler, most: number): bigint =>
  BigInt(Math.floor(Number(contract.pool.unit) * most ** (0.4 + 0.6 * stream.real())));
const lotsOf = ({ contract }: Sampler, grains: bigint): number =>
  Number(amounts.min(2n ** 31n, grains / (amounts.lotNotionalOf(contract) || 1n))) || 1;
/** The bound itself, one beyond it, or a part of it. */
const around = ({ stream }: Sampler, bound: bigint): bigint => amounts.max(0n, stream.pick([bound, bound, bound + 1n, bound / 2n]));
const priceOff = ({ contract }: Sampler, share: number): number =>
  Math.min(2 ** 30 - 1, Math.max(1, Math.round(Number(contract.mark) * (1 + share))));
const sizeOf = ({ account, contract }: Sampler): bigint => (account === undefined ? 0n : amounts.positionOf(account, contract).size);
const rarely = <Value>({ stream }: Sampler, usual: Value, odd: Value): Value => (stream.chance(0.04) ? odd : usual);

function place(draw: Sampler): readonly Operation[] {
  const { stream, account, contract, subaccount, market } = draw;
  const isReduceOnly = stream.chance(0.15);
  const isClosing = sizeOf(draw) !== 0n && stream.chance(isReduceOnly ? 0.9 : 0.3);
  const side = (isClosing ? sizeOf(draw) < 0n : stream.chance(0.5)) ? "buy" : "sell";
  const free = account === undefined || contract.mark === 0n ? 0n : amounts.freeMarginOf(account);
  const affordable = free === 0n ? 0n : (free * amounts.MILLION) / amounts.initialRateOf(contract);
  const closing = amounts.abs(sizeOf(draw)) * amounts.lotNotionalOf(contract);
  const value = isClosing ? closing : stream.pick([affordable, (affordable * 9n) / 10n, (affordable * 4n) / 5n, unitsOf(draw, 3_000)]);
  const size = lotsOf(draw, around(draw, amounts.min(value, 30_000n * contract.pool.unit))) + Number(stream.chance(0.1));
  const mode = stream.pick(
    isReduceOnly ? (["limit", "postOnly"] as const) : (["limit", "immediateOrCancel", "immediateOrCancel"] as const),
  );
  const price = priceOff(draw, (side === "buy" ? 1 : -1) * stream.pick([-0.01, 0.002, 0.006, 0.006, 0.08]) * 2 * stream.real());
  const tillMs = draw.timeMs + stream.between(1_000, 30_000);
  return onBook({ type: "place", subaccount, market, side, mode, price, size, tillMs, id: stream.below(24), isReduceOnly });
}

/** Offers a part of the position far from the mark. */
function panic(draw: Sampler): readonly Operation[] {
  const { stream, subaccount, market } = draw;
  const [side, share] = sizeOf(draw) < 0n ? (["buy", 0.1] as const) : (["sell", -0.1] as const);
  const terms = { price: priceOff(draw, share * stream.real()), size: Number(amounts.abs(sizeOf(draw)) / 4n) + 1 };
  return onBook({
    type: "place",
    subaccount,
    market,
    side,
    mode: stream.pick(["postOnly", "limit"] as const),
    ...terms,
    tillMs: draw.timeMs + 5_000,
    id: 24,
    isReduceOnly: true,
  });
}

function quote(draw: Sampler): readonly Operation[] {
  const { stream, subaccount, market } = draw;
  const skew = stream.pick([0, 0, 0, 0, 0.02, 0.2]) * (stream.real() - 0.5);
  const spread = stream.pick([0.002, 0.004, 0.02]);
  const [bidSize, askSize] = [0, 1].map(() => lotsOf(draw, unitsOf(draw, 80_000))) as [number, number];
  const prices = { bid: priceOff(draw, skew - spread), ask: priceOff(draw, skew + spread) + 1 };
  const tillMs = draw.timeMs + stream.between(2_000, 20_000);
  return onBook({ type: "quote", subaccount, market, layer: stream.below(3), ...prices, bidSize, askSize, tillMs, number: 0 });
}

function deposit(draw: Sampler): readonly Operation[] {
  const { stream, account, contract, sender, subaccount } = draw;
  const isMaker = MAKERS.includes(sender) && subaccount !== 1;
  const isRich = account !== undefined && amounts.equityOf(account) > (isMaker ? 300_000n : 1_500n) * account.pool.unit;
  const grains = isRich ? 1n : unitsOf(draw, isMaker ? 400_000 : 4_000);
  const odd = stream.pick([0n, 2n ** 51n - contract.pool.held, 2n ** 53n - 1n]);
  return call("deposit", { subaccount, asset: rarely(draw, contract.pool.asset, stream.below(4)), grains: rarely(draw, grains, odd) });
}

function outflowOf(draw: Sampler): bigint {
  const { stream, account, sender, timeMs } = draw;
  if (account === undefined || (MAKERS.includes(sender) && stream.chance(0.8))) return unitsOf(draw, 100);
  return around(draw, stream.chance(0.5) ? amounts.spareOf(account) : withdrawableOf(draw.store, account, timeMs));
}

/** X261 to X265: a closing order, a persistent stop, or an entry with its exits, which may pass to another order. */
function placeExits(draw: Sampler): readonly Operation[] {
  const { stream, subaccount, market } = draw;
  const isLong = rarely(draw, sizeOf(draw) >= 0n, sizeOf(draw) < 0n);
  const priceOf = (gain: number): number => priceOff(draw, isLong ? gain : -gain);
  const entryId = stream.below(24);
  const size = lotsOf(draw, unitsOf(draw, 1_000));
  const closing = { subaccount, market, side: isLong ? "sell" : "buy", size, isReduceOnly: true } as const;
  const order = { ...closing, type: "place", id: entryId, tillMs: draw.timeMs + 5_000 } as const;
  if (stream.chance(0.15)) return onBook({ ...order, mode: "immediateOrCancel", price: priceOf(-0.02), size: 2 ** 16 });
  const isExit = stream.chance(0.7);
  const exits = (["stop", "takeProfit"] as const).flatMap((kind) => {
    const gain = kind === "stop" ? -0.003 : 0.003;
    const prices = { triggerPrice: priceOf(gain), limit: priceOf(gain - stream.pick([0.004, 0.03])) };
    const persists = stream.chance(0.8);
    const options = { persists, rests: rarely(draw, !persists, persists), followsPosition: stream.chance(isExit ? 0.02 : 0.5), isExit };
    return call("placeTriggerOrder", { ...closing, ...prices, ...options, id: stream.below(64), kind, entryId: isExit ? entryId : 0 });
  });
  if (!isExit) return exits;
  const entry = onBook({
    ...order,
    side: isLong ? "buy" : "sell",
    isReduceOnly: false,
    mode: "limit",
    price: priceOf(stream.pick([-0.002, 0.01])),
  });
  return [
    ...entry,
    ...exits,
    ...(stream.chance(0.1) ? call("moveExits", { subaccount, market, entryId, newEntryId: stream.below(24) }) : []),
  ];
}

function placeTrigger(draw: Sampler): readonly Operation[] {
  const { stream, subaccount, market } = draw;
  if (draw.store.hasRevision2 && draw.store.version > 1 && stream.chance(0.5)) return placeExits(draw);
  const isReduceOnly = stream.chance(0.5);
  const side = (isReduceOnly ? sizeOf(draw) < 0n : stream.chance(0.5)) ? "buy" : "sell";
  const kind = stream.pick(["stop", "takeProfit"] as const);
  const away = ((kind === "stop") === (side === "buy") ? 1 : -1) * stream.pick([0, 0.003, 0.003, 0.01, 0.04]);
  const prices = { triggerPrice: priceOff(draw, away), limit: rarely(draw, priceOff(draw, away + (side === "buy" ? 0.03 : -0.03)), 0) };
  const size = rarely(draw, lotsOf(draw, unitsOf(draw, 5_000)), stream.below(2));
  const rests = sometimesInRevision1(draw, 0.4);
  if (rests) prices.limit = stream.pick([prices.limit, prices.triggerPrice]);
  return inEitherForm(draw, {
    name: "placeTriggerOrder",
    input: { subaccount, id: stream.below(6), market, side, kind, isReduceOnly, ...prices, size, ...NO_TRIGGER_OPTIONS, rests },
  });
}

/** X240: a third of the calls take the encoding of version 1 on later versions too. Choosing draws nothing, so that a seed sends the
 *  same calls to every version. */
function inEitherForm({ store, timeMs }: Sampler, meant: Call): readonly Operation[] {
  const { name, input } = callForVersion(meant, (timeMs + store.sequence) % 3 === 0 ? 1 : store.version);
  return slotsOf(margin, name, input);
}

/** It draws nothing in revision 0, so the runs of that revision stay as they are. */
const sometimesInRevision1 = ({ store, stream }: Sampler, chance: number): boolean => !store.hasAllowance && stream.chance(chance);

/** X236, X237, X238: it may also name a stop-limit that has fired, reduce an order, or set the dead man's switch. */
function cancel(draw: Sampler): readonly Operation[] {
  const { stream, store, subaccount, market, timeMs } = draw;
  if (sometimesInRevision1(draw, 0.1)) return onBook({ type: "cancelAfterTime", subaccount, timeMs: timeMs + stream.between(0, 20_000) });
  const id = sometimesInRevision1(draw, 0.3) ? SENT_ORDER_ID_FIRST + 2 ** 32 + stream.below(store.sequence + 1) : stream.below(24);
  const keptSize = sometimesInRevision1(draw, 0.6) ? lotsOf(draw, unitsOf(draw, 100)) : 0;
  return onBook({ type: "cancel", subaccount, market, id, openSize: 0, keptSize });
}

function cancelTrigger({ stream, account, subaccount, market }: Sampler): readonly Operation[] {
  const trigger = stream.pick([...(account?.triggers ?? []), { market, id: stream.below(6) }]);
  return call("cancelTrigger", { subaccount, market: trigger.market, id: trigger.id });
}

function takeOver(draw: Sampler): readonly Operation[] {
  const { stream, store, subaccount } = draw;
  const weak = store.accounts.filter((each) => each.pool === draw.contract.pool && amounts.isBelowMaintenance(each));
  const { id, positions } = stream.pick(weak.length > 0 && stream.chance(0.9) ? weak : store.accounts);
  const least = amounts.divideUp(1_000n * draw.contract.pool.unit * amounts.MILLION, amounts.notionalOf(positions) || 1n);
  const sharePpm = stream.pick([1_000_000, 1_000_000, stream.below(1_000_000), Number(amounts.min(least, 1_000_001n))]);
  return call("takeOver", { subaccount, owner: id.owner, target: rarely(draw, id.subaccount, 9), sharePpm: rarely(draw, sharePpm, 0) });
}

function emptyAndClose({ subaccount, account }: Sampler): readonly Operation[] {
  const grains = account === undefined ? 0n : amounts.max(0n, account.cash);
  return [...call("move", { subaccount, to: subaccount ^ 1, grains }), ...call("closeAccount", { subaccount })];
}

function appointAgent(draw: Sampler): readonly Operation[] {
  const { stream, subaccount } = draw;
  const rights = stream.pick(["cancel", "trade", "trade"] as const);
  const market = stream.pick([ALL_MARKETS, ALL_MARKETS, draw.market]);
  return onBook({ type: "agentSet", subaccount, key: AGENT, rights, market, tillMs: 0 });
}

function termsOf(draw: Sampler): Terms {
  const { stream } = draw;
  const [makerPpm, rebatePpm] = rarely<readonly [number, number]>(draw, stream.chance(0.5) ? [100, 0] : [0, 200], [100, 100]);
  const initialPpm = rarely(draw, stream.pick([50_000, 100_000, 100_000, 133_333, 500_000]), stream.pick([49_999, 500_001]));
  const capUnits = rarely(draw, stream.pick([200_000, 2_000_000, 2_000_000]), stream.pick([0, 2 ** 32 - 1]));
  return {
    initialPpm,
    capUnits,
    takerPpm: rarely(draw, stream.pick([450, 3_001]), stream.pick([100, 10_000, 10_001])),
    makerPpm,
    rebatePpm,
  };
}

function openContract(draw: Sampler): readonly Operation[] {
  const { stream } = draw;
  const listing = { feed: stream.between(1, 5), asset: rarely(draw, stream.between(1, 2), 3) };
  const steps = {
    lot: rarely(draw, stream.pick([1, 3]), 2 ** 40),
    sizeDecimals: stream.pick([1, 1, 1, 1, 9]),
    tick: stream.pick([1, 1, 5]),
  };
  return call("openContract", { ...listing, ...steps, ...termsOf(draw) });
}

function marketSet({ stream, market }: Sampler): readonly Operation[] {
  const state = stream.chance(0.93) ? "open" : stream.pick(["cancelsOnly", "noTakers"] as const);
  return onBook({ type: "marketSet", market, state, ...(stream.chance(0.03) ? { batchMs: stream.pick([1, 5_000]) } : {}) });
}

/** Leaves some contracts, since every draw needs one. */
const settle = ({ market, store }: Sampler) =>
  call("settleContract", { market: store.contracts.filter(({ status }) => status !== "settling").length > 3 ? market : 0 });

/** A gift to each fund in turn, and a repayment around the cap of X283, which is sent twice. */
function repay(draw: Sampler): readonly Operation[] {
  const { stream, store } = draw;
  return store.contracts.flatMap(({ market, fund, pool }) => {
    const grains = Number(around(draw, (amounts.equityOf(fund) + pool.unit) / stream.pick([2n, 20n])));
    const payments = encodePayments([{ ...stream.pick(store.accounts.filter((each) => each.pool === pool)).id, grains }]);
    const repayment = call("repayFromFund", { market, asset: rarely(draw, pool.asset, 3), payments });
    return [...call("giveToFund", { market, grains: pool.unit }), ...repayment, ...repayment];
  });
}

/** A cap, or a freeze of profit. */
function lowerCap(draw: Sampler): readonly Operation[] {
  const { stream, market } = draw;
  if (!sometimesInRevision1(draw, 0.3)) return call("lowerCap", { market, capUnits: stream.pick([20_000, 1_500_000, 1_900_000]) });
  return inEitherForm(draw, { name: "freezeProfits", input: { seconds: stream.pick([0, 600, 86_400, 86_400, 604_801]) } });
}

/** A contract's terms, the time that profit waits, or a fee tier. */
function setTerms(draw: Sampler): readonly Operation[] {
  const terms = termsOf(draw);
  const seconds = sometimesInRevision1(draw, 0.3) ? draw.stream.pick([3_540, 3_600, 3_600, 3_601, 3_660]) : undefined;
  if (sometimesInRevision1(draw, 0.4)) return changeFeeTier(draw, terms);
  if (seconds === undefined) return call("setTerms", { market: draw.market, ...terms });
  return inEitherForm(draw, { name: "setProfitWait", input: { seconds } });
}

function changeFeeTier(draw: Sampler, { makerPpm, rebatePpm }: Terms): readonly Operation[] {
  const { stream } = draw;
  const action = stream.pick(["set", "set", "set", "set", "remove", "malformed"]);
  const fromUnits = stream.pick([0, 100, 1_000, 1_000, 20_000]);
  const setting: Call = { name: "setFeeTier", input: { fromUnits, takerPpm: stream.pick([200, 300, 3_000]), makerPpm, rebatePpm } };
  if (action === "malformed") return call("setTerms", { ...(callForVersion(setting, 1).input as Input<"setTerms">), initialPpm: 2 });
  // The venue seldom acts, so each change also adds a tier below the others and removes it again.
  const lowest: Call = { name: "setFeeTier", input: { ...setting.input, fromUnits: 1 } };
  const removal = (units: number): Call => ({ name: "removeFeeTier", input: { fromUnits: units } });
  return [lowest, action === "set" ? setting : removal(fromUnits), removal(1)].flatMap((each) => inEitherForm(draw, each));
}

function weighted(table: readonly (readonly [weight: number, Drawer])[]): readonly Drawer[] {
  return table.flatMap(([weight, drawer]) => new Array<Drawer>(weight).fill(drawer));
}

const OF_TRADERS = weighted([
  [60, place],
  [6, quote],
  [16, deposit],
  [10, (draw) => call("withdraw", { subaccount: draw.subaccount, grains: outflowOf(draw) })],
  [4, (draw) => call("move", { subaccount: draw.subaccount, to: draw.stream.below(5), grains: outflowOf(draw) })],
  [2, ({ stream, subaccount }) => call("setMode", { subaccount, mode: stream.chance(0.2) ? "isolated" : "cross" })],
  [2, emptyAndClose],
  [
    1,
    (draw) => call("setTopUp", { subaccount: draw.subaccount, source: draw.stream.pick([SPOT, SPOT, 1, 9]), grains: unitsOf(draw, 200) }),
  ],
  [12, placeTrigger],
  [3, cancelTrigger],
  [8, takeOver],
  [
    3,
    (draw) =>
      call("takeFromFund", {
        subaccount: draw.subaccount,
        market: draw.market,
        size: rarely(draw, lotsOf(draw, unitsOf(draw, 50_000)), 0),
      }),
  ],
  [2, (draw) => call("setBackstop", { subaccount: draw.subaccount, grains: draw.stream.chance(0.7) ? 0n : unitsOf(draw, 20_000) })],
  [1, (draw) => call("giveToFund", { market: draw.market, grains: rarely(draw, unitsOf(draw, 60), 0n) })],
  [1, ({ stream, subaccount }) => onBook({ type: "orderLimitSet", subaccount, units: stream.pick([0, 0, 0, 0, 1_000]) })],
  [1, ({ stream }) => call("collectFees", { asset: stream.between(1, 3) })],
  [3, cancel],
  [2, ({ subaccount }) => onBook({ type: "cancelAll", subaccount, market: ALL_MARKETS, sides: "both" })],
  [1, (draw) => onBook({ type: "deposit", subaccount: SPOT, asset: draw.contract.pool.asset, grains: Number(unitsOf(draw, 500)) })],
  [1, (draw) => draw.stream.pick([openContract, setTerms, lowerCap, settle, appointAgent])(draw)],
]);

const OF_MAKERS = [...OF_TRADERS, ...weighted([[220, quote]])];

const OF_VENUE = weighted([
  [18, marketSet],
  [6, (draw) => (draw.store.version === 1 ? marketSet(draw) : [...marketSet(draw), ...repay(draw)])],
  [6, setTerms],
  [8, openContract],
  [1, lowerCap],
  [2, settle],
  [2, (draw) => [...onBook({ type: "marketSet", market: draw.market, state: "cancelsOnly" }), ...settle(draw), ...settle(draw)]],
]);

/** A transaction of one to four operations, and how many they are. */
export function randomSending(given: Pick<Sampler, "stream" | "store" | "timeMs">): Sending & { readonly count: number } {
  const { stream } = given;
  const role = stream.real();

  const owner = role < 0.02 ? VENUE : role < 0.021 ? GUARDIAN : stream.pick(TRADERS);
  const subaccount = stream.chance(0.01) ? stream.pick([SPOT, 9]) : stream.below(SPOT);
  const isMaker = MAKERS.includes(owner) && subaccount !== 1;
  const account = accountOf(given.store, owner, subaccount);
  // Owners mostly watch while their equity melts, or hardly anybody would be liquidated.
  const isStretched = account !== undefined && 3n * amounts.maintenanceOf(account) > amounts.equityOf(account);
  if (isStretched && stream.chance(0.08)) return { sender: owner, operations: panic(drawOf(given, owner, subaccount)), count: 1 };
  if (isStretched && stream.chance(0.9)) return randomSending(given);
  const drawers = owner === VENUE ? OF_VENUE : owner === GUARDIAN ? [lowerCap] : isMaker ? OF_MAKERS : OF_TRADERS;
  const sender = owner === TRADERS.at(-1) && stream.chance(0.3) ? AGENT : owner;
  const count = owner === VENUE ? 1 : stream.pick([1, 2, 3, 4]);
  const operations = Array.from({ length: count }, (_, index) => {
    const draw = drawOf(given, owner, subaccount);
    const slots = (
      draw.account === undefined && subaccount < SPOT && drawers.includes(deposit) && stream.chance(0.7) ? deposit : stream.pick(drawers)
    )(draw);
    return index < count - 1 && stream.chance(0.2) ? slots.map((slot) => ({ ...slot, flags: OPERATION_FLAG_LINKED })) : slots;
  });
  return { sender, operations: operations.flat(), count };
}

const accountOf = ({ accounts }: Store, owner: AccountId, subaccount: number): Account | undefined =>
  accounts.find(({ id }) => id.owner === owner && id.subaccount === subaccount);

/** Subaccounts 0 and 1 mostly use the first pool, and 2 the other. */
function drawOf(given: Pick<Sampler, "stream" | "store" | "timeMs">, sender: AccountId, subaccount: number): Sampler {
  const { stream, store, timeMs } = given;
  const account = accountOf(store, sender, subaccount);
  const pool = account?.pool ?? store.pools[subaccount >> 1];
  const own = [...store.contracts, ...store.series].filter((each) => each.pool === pool);
  const held = stream.chance(0.5) ? (account?.positions.map(({ contract }) => contract) ?? []) : [];
  const isAny = sender === VENUE || own.length === 0 || stream.chance(0.02);
  const contract = stream.pick(isAny ? store.contracts : held.length > 0 ? held : own);
  return { stream, store, timeMs, sender, subaccount, account, contract, market: stream.chance(0.01) ? 999 : contract.market };
}
