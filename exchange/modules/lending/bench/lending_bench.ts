/** What lending costs in CPU time, without signatures and parsing: the first block of a second, which values all debtors, that of a period,
 *  which also charges them, and that of a fall, which sells the collateral of 1,024.
 *  Run: node exchange/modules/lending/bench/lending_bench.ts [debtors] */

import process from "node:process";
import { medianOf } from "../../../../scripts/bench/harness.ts";
import { loadHasher } from "../../../../scripts/bench/ledger_bench.ts";
import { ETH, type Plan, SPOT, START_PRICE } from "../../margin/sim/fixture.ts";
import { eventsOf, LendingFixture, post, supply, withdraw } from "../sim/fixture.ts";

/** Medians of whole blocks, with the state root. */
export interface LendingBenchReport {
  readonly debtors: number;
  readonly markMs: number;
  readonly interestMs: number;
  /** All debtors are below their maintenance margin. */
  readonly saleMs: number;
  readonly salesPerBlock: number;
  readonly idleMs: number;
}

const PERIOD_SECONDS = 4;

export async function benchLending({ debtors }: { readonly debtors: number }): Promise<LendingBenchReport> {
  const traders = Array.from({ length: debtors }, (_, index) => `trader ${index}`);
  const parameters = { collateral: `ETH/USD:${SPOT}:20%:500000000`, periodSeconds: PERIOD_SECONDS };
  const fixture = new LendingFixture({ revision: 0, isAudited: false, traders, parameters, hasher: await loadHasher() }).fundSpot("bob");
  fixture.must(["erin", supply(10_000 * debtors)]);
  fixture.must(...traders.map((name): Plan => [name, { type: "subaccountOpen", subaccount: 0 }, post(11_000), withdraw(7_900)]));
  const run = (afterMs: number) => {
    const block = fixture.block([], afterMs);
    const start = process.cpuUsage();
    const result = fixture.ledger.execute(block);
    const { user, system } = process.cpuUsage(start);
    return { ms: (user + system) / 1_000, names: eventsOf({ result }).map(({ name }) => name) };
  };
  const secondAt = (price: number) => {
    fixture.report({ [ETH]: price });
    return run(1_000 - (fixture.timeMs % 1_000));
  };
  const calm = Array.from({ length: 20 * PERIOD_SECONDS }, (_, second) => secondAt(START_PRICE - second)).slice(10 * PERIOD_SECONDS);
  const medianWhere = (isCharged: boolean): number =>
    medianOf(calm.filter(({ names }) => names.includes("interestCharged") === isCharged).map(({ ms }) => ms));
  const idleMs = Array.from({ length: 100 }, () => run(1).ms).reduce((sum, ms) => sum + ms) / 100;
  fixture.bid("bob", 11_000 * debtors, 9_290);
  const fall = Array.from({ length: 8 }, () => secondAt(9_300));
  const sales = fall.filter(({ names }) => names.includes("collateralSold") && !names.includes("interestCharged"));
  return {
    debtors: fixture.ask("pools", {}).accounts,
    markMs: medianWhere(false),
    interestMs: medianWhere(true),
    saleMs: medianOf(sales.map(({ ms }) => ms)),
    salesPerBlock: medianOf(sales.map(({ names }) => names.length)),
    idleMs,
  };
}

if (import.meta.main) {
  const report = await benchLending({ debtors: Number(process.argv[2] ?? 8_192) });
  process.stdout.write(`${JSON.stringify(report, (_, value) => (typeof value === "number" ? Number(value.toPrecision(4)) : value), 2)}\n`);
}
