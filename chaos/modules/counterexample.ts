/** DB1 A counterexample is a list of blocks with an application's operations. It runs on the ledger model alone, from an empty chain. */

import { asciiBytes, toHex } from "../../types/bytes.ts";
import type { ModuleApi, Values } from "../../types/modules/declaration.ts";
import { describeValue } from "./call_log.ts";

export interface Counterexample {
  /** The application. */
  readonly name: string;
  /** Left out: the newest. */
  readonly version?: number;
  /** Of the chain. Left out: 0. */
  readonly revision?: number;
  /** Of the application, as JSON. Left out: those that the search would give it. */
  readonly parameters?: Readonly<Record<string, unknown>>;
  /** They are funded at genesis. Any other sender is funded just before its first operation. */
  readonly accounts: readonly string[];
  /** From height 1 on. */
  readonly blocks: readonly ListedBlock[];
}

export interface ListedBlock {
  readonly timeMs: number;
  readonly operations: readonly ListedOperation[];
}

export interface ListedOperation {
  readonly sender: string;
  readonly operation: string;
  /** As JSON. */
  readonly input: Readonly<Record<string, unknown>>;
}

export const COUNTEREXAMPLE_LIMITS = { blocks: 8_192, operations: 4_096, inputBytes: 1_048_576 } as const;

/** Of the assets on the model's chain. No drawn input names it. */
export const ISSUER = "e".repeat(64);

const INPUT_LENGTH_MAX = 300;
/** The ledger's own accounts are named in ASCII. */
const RESERVED_PREFIX = toHex(asciiBytes("sealstone "));

/** By convention nobody has their keys, so applications use them to mean "nobody". */
const KEYLESS = ["0", "f"].map((digit) => digit.repeat(64));

/** DM9: whether somebody could hold the account's key. The model verifies no signature, so it can send as any such account. */
export const canSendOnModel = (account: string): boolean => !isReserved(account) && !KEYLESS.includes(account);

const isReserved = (account: string): boolean => account === ISSUER || account.startsWith(RESERVED_PREFIX);

export const operationsOf = ({ blocks }: Counterexample): readonly ListedOperation[] => blocks.flatMap(({ operations }) => operations);

export const fundedIn = (counterexample: Counterexample): readonly string[] => [
  ...new Set([...counterexample.accounts, ...operationsOf(counterexample).map(({ sender }) => sender)]),
];

/** Such as "a1a1a1a1… sends wallet.send { amount: 1n, to: 'a1a1a1a1…' }". */
export function describeOperation({ sender, name, input }: Record<"sender" | "name", string> & { readonly input: Values }): string {
  return `${shortened(sender)} sends ${name} ${describeInput(input)}`;
}

export function describeInput(input: Values): string {
  const fields = shortened(describeValue(input));
  return fields.length <= INPUT_LENGTH_MAX ? fields : `${fields.slice(0, INPUT_LENGTH_MAX)}…`;
}

const describeListed = ({ sender, operation, input }: ListedOperation, api: ModuleApi): string =>
  describeOperation({ sender, name: `${api.name}.${operation}`, input: api.operations[operation]?.schema.read(input) as Values });

/** One numbered line for each operation, and one for the blocks after the last. */
export function describeCounterexample({ blocks }: Counterexample, api: ModuleApi): readonly string[] {
  const lines = blocks.flatMap(({ operations }, at) =>
    operations.map((operation) => `at height ${at + 1}, ${describeListed(operation, api)}`),
  );
  const isLastEmpty = blocks.at(-1)?.operations.length === 0;
  return [...lines.map((line, at) => `${at + 1}. ${line}`), ...(isLastEmpty ? [`empty blocks up to height ${blocks.length}`] : [])];
}

/** What keeps the application from running it, with the path in a scenario's `modules`; undefined if nothing does. */
export function findCounterexampleError(counterexample: Counterexample, api: ModuleApi): string | undefined {
  if (operationsOf(counterexample).length > COUNTEREXAMPLE_LIMITS.operations)
    return `counterexample: it may have ${COUNTEREXAMPLE_LIMITS.operations} operations at most`;
  const wrong = counterexample.parameters && api.parameters.schema.explain(counterexample.parameters);
  if (wrong !== undefined) return `counterexample.parameters: ${wrong}`;
  const reserved = fundedIn(counterexample).find(isReserved);
  if (reserved !== undefined) return `counterexample: the account ${reserved} is reserved; choose another`;
  for (const [block, { operations }] of counterexample.blocks.entries()) {
    for (const [at, { operation, input }] of operations.entries()) {
      const path = `counterexample.blocks[${block}].operations[${at}]`;
      const layout = Object.values(api.operations).find(({ name }) => name === operation);
      if (layout === undefined) return `${path}.operation: must be one of ${Object.keys(api.operations).join(", ")}`;
      const error = layout.schema.explain(input);
      if (error !== undefined) return `${path}.input: ${error}`;
    }
  }
  return undefined;
}

const shortened = (text: string): string => text.replace(/\b([0-9a-f]{8})[0-9a-f]{56}\b/g, "$1…");
