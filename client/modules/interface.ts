/** The types of a module's client, computed from the module's declaration. */

import type { BlockHeader } from "../../types/blocks/block.ts";
import type { AccountId, Height, TimestampMs, TransactionHash } from "../../types/ids.ts";
import type { Fields, ModuleApi, QueryApi, TableApi, Values } from "../../types/modules/declaration.ts";
import type { InferShape, Shape } from "../../types/schema/index.ts";
import type { ExecutedStatus } from "../answers.ts";
import type { Exposure } from "../exposure.ts";
import type { FeeOptions } from "../fees.ts";
import type { Part } from "../joining.ts";
import type { PreparedTransaction } from "../open.ts";
import type { WantedOrder } from "../rpc.ts";
import type { Failure } from "./failures.ts";

export interface WaitOptions {
  /** False returns as soon as one node reports the result, without waiting a few blocks for its proof. */
  readonly prove?: boolean | undefined;
  readonly signal?: AbortSignal | undefined;
}

export interface OperationOptions extends WaitOptions, FeeOptions {
  /** Encrypts the transaction, so that nobody can read it before its position is final. Default: true if the chain supports it. */
  readonly sealed?: boolean | undefined;
  /** For cancels, oracle reports and takeovers, which nodes admit even when they are overloaded. The transaction is not sealed, its
   *  operations succeed or fail each alone, and it does not wait behind this client's other calls. */
  readonly urgent?: boolean | undefined;
  /** A sealed transaction pays for at least three operations, so that its fee does not reveal how many it has. False pays only for those. */
  readonly padded?: boolean | undefined;
  /** The number of blocks after which the transaction can no longer be ordered. From 1 to 1,024; default: 300, and at random
   *  up to 555 if it is not sealed. */
  readonly expiresAfter?: number | undefined;
  /** False gives the call a transaction, and so a hash, of its own. Default: it shares one with the client's other calls that wait, unless
   *  it has an option about its own transaction. An object, even `{}`, lets it share also with `onSigned`, or if the client does not join. */
  readonly join?: false | JoinOptions | undefined;
  /** Is awaited before the transaction is submitted. Store `bytes` here, and pass them to `resume` after a crash. For an unencrypted
   *  transaction it is called again, with the same nonce, if no node took it because its offer was too low, and with a new nonce after it
   *  has failed for too little gas. With `join`, store `part` too; it is then also called again, with the same
   *  nonce, after the `onSigned` of another call in the transaction has thrown. */
  readonly onSigned?: ((transaction: PreparedTransaction & Pick<ResumeOptions, "part">) => unknown) | undefined;
}

export interface ResumeOptions extends WaitOptions {
  /** A call's slots in a transaction that it shares with others, as `onSigned` got them. The result is then that of these slots. */
  readonly part?: Part | undefined;
  /** False says that a transaction without `part` is one call's own. Otherwise it is `resultLost` if only some of its slots have
   *  succeeded, since the failure may be another call's. */
  readonly join?: false | undefined;
}

export interface JoinOptions {
  /** Calls that are made in one turn of the event loop with the same object always share a transaction, such as an order and its stop. */
  readonly group?: object | undefined;
  /** Is called just before the first `onSigned` of any call in the transaction. If it throws or rejects, the others are signed without this
   *  call, also those of its `group`. */
  readonly check?: (() => void) | undefined;
}

export interface TransactionOptions extends OperationOptions {
  /** False lets each operation succeed or fail alone. Default: all succeed or none does. */
  readonly atomic?: boolean | undefined;
  /** Signs with this nonce and not the next free one. Of all transactions with one sender and nonce, at most one is ever executed. */
  readonly nonce?: number | undefined;
  /** For extensions: the slots that an encrypted order would need more if it had a deposit. With it, even 0, the deposit does not show in
   *  the envelope or in any request (CL47). Cold money is then revived only for `debits`. */
  readonly spareSlots?: number | undefined;
  /** For extensions: the order that the operations place, whose status then comes with the proof (CL28). */
  readonly order?: WantedOrder | undefined;
  /** For extensions: gets a node's report of the result while the call waits for its proof, unless that request asks for `order`. */
  readonly onReported?: ((result: OperationResult) => void) | undefined;
  /** For extensions: gets the version of the transaction that was executed, or else the last one that was signed (FE17). */
  readonly onFollowed?: ((transaction: PreparedTransaction) => void) | undefined;
  /** For extensions: the numbers of the assets that modules will take from the sender. Its cold money in them is revived first (CS14). */
  readonly debits?: readonly number[] | undefined;
  /** For extensions: result codes that neither the kernel nor a declaration names. */
  readonly codes?: Readonly<Record<string, { readonly code: number; readonly meaning: string; readonly advice: string }>> | undefined;
}

