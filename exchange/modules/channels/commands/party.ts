/** `sealstone channel open`, `pay`, `quote`, `deposit`, `resume`, `close` and `show`. */

import { existsSync } from "node:fs";
import process from "node:process";
import { type Command, Option } from "commander";
import { type Channel, type ChannelUpdate, type ChannelView, channels } from "../../../../client/index.ts";
import { parseAmount } from "../../../../client/modules/amounts.ts";
import { durationOf, formatDuration } from "../../../../command/duration.ts";
import { usageFailure } from "../../../../command/failure.ts";
import { integerOf } from "../../../../command/options.ts";
import { formatTable, printResult } from "../../../../command/result.ts";
import { clientOf, printable } from "../../../../command/sdk/client.ts";
import { warn } from "../../../../command/sdk/outcome.ts";
import { readSigner, resolveAccount } from "../../../../command/sdk/testnet_account.ts";
import { PERIOD_MS_MAX } from "../api.ts";
import { chainOf } from "../client/adapters.ts";
import { recordsOf } from "../client/records.ts";
import { amountsText, type Choice, explained, repeated, usingStore, withSigner, withStore } from "./options.ts";
import { nativeSuite } from "./services.ts";

type Addresses = { readonly provider?: string; readonly tower?: readonly string[] };
type OpenChoice = Choice & Addresses & { readonly deposit: readonly string[]; readonly period?: string; readonly providerAccount?: string };
type QuoteChoice = Choice & Partial<Readonly<Record<"buy" | "sell" | "limit", string>>>;

const NUMBER = "the channel's number";
const TOWER = "a watchtower that gets each state; may be repeated";

export function addPartyCommands(parent: Command): void {
  withStore(parent.command("open"))
    .description("open a channel, and wait until the provider has joined")
    .argument("<provider>", "its address, such as ws://127.0.0.1:7300")
    .requiredOption("--deposit <amount>", 'such as "1000 USD"; once for each asset', repeated)
    .option("--tower <url>", TOWER, repeated)
    .option("--period <time>", "the challenge period (default: the chain's minimum)")
    .option("--provider-account <account>", "refuse a provider with another account")
    .action(open);
  withStore(parent.command("pay"))
    .description("pay the provider")
    .argument("<channel>", NUMBER)
    .argument("<amount...>", 'such as "2.50 USD"')
    .action((number: string, words: readonly string[], choice: Choice) =>
      connected(number, choice, async (channel) =>
        printUpdate(await channel.pay(words.join(" ")), `paid ${words.join(" ")}`, choice, { amount: words.join(" ") }),
      ),
    );
  withStore(parent.command("quote"))
    .description("get a firm quote, and accept it if it is within a limit")
    .argument("<channel>", NUMBER)
    .addOption(new Option("--buy <amount>", 'what you want to get, such as "0.01 BTC"').conflicts("sell"))
    .option("--sell <amount>", "what you want to give")
    .option("--limit <amount>", "trade if you give at most this for --buy, or get at least this for --sell (default: only show the quote)")
    .action(quote);
  withSigner(parent.command("deposit"))
    .description("add to your deposit, as client or provider")
    .argument("<channel>", NUMBER)
    .argument("<amount...>", 'such as "500 USD"')
    .action((number: string, words: readonly string[], choice: Choice) => explained(deposit(numberOf(number), words.join(" "), choice)));
  withStore(parent.command("resume"))
    .description("finish an opening, payment or trade that was interrupted, and update the towers")
    .argument("<channel>", NUMBER)
    .option("--provider <url>", "the provider's new address")
    .option("--tower <url>", `${TOWER}; replaces the earlier ones`, repeated)
    .action((number: string, choice: Choice & Addresses) =>
      connected(number, choice, async (channel) => printUpdate(await channel.resume(), "nothing is pending", choice)),
    );
  withStore(parent.command("close"))
    .description("close as client or provider, overrule an old state, and collect; run it again to go on")
    .argument("<channel>", NUMBER)
    .option("--no-wait", "do not wait for the challenge period to end")
    .option("--force", "close although the store is lost; the other party can then choose any signed state")
    .action(close);
  withStore(parent.command("show"))
    .description("prove a channel, with its balances if you name its client's key; or list an account's channels")
    .argument("[channel]", NUMBER)
    .option("--account <account>", "list this account's channels (default: yours)")
    .action((number: string | undefined, choice: Choice) =>
      explained(number === undefined ? list(choice) : show(numberOf(number), choice)),
    );
}

