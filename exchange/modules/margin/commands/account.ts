/** `sealstone perp status`, `deposit` and the other commands for a margin account's funds, positions and settings. */

import type { HealthView, MarginAccountView, MarginClient, OpenOrderView } from "../../../../client/index.ts";
import { usageFailure } from "../../../../command/failure.ts";
import { succeeded } from "../../../../command/sdk/client.ts";
import { ACCOUNT, oneOf, type Parse, SIGNER, TRUST } from "../../../../command/sdk/command_input.ts";
import type { CommandTable } from "../../../../command/sdk/commands.ts";
import { isShownWith } from "../client/subaccounts.ts";
import { MARGIN_SUBACCOUNT } from "../client/terms.ts";
import { FOR, OWN, PURPOSE, read, SUBACCOUNT, send, subaccountNumber } from "./options.ts";
import { describeLastDay, describeOwned } from "./segregation_text.ts";
import { describeHealth, describeNotices, describePositions, describeProven, describeWithdrawals } from "./text.ts";

const AMOUNT = { "<amount>": "a decimal in whole units, such as 500" } as const;
const ISOLATED = { "--isolated": "limit the receiving account to one position" } as const;

const numberOrPurpose: Parse<number | string> = (text, how) => (/^\s*[a-z]|PERP/i.test(text) ? text : subaccountNumber(text, how));

/** `others` is absent unless the owner has further accounts that the SDK has chosen. */
type Status = HealthView & { readonly orders: readonly OpenOrderView[]; readonly others?: readonly MarginAccountView[] };
type Whose = Readonly<Record<"owner" | "for", string | undefined>> & { readonly subaccount: number | undefined };

/** X461: unless an account is named, it shows the first that exists, and lists the others. */
async function statusOf(client: MarginClient, whose: Whose): Promise<Status> {
  const { owner } = whose;
  const isNamed = (whose.subaccount ?? whose.for) !== undefined;
  const [asked, owned] = await Promise.all([client.health(whose), isNamed ? [] : client.accounts({ owner })]);
  const chosen = owned.filter(({ subaccount }) => isShownWith(subaccount, MARGIN_SUBACCOUNT));
  const health = asked ?? chosen[0];
  if (health === undefined) {
    const subaccount = whose.subaccount ?? (whose.for === undefined ? MARGIN_SUBACCOUNT : await client.subaccountFor(whose.for, { owner }));
    const purpose = whose.for === undefined ? "" : ` --for ${whose.for}`;
    throw usageFailure(`subaccount ${subaccount} holds no margin; deposit with: sealstone perp deposit 1000${purpose}`);
  }
  const others = chosen.filter(({ subaccount }) => subaccount !== health.subaccount);
  const orders = await client.orders({ owner: health.owner, subaccount: health.subaccount });
  return { ...health, orders, ...(others.length > 0 && { others }) };
}

function describeStatus({ orders, others, ...health }: Status): string {
  const more = others === undefined ? [] : [`Other margin accounts, which --subaccount shows:\n${describeOwned(others)}`];
  return [describeHealth(health, orders), ...describeLastDay(health), ...more].join("\n\n");
}

