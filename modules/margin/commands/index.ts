/** The commands of margin. */

import type { Command } from "commander";
import { orFail } from "../../../node/cli/client.ts";
import type { ModuleCommands } from "../../../node/cli/commands.ts";
import { nodeOption } from "../../../node/cli/node_option.ts";
import { print } from "../../../node/cli/trading.ts";
import { HELP_GROUPS } from "../../../node/command/help_groups.ts";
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
    const perp = program
      .command("perp")
      .helpGroup(HELP_GROUPS.trading)
      .summary("trade perpetuals, and manage a margin account")
      .description("trade perpetuals, and manage a margin account");
    const contract = perp
      .command("contract")
      .description("list the perpetuals; for the venue: open one, change its terms, or pay into its insurance fund");
    addContracts(contract);
    addProfitTerms(addVenue(contract));
    for (const add of [addStatus, addPositions, addMoney, addWithdrawals, addOrders, addTriggers, addSettings, addRisk, addLiquidation])
      add(perp);
  },
  planDraft: async () => ({ contracts: "", ...DEFAULT_CONTRACT_FEES }),
  earlierNames: {
    margin: "perp",
    "margin contracts": "perp contract list",
    contract: "perp contract",
    positions: "perp positions",
    takeover: "perp takeover",
    backstop: "perp backstop",
  },
  examples: {
    perp: ["perp contract list", "perp deposit 1000 --from 1", "perp buy 0.05 BTC-PERP --from 1", "perp status --from 1"],
    "perp contract list": ["perp contract list"],
    "perp status": ["perp status --from 1", "perp status ACCOUNT --subaccount 2 --json"],
    "perp notices": ["perp notices --from 1"],
    "perp deposit": ["perp deposit 1000 USD --from 1", "perp deposit 200 --subaccount 2 --isolated --from 1"],
    "perp withdraw": ["perp withdraw 500 --from 1", "perp withdraw all --from 1"],
    "perp withdrawals": ["perp withdrawals --from 1"],
    "perp move": ["perp move 200 --to 2 --isolated --from 1"],
    "perp buy": ["perp buy 0.05 BTC-PERP --from 1", "perp buy 0.05 BTC-PERP --price 95000 --mode postOnly --from 1"],
    "perp sell": ["perp sell 0.05 BTC-PERP --price 120000 --reduce-only --from 1"],
    "perp close": ["perp close BTC-PERP --from 1"],
    "perp cancel": ["perp cancel --from 1", "perp cancel --trigger 1 --from 1"],
    "perp stop": ["perp stop BTC-PERP 95000 --from 1"],
    "perp take-profit": ["perp take-profit BTC-PERP 120000 --size 0.02 --from 1"],
    "perp mode": ["perp mode isolated --subaccount 2 --from 1"],
    "perp top-up": ["perp top-up 5000 --from 1"],
    "perp close-account": ["perp close-account --subaccount 2 --from 1"],
    "perp risk": ["perp risk --count 5"],
    "perp positions": ["perp positions --from 1", "perp positions ACCOUNT --prove --chain CHAIN_ID"],
    "perp takeover": ["perp takeover", "perp takeover ACCOUNT --share 50% --from 1", "perp takeover --fund BTC-PERP --size 0.1 --from 1"],
    "perp backstop": ["perp backstop", "perp backstop 50000 --from 1"],
    "perp contract open": ["perp contract open SOL/USD --tick 0.01 --lot 0.1 --initial-rate 20% --cap 2000000 --from 0"],
    "perp contract set": ["perp contract set BTC-PERP --cap 20000000 --from 0"],
    "perp contract lower-cap": ["perp contract lower-cap BTC-PERP 1000000 --seed-file guardian.seed"],
    "perp contract profit-wait": ["perp contract profit-wait 12h --from 0"],
    "perp contract freeze-profits": ["perp contract freeze-profits 3d --seed-file guardian.seed"],
    "perp contract settle": ["perp contract settle SOL-PERP --from 0"],
    "perp contract fund": ["perp contract fund BTC-PERP 200000 --from 0"],
    "perp contract collect": ["perp contract collect --from 0"],
  },
};

function addContracts(contract: Command): void {
  contract
    .command("list")
    .description("list the perpetuals with their marks, funding and margin rates")
    .addOption(nodeOption())
    .action(async (options: Options) => {
      const contracts = await orFail(readerOf(options).contracts());
      print(options, contracts, describeContracts(contracts));
    });
}

function addRisk(perp: Command): void {
  perp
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
