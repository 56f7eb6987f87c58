/** `sealstone settlement offer create`, `offers`, `accept`, `decline` and `collect`: delivery versus payment (X51). */

import type { Command } from "commander";
import { clientOf, orFail, sent, type TrustChoice, withTrustOptions } from "../../../node/cli/client.ts";
import { printReceipt, type SendOptions, withSigner } from "../../../node/cli/sending.ts";
import { resolveAccount } from "../../../node/cli/testnet_account.ts";
import { durationOf } from "../../../node/command/duration.ts";
import { integerOf } from "../../../node/command/options.ts";
import { formatTable, type JsonChoice, printResult } from "../../../node/command/result.ts";
import { LISTED_MAX, OFFER_DAYS_MAX } from "../api.ts";
import { settlement } from "../client/index.ts";
import { signingClientOf, timeText } from "./sending.ts";

const numberOf = (text: string | undefined, name: string): number =>
  integerOf(text, { name, min: 1, max: Number.MAX_SAFE_INTEGER, fallback: 1 });

export function addOffers(parent: Command): void {
  withSigner(parent.command("create"))
    .description("lock one leg of a trade until its counterparty pays the other")
    .requiredOption("--give <amount>", 'what you deliver, such as "100 ACME"')
    .requiredOption("--want <amount>", 'what you get for it, such as "2500 USD"')
    .requiredOption("--to <account>", "the counterparty: an id, or the number of a testnet's account")
    .option("--valid <time>", `for how long you are bound, up to ${OFFER_DAYS_MAX}d`, "10m")
    .action(offer);
  withTrustOptions(parent.command("list"))
    .description("list the open offers from and to an account")
    .argument("<account>", "an id, or the number of a testnet's account")
    .option("--first <offer>", "begin at this number")
    .action((account: string, options: Parameters<typeof list>[1]) => orFail(list(account, options)));
  withSigner(parent.command("accept"))
    .description("accept an offer: both legs move, or none")
    .argument("<offer>", "its number")
    .requiredOption("--receive <amount>", 'what you expect to get, such as "100 ACME"')
    .requiredOption("--pay <amount>", 'what you have agreed to pay, such as "2500 USD"')
    .action(async (text: string, options: SendOptions & Readonly<Record<"receive" | "pay", string>>) => {
      const acceptance = { offer: numberOf(text, "the offer"), receive: options.receive, pay: options.pay };
      const receipt = await sent((await signingClientOf(options)).accept(acceptance));
      printReceipt(receipt, `received ${options.receive} for ${options.pay}`, options, {
        offer: acceptance.offer,
        receive: options.receive,
        pay: options.pay,
      });
    });
  withSigner(parent.command("decline"))
    .description("end an offer that was made to you, or one that has lapsed")
    .argument("<offer>", "its number")
    .action(async (text: string, options: SendOptions) => {
      const number = numberOf(text, "the offer");
      printReceipt(await sent((await signingClientOf(options)).decline(number)), `ended offer ${number}`, options, { offer: number });
    });
}

export function addCollect(parent: Command): void {
  withSigner(parent.command("collect"))
    .description("take proceeds and dividends that wait because you had no account in their asset")
    .argument("<asset>", "a symbol or a number")
    .action(async (asset: string, options: SendOptions) => {
      printReceipt(await sent((await signingClientOf(options)).collect(asset)), `collected what was owed in ${asset}`, options);
    });
}

async function offer(options: SendOptions & Readonly<Record<"give" | "want" | "to" | "valid", string>>): Promise<void> {
  const { give, want, node } = options;
  const validMs = Math.ceil(
    durationOf(options.valid, { name: "--valid", plainUnit: "s", minMs: 1_000, maxMs: OFFER_DAYS_MAX * 86_400_000 }),
  );
  const to = await resolveAccount(options.to, { name: "--to", node });
  const { receipt, offer: number } = await sent((await signingClientOf(options)).offer({ give, want, to, validMs }));
  const name = number === undefined ? "an offer (see: sealstone settlement offer list)" : `offer ${number}`;
  printReceipt(receipt, `${name} gives ${give} for ${want}`, options, { offer: number ?? null, give, want });
}

async function list(name: string, options: TrustChoice & JsonChoice & { readonly first?: string }): Promise<void> {
  const from = numberOf(options.first, "--first");
  const account = await resolveAccount(name, { name: "the account", node: options.node });
  const offers = await clientOf(options).use(settlement).settlement.offers({ account, from });
  const rows = offers.map(({ offer: number, maker, taker, give, want, firmUntilMs, isFirm }) => {
    const [party, receives, pays] = maker === account ? [`to ${taker}`, want, give] : [`from ${maker}`, give, want];
    return [`${number}`, receives.text, pays.text, isFirm ? timeText(firmUntilMs) : "lapsed", party];
  });
  const more = offers.length < LISTED_MAX ? "" : `\nFor more, add: --first ${(offers.at(-1)?.offer ?? 0) + 1}`;
  const table = formatTable([["offer", "receive", "pay", "until", "counterparty"], ...rows], { right: [0, 1, 2] });
  printResult(
    { offers },
    { json: options.json, text: offers.length === 0 ? "The account has no open offers." : table + more, pipe: "text" },
  );
}
