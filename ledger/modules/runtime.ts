/** Runs the declared modules of one state: their operations (MK4, MK5), their hooks (MK14) and their events (MK13). */

import type { ExecutionResult } from "../../types/application.ts";
import { concatBytes } from "../../types/bytes.ts";
import { ssz } from "../../types/codec.ts";
import type { TransactionHash } from "../../types/ids.ts";
import { HOOK_WORK_MAX } from "../../types/modules/costs.ts";
import type { ModuleApi } from "../../types/modules/declaration.ts";
import { decodePayload } from "../../types/modules/layout.ts";
import { MODULE_ID_MAX } from "../../types/modules/limits.ts";
import { LONG_KINDS } from "../../types/modules/long_operation.ts";
import { MODULE_CODES } from "../../types/modules/result_codes.ts";
import { moduleAccountOf } from "../../types/modules/table_layout.ts";
import { FREE_NONCE_MIN, type KeySharing } from "../../types/sealing/key_holder.ts";
import { PRIORITY_KEY_LENGTH_MAX, type Priority, type PriorityClaim } from "../../types/transactions/priority.ts";
import type { ValidatorSet } from "../../types/votes/validator_set.ts";
import { copyWords } from "../bank/amounts.ts";
import { MovementJournal } from "../bank/movement_journal.ts";
import type { LedgerState } from "../ledger_state.ts";
import { ID_WORDS, idWords } from "../tables/record_layout.ts";
import { PAYLOAD } from "../transactions/transaction_bytes.ts";
import type { TransactionReader } from "../transactions/transaction_reader.ts";
import type { LegacyWork } from "../work/interface.ts";
import { legacyWorkOf } from "../work/module_work.ts";
import { keyResolverOf } from "./account_keys.ts";
import type { Callee, DeclaredModules } from "./callbacks.ts";
import { createCachedVerifier, type VerifyHook } from "./certificates.ts";
import type { BlockInfo, EncodedOperation } from "./context.ts";
import { EventLog, rootOfEvents } from "./event_log.ts";
import { type Callable, Frame } from "./frame.ts";
import { FramedCallee } from "./framed_callee.ts";
import { hashedSetOf } from "./hashed_set.ts";
import type { PendingOperation } from "./interface.ts";
import { FEE_LIMIT } from "./limits.ts";
import { Membership } from "./membership.ts";
import type { Environment, ModuleInstance } from "./module_instance.ts";
import { type ProofOwner, Proofs } from "./proofs.ts";
import type { CallRunner, Issuer } from "./remote.ts";
import type { Tenancy } from "./tenancy.ts";
import { transferGuardOf } from "./transfer_guard.ts";

export class ModuleRuntime implements DeclaredModules {
  readonly frame = new Frame();
  readonly environment: Environment;
  readonly proofs: Proofs;
  /** MK45: does any active module have an operation with a proof? */
  hasProofs = false;
  /** MK32: undefined while they are those of genesis. */
  changedValidators: (() => ValidatorSet | undefined) | undefined;
  /** MK25: undefined on a chain without rent. */
  tenancy: Tenancy | undefined;
  /** Does any module have the hook `admit`? Without one, a transfer costs this one check. */
  hasAdmit = false;
  /** Told when the active modules change, and of each step that a hook runs (FE14). */
  meter: { install(): void; countStep(module: number): void } | undefined;
  /** MK30: runs the calls of other chains. */
  calls: CallRunner | undefined;
  /** MK28: a bundle's group is running. */
  isInGroup = false;
  /** MK39: a dry run (L22) is under way. */
  isInDryRun = false;
  /** MK30: a call of another chain is running. */
  isInCall = false;
  /** MK37: whether any operation has the hook `prepaid`, and whether the running transaction has paid what those ask. */
  hasPrepaid = false;
  isPrepaid = false;
  /** MK38: counts blocks and dry runs. */
  period = 0;
  /** MK40: set while the hooks `beginBlock` run. */
  keySharing: KeySharing | undefined;
  /** Whether a module has asked for a header that certifies this block's result (MK31). */
  isHeaderRequested = false;
  /** MK28: of the running operation. */
  #certified: { readonly verify: VerifyHook; readonly payload: Uint32Array } | undefined;
  /** MK44: of the running operation, until it has asked for its validation result. */
  #proving: Readonly<{ owner: ProofOwner; instance: ModuleInstance; operation: Callable<Uint32Array, number> }> | undefined;
  #charge: (() => void) | undefined;
  #issuer: Issuer | undefined;
  readonly #state: LedgerState;
  readonly #reader: TransactionReader;
  #block: BlockInfo;
  #instances: readonly ModuleInstance[] = [];
  readonly #byId = new Array<ModuleInstance | undefined>(MODULE_ID_MAX + 1).fill(undefined);
  #admits: readonly NonNullable<ModuleInstance["admit"]>[] = [];
  #prices: readonly NonNullable<ModuleInstance["price"]>[] = [];
  #record: ModuleInstance["record"];
  #callees: readonly { readonly id: number; readonly name: string; readonly callee: Callee<unknown> }[] = [];

