/** Builds an operation of any active module from words such as `market=3`, by the declaration that the node reports. */

import type { ModuleOperation } from "../../../../client/modules/interface.ts";
import { createRouteCaller } from "../../../../client/route_caller.ts";
import { usageFailure } from "../../../../command/failure.ts";
import { printable } from "../../../../command/sdk/client.ts";
import { answered, baseUrlOf, type NodeChoice, REQUEST_DEADLINE_MS } from "../../../../command/sdk/node_option.ts";
import type { Layout } from "../../../../types/modules/declaration.ts";
import { declarationFromJson } from "../../../../types/modules/declaration_json.ts";
import { meantHint } from "../../../../types/near.ts";
import { modulesRoute } from "../../../../types/rpc/module_routes.ts";

/** Throws CommandFailure. */
export async function operationOf(
  { module, name, fields }: { readonly module: string; readonly name: string; readonly fields: readonly string[] },
  choice: NodeChoice,
): Promise<ModuleOperation> {
  const call = createRouteCaller({ baseUrl: baseUrlOf(choice.node), deadlineMs: REQUEST_DEADLINE_MS });
  const modules = answered(await call(modulesRoute, {}), choice).modules.filter(({ declaration }) => declaration.operations.length > 0);
  const active = modules.find((each) => each.name === module);
  if (active === undefined)
    throw unknown(
      "module",
      module,
      modules.map((each) => each.name),
    );
  const read = declarationFromJson(active.declaration);
  if ("error" in read) throw usageFailure(printable(`this release cannot read the node's declaration of "${module}": ${read.error}`));
  const layout = read.api.operations[name];
  if (layout === undefined) throw unknown("operation", name, Object.keys(read.api.operations));
  return { api: read.api, name, input: inputOf(layout, fields) };
}

function inputOf(layout: Layout, words: readonly string[]): Readonly<Record<string, unknown>> {
  const input = new Map<string, unknown>();
  const declared = new Map(Object.entries(layout.fields));
  for (const word of words) {
    const [, name = word, text = ""] = /^([^=]*)=(.*)$/s.exec(word) ?? [];
    const field = declared.get(name);
    if (field === undefined) throw unknown("field", name, [...declared.keys()]);
    if (input.has(name)) throw usageFailure(`${name} is given twice`);
    const value = word.includes("=") ? field.parse(text) : undefined;
    if (value === undefined) throw usageFailure(printable(`write ${name}=VALUE, where the value is ${field.expected}`));
    input.set(name, value);
  }
  const missing = [...declared.keys()].filter((name) => !input.has(name));
  if (missing.length > 0) throw usageFailure(`${layout.name} also needs ${missing.map((name) => `${name}=…`).join(" ")}`);
  return Object.fromEntries(input);
}

const unknown = (what: string, given: string, names: readonly string[]): Error =>
  usageFailure(printable(`there is no ${what} ${JSON.stringify(given)}${meantHint(given, names)}; choose one of ${names.join(", ")}`));
