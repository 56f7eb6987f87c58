/** The commands that need no EVM node: a customer's ways out, the stop of credits, and the venue's steps after a theft. */

import { EXIT_CODES } from "../../../../command/failure.ts";
import { ACCOUNT, integer, KEY } from "../../../../command/sdk/command_input.ts";
import { command, commandsOf } from "../../../../command/sdk/command_table.ts";
import type { CommandTable } from "../../../../command/sdk/commands.ts";
import { print } from "../../../command/sdk/trading.ts";
import { custody } from "../client/index.ts";
import { checksummed } from "../crypto/address.ts";

const { read, send, signerOf } = commandsOf((client) => client.use(custody).custody);

const switchOf = (verb: "stop" | "resume", about: string) =>
  command({
    about,
    input: KEY,
    examples: [`custody ${verb} --seed-file guardian.seed`],
    async run(input) {
      const client = await signerOf(input);
      await client[verb]();
      const { stoppedBy, count } = await client.status();
      const text =
        stoppedBy.length === 0 ? "Credits are not stopped." : `Credits are stopped after entry ${count}, by ${stoppedBy.join(", ")}.`;
      print(input, { stoppedBy, count }, text);
    },
  });

export const SAFEGUARD_COMMANDS: CommandTable = {
  "custody cancel": send({
    about: "ask the witnesses to void your unpaid withdrawal, so that it is refunded",
    input: { "<id>": "the withdrawal's id" },
    examples: ["custody cancel ID --seed-file me.seed"],
    run: (client, { id }) => client.cancel(id),
    text: () => "cancelled the withdrawal; it is refunded without its fee, unless it is paid first",
    json: ["id"],
  }),
  "custody exit-address": read({
    about: "show the EVM address at which a wind-down would pay an account",
    input: ACCOUNT,
    examples: ["custody exit-address --seed-file me.seed"],
    run: async (client, { account }) => ({ address: (await client.exit({ account })) ?? null }),
    text: ({ address }) => (address === null ? "None. Set one with `sealstone custody set-exit`." : checksummed(address)),
  }),
  "custody set-exit": send({
    about: "set the EVM address at which a wind-down would pay you",
    input: { "<address>": "an EVM address that you control, or `none`" },
    examples: ["custody set-exit 0x70997970C51812dc3A010C7d01b50e0d17dc79C8 --seed-file me.seed"],
    run: (client, { address }) => client.setExit(address === "none" ? undefined : address),
    text: (_, { address }) => `your exit address is ${address}`,
    json: ["address"],
  }),
  "custody repay": send({
    about: "repay from your balance what you owe since a repair",
    examples: ["custody repay --seed-file me.seed"],
    async run(client) {
      const receipt = await client.repay();
      return { receipt, owed: (await client.deposits({ count: 1, minHeight: receipt.height })).owed };
    },
    text: ({ owed }) => `repaid; you now owe ${owed.text}`,
  }),
  "custody stop": switchOf("stop", "for a witness or the guardian: stop all credits at once"),
  "custody resume": switchOf("resume", "lift your own stop of credits, or as the guardian all of them"),
  "custody cover": send({
    about: "burn your own money on this chain against the deficit",
    input: { "<amount>": "in whole units, such as 12.50" },
    examples: ["custody cover 2500 --seed-file venue.seed"],
    async run(client, { amount }) {
      const receipt = await client.cover(amount);
      return { receipt, deficit: (await client.status({ minHeight: receipt.height })).deficit };
    },
    text: ({ deficit }) => `covered; the deficit is now ${deficit.text}`,
  }),
  "custody reopen": command({
    about: "end a repair and release the held withdrawals, once no deficit is left; anybody may send it",
    input: KEY,
    examples: ["custody reopen --seed-file venue.seed"],
    async run(input, ending) {
      const outcome = await (await signerOf(input)).reopen();
      const isOpen = outcome.deficit.units === 0n;
      print(input, outcome, isOpen ? "Withdrawals are open." : `The deficit is ${outcome.deficit.text}. Cover it, and run this again.`);
      if (!isOpen) ending.exitCode = EXIT_CODES.safety;
    },
  }),
  "custody reimburse": send({
    about: "pay what was withheld of a deposit to its account, from your own balance",
    input: { "<entry>": { about: "the deposit's entry, which `custody status` lists", parse: integer(1, Number.MAX_SAFE_INTEGER) } },
    examples: ["custody reimburse 4711 --seed-file venue.seed"],
    run: (client, { entry }) => client.reimburse(entry),
    text: ({ amount, account }) => `reimbursed ${amount.text} to ${account}`,
    json: ["entry", "account", "amount"],
  }),
  "custody reclaim": send({
    about: "for the fee account: get what has been covered or collected beyond the deficit",
    examples: ["custody reclaim --seed-file venue.seed"],
    run: (client) => client.reclaim(),
    text: () => "the reserve is in your balance",
  }),
};