const numberOf = (text: string): number => integerOf(text, { name: "the channel", min: 1, max: Number.MAX_SAFE_INTEGER, fallback: 1 });
const signingClientOf = async (choice: Choice) => clientOf(choice, await readSigner(choice)).use(channels);
const print = (value: unknown, text: string, { json }: Choice): void => printResult(value, { json, text, pipe: "text" });

type Signing = Awaited<ReturnType<typeof signingClientOf>>;

function connected(number: string, choice: Choice & Addresses, act: (channel: Channel, client: Signing) => Promise<void>): Promise<void> {
  return usingStore(choice, { creates: false }, async (store) => {
    const client = await signingClientOf(choice);
    const addresses = {
      ...(choice.provider !== undefined && { provider: choice.provider }),
      ...(choice.tower && { towers: choice.tower }),
    };
    const channel = await client.channels.connect(numberOf(number), { store, suite: nativeSuite, ...addresses });
    await act(channel, client).finally(() => channel.disconnect());
  });
}

function printUpdate(update: ChannelUpdate, what: string, choice: Choice, more: object = {}): void {
  const where = update.isWatched ? "Your towers have this state." : "No tower is known to have this state.";
  const onChain = "The provider did not countersign, so the chain has the trade. Collect with: sealstone channel close";
  print({ ...update, ...more }, printable(`Version ${update.version}: ${what}. ${update.isOnChain ? onChain : where}`), choice);
}

function open(provider: string, choice: OpenChoice): Promise<void> {
  const { period, deposit, tower: towers, node } = choice;
  const periodMs = period === undefined ? period : durationOf(period, { name: "--period", plainUnit: "s", minMs: 1, maxMs: PERIOD_MS_MAX });
  return usingStore(choice, { creates: true }, async (store) => {
    const providerAccount = choice.providerAccount && (await resolveAccount(choice.providerAccount, { name: "--provider-account", node }));
    const client = await signingClientOf(choice);
    const channel = await client.channels.open({ provider, providerAccount, deposit, towers, periodMs, store, suite: nativeSuite });
    channel.disconnect();
    const { client: own, provider: other } = await channel.balances();
    const text = `Channel ${channel.number} is open. You have ${amountsText(own)}, and the provider has ${amountsText(other)}.`;
    print({ channel: channel.number, client: own, provider: other }, text, choice);
  });
}

function quote(number: string, choice: QuoteChoice): Promise<void> {
  const { buy, sell } = choice;
  const request = buy !== undefined ? { buy } : sell !== undefined ? { sell } : undefined;
  if (request === undefined) throw usageFailure('give --buy or --sell, as in: --buy "0.01 BTC"');
  return connected(number, choice, async (channel, client) => {
    const limit = choice.limit === undefined ? undefined : await parseAmount(client, choice.limit, "--limit");
    const { give, receive, accept } = await channel.quote(request);
    const [terms, other] = [`${receive.text} for ${give.text}`, "buy" in request ? give : receive];
    if (limit === undefined) return print({ give, receive }, `You would get ${terms}. Add --limit to trade.`, choice);
    if (limit.asset !== other.asset) throw usageFailure(`--limit must be in ${other.symbol}; nothing was traded`);
    if ("buy" in request ? give.units > limit.units : receive.units < limit.units)
      throw usageFailure(`the quote of ${terms} is beyond your limit of ${limit.text}; nothing was traded`);
    printUpdate(await accept(), `got ${terms}`, choice, { give, receive });
  });
}

