/** A module's commands as a table. An entry declares its input, its examples, what it runs and what it prints. The options of node and
 *  signer, the exit codes and the choice between text and JSON are added here. */

import type { Command } from "commander";
import type { Receipt } from "../../client/index.ts";
import type { Client } from "../../client/modules/client.ts";
import { printResult } from "../result.ts";
import { clientOf, sent } from "./client.ts";
import { addFields, type CommonInput, type Fields, type InputOf, NODE, SIGNER } from "./command_input.ts";
import type { CommandEntry, CommandHelp, Ending } from "./commands.ts";
import { printReceipt } from "./sending.ts";
import { readSigner } from "./testnet_account.ts";

interface Declared<Given> extends CommandHelp {
  readonly input?: Given;
}

interface Call<Own, Given, Result> extends Declared<Given> {
  readonly run: (client: Own, input: InputOf<Given>) => Promise<Result>;
  readonly text: (result: Result, input: InputOf<Given>) => string;
}

export interface Read<Own, Given, Result> extends Call<Own, Given, Result> {
  /** Default: the result. */
  readonly json?: (result: Result, input: InputOf<Given>) => unknown;
}

type Sent = Receipt | { readonly receipt: Receipt };

export interface Send<Own, Given, Result> extends Call<Own, Given, Result> {
  /** What stands in the JSON before `hash` and `height`. Names are looked up in the result, and then in the input. Default: the fields
   *  beside a result's `receipt`. */
  readonly json?: readonly NoInfer<keyof Result | keyof InputOf<Given>>[] | ((result: Result, input: InputOf<Given>) => object);
}

type NoFields = Record<never, never>;

/** The makers of entries for one module. `open` picks the module's methods from the SDK's client. */
export function commandsOf<Own>(open: (client: Client) => Own) {
  const readerOf = (input: CommonInput): Own => open(clientOf(input));
  const signerOf = async (input: CommonInput): Promise<Own> => open(clientOf(input, await readSigner(input)));

  /** A command that prints what it reads. It gets `--node`, and the signer's options if a field has `orSigner`. */
  function read<const Given extends Fields = NoFields, Result = unknown>(entry: Read<Own, Given, Result>): CommandEntry {
    const maySign = Object.values(entry.input ?? {}).some((field) => typeof field === "object" && field.orSigner === true);
    return entryOf(entry, maySign ? { ...SIGNER, ...NODE } : NODE, async (input, { needsSigner }) => {
      const result = await entry.run(needsSigner ? await signerOf(input) : readerOf(input), input);
      const value = entry.json === undefined ? result : entry.json(result, input);
      printResult(value, { json: input.json, text: entry.text(result, input), pipe: "text" });
    });
  }

  /** A command that sends a transaction, and prints its text after the block's height. It gets the signer's options and `--node`. */
  function send<const Given extends Fields = NoFields, Result extends Sent = never>(entry: Send<Own, Given, Result>): CommandEntry {
    return entryOf(entry, { ...SIGNER, ...NODE }, async (input) => {
      const result = await entry.run(await signerOf(input), input);
      const { receipt, ...beside } = "receipt" in result ? result : { receipt: result as Receipt };
      const { json } = entry;
      const named: Record<PropertyKey, unknown> = { ...input, ...result };
      const fields = typeof json === "function" ? json(result, input) : json && Object.fromEntries(json.map((name) => [name, named[name]]));
      printReceipt(receipt, entry.text(result, input), input, fields ?? beside);
    });
  }

  return { read, send, readerOf, signerOf };
}

/** A command that makes its own clients and prints for itself, such as a service. It has only the options that it names. */
export function command<const Given extends Fields = NoFields>(
  entry: Declared<Given> & { readonly run: (input: InputOf<Given>, ending: Ending) => Promise<unknown> },
): CommandEntry {
  return entryOf(entry, {}, (input, { ending }) => entry.run(input, ending));
}

/** The `shared` options come first in help, unless the entry's input gives them a position. */
function entryOf<Given extends Fields>(
  { input: fields, ...help }: Declared<Given>,
  shared: Fields,
  act: (input: InputOf<Given>, context: { readonly needsSigner: boolean; readonly ending: Ending }) => Promise<unknown>,
): CommandEntry {
  const missing = Object.entries(shared).filter(([flag]) => !Object.hasOwn(fields ?? {}, flag));
  function define(added: Command, ending: Ending): void {
    const parse = addFields(added, { ...Object.fromEntries(missing), ...fields });
    added.action(async () => {
      const { input, needsSigner } = await parse();
      await sent(act(input as InputOf<Given>, { needsSigner, ending }));
    });
  }
  return { ...help, define };
}
