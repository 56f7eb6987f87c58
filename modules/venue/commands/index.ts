/** `sealstone venue`: shows announcements, makes and approves them, and acts as the guardian. */

import type { Command } from "commander";
import type { Receipt } from "../../../client/modules/interface.ts";
import { plannedModuleOf } from "../../../crypto/table_proof.ts";
import { clientOf, orFail, sent, type TrustChoice, withTrustOptions } from "../../../node/cli/client.ts";
import type { ModuleCommands } from "../../../node/cli/commands.ts";
import { fromOption, readSigner, type SignerChoice } from "../../../node/cli/testnet_account.ts";
import { HELP_GROUPS } from "../../../node/command/help_groups.ts";
import { integerOf } from "../../../node/command/options.ts";
import { type JsonChoice, printResult } from "../../../node/command/result.ts";
import { account } from "../../../node/config/plan_values.ts";
import { venueKeysSchema } from "../../../node/config/venue_keys.ts";
import { VENUE_DELAY_MS_DEFAULT, VENUE_KEYS_MAX } from "../../../types/venue/venue.ts";
import { auctionsOf, BATCH, stateOf } from "../../markets/commands/venue.ts";
import { venue as api } from "../api.ts";
import { type AnnounceResult, type VenueClient, venue } from "../client/index.ts";
import { operationOf } from "./operation.ts";
import { announcedText, announcementText, statusText } from "./text.ts";

type Options = TrustChoice & SignerChoice & JsonChoice;

const NO_PROOF = { prove: false } as const;

export const commands: ModuleCommands = {
  planDefaults: () => ({ delayMs: VENUE_DELAY_MS_DEFAULT }),
  planForm: {
    fields: { keys: { example: ["ACCOUNT1", "ACCOUNT2", "ACCOUNT3"], isReadable: Array.isArray, schemaOf: () => account.array() } },
    examples: { threshold: 2 },
    note: `From then on, every operation of the venue waits for a delay: ${VENUE_DELAY_MS_DEFAULT / 3_600_000} hours, unless you change venue.delayMs. "spot market open" is then refused; a listing is made with "venue announce market", and takes that long.`,
  },
  add,
  planParameters(json) {
    const parsed = venueKeysSchema.safeParse(json);
    return parsed.success ? plannedModuleOf(api, parsed.data).parameters : parsed.error.issues;
  },
  planDraft: async () => ({ keys: null, threshold: null, guardian: null, delayMs: VENUE_DELAY_MS_DEFAULT }),
  examples: {
    venue: ["venue show", "venue approve 7 --seed-file key2.seed"],
    "venue show": ["venue show", "venue show 7"],
    "venue announce": ["venue announce market ETH/USD --tick 0.01 --lot 0.001 --seed-file key1.seed"],
    "venue announce market": ["venue announce market ETH/USD --tick 0.01 --lot 0.001 --seed-file key1.seed"],
    "venue announce asset": ["venue announce asset ETH --minimum 0.005 --seed-file key1.seed"],
    "venue announce state": ["venue announce state ETH/USD open --seed-file key1.seed"],
    "venue announce signers": ["venue announce signers KEY1 KEY2 KEY3 --threshold 2 --guardian ACCOUNT --seed-file key1.seed"],
    "venue announce operation": ["venue announce operation margin settleContract market=3 --seed-file key1.seed"],
    "venue approve": ["venue approve 7 8 --seed-file key2.seed"],
    "venue strike": ["venue strike 7 --seed-file guardian.seed", "venue strike all --seed-file guardian.seed"],
    "venue halt": ["venue halt ETH/USD --seed-file guardian.seed"],
    "venue reopen": ["venue reopen 9 --seed-file guardian.seed"],
  },
};

function add(program: Command): void {
  const parent = program
    .command("venue")
    .description("for a venue with several keys: show, announce and approve its operations, or act as its guardian")
    .summary("announce and approve the operations of a venue with several keys")
    .helpGroup(HELP_GROUPS.venue);
  withTrustOptions(parent.command("show", { isDefault: true }))
    .description("show the keys, all announcements and the last results, or one announcement with a proof")
    .argument("[number]", "of an announcement")
    .action((number: string | undefined, options: Options) => orFail(show(number, options)));
  addAnnounce(parent.command("announce").description("announce an operation, which counts as your key's approval"));
  signed(parent, "approve", "approve announcements with your key; the delay starts when the threshold is reached")
    .argument("<numbers...>", "of the announcements; read them first with `venue show`")
    .action(async (texts: readonly string[], options: Options) => {
      const [client, numbers] = [await signerOf(options), texts.map(numberOf)];
      const receipt = await sent(client.approve(numbers, NO_PROOF));
      const { announcements } = await orFail(client.status());
      await reportAnnounced(options, {
        receipt,
        announcements: announcements.filter(({ announcement }) => numbers.includes(announcement)),
      });
    });
  signed(parent, "strike", "for the guardian: strike out announcements; a key can withdraw its own below the threshold")
    .argument("<numbers...>", 'of the announcements, or "all"')
    .action(async (texts: readonly string[], options: Options) => {
      const numbers = texts.join() === "all" ? "all" : texts.map(numberOf);
      report(options, await sent((await signerOf(options)).strike(numbers, NO_PROOF)), `struck out ${texts.join(", ")}`);
    });
  signed(parent, "halt", "for the guardian: make a market cancel-only at once")
    .argument("<market>", "a symbol such as ETH/USD, or a number")
    .action(async (market: string, options: Options) => {
      report(options, await sent((await signerOf(options)).halt(market, NO_PROOF)), `halted ${market}`);
    });
  signed(parent, "reopen", "for the guardian: run an approved reopening of a market without its delay")
    .argument("<number>", "of the announcement that sets the market's state")
    .action(async (text: string, options: Options) => {
      report(options, await sent((await signerOf(options)).reopen(numberOf(text), NO_PROOF)), `ran announcement ${text}`);
    });
}

