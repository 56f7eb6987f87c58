/** `sealstone hidden deal`, `take` and `keep`: the commands of margin pools. */

import { writeFile } from "node:fs/promises";
import process from "node:process";
import type { Command } from "commander";
import type { HiddenKeeperEvent, HiddenLimit, HiddenOffer } from "../../../../client/index.ts";
import { durationOf } from "../../../../command/duration.ts";
import { messageOf, usageFailure } from "../../../../command/failure.ts";
import { printable } from "../../../../command/sdk/client.ts";
import { type MetricsChoice, metricsOption, watchSigner } from "../../../../command/sdk/fee_funds/watch.ts";
import { warn } from "../../../../command/sdk/outcome.ts";
import { startWhenUp, withLastingTrust } from "../../../../command/sdk/restart.ts";
import { printReceipt } from "../../../../command/sdk/sending.ts";
import { resolveAccount } from "../../../../command/sdk/testnet_account.ts";
import { disableDebuggerSignal } from "../../../../command/signals.ts";
import { readTextFile } from "../../../../node/config/text_file.ts";
import { print } from "../../../command/sdk/trading.ts";
import { addSigned, explained, limitsOf, type Options, POOL, RATE, walletOf } from "./options.ts";
import { describeEvent, describePositions } from "./text.ts";

interface DealOptions extends Options {
  readonly to?: string;
  readonly out?: string;
  readonly valid?: string;
  readonly offer?: string;
}

const ADVANCE_MAX = [
  "--advance-max <amount>",
  "the most to pay in all beyond the market's price, for positions that hold the pool; solvent owners repay it (default: a lot's value)",
] as const;

export function addMarginCommands(parent: Command): void {
  addSigned(parent, "deal", "offer a hidden trade to another account of a margin pool, or accept its offer")
    .argument(...POOL)
    .argument("<side>", "your side: buy or sell")
    .argument("<size>", "a multiple of the pool's lot")
    .argument("<price>", "with --offer, the worst that you accept")
    .option("--to <account>", "make an offer to this account: 64 hex digits, or on a testnet an index")
    .option("--out <file>", "where to write that offer; it must not exist, and is for the counterparty's eyes only")
    .option("--valid <time>", "how long that offer lasts (default: 1m)")
    .option("--offer <file>", "accept this offer, and send the deal")
    .option(...RATE)
    .action((pool: string, side: string, size: string, price: string, options: DealOptions) =>
      deal(pool, limitsOf([side, size, price])[0] as HiddenLimit, options),
    );
  addSigned(parent, "take", "take over the opened positions of accounts whose bands have lapsed")
    .argument(...POOL)
    .argument("[accounts...]", "take these, even at a loss; default: all that you cover and that bring a discount")
    .option(...RATE)
    .option(...ADVANCE_MAX)
    .action(async (pool: string, accounts: readonly string[], options: Options) => {
      const named = await Promise.all(accounts.map((text) => resolveAccount(text, { name: "the account", node: options.node })));
      const { rate, advanceMax } = options;
      const owners = named.length === 0 ? undefined : named;
      const taken = await explained((await walletOf(options)).take({ pool, owners, rate, advanceMax, prove: false }));
      printReceipt(taken, describePositions(taken.positions), options, { positions: taken.positions });
    });
  addSigned(parent, "keep", "renew your band whenever the price nears an edge, until SIGINT or SIGTERM")
    .argument(...POOL)
    .option("--take", "also take over opened positions")
    .option(...ADVANCE_MAX)
    .option("--once", "renew now, and end")
    .option(RATE[0], "renew only at 10%, 20% or 50% (default: as it is, or lower if need be, which shows that your position has lost)")
    .addOption(metricsOption())
    .action(keep);
}

async function deal(pool: string, limit: HiddenLimit, options: DealOptions): Promise<void> {
  const { to, out, valid, offer: path, rate } = options;
  if (path !== undefined && (to ?? out ?? valid) === undefined) {
    const offer = await readOffer(path);
    const dealt = await explained((await walletOf(options)).deal({ pool, ...limit, rate, offer }));
    const { counterparty } = dealt;
    return printReceipt(dealt, `${limit.side === "buy" ? "bought" : "sold"} ${limit.size} in a deal with ${counterparty}`, options, {
      counterparty,
    });
  }
  if (path !== undefined || to === undefined || out === undefined)
    throw usageFailure("make an offer with --to ACCOUNT --out FILE, or accept one with --offer FILE");
  const validMs =
    valid === undefined ? undefined : Math.ceil(durationOf(valid, { name: "--valid", plainUnit: "s", minMs: 1, maxMs: 86_400_000 }));
  const account = await resolveAccount(to, { name: "--to", node: options.node });
  const offer = await explained((await walletOf(options)).offer({ pool, ...limit, rate, to: account, validMs }));
  await writeFile(out, `${JSON.stringify(offer, undefined, 2)}\n`, { flag: "wx", mode: 0o600 }).catch((error: unknown) => {
    throw usageFailure(`the file ${JSON.stringify(out)} cannot be created: ${messageOf(error)}`);
  });
  const answer = `sealstone hidden deal ${offer.pool} ${limit.side === "buy" ? "sell" : "buy"} ${limit.size} ${limit.price} --offer ${out}`;
  print(options, { file: out, expiresAtMs: offer.expiresAtMs }, `Wrote ${out}. Send it privately. The counterparty runs: ${answer}`);
}

/** The wallet checks its fields. */
async function readOffer(path: string): Promise<HiddenOffer> {
  const text = await readTextFile(path, "offer");
  try {
    return JSON.parse(text) as HiddenOffer;
  } catch {
    // The parser's message would quote the file, which holds secrets.
    throw usageFailure(`the offer ${path} is not JSON; ask for it again`);
  }
}

async function keep(pool: string, options: Options & MetricsChoice & { readonly take?: true; readonly once?: true }): Promise<void> {
  const { take, once, rate, advanceMax, json } = options;
  if (once === true && take === true) throw usageFailure("--take goes without --once");
  if (advanceMax !== undefined && take !== true) throw usageFailure("--advance-max goes with --take");
  const wallet = await walletOf(await withLastingTrust(options));
  if (once === true) {
    const renewed = await explained(wallet.renew({ pool, rate, prove: false }));
    return printReceipt(renewed, `renewed the band at ${renewed.rate}`, options, { rate: renewed.rate });
  }
  disableDebuggerSignal();
  using _funds = await watchSigner(options);
  const ending = new AbortController();
  const stop = (): void => ending.abort();
  const onEvent = (event: HiddenKeeperEvent): void => {
    if (json !== true && event.type === "error") warn(printable(event.message));
    else process.stdout.write(`${json === true ? JSON.stringify(event) : describeEvent(event)}\n`);
  };
  process.once("SIGINT", stop).once("SIGTERM", stop);
  try {
    if (json !== true) process.stdout.write(`Watching pool ${pool}\n`);
    await explained(startWhenUp(() => wallet.keep({ pool, take, rate, advanceMax, onEvent, signal: ending.signal }), ending.signal));
    if (!ending.signal.aborted && json !== true) process.stdout.write("The pool is retired, and only pays out.\n");
  } finally {
    process.off("SIGINT", stop).off("SIGTERM", stop);
  }
}
