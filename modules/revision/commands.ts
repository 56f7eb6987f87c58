/** The parameters of `revision` in a plan. The module has no commands of its own. */

import type { ModuleCommands } from "../../command/sdk/commands.ts";
import { requireRange } from "../../node/config/plan_values.ts";
import { InputError } from "../../types/assets/units.ts";
import { RECORD_DEPOSIT_MAX, RECORDS_MAX } from "./limits.ts";

export const commands: ModuleCommands = {
  planDefaults: () => ({ recordDeposit: 0n, recordsMax: 0 }),
  planForm: {
    check({ recordDeposit, recordsMax }: { readonly recordDeposit: bigint; readonly recordsMax: number }) {
      if (recordDeposit > RECORD_DEPOSIT_MAX) throw new InputError("recordDeposit must be below 2^64");
      requireRange(recordsMax, { name: "recordsMax", min: 0, max: RECORDS_MAX });
    },
  },
};
