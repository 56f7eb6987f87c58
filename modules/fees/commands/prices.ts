/** `sealstone fees`: the prices of the next block, and what a transfer costs. */

import type { Command } from "commander";
import { gasOf } from "../../../client/fees.ts";
import { transfer } from "../../../client/operations.ts";
import { formatTable, type JsonChoice, printResult } from "../../../command/result.ts";
import { answered, type NodeChoice, nodeOption, rpcOf } from "../../../command/sdk/node_option.ts";
import { formatUnits } from "../../../types/assets/units.ts";
import { costAt, FEE_DIMENSIONS, type PerDimension } from "../../../types/fees/prices.ts";
import type { FeeQuote } from "../../../types/fees/routes.ts";
import type { Genesis } from "../../../types/genesis.ts";
import { FEE_ACCOUNT } from "../../../types/transactions/transaction.ts";

const HEAVY = "\nAn operation with more than 1 gas pays that for each gas.";

export function addPrices(fees: Command): void {
  fees
    .command("show", { isDefault: true })
    .description("show the prices of transactions, how busy the chain is, and what a transfer should offer (the default)")
    .addOption(nodeOption())
    .action(async (options: NodeChoice & JsonChoice) => {
      const rpc = rpcOf(options);
      const [chain, prices] = await Promise.all([rpc.genesis(), rpc.fees()]);
      const { genesis } = answered(chain, options);
      const quote = answered(prices, options);
      printResult(quote, { json: options.json, text: textOf(quote, genesis), pipe: "text" });
    });
}

function textOf(quote: FeeQuote, { assets, parameters: { feeAsset } }: Genesis): string {
  const { floors, prices, targets, use, advised } = quote;
  const decimals = assets.find(({ asset }) => asset === feeAsset)?.decimals ?? 0;
  const amount = (units: number): string => formatUnits(BigInt(units), decimals);
  const gas = gasOf([transfer({ to: FEE_ACCOUNT, asset: feeAsset, amount: 1n })], quote);
  const cost = (at: PerDimension): string => amount(costAt(at, gas, "open"));
  if (!quote.isDynamic || quote.isFixed === true)
    return `Fees are fixed: ${amount(prices.transaction)} for a transaction, and ${amount(prices.gas)} for each of its operations.${quote.isFixed === true ? HEAVY : ""}`;
  const rows = FEE_DIMENSIONS.filter((each) => floors[each] > 0).map((each) => [
    each,
    amount(prices[each]),
    amount(floors[each]),
    `${use[each]}`,
    targets[each] === 0 ? "-" : `${targets[each]}`,
  ]);
  const table = formatTable([["dimension", "price", "floor", "use/s", "target/s"], ...rows], { right: [1, 2, 3, 4] });
  return `${table}\nAn open transfer costs ${cost(prices)} now, and should offer ${cost(advised)}.`;
}
