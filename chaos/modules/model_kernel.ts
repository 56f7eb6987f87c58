/** DM3 The kernel's runtime for declared modules once more, written from ledger/modules/SPEC.md: long operations, hooks, activation and the module
 *  root. It runs each module's handlers on tables and a bank of its own. Of `ledger/` it uses only types, limits and the numbers of result codes. */

import { VectorCompositeType } from "@chainsafe/ssz";
import { sha256 } from "../../crypto/hashes.ts";
import { isFastFinality } from "../../crypto/planned_finality.ts";
import { revisionOfEntry } from "../../crypto/planned_revision.ts";
import type { PendingOperation, WorkBounds } from "../../ledger/modules/interface.ts";
import { assert } from "../../types/assert.ts";
import type { VerifyEd25519 } from "../../types/backends.ts";
import { asciiBytes, concatBytes } from "../../types/bytes.ts";
import { decodePayload } from "../../types/modules/layout.ts";
import { findReplacementError } from "../../types/modules/replacement.ts";
import { MODULE_CODES, PLAN_CODES } from "../../types/modules/result_codes.ts";
import type { PlannedModule, UpgradePlan } from "../../types/modules/upgrade_plan.ts";
import { type Changes, changesOf } from "../../types/revisions.ts";
import { describeCode, OPERATION_CODES as OP } from "../../types/transactions/result_codes.ts";
import type { Operation } from "../../types/transactions/transaction.ts";
import type { Validator } from "../../types/votes/validator_set.ts";
import { leaf } from "../workload/ledger_model_root.ts";
import type { ModelBlock, ModelContext } from "../workload/module_model.ts";
import type { FollowedBlock } from "./application/monitor.ts";
import type { Counterexample } from "./counterexample.ts";
import { applicationsAmong, type DeclaredHooks, type DeclaredModule, declaresChecks, versionsOf } from "./declared.ts";
import { DeterminismCheck, type FindingOrigin } from "./determinism.ts";
import { ModelAudit } from "./model_audit.ts";
import { type Attempt, type Call, ModelCalls } from "./model_calls.ts";
import { ModelDeposits } from "./model_deposits.ts";
import { actingCountOf, allowanceAt, inertResultOf, modelGasOf, runsWithoutWork } from "./model_gas.ts";
import { ModelMembers } from "./model_members.ts";
import { ModelModule, type ModuleHost } from "./model_module.ts";
import { acceptPlan, hashUpgrades, type ModelUpgrades, significantOf } from "./model_plans.ts";
import { HEAD, readRun, slotBytes, splitRuns } from "./model_runs.ts";
import { wordsOfBytes } from "./model_table_access.ts";
import { OperationLog } from "./operation_log.ts";
import { PredictedTransfers } from "./predicted_transfers.ts";

export interface KernelModelOptions {
  readonly ledger: ModelContext;
  readonly chainId: string;
  readonly modules: readonly DeclaredHooks[];
  readonly attempt: Attempt;
  /** The id that has this nonce window. */
  readonly idOf: (sender: number) => string;
  /** Of the current block's epoch. */
  readonly validators: () => readonly Validator[];
  readonly verifyEd25519: VerifyEd25519 | undefined;
  /** UP11: returns false if no module with a legacy placement takes this entry of a plan. */
  readonly upgrade: (planned: PlannedModule, block: ModelBlock) => boolean;
}

/** The transaction that an operation stands in. */
export interface RunContext extends Pick<Call, "slot"> {
  readonly sender: string;
  readonly transaction: string | undefined;
  readonly isAlone: boolean;
}

/** What is wrong with a module's own code (DM4 to DM6, DM12, MK51). */
export interface ModuleFinding {
  readonly invariant: "determinism" | "application";
  readonly detail: string;
  readonly counterexample?: Counterexample;
  /** For shrinking: the block in which it arose, and the call if one is to blame. */
  readonly origin?: FindingOrigin;
}

/** The part of a finding that goes into a report. */
export const reportedOf = ({ origin: _, ...reported }: ModuleFinding): Omit<ModuleFinding, "origin"> => reported;

const TAG = asciiBytes("sealstone module tree 0000000001");
const ZERO = new Uint8Array(32);
const modulesType = new VectorCompositeType(leaf, 256);

