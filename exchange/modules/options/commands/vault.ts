/** `sealstone options vault`: vaults that sell covered puts (X67). */

import { ACCOUNT, integer, NODE, SIGNER } from "../../../../command/sdk/command_input.ts";
import { command } from "../../../../command/sdk/command_table.ts";
import type { CommandTable } from "../../../../command/sdk/commands.ts";
import { OWN, subaccountNumber } from "../../margin/commands/options.ts";
import { reportOrder } from "../../margin/commands/trading.ts";
import { TENOR_DAYS_MAX } from "../wire/series.ts";
import { read, SERIES, send, signerOf, UNDERLYING } from "./client.ts";
import { describeHolding, describeVaults } from "./text.ts";

const VAULT = { "<vault>": { about: "its number", parse: integer(1, 2 ** 32 - 1) } } as const;

export const VAULT_COMMANDS: CommandTable = {
  "options vault": {
    about: "join or manage a vault that sells covered puts",
    examples: ["options vault list", "options vault join 1 500 --from 1"],
  },
  "options vault list": read({
    about: "list the vaults",
    examples: ["options vault list"],
    run: (client) => client.vaults(),
    text: describeVaults,
  }),
  "options vault show": read({
    about: "show a vault, and an account's shares of it",
    input: { ...VAULT, ...ACCOUNT },
    examples: ["options vault show 1 --from 1"],
    run: (client, { vault, account: owner }) => client.vault(vault, { owner }),
    text: describeHolding,
  }),
  "options vault join": send({
    about: "buy shares with money of a margin account, while the vault has sold no puts",
    input: { ...VAULT, "<amount>": "in the vault's asset", ...OWN },
    examples: ["options vault join 1 500 --from 1"],
    run: (client, { subaccount, vault, amount }) => client.joinVault({ subaccount, vault, amount, prove: false }),
    text: ({ amount }, { vault }) => `paid ${amount} into vault ${vault}`,
    json: ["amount"],
  }),
  "options vault leave": send({
    about: "give shares back for their value, while the vault has sold no puts",
    input: { ...VAULT, "[shares]": "default: all", ...OWN },
    examples: ["options vault leave 1 --from 1"],
    run: (client, { subaccount, vault, shares }) => client.leaveVault({ subaccount, vault, shares, prove: false }),
    text: ({ shares }, { vault }) => `gave back ${shares} shares of vault ${vault}`,
    json: ["shares"],
  }),
  "options vault open": send({
    about: "open a vault that you manage, with a first deposit from your margin account",
    input: {
      "<underlying>": UNDERLYING,
      "<amount>": "in the asset of the perpetual",
      ...OWN,
      "--tenor-days <days>": { about: "it may sell puts that expire within so many days; default: 7", parse: integer(1, TENOR_DAYS_MAX) },
      "--vault-subaccount <number>": {
        about: "the subaccount that becomes the vault; default: the first free one from 100 on",
        parse: subaccountNumber,
      },
    },
    examples: ["options vault open BTC 100000 --tenor-days 7 --from 2"],
    run: (client, { subaccount, underlying, amount, tenorDays = 7, vaultSubaccount }) =>
      client.openVault({ subaccount, underlying, amount, tenorDays, vaultSubaccount, prove: false }),
    text: ({ vault, amount }) => `opened ${vault === undefined ? "a vault" : `vault ${vault}`} with ${amount}`,
    json: ["vault", "amount"],
  }),
  "options vault sell": command({
    about: "for a vault's manager: offer puts in their next auction",
    input: {
      ...VAULT,
      ...SERIES,
      ...SIGNER,
      ...NODE,
      "--size <size>": "in the underlying; default: all that the vault's cash covers",
      "--price <price>": "the limit; default: the mark",
    },
    examples: ["options vault sell 1 BTC-25DEC26-50000-P --from 2"],
    run: ({ vault, series: market, size, price, ...input }) =>
      reportOrder(input, async () => (await signerOf(input)).sellPuts({ vault, market, size, price, prove: false })),
  }),
};
