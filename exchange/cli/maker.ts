/** `sealstone maker`. Every command loads this file, so it imports the service lazily. */

import { duration, KEY } from "../../command/sdk/command_input.ts";
import { command } from "../../command/sdk/command_table.ts";
import type { CommandTable } from "../../command/sdk/commands.ts";
import { METRICS } from "../../command/sdk/fee_funds/watch.ts";
import { baseUrlOf } from "../../command/sdk/node_option.ts";

export const MAKER_COMMANDS: CommandTable = {
  maker: command({
    about: "quote perpetuals and back their liquidations with your own capital, until SIGINT or SIGTERM",
    input: {
      "[file]": 'the settings as YAML, such as "capital: 100000 USD"; they override those of a venue file',
      "--venue <file>": 'take the settings from the section "maker" of this venue file',
      ...KEY,
      "--other-node <urls...>": { about: "further nodes to fail over to", parse: (url: string) => baseUrlOf(url, "--other-node") },
      "--duration <time>": {
        about: "end after so long, such as 30s",
        parse: duration({ plainUnit: "s", minMs: 1_000, maxMs: 7 * 86_400_000 }),
      },
      ...METRICS,
    },
    examples: [
      "maker maker.yaml --from 5",
      "maker --venue venue.yaml --seed-file maker.seed",
      "maker market-maker/maker.yaml --seed-file market-maker/account.seed --metrics 9460",
    ],
    run: async (input) => (await import("../modules/margin/commands/maker/run.ts")).runMaker(input),
  }),
};
