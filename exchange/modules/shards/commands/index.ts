/** The commands of shards. */

import type { ModuleCommands } from "../../../../command/sdk/commands.ts";
import { requireRange } from "../../../../node/config/plan_values.ts";
import { SHARDS_MAX } from "../../../../types/markets/root_limits.ts";
import { addMove, addTransfer } from "./moving.ts";
import { addPlan } from "./plan.ts";
import { addShow } from "./show.ts";

export const commands: ModuleCommands = {
  planForm: { check: ({ count }: { readonly count: number }) => requireRange(count, { name: "count", min: 0, max: SHARDS_MAX }) },
  planDefaults: () => ({ count: 2, noticeMs: 10_000, gapMs: 60_000 }),
  add(program) {
    const shards = program.command("shards").description("show shards, and move money and markets between them");
    for (const add of [addShow, addTransfer, addMove, addPlan]) add(shards);
  },
  examples: {
    shards: ["shards show", "shards move ETH/USD --to 1 --from 0"],
    "shards show": ["shards show", "shards show ACCOUNT"],
    "shards transfer": ["shards transfer 500 USD --to 1 --from 1", "shards transfer 500 USD --source 1 --to 0 --seed-file me.seed"],
    "shards move": ["shards move ETH/USD --to 1 --seed-file planner.seed"],
    "shards plan": ["shards plan --seed-file planner.seed", "shards plan --gas-target 5000 --dry-run"],
  },
};
