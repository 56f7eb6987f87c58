/** OR15: the bound of a rollup's state in each version, as the chain reads it and as a replica proves it. */

import t from "tap";
import { createTableClient } from "../../../../client/modules/reads.ts";
import { rollups } from "../api.ts";
import { proveFreeLeaves } from "../client/bounds.ts";
import { FREE_LEAVES } from "../wire/terms.ts";
import { Fixture, FUEL, NOTHING, TERMS } from "./fixture.ts";

/** A client whose node proves the ledger's present state, except for the table `withheld`. */
function clientOf({ ledger }, withheld) {
  const light = { verifyStateRoot: async () => ({ ok: true, value: ledger.root, header: { executedHeight: ledger.height } }) };
  async function call({ path }, { rollup }) {
    const table = path.includes("/bounds") ? "bounds" : "rollups";
    const shown = table === withheld ? undefined : ledger.query("frozenState").modules.prove("rollups", table, { rollup });
    return { ok: true, value: { proof: shown?.proof ?? null } };
  }
  const tableOf = (table) => createTableClient(rollups, table, (_, ask) => ask({ call, light }));
  return {
    read: async (ask) => (await ask(undefined, call, light)).value,
    use: () => ({ rollups: { rollups: tableOf(rollups.tables.rollups), bounds: tableOf(rollups.tables.bounds) } }),
  };
}

const boundsOf = async (chain, rollup) => [chain.queries.boundOf({ rollup }).freeLeaves, await proveFreeLeaves(clientOf(chain), rollup)];

t.test("OR15: a rollup of version 1 keeps its bound, or none, and one of version 2 has it in a row of its own", async (t) => {
  for (const [options, leaves] of [
    [{}, FREE_LEAVES],
    [{ revision: 0 }, 0],
  ]) {
    const fixture = new Fixture({ ...options, version: 1 });
    const { chain } = fixture;
    t.same(await boundsOf(chain, 1), [leaves, leaves]);
    chain.raise("rollups");
    fixture.must("creator", "create", { ...TERMS, sequencer: chain.account("sequencer"), fuel: FUEL, input: NOTHING });
    for (const rollup of [1, 2]) t.same(await boundsOf(chain, rollup), [leaves, leaves]);
    t.equal(chain.tables.rollups.get({ rollup: 2 }).queuedFuel, BigInt(FUEL), "its sum of fuel is only that");
  }
});

t.test("OR15: a node that withholds the row cannot make a replica run without the bound", async (t) => {
  await t.rejects(proveFreeLeaves(clientOf(new Fixture().chain, "bounds"), 1), { reason: "malformedProof" });
});
