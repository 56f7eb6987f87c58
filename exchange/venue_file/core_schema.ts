/** The keys of a venue file that belong to no module: the chain, its validators, assets and accounts. */

import { chainName, DEFAULT_PARAMETERS } from "../../node/config/genesis_file.ts";
import { GENESIS_ASSETS_MAX, VALIDATORS_MAX } from "../../types/limits.ts";
import * as field from "./fields.ts";
import { siteSchema } from "./site_schema.ts";

export const ISSUER = "issuer";
export const VALIDATORS_DEFAULT = 4;
export const ACCOUNTS_MAX = 1_024;

const name = field.scalar("1 to 64 printable ASCII characters", { type: ["string", "number"] }, (given) => chainName.safeParse(given).data);
const id = field.scalar(
  "the 64 digits that `sealstone account create` prints",
  { type: "string", pattern: "^[0-9a-fA-F]{64}$" },
  (given) => (/^(?!0+$)[\da-f]{64}$/i.test(given) ? given.toLowerCase() : undefined),
);

const asset = field.keys({
  decimals: field.whole(0, 38).prefault(6).describe("Digits after the decimal point."),
  issuer: field.accountName.prefault(ISSUER).describe("The account that can create any amount of the asset."),
});

const account = field.keys({
  id: id.optional().describe("An existing account. Without it, `network init` makes a key."),
  balances: field
    .list(field.money, { min: 0, max: GENESIS_ASSETS_MAX })
    .optional()
    .describe("What it starts with, such as [1000 USD, 2 ETH]. By default 100 of the fee asset, for its fees."),
  testnetBalances: field
    .list(field.money, { min: 0, max: GENESIS_ASSETS_MAX })
    .optional()
    .describe("What it starts with on a testnet, in place of `balances`. A real network ignores them."),
});

const chain = field.keys({
  feeAsset: field.symbol.optional().describe("The asset of transaction fees and deposits. By default the first one."),
  transactionFee: field.amount.prefault("0.00001").describe("The least fee of a transaction."),
  gasFee: field.amount.prefault("0.000001").describe("The least fee of one gas. A transfer, an order or a cancel takes one."),
  feeBurn: field
    .percent(0, 1_000_000)
    .prefault(`${DEFAULT_PARAMETERS.feeBurnPercent}%`)
    .describe("The part of each transaction fee that is burned, in whole percent."),
  accountDeposit: field.amount.prefault("0.001").describe("The deposit for opening an account."),
  assetDeposit: field.amount.prefault("0.5").describe("The deposit for registering an asset."),
  sealing: field.flag.prefault(true).describe("The encrypted mempool, without which orders can be front-run."),
  heartbeat: field.duration("ms", 10, 86_400_000).prefault("1s").describe("An idle chain makes a block this often."),
});

export const CORE_SHAPE = {
  name: name.prefault("sealstone").describe("The name of the chain."),
  validators: field
    .whole(1, VALIDATORS_MAX)
    .optional()
    .describe(`Four tolerate one failure, and seven two. By default one for each host, or ${VALIDATORS_DEFAULT}.`),
  hosts: field
    .list(field.text, { min: 0, max: VALIDATORS_MAX })
    .prefault([])
    .describe("The names or addresses at which the validators' hosts reach each other. Without them, all run on one machine."),
  assets: field.named(field.SYMBOL, asset, GENESIS_ASSETS_MAX).prefault({ USD: {} }).describe("The assets, by their symbols."),
  accounts: field.named(field.NAME, account, ACCOUNTS_MAX).prefault({}).describe("The accounts, by names of your choice."),
  chain: chain.prefault({}).describe("Transaction fees, deposits and the encrypted mempool."),
  site: siteSchema.prefault({}).describe("The site for customers that `sealstone site` writes. It is no part of the chain."),
};
