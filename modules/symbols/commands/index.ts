/** `sealstone asset list`, `create` and `name`. */

import type { Command } from "commander";
import * as z from "zod";
import { type AssetInfo, type MarketsClient, markets, type Receipt } from "../../../client/index.ts";
import { clientOf, sent } from "../../../node/cli/client.ts";
import type { ModuleCommands } from "../../../node/cli/commands.ts";
import { answered, nodeOption, rpcOf } from "../../../node/cli/node_option.ts";
import { fromOption, readSigner, type SignerChoice } from "../../../node/cli/testnet_account.ts";
import { HELP_GROUPS } from "../../../node/command/help_groups.ts";
import { integerOf } from "../../../node/command/options.ts";
import { formatTable, type JsonChoice, printResult } from "../../../node/command/result.ts";
import { strict } from "../../../node/config/named_modules.ts";
import { listField, type PlanForm, whole } from "../../../node/config/plan_values.ts";
import { formatSymbolList, isSymbol, parseSymbolList, SYMBOL_RULE, skeletonOf } from "../../../types/assets/symbols.ts";
import { InputError } from "../../../types/assets/units.ts";

type Options = SignerChoice & JsonChoice;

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
  add,
  examples: {
    "asset list": ["asset list"],
    "asset create": ["asset create SOL --decimals 9 --from 0"],
    "asset name": ["asset name 2 ETH --seed-file registrar.seed"],
  },
};

function add(program: Command): void {
  const asset = program
    .command("asset")
    .description("list the assets, create one, or give one a symbol")
    .helpGroup(HELP_GROUPS.application);
  const signed = (name: string, about: string): Command =>
    asset
      .command(name)
      .description(about)
      .option("--seed-file <file>", "your account, as `sealstone account create` makes it; default: SEALSTONE_SEED")
      .addOption(fromOption())
      .addOption(nodeOption());
  asset.command("list").description("list the assets with their symbols, decimals and issuers").addOption(nodeOption()).action(list);
  signed("create", "register an asset with you as its issuer; you issue it by paying it")
    .argument("[symbol]", `${SYMBOL_RULE}; only the registrar can give one`)
    .requiredOption("--decimals <digits>", "digits after the decimal point, from 0 to 38")
    .option("--number <number>", "the asset's number; default: the lowest free one")
    .action(async (symbol: string | undefined, options: Options & { readonly decimals: string; readonly number?: string }) => {
      const decimals = integerOf(options.decimals, { name: "--decimals", min: 0, max: 38, fallback: 0 });
      const number =
        options.number === undefined ? undefined : integerOf(options.number, { name: "--number", min: 0, max: 2 ** 32 - 1, fallback: 0 });
      report(options, "created", await sent((await marketsOf(options)).createAsset({ symbol, decimals, asset: number, prove: false })));
    });
  signed("name", "for the registrar: give an asset a symbol, or another one")
    .argument("<asset>", "its number or its present symbol")
    .argument("<symbol>", SYMBOL_RULE)
    .action(async (name: string, symbol: string, options: Options) => {
      report(options, "named", await sent((await marketsOf(options)).nameAsset({ asset: name, symbol, prove: false })));
    });
}

async function list(options: Options): Promise<void> {
  const { feeAsset, assets } = answered(await rpcOf(options).catalog(), options);
  const rows = assets.map(({ asset, symbol, isNamed, decimals, issuer }) => [
    String(asset),
    isNamed ? symbol : "-",
    String(decimals),
    issuer,
    asset === feeAsset ? "pays fees" : "",
  ]);
  const text = formatTable([["#", "symbol", "decimals", "issuer"], ...rows], { right: [0, 2] });
  printResult({ feeAsset, assets }, { json: options.json, text, pipe: "text" });
}

const marketsOf = async (options: Options): Promise<MarketsClient> => clientOf(options, await readSigner(options)).use(markets).markets;

function report({ json }: Options, verb: string, { receipt: { hash, height }, ...asset }: AssetInfo & { readonly receipt: Receipt }): void {
  const name = asset.isNamed ? `${asset.symbol} (asset ${asset.asset})` : asset.symbol;
  printResult({ ...asset, hash, height }, { json, text: `Block ${height}: ${verb} ${name} with ${asset.decimals} decimals`, pipe: "text" });
}