export class KernelModel {
  readonly determinism: DeterminismCheck = new DeterminismCheck();
  readonly log: OperationLog;
  readonly transfers: PredictedTransfers;
  readonly deposits: ModelDeposits;
  readonly members = new ModelMembers(() => this.#active);
  readonly #options: KernelModelOptions;
  readonly #known: readonly DeclaredModule[];
  readonly #calls: ModelCalls;
  readonly #audit: ModelAudit;
  readonly #block: { height: number; timeMs: number };
  readonly #host: ModuleHost;
  /** Undefined until the first plan. */
  #upgrades: ModelUpgrades | undefined;
  /** In list order. */
  #active: readonly ModelModule[] = [];
  #pricedFromHeight: number | undefined;
  #finding: ModuleFinding | undefined;

  constructor(options: KernelModelOptions) {
    const { ledger } = options;
    this.#options = options;
    this.#known = versionsOf(options.modules);
    this.#block = { height: 0, timeMs: ledger.genesis.timeMs };
    this.log = new OperationLog(ledger);
    this.transfers = new PredictedTransfers(ledger.onUndo);
    this.#calls = new ModelCalls(options.attempt, {
      onThrow: (handler, error) => {
        ledger.run?.tally?.addThrow(handler, error);
        this.#audit.noteThrow(handler, error);
      },
      onHostRead: (handler, read) => this.determinism.noteHostRead(handler, read),
    });
    const applications = applicationsAmong(options.modules);
    this.#audit = new ModelAudit({ ledger, calls: this.#calls, log: this.log, block: this.#block, applications });
    const onTransfer: ModuleHost["onTransfer"] = (transfer) => {
      this.transfers.add(transfer);
      this.#audit.noteTransfer(transfer);
    };
    const { chainId, verifyEd25519, idOf } = options;
    const active = (): ModelModule | undefined => this.#active.find(({ planned }) => changesOf(revisionOfEntry(planned)).rowDeposits);
    this.deposits = new ModelDeposits({ ...ledger, active, idOf, onTransfer });
    const { deposits, members } = this;
    this.#host = { ledger, calls: this.#calls, block: this.#block, onTransfer, chainId, verifyEd25519, deposits, members };
  }

  /** DB1: ask after each block, since a finding names the operations up to the block in which it is first asked for. */
  get finding(): ModuleFinding | undefined {
    const [impure, broken] = [this.determinism.finding, this.#audit.finding];
    const invariant = impure === undefined ? "application" : "determinism";
    if ((impure ?? broken) === undefined || this.#finding?.invariant === invariant) return this.#finding;
    const counterexample = this.log.counterexample();
    const origin = this.determinism.origin ?? { height: this.#block.height };
    this.#finding = { invariant, detail: (impure ?? broken) as string, origin, ...(counterexample && { counterexample }) };
    return this.#finding;
  }

  /** The application's part of the last block, or of genesis. */
  get followed(): FollowedBlock | undefined {
    return this.#audit.followed;
  }

  /** VD4: undefined unless an application has run, or for any other invariant than those of `finding`. */
  observed(invariant: string): { readonly count: number } | undefined {
    const application = this.#known.some(declaresChecks) ? this.#audit.blocks : 0;
    const count = { determinism: this.determinism.replays, application }[invariant] ?? 0;
    return count === 0 ? undefined : { count };
  }

  get hasPlan(): boolean {
    return this.#upgrades !== undefined;
  }

  get hasModules(): boolean {
    return this.#active.length > 0;
  }

  /** GW1: the first height with priced work. Undefined while the chain lacks it. */
  get pricedFromHeight(): number | undefined {
    return this.#pricedFromHeight;
  }

  gasOf(slots: readonly Operation[]): number {
    if (this.#pricedFromHeight === undefined) return slots.length;
    const legacy = this.#options.modules.flatMap(({ state }) => (state?.api.legacy === undefined ? [] : [state.api]));
    return modelGasOf(slots, [...this.#active.map(({ api }) => api), ...legacy], this.changes());
  }

  /** GW2, GW19: call before each linked chain of a transaction, with the position of its first slot. */
  allow(slots: readonly Operation[], start: number): void {
    this.#calls.allowance = allowanceAt(slots, start, this) ?? this.#calls.allowance;
  }

  /** GW2, GW3: the result of an operation that the rules of work alone decide. */
  workResultOf(slot: Operation): number | undefined {
    const [isPriced, inert] = [this.#pricedFromHeight !== undefined, inertResultOf(slot, this.changes())];
    if (isPriced && inert !== undefined) return this.#count(inert.name, inert.code);
    return isPriced && this.#calls.allowance < 0 && !runsWithoutWork(slot) ? MODULE_CODES.workExceeded : undefined;
  }

  /** GW4: for a module with a legacy placement. Returns false, and stops the transaction, unless its allowance covers the work. */
  takeWork(work: number): boolean {
    this.#calls.allowance -= work;
    return this.#calls.allowance >= 0;
  }

  actingCountOf(slots: readonly Operation[]): number {
    return this.#pricedFromHeight === undefined ? slots.length : actingCountOf(slots);
  }

  /** UP8: after the balances of genesis. */
  start(plan: UpgradePlan | undefined): void {
    if (plan === undefined) return;
    this.#apply(plan);
    for (const module of this.#active) module.closeBlock();
    this.#audit.follow(this.#active);
  }

  /** UP6: before anything else in a block. */
  enterBlock({ height, timeMs }: { readonly height: number; readonly timeMs: number }): void {
    Object.assign(this.#block, { height, timeMs });
    this.#calls.hookWork.clear();
    this.log.beginBlock(timeMs);
    const pending = this.#upgrades?.pending;
    if (pending?.height === height) this.#apply(pending);
  }

  runHooks(hook: "beginBlock" | "endBlock"): void {
    for (const module of this.#active) this.#hook(module, hook, () => module.handlers[hook]?.(this.#block));
    this.transfers.closeHooks(hook, this.#block.height);
    if (hook === "endBlock") for (const module of this.#active) module.closeBlock();
    if (hook === "endBlock") this.#audit.check(this.#active);
  }

  /** The operations of a transaction. MK3: before the first plan every slot is one, unless the transaction is a plan that is accepted. */
  split(slots: readonly Operation[]): readonly (readonly Operation[])[] {
    const runs = splitRuns(slots);
    const [first = []] = runs;
    if (this.hasPlan || (runs.length === 1 && this.#isAcceptedPlan(first))) return runs;
    return slots.map((slot) => [slot]);
  }

  /** MK4. Returns the result of a run of long slots. */
  execute(run: readonly Operation[], context: RunContext): number {
    if (!this.hasPlan && !(context.isAlone && this.#isAcceptedPlan(run))) return this.#count("(no plan yet)", OP.unknownKind);
    if (run.some(({ flags }) => flags > 1)) return this.#count(INVALID, OP.reservedFlag);
    const long = readRun(run);
    if (long === undefined) return this.#count(INVALID, MODULE_CODES.malformedRun);
    if (long.module === 0)
      return long.operation === 0 ? this.#submit(long.payload, context) : this.#count(INVALID, MODULE_CODES.unknownOperation);
    const module = this.#active.find(({ api }) => api.id === long.module && api.legacy === undefined);
    if (module === undefined) return this.#count(INVALID, MODULE_CODES.moduleInactive);
    const layout = Object.values(module.api.operations)[long.operation];
    if (layout === undefined) return this.#count(INVALID, MODULE_CODES.unknownOperation);
    const input = decodePayload(layout, long.payload);
    if (input === undefined) return this.#count(INVALID, MODULE_CODES.malformedArguments);
    const name = `${module.api.name}.${layout.name}`;
    const words = wordsOfBytes(long.payload);
    const veto = this.#admit({ kind: HEAD, module: long.module, operation: long.operation, words, at: 0 }, context.sender);
    if (veto !== OP.ok) return this.#count(name, veto);
    const code = this.#calls.run({ ...context, name, ...module.boundsOf("operation") }, () => {
      const result = module.handlers.operations?.[layout.name]?.(words, 0);
      if (!Object.values(module.codes).includes(result as number)) throw new TypeError(`${name} returned an undeclared code: ${result}`);
      return result as number;
    });
    this.transfers.closeOperation(run[0] as Operation);
    this.log.add({ api: module.api, layout, sender: context.sender, input, result: nameOfCode(code, module.codes) });
    return this.#count(name, code, module.codes);
  }

  /** MK14: 0, or the code with which the `admit` hooks fail an operation of one slot. */
  admitSlot(slot: Operation, sender: string): number {
    if (!this.#active.some(({ handlers }) => handlers.admit !== undefined)) return OP.ok;
    return this.#admit({ kind: slot.kind, module: 0, operation: 0, words: wordsOfBytes(slotBytes(slot)), at: 0 }, sender);
  }

  /** MK15: what is hashed with the meta record into field 4. Undefined before the first plan. */
  root(): Uint8Array | undefined {
    if (this.#upgrades === undefined) return undefined;
    const leaves = Array.from({ length: 256 }, (_, id) => this.#active.find(({ api }) => api.id === id)?.root() ?? ZERO);
    return sha256(concatBytes([modulesType.hashTreeRoot(leaves.with(0, hashUpgrades(this.#upgrades))), TAG]));
  }

  #count(name: string, code: number, local: Readonly<Record<string, number>> = {}): number {
    this.#options.ledger.run?.tally?.addResult(name, nameOfCode(code, local));
    return code;
  }

  #admit(operation: PendingOperation, sender: string): number {
    for (const module of this.#active) {
      const { admit } = module.handlers;
      if (admit === undefined) continue;
      const call: Call = { name: `${module.api.name}.admit`, ...module.boundsOf("admit"), isReadOnly: true, sender };
      const code = this.#calls.run(call, () => (admit.call(module.handlers, operation) ? OP.ok : MODULE_CODES.vetoed));
      if (code !== OP.ok) return code;
    }
    return OP.ok;
  }

  #isAcceptedPlan(run: readonly Operation[]): boolean {
    const long = run[0]?.kind === HEAD ? readRun(run) : undefined;
    if (long?.module !== 0 || long.operation !== 0 || run.some(({ flags }) => flags > 1) || run.at(-1)?.flags !== 0) return false;
    return typeof this.#accept(long.payload, true) !== "number";
  }

  #accept(payload: Uint8Array, isAlone: boolean): UpgradePlan | number {
    const { chainId, validators, verifyEd25519: verify } = this.#options;
    assert(verify !== undefined, "plans are submitted only where the model can verify them");
    return acceptPlan(payload, {
      chainId,
      height: this.#block.height,
      sequence: this.#upgrades?.sequence ?? 0,
      isAlone,
      active: this.#active.map(({ planned }) => planned),
      validators: validators(),
      verify,
      maySkip: this.changes().namedReplacements,
    });
  }

  #submit(payload: Uint8Array, { isAlone }: RunContext): number {
    const plan = this.#accept(payload, isAlone);
    if (typeof plan === "number") return this.#count(PLAN, plan, PLAN_CODES);
    const before = this.#upgrades;
    this.#upgrades = { last: undefined, isApplied: false, ...before, sequence: plan.sequence, pending: plan };
    this.#options.ledger.onUndo(() => {
      this.#upgrades = before;
    });
    return this.#count(PLAN, OP.ok);
  }

  /** UP6: whole or not at all. */
  #apply(plan: UpgradePlan): void {
    const before = this.#active;
    let isApplied = false;
    this.#options.attempt(() => {
      isApplied = this.#activate(plan);
      return isApplied;
    });
    if (!isApplied) {
      this.#active = before;
      assert(this.#startAll(before), "the modules that ran before a dropped plan are built again");
    }
    if (this.changes().pricedWork) this.#pricedFromHeight ??= plan.height;
    this.#upgrades = { sequence: plan.sequence, pending: undefined, last: plan, isApplied };
    // SC11: most runs have this genesis, and nothing to report of modules.
    if (plan.height === 0 && plan.modules.every((planned) => revisionOfEntry(planned) > 0)) return;
    this.#options.ledger.run?.tally?.addResult("(plan at its height)", isApplied ? "applied" : "dropped");
  }

  #activate({ modules, height }: UpgradePlan): boolean {
    const before = this.#active;
    const next: ModelModule[] = [];
    for (const planned of modules) {
      const legacy = this.#options.modules.find(({ state }) => state?.api.id === planned.id && state.api.legacy !== undefined)?.state;
      if (legacy !== undefined) {
        // MK15: its leaf has an empty history and no tables.
        if (!this.#options.upgrade(planned, this.#block)) return false;
        next.push(new ModelModule(this.#host, { state: legacy, planned, parameters: {}, height, previous: undefined }));
        continue;
      }
      const known = this.#known.findLast(({ state: { api } }) => api.id === planned.id && api.version === planned.version);
      assert(known !== undefined, "the auditor has every module that a plan names");
      const layout = known.state.api.parameters;
      const parameters = planned.parameters.length === layout.bytes ? layout.decode(planned.parameters, 0) : undefined;
      if (parameters === undefined) return false;
      const previous = before.find(({ api }) => api.id === planned.id);
      const { namedReplacements } = changesOf(Math.max(0, ...modules.map(revisionOfEntry)));
      const isChecked = previous !== undefined && (namedReplacements || this.changes().namedReplacements);
      if (isChecked && findReplacementError({ previous: previous.api, next: known.state.api }) !== undefined) return false;
      // FF15, RV4: a repeated entry keeps its height.
      const same = isFastFinality(planned) || revisionOfEntry(planned) === previous?.api.version ? previous : undefined;
      const state = this.determinism.stateOf(known);
      if (known.handlers !== undefined) this.log.follow(state.api, parameters);
      next.push(new ModelModule(this.#host, { state, planned, parameters, height: same?.height ?? height, previous }));
    }
    for (const { api } of next) if (api.legacy === undefined) this.#options.ledger.run?.tally?.expect(api);
    const kept = before.filter(({ api }) => !modules.some(({ id }) => id === api.id));
    const rankOf = ({ api }: ModelModule): number => this.#known.findIndex(({ state }) => state.api.id === api.id);
    this.#active = [...kept, ...next].sort((left, right) => rankOf(left) - rankOf(right));
    return this.#startAll(before);
  }

  /** Builds the handlers of all active modules, and activates those that are not among `before`. */
  #startAll(before: readonly ModelModule[]): boolean {
    const changes = this.changes();
    return this.#active.every((module, position) => {
      const earlier = this.#active.slice(0, position);
      const needed = module.api.needs
        .filter(({ legacy }) => legacy === undefined)
        .map(({ id }) => earlier.find(({ api }) => api.id === id));
      if (!needed.every((each) => each !== undefined)) return false;
      module.create(Object.fromEntries(needed.map(({ api, handlers }) => [api.name, handlers.service])), changes);
      assert(module.handlers.price === undefined, `the auditor does not model the price hook, which ${module.api.name} has`);
      const previous = before.find(({ api }) => api.id === module.api.id);
      const keepsParameters = previous !== undefined && significantOf(previous.planned) === significantOf(module.planned);
      const from = { fromVersion: previous?.api.version ?? 0, fromApi: previous?.api };
      const migration = { ...from, keepsParameters, previous: previous?.access(this.changes()) ?? {} };
      if (previous !== module) previous?.releaseReplacedBy(module);
      const isActive = previous === module || this.#hook(module, "activate", () => module.handlers.activate?.(migration));
      return isActive && this.#hook(module, "rebuild", () => module.handlers.rebuild?.());
    });
  }

  changes(): Changes {
    return changesOf(Math.max(0, ...this.#active.map(({ planned }) => revisionOfEntry(planned))));
  }

  /** MK14. Returns false if the hook was rolled back. */
  #hook(module: ModelModule, hook: keyof WorkBounds, act: () => void): boolean {
    const name = `${module.api.name}.${hook}`;
    const code = this.#calls.run({ name, ...module.boundsOf(hook), isReadOnly: hook === "rebuild" }, () => {
      act();
      return OP.ok;
    });
    if (code !== OP.ok && code !== MODULE_CODES.handlerFailed) this.#audit.noteAbort(module.api, { hook, reason: nameOfCode(code, {}) });
    return code === OP.ok || this.#count(name, code) === OP.ok;
  }
}

const INVALID = "(invalid operation)";
const PLAN = "(plan submitted)";

const nameOfCode = (code: number, local: Readonly<Record<string, number>>): string =>
  Object.entries({ ...MODULE_CODES, ...local }).find(([, each]) => each === code)?.[0] ?? describeCode(code);
