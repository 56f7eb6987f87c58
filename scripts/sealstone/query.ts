/** `sealstone query`: what a node knows, as JSON. A balance is checked here against what the validators certified. */

import { Argument, type Command } from "commander";
import { type AccountId, verifyAccount } from "../../client/index.ts";
import { parseAccount } from "../../node/cli/account.ts";
import { answered, fetchJson, lightClientOf, type NodeChoice, nameOf, nodeOption, rpcOf } from "../../node/cli/node_option.ts";
import { CommandFailure } from "../../node/command/failure.ts";
import { HELP_GROUPS } from "../../node/command/help_groups.ts";
import { integerOf, printResult } from "../../node/command/options.ts";

/** For each subject of a query, the argument that it needs and the node's route. */
const SUBJECTS: Readonly<Record<string, { readonly needs: string | undefined; readonly path: (name: string) => string }>> = {
  status: { needs: undefined, path: () => "status" },
  genesis: { needs: undefined, path: () => "genesis" },
  sealing: { needs: undefined, path: () => "sealing" },
  builder: { needs: undefined, path: () => "builder" },
  block: { needs: "a height or a hash", path: (name) => `blocks/${name}` },
  certificate: { needs: "a height", path: (name) => `certificates/${name}` },
  transaction: { needs: "a hash", path: (name) => `transactions/${name}` },
  bundle: { needs: "an id", path: (name) => `bundles/${name}` },
};

export function addQuery(program: Command): void {
  program
    .command("query")
    .helpGroup(HELP_GROUPS.chain)
    .description("query a node and print its response as JSON")
    .addArgument(new Argument("<subject>", "what to ask about").choices([...Object.keys(SUBJECTS), "account", "history"]))
    .argument("[name]", "which one: a height, a hash or an id")
    .option("--asset <number>", "for an account: the asset; the chain's fee asset when left out")
    .option("--count <transactions>", "for a history: how many entries; 50 when left out")
    .option("--before <place>", "for a history: continue after this position, the `next` of an earlier response")
    .addOption(nodeOption())
    .action(async (subject: string, name: string | undefined, options: QueryOptions) => {
      if (subject === "account") return printResult(await provenAccount(name, options));
      if (subject === "history") return printResult(await history(name, options));
      const kind = SUBJECTS[subject];
      if (kind?.needs !== undefined && name === undefined) throw new CommandFailure("usage", `query ${subject} needs ${kind.needs}`);
      printResult(await fetchJson(options, kind?.path(encodeURIComponent(name ?? "")) ?? ""));
    });
}

interface QueryOptions extends NodeChoice {
  readonly asset?: string;
  readonly count?: string;
  readonly before?: string;
}

function accountNamed(name: string | undefined, subject: string): AccountId {
  const account = parseAccount(name ?? "");
  if (account === undefined) throw new CommandFailure("usage", `query ${subject} needs the account's 64 hex digits`);
  return account;
}

async function history(name: string | undefined, options: QueryOptions) {
  const account = accountNamed(name, "history");
  const count = integerOf(options.count, { name: "--count", min: 1, max: 100, fallback: 50 });
  return answered(await rpcOf(options).history({ account, count, before: options.before }), options);
}

async function provenAccount(name: string | undefined, options: QueryOptions) {
  const account = accountNamed(name, "account");
  const rpc = rpcOf(options);
  const { chainId, genesis } = answered(await rpc.genesis(), options);
  const asset = integerOf(options.asset, { name: "--asset", min: 1, max: 0xffff_ffff, fallback: genesis.parameters.feeAsset });
  const shown = answered(await rpc.account({ account, asset }), options);
  const signers = await lightClientOf(rpc, chainId).trustOf(shown.certified);
  if (!signers.ok && signers.reason === "unanswered") answered(signers, options);
  const proven = signers.ok ? verifyAccount(shown, signers.trust) : signers;
  if (!proven.ok && proven.reason !== "notCertified") {
    throw new CommandFailure("safety", `${nameOf(options.node)} shows a balance that the validators have not certified (${proven.reason})`);
  }
  return {
    ...{ account, asset, chainId, available: shown.available?.toString() ?? null },
    certified: proven.ok ? { available: proven.available?.toString() ?? null, height: proven.header.executedHeight } : null,
  };
}
