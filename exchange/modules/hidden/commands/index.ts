/** `sealstone hidden`: accounts whose amounts are hidden, their auctions and their margin. */

import type { Command } from "commander";
import { hidden } from "../../../../client/index.ts";
import { durationOf } from "../../../../command/duration.ts";
import { usageFailure } from "../../../../command/failure.ts";
import { clientOf } from "../../../../command/sdk/client.ts";
import type { ModuleCommands } from "../../../../command/sdk/commands.ts";
import { printReceipt } from "../../../../command/sdk/sending.ts";
import { print } from "../../../command/sdk/trading.ts";
import { reportGoverned } from "../../venue/commands/governed.ts";
import { COLLECT_MS, PATIENCE_MS } from "../wire/terms.ts";
import { addMarginCommands } from "./margin.ts";
import { addSigned, explained, limitsOf, type Options, POOL, walletOf } from "./options.ts";
import { planForm } from "./plan_form.ts";
import { describeAccount, describeChange, describePool, describePools } from "./text.ts";

interface OpenOptions extends Options {
  readonly feed?: string;
  readonly lot: string;
  readonly tradingFee?: string;
  readonly collect?: string;
}

export const commands: ModuleCommands = {
  planForm,
  planDefaults: ({ amountOf }) => ({ accountFee: amountOf(0), patienceMs: PATIENCE_MS, pools: "" }),
  add(program) {
    const parent = program.command("hidden").description("trade in hidden auctions and with private margin");
    addOwnerCommands(parent);
    addMarginCommands(parent);
    addVenueCommands(parent);
  },
  planDraft: async () => ({ accountFee: null, patienceMs: PATIENCE_MS, pools: "" }),
  examples: {
    hidden: ["hidden show", "hidden move ETH/USD in 500 USD --from 1", "hidden order ETH/USD buy 2 10.2 --from 1"],
    "hidden show": ["hidden show", "hidden show ETH/USD --from 1"],
    "hidden move": ["hidden move ETH/USD in 500 USD --from 1", "hidden move ETH/USD out all ETH --from 1"],
    "hidden order": ["hidden order ETH/USD buy 2 10.2 --wait --from 1", "hidden order 1 buy 2 9.99 sell 2 10.01 --from 1"],
    "hidden close": ["hidden close ETH/USD --from 1"],
    "hidden deal": [
      "hidden deal BTC-PERP buy 0.5 60000 --to 2 --out offer.json --from 1",
      "hidden deal BTC-PERP sell 0.5 60000 --offer offer.json --from 2",
    ],
    "hidden take": ["hidden take BTC-PERP --from 3"],
    "hidden keep": [
      "hidden keep BTC-PERP --rate 20% --from 1",
      "hidden keep BTC-PERP --take --advance-max 500 --from 3",
      "hidden keep BTC-PERP --once --rate 50% --from 1",
    ],
    "hidden open": [
      "hidden open ETH/USD --feed ETH/USD --lot 0.1 --trading-fee 0.05% --from 0",
      "hidden open BTC-PERP --lot 0.001 --from 0",
    ],
    "hidden retire": ["hidden retire 1 --from 0"],
  },
};

