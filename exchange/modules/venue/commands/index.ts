/** `sealstone venue`: shows announcements, makes and approves them, and acts as the guardian. */

import { usageFailure } from "../../../../command/failure.ts";
import { integerOf } from "../../../../command/options.ts";
import { type Fields, type InputOf, integer, required, SIGNER, TRUST } from "../../../../command/sdk/command_input.ts";
import { commandsOf } from "../../../../command/sdk/command_table.ts";
import type { CommandHelp, ModuleCommands } from "../../../../command/sdk/commands.ts";
import { resolveAccount } from "../../../../command/sdk/testnet_account.ts";
import { plannedModuleOf } from "../../../../crypto/table_proof.ts";
import { account } from "../../../../node/config/plan_values.ts";
import { warnOf, warnOfCoarseTick } from "../../../command/sdk/coarse_tick.ts";
import { highFeeWarningOf } from "../../../types/markets/fee_levels.ts";
import { decodeKeys } from "../../../types/venue/announcement.ts";
import { VENUE_DELAY_MS_DEFAULT, VENUE_KEYS_MAX } from "../../../types/venue/venue.ts";
import { venueKeysSchema } from "../../../venue_file/venue_keys.ts";
import { MARKET } from "../../markets/commands/options.ts";
import { BATCH, stateOf } from "../../markets/commands/venue.ts";
import { venue as api } from "../api.ts";
import { type AnnounceResult, type VenueClient, venue } from "../client/index.ts";
import { feeLevelsOf, type SpotFeeTier } from "../client/terms.ts";
import { operationOf } from "./operation.ts";
import { announcedText, announcementText, statusText } from "./text.ts";

const { read, send } = commandsOf((client) => client.use(venue).venue);

const SIGNED = { ...TRUST, ...SIGNER } as const;
const NO_PROOF = { prove: false } as const;

const numberOf = (text: string): number => integerOf(text, { name: "an announcement's number", min: 1, max: 2 ** 32 - 1, fallback: 0 });

function tierOf(text: string): SpotFeeTier {
  const [from = "", taker = "", maker, ...more] = text.split(":");
  if (maker === undefined || more.length > 0) throw usageFailure(`a tier is FROM:TAKER:MAKER, such as 0:0.045%:0.01%, not "${text}"`);
  return { from, taker, maker };
}

/** A command that prints the announcements that it made or approved, with what they still wait for. */
function announce<const Given extends Fields>(
  entry: CommandHelp & { input: Given; run(client: VenueClient, input: InputOf<Given>): Promise<AnnounceResult> },
) {
  return send({
    ...entry,
    async run(client, input) {
      const { receipt, announcements } = await entry.run(client, input);
      return { receipt, announcements, status: await client.status({ minHeight: receipt.height }) };
    },
    text: ({ announcements, status }) => announcedText(announcements, status),
    json: ["announcements"],
  });
}

