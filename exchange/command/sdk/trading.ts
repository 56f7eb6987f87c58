/** What the commands of markets share: their options, and the choice between decimals and the ledger's whole numbers. */

import type { Command } from "commander";
import { type Catalog, findMarket } from "../../../client/index.ts";
import { usageFailure } from "../../../command/failure.ts";
import { integerOf } from "../../../command/options.ts";
import { isForPeople, type JsonChoice, printResult } from "../../../command/result.ts";
import type { NodeChoice } from "../../../command/sdk/node_option.ts";
import { fromOption } from "../../../command/sdk/testnet_account.ts";
import { InputError } from "../../../types/assets/units.ts";
import { ALL_MARKETS } from "../../types/markets/markets.ts";
import { readCatalog } from "./catalog.ts";

export interface Reading extends NodeChoice, JsonChoice {
  readonly raw?: true;
}

export const withSigner = (command: Command): Command =>
  command
    .option("--seed-file <file>", "your account, as `sealstone account create` makes it; default: SEALSTONE_SEED")
    .addOption(fromOption());

/** The catalog by which to print decimals, or undefined to print whole numbers. A pipe gets whole numbers, which scripts parse, unless
 *  `market` is a symbol. */
export async function catalogToShow(options: Reading, market = ""): Promise<Catalog | undefined> {
  if (options.json === true || options.raw === true) return undefined;
  return isForPeople() || isSymbol(market) ? readCatalog(options) : undefined;
}

const isSymbol = (market: string): boolean => /[a-z/]/i.test(market);

export const print = ({ json }: JsonChoice, value: unknown, text: string): void => printResult(value, { json, text, pipe: "text" });

/** Turns the InputError of a lookup or conversion into CommandFailure "usage". */
export function asUsage<T>(convert: () => T): T {
  try {
    return convert();
  } catch (error) {
    throw error instanceof InputError ? usageFailure(error.message) : error;
  }
}

/** A market that is given by its symbol or its number. `name` is the argument, for the error message. */
export async function marketNumberOf(text: string, { name, node }: NodeChoice & { readonly name: string }): Promise<number> {
  if (!isSymbol(text)) return integerOf(text, { name, min: 1, max: ALL_MARKETS - 1, fallback: 0 });
  const catalog = await readCatalog({ node });
  return asUsage(() => findMarket(catalog, text)).market;
}

export const numberOf = (text: string, name: string): number => integerOf(text, { name, min: 0, max: 999_999_999_999_999, fallback: 0 });
