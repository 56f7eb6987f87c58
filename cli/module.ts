/** `sealstone module`: lists the active modules, and runs their operations, reads and queries. It knows no module: flags and help come from the
 *  declarations that the node serves. */

import { Command } from "commander";
import { isNotFound, lacksRoute } from "../client/http.ts";
import type { TableClient } from "../client/index.ts";
import type { Client } from "../client/modules/client.ts";
import { createRouteCaller } from "../client/route_caller.ts";
import { CommandFailure, usageFailure } from "../command/failure.ts";
import { asksForHelp, wrapped } from "../command/options.ts";
import { chooseFormat, formatTable, type JsonChoice, printResult } from "../command/result.ts";
import { clientOf, executed, orFail, printable, succeeded, type TrustChoice, withTrustOptions } from "../command/sdk/client.ts";
import type { Ending } from "../command/sdk/commands.ts";
import { describePrices, tryDeposits } from "../command/sdk/deposits.ts";
import { answered, baseUrlOf, describeFailure, type NodeChoice, nameOf, REQUEST_DEADLINE_MS } from "../command/sdk/node_option.ts";
import { readSigner } from "../command/sdk/testnet_account.ts";
import { declarationHashOf } from "../crypto/table_proof.ts";
import type { Named } from "../types/modules/declaration.ts";
import { declarationFromJson } from "../types/modules/declaration_json.ts";
import { LEGACY_ID_MAX } from "../types/modules/limits.ts";
import { meantHint } from "../types/near.ts";
import { type ModulesResponse, modulesRoute } from "../types/rpc/module_routes.ts";
import { maturityOf } from "./maturity.ts";
import { addMembers, type ModuleSession } from "./module_members.ts";

interface ModuleOptions extends TrustChoice, JsonChoice {}

export function addModule(program: Command, ending: Ending): void {
  withTrustOptions(program.command("module"))
    .description(
      "List the chain's modules, send their operations, read their tables and events, and run their queries. With --text, a pipe gets what a terminal gets.",
    )
    .usage("[--text] list | MODULE [OPERATION | TABLE | QUERY | events] [options]")
    .argument("[words...]", "`sealstone module MODULE --help` shows what an active module offers")
    // The flags of a module, and its help, are known only when the node has answered.
    .allowUnknownOption()
    .helpOption(false)
    .action(async (given: readonly string[], options: ModuleOptions, command: Command) => {
      // Behind a module's name, `--text` belongs to a field of that name if there is one.
      const [name, ...words] = given.filter((word, at) => word !== "--text" || (at > 0 && given[0] !== "list"));
      const hasText = given[0] === "--text" || (name === "list" && given.includes("--text"));
      chooseFormat({ json: options.json, text: hasText });
      if (name === undefined || ["--help", "-h", "help"].includes(name) || (name === "list" && asksForHelp(words)))
        return command.outputHelp();
      if (name.startsWith("-") || (name === "list" && words.length > 0))
        throw usageFailure(
          `${JSON.stringify(nameOf(name === "list" ? (words[0] ?? "") : name))} is not expected here; see sealstone module --help`,
        );
      const list = await fetchModules(options);
      if (name === "list") return printModules(list, options);
      const session = sessionOf(name, list, options);
      const parent = new Command(`sealstone module ${name}`).copyInheritedSettings(command).helpOption("-h, --help");
      addMembers(parent, session, ending);
      const prices = words.length === 0 || asksForHelp(words) ? await session.describeDeposits() : undefined;
      if (prices !== undefined) parent.addHelpText("afterAll", `\n${wrapped(printable(prices))}`);
      await parent.parseAsync(words.length === 0 ? ["--help"] : words, { from: "user" });
    });
}

/** Throws CommandFailure if the node does not answer, or runs another chain than `chain`. */
export async function fetchModules(options: NodeChoice & { readonly chain?: string | undefined }): Promise<ModulesResponse> {
  const call = createRouteCaller({ baseUrl: baseUrlOf(options.node), deadlineMs: REQUEST_DEADLINE_MS });
  const answer = await call(modulesRoute, {});
  if (isNotFound(answer) || lacksRoute(answer))
    throw usageFailure(`${nameOf(options.node)} knows no modules: it runs a chain whose application is no ledger`);
  if (!answer.ok && answer.failure.type !== "refused")
    throw new CommandFailure("environment", describeFailure(answer.failure, options.node));
  const list = answered(answer, options);
  if (options.chain !== undefined && options.chain.toLowerCase() !== list.chainId)
    throw usageFailure(`${nameOf(options.node)} runs chain ${list.chainId}, not ${options.chain}`);
  return list;
}

