/** The part of a genesis template that is written in symbols and decimals: `assets[].symbol`, and balances such as "1000 USD". It becomes
 *  the whole numbers and the plan of a genesis. */

import * as z from "zod";
import { plannedModuleOf } from "../../crypto/table_proof.ts";
import {
  type AssetSymbol,
  formatSymbolList,
  isSymbol,
  SYMBOL_LIST_BYTES_MAX,
  SYMBOL_RULE,
  skeletonOf,
  symbols,
} from "../../types/assets/symbols.ts";
import { InputError, parseUnits } from "../../types/assets/units.ts";
import { GENESIS_BALANCES_MAX, type Genesis, type GenesisAsset, type GenesisBalance } from "../../types/genesis.ts";
import type { AccountId } from "../../types/ids.ts";
import type { UpgradePlan } from "../../types/modules/upgrade_plan.ts";
import { meantHint } from "../../types/near.ts";
import { assetFields, balanceFields, hex, strict } from "./genesis_file.ts";
import { fittingListOf } from "./genesis_list.ts";

const symbolError = `must be ${SYMBOL_RULE}`;
const amountError = 'must be a decimal and a symbol, such as "1000.5 USD"';

export const templateAsset = strict({
  ...assetFields,
  symbol: z
    .string({ error: symbolError })
    .refine(isSymbol, { error: symbolError })
    .optional()
    .describe(`Such as "USD": ${SYMBOL_RULE}. Any symbol activates the module \`symbols\`.`),
});

const namedBalance = strict({
  account: balanceFields.account,
  amount: z
    .string({ error: amountError })
    .regex(/^\S+ +\S+$/, { error: amountError })
    .describe('A decimal and a symbol, such as "1000.5 USD".'),
});
const numberedBalance = strict(balanceFields);

/** A union would report only that no alternative fits, so the key `asset` chooses one. */
export const templateBalances = z
  .array(
    z
      .unknown()
      .meta({
        description: 'Either `{ account, amount: "1000.5 USD" }`, or `{ account, asset, amount }` with the amount in smallest units.',
      })
      .transform((item, context) => {
        const { asset, amount } = Object(item) as Readonly<Record<string, unknown>>;
        const result = (asset === undefined && /[A-Za-z]/.test(String(amount ?? "")) ? namedBalance : numberedBalance).safeParse(item);
        for (const { path, message } of result.error?.issues ?? []) context.addIssue({ code: "custom", path, message });
        return result.data ?? z.NEVER;
      }),
  )
  .max(GENESIS_BALANCES_MAX);

export const templateRegistrar = hex(32)
  .optional()
  .describe("The account that may give assets symbols. By default the venue, or else the issuer of the fee asset.");

/** Reads the key `markets`. The entry of the markets module brings it. */
export interface MarketsKey<Section extends MarketsSection = MarketsSection> {
  readonly schema: z.ZodType<Section>;
  /** Adds the markets, their listings and their part of the plan. */
  resolve(genesis: Resolved, template: { section: Section; named: readonly NamedAsset[]; hasModules: boolean; at: At }): Resolved;
}

interface MarketsSection {
  readonly venue: string;
}

interface NamedAsset extends AssetSymbol {
  readonly decimals: number;
}

interface WrittenTemplate {
  readonly parameters: { readonly feeAsset: number };
  readonly assets: readonly z.output<typeof templateAsset>[];
  readonly balances: z.output<typeof templateBalances>;
  readonly markets?: MarketsSection | undefined;
  readonly registrar?: string | undefined;
  readonly plan?: UpgradePlan | undefined;
  readonly modules?: readonly unknown[] | undefined;
}

export type Resolved = Pick<Genesis, "assets" | "balances" | "markets" | "listings" | "plan">;
/** Runs one conversion. Its InputError is reported at this path of the file, and the result is then undefined. */
export type At = <T>(path: readonly (string | number)[], convert: () => T) => T | undefined;

