/** The commands of an account's owner: `rent renew`, `revive`, `cold show` and `cold export`. They show only proven leaves (CS13).
 *  `pay` needs none of them, because the SDK revives before it pays (CS14). */

import process from "node:process";
import type { Command } from "commander";
import { rent } from "../../../client/rent/index.ts";
import type { ColdAmount } from "../../../client/rent/revival.ts";
import { usageFailure } from "../../../command/failure.ts";
import { formatTable, type JsonChoice, printResult } from "../../../command/result.ts";
import { clientOf, orFail, sent, type TrustChoice, withTrustOptions } from "../../../command/sdk/client.ts";
import { fromOption, readSigner, resolveAccount, type SignerChoice } from "../../../command/sdk/testnet_account.ts";
import type { AccountId } from "../../../types/ids.ts";
import { proofsText, readProofs, writeProofs } from "./files.ts";

type Options = TrustChoice & SignerChoice & JsonChoice & { readonly asset?: string; readonly file?: string; readonly out?: string };

const ACCOUNT = "64 hex digits, or on a testnet the index of a funded account";

export const withSigner = (command: Command): Command =>
  withTrustOptions(command)
    .option("--seed-file <file>", "a file of `sealstone account create`, or a key file with SEALSTONE_PASSPHRASE; default: SEALSTONE_SEED")
    .addOption(fromOption());

export function addRenew(parent: Command): void {
  withSigner(parent.command("renew"))
    .description("pay an account's rent up to 180 days from today")
    .argument("[account]", `${ACCOUNT}; default: your own`)
    .option("--asset <asset>", "a symbol such as USD, or an asset's number; default: the chain's fee asset")
    .action(async (given: string | undefined, options: Options) => {
      const signer = await readSigner(options);
      const client = clientOf(options, signer).use(rent).rent;
      const key = { account: (await namedAccount(given, options)) ?? signer.id, asset: options.asset };
      const { hash, height } = await sent(client.renew(key, { prove: false }));
      const lease = await orFail(client.lease(key));
      print({ account: key.account, ...lease, hash, height }, `Renewed ${key.account} until day ${lease?.lapseDay}`, options);
    });
}

export function addRevive(parent: Command): void {
  withSigner(parent.command("revive"))
    .description("bring an account's money back from cold storage; your own revival is paid from it")
    .argument("[account]", `${ACCOUNT}; default: your own`)
    .option("--asset <asset>", "a symbol such as USD, or an asset's number; default: all assets")
    .option("--file <file>", "in place of the account: proofs that `sealstone rent cold export` has saved")
    .action(async (given: string | undefined, options: Options) => {
      if (given !== undefined && options.file !== undefined) throw usageFailure("name an account or --file, not both");
      const client = clientOf(options, await readSigner(options));
      const leaves = options.file === undefined ? undefined : await readProofs(options.file);
      const revived = await sent(client.revive({ account: await namedAccount(given, options), leaves, asset: options.asset }));
      const lines = revived.map(({ text, account }) => `Revived ${text} of ${account}`);
      print({ revived: revived.map(jsonOf) }, lines.join("\n") || "Nothing is in cold storage.", options);
    });
}

export function addShow(cold: Command): void {
  withSigner(cold.command("show"))
    .description("show an account's proven cold money, or without one the size of cold storage")
    .argument("[account]", ACCOUNT)
    .action((given: string | undefined, options: Options) => orFail(show(given, options)));
}

export function addExport(cold: Command): void {
  withSigner(cold.command("export"))
    .description("save the proofs of an account's cold money, which revive it even if no node has them")
    .argument("[account]", `${ACCOUNT}; default: your own`)
    .option("--out <file>", "a new file; default: standard output")
    .action((given: string | undefined, options: Options) => orFail(save(given, options)));
}

async function show(given: string | undefined, options: Options): Promise<void> {
  const client = clientOf(options).use(rent);
  const hasSigner = (options.seedFile ?? options.from) !== undefined;
  const account = (await namedAccount(given, options)) ?? (hasSigner ? (await readSigner(options)).id : undefined);
  if (account === undefined) {
    const status = await client.rent.status();
    const rows = [
      ["Day", `${status.today}`],
      ["Open accounts", `${status.hot}`],
      ["Cold accounts", `${status.evicted - status.revived} (${status.evicted} evicted, ${status.revived} revived)`],
    ];
    return print(status, formatTable(rows), options);
  }
  const [{ amounts }, lease] = await Promise.all([client.cold({ account }), client.rent.lease({ account })]);
  const standing = lease === undefined ? "is not open" : lease.daysLeft > 0 ? `lapses in ${lease.daysLeft} days` : "has lapsed";
  const lines = amounts.map(({ text }) => `${text} in cold storage, proven`);
  const text = `${lines.join("\n") || "The node shows nothing in cold storage."}\nThe account in the fee asset ${standing}.`;
  print({ account, lease: lease ?? null, cold: amounts.map(jsonOf) }, text, options);
}

async function save(given: string | undefined, options: Options): Promise<void> {
  const client = clientOf(options);
  const account = (await namedAccount(given, options)) ?? (await readSigner(options)).id;
  const { amounts } = await client.cold({ account });
  if (amounts.length === 0) throw usageFailure(`the node shows nothing of ${account} in cold storage; only an evicted account has a proof`);
  const text = proofsText(
    (await client.chain()).chainId,
    amounts.map(({ leaf }) => leaf),
  );
  if (options.out === undefined) return void process.stdout.write(text);
  await writeProofs(options.out, text);
  const saved = amounts.map((each) => each.text).join(", ");
  print({ file: options.out, cold: amounts.map(jsonOf) }, `Saved the proofs of ${saved} in ${options.out}`, options);
}

const namedAccount = async (given: string | undefined, { node }: Options): Promise<AccountId | undefined> =>
  given === undefined ? undefined : await resolveAccount(given, { name: "the account", node });

function jsonOf({ account, asset, symbol, amount, units, leaf }: ColdAmount): object {
  return { account, asset, symbol, amount: amount ?? null, units, segment: leaf.segment, index: leaf.index };
}

const print = (value: unknown, text: string, { json }: JsonChoice): void => printResult(value, { json, text, pipe: "text" });
