/** The commands of statements. */

import type { ModuleCommands } from "../../../../command/sdk/commands.ts";
import { addReconcile } from "./reconcile.ts";
import { addStatement } from "./statement.ts";

export const commands: ModuleCommands = {
  planDefaults: ({ amountOf }) => ({ watchDeposit: amountOf(0) }),
  add(program, ending) {
    const statement = program
      .command("statement")
      .description("record and prove the movements of an account, and reconcile them with a book");
    addStatement(statement);
    addReconcile(statement, ending);
  },
  examples: {
    statement: ["statement watch --asset USD --from 1", "statement show 1 --asset USD"],
    "statement watch": ["statement watch --asset USD --from 1"],
    "statement unwatch": ["statement unwatch --asset USD --seed-file owner.seed"],
    "statement show": ["statement show 1 --asset USD --count 10"],
    "statement reconcile": [
      "statement reconcile --account 1 --with statement.csv --report breaks.html",
      "statement reconcile --with bridge:venue --peer http://127.0.0.1:8081",
      "statement reconcile --account 1 --with pg:payouts --watch --repair --daily-limit 5000 --seed-file float.seed",
    ],
  },
};
