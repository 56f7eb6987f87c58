/** The types of a module's client, computed from the module's declaration. */

import type { BlockHeader } from "../../types/blocks/block.ts";
import type { Height, TimestampMs, TransactionHash } from "../../types/ids.ts";
import type { Fields, ModuleApi, QueryApi, TableApi, Values } from "../../types/modules/declaration.ts";
import type { InferShape } from "../../types/schema/index.ts";
import type { Operation } from "../../types/transactions/transaction.ts";
import type { ExecutedStatus } from "../answers.ts";
import type { Outlook } from "../follow.ts";
import type { PreparedTransaction } from "../open.ts";
import type { Failure } from "./failures.ts";

export interface OperationOptions {
  /** Encrypts the transaction, so that nobody can read it before its position is final. */
  readonly sealed?: boolean | undefined;
  readonly signal?: AbortSignal | undefined;
}

export interface TransactionOptions extends OperationOptions {
  /** False lets each operation succeed or fail alone. Left out: all succeed or none does. */
  readonly atomic?: boolean | undefined;
}

/** An operation of a module that is not sent yet, for `send`. */
export interface ModuleOperation<A extends ModuleApi = ModuleApi> {
  readonly api: A;
  readonly name: string;
  readonly input: unknown;
}

interface Executed {
  readonly type: "executed";
  readonly hash: TransactionHash;
  readonly height: Height;
  /** "ok" or the name of the error, for each operation that was given. Empty if none ran. */
  readonly results: readonly string[];
  /** The receipt as the node reports it, with one code for each 64-byte slot. */
  readonly status: ExecutedStatus;
}

/** executed: the transaction is final and its fee is paid; `reason` is a declared error or one of the kernel's. notSent: nothing was signed. unfinished:
 *  it was signed and has no result; `mayHappenUntil` says whether it may still be executed, so check that before you send the operation again. */
export type OperationResult<Error extends string = never> =
  | (Executed & { readonly ok: true })
  | (Executed & { readonly ok: false; readonly reason: Error | (string & {}); readonly advice: string })
  | (Failure & { readonly type: "notSent" })
  | (Outlook & {
      readonly ok: false;
      readonly type: "unfinished";
      /** The code of a node's refusal, or "deadline", "aborted" or "unanswered". */
      readonly reason: string;
      readonly advice: string;
      readonly transaction: PreparedTransaction;
    });

export interface ReadOptions {
  /** Waits for a state that includes this block. Left out: the block of this client's last transaction. */
  readonly minHeight?: number | undefined;
  readonly signal?: AbortSignal | undefined;
}

/** `height`: the value describes the state after this block. */
export type ReadResult<Value> = { readonly ok: true; readonly value: Value; readonly height: Height } | Failure;
/** `header`: the certified header that names the state root. */
export type ProofResult<Value> =
  | { readonly ok: true; readonly value: Value; readonly height: Height; readonly header: BlockHeader }
  | Failure;

export interface TablePage<T extends TableApi = TableApi> {
  readonly entries: readonly { readonly key: Values<T["key"]["fields"]>; readonly value: Values<T["value"]["fields"]> }[];
  /** Give it as `after` for the next page; undefined on the last one. */
  readonly next: string | undefined;
}

export interface TableClient<T extends TableApi = TableApi> {
  /** As one node reports it; undefined if the table has no such key. */
  get(key: Values<T["key"]["fields"]>, options?: ReadOptions): Promise<ReadResult<Values<T["value"]["fields"]> | undefined>>;
  /** As one node reports it. `count`: 1 to 100; left out: 50. */
  list(
    page?: { readonly after?: string | undefined; readonly count?: number | undefined },
    options?: ReadOptions,
  ): Promise<ReadResult<TablePage<T>>>;
  /** Verified against a state root that the validators certified; undefined if the key is proven absent. */
  prove(key: Values<T["key"]["fields"]>, options?: ReadOptions): Promise<ProofResult<Values<T["value"]["fields"]> | undefined>>;
}

export interface EventFilter<F extends Fields = Fields> {
  /** The value of one field that is declared with `t.indexed`. */
  readonly where?: Partial<Values<F>> | undefined;
  /** Only the events of this block. */
  readonly height?: number | undefined;
  /** `next` of the page before. */
  readonly before?: string | undefined;
  /** 1 to 100; left out: 50. */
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

export type OperationMethod<F extends Fields = Fields, Error extends string = never> = (
  input: Values<F>,
  options?: OperationOptions,
) => Promise<OperationResult<Error>>;

/** The output is undefined if the query found nothing. */
export type QueryMethod<Q extends QueryApi = QueryApi> = (
  input: Values<Q["input"]>,
  options?: ReadOptions,
) => Promise<ReadResult<InferShape<Q["output"]> | undefined>>;

export type EventMethod<F extends Fields = Fields> = (filter?: EventFilter<F>, options?: ReadOptions) => Promise<ReadResult<EventPage<F>>>;

export type ModuleClient<A extends ModuleApi> = {
  readonly [K in keyof A["operations"]]: OperationMethod<A["operations"][K]["fields"], keyof A["errors"] & string>;
} & { readonly [K in keyof A["tables"]]: TableClient<A["tables"][K]> } & {
  readonly [K in keyof A["queries"]]: QueryMethod<A["queries"][K]>;
} & {
  readonly events: { readonly [K in keyof A["events"]]: EventMethod<A["events"][K]["fields"]> };
  /** Each returns its operation unsent, for `send`. */
  readonly operations: { readonly [K in keyof A["operations"]]: (input: Values<A["operations"][K]["fields"]>) => ModuleOperation<A> };
};

export interface Client {
  /** Returns this client with one more member, which has the module's name. */
  use<A extends ModuleApi>(api: A): this & { readonly [K in A["name"]]: ModuleClient<A> };
  /** Sends operations of modules, and of the kernel such as `transfer(…)`, in one transaction, and waits until it is final. */
  send(operations: readonly (ModuleOperation | Operation)[], options?: TransactionOptions): Promise<OperationResult>;
}
