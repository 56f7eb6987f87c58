/** The seeded disputes of the simulator. An argument names another number of seeds. */

import process from "node:process";
import t from "tap";
import { DISPUTE_SEEDS, runDispute } from "../sim/disputes.ts";

t.setTimeout(120_000);

const [seeds = DISPUTE_SEEDS] = process.argv.slice(2).map(Number);

t.test("CH10: a restored party with a tower is paid its due, whatever the other does with the signed states", async (t) => {
  for (let seed = 1; seed <= seeds; seed++) t.equal(await runDispute(seed), undefined, `seed ${seed}`);
});
