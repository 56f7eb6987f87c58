/** An independent model of the ledger, for tests and the auditor. It is written from the rules with Maps, arrays and BigInt, and shares
 *  only result codes with `ledger/`. Where the ledger checks conditions in a fixed order, the model collects all that fail and takes the
 *  lowest code. Modules extend it through the hooks of `module_model.ts`. */

import type { VerifyEd25519 } from "../../types/backends.ts";
import type { Genesis } from "../../types/genesis.ts";
import type { PlannedModule } from "../../types/modules/upgrade_plan.ts";
import type { ProtocolRules } from "../../types/protocol_rules.ts";
import { OPERATION_CODES as OP, TRANSACTION_CODES as TX } from "../../types/transactions/result_codes.ts";
import { FEE_ACCOUNT, type Operation, type TransactionPayload } from "../../types/transactions/transaction.ts";
import { isModuleAccount } from "../modules/model_bank.ts";
import type { ModelDeposits } from "../modules/model_deposits.ts";
import { MODEL_BUNDLE_GAS, MODEL_GRACE_BLOCKS } from "../modules/model_gas.ts";
import { KernelModel } from "../modules/model_kernel.ts";
import { memberTableOf } from "../modules/model_members.ts";
import { isLongSlot } from "../modules/model_runs.ts";
import { type BlockHashes, ModelHistory } from "./ledger_model_history.ts";
import { ModelPendings } from "./ledger_model_pendings.ts";
import {
  type Actions,
  fitsGas,
  imbalancesOf,
  isFunded,
  type ModelAccount,
  type ModelLimits,
  type ModelReceipt,
  type ModelSealed,
  type ModelState,
  type Parties,
  type Pricing,
  reservedAccounts,
  standingAccounts,
  type Terms,
  termsOf,
  usesReserved,
} from "./ledger_model_records.ts";
import { rootOfModel } from "./ledger_model_root.ts";
import { ModelSenders } from "./ledger_model_senders.ts";
import { ModelStorage } from "./ledger_model_storage.ts";
import {
  type AuditedRun,
  firstDefined,
  type ModelBlock,
  type ModelHooks,
  type ModuleModel,
  type OperationContext,
} from "./module_model.ts";

const RANGE = 2n ** 128n;
const FORGET_EVERY_HEIGHTS = 256;

export interface LedgerModelOptions {
  readonly genesis: Genesis;
  readonly chainId: string;
  readonly limits: ModelLimits;
  readonly modules: readonly ModelHooks[];
  readonly run?: AuditedRun | undefined;
  /** MK90: the members until a module has others. Defaults to the validators of genesis. */
  readonly founders?: readonly string[] | undefined;
  /** For the signatures of plans. Defaults to that of `run`. */
  readonly verifyEd25519?: VerifyEd25519 | undefined;
}

export interface ModelBlockContent extends ModelBlock {
  /** Defaults to the rules of genesis. */
  readonly rules?: ProtocolRules;
  readonly payloads: readonly TransactionPayload[];
  readonly sealed?: readonly ModelSealed[];
  /** A group that cannot run is undefined. */
  readonly bundle?: readonly (readonly TransactionPayload[] | undefined)[];
  /** Needed for the root of a chain with a receipt history. */
  readonly hashes?: BlockHashes;
  /** The hashes of the block's transactions by their operations. Needed for the events of declared modules. */
  readonly hashOf?: ReadonlyMap<readonly Operation[], string>;
  /** Maps the receipts of `payloads` to the open lane's receipts in the history, to which modules may add. */
  readonly complete?: (open: readonly ModelReceipt[]) => readonly ModelReceipt[];
}

