/** Executes a final block on one state, from the activation of modules to the new root. L27 gives the order of the steps. */

import {
  type BlockEvents,
  type ExecutableBlock,
  type ExecutableTransactions,
  type ExecutionResult,
  type GroupResult,
  type ParsedTransaction,
  type Receipts,
  TRANSACTION_KINDS,
  type TransactionReceipt,
} from "../types/application.ts";
import { assert } from "../types/assert.ts";
import { concatBytes, toHex } from "../types/bytes.ts";
import { type HashColumn, hashesOf } from "../types/collections/hash_column.ts";
import { BLOCK_GAS_MAX, fixedPrices } from "../types/fees/prices.ts";
import {
  BLOCK_EXPIRIES_MAX,
  BLOCK_WORK_MAX,
  ENTRY_GAS,
  EXPIRY_WORK,
  LANE_SEALED_MAX,
  laneEntriesOf,
  reservedWorkOf,
  revision6EntriesOf,
  revision6ReservedWorkOf,
  SEALED_WORK_RESERVED,
} from "../types/fees/work.ts";
import type { ChainParameters } from "../types/genesis.ts";
import type { StateRoot } from "../types/ids.ts";
import { EVENTS_DEPTH, RECEIPTS_DEPTH } from "../types/markets/root_limits.ts";
import { reportsPaidBid } from "../types/protocol_rules.ts";
import { changesOf } from "../types/revisions.ts";
import type { OpenResult } from "../types/sealing/sealing.ts";
import type { Span } from "../types/transactions/plain.ts";
import { type Outcome, ReceiptColumn } from "../types/transactions/receipt_column.ts";
import type { TransactionCodeName } from "../types/transactions/result_codes.ts";
import { FeeMeter } from "./fees/fee_meter.ts";
import type { LedgerState } from "./ledger_state.ts";
import { NONCE_WINDOW } from "./limits.ts";
import { Dispatch } from "./modules/dispatch.ts";
import { dueTransactionsOf } from "./modules/free_operations.ts";
import { LongExecutor } from "./modules/long_executor.ts";
import { PriorityReader } from "./modules/priority.ts";
import { listPriorityKinds } from "./modules/priority_kinds.ts";
import { ModuleRuntime } from "./modules/runtime.ts";
import { PAIR_BYTES, receiptPairs, rootOfPairs } from "./tables/merkle_list.ts";
import { PENDING_STATES } from "./tables/record_layout.ts";
import { GroupExecutor } from "./transactions/group_executor.ts";
import { NOT_RUN } from "./transactions/not_run.ts";
import { releasePending } from "./transactions/release_pending.ts";
import { applyFailures } from "./transactions/routing.ts";
import { createSenderReader } from "./transactions/sender_state.ts";
import { type CostTerms, feesOf, gasCounterOf, hidesSpending, spendingOf } from "./transactions/transaction_cost.ts";
import { TransactionExecutor } from "./transactions/transaction_executor.ts";
import { TransactionReader } from "./transactions/transaction_reader.ts";
import { revisionAt } from "./upgrades/revision_step.ts";
import { Upgrades } from "./upgrades/upgrades.ts";
import { BlockProofs, type ListedJob } from "./work/block_proofs.ts";
import { type BlockWork, fixedWorkOf, NO_WORK } from "./work/block_work.ts";
import { nextLeaderWork } from "./work/leader_work.ts";
import { tailOf } from "./work/tail_work.ts";

const NO_BYTES = new Uint8Array(0);

export class BlockExecutor {
  readonly dispatch: Dispatch;
  readonly transactions: TransactionExecutor;
  readonly runtime: ModuleRuntime;
  readonly upgrades: Upgrades;
  readonly terms: CostTerms;
  readonly priority: PriorityReader;
  /** Of the last block that this executor has run. */
  work: BlockWork = NO_WORK;
  /** Called in each block before its first hook, when a plan of that height has started its modules. */
  onBegin: (() => void) | undefined;
  readonly #state: LedgerState;
  readonly #groups: GroupExecutor;
  readonly #proofs: BlockProofs;
  #leaderWork = BLOCK_WORK_MAX;