/** Gives the versions that repeat an earlier chain id. `readTemplate` raises them for a new chain (UP17). */
export function resolveSymbols(template: WrittenTemplate, markets: MarketsKey, context: z.RefinementCtx): Resolved {
  const at: At = (path, convert) => {
    try {
      return convert();
    } catch (error) {
      if (!(error instanceof InputError)) throw error;
      context.addIssue({ code: "custom", path: [...path], message: error.message });
      return undefined;
    }
  };
  const assets = template.assets.map(({ asset, decimals, issuer }): GenesisAsset => ({ asset, decimals, issuer: issuer as AccountId }));
  const named = template.assets.flatMap(({ asset, decimals, symbol }) => (symbol === undefined ? [] : { asset, decimals, symbol }));
  const balances = template.balances.flatMap((balance, index) => at(["balances", index, "amount"], () => balanceOf(balance, named)) ?? []);
  const feeIssuer = assets.find(({ asset }) => asset === template.parameters.feeAsset)?.issuer;
  const registrar = (template.registrar ?? template.markets?.venue ?? feeIssuer) as AccountId | undefined;
  // Without the fee asset there is no default registrar, and the ledger refuses the genesis with a hint of its own.
  const hasSymbols = registrar !== undefined && (named.length > 0 || template.registrar !== undefined);
  const plan = hasSymbols ? at(["assets"], () => withSymbols(template.plan, { registrar, assets: named })) : template.plan;
  const resolved = { assets, balances, ...(plan === undefined ? {} : { plan }) };
  const { markets: section, modules = [] } = template;
  return section === undefined ? resolved : markets.resolve(resolved, { section, named, hasModules: modules.length > 0, at });
}

/** The genesis plan that also activates the symbols module with these symbols (SY3). Throws InputError. */
export function withSymbols(
  plan: UpgradePlan | undefined,
  { registrar, assets }: { readonly registrar: AccountId; readonly assets: readonly AssetSymbol[] },
): UpgradePlan {
  if (plan?.modules.some(({ id }) => id === symbols.id))
    throw new InputError(`"plan" names module ${symbols.id} already; give symbols here or there`);
  const modules = [...(plan?.modules ?? []), plannedModuleOf(symbols, { registrar, assets: symbolListOf(assets) })];
  return { name: plan?.name ?? symbols.name, sequence: 0, height: 0, modules: modules.sort((left, right) => left.id - right.id) };
}

/** The parameter `assets` of the symbols module. Throws InputError. */
export function symbolListOf(assets: readonly AssetSymbol[], { isRunning } = { isRunning: false }): string {
  for (const [skeleton, alike] of Map.groupBy(assets, ({ symbol }) => skeletonOf(symbol))) {
    const [first, second] = alike.map(({ symbol }) => symbol);
    if (second !== undefined)
      throw new InputError(first === second ? `two assets are called ${first}` : `${first} and ${second} both look like ${skeleton}`);
  }
  return fittingListOf(formatSymbolList(assets), {
    bytesMax: SYMBOL_LIST_BYTES_MAX,
    isRunning,
    adviceFor: (count) => `${count} of these symbols; give the others later with "sealstone asset name"`,
  });
}

function balanceOf(balance: WrittenTemplate["balances"][number], named: readonly NamedAsset[]): GenesisBalance {
  const account = balance.account as AccountId;
  if ("asset" in balance) return { ...balance, account };
  const [decimal = "", symbol = ""] = balance.amount.split(/ +/);
  const { asset, decimals } = assetNamed(symbol, named);
  const amount = parseUnits(decimal, decimals);
  if (amount >= 2n ** 128n) throw new InputError("must be below 2^128 smallest units");
  return { account, asset, amount };
}

export function assetNamed(text: string, named: readonly NamedAsset[]): NamedAsset {
  const found = named.find(({ symbol }) => symbol === text.toUpperCase());
  if (found !== undefined) return found;
  const known = named.map(({ symbol }) => symbol);
  throw new InputError(`no asset in "assets" has the symbol ${JSON.stringify(text)}${meantHint(text.toUpperCase(), known)}`);
}
