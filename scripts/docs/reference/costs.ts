/** The page of each operation's gas, and each table's size and price to fill. */

import { type TableCost, tableCostsOf } from "../../../ledger/tables/table_costs.ts";
import { MODULES } from "../../../modules/index.ts";
import { UNPRICED_TABLES } from "../../../simulator/costs/exceptions.ts";
import { declaredGasOf } from "../../../simulator/costs/gas.ts";
import { DEFAULT_FIGURES, dollarsText } from "../../../simulator/costs/tables.ts";
import { costsIn } from "../../../types/modules/costs.ts";
import { LATEST_REVISION } from "../../../types/revisions.ts";
import { code, pageOf, prose, table } from "./markdown.ts";

const INTRODUCTION = `These figures hold at revision ${LATEST_REVISION}. [\`simulate --costs\`](../chaos/simulator.md#costs) checks them.`;
const GAS = `An operation has this [gas](fees.md#gas), or 1 for each of its slots if that is more. A chain's \`weights\` can raise it.
  \`hookWork\` is the work of the module's hooks in one block.`;
const TABLES = `"To fill" is what a stranger locks or spends for all rows at the defaults of \`network init\`, without fees. A
  [deposit](../concepts/deposits.md) rises as its table fills. A stake is what the module takes or holds for a row, and its parameters may
  change that. A table that follows another has that one's price. Memory is that of a full table's records. All tables with deposits together
  hold at most ${DEFAULT_FIGURES.recordsMax.toLocaleString("en")} records. Tables with a single row are left out.`;

export async function costsPage(): Promise<string> {
  const latest = MODULES.filter((entry) => entry === MODULES.findLast(({ api }) => api.id === entry.api.id));
  const states = await Promise.all(latest.map(async (entry) => (await entry.state()).state));
  const apis = states.map(({ api }) => api);
  const gas = [...declaredGasOf(apis)].map(([name, each]) => [code(name), numberOf(each)]);
  const hooks = apis.flatMap((api) => {
    const { hookWork } = costsIn(api);
    return hookWork === undefined ? [] : [[code(api.name), numberOf(hookWork)]];
  });
  const tables = tableCostsOf(states, DEFAULT_FIGURES).filter(({ rule }) => rule !== undefined);
  return pageOf("Gas and tables", "the modules' declarations", [
    prose(INTRODUCTION),
    "## Gas",
    prose(GAS),
    table(["Operation", "Gas"], gas),
    table(["Module", "`hookWork`"], hooks),
    "## Tables",
    prose(TABLES),
    table(["Table", "Rows", "Memory, MB", "Who pays", "To fill, USD"], tables.map(rowOf)),
  ]);
}

const numberOf = (value: number): string => value.toLocaleString("en");

function rowOf({ table: name, rule, rowsMax, memoryBytes, fillDollars }: TableCost): readonly string[] {
  const payer =
    typeof rule !== "object"
      ? "the operator"
      : "deposit" in rule
        ? "a deposit"
        : "stake" in rule
          ? `a stake of ${numberOf(rule.stake)} USD`
          : `follows ${code(rule.follows)}`;
  const reason = UNPRICED_TABLES[name];
  const memory = (memoryBytes / 1e6).toLocaleString("en", { maximumSignificantDigits: 2 });
  return [
    code(name),
    numberOf(rowsMax),
    memory,
    reason === undefined ? payer : `${payer}; ${reason}`,
    fillDollars === undefined ? "" : dollarsText(fillDollars),
  ];
}