/** A module that genesis or the configuration has activated has commands of its own, and declares nothing. */
function summariesOf({ modules, configured }: ModulesResponse) {
  const declaration = { operations: [], tables: [], queries: [], events: [] };
  const others = configured.filter(({ id }) => !modules.some((each) => each.id === id));
  return [...others.map((each) => summaryOf({ ...each, parameters: null, declaration })), ...modules.map(summaryOf)];
}

type Section = "operations" | "tables" | "queries" | "events";
type Summarized = Pick<ModulesResponse["modules"][number], "name" | "id" | "version" | "declarationHash" | "fromHeight" | "parameters"> & {
  readonly declaration: Readonly<Record<Section, readonly { readonly name: string }[]>> & { readonly maturity?: string | undefined };
};

function summaryOf(module: Summarized) {
  const { name, id, version, fromHeight, parameters, declaration } = module;
  const names = (section: Section) => declaration[section].map((each) => each.name);
  const offers = { operations: names("operations"), tables: names("tables"), queries: names("queries"), events: names("events") };
  return { name, id, version, fromHeight, parameters, ...offers, maturity: maturityOf(module) };
}

function printModules(list: ModulesResponse, { json }: JsonChoice): void {
  const modules = summariesOf(list);
  const { plan } = list;
  const rows = modules.map(({ name, version, fromHeight, maturity, operations }) => [
    name,
    `${version}`,
    `${fromHeight}`,
    maturity ?? "-",
    operations.join(", "),
  ]);
  const table =
    rows.length === 0 ? "No module is active." : formatTable([["Module", "Version", "From height", "Maturity", "Operations"], ...rows]);
  const pending = plan === null ? "" : `\n\nThe upgrade plan "${plan.name}" takes effect at height ${plan.height}.`;
  printResult({ modules, plan }, { json, text: table + pending });
}

function sessionOf(name: string, { modules, configured, plan, height }: ModulesResponse, options: ModuleOptions): ModuleSession {
  if ([...configured, ...modules].some((each) => each.name === name && each.id <= LEGACY_ID_MAX))
    throw usageFailure(`${JSON.stringify(nameOf(name))} is active and has commands of its own; see sealstone --help`);
  const active = modules.find((each) => each.name === name);
  if (active === undefined) {
    const names = [...new Set([...configured, ...modules].map((each) => each.name))];
    const isPlanned = plan?.modules.some((each) => each.name === name) === true;
    const more = isPlanned ? `a plan activates it at height ${plan.height}` : `active: ${names.join(", ") || "none"}`;
    throw usageFailure(
      printable(`the module ${JSON.stringify(nameOf(name))} is not active on this chain${meantHint(name, ["list", ...names])}; ${more}`),
    );
  }
  const read = declarationFromJson(active.declaration);
  if ("error" in read)
    throw new CommandFailure("environment", printable(`this release cannot read the node's declaration of "${name}": ${read.error}`));
  const { api } = read;
  const client = clientOf(options);
  const reader = (client.use(api) as unknown as Named<ModuleSession["reader"]>)[api.name] as ModuleSession["reader"];
  return {
    api,
    maturity: maturityOf(active),
    json: options.json,
    node: options.node,
    height,
    reader,
    describeDeposits: async () =>
      describePrices(
        await tryDeposits(client),
        [api, ...api.needs].map((each) => each.name),
      ),
    async send(operation, { sealed = false, ...signer }) {
      const account = await readSigner({ ...signer, node: options.node });
      if (options.chain !== undefined) await proveDeclaration({ api, reader, client, minHeight: active.fromHeight });
      return executed(clientOf(options, account).send([operation], { sealed, prove: false }));
    },
  };
}

/** CL14: a node that served a false declaration could make the user sign other values than the flags say. Every table proof covers the
 *  declaration's hash. A module without a provable entry must have the declaration that the genesis names. */
async function proveDeclaration(given: Pick<ModuleSession, "api" | "reader"> & { readonly client: Client; readonly minHeight: number }) {
  const { api, reader, client, minHeight } = given;
  for (const { name, key, ordered } of Object.values(api.tables)) {
    const table = reader[name] as TableClient;
    const provable = ordered ? key.decode(new Uint8Array(key.bytes), 0) : succeeded(await table.list({ count: 1 })).value.entries[0]?.key;
    if (provable === undefined) continue;
    const proof = await table.prove(provable, { minHeight });
    if (proof.ok || proof.reason !== "absenceUnprovable") return void succeeded(proof);
  }
  const { genesis } = await orFail(client.chain());
  if (genesis.plan?.modules.some(({ declaration }) => declaration === declarationHashOf(api)) === true) return;
  throw usageFailure(
    `nothing proves the declaration of "${api.name}", since its tables are empty; leave out --chain if you trust the node`,
  );
}
