/** The funded accounts of a testnet on the command line, named by their index: `--from 0`, `--to 1`.
 *
 *  TN22 An index names an account only on a testnet whose genesis funds that account. Its key is public, so on any other chain a payment
 *  to it would be lost. */

import { Option } from "commander";
import type { Account, AccountId } from "../../client/index.ts";
import { isFundedBy, TESTNET_ACCOUNTS, testnetAccount } from "../../client/testnet.ts";
import { usageFailure } from "../failure.ts";
import { parseAccount, readAccount } from "./account.ts";
import { answered, type NodeChoice, nameOf, rpcOf } from "./node_option.ts";

export const fromOption = (): Option =>
  new Option("--from <index>", "on a testnet: sign with this public account, such as 0").conflicts("seedFile");

export interface SignerChoice extends NodeChoice {
  readonly seedFile?: string | undefined;
  readonly from?: string | undefined;
}

/** The account of `--from`, `--seed-file` or SEALSTONE_SEED, in this order. Throws CommandFailure "usage". */
export const readSigner = (choice: SignerChoice): Promise<Account> =>
  choice.from === undefined ? readAccount(choice.seedFile) : testnetAccountOf(choice.from, choice);

/** An account given as 64 hex digits or as the index of a testnet account. `name` is the option, for the error message. */
export async function resolveAccount(text: string, { name, node }: NodeChoice & { readonly name: string }): Promise<AccountId> {
  const id = INDEX.test(text) ? (await testnetAccountOf(text, { node })).id : parseAccount(text);
  if (id !== undefined) return id;
  throw usageFailure(`${name} must be an account's 64 hex digits, not ${JSON.stringify(text)}; on a testnet also an index, such as 1`);
}

const INDEX = /^\d{1,9}$/;

/** The error message does not repeat `text`, which may be a seed given by mistake. */
async function testnetAccountOf(text: string, choice: NodeChoice): Promise<Account> {
  if (!INDEX.test(text) || Number(text) >= TESTNET_ACCOUNTS)
    throw usageFailure(`a testnet account is named by its index, 0 to ${TESTNET_ACCOUNTS - 1}`);
  const account = testnetAccount(Number(text));
  const { genesis } = answered(await rpcOf(choice).genesis(), choice);
  if (isFundedBy(genesis, account)) return account;
  throw usageFailure(
    `${nameOf(choice.node)} is not a testnet of "sealstone testnet up", so it has no account ${text}; ` +
      "sign with --seed-file, and name other accounts by their 64 hex digits",
  );
}
