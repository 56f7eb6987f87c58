/** The commands of optimistic rollups. */

import type { ModuleCommands } from "../../../../command/sdk/commands.ts";
import { addOperatorCommands } from "./operators.ts";
import { addUserCommands } from "./users.ts";

export const commands: ModuleCommands = {
  planDefaults: ({ amountOf, feePerOperation }) => ({
    bondMin: amountOf(3),
    periodMsMin: 3_600_000,
    recordFee: amountOf(-3),
    gasFee: BigInt(feePerOperation),
  }),
  add(program) {
    const group = program.command("rollup").description("run a program off the chain, under its protection");
    addUserCommands(group);
    addOperatorCommands(group);
  },
  examples: {
    rollup: ["rollup create vault.wasm asset=USD --from 0", "rollup sequence 1 --from 0", "rollup deposit 1 10 USD --from 1"],
    "rollup create": [
      "rollup create vault.wasm asset=USD --from 0",
      "rollup create vault.wasm asset=USD --bond 5000 --period 1d --seed-file operator.seed",
    ],
    "rollup show": ["rollup show", "rollup show 1 --json"],
    "rollup deposit": ["rollup deposit 1 10 USD --from 1"],
    "rollup call": [
      "rollup call 1 withdraw shares=5 --sequencer https://rollup.example --from 1",
      "rollup call 1 withdraw shares=5 --inbox --from 1",
    ],
    "rollup view": ["rollup view 1 sharesOf owner=1 --sequencer https://rollup.example"],
    "rollup collect": ["rollup collect 1 --sequencer https://rollup.example --from 1"],
    "rollup sequence": ["rollup sequence 1 --from 0", "rollup sequence 1 --data /var/lib/rollup --seed-file operator.seed"],
    "rollup verify": [
      "rollup verify 1 --from 2",
      "rollup verify 1 --also-node https://b.example --import rollup.checkpoint --seed-file my.seed",
    ],
    "rollup exit": ["rollup exit 1 withdraw shares=5 --from 1", "rollup exit 1 --seed-file alice.seed"],
    "rollup export": ["rollup export 1 rollup.checkpoint"],
  },
};
