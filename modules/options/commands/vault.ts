/** `sealstone options vault`: vaults that sell covered puts (X67). */

import type { Command } from "commander";
import { orFail, sent } from "../../../node/cli/client.ts";
import { nodeOption } from "../../../node/cli/node_option.ts";
import { print, withSigner } from "../../../node/cli/trading.ts";
import { integerOf } from "../../../node/command/options.ts";
import { ACCOUNT, addOwn, type Options, own, report, subaccountIn } from "../../margin/commands/options.ts";
import { reportOrder } from "../../margin/commands/trading.ts";
import { TENOR_DAYS_MAX } from "../wire/series.ts";
import { ownerToRead, readerOf, SERIES, signerOf, UNDERLYING } from "./client.ts";
import { describeHolding, describeVaults } from "./text.ts";

const VAULT = ["<vault>", "its number"] as const;

const vaultIn = (text: string): number => integerOf(text, { name: "the vault", min: 1, max: 2 ** 32 - 1, fallback: 0 });

export function addVault(options: Command): void {
  const parent = options.command("vault").description("join or manage a vault that sells covered puts");
  parent
    .command("list")
    .description("list the vaults")
    .addOption(nodeOption())
    .action(async (options: Options) => {
      const vaults = await orFail(readerOf(options).vaults());
      print(options, vaults, describeVaults(vaults));
    });
  withSigner(parent.command("show").description("show a vault, and an account's shares of it"))
    .addOption(nodeOption())
    .argument(...VAULT)
    .argument(...ACCOUNT)
    .action(async (vault: string, account: string | undefined, options: Options) => {
      const { client, owner } = await ownerToRead(account, options);
      const holding = await orFail(client.vault(vaultIn(vault), { owner }));
      print(options, holding, describeHolding(holding));
    });
  addOwn(parent, "join", "buy shares with money of a margin account, while the vault has sold no puts")
    .argument(...VAULT)
    .argument("<amount>", "in the vault's asset")
    .action(async (vault: string, given: string, options: Options) => {
      const { amount, ...receipt } = await sent(
        (await signerOf(options)).joinVault({ ...own(options), vault: vaultIn(vault), amount: given }),
      );
      report(options, receipt, `paid ${amount} into vault ${vault}`, { amount });
    });
  addOwn(parent, "leave", "give shares back for their value, while the vault has sold no puts")
    .argument(...VAULT)
    .argument("[shares]", "default: all")
    .action(async (vault: string, given: string | undefined, options: Options) => {
      const { shares, ...receipt } = await sent(
        (await signerOf(options)).leaveVault({ ...own(options), vault: vaultIn(vault), shares: given }),
      );
      report(options, receipt, `gave back ${shares} shares of vault ${vault}`, { shares });
    });
  addManager(parent);
}

function addManager(parent: Command): void {
  addOwn(parent, "open", "open a vault that you manage, with a first deposit from your margin account")
    .argument("<underlying>", UNDERLYING)
    .argument("<amount>", "in the asset of the perpetual")
    .option("--tenor-days <days>", "it may sell puts that expire within so many days; default: 7")
    .option("--vault-subaccount <number>", "the subaccount that becomes the vault; default: the first free one from 100 on")
    .action(async (underlying: string, given: string, options: Options & Partial<Record<"tenorDays" | "vaultSubaccount", string>>) => {
      const tenorDays = integerOf(options.tenorDays, { name: "--tenor-days", min: 1, max: TENOR_DAYS_MAX, fallback: 7 });
      const vaultSubaccount =
        options.vaultSubaccount === undefined ? undefined : subaccountIn(options.vaultSubaccount, "--vault-subaccount");
      const request = { ...own(options), underlying, amount: given, tenorDays, vaultSubaccount };
      const { vault, amount, ...receipt } = await sent((await signerOf(options)).openVault(request));
      report(options, receipt, `opened ${vault === undefined ? "a vault" : `vault ${vault}`} with ${amount}`, { vault, amount });
    });
  withSigner(parent.command("sell").description("for a vault's manager: offer puts in their next auction"))
    .addOption(nodeOption())
    .argument(...VAULT)
    .argument(...SERIES)
    .option("--size <size>", "in the underlying; default: all that the vault's cash covers")
    .option("--price <price>", "the limit; default: the mark")
    .action(async (vault: string, market: string, options: Options & Partial<Record<"size" | "price", string>>) => {
      const sale = { vault: vaultIn(vault), market, size: options.size, price: options.price, prove: false };
      await reportOrder(options, async () => (await signerOf(options)).sellPuts(sale));
    });
}
