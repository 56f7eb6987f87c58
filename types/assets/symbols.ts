/** The declaration of the symbols module, which gives assets names such as "USD", and the rules for a symbol's text
 *  (modules/symbols/SPEC.md). It stands here because the SDK uses it too. */

import { defineModule } from "../modules/declaration.ts";
import { t } from "../schema/index.ts";

export const SYMBOL_LENGTH_MAX = 12;
/** What the parameters of a plan have space for, beside the registrar. */
export const SYMBOL_LIST_BYTES_MAX = 990;
export const SYMBOL_RULE = `1 to ${SYMBOL_LENGTH_MAX} capital letters A to Z and digits, with at least one letter`;

const symbol = t.text(SYMBOL_LENGTH_MAX);

/** The module that gives assets their symbols, for `client.use(symbols)`. */
export const symbols = defineModule({
  id: 4,
  name: "symbols",
  version: 1,
  maturity: "beta",
  gas: { nameAsset: 32 },
  /** `assets` lists the symbols that the plan itself gives, as in "1=USD,2=ETH". */
  parameters: { registrar: t.account, assets: t.text(SYMBOL_LIST_BYTES_MAX) },
  tables: {
    assets: { key: { asset: t.u32 }, value: { symbol, decimals: t.u8 }, depth: 16, ordered: true },
    /** By `skeletonOf` the symbol. An entry stays when its asset is renamed. */
    taken: { key: { skeleton: symbol }, value: { asset: t.u32 }, depth: 16, ordered: true },
  },
  rows: { assets: "operator", taken: "operator" },
  operations: { nameAsset: { asset: t.u32, symbol } },
  events: { named: { asset: t.indexed(t.u32), symbol } },
  errors: {
    badSymbol: `Use ${SYMBOL_RULE}.`,
    notRegistrar: "Only the registrar may name assets. Let its account sign.",
    symbolTaken: "Another asset has or had this symbol, or one that looks like it. Choose another.",
  },
});

/** A symbol has 1 to 12 capital letters or digits, of which at least one is a letter (SY1). */
export const isSymbol = (text: string): boolean => text.length <= SYMBOL_LENGTH_MAX && /^[A-Z0-9]+$/.test(text) && /[A-Z]/.test(text);

const LOOK_ALIKES: Readonly<Record<string, string>> = { 0: "O", 1: "I", 2: "Z", 5: "S", 8: "B" };

/** SY2: symbols that look alike, such as USD and U5D, have one skeleton. */
export const skeletonOf = (text: string): string => text.replace(/\d/g, (digit) => LOOK_ALIKES[digit] ?? digit);

export interface AssetSymbol {
  readonly asset: number;
  readonly symbol: string;
}

/** The parameter `assets`. */
export const formatSymbolList = (list: readonly AssetSymbol[]): string => list.map(({ asset, symbol }) => `${asset}=${symbol}`).join(",");

/** Undefined if an item is not NUMBER=TEXT. The texts are not validated. */
export function parseSymbolList(text: string): readonly AssetSymbol[] | undefined {
  const items = text === "" ? [] : text.split(",").map((item) => /^ *(\d{1,10})=([^ ]+) *$/.exec(item));
  const list = items.map((match) => ({ asset: Number(match?.[1]), symbol: match?.[2] ?? "" }));
  return list.every(({ asset }) => asset < 2 ** 32) ? list : undefined;
}
