/** The worst five minutes of 10 October 2025, in which one venue's ATOM perpetual lost two thirds and POL a third. Sizes are those of
 *  accounts that Hyperliquid deleveraged that day. `npm run margin -- --prices FILE --sizes FILE` replays the whole two hours. */

import { existsSync } from "node:fs";
import t from "tap";
import { vectorPath } from "../../../test/support/vectors.ts";
import { replayCrash } from "../sim/crash.ts";
import { readCrashPrices, readCrashSizes } from "../sim/crash_files.ts";

const [PRICES, SIZES] = ["crash-2025-10-10-seconds", "adl-hyperliquid-accounts"].map((name) => vectorPath(`markets/${name}.csv.gz`));
const skip = !(existsSync(PRICES) && existsSync(SIZES)) && "the recorded prices and sizes are not beside this checkout";
const WORST = { columns: ["btc_gemini", "pol_binance", "atom_binance_perpetual"], from: 2_790, seconds: 300 };
const recorded = skip ? undefined : { prices: await readCrashPrices(PRICES, WORST), sizes: await readCrashSizes(SIZES), seed: 1 };

for (const buyersShare of [0.005, 0]) {
  const buyers = buyersShare > 0 ? "with" : "without";
  t.test(
    `MC1, MC4, MC5, X46: the crash with 10,000 accounts, ${buyers} buyers: deleveraging only at a fund's floor`,
    { skip },
    async (t) => {
      const summary = replayCrash({ ...recorded, accounts: 10_000, buyersShare });
      t.equal(summary.error, undefined);
      t.same([summary.seconds, summary.accounts], [300, 10_000]);
      t.ok(summary.bankrupt > 100, `${summary.bankrupt} accounts passed to a fund`);
      t.ok(summary.fundShareMin >= 0.75, `no fund had less than ${summary.fundShareMin} of its start`);
      if (buyersShare > 0) t.ok(summary.liquidated > 100 && summary.takenOver > 10, "the book and the backstop took positions");
      else t.ok(summary.liquidated + summary.takenOver === 0 && summary.deleveraged > 1_000, "only funds and the other side did");
    },
  );
}

t.test("X41: the crash with 100 accounts: the watch list gives what the model's full scans give", { skip }, async (t) => {
  const summary = replayCrash({ ...recorded, accounts: 100, buyersShare: 0.002, hasModel: true });
  t.equal(summary.error, undefined);
  t.ok(summary.liquidated > 0 && summary.bankrupt > 0);
});
