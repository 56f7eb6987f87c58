/** The commands of one module: one for each operation, table, query and event, with a flag for each field. */

import { type Command, InvalidArgumentError, Option } from "commander";
import type { ModuleOperation, TableClient } from "../client/index.ts";
import type { EventMethod, QueryMethod } from "../client/modules/interface.ts";
import { proveLatestEntry } from "../client/modules/latest_proof.ts";
import { EXIT_CODES, usageFailure } from "../command/failure.ts";
import { TEXT_OPTION, watchRepeats, wrapped } from "../command/options.ts";
import { chooseFormat, type JsonChoice, printResult } from "../command/result.ts";
import { type Executed, printable, succeeded } from "../command/sdk/client.ts";
import type { Ending } from "../command/sdk/commands.ts";
import { warn } from "../command/sdk/outcome.ts";
import { fromOption } from "../command/sdk/testnet_account.ts";
import { toHex } from "../types/bytes.ts";
import type { Fields, Layout, Named, TableApi, Values } from "../types/modules/declaration.ts";
import type { Maturity } from "../types/modules/maturity.ts";
import { ownEventsOf } from "../types/modules/replies.ts";
import { indexedFieldsOf, PAGE_COUNT_MAX } from "../types/rpc/module_routes.ts";
import { type Field, type Scalar, t } from "../types/schema/index.ts";
import { addExport, type ExportSource } from "./module_export.ts";

export interface ModuleSession extends ExportSource {
  readonly maturity: Maturity | null;
  readonly reader: Named<unknown> & { readonly events: Named<EventMethod> };
  /** RW2: what new rows of the module lock now, if anything. */
  describeDeposits(): Promise<string | undefined>;
  send(operation: ModuleOperation, how: { readonly seedFile?: string; readonly from?: string; readonly sealed?: true }): Promise<Executed>;
}

/** A field with one of these names gets the flag `--field-NAME`. */
const TAKEN_EVERYWHERE = ["node", "chain", "checkpoint", "json", "help", "version"];

export function addMembers(parent: Command, session: ModuleSession, ending: Ending): void {
  const { api, reader } = session;
  const errors = Object.values(api.errors).map(({ name, advice }) => wrapped(`\n  ${name}: ${printable(advice)}`));
  parent
    .description(`The module "${api.name}", version ${api.version}. Each command also takes --node, --chain and --checkpoint.`)
    .helpCommand(false);
  if (session.maturity !== null) parent.addHelpText("after", `\nMaturity: ${session.maturity}`);
  if (errors.length > 0) parent.addHelpText("after", `\nErrors of its operations:${errors.join("")}`);
  for (const operation of Object.values(api.operations)) addOperation(parent, { session, operation, ending });
  for (const table of Object.values(api.tables)) addTable(parent, table, session);
  if (api.database !== undefined) addExport(parent, session);
  for (const { name, input, output } of Object.values(api.queries)) {
    const command = parent.command(name).description(`query: (${namesOf(input)}) gives ${namesOf(output)}`);
    const given = addFields(command, input, { isRequired: true });
    command.action(async () => {
      const { height, value = null } = succeeded(await (reader[name] as QueryMethod)(given()));
      print(session, { height, output: value });
    });
  }
  const ownEvents = ownEventsOf(api);
  if (ownEvents.length > 0) {
    const events = parent.command("events").description(`events, newest first: ${ownEvents.map(({ name }) => name).join(", ")}`);
    for (const event of ownEvents) addEvent(events, event, session);
  }
  addTextOption(parent, session);
  for (const command of parent.commands.flatMap((each) => [each, ...each.commands])) watchRepeats(command, { hasVerdict: false });
}

/** A field with the name `text` keeps its flag. */
function addTextOption(command: Command, { json }: JsonChoice): void {
  for (const each of command.commands) addTextOption(each, { json });
  if (command.commands.length > 0 || command.options.some(({ long }) => long === "--text")) return;
  command.option("--text", TEXT_OPTION.about).on("option:text", () => chooseFormat({ json, text: true }));
}

function addOperation(
  parent: Command,
  given: { readonly session: ModuleSession; readonly operation: Layout; readonly ending: Ending },
): void {
  const { session, operation, ending } = given;
  const command = parent
    .command(operation.name)
    .description(`operation: (${namesOf(operation.fields)}); waits until it is final`)
    .option("--seed-file <file>", "the account that signs (otherwise SEALSTONE_SEED)")
    .addOption(fromOption())
    .option("--sealed", "encrypt the operation until its position in the chain is final");
  const input = addFields(command, operation.fields, { isRequired: true });
  command.action(async (how: Parameters<ModuleSession["send"]>[1]) => {
    const { receipt, error } = await session.send({ api: session.api, name: operation.name, input: input() }, how);
    print(session, {
      hash: receipt.hash,
      height: receipt.height,
      result: error?.reason ?? "ok",
      reply: receipt.reply,
      advice: error?.advice,
    });
    if (error === undefined) return;
    const prices = error.reason === "insufficientFunds" ? await session.describeDeposits() : undefined;
    warn(printable(`${error.reason}: ${error.advice}${prices === undefined ? "" : ` ${prices}`}`));
    ending.exitCode = EXIT_CODES.usage;
  });
}

