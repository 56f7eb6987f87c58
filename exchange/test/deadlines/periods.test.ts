/** The table of modules/DEADLINES.md against the real ledger. Each chain begins several periods, and has for each a function that
 *  lets the opponent try, then lets the party act, and says whether the party has kept what was at stake. The table's clock says what to
 *  expect. */

import { readFileSync } from "node:fs";
import t from "tap";
import { LATEST_REVISION } from "../../../types/revisions.ts";
import { custody } from "../../modules/custody/api.ts";
import { besideOf, halt, OBSTACLES, pass } from "./circumstances.ts";
import { openLayersChain } from "./layers_chain.ts";
import { openBridgeChain, openOptionsChain } from "./venue_chains.ts";

/** These are not begun here. A halt ends those in block time by design, and their modules' tests cover the other two. */
const NOT_BEGUN = [
  "hidden: a midpoint's price",
  "validity: a transfer batch",
  "bridges: a packet",
  "bridges: ten days without a header",
  "oracles: a far jump",
  "markets: orders from before a halt",
  "margin: the last day of a switch",
  "options: an expiry",
  "settlement: a dividend's record",
  "ledger: a pending transfer",
  "members: evidence",
  "rent: a lapse",
  "programs: a timer or a program's own period",
];

const page = readFileSync(new URL("../../../modules/DEADLINES.md", import.meta.url), "utf8");
const rows = page
  .slice(page.indexOf("| Module |"))
  .split("\n")
  .filter((line) => line.startsWith("| "))
  .slice(1)
  .map((line) => line.split("|").map((cell) => cell.trim()))
  .map(([, module, period, , , clock, reason]) => ({ name: `${module}: ${period}`, clock, reason }));
const begun = rows.filter(({ name }) => !NOT_BEGUN.includes(name));

/** By period, whether its party has kept its stake. */
function outcomesAfter(circumstance, { revision = LATEST_REVISION, custodyVersion = custody.version } = {}) {
  const outcomes = {};
  for (const open of [openLayersChain, openOptionsChain, openBridgeChain]) {
    const opened = open({ revision, beside: besideOf(custodyVersion) });
    circumstance(opened.chain, opened);
    for (const [name, defend] of Object.entries(opened.periods)) outcomes[name] = defend();
  }
  return outcomes;
}

const keptIf = (isKept) => Object.fromEntries(begun.map(({ name, clock }) => [name, isKept(clock)]));

t.test("the table has every period that is left out here, and a reason for each that runs on", async (t) => {
  t.equal(begun.length + NOT_BEGUN.length, rows.length);
  t.same(
    rows.filter(({ clock, reason }) => clock === "block time" && reason === ""),
    [],
  );
});

t.test("MK36, X500: after a halt of three days, only the periods in block time are over", async (t) => {
  t.strictSame(
    outcomesAfter(halt),
    keptIf((clock) => clock !== "block time"),
  );
});

t.test("MK36, X500: each period ends once its party has had blocks and has not used them", async (t) => {
  const outcomes = outcomesAfter((chain, { neglect }) => {
    halt(chain);
    neglect?.();
    pass(chain, 75);
  });
  // The pool is wound up by then, so its bands are gone too.
  t.strictSame(
    outcomes,
    keptIf(() => false),
  );
});

t.test("X500: before revision 3, the first block after a halt ends the periods in deadline time too", async (t) => {
  t.strictSame(
    outcomesAfter(halt, { revision: 2, custodyVersion: 2 }),
    keptIf((clock) => clock !== "block time" && clock !== "deadline time"),
  );
});

for (const { name, begin, custodyVersion } of OBSTACLES) {
  t.test(`HO45, CU106: during ${name}, every party can act, or its period waits`, async (t) => {
    t.strictSame(
      outcomesAfter(begin, { custodyVersion }),
      keptIf(() => true),
    );
  });
}
