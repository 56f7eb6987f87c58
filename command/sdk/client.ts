/** The SDK's client for a command, and how its errors become exit codes. */

import type { Command } from "commander";
import { parseId } from "../../client/keys.ts";
import { type Client, createClient } from "../../client/modules/client.ts";
import { ClientError } from "../../client/modules/errors.ts";
import type { Failure } from "../../client/modules/failures.ts";
import type { Receipt } from "../../client/modules/interface.ts";
import type { CheckpointSource } from "../../client/modules/nodes.ts";
import type { Signer } from "../../client/signer.ts";
import { loadBlsBackend } from "../../node/machine/bls_backend.ts";
import { CommandFailure, type FailureCode, usageFailure } from "../failure.ts";
import { feeCapOf } from "./fee_offer.ts";
import { baseUrlOf, CHECKPOINT, checkpointOf, NO_NODE_HINT, type NodeChoice, nodeOption, REQUEST_DEADLINE_MS } from "./node_option.ts";

/** With the portable backend, certificates take more than a third of a command's time. */
const { suite: bls } = await loadBlsBackend();

export interface TrustChoice extends NodeChoice {
  readonly chain?: string | undefined;
  readonly checkpoint?: string | undefined;
  /** CL41: asked if there is no `checkpoint`. */
  readonly firstCheckpoint?: CheckpointSource;
  /** Gets each client that is made of this choice, in order to renew its trust (CL41). */
  readonly onClient?: (client: Client) => void;
}

export const CHAIN_OPTION = ["--chain <id>", "refuse any other chain (default: trust the chain id that the node reports)"] as const;
export const CHECKPOINT_OPTION = [
  "--checkpoint <epoch:hash[:timeMs]>",
  'a validator set that you trust, or "genesis"; needed with --chain if the set can change and the chain is older than ten days',
] as const;

export const withTrustOptions = (command: Command): Command =>
  command
    .option(...CHAIN_OPTION)
    .option(...CHECKPOINT_OPTION)
    .addOption(nodeOption());

/** `others` are further nodes of the same chain. */
export function clientOf(
  choice: TrustChoice & { readonly others?: readonly string[]; readonly requestDeadlineMs?: number },
  account?: Signer,
): Client {
  const { chain: chainId } = choice;
  if (chainId !== undefined && parseId(chainId) === undefined)
    throw usageFailure(`--chain must be a chain id of 64 hex digits, not ${JSON.stringify(chainId)}`);
  const earlierChain = process.env.SEALSTONE_EARLIER_CHAIN?.trim() || undefined;
  if (earlierChain !== undefined && parseId(earlierChain) === undefined)
    throw usageFailure("SEALSTONE_EARLIER_CHAIN must be a chain id of 64 hex digits");
  const checkpoint = checkpointOf(choice);
  const client = createClient({
    url: [choice.node, ...(choice.others ?? [])].map((node) => baseUrlOf(node)),
    chainId,
    earlierChain,
    checkpoint,
    firstCheckpoint: choice.firstCheckpoint,
    account,
    bls,
    feeCap: feeCapOf(),
    requestDeadlineMs: choice.requestDeadlineMs ?? REQUEST_DEADLINE_MS,
  });
  choice.onClient?.(client);
  return client;
}

export interface Executed<Success = Receipt> {
  readonly receipt: Success | Receipt;
  /** Undefined if it succeeded. */
  readonly error: ClientError | undefined;
}

/** Throws CommandFailure unless the transaction was executed, whatever its result. `rejected` is the exit code for one that no node takes. */
export async function executed<Success = Receipt>(
  sending: Promise<Success>,
  { rejected }: { readonly rejected: FailureCode } = { rejected: "usage" },
): Promise<Executed<Success>> {
  try {
    return { receipt: await sending, error: undefined };
  } catch (error) {
    if (!(error instanceof ClientError)) throw error;
    const { receipt, transaction, mayHappenUntil, reason } = error;
    if (receipt !== undefined) return { receipt, error };
    if (reason === "noReply") throw new CommandFailure("liveness", printable(`executed: ${error.advice}`));
    if (transaction === undefined && reason !== "unknownSender") throw failureOf(reason, error.message, error.cause);
    const why = printable(`${reason}: ${error.advice}`);
    if (transaction === undefined || mayHappenUntil === "never") throw new CommandFailure(rejected, `not executed: ${why}`);
    const next = `Before you send it again, see: sealstone query transaction ${transaction.hash}`;
    throw new CommandFailure("liveness", `not executed yet: ${why} It may still happen until height ${mayHappenUntil}. ${next}`);
  }
}

/** For a call that sends a transaction. Throws CommandFailure unless it succeeded, with the exit codes of `executed`. */
export async function sent<T>(sending: Promise<T>): Promise<T> {
  const { error } = await executed(sending);
  if (error !== undefined) throw usageFailure(printable(error.message));
  return sending;
}

/** Turns a ClientError into a CommandFailure. */
export async function orFail<T>(call: Promise<T>): Promise<T> {
  try {
    return await call;
  } catch (error) {
    throw error instanceof ClientError ? failureOf(error.reason, error.message, error.cause) : error;
  }
}

/** The value of a module's read. Throws CommandFailure. */
export function succeeded<Success extends { readonly ok: true }>(result: Success | Failure): Success {
  if (result.ok) return result;
  throw failureOf(result.reason, `${result.reason}: ${result.advice}`, "failure" in result ? result.failure : undefined);
}

/** Any other reason means that the node sent invalid data. */
const EXITS: Readonly<Record<Exclude<FailureCode, "safety" | "crash">, readonly string[]>> = {
  usage: [
    "badInput",
    "badFee",
    "feeAboveCap",
    "moduleInactive",
    "otherDeclaration",
    "absenceUnprovable",
    "otherChain",
    "noSealing",
    "operationOutOfRange",
    "fundsTooLow",
    "freeTooLow",
    "orderNotFound",
    "namespaceNotFound",
    "wrongCursor",
  ],
  environment: ["generating", "unanswered", "pruned"],
  liveness: ["behind", "stale", "notCertified", "replacedKey", "notRevived", "waitedTooLong"],
};

function failureOf(reason: string, message: string, failure: unknown): CommandFailure {
  if (reason === "checkpointNeeded" || reason === "otherCheckpoint")
    return usageFailure(`the validators may have changed since the set that you trust (${reason}); give --checkpoint ${CHECKPOINT}`);
  const type = (failure as { readonly type?: string } | undefined)?.type;
  const isRefused = reason === "unanswered" && type === "refused";
  const code = isRefused ? "usage" : (Object.entries(EXITS).find(([, reasons]) => reasons.includes(reason))?.[0] ?? "safety");
  return new CommandFailure(code as FailureCode, printable(type === "unreachable" ? `${message} ${NO_NODE_HINT}` : message));
}

/** Text from a node must not control the terminal. */
export const printable = (text: string): string => text.replace(/\p{Cc}/gu, " ");
