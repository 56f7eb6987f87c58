/** `npm run margin` as a process, and the files that its replay reads. */

import { spawnSync } from "node:child_process";
import path from "node:path";
import process from "node:process";
import t from "tap";
import { readCrashPrices, readCrashSizes } from "../sim/crash_files.ts";

const SCRIPT = path.join(import.meta.dirname, "../../../scripts/margin.ts");
const directory = t.testdir({
  "prices.csv": "second,a,b\n1760000000,100,\n1760000002,96,7\n1760000003,93,\n1760000004,70,8\n1760000009,70,8\n",
  "sizes.csv": "notional,profit\n5000.5,-3\n0.00,1\n120000,4\n",
  "export.csv": "\ufeffProfit;Notional (USD)\r\n-3;5.000,50\r\n1;0,00\r\n4;120.000,00\r\n",
  "unnamed.csv": "x,y\n1,2\n",
  "blank.csv": "notional,profit\n5,1\n,2\n7,3\n",
  "unknown.csv": "notional\n5\nn/a\n7\n",
  "negative.csv": "notional\n5\n-7\n",
});
const file = (name: string) => path.join(directory, name);
const run = (...args: string[]) =>
  spawnSync(process.execPath, [...("Deno" in globalThis ? ["run", "-A"] : []), SCRIPT, ...args], { encoding: "utf8" });

t.test("readCrashSizes: a spreadsheet's export gives the sizes of a clean file, and a wrong file says what is wrong", async (t) => {
  for (const name of ["sizes.csv", "export.csv"]) t.same(await readCrashSizes(file(name)), [5_000.5, 120_000]);
  await t.rejects(readCrashSizes(file("unnamed.csv")), /needs a column "notional"; it has x, y/);
  for (const name of ["negative.csv", "blank.csv", "unknown.csv"])
    await t.rejects(readCrashSizes(file(name)), /file of sizes .* line 3: .* is no size/, name);
});

t.test("readCrashPrices: a price holds until the next one", async (t) => {
  t.same(await readCrashPrices(file("prices.csv"), { columns: [], from: 1, seconds: 4 }), [
    [100, 96, 93, 70],
    [7, 7, 7, 8],
  ]);
  await t.rejects(readCrashPrices(file("prices.csv"), { columns: [], from: 10, seconds: undefined }), /has 10 seconds/);
});

t.test("npm run margin: compares, replays, and names a missing flag", async (t) => {
  const compared = run("--operations", "300");
  t.match([compared.status, compared.stdout + compared.stderr], [0, /equal: \d+ operations/]);
  const replayed = run("--prices", file("prices.csv"), "--sizes", file("sizes.csv"), "--accounts", "40", "--buyers", "0%", "--json");
  const summary = JSON.parse(replayed.stdout);
  t.same([replayed.status, summary.error, summary.seconds, summary.accounts], [0, null, 10, 40]);
  t.ok(summary.bankrupt > 0 && summary.deleveraged > 0, "a fall of 30 % reaches the fund and the other side");
  const refused = run("--prices", file("prices.csv"));
  t.match([refused.status, refused.stderr], [1, /--sizes is needed/]);
});
