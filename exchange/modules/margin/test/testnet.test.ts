/** `testnet --perps` on real processes, and the checks and figures of its summary. */

import { execFile } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import process from "node:process";
import { promisify } from "node:util";
import t from "tap";
import { commandLineOf, OWN_RUNTIME, PROJECT_ROOT } from "../../../../command/runtimes.ts";
import { findImbalance } from "../sim/testnet/conserved.ts";
import { delaysOf } from "../sim/testnet/delays.ts";

t.setTimeout(180_000);

t.test("MC1, MC4, MC5: the testnet's check notices a lost scaled base unit, a lost lot and an equity below zero", async (t) => {
  const ok = (value) => Promise.resolve({ ok: true, value });
  const table = (...entries) => ({ list: () => ok({ entries: entries.map(([key, value]) => ({ key, value })) }) });
  // The long has settled 1.5 scaled base units of funding for each of its two lots, and the short has not got them yet.
  const check = ({ cash = 97, short = 2, balance = 110n, equity = 0 }) => {
    const reader = {
      listings: table([{ market: 1 }, { asset: 1, lot: 1 }]),
      marks: table([{ market: 1 }, { dust: 0 }]),
      pools: { get: () => ok({ held: 110, fees: 10 }) },
      accounts: table([
        { owner: "a", subaccount: 0 },
        { asset: 1, cash, debt: 0 },
      ]),
      positions: table([{ market: 1 }, { long: 2, short: 0, fundingSum: 3n << 31n }], [{ market: 1 }, { long: 0, short, fundingSum: 0n }]),
      health: () => ok({ equity }),
    };
    return findImbalance(reader, 1, () => Promise.resolve(balance));
  };
  const errors = await Promise.all([{}, { cash: 96 }, { balance: 109n }, { short: 1 }, { equity: -1 }].map(check));
  t.same(
    errors.map((error) => error?.slice(-4, -1)),
    [undefined, "MC1", "MC1", "MC4", "MC5"],
  );
});

t.test("delaysOf: a delay counts from the first price that the index before did not know", async (t) => {
  const indices = [
    [11_000, 10_600],
    [12_000, 11_600],
    [13_000, 11_600],
    [15_000, 14_600],
  ].map(([timeMs, reportedMs]) => ({ feed: 1, timeMs, reportedMs }));
  const delayOf = (causedMs) => delaysOf(indices, [{ feed: 1, causedMs, doneMs: causedMs + 50 }]).p50;
  t.same([11_000, 12_000, 13_000, 15_000].map(delayOf), [null, 1_050, 2_050, 3_050]);
});

t.test("testnet: --perps with --prices liquidates in a falling market, and conserves all money", async (t) => {
  const folder = mkdtempSync(join(tmpdir(), "sealstone-perps-"));
  t.teardown(() => rmSync(folder, { recursive: true, force: true }));
  const file = join(folder, "prices.csv");
  writeFileSync(file, ["eth", 3_000, 3_000, 3_000, 3_000, 2_880, 2_770, 2_660].join("\r\n"));
  const options = [
    "--json",
    "--validators",
    "1",
    "--workload",
    "margin:perps=1",
    "--workload",
    `oracles:lying=1,prices=${file}`,
    "--duration",
    "10",
  ];
  const { command, args, env } = commandLineOf(OWN_RUNTIME, "scripts/testnet.ts", options);
  const { stdout } = await promisify(execFile)(command, args, { cwd: PROJECT_ROOT, env: { ...process.env, ...env } });
  const { margin, oracles } = JSON.parse(stdout.trimEnd().split("\n").at(-1));
  t.equal(margin.conserved, true);
  t.ok(margin.fills > 0, "trades");
  t.ok(margin.liquidated + margin.takenOver + margin.fundPaid > 0, "the longs lose their positions");
  t.ok(oracles.validShare > 0 && oracles.outliers > 0, "the index is valid, and names the liar");
});
