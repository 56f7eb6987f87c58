/** The commands of margin. */

import { integer, NODE } from "../../../../command/sdk/command_input.ts";
import type { ModuleCommands } from "../../../../command/sdk/commands.ts";
import { DEFAULT_CONTRACT_FEES, LISTED_ACCOUNTS_MAX } from "../wire/contracts.ts";
import { ACCOUNT_COMMANDS, SETTING_COMMANDS } from "./account.ts";
import { FEE_COMMANDS } from "./fees.ts";
import { HISTORY_COMMANDS } from "./history.ts";
import { LIQUIDATION_COMMANDS } from "./liquidation.ts";
import { read } from "./options.ts";
import { planForm } from "./plan_form.ts";
import { REPAYMENT_COMMANDS } from "./repayments.ts";
import { SEGREGATION_COMMANDS } from "./segregation.ts";
import { describeRisk } from "./text.ts";
import { ORDER_COMMANDS } from "./trading.ts";
import { CONTRACT_COMMANDS } from "./venue.ts";

export const commands: ModuleCommands = {
  planDefaults: () => ({ contracts: "", ...DEFAULT_CONTRACT_FEES }),
  planForm,
  planDraft: async () => ({ contracts: "", ...DEFAULT_CONTRACT_FEES }),
  table: {
    perp: {
      about: "trade perpetuals, and manage a margin account",
      examples: ["perp contract list", "perp deposit 1000 --from 1", "perp buy 0.05 BTC-PERP --from 1", "perp status --from 1"],
    },
    ...CONTRACT_COMMANDS,
    ...ACCOUNT_COMMANDS,
    ...SEGREGATION_COMMANDS,
    ...ORDER_COMMANDS,
    ...HISTORY_COMMANDS,
    ...SETTING_COMMANDS,
    ...FEE_COMMANDS,
    "perp risk": read({
      about: "show open interest, insurance funds, and accounts by their distance to liquidation",
      input: {
        "[asset]": "a quote asset; default: the one in which the contracts are quoted",
        "--count <accounts>": {
          about: "how many of the least healthy accounts to list; default: 10",
          parse: integer(0, LISTED_ACCOUNTS_MAX),
        },
        ...NODE,
      },
      examples: ["perp risk --count 5"],
      run: async (client, { asset, count = 10 }) => ({ risk: await client.risk({ asset, count }), terms: await client.profitTerms() }),
      text: ({ risk, terms }) => describeRisk(risk, terms),
      json: ({ risk }) => risk,
    }),
    ...LIQUIDATION_COMMANDS,
    ...REPAYMENT_COMMANDS,
  },
};
