/** The commands of margin. */

import type { Command } from "commander";
import { orFail } from "../../../node/cli/client.ts";
import type { ModuleCommands } from "../../../node/cli/commands.ts";
import { nodeOption } from "../../../node/cli/node_option.ts";
import { print } from "../../../node/cli/trading.ts";
import { integerOf } from "../../../node/command/options.ts";
import { DEFAULT_CONTRACT_FEES, LISTED_ACCOUNTS_MAX } from "../wire/contracts.ts";
import { addMoney, addPositions, addSettings, addStatus } from "./account.ts";
import { addLiquidation } from "./liquidation.ts";
import { type Options, readerOf } from "./options.ts";
import { planForm } from "./plan_form.ts";
import { addProfitTerms, addWithdrawals } from "./profits.ts";
import { describeContracts, describeRisk } from "./text.ts";
import { addOrders, addTriggers } from "./trading.ts";
import { addVenue } from "./venue.ts";

export const commands: ModuleCommands = {
  planDefaults: () => ({ contracts: "", ...DEFAULT_CONTRACT_FEES }),
  planForm,
  add(program) {
    const margin = program.command("margin").description("trade perpetuals, and manage a margin account");
    for (const add of [addContracts, addStatus, addMoney, addWithdrawals, addOrders, addTriggers, addSettings, addRisk]) add(margin);
    addPositions(program);
    addLiquidation(program);
    addProfitTerms(addVenue(program));
  },
  planDraft: async () => ({ contracts: "", ...DEFAULT_CONTRACT_FEES }),
  examples: {
    margin: ["margin contracts", "margin deposit 1000 --from 1", "margin buy 0.05 BTC-PERP --from 1", "margin status --from 1"],
    "margin contracts": ["margin contracts"],
    "margin status": ["margin status --from 1", "margin status ACCOUNT --subaccount 2 --json"],
    "margin notices": ["margin notices --from 1"],
    "margin deposit": ["margin deposit 1000 USD --from 1", "margin deposit 200 --subaccount 2 --isolated --from 1"],
    "margin withdraw": ["margin withdraw 500 --from 1", "margin withdraw all --from 1"],
    "margin withdrawals": ["margin withdrawals --from 1"],
    "margin move": ["margin move 200 --to 2 --isolated --from 1"],
    "margin buy": ["margin buy 0.05 BTC-PERP --from 1", "margin buy 0.05 BTC-PERP --price 95000 --mode postOnly --from 1"],
    "margin sell": ["margin sell 0.05 BTC-PERP --price 120000 --reduce-only --from 1"],
    "margin close": ["margin close BTC-PERP --from 1"],
    "margin cancel": ["margin cancel --from 1", "margin cancel --trigger 1 --from 1"],
    "margin stop": ["margin stop BTC-PERP 95000 --from 1"],
    "margin take-profit": ["margin take-profit BTC-PERP 120000 --size 0.02 --from 1"],
    "margin mode": ["margin mode isolated --subaccount 2 --from 1"],
    "margin top-up": ["margin top-up 5000 --from 1"],
    "margin close-account": ["margin close-account --subaccount 2 --from 1"],
    "margin risk": ["margin risk --count 5"],
    positions: ["positions --from 1", "positions ACCOUNT --prove --chain CHAIN_ID"],
    takeover: ["takeover", "takeover ACCOUNT --share 50% --from 1", "takeover --fund BTC-PERP --size 0.1 --from 1"],
    backstop: ["backstop", "backstop 50000 --from 1"],
    "contract open": ["contract open SOL/USD --tick 0.01 --lot 0.1 --initial-rate 20% --cap 2000000 --from 0"],
    "contract set": ["contract set BTC-PERP --cap 20000000 --from 0"],
    "contract lower-cap": ["contract lower-cap BTC-PERP 1000000 --seed-file guardian.seed"],
    "contract profit-wait": ["contract profit-wait 12h --from 0"],
    "contract freeze-profits": ["contract freeze-profits 3d --seed-file guardian.seed"],
    "contract settle": ["contract settle SOL-PERP --from 0"],
    "contract fund": ["contract fund BTC-PERP 200000 --from 0"],
    "contract collect": ["contract collect --from 0"],
  },
};

function addContracts(margin: Command): void {
  margin
    .command("contracts")
    .description("list the perpetuals with their marks, funding and margin rates")
    .addOption(nodeOption())
    .action(async (options: Options) => {
      const contracts = await orFail(readerOf(options).contracts());
      print(options, contracts, describeContracts(contracts));
    });
}

function addRisk(margin: Command): void {
  margin
    .command("risk")
    .description("show open interest, insurance funds, and accounts by their distance to liquidation")
    .argument("[asset]", "a quote asset; default: the one in which the contracts are quoted")
    .option("--count <accounts>", "how many of the least healthy accounts to list; default: 10")
    .addOption(nodeOption())
    .action(async (asset: string | undefined, options: Options & { readonly count?: string }) => {
      const count = integerOf(options.count, { name: "--count", min: 0, max: LISTED_ACCOUNTS_MAX, fallback: 10 });
      const client = readerOf(options);
      const risk = await orFail(client.risk({ asset, count }));
      // A node of an older release lacks this query, and its chain has the allowance.
      const terms = await client.profitTerms().catch(() => undefined);
      print(options, risk, describeRisk(risk, terms));
    });
}
