/** The index of a simulated chain on which all modules act together. INDEX_SEEDS=1,2,3 covers every operation. */

import process from "node:process";
import t from "tap";
import { loadModules } from "../../../../chaos/module_sim.ts";
import { MODULES } from "../../../../modules/index.ts";
import { observeCombinedSeed } from "../../../../simulator/combined/observe.ts";
import { LATEST_REVISION } from "../../../../types/revisions.ts";
import { compare } from "../../../integrations/indexer/compare.ts";
import { Batch } from "../../../integrations/indexer/database/batch.ts";
import { migrate } from "../../../integrations/indexer/database/schema.ts";
import { openSqlite } from "../../../integrations/indexer/database/sqlite.ts";
import { Recorder } from "../../../integrations/indexer/rows/recorder.ts";
import { dumpOf, rowsOf } from "./served_chain.ts";

const modules = await loadModules(MODULES);

for (const seed of (process.env.INDEX_SEEDS ?? "1").split(",").map(Number)) {
  t.test(`IX4: with all modules, observing changes no root, and the rows add up to the state (seed ${seed})`, async (t) => {
    const batch = new Batch(-1);
    let own: { ledger; recorder: Recorder };
    let otherRoots = 0;
    observeCombinedSeed({
      modules,
      seed,
      revision: LATEST_REVISION,
      onBlock({ ledger, copyLedger, block, result }) {
        // The peer of a bridge is another chain.
        if (!ledger.modules.known.some(({ name }) => name === "margin") || ledger.chainId !== (own?.ledger ?? ledger).chainId) return;
        if (own === undefined) {
          const copy = copyLedger();
          own = { ledger: copy, recorder: new Recorder(copy, batch) };
        }
        own.recorder.record(own.ledger.execute(block), batch);
        if (own.ledger.root !== result.stateRoot) otherRoots++;
      },
    });
    const database = openSqlite(":memory:", "write");
    await migrate(database, own.ledger.chainId);
    await batch.commit(database);
    t.same([otherRoots, (await compare(database, own.ledger)).differences], [0, []]);
    t.same(await rowsOf(database, "SELECT * FROM fees WHERE source = 'adjustment' OR market LIKE 'market %'"), []);
    const dump = await dumpOf(database);
    if (seed === 1) for (const table of ["fills", "orders", "transfers", "deposits", "withdrawals"]) t.ok(dump[table].length > 0, table);
  });
}
