/** Rent's part of the simulator: sleepers and their keeper, the model without eviction, and planted bugs. */

import { type Script, type ScriptContext, send } from "../../../chaos/combined/script.ts";
import type { ModuleSim } from "../../../chaos/module_sim.ts";
import { choicesOf } from "../../../chaos/modules/declared.ts";
import { slotsOf } from "../../../chaos/modules/slots.ts";
import type { Scenario } from "../../../chaos/scenario/manifest.ts";
import { FEE_ASSET } from "../../../chaos/workload/genesis.ts";
import { DAY_MS_MIN } from "../../../types/rent/leaf.ts";
import { rent } from "../api.ts";
import { state } from "../state/index.ts";
import { RentModel } from "./model.ts";
import { crowdOf, peopleOf, startSleepers } from "./workload.ts";

export const sim: ModuleSim = {
  directory: import.meta.dirname,
  parameters: { rentPerDay: 1, dayMs: DAY_MS_MIN },
  genesis: (keys) =>
    isUsed(keys.scenario) ? { spenders: [...peopleOf(keys), ...crowdOf(keys.scenario).map((account) => ({ account }))] } : undefined,
  startWorkload: (context) => (isUsed(context.scenario) ? startSleepers(context) : undefined),
  createTestOracle({ ledger, openLedger }) {
    const model = new RentModel(openLedger(state), FEE_ASSET);
    return { follow: (block, result) => model.follow(ledger, block, result) };
  },
  scripts: (context) => [renewOther(context)],
};

const isUsed = ({ modules }: Scenario): boolean => choicesOf(modules).some(({ name }) => name === rent.name);

function* renewOther({ actors: [payer, { account }] }: ScriptContext): Script {
  yield send(payer, slotsOf(rent, "renew", { account, asset: FEE_ASSET }));
}
