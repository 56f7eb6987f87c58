/** The arguments and options of a command as one object, and the typed input that its `run` gets.
 *
 *  A key is written as help shows it: "<amount>", "[asset]", "[strikes...]", "--cap <value>", "--dry-run" or "--no-deposit". The input
 *  names them `amount`, `asset`, `strikes`, `cap`, `dryRun` and `deposit`. Help lists them in the order of the keys. */

import { Argument, type Command, Option } from "commander";
import { type DurationFlag, durationOf } from "../duration.ts";
import { choiceOf, integerOf } from "../options.ts";
import type { JsonChoice } from "../result.ts";
import { CHAIN_OPTION, CHECKPOINT_OPTION } from "./client.ts";
import { type NodeChoice, nodeOption } from "./node_option.ts";
import { fromOption, resolveAccount } from "./testnet_account.ts";

/** `name` is for the error message: "--count" for an option, "the mode" for an argument. Throws CommandFailure "usage". */
export type Parse<Value> = (text: string, context: NodeChoice & { readonly name: string }) => Value | Promise<Value>;

export interface Field {
  readonly about: string;
  /** Runs before the key is read and before `run`. In a list it runs for each word. */
  readonly parse?: Parse<unknown>;
  /** For an option that must be given. */
  readonly required?: true;
  /** For an option: the text that stands for it if it is not given. Help shows it. */
  readonly default?: string;
  /** The value if it is not given. Help does not show it, so `about` names it. */
  readonly fallback?: unknown;
  /** For an account that a command reads: without it, the client has the signer. */
  readonly orSigner?: true;
  /** Its name in the input, where an argument and an option would have the same. */
  readonly key?: string;
}

/** A text is short for `{ about }`. A function makes an option that needs more of Commander, such as a variable of the environment. */
export type Fields = Readonly<Record<string, string | Field | (() => Option)>>;

export const NODE = { "--node <url>": nodeOption } as const;
export const TRUST = { [CHAIN_OPTION[0]]: CHAIN_OPTION[1], [CHECKPOINT_OPTION[0]]: CHECKPOINT_OPTION[1], ...NODE } as const;
export const SIGNER = {
  "--seed-file <file>": "your account, as `sealstone account create` makes it; default: SEALSTONE_SEED",
  "--from <index>": fromOption,
} as const;
/** The signer of a command that also lets the user pin the chain. */
export const KEY = {
  ...TRUST,
  "--seed-file <file>": "your key, as `sealstone account create` makes it; default: SEALSTONE_SEED",
  "--from <index>": fromOption,
} as const;
export const ACCOUNT = {
  "[account]": { about: "64 hex digits, or on a testnet an index; default: yours", parse: resolveAccount, orSigner: true },
} as const;

export const required = (about: string) => ({ about, required: true }) as const;
export const integer =
  (min: number, max: number): Parse<number> =>
  (text, { name }) =>
    integerOf(text, { name, min, max, fallback: 0 });
export function oneOf<const Choice extends string>(about: string, allowed: readonly Choice[]) {
  const parse: Parse<Choice> = (text, { name }) => choiceOf(text, { name, allowed, fallback: text as Choice });
  return { about, parse };
}
/** Gives milliseconds. */
export const duration =
  (range: Omit<DurationFlag, "name">): Parse<number> =>
  (text, { name }) =>
    durationOf(text, { ...range, name });

export interface CommonInput extends NodeChoice, JsonChoice {
  readonly seedFile?: string;
  readonly from?: string;
}

export type InputOf<Given> = CommonInput & {
  readonly [Flag in keyof Given as IsAlways<Flag, Given[Flag]> extends true ? NameOf<Flag, Given[Flag]> : never]: Of<Flag, Given[Flag]>;
} & {
  readonly [Flag in keyof Given as IsAlways<Flag, Given[Flag]> extends true ? never : NameOf<Flag, Given[Flag]>]?: Of<Flag, Given[Flag]>;
};

type IsAlways<Flag, Given> = Flag extends `<${string}` | `${string}...]` | `--no-${string}` | "--node <url>"
  ? true
  : Given extends { readonly required: true } | { readonly default: string } | { readonly fallback: unknown }
    ? true
    : false;

type NameOf<Flag, Given> = Given extends { readonly key: infer Key extends string } ? Key : CamelCase<WordOf<Flag>>;
type WordOf<Flag> = Flag extends `${"<" | "["}${infer Word}...${string}`
  ? Word
  : Flag extends `<${infer Word}>` | `[${infer Word}]`
    ? Word
    : Flag extends `--no-${infer Word}`
      ? Word
      : Flag extends `--${infer Word} ${string}`
        ? Word
        : Flag extends `--${infer Word}`
          ? Word
          : never;
type CamelCase<Word> = Word extends `${infer Head}-${infer Rest}` ? `${Head}${Capitalize<CamelCase<Rest>>}` : Word & string;

type Of<Flag, Given> = Flag extends `${string}...${string}`
  ? Parsed<Given>[]
  : Flag extends `--no-${string}`
    ? boolean
    : Flag extends `--${string} ${string}` | `<${string}` | `[${string}`
      ? Parsed<Given>
      : true;
type Parsed<Given> = Given extends { readonly parse: (...args: never[]) => infer Value } ? Awaited<Value> : string;

export interface Parsing {
  readonly input: CommonInput;
  /** Whether an account with `orSigner` was left out. */
  readonly needsSigner: boolean;
}

/** Adds the fields to `command`. Returns what reads their values, once Commander has parsed a line. */
export function addFields(command: Command, fields: Fields): () => Promise<Parsing> {
  const added = Object.entries(fields).map(([flag, given]) => addField(command, flag, given));
  return async () => {
    const input: Record<string, unknown> & CommonInput = { ...command.opts<NodeChoice>() };
    const { node } = input;
    let needsSigner = false;
    for (const { field, key, name, read } of added) {
      const given = read();
      const parse = (text: string): unknown => (field.parse === undefined ? text : field.parse(text, { name, node }));
      if (given === undefined) input[key] = field.fallback;
      else input[key] = await (Array.isArray(given) ? Promise.all(given.map(parse)) : parse(given));
      needsSigner ||= field.orSigner === true && given === undefined;
    }
    return { input, needsSigner };
  };
}

function addField(command: Command, flag: string, given: Fields[string]) {
  const field: Field = typeof given === "object" ? given : { about: typeof given === "string" ? given : "" };
  if (flag.startsWith("-")) {
    const option = typeof given === "function" ? given() : new Option(flag, field.about).makeOptionMandatory(field.required === true);
    command.addOption(field.default === undefined ? option : option.default(field.default));
    const read = (): string | string[] | undefined => command.getOptionValue(option.attributeName());
    return { field, key: field.key ?? option.attributeName(), name: `--${option.name()}`, read };
  }
  const [argument, position] = [new Argument(flag, field.about), command.registeredArguments.length];
  command.addArgument(argument);
  const key = field.key ?? argument.name().replace(/-(.)/g, (_, letter: string) => letter.toUpperCase());
  return { field, key, name: `the ${argument.name()}`, read: (): string | string[] | undefined => command.processedArgs[position] };
}
