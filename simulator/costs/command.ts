/** `sealstone simulate --costs`: runs the check, and prints its findings. For one module or an application it also says what to declare. */

import process from "node:process";
import type { LoadedChoice } from "../../chaos/modules/choice.ts";
import type { ModuleOptions } from "../../chaos/modules/choice_options.ts";
import { declaredOf } from "../../chaos/modules/declared.ts";
import { EXIT_CODES } from "../../command/failure.ts";
import { loadBlsBackend } from "../../node/machine/bls_backend.ts";
import { COVERING_SEEDS } from "../combined/observe.ts";
import { combinedModulesOf } from "../combined/seeds.ts";
import { type CostReport, checkCosts, type OperationCost } from "./check.ts";
import { dollarsText, FILL_DOLLARS_MIN, type TableVerdict, takesDeposits } from "./tables.ts";

export interface CostsCommand extends LoadedChoice, ModuleOptions {
  readonly costs: { readonly revision: number };
  readonly json: boolean;
}

/** Their blocks come every 150 ms, and they need no further module. */
const APPLICATION_SEEDS = [4, 8, 12, 16, 20, 24, 28, 32];

export async function runCosts(command: CostsCommand): Promise<number> {
  const { chosen, applicationFile, moduleName, costs, json } = command;
  const { suite, warning } = await loadBlsBackend();
  const isAlone = applicationFile !== undefined && moduleName === undefined;
  const modules = isAlone ? withoutOthers(command) : command.modules;
  const seeds = isAlone ? APPLICATION_SEEDS : COVERING_SEEDS;
  const report = checkCosts({ modules, chosen, seeds, revision: costs.revision, bls: warning === undefined ? suite : undefined });
  (json ? process.stderr : process.stdout).write(describeReport(report, { hasHint: chosen.length > 0 }));
  if (json) process.stdout.write(`${JSON.stringify({ type: "costs", ...report })}\n`);
  return report.findings.length === 0 ? EXIT_CODES.ok : EXIT_CODES.liveness;
}

/** An application uses no other declared module, and a chain without them runs ten times as fast. */
export function withoutOthers({ modules, chosen }: LoadedChoice): LoadedChoice["modules"] {
  const declared: readonly unknown[] = declaredOf(combinedModulesOf(modules));
  return modules.filter((module) => !declared.includes(module) || chosen.includes(module.name));
}

export function describeReport(report: CostReport, { hasHint }: { readonly hasHint: boolean }): string {
  const advice = hasHint ? [...report.operations.map(describeOperation), ...report.tables.flatMap(describeTable), ""] : [];
  return `${[...advice, ...describeFindings(report)].join("\n")}\n`;
}

function describeOperation({ operation, gas, gasMeasured = 0, work, gasToDeclare }: OperationCost): string {
  if (gasToDeclare === undefined) return `${operation} was not measured.`;
  const measured = `${operation} takes the time of ${gasMeasured.toFixed(1)} gas, and counts ${work} work.`;
  return `${measured} It has ${gas} gas. Declare gas: { ${operation.split(".")[1]}: ${gasToDeclare} }`;
}

function describeTable(verdict: TableVerdict): readonly string[] {
  const { table, rule, rowsMax, fillDollars, grownBy, contradiction } = verdict;
  if (rule === undefined) return [];
  const price = fillDollars === undefined ? "" : `, and costs ${dollarsText(fillDollars)} USD to fill`;
  const size = `${table} can hold ${rowsMax.toLocaleString("en")} rows${price}.`;
  const declare = (text: string): string => `Declare rows: { ${table.split(".")[1]}: ${text} }`;
  const present = JSON.stringify(rule)
    .replace(/"(\w+)":/g, " $1: ")
    .replace("}", " }")
    .replace(`"${table.split(".")[0]}.`, '"');
  if (contradiction === undefined && takesDeposits(verdict) && (fillDollars ?? Infinity) < FILL_DOLLARS_MIN)
    return [`${size} Give it room for more rows, or let only accounts that you trust add them and declare "operator".`];
  if (contradiction === undefined)
    return [`${size} ${grownBy === undefined ? "No stranger added many" : "Strangers add them, and pay"}. ${declare(present)}`];
  if (!takesDeposits(verdict)) return [`${size} Strangers add them without paying as declared. ${declare("{ deposit: true }")}`];
  if (grownBy === undefined || !contradiction.includes(grownBy)) return [`${size} Give it a longer key.`];
  return [
    `${size} Hooks add them, and lock no deposit. Add them in an operation, or declare whose rows they follow or what stake you take.`,
  ];
}

function describeFindings({ revision, operations, tables, findings }: CostReport): readonly string[] {
  const counted = (count: number, noun: string): string => `${count} ${noun}${count === 1 ? "" : "s"}`;
  const examined = `${counted(operations.length, "operation")} and ${counted(tables.length, "table")} at revision ${revision}`;
  return [...findings.map(({ subject, detail }) => `FAILED ${subject}: ${detail}.`), `${examined}: ${counted(findings.length, "finding")}`];
}