/** The values of fields as a caller gives them: an account is a plain string. */
export type Input<F extends Fields> = { readonly [K in keyof Values<F>]: Values<F>[K] extends AccountId ? string : Values<F>[K] };

/** An operation of a module that is not sent yet, for `send`. */
export interface ModuleOperation<A extends ModuleApi = ModuleApi> {
  readonly api: A;
  readonly name: string;
  readonly input: unknown;
}

/** A class, because the compiler then knows that a copy lacks the method. */
declare class Provable {
  /** After `prove: false`: waits for the proof, and returns the proven receipt. Throws ClientError like `resume`, also if the transaction
   *  is proven to have failed. A copy of the receipt lacks this method. */
  prove(options?: Pick<WaitOptions, "signal">): Promise<Receipt>;
}

/** A transaction that is final and executed. */
export interface Receipt {
  readonly type: "executed";
  readonly hash: TransactionHash;
  readonly height: Height;
  /** With the sender and an operation's index, it identifies a pending transfer. */
  readonly nonce: number;
  /** If other calls share the transaction: this call's slots in it. `results` and the codes of `status` are of these alone. */
  readonly part?: Part;
  /** "ok" or the name of the error, for each operation that was given. Empty if none ran. */
  readonly results: readonly string[];
  /** For each operation that was given: its reply, if it declares one and has succeeded. They are proven unless `proven` is "none". */
  readonly replies?: readonly unknown[];
  /** The first of `replies`. */
  readonly reply?: unknown;
  /** What the validators certified. result: the block and the result codes. inclusion: only the block, because the chain does not commit
   *  to results. none: nothing, because of `prove: false`. */
  readonly proven: "result" | "inclusion" | "none";
  /** The node's own receipt, with one code for each 64-byte slot. */
  readonly status: ExecutedStatus;
}

/** OL6: a receipt whose proof can be had later. */
export interface ProvableReceipt extends Receipt, Provable {}

/** executed: the transaction is final and its fee is paid; `reason` is a declared error or one of the kernel's. notSent: nothing was signed. unfinished:
 *  it was signed and has no result; `mayHappenUntil` says whether it may still be executed, so check that before you send the operation again. */
export type OperationResult<Error extends string = never, Reply = unknown> =
  | (ProvableReceipt & { readonly ok: true } & (unknown extends Reply ? unknown : { readonly reply: Reply }))
  | (ProvableReceipt & {
      readonly ok: false;
      readonly mayBePublic?: Exposure["mayBePublic"];
      readonly reason: Error | (string & {});
      readonly meaning?: string | undefined;
      readonly advice: string;
    })
  | (Failure & { readonly type: "notSent" })
  | {
      readonly ok: false;
      readonly type: "unfinished";
      /** The code of a node's refusal, or "deadline", "aborted", "unanswered" or "unproven". "noReply": it has succeeded, and no node has its reply. */
      readonly reason: string;
      readonly advice: string;
      /** For `client.resume`. */
      readonly transaction: PreparedTransaction;
      /** The last block in which it may be executed. See `ClientError`. */
      readonly mayHappenUntil: Height | "never";
      readonly isRejected?: boolean;
      readonly mayBePublic?: Exposure["mayBePublic"];
    };

export interface ReadOptions {
  /** Waits for a state that includes this block. Default: the block of this client's last transaction. */
  readonly minHeight?: number | undefined;
  /** For `read`, tables and queries before a cancel: by default they then wait only for transactions whose results were proven. */
  readonly urgent?: boolean | undefined;
  readonly signal?: AbortSignal | undefined;
}

export interface ProvenReadOptions extends ReadOptions {
  /** Includes every block that was final when the call began, whoever wrote it. That takes a `barrier`, and usually an account. */
  readonly linearizable?: boolean | undefined;
}

export interface QueryOptions extends ProvenReadOptions {
  /** For an application with a database: runs the query here, on pages that a certified state root proves. Default: the output is one
   *  node's word. */
  readonly prove?: boolean | undefined;
}

