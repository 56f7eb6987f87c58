/** `sealstone settlement offer`: delivery versus payment (X51). */

import { formatTable } from "../../../../command/result.ts";
import { duration, integer, KEY, required, TRUST } from "../../../../command/sdk/command_input.ts";
import type { CommandTable } from "../../../../command/sdk/commands.ts";
import { resolveAccount } from "../../../../command/sdk/testnet_account.ts";
import { LISTED_MAX, OFFER_DAYS_MAX } from "../api.ts";
import type { SettlementClient } from "../client/index.ts";
import { read, send, timeText } from "./sending.ts";

const offerNumber = integer(1, Number.MAX_SAFE_INTEGER);
const OFFER = { "<offer>": { about: "its number", parse: offerNumber } } as const;

export const OFFER_COMMANDS: CommandTable = {
  "settlement offer": { about: "exchange two assets with one counterparty: both legs move, or none" },
  "settlement offer create": send({
    about: "lock one leg of a trade until its counterparty pays the other",
    input: {
      ...KEY,
      "--give <amount>": required('what you deliver, such as "100 ACME"'),
      "--want <amount>": required('what you get for it, such as "2500 USD"'),
      "--to <account>": { ...required("the counterparty: an id, or the number of a testnet's account"), parse: resolveAccount },
      "--valid <time>": {
        about: `for how long you are bound, up to ${OFFER_DAYS_MAX}d`,
        default: "10m",
        parse: duration({ plainUnit: "s", minMs: 1_000, maxMs: OFFER_DAYS_MAX * 86_400_000 }),
      },
    },
    examples: ['settlement offer create --give "2 BTC" --want "120000 USD" --to 2 --valid 1h --from 1'],
    run: (client, { give, want, to, valid }) => client.offer({ give, want, to, validMs: valid }),
    text: ({ offer }, { give, want }) =>
      `${offer === undefined ? "an offer (see: sealstone settlement offer list)" : `offer ${offer}`} gives ${give} for ${want}`,
    json: ({ offer }, { give, want }) => ({ offer: offer ?? null, give, want }),
  }),
  "settlement offer list": read({
    about: "list the open offers from and to an account",
    input: {
      "<account>": { about: "an id, or the number of a testnet's account", parse: resolveAccount },
      ...TRUST,
      "--first <offer>": { about: "begin at this number", parse: offerNumber },
    },
    examples: ["settlement offer list 2"],
    run: async (client, { account, first = 1 }) => ({ offers: await client.offers({ account, from: first }) }),
    text: ({ offers }, { account }) => describeOffers(offers, account),
  }),
  "settlement offer accept": send({
    about: "accept an offer: both legs move, or none",
    input: {
      ...OFFER,
      ...KEY,
      "--receive <amount>": required('what you expect to get, such as "100 ACME"'),
      "--pay <amount>": required('what you have agreed to pay, such as "2500 USD"'),
    },
    examples: ['settlement offer accept 7 --receive "2 BTC" --pay "120000 USD" --from 2'],
    run: (client, { offer, receive, pay }) => client.accept({ offer, receive, pay }),
    text: (_, { receive, pay }) => `received ${receive} for ${pay}`,
    json: ["offer", "receive", "pay"],
  }),
  "settlement offer decline": send({
    about: "end an offer that was made to you, or one that has lapsed",
    input: { ...OFFER, ...KEY },
    examples: ["settlement offer decline 7 --from 2"],
    run: (client, { offer }) => client.decline(offer),
    text: (_, { offer }) => `ended offer ${offer}`,
    json: ["offer"],
  }),
};

function describeOffers(offers: Awaited<ReturnType<SettlementClient["offers"]>>, account: string): string {
  const rows = offers.map(({ offer: number, maker, taker, give, want, firmUntilMs, isFirm }) => {
    const [party, receives, pays] = maker === account ? [`to ${taker}`, want, give] : [`from ${maker}`, give, want];
    return [`${number}`, receives.text, pays.text, isFirm ? timeText(firmUntilMs) : "lapsed", party];
  });
  const more = offers.length < LISTED_MAX ? "" : `\nFor more, add: --first ${(offers.at(-1)?.offer ?? 0) + 1}`;
  const table = formatTable([["offer", "receive", "pay", "until", "counterparty"], ...rows], { right: [0, 1, 2] });
  return offers.length === 0 ? "The account has no open offers." : table + more;
}