  constructor(state: LedgerState, reader: TransactionReader, feeAsset: number) {
    const current = (): BlockInfo => this.#block;
    const block: BlockInfo = {
      get height() {
        return current().height;
      },
      get timeMs() {
        return current().timeMs;
      },
    };
    this.#state = state;
    this.#reader = reader;
    this.#block = state.meta;
    this.proofs = new Proofs(state.options.proofVerifiers);
    const bls = createCachedVerifier(state.options.backends?.bls);
    this.environment = {
      state,
      frame: this.frame,
      feeAsset,
      validators: () => hashedSetOf(this.changedValidators?.() ?? state.options.genesis),
      membership: new Membership(state),
      block,
      sender: new Uint32Array(ID_WORDS),
      events: new EventLog(state.undo, this.frame),
      isWellFormed: (operation) => this.#findMalformed(operation) === 0,
      executeFor: (id, operation) => this.#executeFor(id, operation),
      countStep: (id) => this.meter?.countStep(id),
      isVerified: () => this.#certified?.verify(this.#certified.payload, 0, bls) === true,
      isInCall: () => this.isInCall,
      isFree: () => !this.isInCall && reader.nonce >= FREE_NONCE_MIN,
      fundsOf: (id) => this.#byId[id]?.funds,
      keySharing: () => this.keySharing,
      isProven: (job, charge) => this.#isProven(job, charge),
      isSuspended: (asset) => this.#issuer?.isSuspended(asset) === true,
    };
  }

  get block(): BlockInfo {
    return this.environment.block;
  }

