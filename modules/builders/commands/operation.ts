/** What `builder register | unbond | withdraw` does once arguments, keys and genesis are read: asks a node whether the operation can succeed, and only
 *  then signs, submits and follows it, so that what is bound to fail costs no fee. Every refusal says what to do. */

import type { AccountStatus, ExecutedStatus, NodeStatus } from "../../../client/answers.ts";
import type { FollowOptions, FollowResult, Outlook } from "../../../client/follow.ts";
import type { RpcFailure } from "../../../client/http.ts";
import { type Account, withRandomSignatures } from "../../../client/keys.ts";
import { type NonceWindow, takeNonce } from "../../../client/nonces.ts";
import { followOffers } from "../../../client/offers.ts";
import { type PreparedTransaction, signOpen } from "../../../client/open.ts";
import { builderRegister, builderUnbond, builderWithdraw } from "../../../client/operations.ts";
import type { Rpc } from "../../../client/rpc.ts";
import { CommandFailure, EXIT_CODES, usageFailure } from "../../../command/failure.ts";
import { advisedOffer, risingOffers } from "../../../command/sdk/fee_offer.ts";
import { chainIdOf } from "../../../crypto/hashes.ts";
import { withdrawableAt } from "../../../node/builder/standing.ts";
import type { BuilderEndpoint } from "../../../types/blocks/builder.ts";
import type { Genesis } from "../../../types/genesis.ts";
import { type AccountId, Height } from "../../../types/ids.ts";
import {
  createCodeNames,
  OPERATION_CODE_DESCRIPTIONS,
  type OperationCodeName,
  TRANSACTION_CODE_DESCRIPTIONS,
  type TransactionCodeName,
} from "../../../types/transactions/result_codes.ts";
import type { Operation } from "../../../types/transactions/transaction.ts";
import { builders } from "../api.ts";
import { BUILDER_CODE_DESCRIPTIONS, type BuilderCodeName } from "../codes.ts";

export type BuilderCommand =
  /** Without `recipient`, fees go to the builder's own account. */
  | {
      readonly name: "register";
      readonly bond: bigint;
      readonly recipient: AccountId | undefined;
      readonly endpoint: BuilderEndpoint | undefined;
    }
  | { readonly name: "unbond" }
  | { readonly name: "withdraw" };

export interface BuilderOperation {
  readonly command: BuilderCommand;
  readonly genesis: Genesis;
  readonly account: Account;
  readonly rpc: Pick<Rpc, "status" | "fees" | "account" | "submit" | "transaction">;
  /** The node's address, for messages. */
  readonly baseUrl: string;
  readonly follow: FollowOptions;
}

/** Long enough for a busy chain. A transaction that is not ordered by then expires. */
const EXPIRY_HEIGHTS = 512;
/** The state of a node that lags more than this is too old to check a command against. */
const LAG_HEIGHTS_MAX = 16;

/** Returns the output and the exit code. Throws CommandFailure if nothing was sent or the outcome is unknown. */
export async function runBuilderOperation(
  given: BuilderOperation,
): Promise<{ readonly output: Readonly<Record<string, unknown>>; readonly exitCode: number }> {
  const { command, genesis, account, rpc } = given;
  const { name } = command;
  const at = await readSender(given);
  const operations = [operationOf(command, account.id)];
  const request = { genesis, operations, available: at.available };
  const feeMax = await advisedOffer(rpc, request);
  requireFeasible(given, { ...at, feeMax });
  if (name === "register") await requireRecipient(given, at);
  const nonce = takeNonce(account.id, at.nonces);
  const terms = {
    account: withRandomSignatures(account) ?? account,
    chainId: chainIdOf(genesis),
    nonce,
    expiryHeight: Height.plus(at.height, EXPIRY_HEIGHTS),
    operations,
  };
  function sign(offer: bigint): PreparedTransaction {
    const signed = signOpen({ ...terms, feeMax: offer });
    if (!signed.ok) throw usageFailure(`the ${name} cannot be encoded (${signed.reason}); check --bond`);
    return signed.transaction;
  }
  const { result, transaction } = await followOffers(risingOffers(rpc, { request, first: feeMax, sign }), given.follow);
  const { hash } = transaction;
  if (result.type !== "executed") throw new CommandFailure("environment", `${name} ${hash}: ${messageFor(result)}${outlookOf(result)}`);
  const { height, code, codeName, operationCodes, operationCodeNames } = result.status;
  const failure = failureOf(result.status);
  const output = { command: name, builder: account.id, hash, height, code, codeName, operationCodes, operationCodeNames };
  return code === 0 ? { output, exitCode: EXIT_CODES.ok } : { output: { ...output, failure }, exitCode: EXIT_CODES.usage };
}