export const commands: ModuleCommands = {
  planDefaults: () => ({ delayMs: VENUE_DELAY_MS_DEFAULT }),
  planForm: {
    fields: { keys: { example: ["ACCOUNT1", "ACCOUNT2", "ACCOUNT3"], isReadable: Array.isArray, schemaOf: () => account.array() } },
    examples: { threshold: 2 },
    note: `From then on, every operation of the venue waits for a delay: ${VENUE_DELAY_MS_DEFAULT / 3_600_000} hours, unless you change venue.delayMs. "spot market open" is then refused; a listing is made with "venue announce market", and takes that long.`,
  },
  planParameters(json) {
    const parsed = venueKeysSchema.safeParse(json);
    return parsed.success ? plannedModuleOf(api, parsed.data).parameters : parsed.error.issues;
  },
  planPresent: (listed) => ({ ...listed, keys: decodeKeys(api.parameters.fields.keys.read(listed.keys) ?? new Uint8Array()) }),
  planDraft: async () => ({ keys: null, threshold: null, guardian: null, delayMs: VENUE_DELAY_MS_DEFAULT }),
  table: {
    venue: {
      about: "for a venue with several keys: show, announce and approve its operations, or act as its guardian",
      examples: ["venue show", "venue approve 7 --seed-file key2.seed"],
    },
    "venue show": read({
      about: "show the keys, all announcements and the last results, or one announcement with a proof",
      isDefault: true,
      input: { "[number]": { about: "of an announcement", parse: numberOf }, ...TRUST },
      examples: ["venue show", "venue show 7"],
      async run(client, { number }) {
        const status = await client.status();
        if (number === undefined) return { status, enacted: await client.enacted() };
        return { status, proven: await client.announcement(number, { minHeight: status.height }) };
      },
      text: (shown) =>
        shown.enacted === undefined ? announcementText(shown.proven, shown.status) : statusText(shown.status, shown.enacted),
      json: ({ status, enacted, proven }) => proven ?? { ...status, enacted },
    }),
    "venue announce": {
      about: "announce an operation, which counts as your key's approval",
      examples: ["venue announce market ETH/USD --tick 0.01 --lot 0.001 --seed-file key1.seed"],
    },
    "venue announce market": announce({
      about: "a spot market, and before it the assets that are new to the markets",
      input: {
        "<symbol>": "BASE/QUOTE, such as ETH/USD",
        ...SIGNED,
        "--tick <price>": required("the step of prices, such as 0.01"),
        "--lot <size>": required("the step of sizes, such as 0.001"),
        "--minimum <value>": "the least value of an order; the first market in a quote asset fixes it for all; default: 10",
      },
      examples: ["venue announce market ETH/USD --tick 0.01 --lot 0.001 --seed-file key1.seed"],
      async run(client, { symbol, tick, lot, minimum, node }) {
        await warnOfCoarseTick({ name: symbol, tick, node });
        return client.announceMarket({ symbol, tick, lot, minimum }, NO_PROOF);
      },
    }),
    "venue announce asset": announce({
      about: "an asset before its first market, to choose the minimum order of markets that will be quoted in it",
      input: {
        "<asset>": "a symbol or a number",
        ...SIGNED,
        "--minimum <value>": required("the least value of an order in that asset, such as 0.005"),
      },
      examples: ["venue announce asset ETH --minimum 0.005 --seed-file key1.seed"],
      run: (client, { asset, minimum }) => client.announceAsset({ asset, minimum }, NO_PROOF),
    }),
    "venue announce state": announce({
      about: "a market's state",
      input: {
        ...MARKET,
        "<state>": { about: "open; post-only, in which orders only rest; or cancel-only", parse: stateOf },
        ...SIGNED,
        ...BATCH,
      },
      examples: ["venue announce state ETH/USD open --seed-file key1.seed"],
      run: (client, { market, state, batchMs }) => client.announceState({ market, state, batchMs }, NO_PROOF),
    }),
    "venue announce signers": announce({
      about: "other keys, threshold and guardian; when it runs, all other announcements end",
      input: {
        "<keys...>": "the accounts of all keys",
        ...SIGNED,
        "--threshold <count>": { ...required("how many of them must approve an operation"), parse: integer(1, VENUE_KEYS_MAX) },
        "--guardian <account>": required("the guardian's account"),
        "--open": "accept an id that has no open account yet",
      },
      examples: ["venue announce signers KEY1 KEY2 KEY3 --threshold 2 --guardian ACCOUNT --seed-file key1.seed"],
      run: (client, { keys, threshold, guardian, open }) => client.announceSigners({ keys, threshold, guardian, open }, NO_PROOF),
    }),
    "venue announce fee-account": announce({
      about: "another account for all later fees",
      input: { "<account>": "it must have opened its subaccount 0, as `spot deposit` does", ...SIGNED },
      examples: ["venue announce fee-account ACCOUNT --seed-file key1.seed"],
      run: async (client, { account, node }) =>
        client.announceFeeAccount(await resolveAccount(account, { name: "the account", node }), NO_PROOF),
    }),
    "venue announce issuer": announce({
      about: "another issuer of an asset",
      input: { "<asset>": "a symbol or a number", "<account>": "it must be open in the asset; its balance there is redeemed", ...SIGNED },
      examples: ["venue announce issuer USD ACCOUNT --seed-file key1.seed"],
      run: async (client, { asset, account, node }) =>
        client.announceIssuer({ asset, issuer: await resolveAccount(account, { name: "the account", node }) }, NO_PROOF),
    }),
    "venue announce spot-fees": announce({
      about: "other fee tiers for all spot markets; resting orders stay",
      input: { "<tiers...>": { about: "FROM:TAKER:MAKER for each, by ascending 30-day volume from 0", parse: tierOf }, ...SIGNED },
      examples: ["venue announce spot-fees 0:0.05%:0.01% 5000000:0.04%:-0.001% --seed-file key1.seed"],
      async run(client, { tiers }) {
        warnOf(highFeeWarningOf(feeLevelsOf(tiers)));
        return client.announceSpotFees(tiers, NO_PROOF);
      },
    }),
    "venue announce tick": announce({
      about: "another tick or lot of a spot market; its orders end, and it gets a new number",
      input: {
        ...MARKET,
        "<tick>": "the new step of prices",
        ...SIGNED,
        "--lot <size>": "the new step of sizes; default: the present one",
      },
      examples: ["venue announce tick ETH/USD 0.1 --seed-file key1.seed"],
      async run(client, { market, tick, lot, node }) {
        await warnOfCoarseTick({ name: market, tick, node });
        return client.announceTick({ market, tick, lot }, NO_PROOF);
      },
    }),
    "venue announce operation": announce({
      about: "any operation of an active module, with its fields as `sealstone module` shows them",
      input: { "<module>": "such as margin", "<operation>": "such as setTerms", "[fields...]": "NAME=VALUE for each field", ...SIGNED },
      examples: ["venue announce operation margin settleContract market=3 --seed-file key1.seed"],
      run: async (client, { module, operation: name, fields, node }) =>
        client.announce(await operationOf({ module, name, fields }, { node }), NO_PROOF),
    }),
    "venue approve": announce({
      about: "approve announcements with your key; the delay starts when the threshold is reached",
      input: { "<numbers...>": { about: "of the announcements; read them first with `venue show`", parse: numberOf }, ...SIGNED },
      examples: ["venue approve 7 8 --seed-file key2.seed"],
      async run(client, { numbers }) {
        const receipt = await client.approve(numbers, NO_PROOF);
        const { announcements } = await client.status();
        return { receipt, announcements: announcements.filter(({ announcement }) => numbers.includes(announcement)) };
      },
    }),
    "venue entrust": send({
      about: "for an issuer: let the venue's keys replace you in this asset, for good",
      input: { "<asset>": "a symbol or a number", ...SIGNED },
      examples: ["venue entrust GOLD --seed-file issuer.seed"],
      run: (client, { asset }) => client.entrust(asset, NO_PROOF),
      text: (_, { asset }) => `entrusted ${asset} to the venue`,
    }),
    "venue strike": send({
      about: "for the guardian: strike out announcements; a key can withdraw its own below the threshold",
      input: { "<numbers...>": 'of the announcements, or "all"', ...SIGNED },
      examples: ["venue strike 7 --seed-file guardian.seed", "venue strike all --seed-file guardian.seed"],
      run: (client, { numbers }) => client.strike(numbers.join() === "all" ? "all" : numbers.map(numberOf), NO_PROOF),
      text: (_, { numbers }) => `struck out ${numbers.join(", ")}`,
    }),
    "venue halt": send({
      about: "for the guardian: make a market cancel-only at once",
      input: { ...MARKET, ...SIGNED },
      examples: ["venue halt ETH/USD --seed-file guardian.seed"],
      run: (client, { market }) => client.halt(market, NO_PROOF),
      text: (_, { market }) => `halted ${market}`,
    }),
    "venue reopen": send({
      about: "for the guardian: run an approved reopening of a market without its delay",
      input: { "<number>": { about: "of the announcement that sets the market's state", parse: numberOf }, ...SIGNED },
      examples: ["venue reopen 9 --seed-file guardian.seed"],
      run: (client, { number }) => client.reopen(number, NO_PROOF),
      text: (_, { number }) => `ran announcement ${number}`,
    }),
  },
};