async function deposit(channel: number, amount: string, choice: Choice): Promise<void> {
  const { hash, height } = await (await signingClientOf(choice)).channels.deposit(channel, amount);
  print({ hash, height, channel, amount }, printable(`Block ${height}: added ${amount} to channel ${channel}`), choice);
}

function close(number: string, choice: Choice & { readonly wait: boolean; readonly force?: true }): Promise<void> {
  const [channel, { wait, force }] = [numberOf(number), choice];
  return usingStore(choice, { creates: force === true }, async (store) => {
    const client = await signingClientOf(choice);
    let outcome = await client.channels.close(channel, { store, force, wait: false });
    const view = outcome === undefined ? await client.channels.show(channel) : undefined;
    if (view !== undefined) {
      const period = `Channel ${channel} is ${view.phase} at version ${view.version}, with a period of ${formatDuration(view.periodMs)}.`;
      if (!wait) return print(view, `${period} Run this again within it unless a tower watches, and after it to collect.`, choice);
      process.stderr.write(`${period} Waiting for its end.\n`);
      outcome = await client.channels.close(channel, { store, force, onError: (error) => warn(printable(error.message)) });
    }
    const shares = outcome && `The client gets ${amountsText(outcome.client)}, and the provider ${amountsText(outcome.provider)}.`;
    const text = outcome ? `Channel ${channel} is settled at version ${outcome.version}. ${shares}` : `Channel ${channel} has paid you.`;
    print({ channel, phase: "settled", ...outcome }, text, choice);
  });
}

async function show(channel: number, choice: Choice): Promise<void> {
  const view = await clientOf(choice).use(channels).channels.show(channel);
  if (view === undefined) throw usageFailure(`there is no channel ${channel}: it was never opened, or all its money has been collected`);
  const held = view.phase === "settled" ? "still to collect" : "deposits";
  const rows = [
    ["phase", view.phase],
    ["client", view.client],
    ["provider", view.provider],
    ["period", formatDuration(view.periodMs)],
    ["version on the chain", `${view.version}`],
    [`client's ${held}`, amountsText(view.held.client)],
    [`provider's ${held}`, amountsText(view.held.provider)],
  ];
  const balances = view.phase === "settled" ? undefined : await balancesOf(view, choice);
  if (balances !== undefined)
    rows.push(
      ["your version", `${balances.version}${balances.hasPending ? ", and one that waits for its countersignature" : ""}`],
      ["your balances", amountsText(balances.client)],
      ["provider's balances", amountsText(balances.provider)],
    );
  print({ ...view, balances: balances ?? null }, formatTable(rows), choice);
}

/** Undefined unless the command has the key and the store of the channel's client. */
async function balancesOf({ channel }: ChannelView, choice: Choice) {
  const hasKey = (choice.from ?? choice.seedFile ?? process.env.SEALSTONE_SEED) !== undefined;
  let balances: Awaited<ReturnType<Channel["balances"]>> | undefined;
  if (!hasKey || !existsSync(choice.store)) return balances;
  await usingStore(choice, { creates: false }, async (store) => {
    const client = await signingClientOf(choice);
    const { value } = await recordsOf({ store, chain: await chainOf(client) }, "client").read(channel);
    if (value !== undefined) balances = await (await client.channels.connect(channel, { store })).balances();
  });
  return balances;
}

async function list(choice: Choice & { readonly account?: string }): Promise<void> {
  const { account: named, node } = choice;
  const account = named === undefined ? (await readSigner(choice)).id : await resolveAccount(named, { name: "--account", node });
  const found = await clientOf(choice).use(channels).channels.list({ account });
  const rows = found.map(({ channel, phase, client, provider, held }) => {
    const [role, other] = client === account ? (["client", provider] as const) : (["provider", client] as const);
    return [`${channel}`, phase, role, other, amountsText(held[role])];
  });
  const table = formatTable([["channel", "phase", "role", "other party", "deposits"], ...rows], { right: [0] });
  print({ channels: found }, found.length === 0 ? "The account has no channel." : table, choice);
}
