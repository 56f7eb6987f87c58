/** `sealstone asset list`, `create` and `name`. */

import * as z from "zod";
import type { AssetCatalog, AssetInfo } from "../../../client/catalog.ts";
import { formatTable } from "../../../command/result.ts";
import { integer, required } from "../../../command/sdk/command_input.ts";
import { commandsOf } from "../../../command/sdk/command_table.ts";
import type { ModuleCommands } from "../../../command/sdk/commands.ts";
import { strict } from "../../../node/config/named_modules.ts";
import { listField, type PlanForm, whole } from "../../../node/config/plan_values.ts";
import { formatSymbolList, isSymbol, parseSymbolList, SYMBOL_RULE, skeletonOf } from "../../../types/assets/symbols.ts";
import { InputError } from "../../../types/assets/units.ts";

const { read, send } = commandsOf((client) => client);
/** The SDK's methods for assets. A plan or a template that only needs `planForm` does not load them. */
const loadMarkets = async () => (await import("../../../client/index.ts")).markets;

const planForm: PlanForm<{ readonly assets: string }> = {
  fields: {
    assets: listField({
      example: [{ asset: 1, symbol: "USD" }],
      itemOf: () => strict({ asset: whole, symbol: z.string().refine(isSymbol, { error: `must be ${SYMBOL_RULE}` }) }),
      format: formatSymbolList,
    }),
  },
  check({ assets }) {
    const list = parseSymbolList(assets);
    if (list === undefined) throw new InputError('"assets" must be a list such as [{ "asset": 1, "symbol": "USD" }]');
    for (const { asset, symbol } of list) {
      if (!isSymbol(symbol)) throw new InputError(`the symbol of asset ${asset} must be ${SYMBOL_RULE}`);
      const alike = list.find((other) => other.asset !== asset && skeletonOf(other.symbol) === skeletonOf(symbol));
      if (alike !== undefined) throw new InputError(`the symbols of assets ${asset} and ${alike.asset} look alike`);
    }
  },
  extendNames({ assets }, names) {
    const added = (parseSymbolList(assets) ?? []).filter(({ symbol }) => !names.assets.some((each) => each.symbol === symbol));
    return { ...names, assets: [...names.assets, ...added] };
  },
};

export const commands: ModuleCommands = {
  planForm,
  planDefaults: () => ({ assets: "" }),
  table: {
    asset: { about: "list the assets, create one, or give one a symbol" },
    "asset list": read({
      about: "list the assets with their symbols, decimals and issuers",
      examples: ["asset list"],
      run: async (client) => client.use(await loadMarkets()).markets.assets(),
      text: describeAssets,
    }),
    "asset create": send({
      about: "register an asset with you as its issuer; you issue it by paying it",
      input: {
        "[symbol]": `${SYMBOL_RULE}; only the registrar can give one`,
        "--decimals <digits>": { ...required("digits after the decimal point, from 0 to 38"), parse: integer(0, 38) },
        "--number <number>": { about: "the asset's number; default: the lowest free one", parse: integer(0, 2 ** 32 - 1) },
      },
      examples: ["asset create SOL --decimals 9 --from 0"],
      run: async (client, { symbol, decimals, number }) =>
        client.use(await loadMarkets()).markets.createAsset({ symbol, decimals, asset: number, prove: false }),
      text: (asset) => `created ${describeAsset(asset)}`,
    }),
    "asset name": send({
      about: "for the registrar: give an asset a symbol, or another one",
      input: { "<asset>": "its number or its present symbol", "<symbol>": SYMBOL_RULE },
      examples: ["asset name 2 ETH --seed-file registrar.seed"],
      run: async (client, { asset, symbol }) => client.use(await loadMarkets()).markets.nameAsset({ asset, symbol, prove: false }),
      text: (asset) => `named ${describeAsset(asset)}`,
    }),
  },
};

function describeAssets({ feeAsset, assets }: AssetCatalog): string {
  const rows = assets.map(({ asset, symbol, isNamed, decimals, issuer }) => [
    String(asset),
    isNamed ? symbol : "-",
    String(decimals),
    issuer,
    asset === feeAsset ? "pays fees" : "",
  ]);
  return formatTable([["#", "symbol", "decimals", "issuer"], ...rows], { right: [0, 2] });
}

const describeAsset = ({ isNamed, symbol, asset, decimals }: AssetInfo): string =>
  `${isNamed ? `${symbol} (asset ${asset})` : symbol} with ${decimals} decimals`;
