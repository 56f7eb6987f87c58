/** The ledger again, for tests and for the simulator's auditor: plain Maps, arrays and BigInt, written from the rules and sharing no
 *  code with `ledger/` but the numbers of the result codes. Where the ledger checks conditions in a fixed order, the model collects
 *  all that fail and takes the lowest number. Its root is computed by @chainsafe/ssz (`ledger_model_root.ts`). */

import { OPERATION_CODES as OP, TRANSACTION_CODES as TX } from "../../ledger/transactions/result_codes.ts";
import { ModelBuilders } from "../../modules/builders/sim/model.ts";
import { type BlockHashes, MarketsSide } from "../../modules/markets/sim/module_model.ts";
import type { BuiltBlock } from "../../types/blocks/builder.ts";
import type { Genesis } from "../../types/genesis.ts";
import type { ProtocolRules } from "../../types/protocol_rules.ts";
import { FEE_ACCOUNT, type Operation, type TransactionPayload } from "../../types/transactions/transaction.ts";
import {
  type Actions,
  imbalancesOf,
  isFunded,
  type ModelAccount,
  type ModelLimits,
  type ModelPending,
  type ModelReceipt,
  type ModelSealed,
  type ModelState,
  type Parties,
  reservedAccounts,
  standingAccounts,
  type Terms,
  termsOf,
  usesReserved,
} from "./ledger_model_records.ts";
import { type Field, rootOfModel } from "./ledger_model_root.ts";
import { ModelSenders } from "./ledger_model_senders.ts";
import { ModelStorage } from "./ledger_model_storage.ts";

const RANGE = 2n ** 128n;
const PENDING = 1;
const POSTED = 2;
const VOIDED = 3;
const EXPIRED = 4;

export class LedgerModel {
  readonly state: ModelState = { accounts: [], assets: [], pendings: [], resolved: [] };
  readonly #senders = new ModelSenders();
  readonly builders: ModelBuilders;
  /** Undefined: the chain has none. */
  readonly markets: MarketsSide | undefined;
  height = 0;
  timeMs: number;
  readonly #genesis: Genesis;
  readonly #chainId: string;
  readonly #limits: ModelLimits;
  readonly #storage: ModelStorage;
  /** Position of a pending transfer by payer, nonce and operation. */
  readonly #pendingAt = new Map<string, number>();
  /** Positions of those that have an expiry and wait for it. */
  readonly #expiring = new Set<number>();
  /** Takes the fees of the open lane of the block at hand, while its account is open; undefined: the fee account does. */
  #recipient: string | undefined;
  #rules: ProtocolRules = 1;
  /** What the last built block paid its proposer. */
  paid = 0n;
  /** Of the last block's bundle, what its groups did; undefined: the group left no trace. */
  groups: readonly (readonly ModelReceipt[] | undefined)[] = [];
  /** What takes back the open linked chain, newest last. */
  #undo: (() => void)[] = [];
  /** What takes back the whole group that is running; undefined: none is. */
  #groupUndo: (() => void)[] | undefined;