  /** `state` is complete: genesis was applied to it, or a snapshot was loaded. */
  constructor(state: LedgerState, parameters: ChainParameters) {
    const reader = new TransactionReader();
    const runtime = new ModuleRuntime(state, reader, parameters.feeAsset);
    const dispatch = new Dispatch(reader, runtime);
    dispatch.start(state.modules);
    this.dispatch = dispatch;
    runtime.changedValidators = () => dispatch.queries.candidates?.().validators;
    runtime.environment.membership.settled = () => dispatch.queries.candidates?.().settled;
    const meter = new FeeMeter({ state, runtime, dispatch }, fixedPrices(parameters));
    runtime.meter = meter;
    const terms = { state, parameters, dispatch, runtime, meter };
    this.terms = terms;
    this.#state = state;
    this.runtime = runtime;
    this.upgrades = new Upgrades({ state, runtime, dispatch });
    const long = new LongExecutor(dispatch.reader, runtime, this.upgrades);
    this.transactions = new TransactionExecutor(state, parameters, dispatch, long, meter);
    runtime.calls = this.transactions;
    this.priority = new PriorityReader(dispatch, long, this.transactions, state.meta);
    this.#groups = new GroupExecutor({ terms, runtime, executor: this.transactions });
    this.#proofs = new BlockProofs(terms, runtime, this.#groups);
    dispatch.queries.fees = (transaction) => feesOf(transaction, terms);
    // MK14: a hook may change its price with any block.
    dispatch.queries.priceRises = () => meter.rises + (runtime.hasPriceHooks() ? state.meta.height : 0);
    dispatch.queries.senderState = createSenderReader(terms);
    dispatch.queries.priorityKinds = () => listPriorityKinds(runtime, dispatch);
    dispatch.queries.gasCounter = () => gasCounterOf(meter);
    dispatch.queries.leaderWork = () => this.#leaderWork;
    dispatch.queries.spending = (transaction) => spendingOf(transaction, terms);
    dispatch.queries.nonceWindow = () => NONCE_WINDOW;
    dispatch.queries.hidesSpending = (transaction) => hidesSpending(transaction, terms);
    dispatch.queries.dueTransactions = (holder) => dueTransactionsOf(runtime, state.meta.chainId, holder);
    dispatch.queries.missingModules = () => this.upgrades.missing;
    dispatch.queries.fastFromHeight = () => state.tree.fastFromHeight;
    dispatch.queries.changesAt = (height) => changesOf(revisionAt(state.tree.step, height));
    dispatch.queries.dryRun = (simulation) => runtime.proofs.unverified(() => this.#groups.simulate(simulation));
    dispatch.queries.isAwaitingProofs = (block) => this.#proofs.isAwaiting(block);
  }

  execute(block: ExecutableBlock): ExecutionResult {
    const state = this.#state;
    const executor = this.transactions;
    const { runtime, upgrades } = this;
    const { built } = block;
    assert(block.height === state.meta.height + 1, "blocks are executed in order of height");
    assert(!state.undo.isOpen, "L22: no block runs after an error has left a dry run or a view unfinished");
    assert(block.bundle === undefined || built !== undefined, "L21: only a built block has a bundle");
    upgrades.requireModules(block.height);
    const list = this.#proofs.listOf(block);
    const listed = list ?? [];
    const listedWork = listed.reduce((sum, { work }) => sum + work, 0);
    runtime.proofs.beginBlock({ hasList: list !== undefined });
    runtime.beginBlock(block);
    executor.meter.beginBlock({ isBuilt: built !== undefined });
    this.#activate(block.height);
    upgrades.beginBlock(block);
    const { hooks, fees } = this.dispatch;
    assert(built === undefined || fees !== undefined, "L19: only a chain that takes bids has built blocks");
    const { work } = runtime.frame;
    const { fixed, openFixed } = this.#openBudget(block, listed);
    this.onBegin?.();
    this.#runBeginHooks(block);
    const used = new Float64Array(block.transactions.length);
    executor.begin(block, fixed);
    this.dispatch.reader.loadNone();
    runtime.runHooks("beforeTransactions");
    if (built !== undefined && fees !== undefined) executor.setRecipient(fees.beginBuilt(built, block));
    const tail = work.isOn ? tailOf(block, executor.meter.weights) : undefined;
    const tailWork = Math.max(0, (tail?.work ?? 0) - listedWork);
    const reservations = this.#reservationsOf(block);
    work.beginLane({ sealedWork: reservations.reduce((sum, each) => sum + each, 0), tailWork });
    const lane = this.#executeLane(block, reservations, used);
    work.beginBundle();
    const beforeBundle = work.spent;
    if (built !== undefined) fees?.beginOpen();
    const bundle = block.bundle && this.#groups.runBundle(block.bundle);
    const bundleWork = work.spent - beforeBundle;
    work.beginTail(tailWork);
    const outcomes = this.#executeTail(block.transactions, lane, used, { listed, gas: tail?.gas });
    runtime.proofs.endBlock();
    const unused = work.isOn ? work.endTransactions() : 0;
    const paid = built && fees?.endBuilt();
    for (const module of hooks) module.endBlock?.(block);
    runtime.runHooks("endBlock");
    runtime.runHooks("afterBlock");
    this.work = { transactions: used, bundle: bundleWork, hooks: this.#hookWork(), total: work.isOn ? work.budget.used : 0 };
    work.budget.close();
    if (work.isOn) this.#adviseLeaders(outcomes, { laneLength: lane.length, offered: openFixed + tailWork, unused });
    executor.meter.endBlock();
    const declared = runtime.finishBlock();
    applyFailures(outcomes, this.dispatch.routing.router?.failures() ?? []);
    const receipts = receiptsOfBlock(block.transactions, outcomes);
    const events = state.history && this.#appendHistory(pairsOf(receipts, { laneLength: lane.length, bundle }));
    state.assertConserved();
    state.meta.advance(block.height, block.timeMs);
    const bidders = fees?.changes() ?? [];
    return {
      stateRoot: toHex<StateRoot>(state.root()),
      receipts,
      ...(bundle === undefined ? {} : { bundle }),
      ...(paid === undefined || !reportsPaidBid(block.rules) ? {} : { paid }),
      ...(bidders.length === 0 ? {} : { bidders }),
      ...(events === undefined ? {} : { events }),
      ...declared,
      ...(runtime.isHeaderRequested ? { isHeaderRequested: true } : {}),
    };
  }

  /** GW13: charges what the block's transactions cause whether they run or not. */
  #openBudget(block: ExecutableBlock, listed: readonly ListedJob[]): Readonly<Record<"fixed" | "openFixed", number>> {
    const { work } = this.runtime.frame;
    if (!work.isOn) return { fixed: 0, openFixed: 0 };
    const { lane, open } = fixedWorkOf(block, block.opened.length);
    const openFixed = listed.reduce((sum, job) => sum + job.work + job.extra, open);
    const parts = { fixed: lane + openFixed, openFixed };
    work.beginBlock(parts);
    return parts;
  }

  #runBeginHooks(block: ExecutableBlock): void {
    const { runtime } = this;
    const { hooks } = this.dispatch;
    this.#expireDue(block.timeMs);
    for (const module of hooks) module.beginBlock?.(block);
    runtime.keySharing = block.keySharing;
    runtime.runHooks("beginBlock");
    runtime.keySharing = undefined;
    for (const module of hooks) module.reserveWork?.();
  }