  calleeOf<Callbacks>(name: string, id?: number): Callee<Callbacks> | undefined {
    for (const each of this.#callees)
      if (each.name === name && (id === undefined || each.id === id)) return each.callee as Callee<Callbacks>;
    return undefined;
  }

  calleesOf<Callbacks>(name: string): readonly Callee<Callbacks>[] {
    return this.#callees.flatMap((each) => (each.name === name ? [each.callee as Callee<Callbacks>] : []));
  }

  workOf(api: ModuleApi): LegacyWork {
    return legacyWorkOf(api, this.frame);
  }

  /** In the order of the module list. */
  get instances(): readonly ModuleInstance[] {
    return this.#instances;
  }

  install(instances: readonly ModuleInstance[]): void {
    this.#instances = instances;
    this.frame.work.isOn = this.#state.changes.pricedWork;
    for (const instance of instances) this.#byId[instance.stored.api.id] = instance;
    this.#admits = instances.flatMap(({ admit }) => admit ?? []);
    this.#prices = instances.flatMap(({ price }) => price ?? []);
    this.hasAdmit = this.#admits.length > 0;
    this.hasProofs = instances.some(({ operations }) => operations.some(({ proofOwner }) => proofOwner !== undefined));
    this.hasPrepaid = instances.some(({ operations }) => operations.some(({ prepaid }) => prepaid !== undefined));
    this.tenancy = instances.find(({ tenancy }) => tenancy !== undefined)?.tenancy;
    this.#record = instances.find(({ record }) => record !== undefined)?.record;
    const { accounts, undo } = this.#state;
    accounts.journal = this.#record && (accounts.journal ?? new MovementJournal(accounts.table, undo, this.frame.work));
    this.#callees = instances.flatMap((instance) =>
      Object.keys(instance.callbacks).map((name) => ({
        id: instance.stored.api.id,
        name,
        callee: new FramedCallee(instance, name, this.frame, this.#state.undo),
      })),
    );
    this.#issuer = this.calleeOf<Issuer>("issuer")?.callbacks;
    this.environment.membership.install(instances);
    this.#reader.resolveKey = keyResolverOf(instances);
    this.#state.payees.resolveKey = this.#reader.resolveKey;
    this.#state.payees.refusesTransfer = transferGuardOf(this);
    this.meter?.install();
  }

  instanceOf(id: number): ModuleInstance | undefined {
    return this.#byId[id];
  }

  /** What handlers see as the block: the one that is executed or tried, and between blocks the state's meta record. */
  setBlock(block: BlockInfo): void {
    this.#block = block;
  }

  /** Forgets the failures of dry runs and queries since the last block. */
  beginBlock(block: BlockInfo): void {
    this.#block = block;
    this.frame.takeFailures();
    this.frame.work.hooks.fill(0);
    this.isHeaderRequested = false;
  }

  /** MK5: runs an operation whose canonical arguments stand at the start of `payload`. */
  runOperation(
    instance: ModuleInstance,
    operation: ModuleInstance["operations"][number],
    payload: Uint32Array,
    transaction: TransactionHash,
  ): number {
    this.#enter(transaction);
    this.#certified = operation.verify && { verify: operation.verify, payload };
    this.#proving = operation.proofOwner && { owner: operation.proofOwner, instance, operation };
    const code = this.#runInScope(instance, operation, payload);
    if (code !== 0) this.#charge?.();
    this.#certified = undefined;
    this.#proving = undefined;
    this.#charge = undefined;
    this.frame.transaction = undefined;
    return code;
  }

  #isProven(bytes: Uint8Array, charge: () => void): boolean {
    if (this.#proving === undefined) throw new TypeError("only an operation in `withProof` can call isProven, and only once");
    const { owner, instance, operation } = this.#proving;
    this.#proving = undefined;
    const hook = { ...operation, metering: instance.metering && { ...instance.metering, counts: "own" as const }, run: charge };
    // GW8: a plan may have replaced the handlers that listed the job.
    const job = { owner, bytes, charge: () => void (this.#instances.includes(instance) && this.runHook(hook, undefined)) };
    if (!this.proofs.admit(job)) this.frame.abort(MODULE_CODES.workExceeded);
    charge();
    this.#charge = job.charge;
    try {
      return this.proofs.verdictOf(job);
    } catch (error) {
      // A verifier that fails has given no validation result.
      return this.frame.halt(error);
    }
  }

  /** MK30: runs operations from within a handler, as if no handler were running. Their errors halt the node, as they would then. */
  runNested<R>(run: () => R): R {
    const { frame } = this;
    frame.spendToWrite(1);
    const { transaction } = frame;
    if (this.isInCall) throw new TypeError("a call cannot run a call");
    const result = frame.suspend(() => {
      frame.access = undefined;
      frame.transaction = undefined;
      this.isInCall = true;
      try {
        return run();
      } catch (error) {
        return frame.halt(error);
      }
    });
    this.isInCall = false;
    this.#enter(transaction);
    return result;
  }

  #runInScope(instance: ModuleInstance, operation: Callable<Uint32Array, number>, payload: Uint32Array): number {
    const { frame } = this;
    const { undo } = this.#state;
    undo.open();
    const result = frame.call(operation, payload, 0);
    if (frame.code === 0 && !instance.codes.has(result))
      frame.fail(operation, "the handler returned a code that its module does not declare");
    const code = frame.code || (result as number);
    if (code === 0) undo.close();
    else undo.rollBack();
    return code;
  }

  /** MK19: runs an operation for a hook of the module with this id. */
  #executeFor(id: number, encoded: EncodedOperation): number {
    const { frame } = this;
    frame.spendToWrite(1);
    if (frame.access !== "write") throw new TypeError("only a hook can execute an operation");
    this.meter?.countStep(id);
    const malformed = this.#findMalformed(encoded);
    if (malformed !== 0) return malformed;
    const { module, operation, payload } = encoded;
    const instance = this.#byId[module] as ModuleInstance;
    if (instance.operations[operation]?.mustBeAlone === true) return MODULE_CODES.vetoed;
    if (instance.operations[operation]?.prepaid !== undefined) return MODULE_CODES.vetoed;
    const words = new Uint32Array(Math.ceil(payload.length / 4));
    new Uint8Array(words.buffer).set(payload);
    this.environment.sender.set(idWords(moduleAccountOf(id)));
    frame.transaction = NO_TRANSACTION;
    const refusal = frame.suspend(() => this.#askAdmits({ kind: LONG_KINDS.head, module, operation, words, at: 0 }));
    frame.transaction = undefined;
    const run = (): number => this.#runInScope(instance, instance.operations[operation] as Callable<Uint32Array, number>, words);
    // GW9: nobody could add gas to it.
    return refusal || frame.suspend(() => frame.work.withOwn(HOOK_WORK_MAX, run));
  }

  /** MK4: the code for an operation that did not come in slots, or 0. */
  #findMalformed({ module, operation, payload }: EncodedOperation): number {
    const instance = this.#byId[module];
    if (instance === undefined) return MODULE_CODES.moduleInactive;
    const layout = instance.operations[operation]?.input.layout;
    if (layout === undefined) return MODULE_CODES.unknownOperation;
    return decodePayload(layout, payload) !== undefined ? 0 : MODULE_CODES.malformedArguments;
  }

  /** Returns 0, or the code with which the operation fails. */
  admit(operation: PendingOperation, transaction: TransactionHash): number {
    this.#enter(transaction);
    const code = this.#askAdmits(operation);
    this.frame.transaction = undefined;
    return code;
  }

  #askAdmits(operation: PendingOperation): number {
    const { frame } = this;
    let code = 0;
    for (let index = 0; code === 0 && index < this.#admits.length; index++) {
      const hook = this.#admits[index] as Callable<PendingOperation, undefined>;
      const isAdmitted = frame.call(hook, operation, undefined);
      if (frame.code === 0 && typeof isAdmitted !== "boolean") frame.fail(hook, "admit must return true or false");
      code = frame.code || (isAdmitted === true ? 0 : MODULE_CODES.vetoed);
    }
    return code;
  }