  constructor(genesis: Genesis, chainId: string, limits: ModelLimits) {
    this.#genesis = genesis;
    this.#chainId = chainId;
    this.#limits = limits;
    this.timeMs = genesis.timeMs;
    const { parameters } = genesis;
    const onUndo = (takeBack: () => void): void => void this.#undo.push(takeBack);
    const move = (parties: Parties, amount: bigint): void => this.#move(parties, amount, "posted");
    this.#storage = new ModelStorage({ state: this.state, senders: this.#senders, parameters, limits, move, onUndo });
    for (const { asset, decimals, issuer } of genesis.assets) this.#storage.register({ asset, decimals, issuer, leaf: undefined });
    const { feeAsset, builderBondMin: bondMin } = parameters;
    for (const id of standingAccounts(genesis)) if (this.account(id, feeAsset) === undefined) this.#storage.open({ id, asset: feeAsset });
    this.builders = new ModelBuilders({
      bondMin,
      buildersMax: limits.buildersMax,
      account: (id) => this.account(id, feeAsset),
      move,
      onUndo,
    });
    this.markets =
      genesis.markets && new MarketsSide(genesis.markets, { parameters, limits: limits.markets, storage: this.#storage, move, onUndo });
    const issuers = new Map(genesis.assets.map(({ asset, issuer }) => [asset, issuer]));
    for (const { account, asset, amount } of genesis.balances) {
      const payee = this.account(account, asset) ?? this.#storage.open({ id: account, asset });
      this.#move({ payer: this.account(issuers.get(asset) ?? "", asset) as ModelAccount, payee }, amount, "posted");
    }
    this.#undo = [];
  }

  account(id: string, asset: number): ModelAccount | undefined {
    return this.#storage.account(id, asset);
  }

  execute(block: {
    readonly height: number;
    readonly timeMs: number;
    /** Left out: those of genesis. */
    readonly rules?: ProtocolRules;
    readonly payloads: readonly TransactionPayload[];
    readonly sealed?: readonly ModelSealed[];
    readonly built?: BuiltBlock | undefined;
    /** Undefined: a group that cannot run. */
    readonly bundle?: readonly (readonly TransactionPayload[] | undefined)[];
    /** Needed for the root of a chain with markets. */
    readonly hashes?: BlockHashes;
    /** The open lane's receipts as the history of markets has them, where members add to them. */
    readonly complete?: (open: readonly ModelReceipt[]) => readonly ModelReceipt[];
  }): ModelReceipt[] {
    this.height = block.height;
    this.timeMs = block.timeMs;
    this.#rules = block.rules ?? this.#genesis.parameters.rules;
    this.#undo = [];
    const { pendings } = this.state;
    const due = [...this.#expiring]
      .filter((at) => this.#isDue(pendings[at] as ModelPending))
      .sort((left, right) => (pendings[left]?.expiresAt ?? 0) - (pendings[right]?.expiresAt ?? 0) || left - right);
    for (const at of due.slice(0, this.#limits.expiriesPerBlockMax)) this.#resolve(at, EXPIRED, 0n);
    this.markets?.begin(block);
    this.#recipient = block.built === undefined ? undefined : this.builders.settle(block.built, block.height);
    const { built } = block;
    const { parameters } = this.#genesis;
    const charged = (block.sealed ?? []).map((each) => ({ each, code: this.#charge(termsOf(each, parameters), undefined) }));
    const lane = charged.map(({ each, code }) => (code === TX.ok ? this.#content(each) : { code, operationCodes: [] }));
    if (built !== undefined) this.builders.beginOpen();
    this.groups = (block.bundle ?? []).map((group) => group && this.#group(group));
    const open = block.payloads.map((payload) => this.#transaction(payload));
    if (built !== undefined) this.paid = this.builders.settleShare(built);
    const completed = block.complete?.(open) ?? open;
    this.markets?.finish({ lane, groups: this.groups, open: completed }, block.hashes ?? { lane: [], groups: [], open: [] });
    return [...lane, ...open];
  }

  /** What admission for the next block has to say: 0, or the code of the transaction as a whole. Changes nothing. */
  judge(given: TransactionPayload | Pick<ModelSealed, "envelope">): number {
    const terms = termsOf(given, this.#genesis.parameters);
    const envelope = this.#envelope(terms, this.height + 1);
    const failing = envelope.length > 0 ? envelope : this.#unpayable(terms, this.#feeAccount());
    return failing.length > 0 ? Math.min(...failing) : TX.ok;
  }

  /** Σ debits − Σ credits by asset, posted and pending; all zero when money is conserved. */
  imbalances(): bigint[] {
    return imbalancesOf(this.state);
  }

  /** The state root by @chainsafe/ssz. */
  root(ofMembers: readonly Field[] = []): string {
    const { state, height, timeMs } = this;
    const senders = this.#senders.list;
    const slotOf = (id: string, asset: number): number => this.account(id, asset)?.slot ?? 0;
    const markets = this.markets?.roots();
    const builders = this.builders.slots;
    return rootOfModel({ ...state, senders, builders, markets, chainId: this.#chainId, height, timeMs, slotOf }, ofMembers);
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

  #isDue({ state, expiresAt }: ModelPending): boolean {
    return state === PENDING && expiresAt !== 0 && expiresAt <= this.timeMs;
  }

  /** All conditions on the envelope that fail in a block of this height. */
  #envelope(terms: Terms, height: number): number[] {
    const failing: number[] = [];
    if (terms.chainId !== this.#chainId) failing.push(TX.wrongChain);
    if (height > terms.expiryHeight) failing.push(TX.expired);
    if (terms.offered < terms.required) failing.push(TX.feeTooLow);
    const { feeAsset } = this.#genesis.parameters;
    if (reservedAccounts(this.#genesis.parameters).includes(terms.sender) || this.account(terms.sender, feeAsset) === undefined)
      failing.push(TX.unknownSender);
    return [...failing, ...this.#senders.flawsOf(terms)];
  }

  /** Why the fee cannot be paid, given a sender with an account. */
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

  /** All or none, fees and nonces included. */
  #group(payloads: readonly TransactionPayload[]): readonly ModelReceipt[] | undefined {
    this.#undo = [];
    this.#groupUndo = [];
    const receipts: ModelReceipt[] = [];
    while (receipts.length < payloads.length && (receipts.at(-1)?.code ?? TX.ok) === TX.ok) {
      receipts.push(this.#transaction(payloads[receipts.length] as TransactionPayload));
    }
    this.#keepDone();
    const done = this.#groupUndo;
    this.#groupUndo = undefined;
    if (receipts.at(-1)?.code === TX.ok) return receipts;
    for (const takeBack of done.reverse()) takeBack();
    return undefined;
  }

  /** What was done stays done, unless the group that it belongs to fails. */
  #keepDone(): void {
    this.#groupUndo?.push(...this.#undo);
    this.#undo = [];
  }

  /** Uses the nonce and takes the fee, for the recipient if it has room; 0, or why nothing of the transaction runs. */
  #charge(terms: Terms, recipientId: string | undefined): number {
    const refused = this.#envelope(terms, this.height);
    if (refused.length > 0) return Math.min(...refused);
    const payer = this.account(terms.sender, this.#genesis.parameters.feeAsset) as ModelAccount;
    this.#senders.use(payer, { nonce: terms.nonce, onUndo: (takeBack) => this.#undo.push(takeBack) });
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
    const code = this.#charge(termsOf(payload, this.#genesis.parameters), this.#recipient);
    return code === TX.ok ? this.#run(payload) : { code, operationCodes: [] };
  }

  #content({ envelope, content }: ModelSealed): ModelReceipt {
    if (typeof content === "string") return { code: TX[content], operationCodes: [] };
    if (content.length > envelope.gasLimit) return { code: TX.gasLimitExceeded, operationCodes: [] };
    const isOpen = this.account(envelope.sender, this.#genesis.parameters.feeAsset) !== undefined;
    if (!isOpen) return { code: TX.senderClosed, operationCodes: [] };
    return this.#run({ sender: envelope.sender, nonce: envelope.nonce, operations: content, isSealed: true });
  }

  #run(actions: Actions): ModelReceipt {
    const operationCodes = this.#operations(actions);
    return { code: operationCodes.every((code) => code === OP.ok) ? TX.ok : TX.operationsFailed, operationCodes };
  }

  #operations(payload: Actions): number[] {
    const codes: number[] = [];
    const { operations } = payload;
    const isLinked = (index: number): boolean => ((operations[index]?.flags ?? 0) & 1) === 1;
    while (codes.length < operations.length) {
      const start = codes.length;
      let end = start;
      while (end < operations.length - 1 && isLinked(end)) end++;
      this.#keepDone();
      const chain: number[] = [];
      for (let index = start; index <= end; index++) {
        const isOpen = index === operations.length - 1 && isLinked(index);
        const isAfterFailure = chain.some((code) => code !== OP.ok);
        const failing = isAfterFailure ? [OP.linkedOperationFailed] : isOpen ? [OP.linkedChainOpen] : this.#operation(payload, index);
        chain.push(failing.length === 0 ? OP.ok : Math.min(...failing));
      }
      const failed = chain.findIndex((code) => code !== OP.ok);
      if (failed >= 0) for (const takeBack of this.#undo.splice(0).reverse()) takeBack();
      codes.push(...chain.map((code, index) => (failed < 0 ? OP.ok : index === failed ? code : OP.linkedOperationFailed)));
    }
    return codes;
  }

  /** All conditions that fail; when none does, the operation has been carried out. */
  #operation(payload: Actions, index: number): readonly number[] {
    const operation = payload.operations[index] as Operation;
    const isLinked = [index - 1, index].some((at) => ((payload.operations[at]?.flags ?? 0) & 1) === 1);
    const ofMarkets = this.markets?.run(operation, { ...payload, isUndoable: isLinked || this.#groupUndo !== undefined });
    if (ofMarkets !== undefined) return ofMarkets;
    const failing: number[] = [];
    if (operation.kind < 1 || operation.kind > (this.#rules === 1 ? 9 : 11)) return [OP.unknownKind];
    if (operation.flags > 1) failing.push(OP.reservedFlag);
    if (operation.kind <= 2 || operation.kind >= 10) {
      return this.#storage.operation(payload.sender, operation, { isLast: index === payload.operations.length - 1, failing });
    }
    if (operation.kind > 6) return this.builders.operation(payload.sender, operation, { height: this.height, failing });
    if (usesReserved(operation)) failing.push(OP.reservedField);
    if (operation.kind <= 4) return this.#transfer(payload, index, failing);
    return this.#resolution(payload.sender, operation, failing);
  }

  #transfer(payload: Actions, index: number, failing: number[]): number[] {
    const { kind, account, asset, amount, reference } = payload.operations[index] as Operation;
    const payer = this.account(payload.sender, asset);
    const payee = this.account(account, asset);
    if (amount === 0n) failing.push(OP.amountZero);
    if (!this.#storage.hasAsset(asset)) failing.push(OP.assetNotFound);
    if (account === payload.sender) failing.push(OP.sameAccount);
    if (payer === undefined) failing.push(OP.payerNotFound);
    if (payee === undefined) failing.push(OP.payeeNotFound);
    if (kind === 4 && BigInt(reference) + BigInt(this.timeMs) > BigInt(Number.MAX_SAFE_INTEGER)) failing.push(OP.timeToLiveTooLong);
    if (payer !== undefined && !isFunded(payer, amount)) failing.push(OP.insufficientFunds);
    if (payer !== undefined && payer.debitsPosted + payer.debitsPending + amount >= RANGE) failing.push(OP.debitsOverflow);
    if (payee !== undefined && payee.creditsPosted + payee.creditsPending + amount >= RANGE) failing.push(OP.creditsOverflow);
    const { pendings, resolved } = this.state;
    if (kind === 4 && pendings.length >= this.#limits.pendingsMax && resolved.length === 0) failing.push(OP.pendingTableFull);
    if (failing.length > 0 || payer === undefined || payee === undefined) return failing;
    this.#move({ payer, payee }, amount, kind === 3 ? "posted" : "pending");
    if (kind === 3) return failing;
    const expiresAt = reference === 0 ? 0 : this.timeMs + reference;
    const parties = { payer: payload.sender, payee: account, payerSlot: payer.slot, payeeSlot: payee.slot, asset };
    const fresh = { ...parties, nonce: payload.nonce, index, amount, posted: 0n, expiresAt, queued: 0 };
    this.#keep({ ...fresh, state: PENDING, leaf: undefined });
    return failing;
  }

  #keep(pending: ModelPending): void {
    const { pendings, resolved } = this.state;
    const isReusing = resolved.length > this.#limits.resolvedPendingsMin || pendings.length >= this.#limits.pendingsMax;
    const at = isReusing ? (resolved.shift() as number) - 1 : pendings.length;
    const former = pendings[at];
    if (former !== undefined) this.#pendingAt.delete(nameOf(former));
    pendings[at] = pending;
    this.#pendingAt.set(nameOf(pending), at);
    if (pending.expiresAt !== 0) this.#expiring.add(at);
    this.#undo.push(() => {
      this.#pendingAt.delete(nameOf(pending));
      this.#expiring.delete(at);
      if (former === undefined) {
        pendings.pop();
        return;
      }
      pendings[at] = former;
      this.#pendingAt.set(nameOf(former), at);
      resolved.unshift(at + 1);
    });
  }

  #resolution(sender: string, { kind, account, reference, index, amount }: Operation, failing: number[]): number[] {
    if (kind === 5 && amount === 0n) failing.push(OP.amountZero);
    const at = this.#pendingAt.get(nameOf({ payer: account, nonce: reference, index }));
    const pending = at === undefined ? undefined : this.state.pendings[at];
    if (at === undefined || pending === undefined) return [...failing, OP.pendingNotFound];
    // Once it is resolved, its payee may have closed its account: then whoever has the slot is taken for it.
    const isPayee = this.state.accounts[pending.payeeSlot - 1]?.id === sender;
    if (sender !== pending.payer && !isPayee) failing.push(OP.notPayerOrPayee);
    if (kind === 6 && sender === pending.payer && !isPayee) failing.push(OP.onlyPayeeVoids);
    if (pending.state === POSTED) failing.push(OP.pendingPosted);
    if (pending.state === VOIDED) failing.push(OP.pendingVoided);
    if (pending.state === EXPIRED || this.#isDue(pending)) failing.push(OP.pendingExpired);
    if (kind === 5 && amount > pending.amount) failing.push(OP.exceedsPending);
    if (failing.length === 0) this.#resolve(at, kind === 5 ? POSTED : VOIDED, amount);
    return failing;
  }

  #resolve(at: number, state: number, posted: bigint): void {
    const { pendings, resolved } = this.state;
    const pending = pendings[at] as ModelPending;
    const payer = this.account(pending.payer, pending.asset) as ModelAccount;
    const payee = this.account(pending.payee, pending.asset) as ModelAccount;
    this.#move({ payer, payee }, -pending.amount, "pending");
    if (posted > 0n) this.#move({ payer, payee }, posted, "posted");
    const last = resolved.at(-1) === undefined ? undefined : pendings[(resolved.at(-1) as number) - 1];
    Object.assign(pending, { state, posted, leaf: undefined });
    if (last !== undefined) Object.assign(last, { queued: at + 1, leaf: undefined });
    resolved.push(at + 1);
    this.#expiring.delete(at);
    this.#undo.push(() => {
      resolved.pop();
      Object.assign(pending, { state: PENDING, posted: 0n, leaf: undefined });
      if (last !== undefined) Object.assign(last, { queued: 0, leaf: undefined });
      if (pending.expiresAt !== 0) this.#expiring.add(at);
    });
  }
}

function nameOf({ payer, nonce, index }: { readonly payer: string; readonly nonce: number; readonly index: number }): string {
  return `${payer}/${nonce}/${index}`;
}
