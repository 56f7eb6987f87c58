/** Changes of keys beside the modules that take signatures outside transactions, in a simulated cluster. */

import t from "tap";
import { rowsOf } from "../../../chaos/modules/reading.ts";
import { runScenario } from "../../../simulator/run.ts";
import { findScenario, modules } from "../../../test/support/simulator.ts";
import { bytesEqual, toHex } from "../../../types/bytes.ts";
import { TAGS } from "../../../types/votes/signing.ts";
import { rekey } from "../api.ts";

t.setTimeout(300_000);

t.test("AK18: no old key signs an offer or a transfer batch, and new keys do", async (t) => {
  const signed = new Set();
  const watching = (module) => (context) => {
    const testOracle = module.createTestOracle(context);
    return {
      follow(...block) {
        const changed = rowsOf(context.ledger, rekey, "accounts").map(({ key }) => key);
        for (const { publicKey, message } of context.accepted) {
          const name = ["hiddenOffer", "sheet"].find((each) => bytesEqual(TAGS[each], message.subarray(0, TAGS[each].length)));
          if (name !== undefined && changed.includes(toHex(publicKey))) signed.add(name);
        }
        return testOracle.follow(...block);
      },
    };
  };
  const observed = modules.map((each) => (each.name === "rekey" ? { ...each, createTestOracle: watching(each) } : each));
  t.equal(runScenario(findScenario("rekey_layers").scenario, { modules: observed }).violation, undefined);
  t.same([...signed].sort(), ["hiddenOffer", "sheet"]);
});
