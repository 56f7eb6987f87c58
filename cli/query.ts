/** `sealstone query`: what a node knows. A balance is checked here against what the validators certified. */

import { Argument, type Command } from "commander";
import { verifyAccount } from "../client/account_proof.ts";
import { CommandFailure } from "../command/failure.ts";
import { integerOf } from "../command/options.ts";
import { describeValue, type JsonChoice, printResult } from "../command/result.ts";
import { parseAccount } from "../command/sdk/account.ts";
import { answered, fetchJson, lightClientOf, type NodeChoice, nameOf, nodeOption, rpcOf } from "../command/sdk/node_option.ts";
import type { AccountId } from "../types/ids.ts";
import { describeStatus } from "./status_text.ts";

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
    .description("look up a node's status, a block, a transaction or an account")
    .addArgument(new Argument("<subject>", "what to look up").choices([...Object.keys(SUBJECTS), "account", "history", "beaten"]))
    .argument("[name]", "the height, hash or account id; for beaten, EPOCH:VIEW")
    .option("--asset <number>", "for account: the asset (default: the fee asset)")
    .option("--count <transactions>", "for history: the number of entries (default: 50)")
    .option("--before <cursor>", "for history: continue from the `next` of an earlier page")
    .option("--fast", "for certificate: show a fast certificate, rather than the next commit certificate")
    .addOption(nodeOption())
    .action(async (subject: string, name: string | undefined, options: QueryOptions) => {
      const { json } = options;
      if (subject === "account") return printResult(await provenAccount(name, options), { json });
      if (subject === "history") return printResult(await history(name, options), { json });
      // It loads a native addon, which no other query needs.
      if (subject === "beaten") return printResult(await (await import("./beaten.ts")).provenNoFc(name, options), { json });
      const kind = SUBJECTS[subject];
      if (kind?.needs !== undefined && name === undefined) throw new CommandFailure("usage", `query ${subject} needs ${kind.needs}`);
      const path = kind?.path(encodeURIComponent(name ?? "")) ?? "";
      const response = await fetchJson(options, options.fast === true ? `${path}?fast=1` : path);
      printResult(response, { json, text: describeResponse(subject, response) });
    });
}

/** Nobody has paid for a block without a builder, so the text of such a block or of its transactions leaves both out. */
function describeResponse(subject: string, response: unknown): string | undefined {
  if (subject === "status") return describeStatus(response);
  const { builder, paid, ...rest } = Object(response);
  return paid === "0" && (builder ?? null) === null ? describeValue(rest) : undefined;
}

interface QueryOptions extends NodeChoice, JsonChoice {
  readonly asset?: string;
  readonly count?: string;
  readonly before?: string;
  readonly fast?: boolean;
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
    account,
    asset,
    chainId,
    available: shown.available?.toString() ?? null,
    certified: proven.ok ? { available: proven.available?.toString() ?? null, height: proven.header.executedHeight } : null,
  };
}
