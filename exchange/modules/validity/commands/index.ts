/** `sealstone private`: rollups of private transfers, for the venue, the operator and owners. */

import type { ModuleCommands } from "../../../../command/sdk/commands.ts";
import { addOperate } from "./operate.ts";
import { addRollups } from "./rollups.ts";
import { addWallet } from "./wallet.ts";

export const commands: ModuleCommands = {
  planDefaults: ({ amountOf }) => ({ accountFee: amountOf(0), proofEveryMs: 10_000, exitMs: 600_000 }),
  add(program) {
    const parent = program.command("private").description("pay with hidden amounts, in a validity rollup");
    for (const add of [addWallet, addRollups, addOperate]) add(parent);
  },
  examples: {
    private: ["private deposit 100 USD --from 1", "private pay 2 12.5 USD --from 1", "private balance --from 2"],
    "private deposit": ["private deposit 100 USD --from 1", "private deposit 0 USD --seed-file me.seed"],
    "private pay": ["private pay 2 12.5 USD --from 1", "private pay ACCOUNT 12.5 USD --seed-file me.seed --wait 0"],
    "private balance": ["private balance --from 1", "private balance USD --seed-file me.seed"],
    "private withdraw": ["private withdraw 50 USD --from 1"],
    "private exit": ["private exit USD --from 1", "private exit --rollup 1 --seed-file me.seed --wait"],
    "private show": ["private show"],
    "private create": ["private create USD --shape small --from 0", "private create USD --operator ACCOUNT --seed-file venue.seed"],
    "private retire": ["private retire --rollup 1 --seed-file venue.seed"],
    "private admit": ["private admit ACCOUNT USD --seed-file operator.seed"],
    "private operate": [
      "private operate --data operator --from 0",
      "private operate --data operator --port 7400 --url https://rollup.example.org --seed-file operator.seed",
    ],
  },
};
