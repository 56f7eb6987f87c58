/** What perpetuals cost in CPU time, without signatures and parsing: a fill beside a spot fill on the same ledger, and the first block of a
 *  second for many accounts, in calm, in a crash without buyers, and when that ends in deleveraging.
 *  Run: node exchange/modules/margin/bench/margin_bench.ts [accounts] [revision] */

import process from "node:process";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import type { Handlers, ModuleState } from "../../../../ledger/modules/interface.ts";
import { medianOf } from "../../../../scripts/bench/harness.ts";
import { loadHasher } from "../../../../scripts/bench/ledger_bench.ts";
import { decodeMarketEvents } from "../../../types/markets/market_event.ts";
import { ALL_MARKETS } from "../../../types/markets/markets.ts";
import { state } from "../state/index.ts";
import { BTC, COIN, DOLLAR, MarginFixture, op, order, type Plan, SPOT, START_PRICE, USD } from "../test/margin_fixture.ts";
import { DEFAULT_CONTRACT_FEES } from "../wire/contracts.ts";

/** Of the first block of a second. `markMs` is the hook that moves the marks and does all that they cause before the transactions.
 *  `blockMs` also has the forced orders, the hashes of events and the state root. */
export interface SecondFigures {
  readonly markMs: number;
  readonly blockMs: number;
}

export interface MarginBenchReport {
  /** With the taker's order, events and the state root. */
  readonly spotFillUs: number;
  readonly perpetualFillUs: number;
  readonly perpetualOverSpot: number;
  /** Medians. */
  readonly calm: SecondFigures;
  /** The mark falls by 0.5 % in every second. Medians over the seconds in which accounts are liquidated and none is bankrupt yet. */
  readonly crash: SecondFigures;
  /** Medians over the later seconds, in each of which so many accounts pass to the fund. */
  readonly bankruptcies: SecondFigures & { readonly accounts: number };
  /** The second in which the fund reaches its floor, and every short position is cut. */
  readonly deleveraging: SecondFigures & { readonly positions: number };
}

type Hasher = Awaited<ReturnType<typeof loadHasher>>;

const ROUNDS = 15;
const TRADERS = 128;
const SUBACCOUNTS = 10;
const CRASH_TICKS = 50;
/** Where the first long at a leverage of 10 falls below maintenance margin. */
const LIQUIDATION_PRICE = 9_450;

export async function benchMargin({
  accounts,
  revision = 0,
}: {
  readonly accounts: number;
  readonly revision?: number;
}): Promise<MarginBenchReport> {
  const hasher = await loadHasher();
  return { ...measureFills(hasher, revision), ...measureSeconds(hasher, { accounts, revision }) };
}

export function cpuMsOf(work: () => void): number {
  const start = process.cpuUsage();
  work();
  const { user, system } = process.cpuUsage(start);
  return (user + system) / 1_000;
}

export const namesOf = (count: number): string[] => Array.from({ length: count }, (_, index) => `trader ${index}`);

/** Spot and perpetual take turns with the same orders. Subaccount 0 is the margin account, and subaccount 1 trades spot. */
function measureFills(hasher: Hasher, revision: number): Pick<MarginBenchReport, "spotFillUs" | "perpetualFillUs" | "perpetualOverSpot"> {
  const traders = namesOf(TRADERS);
  const fixture = new MarginFixture({ traders, hasher, revision, fees: DEFAULT_CONTRACT_FEES });
  for (const name of traders) {
    const deposits = [USD, COIN].map((asset) => ({ type: "deposit", subaccount: 1, asset, grains: 10 ** 13 }) as const);
    fixture.open(name, 1_000_000).must([name, { type: "subaccountOpen", subaccount: 1 }, ...deposits]);
  }
  const fillUsIn = (market: number, subaccount: number, round: number): number => {
    const plansOf = (count: number, orderOf: (trader: number, index: number) => Plan[1]): Plan[] =>
      traders.map((name, trader) => [name, ...Array.from({ length: count }, (_, index) => orderOf(trader, index))]);
    const rest = (trader: number, index: number): Plan[1] => {
      const distance = (1 + ((trader * 7 + index) % 60)) * (index % 2 === 1 ? 1 : -1);
      return order(distance > 0 ? "sell" : "buy", 100 + trader, START_PRICE + distance, { market, subaccount, mode: "postOnly" });
    };
    const take = (trader: number): Plan[1] => {
      const distance = (trader + round) % 2 === 1 ? -100 : 100;
      return order(distance > 0 ? "buy" : "sell", 100, START_PRICE + distance, { market, subaccount, mode: "immediateOrCancel" });
    };
    fixture.must(...plansOf(64, rest));
    const block = fixture.block(plansOf(32, take));
    let events: Uint8Array | undefined;
    const ms = cpuMsOf(() => {
      events = fixture.ledger.execute(block).events?.bytes;
    });
    fixture.must(...plansOf(1, () => ({ type: "cancelAll", subaccount, market: ALL_MARKETS, sides: "both" })));
    return (1_000 * ms) / (decodeMarketEvents(events ?? new Uint8Array()) ?? []).filter(({ type }) => type === "fill").length;
  };
  const rounds = Array.from({ length: ROUNDS }, (_, round) => ({ spot: fillUsIn(SPOT, 1, round), perpetual: fillUsIn(BTC, 0, round) }));
  const warm = rounds.slice(3);
  return {
    spotFillUs: medianOf(warm.map(({ spot }) => spot)),
    perpetualFillUs: medianOf(warm.map(({ perpetual }) => perpetual)),
    perpetualOverSpot: medianOf(warm.map(({ spot, perpetual }) => perpetual / spot)),
  };
}

