/** What a validator loads that its operator starts. */

import t from "tap";
import { loadedFrom } from "../../support/loaded_files.ts";

t.test("TN8: scripts/validator.ts loads nothing of chaos/, the simulator or the testnet, whose own launcher does", async (t) => {
  const isFault = (file: string): boolean => /^(exchange\/)?(chaos|simulator|testnet|modules\/\w+\/sim)\//.test(file);
  const shipped = loadedFrom("scripts/validator.ts");
  t.ok(shipped.has("engine/replica/replica.ts"), "imports are followed");
  t.same([...shipped].filter(isFault), []);
  t.ok(loadedFrom("scripts/programs/launcher.ts").has("chaos/byzantine/equivocating_leader.ts"));
});
