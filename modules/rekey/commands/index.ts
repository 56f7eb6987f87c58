/** `sealstone rekey change`, `show` and `end-agents` (AK6). */

import { existsSync, writeFileSync } from "node:fs";
import process from "node:process";
import type { Account } from "../../../client/index.ts";
import { formatRecoveryKey, generateSeed, parseRecoveryKey, type RecoveryKey } from "../../../client/keys.ts";
import { ClientError } from "../../../client/modules/errors.ts";
import { testnetSeed } from "../../../client/testnet.ts";
import { CommandFailure, messageOf, usageFailure } from "../../../command/failure.ts";
import { printResult } from "../../../command/result.ts";
import { readAccount } from "../../../command/sdk/account.ts";
import { clientOf, printable } from "../../../command/sdk/client.ts";
import { ACCOUNT, KEY, required } from "../../../command/sdk/command_input.ts";
import { command, commandsOf } from "../../../command/sdk/command_table.ts";
import type { ModuleCommands } from "../../../command/sdk/commands.ts";
import { readSigner, type SignerChoice } from "../../../command/sdk/testnet_account.ts";
import { readTextFile } from "../../../node/config/text_file.ts";

const { read, signerOf } = commandsOf((client) => client);
/** It looks into the exchange's modules, so only a command that runs loads it. */
const loadRekey = async () => (await import("../../../client/index.ts")).rekey;

export const commands: ModuleCommands = {
  table: {
    rekey: { about: "move an account to a new key, and end its agents" },
    "rekey change": command({
      about: "move your account with all that it has to a new key, and end all its agents; if it is interrupted, run it again",
      input: {
        "--out <file>": required("the file for the new key, which --seed-file takes from then on"),
        "--second-key-file <file>": "the account's second key, if guards protect it",
        "--second-key-pays": "the second key sends the change, for an account that a thief keeps empty",
        "--force": "change the key even if the old one would go on signing in a module, or is needed to read private money",
        ...KEY,
      },
      examples: ["rekey change --seed-file alice.seed --out alice-2.seed"],
      async run(input) {
        const signer = await readSigner(input);
        const secondKey = input.secondKeyFile === undefined ? undefined : await readAccount(input.secondKeyFile);
        const client = clientOf(input, signer).use(await loadRekey()).rekey;
        // On a chain without the module this fails before a file is written.
        await client.keyOf();
        const earlierSeeds = (await client.hasPrivateAccounts()) ? await seedsOf(input) : [];
        const to = await newKeyIn(input.out, { account: signer.id, earlierSeeds });
        const { secondKeyPays, force } = input;
        const { account, key, endedAgents, rollups } = await client.change({ to, secondKey, secondKeyPays, force }).catch(explain);
        const text = `The account ${account} now has the key in ${input.out}. Back that file up. Its agents have lost their rights.`;
        const advice =
          "A change removes the exit address. If the chain has custody, set it again with `sealstone custody set-exit`.\n" +
          "If somebody else had the old key, check your open orders and your withdrawals.";
        const lines = [text, ...(rollups.length > 0 ? [`Rollups that got the new key: ${rollups.join(", ")}.`] : []), advice];
        if (to.earlierKeys !== undefined)
          lines.push("The file also has the old seed, which reads your private accounts. So can a thief, until you close and reopen them.");
        printResult(
          { account, key, seedFile: input.out, endedAgents, rollups },
          { json: input.json, text: lines.join("\n"), pipe: "text" },
        );
      },
    }),
    "rekey show": read({
      about: "show the public key that signs for an account",
      input: ACCOUNT,
      examples: ["rekey show --seed-file alice.seed"],
      run: async (client, { account }) => client.use(await loadRekey()).rekey.keyOf({ account }),
      text: ({ account, key }) => (key === account ? `${account} has its first key.` : `${account} has the key ${key}.`),
    }),
    "rekey end-agents": command({
      about: "end the rights of all your agents: those of browsers, gateways and bots",
      input: KEY,
      examples: ["rekey end-agents --seed-file alice.seed"],
      async run(input) {
        const endedAgents = await (await signerOf(input)).use(await loadRekey()).rekey.endAgents();
        printResult({ endedAgents }, { json: input.json, text: `Agents ended: ${endedAgents.length}.`, pipe: "text" });
      },
    }),
  },
};

function explain(error: unknown): never {
  if (!(error instanceof ClientError)) throw error;
  if (error.reason === "oldKeyNeeded") throw usageFailure(`${printable(error.message)} To change the key anyway, add --force.`);
  throw error.reason === "agentsRemain" ? usageFailure(printable(error.message)) : error;
}

/** AK12: the signer's seed and its earlier ones. None for an encrypted key file, whose seed must not be written in the clear. */
async function seedsOf({ from, seedFile }: SignerChoice): Promise<readonly Uint8Array[]> {
  if (from !== undefined) return [testnetSeed(Number(from))];
  const key = parseRecoveryKey(seedFile === undefined ? (process.env.SEALSTONE_SEED ?? "") : await readTextFile(seedFile, "seed"));
  return key === undefined ? [] : [key.seed, ...(key.earlierSeeds ?? [])];
}

/** AK7: the recovery key is on disk before the chain learns of it. The file of an interrupted run is used again. */
async function newKeyIn(file: string, kept: Omit<RecoveryKey, "seed">): Promise<Account> {
  const text = `${formatRecoveryKey({ ...kept, seed: generateSeed() })}\n`;
  try {
    if (!existsSync(file)) writeFileSync(file, text, { mode: 0o600, flag: "wx", flush: true });
  } catch (cause) {
    throw new CommandFailure("environment", `${file} cannot be written: ${messageOf(cause)}`, { cause });
  }
  const key = await readAccount(file);
  if (key.id !== kept.account) throw usageFailure(`${file} has the key of another account; name a new file`);
  return key;
}