  /** Derives from this block how much work a leader should put into its open lane (GW17). */
  #adviseLeaders(
    outcomes: readonly Outcome[],
    { laneLength, ...sums }: Readonly<Record<"laneLength" | "offered" | "unused", number>>,
  ): void {
    let left = 0;
    for (let position = laneLength; position < outcomes.length; position++) if (outcomes[position] === NOT_RUN.blockFull) left++;
    const shareRun = left === 0 ? 1 : 1 - left / (outcomes.length - laneLength);
    this.#leaderWork = nextLeaderWork(this.#leaderWork, { hasWaiting: this.runtime.frame.work.budget.hasWaiting, shareRun, ...sums });
  }

  /** L28: starts the modules whose first height this is. */
  #activate(height: number): void {
    const opened = this.#state.openModules(height);
    for (const { store } of opened) store.activate?.();
    if (opened.length > 0) this.dispatch.start(this.#state.modules);
  }

  #hookWork(): BlockWork["hooks"] {
    const { hooks } = this.runtime.frame.work;
    const worked = [...this.#state.modules, ...this.#state.tree.modules].filter(({ api }) => hooks[api.id] !== 0);
    return Object.fromEntries(worked.map(({ api }) => [api.name, hooks[api.id] as number]));
  }

  #expireDue(timeMs: number): void {
    const state = this.#state;
    const countMax = Math.min(state.limits.expiriesPerBlockMax, state.changes.pricedWork ? BLOCK_EXPIRIES_MAX : Number.POSITIVE_INFINITY);
    for (let count = 0; count < countMax; count++) {
      const slot = state.pendings.due(timeMs);
      if (slot === 0) return;
      releasePending(state, slot, PENDING_STATES.expired);
      this.runtime.frame.work.countForBlock(EXPIRY_WORK);
    }
  }

  /** GW10, GW20: the work that is reserved for each transaction of the sealed lane. */
  #reservationsOf({ transactions, opened }: ExecutableBlock): readonly number[] {
    if (!this.#state.changes.joinedCalls) return opened.map(() => SEALED_WORK_RESERVED);
    const classes = transactions.slice(0, opened.length).map(({ sealed }) => sealed?.sizeClass ?? 0);
    // A lane with more entries was ordered before the revision was raised.
    const fits = classes.reduce((sum, sizeClass) => sum + revision6EntriesOf(sizeClass), 0) <= LANE_SEALED_MAX;
    return classes.map(this.#state.changes.largeClasses && fits ? revision6ReservedWorkOf : reservedWorkOf);
  }

  /** L14, L15: the whole sealed lane is charged before any content runs, so no content changes who can pay. */
  #executeLane({ transactions, opened }: ExecutableBlock, reservations: readonly number[], used: Float64Array): readonly Outcome[] {
    assert(opened.length <= transactions.length, "L14: nothing was opened that is not in the block");
    const lane = transactions.slice(0, opened.length);
    assert(
      lane.every(({ sealed }) => sealed !== undefined),
      "L14: what was opened stands first in the block",
    );
    const executor = this.transactions;
    const { work } = this.runtime.frame;
    const gasMax = work.isOn ? Math.floor(BLOCK_GAS_MAX / lane.length) : Number.POSITIVE_INFINITY;
    const charged = lane.map((transaction) => executor.charge(transaction));
    const { joinedCalls } = this.#state.changes;
    const run = (transaction: ParsedTransaction, index: number): Outcome => {
      const code = charged[index] as TransactionCodeName;
      if (code !== "ok") return NOT_RUN[code];
      this.#advance(index);
      const before = work.spent;
      // GW20: the entries that a ciphertext took keep their gas, however long the lane is.
      const ownGas = joinedCalls ? ENTRY_GAS * laneEntriesOf(transaction.sealed?.sizeClass ?? 0) : 0;
      const outcome = executor.executeOpened(transaction, opened[index] as OpenResult, Math.max(gasMax, ownGas));
      used[index] = work.spent - before;
      return outcome;
    };
    if (!joinedCalls) return lane.map(run);
    return lane.map((each, index) => work.withReserved(reservations[index] as number, () => run(each, index)));
  }

  /** Executes what follows the lane, and returns the outcomes of both. SP7: an open transaction that is not an object does not become one. */
  #executeTail(
    transactions: ExecutableTransactions,
    lane: readonly Outcome[],
    used: Float64Array,
    { listed, gas }: { readonly listed: readonly ListedJob[]; readonly gas: Uint32Array | undefined },
  ): Outcome[] {
    const { work } = this.runtime.frame;
    const executor = this.transactions;
    const outcomes = [...lane];
    const span: Span = { bytes: NO_BYTES, start: 0, end: 0 };
    let hashes: HashColumn | undefined;
    let next = 0;
    for (let position = lane.length, { length } = transactions; position < length; position++) {
      this.#advance(position);
      const before = work.spent;
      if (next < listed.length && listed[next]?.position === position)
        outcomes.push(this.#executeListed(transactions, listed[next++] as ListedJob));
      else if (transactions.locate?.(position, span) === true && span.bytes[span.start] === TRANSACTION_KINDS.open) {
        hashes ??= hashesOf(transactions);
        outcomes.push(executor.executeOpen(span, hashes, position, gas?.[position]));
      } else outcomes.push(this.#executeParsed(transactions.at(position) as ParsedTransaction));
      used[position] = work.spent - before;
    }
    return outcomes;
  }

  /** E13: a request about members always runs. A block has few, and a newcomer to a consortium cannot sign a second one (OG3). */
  #executeParsed(transaction: ParsedTransaction): Outcome {
    const run = (): Outcome => this.transactions.outcomeOf(transaction);
    const mustRun = transaction.changesCandidates === true && this.#state.changes.requestsAlwaysRun;
    return mustRun ? this.runtime.frame.work.withCharged(0, run) : run();
  }

  /** Executes a transaction whose proof is on the block's proof list (GW8). */
  #executeListed(transactions: ExecutableTransactions, { job, position, work }: ListedJob): Outcome {
    const { proofs, frame } = this.runtime;
    const run = (): Outcome => this.transactions.outcomeOf(transactions.at(position) as ParsedTransaction);
    if (job === undefined) return frame.work.withoutWork(run);
    return proofs.withListed(job, () => frame.work.withCharged(work, run));
  }

  /** MK35: the transaction at this position runs next. */
  #advance(position: number): void {
    const { routing } = this.dispatch;
    if (routing.router === undefined) return;
    routing.position = position;
    routing.router.betweenTransactions();
  }

  /** X59: appends the entry of this height. */
  #appendHistory(pairs: Uint8Array): BlockEvents {
    const { hasher, history } = this.#state;
    const bytes = this.dispatch.hooks.find(({ takeEvents }) => takeEvents !== undefined)?.takeEvents?.() ?? NO_BYTES;
    const eventsRoot = rootOfPairs(bytes, { depth: EVENTS_DEPTH, hasher });
    const receiptsRoot = rootOfPairs(pairs, { depth: RECEIPTS_DEPTH, hasher });
    history?.appendPair(eventsRoot, receiptsRoot);
    return { bytes, eventsRoot, receiptsRoot };
  }
}

/** Columns for columns, and an array for an array. */
function receiptsOfBlock(transactions: ExecutableTransactions, outcomes: readonly Outcome[]): Receipts {
  if (transactions.hashes !== undefined) return new ReceiptColumn(transactions.hashes, outcomes);
  return transactions.map(({ hash }, position): TransactionReceipt => ({ hash, ...(outcomes[position] as Outcome) }));
}

/** X59: the pairs of all transactions that ran, in that order: lane, included groups of the bundle, unencrypted part. */
function pairsOf(
  receipts: Receipts,
  { laneLength, bundle = [] }: { readonly laneLength: number; readonly bundle: readonly GroupResult[] | undefined },
): Uint8Array {
  const pairs = receiptPairs(receipts);
  const included = bundle.flatMap((group) => (group.isIncluded ? group.receipts : []));
  if (included.length === 0) return pairs;
  const tailAt = laneLength * PAIR_BYTES;
  return concatBytes([pairs.subarray(0, tailAt), receiptPairs(included), pairs.subarray(tailAt)]);
}
