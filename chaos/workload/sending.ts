/** Helpers that all kinds of traffic share: composing, signing and sending a transaction, and remembering recent ones to copy. */

import { hashTransaction } from "../../crypto/hashes.ts";
import { type AccountId, type ChainId, Height, type TransactionHash } from "../../types/ids.ts";
import { OPERATION_FLAG_LINKED, OPERATION_KINDS, type Operation, type OperationKind } from "../../types/transactions/transaction.ts";
import type { Stream } from "../trace/streams.ts";
import { type Actor, type Cast, type Client, FEE_ASSET, feeOf, SECOND_ASSET } from "./genesis.ts";
import type { Outcome, SimulatedClient } from "./simulated_client.ts";
import { encodeTransaction } from "./transaction_bytes.ts";

export interface WorkloadBase {
  readonly cast: Cast;
  readonly chainId: ChainId;
  readonly stream: Stream;
  readonly simulatedClient: SimulatedClient;
  /** CM1: an ordinary transaction offers so many times the fixed fee. */
  readonly offerFactor: number;
  /** The chain has `reserve` from its first block on. */
  readonly hasReservations: boolean;
  /** No new transaction starts from this time on. */
  readonly stopsAtUs: number;
  /** Recently sent transactions, newest last. */
  readonly recent: Composed[];
  /** What an offer must cover. */
  readonly gasOf: (slots: readonly Operation[]) => number;
}

export interface Composed {
  readonly bytes: Uint8Array;
  readonly hash: TransactionHash;
  readonly expiryHeight: Height;
  readonly nonce: number;
}

/** Overrides for an ordinary transaction. A nonce given here does not advance the account's counter. */
export interface Changes {
  readonly nonce?: number;
  readonly expiryHeight?: Height;
  readonly feeMax?: bigint;
  readonly chainId?: ChainId;
}

export interface SendOptions {
  readonly atUs: number;
  readonly validator?: number;
  readonly refusalsMax?: number;
  readonly onDone?: (outcome: Outcome) => void;
}

export const ZERO_ACCOUNT = "0".repeat(64) as AccountId;
/** Transactions that may be copied later. */
const RECENT_MAX = 128;
/** The lifetime of an ordinary transaction in heights, longer than any run. */
const EXPIRES_IN = 10_000_000;
const EXPIRES_SOON: readonly [number, number] = [3, 40];
const SOON_CHANCE = 0.05;

/** An operation of the named kind; fields not given are zero. */
export function operation(kind: OperationKind, fields: Partial<Operation> = {}): Operation {
  return { kind: OPERATION_KINDS[kind], flags: 0, index: 0, asset: 0, account: ZERO_ACCOUNT, amount: 0n, reference: 0, ...fields };
}

/** Links each operation to the next, so that they succeed or fail together. */
export function linked(operations: readonly Operation[]): Operation[] {
  return operations.map((each, index) => (index === operations.length - 1 ? each : { ...each, flags: OPERATION_FLAG_LINKED }));
}

export function compose(workload: WorkloadBase, actor: Actor, operations: readonly Operation[], changes: Changes = {}): Composed {
  const { stream, simulatedClient } = workload;
  const nonce = changes.nonce ?? actor.nonce++;
  const lifetime = stream.chance(SOON_CHANCE) ? stream.between(...EXPIRES_SOON) : EXPIRES_IN;
  const expiryHeight = changes.expiryHeight ?? Height.of(simulatedClient.finalHeight + lifetime);
  const { feeMax = BigInt(workload.offerFactor * feeOf(workload.gasOf(operations))), chainId = workload.chainId } = changes;
  const bytes = encodeTransaction({ chainId, sender: actor.account, nonce, expiryHeight, feeMax, operations }, actor.sign);
  return { bytes, hash: hashTransaction(bytes), expiryHeight, nonce };
}

/** Sends a composed transaction and tracks it. */
export function send(workload: WorkloadBase, client: Client, composed: Composed, options: SendOptions): void {
  const { atUs, ...rest } = options;
  workload.simulatedClient.send({ client: client.index, ...composed, ...rest }, atUs);
  workload.recent.push(composed);
  if (workload.recent.length > RECENT_MAX) workload.recent.shift();
}

/** Sends a copy without tracking it. */
export function copy(
  workload: WorkloadBase,
  client: Client,
  bytes: Uint8Array,
  options: { readonly atUs: number; readonly validator?: number },
): void {
  const { atUs, ...rest } = options;
  workload.simulatedClient.sendOnce({ client: client.index, bytes, ...rest }, atUs);
}

/** Picks another client, which holds FEE_ASSET and SECOND_ASSET. */
export function partnerOf({ cast, stream }: WorkloadBase, client: Client): Client {
  const { clients } = cast;
  return clients.length === 1 ? client : (clients[(client.index + stream.between(1, clients.length - 1)) % clients.length] as Client);
}

/** Picks the payee: a partner, or the client's own wild account if it is the only client. */
export function payeeOf(workload: WorkloadBase, client: Client): Actor {
  const partner = partnerOf(workload, client);
  return partner === client ? client.wild : partner.main;
}

/** A transfer that succeeds as long as the client has money. */
export function transferTo(workload: WorkloadBase, payee: Pick<Actor, "account">, fields: Partial<Operation> = {}): Operation {
  const { stream } = workload;
  const asset = stream.chance(0.6) ? FEE_ASSET : SECOND_ASSET;
  return operation("transfer", { asset, account: payee.account, amount: BigInt(stream.between(1, 1_000)), ...fields });
}