function addTable(parent: Command, { name, key, value }: TableApi, session: ModuleSession): void {
  const table = session.reader[name] as TableClient;
  const command = parent
    .command(name)
    .description(`table: (${namesOf(key.fields)}) to ${namesOf(value.fields)}; without a key, a page of entries`)
    .option("--prove", "verify the entry against a state root that the validators certified")
    .option("--after <cursor>", "continue from the `next` of the previous page")
    .addOption(countOption());
  const given = addFields(command, key.fields, { isRequired: false });
  command.action(async ({ prove, after, count }: { readonly prove?: true; readonly after?: string; readonly count?: number }) => {
    const wanted = given();
    const missing = Object.keys(key.fields).filter((field) => wanted[field] === undefined);
    if (missing.length > 0 && prove !== true && Object.keys(wanted).length === 0) {
      const page = succeeded(await table.list({ after, count }));
      return print(session, { height: page.height, entries: page.value.entries, next: page.value.next ?? null });
    }
    if (missing.length > 0) throw usageFailure(`an entry needs its whole key; missing: ${missing.join(", ")}`);
    if (after !== undefined || count !== undefined) throw usageFailure("--after and --count belong to a page of entries, not to one key");
    const entry = succeeded(await (prove === true ? proveLatestEntry(table, wanted) : table.get(wanted)));
    print(session, { height: entry.height, value: entry.value ?? null, isProven: prove === true });
  });
}

function addEvent(parent: Command, event: Layout, session: ModuleSession): void {
  const find = session.reader.events[event.name] as EventMethod;
  const command = parent
    .command(event.name)
    .description(`(${namesOf(event.fields)})`)
    .addOption(scalarOption("--height <number>", t.u64, "only the events of this block"))
    .option("--before <cursor>", "continue from the `next` of the previous page")
    .addOption(countOption());
  const where = addFields(command, indexedFieldsOf(event), { isRequired: false });
  command.action(async ({ height, before, count }: { readonly height?: number; readonly before?: string; readonly count?: number }) => {
    const page = succeeded(await find({ where: where(), height, before, count }));
    print(session, { fromHeight: page.value.fromHeight, height: page.height, events: page.value.events, next: page.value.next ?? null });
  });
}

/** Adds a flag for each field, after the command's own flags. The function that it returns gives the values that were set. */
function addFields(command: Command, fields: Fields, { isRequired }: { readonly isRequired: boolean }): () => Values {
  const taken = [...TAKEN_EVERYWHERE, ...command.options.map((option) => option.name())];
  const kebab = (name: string): string => name.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`);
  const options = Object.entries(fields).map(([name, field]) => {
    let flag = kebab(name);
    while (taken.includes(flag)) flag = `field-${flag}`;
    taken.push(flag);
    const { description } = field.jsonSchema;
    const about = typeof description === "string" ? `${description}; ${expectedOf(field)}` : expectedOf(field);
    const option = scalarOption(
      `--${flag} <${field.kind.type}>`,
      { expected: expectedOf(field), parse: parserOf(field) },
      printable(about),
    );
    // Commander would take `--no-bids` for the opposite of `--bids`.
    option.negate = false;
    command.addOption(option.makeOptionMandatory(isRequired));
    return { name, option };
  });
  return () => {
    const values = options.map(({ name, option }) => [name, command.getOptionValue(option.attributeName()) as unknown] as const);
    return Object.fromEntries(values.filter(([, value]) => value !== undefined));
  };
}

/** People paste hex in upper case and with `0x`. Text is never changed. */
function parserOf({ kind, parse }: Field<unknown>): (text: string) => unknown {
  return ["account", "hash", "bytes"].includes(kind.type) ? (text) => parse(text.toLowerCase().replace(/^0x/, "")) : parse;
}

/** The remark in brackets is for programs. */
const expectedOf = ({ kind, expected }: Field<unknown>): string =>
  kind.type === "bytes" ? `at most ${kind.bytesMax} bytes in hex` : expected.replace(/ \(a bigint.*\)$/, "");

function scalarOption(flags: string, { parse, expected }: Pick<Scalar<unknown>, "parse" | "expected">, about: string): Option {
  return new Option(flags, about).argParser((text) => {
    const value = parse(text);
    if (value === undefined) throw new InvalidArgumentError(printable(`Expected ${expected}.`));
    return value;
  });
}

const countOption = (): Option =>
  scalarOption("--count <number>", t.integer(1, PAGE_COUNT_MAX), `the size of a page, 1 to ${PAGE_COUNT_MAX} (default: 50)`);
const namesOf = (record: object): string => Object.keys(record).join(", ");

function print({ json }: JsonChoice, value: object): void {
  const replace = (_: string, each: unknown): unknown =>
    each instanceof Uint8Array ? toHex(each) : typeof each === "bigint" ? `${each}` : each;
  printResult(JSON.parse(JSON.stringify(value, replace)), { json });
}
