/** Replays recorded prices, one block a second, against accounts of recorded sizes. Each price series is the index of one contract. After
 *  every block MC1, MC4 and MC5 must hold, and X46 may have acted only where a fund would have passed its floor.
 *
 *  The rest is assumed. Three of five positions are long, leverage is spread evenly from 1 to the limit, and every tenth account holds two
 *  contracts, about half of them on opposite sides. A dealer takes the other side of the imbalance, and each fund starts with 2 % of open
 *  interest. Buyers bid for a fixed share of that open interest every second, 0.5 % below the index, and offer as much above it. A
 *  backstop stands by with ten seconds of theirs. */

import { createStream } from "../../../../chaos/trace/streams.ts";
import type { ActiveModule } from "../../../../ledger/modules/interface.ts";
import type { ExecutionResult } from "../../../../types/application.ts";
import { LATEST_REVISION } from "../../../../types/revisions.ts";
import { decodeMarketEvents } from "../../../types/markets/market_event.ts";
import { MARGIN_LIMITS } from "../limits.ts";
import { Chain, type Sending } from "./chain.ts";
import { type CrashMarket, crashMarketOf, FIRST_INDEX, UNIT } from "./crash_market.ts";
import { type ContractRows, findFailure, fundingSince, type Holder, Holdings, type Id, nameOf } from "./invariants.ts";
import { divideUp, SUM_SCALE, sum } from "./model/amounts.ts";
import { eventsOf, type MarginEvent, marginOf } from "./tables.ts";
import { MarginTestOracle } from "./test_oracle.ts";

export interface CrashSetting {
  /** For each contract, the price of each second. All have one length. */
  readonly prices: readonly (readonly number[])[];
  /** The values of positions, in units. They are drawn in random order, and again if there are too few. */
  readonly sizes: readonly number[];
  readonly accounts: number;
  /** The share of open interest that buyers absorb in a second. With 0 there is no backstop either. */
  readonly buyersShare: number;
  /** The share of the accounts that are long in one contract and short in another, beside those that are so by chance. */
  readonly hedgedShare?: number;
  /** The latest unless given. */
  readonly revision?: number;
  readonly seed: number;
  /** Also compare with the model, which scans all accounts several times a second. */
  readonly hasModel?: boolean;
  readonly onSecond?: (second: number) => void;
}

/** Money is in units. */
export interface CrashSummary {
  readonly seconds: number;
  /** Those with a position at the start. */
  readonly accounts: number;
  /** Those of them with a long and a short position. */
  readonly hedged: number;
  readonly openInterest: number;
  /** Forced fills, takeovers, accounts that passed to a fund, what they lacked, and positions that X46 cut. */
  readonly liquidated: number;
  readonly takenOver: number;
  readonly bankrupt: number;
  readonly fundPaid: number;
  readonly deleveraged: number;
  readonly deleveragingSeconds: number;
  /** What the funds lack at the end. One fund's gain does not offset another's loss. */
  readonly fundsLost: number;
  /** What deleveraged positions would have gained in the move that closed them, less what the funds paid for them. */
  readonly deleveragedLost: number;
  /** The equity at the end of the accounts that were bankrupt at some time. */
  readonly bankruptKept: number;
  /** The least that a fund ever had, as a share of the gift with which it began. */
  readonly fundShareMin: number;
  /** Describes the first violation. */
  readonly error: string | undefined;
}

/** The accounts that events name are read after each block, and all of them after so many. */
const FULL_READ_BLOCKS = 60;

export function replayCrash(setting: CrashSetting): CrashSummary {
  const market = crashMarketOf(setting, createStream(setting.seed, "crash"));
  const run = new CrashRun(market, setting);
  const seconds = setting.prices[0]?.length ?? 0;
  const indicesAt = (second: number): readonly number[] =>
    setting.prices.map((series) => Math.max(1, Math.round((FIRST_INDEX * (series[second] as number)) / (series[0] as number))));
  let error: string | undefined;
  for (const sendings of market.opening) error ??= run.open(sendings, indicesAt(0));
  const { holdings } = run;
  const books = market.traders.map((owner) => holdings.holders.get(nameOf({ owner, subaccount: 0 }))?.positions ?? []);
  const accounts = books.filter(({ length }) => length > 0).length;
  const hedged = books.filter((book) => book.some(({ size }) => size > 0n) && book.some(({ size }) => size < 0n)).length;
  const openInterest = [...holdings.contracts.values()].reduce((total, { longs }) => total + longs, 0);
  const fundsOf = (): readonly number[] => [...holdings.contracts.values()].map((each) => Number(holdings.equityOf(holdings.fundOf(each))));
  const firstFloors = [...holdings.contracts.values()].map(({ floor }) => floor);
  const firstFunds = fundsOf();
  let second = 0;
  let fundShareMin = 1;
  for (; second < seconds && error === undefined; second++) {
    error = run.step(indicesAt(second), { readsAll: second % FULL_READ_BLOCKS === 0 || second === seconds - 1 });
    error &&= `second ${second}: ${error}`;
    fundShareMin = Math.min(fundShareMin, ...fundsOf().map((equity, at) => 0.75 * (equity / (firstFloors[at] as number))));
    setting.onSecond?.(second);
  }
  const { liquidated = 0, takenOver = 0, bankrupt = 0, fundPaid = 0, deleveraged = 0 } = holdings.pools[0] ?? {};
  const counts = { liquidated, takenOver, bankrupt, fundPaid: Math.round(fundPaid / UNIT), deleveraged };
  const fundsLost = fundsOf().reduce((lost, equity, at) => lost + Math.max(0, (firstFunds[at] as number) - equity), 0);
  const losses = { fundsLost: Math.round(fundsLost / UNIT), deleveragedLost: Math.round(run.deleveragedLost / UNIT) };
  const kept = sum([...run.bankrupt], (name) => holdings.equityOf(holdings.holders.get(name) as Holder));
  const rest = { deleveragingSeconds: run.deleveragingSeconds, bankruptKept: Math.round(Number(kept) / UNIT), fundShareMin };
  return { seconds: second, accounts, hedged, openInterest, ...counts, ...losses, ...rest, error };
}