/** Explains how to open and fund an account. */
export function openingAdvice(feeAsset: number): string {
  return `any funded account can open it: one transaction with the operations openAccount (this account, asset ${feeAsset}) and transfer (the bond and some for fees), in this order; a transfer to an account that is not open fails`;
}

interface SenderState {
  readonly nonces: NonceWindow;
  /** Last executed height of the node that answered. */
  readonly height: Height;
  readonly available: bigint;
  readonly builder: AccountStatus["builder"];
}

async function readSender({ rpc, genesis, account, baseUrl }: BuilderOperation): Promise<SenderState> {
  const { feeAsset } = genesis.parameters;
  const [status, record] = [await rpc.status(), await rpc.account({ account: account.id, asset: feeAsset }, { nonces: 0 })];
  if (!status.ok) throw failed(baseUrl, status.failure);
  if (!record.ok) throw failed(baseUrl, record.failure);
  const chainId = chainIdOf(genesis);
  if (status.value.chainId !== chainId) {
    throw usageFailure(`${baseUrl} is a node of chain ${status.value.chainId}, genesis is of ${chainId}; check --rpc`);
  }
  requireCaughtUp(status.value, baseUrl);
  const { available, nonces, builder } = record.value;
  const height = status.value.executedHeight;
  if (available === undefined || nonces === undefined) {
    const where = `at height ${height}, says ${baseUrl}, account ${account.id} is not open in the chain's fee asset ${feeAsset}`;
    throw usageFailure(`${where}; ${openingAdvice(feeAsset)}`);
  }
  return { nonces, height, available, builder };
}

/** A node that is behind has outdated balances and nonces. */
function requireCaughtUp({ executedHeight, isCatchingUp, isValidator, peers }: NodeStatus, baseUrl: string): void {
  const advice = "wait until it has caught up, or give --rpc URL of another node of the chain";
  const isAlone = isValidator === false && peers?.count === 0;
  if (isAlone) throw new CommandFailure("environment", `${baseUrl} is at height ${executedHeight} and has no peers; ${advice}`);
  const highest = peers?.finalHeightMax ?? 0;
  if (isCatchingUp !== true && highest <= executedHeight + LAG_HEIGHTS_MAX) return;
  const where = highest > executedHeight ? `at height ${executedHeight} of ${highest} or more` : `at height ${executedHeight}`;
  throw new CommandFailure("environment", `${baseUrl} is still catching up with the chain, ${where}; ${advice}`);
}

