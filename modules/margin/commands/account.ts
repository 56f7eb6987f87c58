/** `sealstone perp status`, `deposit` and the other commands for a margin account's funds, positions and settings. */

import { succeeded } from "../../../node/cli/client.ts";
import { ACCOUNT, oneOf, SIGNER, TRUST } from "../../../node/cli/command_input.ts";
import type { CommandTable } from "../../../node/cli/commands.ts";
import { usageFailure } from "../../../node/command/failure.ts";
import { OWN, read, SUBACCOUNT, send, subaccountNumber } from "./options.ts";
import { describeHealth, describeNotices, describePositions, describeProven, describeWithdrawals } from "./text.ts";

const AMOUNT = { "<amount>": "a decimal in whole units, such as 500" } as const;
const ISOLATED = { "--isolated": "limit the receiving account to one position" } as const;

export const ACCOUNT_COMMANDS: CommandTable = {
  "perp status": read({
    about: "show equity, margin, positions, orders and triggers",
    input: { ...ACCOUNT, ...OWN },
    examples: ["perp status --from 1", "perp status ACCOUNT --subaccount 2 --json"],
    async run(client, { account: owner, subaccount }) {
      const health = await client.health({ owner, subaccount });
      if (health === undefined) throw usageFailure(`subaccount ${subaccount} holds no margin; deposit with: sealstone perp deposit 1000`);
      return { ...health, orders: await client.orders({ owner, subaccount }) };
    },
    text: (status) => describeHealth(status, status.orders),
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
    input: { ...AMOUNT, "[asset]": "a symbol such as USD; default: the one in which the contracts are quoted", ...OWN, ...ISOLATED },
    examples: ["perp deposit 1000 USD --from 1", "perp deposit 200 --subaccount 2 --isolated --from 1"],
    run: (client, { subaccount, amount, asset, isolated }) =>
      client.deposit({ subaccount, amount, asset, mode: isolated && "isolated", prove: false }),
    text: ({ amount }) => `deposited ${amount} as margin`,
    json: ["amount"],
  }),
  "perp withdraw": send({
    about: "move margin back to your account",
    input: { "<amount>": "a decimal in the account's asset, or all", ...OWN },
    examples: ["perp withdraw 500 --from 1", "perp withdraw all --from 1"],
    run: (client, { subaccount, amount }) => client.withdraw({ subaccount, amount, prove: false }),
    text: ({ amount }) => `withdrew ${amount}`,
    json: ["amount"],
  }),
  "perp move": send({
    about: "move margin to another of your subaccounts",
    input: {
      ...AMOUNT,
      ...OWN,
      "--to <subaccount>": { about: "the receiving subaccount, which is opened if it is new", required: true, parse: subaccountNumber },
      ...ISOLATED,
    },
    examples: ["perp move 200 --to 2 --isolated --from 1"],
    run: (client, { subaccount, amount, to, isolated }) =>
      client.move({ subaccount, amount, to, mode: isolated && "isolated", prove: false }),
    text: ({ amount }, { to }) => `moved ${amount} to subaccount ${to}`,
    json: ["amount"],
  }),
  "perp withdrawals": read({
    about: "show what can be withdrawn now, and when profit follows",
    input: { ...ACCOUNT, ...OWN },
    examples: ["perp withdrawals --from 1"],
    async run(client, { account: owner, subaccount }) {
      const withdrawals = await client.withdrawals({ owner, subaccount });
      if (withdrawals === undefined) throw usageFailure(`subaccount ${subaccount} holds no margin`);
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
