/** `sealstone program deploy`, `upload`, `call` and `view`. */

import { basename, dirname, resolve } from "node:path";
import { usageFailure } from "../../../../command/failure.ts";
import { integerOf } from "../../../../command/options.ts";
import { formatTable, printResult } from "../../../../command/result.ts";
import { clientOf, orFail, sent } from "../../../../command/sdk/client.ts";
import { readSigner, resolveAccount, type SignerChoice } from "../../../../command/sdk/testnet_account.ts";
import { toHex, tryFromHex } from "../../../../types/bytes.ts";
import { type ProgramArguments, type ProgramClient, type ProgramOutput, program } from "../client/index.ts";
import { descriptionOf } from "../description.ts";
import { type MethodDescription, parseMethods } from "../wire/arguments.ts";
import { FUEL_MAX, isProgramName, NAME_RULE } from "../wire/limits.ts";
import { CODE_FILE, preparedOf, readCode } from "./code_file.ts";
import type { ReadChoice } from "./records.ts";

type InputChoice = ReadChoice & { readonly pay?: string; readonly input?: string };
type SendChoice = InputChoice & SignerChoice & { readonly fuel?: string; readonly depositMax?: string; readonly sealed: boolean };

const signingClientOf = async (choice: ReadChoice & SignerChoice): Promise<ProgramClient> =>
  clientOf(choice, await readSigner(choice)).use(program).program;

export async function upload(path: string, choice: ReadChoice & SignerChoice): Promise<void> {
  const { bytes, note } = readCode(path);
  const code = await sent((await signingClientOf(choice)).upload(bytes));
  printResult({ code }, { json: choice.json, text: `The chain has the code ${code}${note}`, pipe: "text" });
}

export async function deploy(
  first: string | undefined,
  rest: readonly string[],
  choice: SendChoice & { readonly name?: string },
): Promise<void> {
  const [path, words] = first === undefined || /^\w+=/.test(first) ? [".", first === undefined ? [] : [first, ...rest]] : [first, rest];
  const local = /^[0-9a-f]{64}$/i.test(path) ? undefined : readCode(path);
  const stem =
    local && basename(local.file) === CODE_FILE ? basename(dirname(resolve(local.file))) : basename(local?.file ?? path, ".wasm");
  const name = choice.name ?? stem.toLowerCase();
  if (!isProgramName(name))
    throw usageFailure(`give --name with ${NAME_RULE}${local === undefined ? "" : `, unlike ${JSON.stringify(name)}`}`);
  const client = await signingClientOf(choice);
  const code = local?.bytes ?? (await orFail(client.code(path)));
  if (code === undefined) throw usageFailure(`the chain has no code with the hash ${path}`);
  const init = parseMethods(descriptionOf(local?.prepared ?? preparedOf(code, path))).get("init");
  const given = await argumentsOf(words, init, choice);
  // The SDK finds this too, but only after it has paid for the upload.
  const missing = given.input === undefined ? init?.input.find((field) => !Object.hasOwn(given.args ?? {}, field.name)) : undefined;
  if (missing !== undefined) throw usageFailure(`init needs the argument ${missing.name}=…, of type ${missing.type}`);
  const {
    hash,
    height,
    account,
    code: codeHash,
  } = await sent(client.deploy({ name, code, ...given, ...termsOf(choice) }, optionsOf(choice)));
  const text = `Block ${height}: deployed ${name}, with the account ${account}${local?.note ?? ""}`;
  printResult({ hash, height, name, account, code: codeHash }, { json: choice.json, text, pipe: "text" });
}

export async function call(name: string, method: string, words: readonly string[], choice: SendChoice): Promise<void> {
  const client = await signingClientOf(choice);
  const given = await argumentsOf(words, (await orFail(client.methods(name))).get(method), choice);
  const receipt = await sent(client.call(name, method, { ...given, ...termsOf(choice) }, optionsOf(choice)));
  const { hash, height, fuelUsed } = receipt;
  const head = `Block ${height}: called ${method} of ${name}${fuelUsed === undefined ? "" : `, which used ${fuelUsed} fuel`}`;
  const text = [head, formatTable(rowsOf(receipt))].filter((part) => part !== "").join("\n");
  printResult({ hash, height, ...jsonOf(receipt) }, { json: choice.json, text, pipe: "text" });
}

export async function view(
  name: string,
  method: string,
  words: readonly string[],
  choice: InputChoice & { readonly caller?: string },
): Promise<void> {
  const client = clientOf(choice).use(program).program;
  const caller = choice.caller === undefined ? undefined : await resolveAccount(choice.caller, { name: "--caller", node: choice.node });
  const given = await argumentsOf(words, (await orFail(client.methods(name))).get(method), choice);
  const trial = await sent(client.view(name, method, { ...given, caller }));
  const costs = [["(fuel)", `${trial.fuelUsed}`], ...(/^0 /.test(trial.deposit) ? [] : [["(deposit)", trial.deposit]])];
  const text = formatTable([...rowsOf(trial), ...costs]);
  printResult({ ...jsonOf(trial), deposit: trial.deposit }, { json: choice.json, text, pipe: "text" });
}

const termsOf = ({ fuel, depositMax }: SendChoice) => ({
  fuel: fuel === undefined ? undefined : integerOf(fuel, { name: "--fuel", min: 1, max: FUEL_MAX, fallback: FUEL_MAX }),
  depositMax,
});

const optionsOf = ({ sealed }: SendChoice) => (sealed ? {} : { sealed });

const jsonOf = ({ output, result, fuelUsed }: Partial<ProgramOutput>) => ({
  result: result ?? null,
  output: output === undefined ? null : toHex(output),
  fuelUsed: fuelUsed ?? null,
});

function rowsOf({ output, result }: Partial<ProgramOutput>): string[][] {
  if (result !== undefined) return Object.entries(result);
  return output === undefined || output.length === 0 ? [] : [["output", `0x${toHex(output)}`]];
}

/** On a testnet, an account may be given by its index. */
async function argumentsOf(
  words: readonly string[],
  method: MethodDescription | undefined,
  choice: InputChoice,
): Promise<ProgramArguments> {
  const { pay, node } = choice;
  if (choice.input !== undefined) {
    const input = tryFromHex(choice.input.trim().toLowerCase().replace(/^0x/, ""));
    if (input === undefined || words.length > 0)
      throw usageFailure("--input takes an even number of hex digits, in place of all arguments");
    return { pay, input };
  }
  const args = new Map<string, string>();
  for (const word of words) {
    const [, name, value = ""] = /^(\w+)=(.*)$/s.exec(word) ?? [];
    if (name === undefined) throw usageFailure(`an argument is NAME=VALUE, as in "amount=12.5 USD", not ${JSON.stringify(word)}`);
    if (args.has(name)) throw usageFailure(`the argument ${name} is given twice`);
    const isAccount = method?.input.some((field) => field.name === name && field.type === "account") === true;
    args.set(name, isAccount ? await resolveAccount(value, { name, node }) : value);
  }
  return { pay, args: Object.fromEntries(args) };
}
