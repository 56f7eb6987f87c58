/** Custody's version 3 after release 0.5.0: that release's chains are raised to it. */

import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import t from "tap";
import { activeOf } from "../../../chaos/modules/reading.ts";
import { plannedModuleOf } from "../../../crypto/table_proof.ts";
import { unpack } from "../../../test/released/archive.ts";
import { temporaryDirectory } from "../../../test/released/releases.ts";
import { fromHex } from "../../../types/bytes.ts";
import { genesisCodec } from "../../../types/genesis.ts";
import { custody } from "../../modules/custody/api.ts";
import { CustodyChain } from "../../modules/custody/sim/chain.ts";
import { VENUE } from "../../modules/custody/sim/fixture.ts";
import { stateOf } from "../../modules/custody/sim/reads.ts";
import { openLedger, parseChain, replay } from "./ledger_chains.ts";

t.setTimeout(600_000);

/** Raises a copy of the ledger. The recorded chains have the validator of custody's fixture. */
function raise(recorded, ledger, timeMs) {
  const copy = openLedger(recorded);
  copy.restore(ledger.snapshot());
  const chain = Object.assign(new CustodyChain({ modules: [], isModelled: false }), { ledger: copy, timeMs });
  const dropped = chain.upgrade(VENUE, [plannedModuleOf(custody, activeOf(ledger, custody).parameters)]);
  return { dropped, state: stateOf(copy) };
}

t.test("CU105: recorded chains of release 0.5.0 keep their books in a raise, which is dropped during their repairs", async (t) => {
  const directory = temporaryDirectory(t);
  unpack("ledgers_cddae7d0.tar.br", directory);
  const outcomes = new Set();
  for (const name of readdirSync(directory).sort()) {
    const recorded = parseChain(readFileSync(join(directory, name), "utf8"));
    if (genesisCodec.decode(fromHex(recorded.genesis)).value.name !== "sealstone-custody-chain") continue;
    const ledger = openLedger(recorded);
    let wasUnderRepair = false;
    for (const { block } of replay(recorded, ledger)) {
      const before = stateOf(ledger);
      if (before?.version !== 2 || before.isUnderRepair === wasUnderRepair) continue;
      wasUnderRepair = before.isUnderRepair;
      const { dropped, state } = raise(recorded, ledger, block.timeMs);
      outcomes.add(dropped === undefined);
      if (wasUnderRepair) t.match([dropped, state.version], [/under repair/, 2], name);
      else t.strictSame(state, { ...before, version: 3, isRestricted: false, timeMs: state.timeMs }, name);
    }
  }
  t.equal(outcomes.size, 2, "both cases occur");
});
