/** `sealstone perp status`, `deposit` and the other commands for a margin account's money and settings, and `sealstone perp positions`. */

import type { Command } from "commander";
import { orFail, sent, succeeded, withTrustOptions } from "../../../node/cli/client.ts";
import { print } from "../../../node/cli/trading.ts";
import { usageFailure } from "../../../node/command/failure.ts";
import { choiceOf } from "../../../node/command/options.ts";
import type { MarginMode } from "../client/accounts.ts";
import { ACCOUNT, accountToRead, addOwn, type Options, own, report, signerOf, subaccountIn, withAccount } from "./options.ts";
import { describeHealth, describeNotices, describePositions, describeProven } from "./text.ts";

type Funding = Options & { readonly isolated?: true };

const AMOUNT = ["<amount>", "a decimal in whole units, such as 500"] as const;
const ISOLATED = ["--isolated", "limit the receiving account to one position"] as const;

const modeIn = ({ isolated }: Funding): MarginMode | undefined => (isolated === true ? "isolated" : undefined);

export function addStatus(margin: Command): void {
  addOwn(margin, "status", "show equity, margin, positions, orders and triggers")
    .argument(...ACCOUNT)
    .action(async (account: string | undefined, options: Options) => {
      const { client, id } = await accountToRead(account, options);
      const health = await orFail(client.health(id));
      if (health === undefined)
        throw usageFailure(`subaccount ${id.subaccount} holds no margin; deposit with: sealstone perp deposit 1000`);
      const orders = await orFail(client.orders(id));
      print(options, { ...health, orders }, describeHealth(health, orders));
    });
  addOwn(margin, "notices", "list collateral calls, top-ups and liquidations, the newest first")
    .argument(...ACCOUNT)
    .action(async (account: string | undefined, options: Options) => {
      const { client, id } = await accountToRead(account, options);
      const notices = await orFail(client.notices(id));
      print(options, notices, describeNotices(notices));
    });
}

export function addMoney(margin: Command): void {
  addOwn(margin, "deposit", "move money from your account into a margin account")
    .argument(...AMOUNT)
    .argument("[asset]", "a symbol such as USD; default: the one in which the contracts are quoted")
    .option(...ISOLATED)
    .action(async (amount: string, asset: string | undefined, options: Funding) => {
      const moved = await sent((await signerOf(options)).deposit({ ...own(options), amount, asset, mode: modeIn(options) }));
      report(options, moved, `deposited ${moved.amount} as margin`, { amount: moved.amount });
    });
  addOwn(margin, "withdraw", "move margin back to your account")
    .argument("<amount>", "a decimal in the account's asset, or all")
    .action(async (amount: string, options: Options) => {
      const moved = await sent((await signerOf(options)).withdraw({ ...own(options), amount }));
      report(options, moved, `withdrew ${moved.amount}`, { amount: moved.amount });
    });
  addOwn(margin, "move", "move margin to another of your subaccounts")
    .argument(...AMOUNT)
    .requiredOption("--to <subaccount>", "the receiving subaccount, which is opened if it is new")
    .option(...ISOLATED)
    .action(async (amount: string, options: Funding & { readonly to: string }) => {
      const to = subaccountIn(options.to, "--to");
      const moved = await sent((await signerOf(options)).move({ ...own(options), amount, to, mode: modeIn(options) }));
      report(options, moved, `moved ${moved.amount} to subaccount ${to}`, { amount: moved.amount });
    });
}

export function addSettings(margin: Command): void {
  addOwn(margin, "mode", "choose cross or isolated margin")
    .argument("<mode>", "cross; or isolated, with at most one position")
    .action(async (text: string, options: Options) => {
      const mode = choiceOf<MarginMode>(text, { name: "the mode", allowed: ["cross", "isolated"], fallback: "cross" });
      report(options, await sent((await signerOf(options)).setMode({ ...own(options), mode })), `the account has ${mode} margin`);
    });
  addOwn(margin, "top-up", "let collateral calls take money from a spot subaccount")
    .argument("<limit>", "what they may take in all; 0 ends it")
    .option("--source <subaccount>", "the spot subaccount; default: 0")
    .action(async (limit: string, options: Options & { readonly source?: string }) => {
      const source = subaccountIn(options.source, "--source", 0);
      const receipt = await sent((await signerOf(options)).setTopUp({ ...own(options), limit, source }));
      report(options, receipt, `collateral calls may take up to ${limit} from subaccount ${source}`);
    });
  addOwn(margin, "close-account", "turn an empty margin account back into a subaccount for spot orders").action(
    async (options: Options) => {
      report(options, await sent((await signerOf(options)).closeAccount(own(options))), "closed the margin account");
    },
  );
}

export function addPositions(perp: Command): void {
  withTrustOptions(withAccount(perp.command("positions").description("list the perpetual positions of an account")))
    .argument(...ACCOUNT)
    .option("--prove", "verify each position, or that there is none, against what the validators certified")
    .action(async (account: string | undefined, options: Options & { readonly prove?: true }) => {
      const { client, id } = await accountToRead(account, options);
      if (options.prove !== true) {
        const positions = await orFail(client.positions(id));
        return print(options, positions, describePositions(positions));
      }
      // Every contract is asked for, so that a node cannot hide a position by leaving it out of the account. The certified state is a few
      // blocks old, so the proofs wait until it has the trade that the user has just made.
      const { value, height: minHeight } = succeeded(await client.module.contracts({}));
      const proven = [];
      for (const { market } of value?.contracts ?? []) proven.push(await orFail(client.provePosition({ ...id, market, minHeight })));
      print(options, proven, proven.map(describeProven).join("\n") || "no perpetuals");
    });
}