function addOwnerCommands(parent: Command): void {
  addSigned(parent, "show", "list the pools, or show one; with --seed-file or --from, also your own hidden amounts")
    .argument("[pool]", POOL[1])
    .option("--own", "show your account, with the seed in SEALSTONE_SEED")
    .action(show);
  addSigned(parent, "move", "move a public amount into or out of your hidden account")
    .argument(...POOL)
    .argument("<direction>", "in or out")
    .argument("<amount>", "a decimal, or all that can leave")
    .argument("[asset]", "one of the pool's two, such as USD; a margin pool needs none")
    .action(async (pool: string, direction: string, amount: string, asset: string | undefined, options: Options) => {
      if (direction !== "in" && direction !== "out")
        throw usageFailure(`the direction must be in or out, not ${JSON.stringify(direction)}`);
      const moved = await explained((await walletOf(options)).move({ pool, direction, amount, asset, prove: false }));
      printReceipt(moved, `moved ${moved.amount} ${direction}`, options, { amount: moved.amount });
    });
  addSigned(parent, "order", "send an encrypted order to the pool's hidden auction; it cannot be cancelled")
    .argument(...POOL)
    .argument("[limits...]", "side, size and worst price, once or several times; in a ladder pool, none sends an order that trades nothing")
    .option("--wait", "wait for the auction's end, and show your fill")
    .action(order);
  addSigned(parent, "close", "close your empty account, which frees its place in the pool")
    .argument(...POOL)
    .action(async (pool: string, options: Options) => {
      printReceipt(await explained((await walletOf(options)).close({ pool, prove: false })), "closed your account", options);
    });
}

function addVenueCommands(parent: Command): void {
  addSigned(parent, "open", "for the venue: open a pool, with hidden auctions for a spot market and with margin for a perpetual")
    .argument("<market>", "a symbol such as ETH/USD or BTC-PERP, or a number")
    .option("--feed <symbol>", "cross at this feed's index, and open only two sums (default: a ladder of 8 prices, all opened)")
    .requiredOption(
      "--lot <size>",
      "the step of sizes, a multiple of the market's; an order has up to 65,535, or 1,023 at a ladder's price",
    )
    .option("--trading-fee <percent>", "of each fill in an auction, up to 1% (default: 0%)")
    .option("--collect <time>", "how long an auction collects orders (default: 10s)")
    .action(async (market: string, options: OpenOptions) => {
      const { feed, lot, tradingFee, collect = `${COLLECT_MS.default}ms` } = options;
      const collectMs = Math.ceil(durationOf(collect, { name: "--collect", plainUnit: "s", minMs: COLLECT_MS.min, maxMs: COLLECT_MS.max }));
      const opened = await explained((await walletOf(options)).open({ market, feed, lot, tradingFee, collectMs, prove: false }));
      reportGoverned(options, opened, ["opened", "opening"], `a hidden pool for ${market}`);
    });
  addSigned(parent, "retire", "for the venue: end a pool's trading for good, and close its positions; it then only pays out")
    .argument(...POOL)
    .action(async (pool: string, options: Options) => {
      const retired = await explained((await walletOf(options)).retire({ pool, prove: false }));
      reportGoverned(options, retired, ["retired", "retiring"], `pool ${pool}`);
    });
}

async function show(name: string | undefined, options: Options & { readonly own?: true }): Promise<void> {
  const reader = clientOf(options).use(hidden).hidden;
  if (name === undefined) {
    const pools = await explained(reader.pools());
    return print(options, pools, describePools(pools));
  }
  const pool = await explained(reader.show(name));
  const accountDeposit = await explained(reader.accountDeposit(pool.pool));
  const text = describePool(pool) + (accountDeposit === undefined ? "" : `\nA new account locks ${accountDeposit} until it is closed.`);
  if ((options.own ?? options.from ?? options.seedFile) === undefined) return print(options, { ...pool, accountDeposit }, text);
  const account = await explained((await walletOf(options)).account(pool.pool));
  print(options, { ...pool, accountDeposit, account: account ?? null }, `${text}\n${describeAccount(account)}`);
}

async function order(name: string, words: readonly string[], options: Options & { readonly wait?: true }): Promise<void> {
  const limits = limitsOf(words);
  const wallet = await walletOf(options);
  const ordered = await explained(wallet.order({ pool: name, limits, prove: false }));
  const { auction } = ordered;
  const account = options.wait === true ? await explained(wallet.settled(name)) : undefined;
  const text = `your order is in auction ${auction}${account === undefined ? "" : `\n${describeChange(account)}`}`;
  printReceipt(ordered, text, options, { auction, account });
}