export const ACCOUNT_COMMANDS: CommandTable = {
  "perp status": read({
    about: "show equity, margin, positions, orders and triggers",
    input: { ...ACCOUNT, ...OWN, ...FOR },
    examples: ["perp status --from 1", "perp status ACCOUNT --subaccount 2 --json"],
    run: (client, { account: owner, subaccount, for: purpose }) => statusOf(client, { owner, subaccount, for: purpose }),
    text: describeStatus,
  }),
  "perp notices": read({
    about: "list collateral calls, top-ups and liquidations, the newest first",
    input: { ...ACCOUNT, ...OWN },
    examples: ["perp notices --from 1"],
    run: (client, { account: owner, subaccount }) => client.notices({ owner, subaccount }),
    text: describeNotices,
  }),
  "perp positions": read({
    about: "list the perpetual positions of an account",
    input: {
      ...ACCOUNT,
      ...SIGNER,
      ...SUBACCOUNT,
      ...TRUST,
      "--prove": "verify each position, or that there is none, against what the validators certified",
    },
    examples: ["perp positions --from 1", "perp positions ACCOUNT --prove --chain CHAIN_ID"],
    async run(client, { account: owner, subaccount, prove }) {
      if (prove !== true) return { reported: await client.positions({ owner, subaccount }) };
      // Every contract is asked for, so that a node cannot hide a position by leaving it out of the account. The certified state is a few
      // blocks old, so the proofs wait until it has the trade that the user has just made.
      const { value, height: minHeight } = succeeded(await client.module.contracts({}));
      const proven = [];
      for (const { market } of value?.contracts ?? []) proven.push(await client.provePosition({ owner, subaccount, market, minHeight }));
      return { proven };
    },
    text: ({ reported, proven }) =>
      proven === undefined ? describePositions(reported) : proven.map(describeProven).join("\n") || "no perpetuals",
    json: ({ reported, proven }) => proven ?? reported,
  }),
  "perp deposit": send({
    about: "move money from your account into a margin account",
    input: {
      ...AMOUNT,
      "[asset]": "a symbol such as USD; default: the one in which the contracts are quoted",
      ...OWN,
      ...FOR,
      ...ISOLATED,
    },
    examples: [
      "perp deposit 1000 USD --from 1",
      "perp deposit 1000 --for options --from 1",
      "perp deposit 200 --subaccount 2 --isolated --from 1",
    ],
    run: (client, { subaccount, for: purpose, amount, asset, isolated }) =>
      client.deposit({ subaccount, for: purpose, amount, asset, mode: isolated && "isolated", prove: false }),
    text: ({ amount }) => `deposited ${amount} as margin`,
    json: ["amount"],
  }),
  "perp withdraw": send({
    about: "move margin back to your account",
    input: { "<amount>": "a decimal in the account's asset, or all", ...OWN, ...FOR },
    examples: ["perp withdraw 500 --from 1", "perp withdraw all --from 1"],
    run: (client, { subaccount, for: purpose, amount }) => client.withdraw({ subaccount, for: purpose, amount, prove: false }),
    text: ({ amount }) => `withdrew ${amount}`,
    json: ["amount"],
  }),
  "perp move": send({
    about: "move margin to another of your subaccounts",
    input: {
      ...AMOUNT,
      ...OWN,
      "--for <product>": `choose the source by what it is for: ${PURPOSE}`,
      "--to <subaccount>": {
        about: `the receiver, which is opened if it is new: a number, ${PURPOSE}`,
        required: true,
        parse: numberOrPurpose,
      },
      ...ISOLATED,
    },
    examples: ["perp move 200 --to 2 --isolated --from 1", "perp move 500 --to options --from 1"],
    run: (client, { subaccount, for: purpose, amount, to, isolated }) =>
      client.move({ subaccount, for: purpose, amount, to, mode: isolated && "isolated", prove: false }),
    text: ({ amount }, { to }) => `moved ${amount} to ${typeof to === "number" ? "subaccount" : "the margin for"} ${to}`,
    json: ["amount"],
  }),
  "perp withdrawals": read({
    about: "show what can be withdrawn now, and when profit follows",
    input: { ...ACCOUNT, ...OWN },
    examples: ["perp withdrawals --from 1"],
    async run(client, { account: owner, subaccount }) {
      const withdrawals = await client.withdrawals({ owner, subaccount });
      if (withdrawals === undefined) throw usageFailure(`subaccount ${subaccount ?? MARGIN_SUBACCOUNT} holds no margin`);
      return withdrawals;
    },
    text: describeWithdrawals,
  }),
};

export const SETTING_COMMANDS: CommandTable = {
  "perp mode": send({
    about: "choose cross or isolated margin",
    input: { "<mode>": oneOf("cross; or isolated, with at most one position", ["cross", "isolated"]), ...OWN },
    examples: ["perp mode isolated --subaccount 2 --from 1"],
    run: (client, { subaccount, mode }) => client.setMode({ subaccount, mode, prove: false }),
    text: (_, { mode }) => `the account has ${mode} margin`,
  }),
  "perp top-up": send({
    about: "let collateral calls take money from a spot subaccount",
    input: {
      "<limit>": "what they may take in all; 0 ends it",
      ...OWN,
      "--source <subaccount>": { about: "the spot subaccount; default: 0", parse: subaccountNumber, fallback: 0 },
    },
    examples: ["perp top-up 5000 --from 1"],
    run: (client, { subaccount, limit, source }) => client.setTopUp({ subaccount, limit, source, prove: false }),
    text: (_, { limit, source }) => `collateral calls may take up to ${limit} from subaccount ${source}`,
  }),
  "perp close-account": send({
    about: "turn an empty margin account back into a subaccount for spot orders",
    input: OWN,
    examples: ["perp close-account --subaccount 2 --from 1"],
    run: (client, { subaccount }) => client.closeAccount({ subaccount, prove: false }),
    text: () => "closed the margin account",
  }),
};
