/** `sealstone pay`: sends one payment, open or sealed, and follows it until it is executed. Exit code 128 means that it was not, and the
 *  output says until when it still may be. */

import type { Command } from "commander";
import {
  type ChainId,
  createLightClient,
  type ExecutedStatus,
  feeFor,
  openAccount,
  type Rpc,
  sealTransaction,
  signOpen,
  transfer,
} from "../../client/index.ts";
import { nextEnvelope, parseAccount, readAccount } from "../../node/cli/account.ts";
import type { Ending } from "../../node/cli/commands.ts";
import {
  answered,
  CHECKPOINT,
  checkpointOf,
  describeFailure,
  type NodeChoice,
  nameOf,
  nodeOption,
  rpcOf,
} from "../../node/cli/node_option.ts";
import { exitCodeOfStatus, submitAndReport, warn } from "../../node/cli/outcome.ts";
import { CommandFailure, usageFailure } from "../../node/command/failure.ts";
import { integerOf } from "../../node/command/options.ts";

interface PayOptions extends NodeChoice {
  readonly to: string;
  readonly amount: string;
  readonly asset?: string;
  readonly seedFile?: string;
  readonly chain?: string;
  readonly open?: true;
  readonly sealed?: true;
  readonly checkpoint?: string;
}

const UNFINISHED = { not: "not paid", again: "do not pay again before" };

export function addPay(program: Command, ending: Ending): void {
  program
    .command("pay")
    .alias("tx")
    .description("pay from your account and wait until the payment is executed")
    .requiredOption("--to <account>", "who gets it: 64 hex digits")
    .requiredOption("--amount <units>", "in the smallest unit of the asset")
    .option("--asset <number>", "the chain's fee asset when left out")
    .option("--seed-file <file>", "the paying account, as `sealstone keys` makes it (otherwise SEALSTONE_SEED)")
    .option("--open", "open the payee's account in this asset first, if it has none; you pay its deposit")
    .option("--chain <id>", "refuse to pay on any other chain")
    .option("--sealed", "nobody can read the payment before its position is final")
    .option(
      "--checkpoint <epoch:hash[:timeMs]>",
      'with --sealed, on a chain with members that is older than ten days: a set that you trust, or "genesis"',
    )
    .addOption(nodeOption())
    .action(async (options: PayOptions) => {
      const status = await pay(options);
      if (status.operationCodeNames.includes("payeeNotFound")) warn("If --to is right, --open does that.");
      ending.exitCode = exitCodeOfStatus(status);
    });
}

async function pay(options: PayOptions): Promise<ExecutedStatus> {
  const to = parseAccount(options.to);
  if (to === undefined) throw usageFailure(`--to must be an account's 64 hex digits, not ${JSON.stringify(options.to)}`);
  if (!/^[1-9]\d{0,38}$/.test(options.amount)) {
    throw usageFailure(`--amount must be a whole number above 0, in the asset's smallest unit, not ${JSON.stringify(options.amount)}`);
  }
  const account = await readAccount(options.seedFile);
  const rpc = rpcOf(options);
  const { chainId, genesis } = answered(await rpc.genesis(), options);
  if (options.chain !== undefined && options.chain.toLowerCase() !== chainId) {
    throw usageFailure(`${nameOf(options.node)} runs chain ${chainId}, not the one that you named`);
  }
  const { parameters } = genesis;
  const asset = integerOf(options.asset, { name: "--asset", min: 1, max: 0xffff_ffff, fallback: parameters.feeAsset });
  const [status, own] = await Promise.all([rpc.status(), rpc.account({ account: account.id, asset: parameters.feeAsset })]);
  const { finalHeight } = answered(status, options);
  const envelope = nextEnvelope(answered(own, options), finalHeight);
  const payee = { account: to, asset };
  const isOpening = options.open === true && answered(await rpc.account(payee), options).available === undefined;
  const operations = [...(isOpening ? [openAccount(payee)] : []), transfer({ to: payee.account, asset, amount: BigInt(options.amount) })];
  const gasLimit = operations.length;
  const common = { account, chainId, finalHeight, operations, ...envelope };
  const fee = feeFor(parameters, { gasLimit });
  const made =
    options.sealed === true
      ? sealTransaction({ ...common, gasLimit, fee, key: await sealingKey(rpc, chainId, options) })
      : signOpen({ ...common, feeMax: BigInt(fee) });
  if (!made.ok) throw usageFailure(`the payment cannot be made: ${made.reason}`);
  return submitAndReport(made.transaction, { rpc, node: options.node, words: UNFINISHED });
}

async function sealingKey(rpc: Rpc, chainId: ChainId, choice: PayOptions) {
  const light = createLightClient({ rpc, chainId, checkpoint: checkpointOf(choice) });
  const answer = answered(await rpc.sealing(), choice);
  if (answer.type === "generating") throw new CommandFailure("environment", `nothing can be sealed yet: ${answer.detail}`);
  const proven = await light.sealingKey(answer.proof);
  if (proven.ok) return proven.value;
  if (proven.reason === "stale" || proven.reason === "notCertified")
    throw new CommandFailure(
      "liveness",
      `${nameOf(choice.node)} shows no recent block, so its sealing key may be an old one; check your clock, or ask another node`,
    );
  if (proven.reason === "unanswered") throw new CommandFailure("environment", describeFailure(proven.failure, choice.node));
  if (proven.reason === "checkpointNeeded")
    throw usageFailure(`the validators may have changed since what you trust, which is over ten days old; give --checkpoint ${CHECKPOINT}`);
  throw new CommandFailure("safety", `${nameOf(choice.node)} shows a key that the validators have not certified (${proven.reason})`);
}