class CrashRun {
  readonly holdings = new Holdings();
  deleveragingSeconds = 0;
  deleveragedLost = 0;
  readonly bankrupt = new Set<string>();
  readonly #market: CrashMarket;
  readonly #chain: Chain;
  readonly #testOracle: MarginTestOracle | undefined;
  #bySlot = new Map<number, Id>();
  /** What the last block reported. */
  #indices: readonly number[] = [];

  constructor(market: CrashMarket, { hasModel = false, revision = LATEST_REVISION }: CrashSetting) {
    this.#market = market;
    this.#chain = new Chain({ ...market.setting, revision });
    this.#testOracle = hasModel ? new MarginTestOracle((model) => this.#chain.openTwin(model), MARGIN_LIMITS) : undefined;
  }

  get #module(): ActiveModule {
    return marginOf(this.#chain.ledger) as ActiveModule;
  }

  open(sendings: readonly Sending[], indices: readonly number[]): string | undefined {
    const { result, error } = this.#execute(sendings, indices);
    const failed = result.receipts.slice().find(({ code }) => code !== 0);
    this.#bySlot = new Map([...this.holdings.readAll(this.#module).holders.values()].map((holder) => [holder.slot, holder]));
    return error ?? (failed && `a transaction that opens the positions failed with the codes ${failed.operationCodes.join(", ")}`);
  }

  step(indices: readonly number[], { readsAll }: { readonly readsAll: boolean }): string | undefined {
    const { holdings } = this;
    const contracts = [...holdings.contracts.values()];
    const before = contracts.map((contract, at) => {
      const fund = holdings.fundOf(contract);
      return { contract, fund, equity: holdings.equityOf(fund), index: this.#indices[at] as number };
    });
    const { result, error } = this.#execute(this.#market.quotesAt(contracts, this.#indices), indices);
    const events = eventsOf(result);
    if (readsAll) holdings.readAll(this.#module);
    else holdings.read(this.#module, this.#changedBy(result, events, before));
    const closings = events.filter((event) => event.name === "positionClosed");
    for (const closing of closings) if (closing.why === "bankrupt") this.bankrupt.add(nameOf(closing));
    const cuts = closings.filter(({ why }) => why === "deleveraged");
    if (cuts.length > 0) this.deleveragingSeconds++;
    for (const { market, side, size, price, grains } of cuts) {
      const { mark, tickValue } = holdings.contracts.get(market) as ContractRows;
      this.deleveragedLost += (side === "sell" ? size : -size) * (mark - price) * tickValue - grains;
    }
    const early = before.find((each) => isDeleveragedEarly(each, holdings.contracts.get(each.contract.market) as ContractRows, events));
    return error ?? holdings.findError(this.#chain.ledger) ?? (early && `X46: the fund of market ${early.contract.market} could have paid`);
  }

  #execute(sendings: readonly Sending[], indices: readonly number[]) {
    const chain = this.#chain;
    const prices = indices.map((price, at) => ({ feed: at + 1, price }));
    const block = chain.blockOf({ afterMs: 1_000, open: [...sendings, ...chain.reports(prices, 1_000)] });
    const result = chain.execute(block);
    this.#indices = indices;
    return { result, error: findFailure(chain.ledger, result) ?? this.#testOracle?.follow(chain.ledger, block, result) };
  }

  #changedBy(result: ExecutionResult, events: readonly MarginEvent[], funds: readonly FundBefore[]): Iterable<Id> {
    const fills = (decodeMarketEvents(result.events?.bytes ?? new Uint8Array(0)) ?? []).filter((event) => event.type === "fill");
    const ids = [
      ...funds.map(({ fund }) => fund),
      ...fills.flatMap(({ buyer, seller }) => [buyer, seller].map(({ subaccount }) => this.#bySlot.get(subaccount) as Id)),
      ...events.filter((event) => event.name === "positionClosed" || event.name === "positionTaken"),
    ];
    return new Map(ids.map((id) => [nameOf(id), id])).values();
  }
}

interface FundBefore {
  readonly contract: ContractRows;
  readonly fund: Holder;
  readonly equity: bigint;
  /** Of the block. */
  readonly index: number;
}

/** X46: whether the contract was deleveraged although its fund, with the bankrupt accounts until then, would have stayed at its floor. */
function isDeleveragedEarly({ contract, fund, equity, index }: FundBefore, after: ContractRows, events: readonly MarginEvent[]): boolean {
  const closings = events.filter((event) => event.name === "positionClosed").filter(({ market }) => market === contract.market);
  const first = closings.findIndex(({ why }) => why === "deleveraged");
  if (first < 0) return false;
  const passed = closings.slice(0, first);
  const size = sum(fund.positions, (each) => each.size) + sum(passed, (each) => BigInt(each.side === "sell" ? each.size : -each.size));
  const move = size * BigInt((index - contract.mark) * contract.tickValue);
  const funding = divideUp(size * fundingSince(after, contract.fundingSum), SUM_SCALE);
  return equity + sum(passed, ({ grains }) => BigInt(grains)) + move - funding >= after.floor;
}
