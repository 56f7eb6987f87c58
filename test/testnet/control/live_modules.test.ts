/** What the load of a testnet that stays up sends beside the modules' workloads. */

import t from "tap";
import { createLiveModules } from "../../../testnet/control/live_modules.ts";
import { testnetModules as modules } from "../../support/testnet.ts";

t.test("the load draws operations of the module that --module names, and of none that only a workload activates", async (t) => {
  const modulePlans = [{ name: "channels", accounts: 2, activates: true }];
  function namesOf(moduleName) {
    const { genesis, named } = createLiveModules({ validators: 4, application: "ledger", modules, modulePlans, moduleName }, 10);
    return { activated: genesis.activated.map(({ name }) => name), drawn: named.map(({ name }) => name) };
  }
  t.strictSame(namesOf(undefined), { activated: ["channels"], drawn: [] });
  t.strictSame(namesOf("symbols"), { activated: ["channels", "symbols"], drawn: ["symbols"] });
});