  /** MK20: asks the hook `urgent` of an operation whose canonical arguments stand at the start of `payload`. A failure makes it ordinary. */
  claimOf(hook: Callable<Uint32Array, number>, payload: Uint32Array, transaction: TransactionHash): PriorityClaim | undefined {
    const { frame } = this;
    this.#enter(transaction);
    const priority = frame.call(hook, payload, 0) as Partial<Priority> | null | undefined;
    frame.transaction = undefined;
    const { key, rank = 0 } = priority ?? {};
    if (frame.code !== 0 || typeof key !== "string" || key.length > PRIORITY_KEY_LENGTH_MAX || !Number.isFinite(rank)) return undefined;
    return { group: `${hook.module}.${hook.name}`, key: `${hook.module}/${key}`, rank };
  }

  /** MK41: asks the hook `free` of an operation. If it fails, the operation is not free. */
  freeSequenceOf<Input>(hook: Callable<Input, undefined>, input: Input, transaction: TransactionHash): number | undefined {
    const { frame } = this;
    this.#enter(transaction);
    const sequence = frame.call(hook, input, undefined);
    frame.transaction = undefined;
    return frame.code === 0 && typeof sequence === "number" ? sequence : undefined;
  }

  /** L2: the fee of a transaction of so many slots, given the one that the chain's parameters ask. */
  price(baseFee: number, slots: number): number {
    let fee = baseFee;
    for (let index = 0; index < this.#prices.length; index++) {
      const hook = this.#prices[index] as Callable<number, number>;
      const priced = this.frame.call(hook, fee, slots);
      if (!this.#hasReturned(hook)) continue;
      if (typeof priced === "number" && Number.isInteger(priced) && priced >= 0 && priced < FEE_LIMIT) fee = priced;
      else this.frame.fail(hook, "price must return a whole number from 0 and below 2^44");
    }
    return fee;
  }

  readonly hasPriceHooks = (): boolean => this.#prices.length > 0;

  runHooks(name: "beginBlock" | "beforeTransactions" | "endBlock" | "afterBlock"): void {
    for (const instance of this.#instances) this.runHook(instance[name], this.environment.block);
  }

  /** Runs a hook in its own undo scope. Returns false if it was rolled back. */
  runHook<A>(hook: Callable<A, undefined> | undefined, argument: A): boolean {
    if (hook === undefined) return true;
    const { undo } = this.#state;
    undo.open();
    this.frame.call(hook, argument, undefined);
    const hasReturned = this.#hasReturned(hook);
    if (hasReturned) undo.close();
    else undo.rollBack();
    return hasReturned;
  }

  /** MK13: appends the block's events to their modules' histories. Returns what the result of the block says about declared modules. */
  finishBlock(): Pick<ExecutionResult, "moduleEvents" | "moduleFailures"> {
    if (this.#state.tree.record === undefined) return NOTHING;
    // MK27: nothing moves money after this.
    this.runHook(this.#record, this.#state.accounts.journal?.take() ?? []);
    const moduleEvents = this.environment.events.take();
    const moduleFailures = this.frame.takeFailures();
    for (const { stored } of this.#instances) {
      const own = moduleEvents.filter(({ module }) => module === stored.api.id);
      if (own.length === 0) continue;
      const height = concatBytes([ssz.uint64.serialize(this.#block.height), new Uint8Array(24)]);
      stored.events.appendPair(height, rootOfEvents(own, this.#state.hasher));
    }
    return { ...(moduleEvents.length === 0 ? {} : { moduleEvents }), ...(moduleFailures.length === 0 ? {} : { moduleFailures }) };
  }

  #enter(transaction: TransactionHash | undefined): void {
    this.frame.transaction = transaction;
    copyWords(this.environment.sender, 0, this.#reader.words, PAYLOAD.sender, ID_WORDS);
  }

  /** A hook has no receipt that could name its abort, so it is reported. A throw has been reported already. */
  #hasReturned(hook: Pick<Callable, "module" | "name">): boolean {
    const { frame } = this;
    if (frame.code !== 0 && frame.code !== MODULE_CODES.handlerFailed) frame.reportAbort(hook, "hook", frame.code);
    return frame.code === 0;
  }
}

const NOTHING = {};
/** Lets `admit` read the sender of an operation that a hook runs. */
const NO_TRANSACTION = "0".repeat(64) as TransactionHash;