/** Refuses what the account's state shows would fail. If the node reports nothing about builders, the chain decides. */
function requireFeasible(
  { command, genesis }: BuilderOperation,
  { available, builder, height, feeMax }: SenderState & { readonly feeMax: bigint },
): void {
  const unsent = "; nothing was sent";
  if (command.name === "register") {
    const { builderBondMin } = genesis.parameters;
    const held = builder === undefined || builder === "none" ? 0n : builder.bond;
    if (builder !== undefined && held + command.bond < builderBondMin) {
      const sum = held === 0n ? `--bond ${command.bond} is` : `--bond ${command.bond} on top of ${held} is`;
      throw usageFailure(`${sum} below this chain's minimum bond, ${builderBondMin}: it needs ${builderBondMin - held}${unsent}`);
    }
    const needed = command.bond + feeMax;
    if (available >= needed) return;
    throw usageFailure(`the account has ${available}; bond and fee are ${needed}: transfer the difference to it${unsent}`);
  }
  if (builder === undefined) return;
  if (builder === "none") throw usageFailure(`the account is not a builder at height ${height}: register it first${unsent}`);
  const { unbondingHeight } = builder;
  if (command.name === "unbond") {
    if (unbondingHeight === undefined) return;
    throw usageFailure(`it has unbonded at height ${unbondingHeight} already; ${withdrawText(unbondingHeight)}${unsent}`);
  }
  if (unbondingHeight === undefined) throw usageFailure(`the builder has not unbonded: unbond first${unsent}`);
  if (height + 1 >= withdrawableAt(unbondingHeight)) return;
  throw usageFailure(`the bond is locked (bondLocked); ${withdrawText(unbondingHeight)}, the chain is at ${height}${unsent}`);
}

const withdrawText = (unbondingHeight: Height): string => `withdraw works from height ${withdrawableAt(unbondingHeight)} on`;

/** An account that is not open cannot receive fees, so the builder would never gain by a bid. */
async function requireRecipient({ command, genesis, account, rpc, baseUrl }: BuilderOperation, { height }: SenderState): Promise<void> {
  if (command.name !== "register" || command.recipient === undefined || command.recipient === account.id) return;
  const { feeAsset } = genesis.parameters;
  const record = await rpc.account({ account: command.recipient, asset: feeAsset });
  if (!record.ok) throw failed(baseUrl, record.failure);
  if (record.value.available !== undefined) return;
  const what = `--recipient ${command.recipient} is not open in the chain's fee asset ${feeAsset} at height ${height}`;
  throw usageFailure(
    `${what}: no fee could go there, and the builder would never bid; have it opened by openAccount first; nothing was sent`,
  );
}

function operationOf(command: BuilderCommand, self: AccountId): Operation {
  if (command.name === "unbond") return builderUnbond();
  if (command.name === "withdraw") return builderWithdraw();
  const { bond, recipient, endpoint } = command;
  const [first = 0, second = 0, third = 0, fourth = 0] = (endpoint?.address ?? "").split(".").map(Number);
  const published = endpoint === undefined ? undefined : { ipv4: [first, second, third, fourth] as const, port: endpoint.port };
  return builderRegister({ feeRecipient: recipient ?? self, bond, endpoint: published });
}

/** Names and explains the failure of the one operation, or of the whole transaction. */
function failureOf({ code, operationCodes }: Pick<ExecutedStatus, "code" | "operationCodes">): Readonly<Record<string, string>> {
  const failed = operationCodes.find((each) => each !== 0);
  const name = createCodeNames([builders])(failed ?? code);
  const { meaning, advice } =
    failed === undefined
      ? TRANSACTION_CODE_DESCRIPTIONS[name as TransactionCodeName]
      : { ...OPERATION_CODE_DESCRIPTIONS, ...BUILDER_CODE_DESCRIPTIONS }[name as OperationCodeName | BuilderCodeName];
  return { name, meaning, advice };
}

function failed(baseUrl: string, failure: RpcFailure): CommandFailure {
  return new CommandFailure("environment", `${baseUrl} does not respond like a node (${failure.type}); check --rpc, or try another node`);
}

const outlookOf = ({ mayHappenUntil }: Outlook): string =>
  typeof mayHappenUntil === "number" ? `; it may still happen until height ${mayHappenUntil}` : "";

function messageFor(result: Exclude<FollowResult, { readonly type: "executed" }>): string {
  switch (result.type) {
    case "dropped":
      return `was dropped (${result.refusal.code}): ${result.refusal.advice}`;
    case "deadline":
      return "is not final yet; look it up by its hash before you send another one";
    case "aborted":
      return "was given up";
    case "failed":
      return "message" in result.failure ? String(result.failure.message) : `failed (${result.failure.type})`;
    default:
      return result satisfies never;
  }
}
