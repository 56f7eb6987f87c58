/** `sealstone hyperliquid`: Hyperliquid's API on the trader's own machine. Every command loads this file, so it imports the gateway
 *  lazily. */

import { clientOf } from "../../command/sdk/client.ts";
import { integer, KEY, TRUST } from "../../command/sdk/command_input.ts";
import { command } from "../../command/sdk/command_table.ts";
import type { CommandTable } from "../../command/sdk/commands.ts";
import { METRICS } from "../../command/sdk/fee_funds/watch.ts";
import { baseUrlOf } from "../../command/sdk/node_option.ts";
import { printReceipt } from "../../command/sdk/sending.ts";
import { readSigner } from "../../command/sdk/testnet_account.ts";

const DATA = { "--data <directory>": { about: "holds the gateway's keys and orders", default: "hyperliquid-data" } } as const;
const subaccount = integer(0, 65_535);

export const HYPERLIQUID_COMMANDS: CommandTable = {
  hyperliquid: { about: "serve Hyperliquid's API on this machine, for its Python SDK, CCXT and Freqtrade" },
  "hyperliquid setup": command({
    about: "make the gateway's keys, let its two agents trade for you, and print each client's configuration",
    input: {
      ...DATA,
      "--deposit <amount>": "also deposit so much margin",
      "--fee-funds <amount>": "refill each agent's money for transaction fees to this; default: enough for 100,000 orders",
      "--port <number>": { about: "on 127.0.0.1; default: 3001", parse: integer(1, 65_535) },
      "--quote <asset>": "the asset that is shown as USDC; default: that of the first perpetual",
      "--spot-subaccount <number>": { about: "default: 0", parse: subaccount },
      "--perp-subaccount <number>": { about: "default: 1", parse: subaccount },
      "--serve": "with --from: run the gateway afterwards",
      ...KEY,
    },
    examples: ["hyperliquid setup --from 5 --deposit 1000 --serve", "hyperliquid setup --seed-file alice.seed --fee-funds 20"],
    run: async (input) => (await import("../integrations/hyperliquid/run.ts")).runSetup(input),
  }),
  "hyperliquid serve": command({
    about: "run the gateway, with its agents' keys only; this is the default",
    isDefault: true,
    input: {
      ...DATA,
      ...TRUST,
      "--other-node <urls...>": { about: "further nodes to fail over to", parse: (url: string) => baseUrlOf(url, "--other-node") },
      ...METRICS,
    },
    examples: ["hyperliquid serve", "hyperliquid serve --data bot-2 --node https://rpc.example"],
    run: async (input) => (await import("../integrations/hyperliquid/run.ts")).runGateway(input),
  }),
  "hyperliquid revoke": command({
    about: "end the rights of the gateway's agents, and delete its keys; open orders stay",
    input: { ...DATA, ...KEY },
    examples: ["hyperliquid revoke --seed-file alice.seed"],
    async run(input) {
      const { revoke } = await import("../integrations/hyperliquid/setup.ts");
      printReceipt(
        await revoke(clientOf(input, await readSigner(input)), input),
        "ended the agents' rights and deleted the keys",
        input,
        {},
      );
    },
  }),
};
