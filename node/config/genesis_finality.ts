/** FF15: applies `--finality` to a new genesis. */

import { usageFailure } from "../../command/failure.ts";
import type { FinalityChoice } from "../../command/finality_option.ts";
import { finalityOf, withFinality } from "../../crypto/planned_finality.ts";
import type { Genesis } from "../../types/genesis.ts";
import { fastFinality } from "../../types/modules/fast_finality.ts";

/** Throws CommandFailure "usage" if the plan of the genesis excludes the choice. */
export function withChosenFinality(genesis: Genesis, { finality }: FinalityChoice): Genesis {
  if (finality === undefined || finality === finalityOf(genesis)) return genesis;
  const { id, name } = fastFinality;
  if (finality === "standard") throw usageFailure(`--finality standard contradicts the module ${name} in the genesis; remove one of them`);
  if (genesis.plan?.modules.some((planned) => planned.id === id) === true)
    throw usageFailure(`--finality fast needs the module id ${id}, which your application has; give the application another id`);
  return withFinality(genesis, finality);
}
