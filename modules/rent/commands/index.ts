/** The commands of rent and cold storage. */

import type { ModuleCommands } from "../../../command/sdk/commands.ts";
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
    const rent = program.command("rent").description("pay an account's rent, and manage cold storage");
    addRenew(rent);
    addRevive(rent);
    const cold = rent.command("cold").description("show, save and evict dormant accounts");
    addShow(cold);
    addExport(cold);
    addKeep(cold);
  },
  examples: {
    "rent renew": ["rent renew --from 0", "rent renew ACCOUNT --asset USD --seed-file me.seed"],
    "rent revive": [
      "rent revive --seed-file me.seed",
      "rent revive ACCOUNT --from 0",
      "rent revive --file proofs.json --seed-file me.seed",
    ],
    "rent cold": ["rent cold show", "rent cold export ACCOUNT --out proofs.json", "rent cold keep --from 0 --once"],
    "rent cold show": ["rent cold show", "rent cold show ACCOUNT"],
    "rent cold export": ["rent cold export --seed-file me.seed --out proofs.json"],
    "rent cold keep": ["rent cold keep --dry-run", "rent cold keep --seed-file keeper.seed --hot 1000000 --memory keeper.json"],
  },
};
