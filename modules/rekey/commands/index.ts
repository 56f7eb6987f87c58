/** `sealstone rekey change`, `show` and `end-agents` (AK6). */

import { existsSync, writeFileSync } from "node:fs";
import { type Account, type AccountId, ClientError, formatRecoveryKey, generateSeed, rekey } from "../../../client/index.ts";
import { readAccount } from "../../../node/cli/account.ts";
import { clientOf, printable } from "../../../node/cli/client.ts";
import { ACCOUNT, KEY, required } from "../../../node/cli/command_input.ts";
import { command, commandsOf } from "../../../node/cli/command_table.ts";
import type { ModuleCommands } from "../../../node/cli/commands.ts";
import { readSigner } from "../../../node/cli/testnet_account.ts";
import { print } from "../../../node/cli/trading.ts";
import { CommandFailure, messageOf, usageFailure } from "../../../node/command/failure.ts";
import { HELP_GROUPS } from "../../../node/command/help_groups.ts";

const { read, signerOf } = commandsOf((client) => client.use(rekey).rekey);

export const commands: ModuleCommands = {
  table: {
    rekey: { about: "move an account to a new key, and end its agents", group: HELP_GROUPS.application },
    "rekey change": command({
      about: "move your account with all that it has to a new key, and end all its agents; if it is interrupted, run it again",
      input: {
        "--out <file>": required("the file for the new key, which --seed-file takes from then on"),
        "--second-key-file <file>": "the account's second key, if guards protect it",
        "--second-key-pays": "the second key sends the change, for an account that a thief keeps empty",
        ...KEY,
      },
      examples: ["rekey change --seed-file alice.seed --out alice-2.seed"],
      async run(input) {
        const signer = await readSigner(input);
        const secondKey = input.secondKeyFile === undefined ? undefined : await readAccount(input.secondKeyFile);
        const client = clientOf(input, signer).use(rekey).rekey;
        // On a chain without the module this fails before a file is written.
        await client.keyOf();
        const to = await newKeyIn(input.out, signer.id);
        const { account, key, endedAgents } = await client.change({ to, secondKey, secondKeyPays: input.secondKeyPays }).catch(explain);
        const text = `The account ${account} now has the key in ${input.out}. Back that file up. Agents ended: ${endedAgents.length}.`;
        const advice =
          "A change removes the exit address. If the chain has custody, set it again with `sealstone custody set-exit`.\n" +
          "If somebody else had the old key, check your open orders and your withdrawals.";
        print(input, { account, key, seedFile: input.out, endedAgents }, `${text}\n${advice}`);
      },
    }),
    "rekey show": read({
      about: "show the public key that signs for an account",
      input: ACCOUNT,
      examples: ["rekey show --seed-file alice.seed"],
      run: (client, { account }) => client.keyOf({ account }),
      text: ({ account, key }) => (key === account ? `${account} has its first key.` : `${account} has the key ${key}.`),
    }),
    "rekey end-agents": command({
      about: "end the rights of all your agents: those of browsers, gateways and bots",
      input: KEY,
      examples: ["rekey end-agents --seed-file alice.seed"],
      async run(input) {
        const endedAgents = await (await signerOf(input)).endAgents();
        print(input, { endedAgents }, `Agents ended: ${endedAgents.length}.`);
      },
    }),
  },
};

function explain(error: unknown): never {
  throw error instanceof ClientError && error.reason === "agentsRemain" ? usageFailure(printable(error.message)) : error;
}

/** AK7: the recovery key is on disk before the chain learns of it. The file of an interrupted run is used again. */
async function newKeyIn(file: string, account: AccountId): Promise<Account> {
  const text = `${formatRecoveryKey({ seed: generateSeed(), account })}\n`;
  try {
    if (!existsSync(file)) writeFileSync(file, text, { mode: 0o600, flag: "wx", flush: true });
  } catch (cause) {
    throw new CommandFailure("environment", `${file} cannot be written: ${messageOf(cause)}`, { cause });
  }
  const key = await readAccount(file);
  if (key.id !== account) throw usageFailure(`${file} has the key of another account; name a new file`);
  return key;
}
