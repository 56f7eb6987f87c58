/** The CPU time of the migration to version 2 (X241), where each account has one position and half of them have pending profit.
 *  Run: node exchange/modules/margin/bench/migration_bench.ts [positions] */

import process from "node:process";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { medianOf } from "../../../../scripts/bench/harness.ts";
import { loadHasher } from "../../../../scripts/bench/ledger_bench.ts";
import { BTC, MarginFixture, nextMarginOf, START_PRICE } from "../sim/fixture.ts";
import { PROFIT_WAIT_SECONDS } from "../wire/contracts.ts";
import { cpuMsOf, namesOf, openPositions } from "./margin_bench.ts";

/** Of each trader. A genesis has no space for 100,000 traders. */
const SUBACCOUNTS = 100;

export interface MigrationReport {
  /** The block that accepts the plan and the block that runs it, together. */
  readonly planMs: number;
  /** The later blocks that move rows: how many there are, the median and the slowest. */
  readonly steps: number;
  readonly stepMs: number;
  readonly slowestStepMs: number;
}

export async function benchMigration({ positions }: { readonly positions: number }): Promise<MigrationReport> {
  const traders = namesOf(positions / SUBACCOUNTS);
  const hasher = await loadHasher();
  const fixture = new MarginFixture({ traders, hasher, revision: 1, version: 1, isAudited: false, terms: { capUnits: 500_000_000 } });
  openPositions(fixture, traders, { least: 100, subaccounts: SUBACCOUNTS });
  fixture.second({ [BTC]: START_PRICE + 100 });
  fixture.run([], 1_000 * PROFIT_WAIT_SECONDS.default);
  // What the set-up has left behind would otherwise be collected in one of the measured blocks.
  setFlagsFromString("--expose-gc");
  (runInNewContext("gc") as () => void)();
  const planMs = cpuMsOf(() => fixture.upgrade(nextMarginOf(fixture.ledger)));
  const steps: number[] = [];
  while (fixture.tables.pendingProfits?.count !== positions / 2) {
    if (steps.push(cpuMsOf(() => fixture.run())) > positions / 1_000) throw new Error("the benchmark's migration does not end");
  }
  return { planMs, steps: steps.length, stepMs: medianOf(steps), slowestStepMs: Math.max(...steps) };
}

if (import.meta.main)
  process.stdout.write(`${JSON.stringify(await benchMigration({ positions: Number(process.argv[2] ?? 1_000_000) }))}\n`);
