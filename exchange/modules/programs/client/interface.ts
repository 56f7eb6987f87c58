/** The types of `createClient(…).use(program)`. */

import type { ModuleOperation, OperationOptions, ReadOptions, Receipt } from "../../../../client/modules/interface.ts";
import type { AccountId } from "../../../../types/ids.ts";
import type { MethodDescription } from "../wire/arguments.ts";

/** What a method of a program gets. */
export interface ProgramArguments {
  /** By the names in the program's description, as text: "12.5 USD", an account's id, "2030-01-31T12:00:00Z". */
  readonly args?: Readonly<Record<string, string | number | bigint | boolean>> | undefined;
  /** In place of `args`: the bytes themselves. */
  readonly input?: Uint8Array | undefined;
  /** Paid to the program before the method runs, such as "12.5 USD". Without a symbol it is in the fee asset. */
  readonly pay?: string | undefined;
}

/** What a call may cost. An unencrypted call without `fuel` is first tried at a node. An encrypted one never is. */
export interface ProgramTerms extends ProgramArguments {
  /** All of it is paid. Default: a fifth more than the trial has used, or a million for an encrypted call. */
  readonly fuel?: number | undefined;
  /** The most that the program may take for new storage slots and its timer, as a decimal of the fee asset. Default: 64 storage slots
   *  and the largest timer, and at most twice what a trial has taken and two storage slots more. With `fuel`: eight storage slots and a
   *  timer of a million fuel. */
  readonly depositMax?: string | undefined;
}

/** What `deploy` creates. */
export interface ProgramDeployment extends ProgramTerms {
  /** Unique on the chain, and for good. */
  readonly name: string;
  /** The WebAssembly, or the hash of installed code. */
  readonly code: Uint8Array | string;
}

/** What a method has returned, as one node reports it. */
export interface ProgramOutput {
  readonly output: Uint8Array;
  /** The output by the names in the program's description. Undefined if that does not describe it. */
  readonly result: Readonly<Record<string, string>> | undefined;
  readonly fuelUsed: number;
}

/** A call that was tried and taken back. */
export interface ProgramTrial extends ProgramOutput {
  /** What it would take from its caller for storage slots and a timer, such as "0.01 USD". */
  readonly deposit: string;
}

/** A call that has succeeded. The output is missing if the node keeps no events, and is cut after 256 bytes. */
export interface ProgramReceipt extends Receipt, Partial<ProgramOutput> {}

/** A program's record. */
export interface ProgramRecord {
  readonly name: string;
  /** The id of its accounts. */
  readonly account: AccountId;
  readonly code: string;
  /** It has no rights that the code does not give it. */
  readonly deployer: AccountId;
  readonly cells: number;
  /** The time of its pending timer. */
  readonly timerMs: number | undefined;
}

/** By name. The description is undefined for a method that the program does not describe. */
export type ProgramMethods = ReadonlyMap<string, MethodDescription | undefined>;

/** What `use(program)` adds to a client. A program is named by its name or its account. The methods throw ClientError. */
export interface ProgramClient {
  /** Uploads and installs code unless the chain has it, and returns its hash. Code that the chain would refuse, such as a plain
   *  build of Rust, is adapted first, and the hash is that of the result. */
  upload(code: Uint8Array, options?: OperationOptions): Promise<string>;
  /** Uploads the code if need be, creates a program from it, and runs its `init`. */
  deploy(deployment: ProgramDeployment, options?: OperationOptions): Promise<Receipt & Pick<ProgramRecord, "name" | "account" | "code">>;
  /** Runs a method. If it fails, the error has the program's reason. If a trial fails, nothing is sent. */
  call(program: string, method: string, terms?: ProgramTerms, options?: OperationOptions): Promise<ProgramReceipt>;
  /** The same unsent, for `client.send`, which links it to other operations. It counts as encrypted if the chain can encrypt. */
  operation(program: string, method: string, terms?: ProgramTerms): Promise<ModuleOperation>;
  /** Runs a method at one node, without effects or fees. The caller is this client's account unless another is named. */
  view(
    program: string,
    method: string,
    given?: ProgramArguments & { readonly caller?: string | undefined },
    options?: ReadOptions,
  ): Promise<ProgramTrial>;
  /** Proven under a certified state root. Undefined: it is proven that there is no such program. */
  show(program: string, options?: ReadOptions): Promise<(ProgramRecord & { readonly height: number }) | undefined>;
  /** All programs, as one node reports them. */
  list(options?: ReadOptions): Promise<readonly ProgramRecord[]>;
  /** As one node reports them. */
  methods(program: string, options?: ReadOptions): Promise<ProgramMethods>;
  /** The proven 64 bytes under a key of 64 hex digits. Undefined: it is proven that there are none. */
  cell(program: string, key: string, options?: ReadOptions): Promise<Uint8Array | undefined>;
  /** The installed code with this hash, checked against it. Undefined: the node has none. */
  code(hash: string, options?: ReadOptions): Promise<Uint8Array | undefined>;
}
