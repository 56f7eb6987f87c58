/** The commands of custody. */

import type { ModuleCommands } from "../../../../command/sdk/commands.ts";
import { repairCommands } from "./earlier/index.ts";
import { CUSTOMER_COMMANDS } from "./evm_customer.ts";
import { FUNDS_COMMANDS } from "./evm_funds.ts";
import { OWNER_COMMANDS } from "./evm_owner.ts";
import { rehearsal } from "./evm_rehearsal.ts";
import { SERVICE_COMMANDS } from "./evm_services.ts";
import { status } from "./evm_status.ts";
import { find } from "./find/command.ts";
import { planDefaults, planForm } from "./plan_form.ts";
import { SAFEGUARD_COMMANDS } from "./safeguards.ts";
import { windDownCommands } from "./wind_down/index.ts";

export const commands: ModuleCommands = {
  planForm,
  planDefaults,
  table: {
    custody: { about: "deposits from an EVM chain, withdrawals to it, and the programs that carry them" },
    "custody status": status,
    "custody find": find,
    ...CUSTOMER_COMMANDS,
    ...SAFEGUARD_COMMANDS,
    ...SERVICE_COMMANDS,
    ...OWNER_COMMANDS,
    ...FUNDS_COMMANDS,
    "custody anvil": rehearsal,
  },
  tableWith: (modules) => ({ ...repairCommands(modules), ...windDownCommands(modules) }),
};