export class LedgerModel {
  readonly state: ModelState = { accounts: [], assets: [], pendings: [], resolved: [] };
  readonly #senders = new ModelSenders();
  /** The models of the modules that the chain uses, in list order. */
  readonly modules: readonly ModuleModel[];
  readonly kernel: KernelModel;
  height = 0;
  timeMs: number;
  readonly #genesis: Genesis;
  readonly #chainId: string;
  readonly #storage: ModelStorage;
  readonly #pendings: ModelPendings;
  #history: ModelHistory | undefined;
  #hashOf: ModelBlockContent["hashOf"];
  /** Takes the fees of the current block's open lane while its account is open. If undefined, the fee account takes them. */
  #recipient: string | undefined;
  #rules: ProtocolRules = 1;
  /** Receipts of each group in the last block's bundle. A group that was rolled back is undefined. */
  groups: readonly (readonly ModelReceipt[] | undefined)[] = [];
  /** What each open transaction has paid. */
  readonly fees = new WeakMap<TransactionPayload, bigint>();
  #bundleGas = 0;
  /** Undo log of the current linked chain, newest last. */
  #undo: (() => void)[] = [];
  /** Undo log of the current group. Undefined outside a group. */
  #groupUndo: (() => void)[] | undefined;

  constructor({ genesis, chainId, limits, modules, run, founders, verifyEd25519 = run?.cluster.verifyEd25519 }: LedgerModelOptions) {
    this.#genesis = genesis;
    this.#chainId = chainId;
    this.timeMs = genesis.timeMs;
    const { parameters } = genesis;
    const onUndo = (undo: () => void): void => void this.#undo.push(undo);
    const move = (parties: Parties, amount: bigint): void => this.#move(parties, amount, "posted");
    this.#storage = new ModelStorage({ state: this.state, senders: this.#senders, parameters, limits, move, onUndo });
    for (const { asset, decimals, issuer } of genesis.assets) this.#storage.register({ asset, decimals, issuer, leaf: undefined });
    const { feeAsset } = parameters;
    for (const id of standingAccounts(genesis)) if (this.account(id, feeAsset) === undefined) this.#storage.open({ id, asset: feeAsset });
    const deposits = (): ModelDeposits => this.kernel.deposits;
    const attempt = (act: () => boolean): void => this.#attempt(act);
    this.#pendings = new ModelPendings({
      state: this.state,
      limits,
      timeMs: () => this.timeMs,
      account: (id, asset) => this.account(id, asset),
      move: (parties, amount, column) => this.#move(parties, amount, column),
      hasAsset: (asset) => this.#storage.hasAsset(asset),
      attempt,
      deposits,
      onUndo,
    });
    const ledger = { genesis, limits, run, storage: this.#storage, move, onUndo, deposits, attempt, kernel: () => this.kernel };
    this.modules = modules.flatMap((each) => each.createModel?.(ledger) ?? []);
    const validators = () => firstDefined(this.modules, (each) => each.validators?.()) ?? genesis.validators;
    const upgrade = (planned: PlannedModule, block: ModelBlock): boolean => this.modules.some((each) => each.upgrade?.(planned, block));
    const idOf = (sender: number): string => this.#senders.list[sender - 1]?.id ?? "";
    this.kernel = new KernelModel({ ledger, chainId, modules, validators, verifyEd25519, upgrade, attempt, idOf });
    this.kernel.members.table = memberTableOf(this.modules, founders ?? genesis.validators.map((each) => each.ed25519PublicKey));
    const issuers = new Map(genesis.assets.map(({ asset, issuer }) => [asset, issuer]));
    for (const { account, asset, amount } of genesis.balances) {
      const payee = this.account(account, asset) ?? this.#storage.open({ id: account, asset });
      this.#move({ payer: this.account(issuers.get(asset) ?? "", asset) as ModelAccount, payee }, amount, "posted");
    }
    this.kernel.start(genesis.plan);
    const keepsHistory = this.kernel.hasModules || this.modules.some((each) => each.events !== undefined);
    this.#history = keepsHistory ? new ModelHistory() : undefined;
    this.#undo = [];
  }

  account(id: string, asset: number): ModelAccount | undefined {
    return this.#storage.account(id, asset);
  }

  /** What the last block paid its proposer. */
  get paid(): bigint {
    return this.modules.reduce((sum, each) => sum + (each.proposerPayment?.() ?? 0n), 0n);
  }

  execute(block: ModelBlockContent): ModelReceipt[] {
    this.height = block.height;
    this.timeMs = block.timeMs;
    this.#rules = block.rules ?? this.#genesis.parameters.rules;
    this.#undo = [];
    this.#hashOf = block.hashOf;
    if (block.height % FORGET_EVERY_HEIGHTS === 0) this.#senders.forgetOld();
    this.kernel.enterBlock(block);
    if (this.kernel.hasModules) this.#history ??= new ModelHistory(block.height);
    this.#pendings.expire({ isPriced: this.kernel.pricedFromHeight !== undefined });
    for (const each of this.modules) each.beginBlock?.(block);
    this.kernel.runHooks("beginBlock");
    this.#recipient = firstDefined(this.modules, (each) => each.feeRecipient?.());
    const { parameters } = this.#genesis;
    const charged = (block.sealed ?? []).map((each) => ({ each, code: this.#charge(termsOf(each, parameters), undefined) }));
    const lane = charged.map(({ each, code }) => (code === TX.ok ? this.#content(each, charged.length) : { code, operationCodes: [] }));
    for (const each of this.modules) each.beginOpenLane?.();
    this.#bundleGas = 0;
    this.groups = (block.bundle ?? []).map((group) => group && this.#group(group));
    const open = block.payloads.map((payload) => this.#transaction(payload));
    const completed = block.complete?.(open) ?? open;
    for (const each of this.modules) each.endBlock?.(block);
    this.kernel.runHooks("endBlock");
    const events = this.modules.flatMap((each) => each.events?.() ?? []);
    this.#history?.add(events, { lane, groups: this.groups, open: completed }, block.hashes);
    return [...lane, ...open];
  }

  /** The code with which the next block would reject the whole transaction, or 0. Changes nothing. */
  validate(given: TransactionPayload | Pick<ModelSealed, "envelope">): number {
    const terms = termsOf(given, this.#genesis.parameters, { ...this.#pricing(), isInGrace: false });
    const envelope = this.#envelope(terms, this.height + 1);
    const failing = envelope.length > 0 ? envelope : this.#unpayable(terms, this.#feeAccount());
    return failing.length > 0 ? Math.min(...failing) : TX.ok;
  }

  /** Σ debits − Σ credits by asset, posted and pending; all zero when money is conserved. */
  imbalances(): bigint[] {
    return imbalancesOf(this.state);
  }

  /** The state root by @chainsafe/ssz. */
  root(): string {
    const { state, height, timeMs } = this;
    const senders = this.#senders.list;
    const slotOf = (id: string, asset: number): number => this.account(id, asset)?.slot ?? 0;
    const parts = this.modules.flatMap((each) => each.rootParts?.() ?? []);
    const roots = { history: this.#history?.root(), modules: this.kernel.root() };
    return rootOfModel({ ...state, ...roots, senders, chainId: this.#chainId, height, timeMs, slotOf }, parts);
  }

  #move({ payer, payee }: Parties, amount: bigint, column: "posted" | "pending"): void {
    const apply = (signed: bigint): void => {
      if (column === "posted") {
        payer.debitsPosted += signed;
        payee.creditsPosted += signed;
      } else {
        payer.debitsPending += signed;
        payee.creditsPending += signed;
      }
      payer.leaf = undefined;
      payee.leaf = undefined;
    };
    apply(amount);
    this.#undo.push(() => apply(-amount));
  }

  /** All conditions on the envelope that fail in a block of this height. */
  #envelope(terms: Terms, height: number): number[] {
    const failing: number[] = [];
    if (terms.chainId !== this.#chainId) failing.push(TX.wrongChain);
    if (height > terms.expiryHeight) failing.push(TX.expired);
    if (terms.offered < terms.required) failing.push(TX.feeTooLow);
    const { feeAsset } = this.#genesis.parameters;
    const isReserved =
      reservedAccounts(this.#genesis.parameters).includes(terms.sender) || (this.kernel.hasPlan && isModuleAccount(terms.sender));
    if (isReserved || this.kernel.members.refuses(terms) || this.account(terms.sender, feeAsset) === undefined)
      failing.push(TX.unknownSender);
    return [...failing, ...this.#senders.errorsOf(terms)];
  }

  /** All reasons why the fee cannot be paid. The sender must have an account. */
  #unpayable({ sender, fee }: Terms, payee: ModelAccount): number[] {
    const payer = this.account(sender, this.#genesis.parameters.feeAsset) as ModelAccount;
    const failing: number[] = [];
    if (!isFunded(payer, fee)) failing.push(TX.insufficientForFee);
    if (payer.debitsPosted + payer.debitsPending + fee >= RANGE) failing.push(TX.feeOverflow);
    if (payee.creditsPosted + payee.creditsPending + fee >= RANGE) failing.push(TX.feeOverflow);
    return failing;
  }

  #feeAccount(): ModelAccount {
    return this.account(FEE_ACCOUNT, this.#genesis.parameters.feeAsset) as ModelAccount;
  }

  /** Executes a group atomically: a failure also rolls back its fees and nonces. */
  #group(payloads: readonly TransactionPayload[]): readonly ModelReceipt[] | undefined {
    this.#undo = [];
    this.#groupUndo = [];
    const receipts: ModelReceipt[] = [];
    while (receipts.length < payloads.length && (receipts.at(-1)?.code ?? TX.ok) === TX.ok) {
      const payload = payloads[receipts.length] as TransactionPayload;
      const gas = this.#bundleGas + this.kernel.gasOf(payload.operations);
      if (gas <= MODEL_BUNDLE_GAS) this.#bundleGas = gas;
      receipts.push(gas > MODEL_BUNDLE_GAS ? { code: TX.gasLimitExceeded, operationCodes: [] } : this.#transaction(payload));
    }
    this.#commitChain();
    const done = this.#groupUndo;
    this.#groupUndo = undefined;
    if (receipts.at(-1)?.code === TX.ok) return receipts;
    for (const undo of done.reverse()) undo();
    return undefined;
  }

  /** Commits the current linked chain. Only a failure of its group can still roll it back. */
  #commitChain(): void {
    this.#groupUndo?.push(...this.#undo);
    this.#undo = [];
  }

  /** Uses the nonce and charges the fee, which the recipient gets unless it would overflow. Returns 0, or why the transaction cannot run. */
  #charge(terms: Terms, recipientId: string | undefined): number {
    const refused = this.#envelope(terms, this.height);
    if (refused.length > 0) return Math.min(...refused);
    const payer = this.account(terms.sender, this.#genesis.parameters.feeAsset) as ModelAccount;
    this.#senders.use(payer, { nonce: terms.nonce, onUndo: (undo) => this.#undo.push(undo) });
    const { feeAsset, feeBurnPercent } = this.#genesis.parameters;
    const recipient = recipientId === undefined ? undefined : this.account(recipientId, feeAsset);
    const hasRoom = recipient !== undefined && recipient.creditsPosted + recipient.creditsPending + terms.fee < RANGE;
    const payee = hasRoom ? recipient : this.#feeAccount();
    const unpayable = this.#unpayable(terms, payee);
    if (unpayable.length > 0) return Math.min(...unpayable);
    const feeAccount = this.#feeAccount();
    const burnt = (terms.fee * BigInt(feeBurnPercent) + 99n) / 100n;
    const isBurning = payee === recipient && feeAccount.creditsPosted + feeAccount.creditsPending + burnt < RANGE;
    if (isBurning) this.#move({ payer, payee: feeAccount }, burnt, "posted");
    this.#move({ payer, payee }, isBurning ? terms.fee - burnt : terms.fee, "posted");
    return TX.ok;
  }

  #transaction(payload: TransactionPayload): ModelReceipt {
    const terms = termsOf(payload, this.#genesis.parameters, this.#pricing());
    const code = this.#charge(terms, this.#recipient);
    if (code === TX.ok) this.fees.set(payload, terms.fee);
    return code === TX.ok ? this.#run(payload) : { code, operationCodes: [] };
  }

  #pricing(): Pricing {
    const from = this.kernel.pricedFromHeight ?? 0;
    const isInGrace = from > 0 && this.height < from + MODEL_GRACE_BLOCKS;
    return { gasOf: (slots) => this.kernel.gasOf(slots), isInGrace, hasParts: this.kernel.changes().joinedCalls };
  }

  #content({ envelope, content }: ModelSealed, laneLength: number): ModelReceipt {
    if (typeof content === "string") return { code: TX[content], operationCodes: [] };
    const terms = { parameters: this.#genesis.parameters, pricing: this.#pricing(), laneLength };
    if (!fitsGas({ envelope, content }, terms)) return { code: TX.gasLimitExceeded, operationCodes: [] };
    const isOpen = this.account(envelope.sender, this.#genesis.parameters.feeAsset) !== undefined;
    if (!isOpen) return { code: TX.senderClosed, operationCodes: [] };
    return this.#run({ sender: envelope.sender, nonce: envelope.nonce, operations: content, isSealed: true });
  }

  #run(actions: Actions): ModelReceipt {
    const operationCodes = this.#operations(actions);
    return { code: operationCodes.every((code) => code === OP.ok) ? TX.ok : TX.operationsFailed, operationCodes };
  }

  /** One code for each slot. An operation is a run of slots, of which the last one may link it to the next. */
  #operations(payload: Actions): number[] {
    const codes: number[] = [];
    const runs = this.kernel.split(payload.operations);
    const isLinked = (at: number): boolean => ((runs[at]?.at(-1)?.flags ?? 0) & 1) === 1;
    for (let start = 0, end = 0; start < runs.length; start = ++end) {
      while (end < runs.length - 1 && isLinked(end)) end++;
      this.#commitChain();
      this.kernel.allow(payload.operations, codes.length);
      const isUndoable = end > start || this.#groupUndo !== undefined;
      const chain = runs.slice(start, end + 1);
      let [index, code]: [number, number] = [codes.length, OP.ok];
      const failed = chain.findIndex((run, at) => {
        const isOpen = start + at === runs.length - 1 && isLinked(start + at);
        code = isOpen ? OP.linkedChainOpen : this.#operation(run, { ...payload, index, isUndoable });
        index += run.length;
        return code !== OP.ok;
      });
      if (failed >= 0) for (const undo of this.#undo.splice(0).reverse()) undo();
      codes.push(...chain.flatMap((run, at) => run.map(() => (failed < 0 || at === failed ? code : OP.linkedOperationFailed))));
    }
    return codes;
  }

  /** Runs `act`, and undoes what it did unless it returns true. */
  #attempt(act: () => boolean): void {
    const mark = this.#undo.length;
    if (!act()) for (const undo of this.#undo.splice(mark).reverse()) undo();
  }

  #operation(run: readonly Operation[], context: OperationContext): number {
    const { sender, operations } = context;
    const slot = run[0] as Operation;
    const ofWork = this.kernel.workResultOf(slot);
    if (ofWork !== undefined) return ofWork;
    const isAlone = run.length === this.kernel.actingCountOf(operations);
    if (isLongSlot(slot))
      return this.kernel.execute(run, { sender, transaction: this.#hashOf?.get(operations), slot: context.index, isAlone });
    const lowest = (failing: readonly number[]): number => (failing.length === 0 ? OP.ok : Math.min(...failing));
    const veto = this.kernel.admitSlot(slot, sender);
    if (veto === OP.ok) {
      const result = lowest(this.#execute(slot, context));
      this.kernel.transfers.closeOperation(slot);
      return result;
    }
    // MK14: an unknown kind and a reserved flag come before a veto.
    let code: number = OP.ok;
    this.#attempt(() => {
      code = lowest(this.#execute(slot, { ...context, isUndoable: true }));
      return false;
    });
    return code === OP.unknownKind || code === OP.reservedFlag ? code : veto;
  }

  /** Returns all conditions that fail. If there are none, the operation has been executed. */
  #execute(operation: Operation, payload: OperationContext): readonly number[] {
    const { index } = payload;
    const ofModule = firstDefined(this.modules, (each) => each.execute?.(operation, payload));
    if (ofModule !== undefined) return ofModule;
    const failing: number[] = [];
    const isClosing = this.#rules !== 1 && (operation.kind === 10 || operation.kind === 11);
    const isReserve = operation.kind === 13 && this.kernel.changes().bindingReservations;
    if (!isClosing && !isReserve && (operation.kind < 1 || operation.kind > 6)) return [OP.unknownKind];
    if (operation.flags > 1) failing.push(OP.reservedFlag);
    if (operation.kind <= 2 || isClosing) {
      return this.#storage.operation(payload.sender, operation, {
        isLast: index === this.kernel.actingCountOf(payload.operations) - 1,
        failing,
      });
    }
    if (usesReserved(operation)) failing.push(OP.reservedField);
    if (operation.kind <= 4 || isReserve) return this.#pendings.transferOrPend(payload, index, failing);
    return this.#pendings.postOrVoid(payload.sender, operation, failing);
  }
}
