/** The worst five minutes of 10 October 2025, in which one venue's ATOM perpetual lost two thirds and POL a third. Sizes are those of
 *  accounts that Hyperliquid deleveraged that day. `npm run margin -- --prices FILE --sizes FILE` replays the whole two hours. */

import { existsSync } from "node:fs";
import t from "tap";
import { vectorPath } from "../../../../test/support/vectors.ts";
import { replayCrash } from "../sim/crash.ts";
import { readCrashPrices, readCrashSizes } from "../sim/crash_files.ts";

const [PRICES, SIZES] = ["crash-2025-10-10-seconds", "adl-hyperliquid-accounts"].map((name) => vectorPath(`markets/${name}.csv.gz`));
const skip = !(existsSync(PRICES) && existsSync(SIZES)) && "the recorded prices and sizes are not beside this checkout";
const WORST = { columns: ["btc_gemini", "pol_binance", "atom_binance_perpetual"], from: 2_790, seconds: 300 };
const recorded = skip ? undefined : { prices: await readCrashPrices(PRICES, WORST), sizes: await readCrashSizes(SIZES), seed: 1 };

const lostIn = ({ fundsLost, deleveragedLost }) => fundsLost + deleveragedLost;

for (const buyersShare of [0.002, 0]) {
  const buyers = buyersShare > 0 ? "with" : "without";
  t.test(`MC1, MC4, MC5, X46, X400: the crash with 10,000 accounts, ${buyers} buyers, beside revision 2`, { skip }, async (t) => {
    const setting = { ...recorded, accounts: 10_000, buyersShare, hedgedShare: 0.3 };
    const summary = replayCrash(setting);
    t.equal(summary.error, undefined);
    t.same([summary.seconds, summary.accounts], [300, 10_000]);
    t.ok(summary.hedged > 3_000, `${summary.hedged} accounts are hedged`);
    t.ok(summary.bankrupt > 100, `${summary.bankrupt} accounts passed to a fund`);
    t.ok(summary.fundShareMin >= 0.75, `no fund had less than ${summary.fundShareMin} of its start`);
    if (buyersShare > 0) t.ok(summary.liquidated > 100 && summary.takenOver > 0, "the book and the backstop took positions");
    else t.ok(summary.liquidated + summary.takenOver === 0 && summary.deleveraged > 1_000, "only funds and the other side did");
    const earlier = replayCrash({ ...setting, revision: 2 });
    t.match(earlier, { error: undefined, bankruptKept: 0 });
    const more = lostIn(summary) - lostIn(earlier);
    const figures = `funds and deleveraged traders lose ${lostIn(summary)}, and ${lostIn(earlier)} at revision 2`;
    if (buyersShare > 0) t.ok(more <= 0, figures);
    // At revision 2 a fund also gets the gaining side of a bankrupt hedge. Without buyers its owner now holds that to the end.
    else t.ok(more <= summary.bankruptKept && more < 0.01 * lostIn(earlier), `${figures}; owners keep ${summary.bankruptKept}`);
  });
}

t.test("X41: the crash with 100 accounts: the watch list gives what the model's full scans give", { skip }, async (t) => {
  const summary = replayCrash({ ...recorded, accounts: 100, buyersShare: 0.002, hasModel: true });
  t.equal(summary.error, undefined);
  t.ok(summary.liquidated > 0 && summary.bankrupt > 0);
});
