/** `sealstone channel`: a client's commands, and the provider and the watchtower. */

import type { ModuleCommands } from "../../../../command/sdk/commands.ts";
import { addPartyCommands } from "./party.ts";
import { addServiceCommands } from "./serve.ts";

export const commands: ModuleCommands = {
  planDefaults: ({ amountOf }) => ({ deposit: amountOf(0), periodMsMin: 3_600_000 }),
  add(program) {
    const parent = program.command("channel").description("pay and trade with one provider, off the chain");
    addPartyCommands(parent);
    addServiceCommands(parent);
  },
  examples: {
    channel: ['channel open ws://127.0.0.1:7300 --deposit "1000 USD" --from 1', 'channel pay 1 "2.50 USD" --from 1'],
    "channel open": [
      'channel open ws://127.0.0.1:7300 --deposit "1000 USD" --from 1',
      'channel open wss://maker.example --deposit "1000 USD" --tower wss://tower.example --period 6h --seed-file alice.seed',
    ],
    "channel pay": ['channel pay 1 "2.50 USD" --from 1'],
    "channel quote": ['channel quote 1 --buy "0.01 BTC" --from 1', 'channel quote 1 --buy "0.01 BTC" --limit "655 USD" --from 1'],
    "channel deposit": ['channel deposit 1 "500 USD" --from 1'],
    "channel resume": ["channel resume 1 --from 1", "channel resume 1 --provider wss://new.example --seed-file alice.seed"],
    "channel close": ["channel close 1 --from 1", "channel close 1 --no-wait --store provider.sqlite --seed-file maker.seed"],
    "channel show": ["channel show 1", "channel show 1 --from 1", "channel show --account 1"],
    "channel serve": [
      'channel serve BTC/USD --bid 64990 --ask 65010 --deposit "1 BTC" --account 1 --from 0',
      "channel serve USD --anybody --seed-file shop.seed",
    ],
    "channel watch": ["channel watch --anybody --from 2", "channel watch --account ACCOUNT --chain CHAIN_ID --seed-file tower.seed"],
  },
};
