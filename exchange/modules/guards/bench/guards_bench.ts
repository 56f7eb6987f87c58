/** What the guards add to the CPU time of a fill, with its taker's order, events and the state root, but without signatures and parsing.
 *  Two ledgers that differ only in the module take turns with the same blocks.
 *  Run: node exchange/modules/guards/bench/guards_bench.ts */

import process from "node:process";
import { medianOf } from "../../../../scripts/bench/harness.ts";
import { loadHasher } from "../../../../scripts/bench/ledger_bench.ts";
import { decodeMarketEvents } from "../../../types/markets/market_event.ts";
import { ALL_MARKETS } from "../../../types/markets/markets.ts";
import { BTC, COIN, MarginFixture, order, type Plan, SPOT, START_PRICE, USD } from "../../margin/test/margin_fixture.ts";
import { DEFAULT_CONTRACT_FEES } from "../../margin/wire/contracts.ts";
import { GuardsFixture } from "../test/guards_fixture.ts";

/** Medians over the rounds. */
export interface GuardedFill {
  readonly plainUs: number;
  readonly guardedUs: number;
  readonly guardedOverPlain: number;
}

export type GuardsBenchReport = Readonly<Record<"spot" | "perpetual", GuardedFill>>;

const [ROUNDS, WARM_UP_ROUNDS] = [46, 6];
const TRADERS = Array.from({ length: 128 }, (_, index) => `trader ${index}`);

export async function benchGuards(): Promise<GuardsBenchReport> {
  const options = { revision: 0, traders: TRADERS, hasher: await loadHasher(), fees: DEFAULT_CONTRACT_FEES };
  const [plain, guarded] = [new MarginFixture(options), new GuardsFixture(options)];
  for (const fixture of [plain, guarded]) {
    for (const name of TRADERS) {
      const deposits = [USD, COIN].map((asset) => ({ type: "deposit", subaccount: 1, asset, grains: 10 ** 13 }) as const);
      fixture.open(name, 1_000_000).must([name, { type: "subaccountOpen", subaccount: 1 }, ...deposits]);
    }
  }
  function measure(market: number): GuardedFill {
    const rounds = Array.from({ length: ROUNDS }, (_, round) => {
      const turns = round % 2 === 0 ? [plain, guarded] : [guarded, plain];
      const times = new Map(turns.map((fixture) => [fixture, fillUsOf(fixture, market, round)]));
      return { plainUs: times.get(plain) as number, guardedUs: times.get(guarded) as number };
    }).slice(WARM_UP_ROUNDS);
    return {
      plainUs: medianOf(rounds.map(({ plainUs }) => plainUs)),
      guardedUs: medianOf(rounds.map(({ guardedUs }) => guardedUs)),
      guardedOverPlain: medianOf(rounds.map(({ plainUs, guardedUs }) => guardedUs / plainUs)),
    };
  }
  return { spot: measure(SPOT), perpetual: measure(BTC) };
}

/** The blocks of margin_bench.ts: 128 traders make 64 orders each, and then take 32 times each. */
function fillUsOf(fixture: MarginFixture, market: number, round: number): number {
  const subaccount = market === SPOT ? 1 : 0;
  const plansOf = (count: number, orderOf: (trader: number, index: number) => Plan[1]): Plan[] =>
    TRADERS.map((name, trader) => [name, ...Array.from({ length: count }, (_, index) => orderOf(trader, index))]);
  const rest = (trader: number, index: number): Plan[1] => {
    const distance = (1 + ((trader * 7 + index) % 60)) * (index % 2 === 1 ? 1 : -1);
    return order(distance > 0 ? "sell" : "buy", 100 + trader, START_PRICE + distance, { market, subaccount, mode: "postOnly" });
  };
  const take = (trader: number): Plan[1] => {
    const distance = (trader + round) % 2 === 1 ? -100 : 100;
    return order(distance > 0 ? "buy" : "sell", 100, START_PRICE + distance, { market, subaccount, mode: "immediateOrCancel" });
  };
  fixture.ledger.execute(fixture.block(plansOf(64, rest)));
  const block = fixture.block(plansOf(32, take));
  const start = process.cpuUsage();
  const { events } = fixture.ledger.execute(block);
  const { user, system } = process.cpuUsage(start);
  fixture.ledger.execute(fixture.block(plansOf(1, () => ({ type: "cancelAll", subaccount, market: ALL_MARKETS, sides: "both" }))));
  return (user + system) / (decodeMarketEvents(events?.bytes ?? new Uint8Array()) ?? []).filter(({ type }) => type === "fill").length;
}

if (import.meta.main) process.stdout.write(`${JSON.stringify(await benchGuards(), undefined, 2)}\n`);
