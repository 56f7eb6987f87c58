/** The commands of rent and cold storage. */

import type { ModuleCommands } from "../../../node/cli/commands.ts";
import { HELP_GROUPS } from "../../../node/command/help_groups.ts";
import { requireRange, smallFeeAmount } from "../../../node/config/plan_values.ts";
import { DAY_MS_MIN } from "../../../types/rent/leaf.ts";
import { addKeep } from "./keep.ts";
import { addExport, addRenew, addRevive, addShow } from "./owner.ts";

export const commands: ModuleCommands = {
  planForm: {
    fields: { rentPerDay: smallFeeAmount },
    check: ({ dayMs }: { readonly dayMs: number }) => requireRange(dayMs, { name: "dayMs", min: DAY_MS_MIN, max: 2 ** 32 - 1 }),
  },
  planDefaults: ({ feePerOperation }) => ({ rentPerDay: Math.max(1, feePerOperation), dayMs: 86_400_000 }),
  add(program) {
    addRenew(program);
    addRevive(program);
    const cold = program.command("cold").description("show, save and evict dormant accounts").helpGroup(HELP_GROUPS.accounts);
    addShow(cold);
    addExport(cold);
    addKeep(cold);
  },
  examples: {
    renew: ["renew --from 0", "renew ACCOUNT --asset USD --seed-file me.seed"],
    revive: ["revive --seed-file me.seed", "revive ACCOUNT --from 0", "revive --file proofs.json --seed-file me.seed"],
    cold: ["cold show", "cold export ACCOUNT --out proofs.json", "cold keep --from 0 --once"],
    "cold show": ["cold show", "cold show ACCOUNT"],
    "cold export": ["cold export --seed-file me.seed --out proofs.json"],
    "cold keep": ["cold keep --dry-run", "cold keep --seed-file keeper.seed --hot 1000000 --memory keeper.json"],
  },
};
