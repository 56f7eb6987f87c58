/** The tables of docs/reference/faults.md, from the faults' declarations and the drivers' tables. The rest of that page is written by hand. */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { ownOptionsOf } from "../../../chaos/faults/fields.ts";
import { type AnyFault, FAULTS } from "../../../chaos/faults/index.ts";
import { PROJECT_ROOT } from "../../../command/paths.ts";
import { SIMULATED_FAULTS } from "../../../simulator/cluster/fault_table.ts";
import { FAULT_COMMANDS, type FaultCommandName } from "../../../testnet/control/fault_commands.ts";
import { fieldsOf } from "../../../testnet/control/fault_words.ts";
import { kindNamed } from "../../../testnet/faults/table.ts";
import { assert } from "../../../types/assert.ts";

export const FAULTS_PAGE = "docs/reference/faults.md";

/** The size of the testnet that the examples are for. */
const VALIDATORS = 4;

/** The page as it is stored, with the rows that the code gives. */
export function faultsPage(): string {
  const stored = readFileSync(join(PROJECT_ROOT, FAULTS_PAGE), "utf8").replaceAll("\r\n", "\n");
  const commands = (Object.keys(FAULT_COMMANDS) as FaultCommandName[]).map(commandRow);
  const others = FAULTS.filter(({ command }) => command === undefined).map(scenarioRow);
  return withRows(withRows(stored, "| Command | Fields | Effect |", commands), "| Type | Fields | Effect | Runs in |", others);
}

function withRows(page: string, heading: string, rows: readonly (readonly string[])[]): string {
  const lines = page.split("\n");
  const first = lines.indexOf(heading) + 2;
  assert(first >= 2, `${FAULTS_PAGE} has the table ${heading}`);
  return lines.toSpliced(first, lines.indexOf("", first) - first, ...rows.map((cells) => `| ${cells.join(" | ")} |`)).join("\n");
}

function commandRow(name: FaultCommandName): readonly string[] {
  const { example, about, fields } = FAULT_COMMANDS[name];
  const values = Object.entries(fieldsOf(name, example.split(" "), VALIDATORS)).map(([key, value]) => `${key}: ${yamlOf(value)}`);
  const options = ownOptionsOf(fields).map(([key, field]) => `\`${key}\`: ${field.about}`);
  return [`\`${name} ${example}\``, `\`${values.join(", ")}\``, [about, ...options].join(" ")];
}

function scenarioRow({ name, about, fields }: AnyFault): readonly string[] {
  const { plan, kernel = plan } = kindNamed(name);
  const real =
    name === "custom"
      ? ["[`runScenario`](chaos-tests.md#your-own-faults)"]
      : "unsupported" in plan
        ? "unsupported" in kernel
          ? []
          : ["`--kernel`"]
        : ["real processes"];
  const drivers = [...("unsupported" in SIMULATED_FAULTS[name] ? [] : ["simulator"]), ...real];
  return [`\`${name}\``, `\`${Object.keys(fields).join(", ")}\``, about, drivers.join(", ")];
}

/** A list of one plain value is written as that value. */
function yamlOf(value: unknown): string {
  const isSingle = Array.isArray(value) && value.length === 1 && !Array.isArray(value[0]);
  return JSON.stringify(isSingle ? value[0] : value)
    .replaceAll('"', "")
    .replaceAll(",", ", ");
}