/** `height`: the value describes the state after this block. */
export type ReadResult<Value> = { readonly ok: true; readonly value: Value; readonly height: Height } | Failure;
/** `header`: the certified header that names the state root. */
export type ProofResult<Value> =
  { readonly ok: true; readonly value: Value; readonly height: Height; readonly header: BlockHeader } | Failure;

export interface TablePage<T extends TableApi = TableApi> {
  readonly entries: readonly { readonly key: Values<T["key"]["fields"]>; readonly value: Values<T["value"]["fields"]> }[];
  /** Give it as `after` for the next page; undefined on the last one. */
  readonly next: string | undefined;
}

export interface TableClient<T extends TableApi = TableApi> {
  /** As one node reports it; undefined if the table has no such key. */
  get(key: Input<T["key"]["fields"]>, options?: ReadOptions): Promise<ReadResult<Values<T["value"]["fields"]> | undefined>>;
  /** As one node reports it. `prefix`, in an ordered table: the values of the key's first fields. `count`: 1 to 100; default: 50. */
  list(
    page?: {
      readonly prefix?: Partial<Input<T["key"]["fields"]>> | undefined;
      readonly after?: string | undefined;
      readonly count?: number | undefined;
    },
    options?: ReadOptions,
  ): Promise<ReadResult<TablePage<T>>>;
  /** Verified against a state root that the validators certified; undefined if the key is proven absent. */
  prove(key: Input<T["key"]["fields"]>, options?: ProvenReadOptions): Promise<ProofResult<Values<T["value"]["fields"]> | undefined>>;
}

export interface EventFilter<F extends Fields = Fields> {
  /** The value of one field that is declared with `t.indexed`. */
  readonly where?: Partial<Input<F>> | undefined;
  /** Only the events of this block. */
  readonly height?: number | undefined;
  /** `next` of the page before. */
  readonly before?: string | undefined;
  /** 1 to 100; default: 50. */
  readonly count?: number | undefined;
}

export interface EventPage<F extends Fields = Fields> {
  /** Newest first. */
  readonly events: readonly {
    readonly height: Height;
    readonly index: number;
    readonly timeMs: TimestampMs;
    /** Undefined: a hook of the block emitted it. */
    readonly transaction: TransactionHash | undefined;
    readonly fields: Values<F>;
  }[];
  /** Give it as `before` for the next page; undefined on the last one. */
  readonly next: string | undefined;
  /** The node does not have earlier events. */
  readonly fromHeight: Height;
}

export type OperationMethod<F extends Fields = Fields, Error extends string = never, Reply = unknown> = (
  input: Input<F>,
  options?: OperationOptions,
) => Promise<OperationResult<Error, Reply>>;

type ReplyOf<A, Operation> = A extends { readonly replies?: infer R }
  ? Operation extends keyof NonNullable<R>
    ? ShapeValue<NonNullable<R>[Operation]>
    : unknown
  : unknown;
type ShapeValue<S> = S extends Shape ? (string extends keyof S ? unknown : InferShape<S>) : unknown;

/** The output is undefined if the query found nothing. */
export interface QueryMethod<Q extends QueryApi = QueryApi> {
  (input: Input<Q["input"]>, options: QueryOptions & { readonly prove: true }): Promise<ProofResult<InferShape<Q["output"]> | undefined>>;
  (input: Input<Q["input"]>, options?: QueryOptions): Promise<ReadResult<InferShape<Q["output"]> | undefined>>;
}

export type EventMethod<F extends Fields = Fields> = (filter?: EventFilter<F>, options?: ReadOptions) => Promise<ReadResult<EventPage<F>>>;

export type ModuleClient<A extends ModuleApi> = {
  readonly [K in keyof A["operations"]]: OperationMethod<A["operations"][K]["fields"], keyof A["errors"] & string, ReplyOf<A, K>>;
} & { readonly [K in keyof A["tables"]]: TableClient<A["tables"][K]> } & {
  readonly [K in keyof A["queries"]]: QueryMethod<A["queries"][K]>;
} & {
  readonly events: { readonly [K in keyof A["events"]]: EventMethod<A["events"][K]["fields"]> };
  /** Each returns its operation unsent, for `send`. */
  readonly operations: { readonly [K in keyof A["operations"]]: (input: Input<A["operations"][K]["fields"]>) => ModuleOperation<A> };
};