function addAnnounce(parent: Command): void {
  const announce = async (options: Options, send: (client: VenueClient) => Promise<AnnounceResult>): Promise<void> =>
    reportAnnounced(options, await sent(send(await signerOf(options))));
  signed(parent, "market", "a spot market, and before it the assets that are new to the markets")
    .argument("<symbol>", "BASE/QUOTE, such as ETH/USD")
    .requiredOption("--tick <price>", "the step of prices, such as 0.01")
    .requiredOption("--lot <size>", "the step of sizes, such as 0.001")
    .option("--minimum <value>", "the least value of an order; the first market in a quote asset fixes it for all; default: 10")
    .action((symbol: string, options: Options & Readonly<Record<"tick" | "lot", string>> & { readonly minimum?: string }) => {
      const { tick, lot, minimum } = options;
      return announce(options, (client) => client.announceMarket({ symbol, tick, lot, minimum }, NO_PROOF));
    });
  signed(parent, "asset", "an asset before its first market, to choose the minimum order of markets that will be quoted in it")
    .argument("<asset>", "a symbol or a number")
    .requiredOption("--minimum <value>", "the least value of an order in that asset, such as 0.005")
    .action((asset: string, options: Options & { readonly minimum: string }) =>
      announce(options, (client) => client.announceAsset({ asset, minimum: options.minimum }, NO_PROOF)),
    );
  signed(parent, "state", "a market's state")
    .argument("<market>", "a symbol such as ETH/USD, or a number")
    .argument("<state>", "open; post-only, in which orders only rest; or cancel-only")
    .option(...BATCH)
    .action((market: string, word: string, options: Options & { readonly batchMs?: string }) => {
      const [state, { batchMs }] = [stateOf(word), auctionsOf(options)];
      return announce(options, (client) => client.announceState({ market, state, batchMs }, NO_PROOF));
    });
  signed(parent, "signers", "other keys, threshold and guardian; when it runs, all other announcements end")
    .argument("<keys...>", "the accounts of all keys")
    .requiredOption("--threshold <count>", "how many of them must approve an operation")
    .requiredOption("--guardian <account>", "the guardian's account")
    .action((keys: readonly string[], options: Options & Readonly<Record<"threshold" | "guardian", string>>) => {
      const threshold = integerOf(options.threshold, { name: "--threshold", min: 1, max: VENUE_KEYS_MAX, fallback: 1 });
      return announce(options, (client) => client.announceSigners({ keys, threshold, guardian: options.guardian }, NO_PROOF));
    });
  signed(parent, "operation", "any operation of an active module, with its fields as `sealstone module` shows them")
    .argument("<module>", "such as margin")
    .argument("<operation>", "such as setTerms")
    .argument("[fields...]", "NAME=VALUE for each field")
    .action(async (module: string, name: string, fields: readonly string[], options: Options) => {
      const operation = await operationOf({ module, name, fields }, options);
      await announce(options, (client) => client.announce(operation, NO_PROOF));
    });
}

const signed = (parent: Command, name: string, about: string): Command =>
  withTrustOptions(parent.command(name))
    .description(about)
    .option("--seed-file <file>", "your account, as `sealstone account create` makes it; default: SEALSTONE_SEED")
    .addOption(fromOption());

const signerOf = async (options: Options): Promise<VenueClient> => clientOf(options, await readSigner(options)).use(venue).venue;

const numberOf = (text: string): number => integerOf(text, { name: "an announcement's number", min: 1, max: 2 ** 32 - 1, fallback: 0 });

const print = ({ json }: JsonChoice, value: unknown, text: string): void => printResult(value, { json, text, pipe: "text" });

async function show(text: string | undefined, options: Options): Promise<void> {
  const number = text === undefined ? undefined : numberOf(text);
  const client = clientOf(options).use(venue).venue;
  const status = await client.status();
  if (number === undefined) {
    const enacted = await client.enacted();
    return print(options, { ...status, enacted }, statusText(status, enacted));
  }
  const proven = await client.announcement(number, { minHeight: status.height });
  print(options, proven, announcementText(proven, status));
}

async function reportAnnounced(options: Options, { announcements, receipt: { hash, height } }: AnnounceResult): Promise<void> {
  const status = await orFail(clientOf(options).use(venue).venue.status({ minHeight: height }));
  print(options, { announcements, hash, height }, `Block ${height}: ${announcedText(announcements, status)}`);
}

function report(options: Options, { hash, height }: Receipt, what: string): void {
  print(options, { hash, height }, `Block ${height}: ${what}`);
}