function measureSeconds(
  hasher: Hasher,
  { accounts, revision }: Record<"accounts" | "revision", number>,
): Pick<MarginBenchReport, "calm" | "crash" | "bankruptcies" | "deleveraging"> {
  let markMs = 0;
  const timed: ModuleState = {
    api: state.api,
    create(context) {
      const handlers = state.create?.(context) as Handlers;
      const beginBlock: Handlers["beginBlock"] = (block) => {
        markMs = cpuMsOf(() => handlers.beginBlock?.(block));
      };
      return { ...handlers, beginBlock };
    },
  };
  const traders = namesOf(accounts / SUBACCOUNTS);
  const fixture = new MarginFixture({ traders, hasher, revision, state: timed, terms: { capUnits: 500_000_000 } });
  openPositions(fixture, traders);
  // What the set-up has left behind would otherwise be collected in one of the measured blocks.
  setFlagsFromString("--expose-gc");
  (runInNewContext("gc") as () => void)();
  const secondAt = (price: number): SecondFigures => {
    fixture.report({ [BTC]: price });
    const block = fixture.block([], 1_000 - (fixture.timeMs % 1_000));
    const blockMs = cpuMsOf(() => fixture.ledger.execute(block));
    if (fixture.contract().mark !== price) throw new Error("the benchmark's mark did not move");
    return { markMs, blockMs };
  };
  const calm = mediansOf(Array.from({ length: 2 * ROUNDS }, (_, round) => secondAt(START_PRICE + (round % 5) - 2)));
  const crash: SecondFigures[] = [];
  const later: (SecondFigures & { readonly accounts: number })[] = [];
  for (let price = START_PRICE - CRASH_TICKS, before = 0; ; price -= CRASH_TICKS) {
    const figures = secondAt(price);
    const { bankrupt = 0, deleveraged: positions = 0 } = fixture.query("totals", {}).assets[0] ?? {};
    if (positions > 0) {
      const bankruptcies = { ...mediansOf(later), accounts: medianOf(later.map((second) => second.accounts)) };
      return { calm, crash: mediansOf(crash), bankruptcies, deleveraging: { ...figures, positions } };
    }
    if (bankrupt > 0) later.push({ ...figures, accounts: bankrupt - before });
    else if (price <= LIQUIDATION_PRICE) crash.push(figures);
    before = bankrupt;
  }
}

const mediansOf = (seconds: readonly SecondFigures[]): SecondFigures => ({
  markMs: medianOf(seconds.map(({ markMs }) => markMs)),
  blockMs: medianOf(seconds.map(({ blockMs }) => blockMs)),
});

/** Half of the accounts are long and half short, with one to three times `least` dollars at a leverage spread evenly from 1 to 10.
 *  The fund has 4 % of open interest. */
export function openPositions(fixture: MarginFixture, traders: readonly string[], { least = 1_000, subaccounts = SUBACCOUNTS } = {}): void {
  const planOf = (name: string, trader: number): Plan => {
    const operations = Array.from({ length: subaccounts }, (_, subaccount) => {
      const index = subaccounts * (trader >> 1) + subaccount;
      const size = least + ((index * 7_919) % (2 * least));
      const grains = Math.ceil((size * DOLLAR) / (1 + 8.99 * ((index * 0.618_034) % 1)));
      const placed = order(trader % 2 === 0 ? "buy" : "sell", size, START_PRICE, {
        subaccount,
        mode: trader % 2 === 0 ? "limit" : "postOnly",
      });
      return [{ type: "subaccountOpen", subaccount } as const, op("deposit", { subaccount, asset: USD, grains }), placed];
    });
    return [name, ...operations.flat()];
  };
  const perBlock = 2_000 / subaccounts;
  for (let first = 0; first < traders.length; first += perBlock) {
    fixture.must(...traders.slice(first, first + perBlock).map((name, index) => planOf(name, first + index)));
  }
  fixture.must(["alice", op("giveToFund", { market: BTC, grains: Math.floor(0.04 * fixture.contract().openInterest) * DOLLAR })]);
}

if (import.meta.main) {
  const report = await benchMargin({ accounts: Number(process.argv[2] ?? 100_000), revision: Number(process.argv[3] ?? 0) });
  process.stdout.write(`${JSON.stringify(report, (_, value) => (typeof value === "number" ? Number(value.toPrecision(4)) : value), 2)}\n`);
}
