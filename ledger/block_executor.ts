/** Executes a final block on one state, from the activation of modules to the new root. L27 gives the order of the steps. */

import type { BlockEvents, ExecutableBlock, ExecutionResult, GroupResult, TransactionReceipt } from "../types/application.ts";
import { assert } from "../types/assert.ts";
import { toHex } from "../types/bytes.ts";
import type { ChainParameters } from "../types/genesis.ts";
import type { StateRoot } from "../types/ids.ts";
import { EVENTS_DEPTH, RECEIPTS_DEPTH } from "../types/markets/market_proof.ts";
import type { OpenResult } from "../types/sealing/sealing.ts";
import { TRANSACTION_CODES, type TransactionCodeName } from "../types/transactions/result_codes.ts";
import type { LedgerState } from "./ledger_state.ts";
import { Dispatch } from "./modules/dispatch.ts";
import { LongExecutor } from "./modules/long_executor.ts";
import { ModuleRuntime } from "./modules/runtime.ts";
import { receiptPairs, rootOfPairs } from "./tables/merkle_list.ts";
import { PENDING_STATES } from "./tables/record_layout.ts";
import { GroupExecutor } from "./transactions/group_executor.ts";
import { releasePending } from "./transactions/operation_executor.ts";
import { feesOf, hidesSpending, spendingOf } from "./transactions/transaction_cost.ts";
import { TransactionExecutor } from "./transactions/transaction_executor.ts";
import { Upgrades } from "./upgrades/upgrades.ts";

const NO_CODES: readonly number[] = [];
const NO_EVENTS = new Uint8Array(0);

export class BlockExecutor {
  readonly dispatch = new Dispatch();
  readonly transactions: TransactionExecutor;
  readonly runtime: ModuleRuntime;
  readonly upgrades: Upgrades;
  readonly #state: LedgerState;
  readonly #groups: GroupExecutor;

  /** `state` is complete: genesis was applied to it, or a snapshot was loaded. */
  constructor(state: LedgerState, parameters: ChainParameters) {
    const { dispatch } = this;
    dispatch.start(state.modules);
    const runtime = new ModuleRuntime(state, dispatch.reader, parameters.feeAsset);
    const terms = { parameters, dispatch, runtime };
    this.#state = state;
    this.runtime = runtime;
    this.upgrades = new Upgrades({ state, runtime, dispatch });
    this.transactions = new TransactionExecutor(state, parameters, dispatch, new LongExecutor(dispatch.reader, runtime, this.upgrades));
    this.#groups = new GroupExecutor({ state, executor: this.transactions, feeAsset: parameters.feeAsset });
    dispatch.queries.fees = (transaction) => feesOf(transaction, terms);
    dispatch.queries.spending = (transaction) => spendingOf(transaction, terms);
    dispatch.queries.hidesSpending = (transaction) => hidesSpending(transaction, state, terms);
    dispatch.queries.missingModules = () => this.upgrades.missing;
    dispatch.queries.dryRun = (simulation) => this.#groups.simulate(simulation);
  }

  execute(block: ExecutableBlock): ExecutionResult {
    const state = this.#state;
    const executor = this.transactions;
    const { runtime, upgrades } = this;
    const { built } = block;
    assert(block.height === state.meta.height + 1, "blocks are executed in order of height");
    assert(block.bundle === undefined || built !== undefined, "L21: only a built block has a bundle");
    upgrades.requireModules(block.height);
    runtime.beginBlock(block);
    this.#activate(block.height);
    upgrades.beginBlock(block);
    const { hooks, fees } = this.dispatch;
    assert(built === undefined || fees !== undefined, "L19: only a chain that takes bids has built blocks");
    this.#expireDue(block.timeMs);
    for (const module of hooks) module.beginBlock?.(block);
    runtime.runHooks("beginBlock");
    executor.begin(block);
    if (built !== undefined && fees !== undefined) executor.setRecipient(fees.beginBuilt(built, block));
    const lane = this.#executeLane(block);
    if (built !== undefined) fees?.beginOpen();
    const bundle = block.bundle && this.#groups.runBundle(block.bundle);
    const open = block.transactions.slice(lane.length).map((transaction) => executor.execute(transaction));
    const paid = built && fees?.endBuilt();
    for (const module of hooks) module.endBlock?.(block);
    runtime.runHooks("endBlock");
    const declared = runtime.finishBlock();
    const events = state.history && this.#appendHistory([...lane, ...receiptsOf(bundle), ...open]);
    state.assertConserved();
    state.meta.advance(block.height, block.timeMs);
    const bidders = fees?.changes() ?? [];
    return {
      stateRoot: toHex<StateRoot>(state.root()),
      receipts: [...lane, ...open],
      ...(bundle === undefined ? {} : { bundle }),
      ...(paid === undefined || block.rules === 1 ? {} : { paid }),
      ...(bidders.length === 0 ? {} : { bidders }),
      ...(events === undefined ? {} : { events }),
      ...declared,
    };
  }

  /** L28: starts the modules whose first height this is. */
  #activate(height: number): void {
    const opened = this.#state.openModules(height);
    for (const { store } of opened) store.activate?.();
    if (opened.length > 0) this.dispatch.start(this.#state.modules);
  }

  #expireDue(timeMs: number): void {
    const state = this.#state;
    for (let count = 0; count < state.limits.expiriesPerBlockMax; count++) {
      const slot = state.pendings.due(timeMs);
      if (slot === 0) return;
      releasePending(state, slot, PENDING_STATES.expired);
    }
  }

  /** L14, L15: the whole sealed lane is charged before any content runs, so no content changes who can pay. */
  #executeLane({ transactions, opened }: ExecutableBlock): readonly TransactionReceipt[] {
    assert(opened.length <= transactions.length, "L14: nothing was opened that is not in the block");
    const lane = transactions.slice(0, opened.length);
    assert(
      lane.every(({ sealed }) => sealed !== undefined),
      "L14: what was opened stands first in the block",
    );
    const executor = this.transactions;
    const charged = lane.map((transaction) => executor.charge(transaction));
    return lane.map((transaction, index) => {
      const code = charged[index] as TransactionCodeName;
      if (code !== "ok") return { hash: transaction.hash, code: TRANSACTION_CODES[code], operationCodes: NO_CODES };
      return executor.executeOpened(transaction, opened[index] as OpenResult);
    });
  }

  /** X59: appends the entry of this height. `receipts` are those of all transactions that ran, in that order. */
  #appendHistory(receipts: readonly TransactionReceipt[]): BlockEvents {
    const { hasher, history } = this.#state;
    const bytes = this.dispatch.hooks.find(({ takeEvents }) => takeEvents !== undefined)?.takeEvents?.() ?? NO_EVENTS;
    const eventsRoot = rootOfPairs(bytes, { depth: EVENTS_DEPTH, hasher });
    const receiptsRoot = rootOfPairs(receiptPairs(receipts), { depth: RECEIPTS_DEPTH, hasher });
    history?.appendPair(eventsRoot, receiptsRoot);
    return { bytes, eventsRoot, receiptsRoot };
  }
}

/** The receipts of the groups of a bundle that were included. */
function receiptsOf(bundle: readonly GroupResult[] | undefined): readonly TransactionReceipt[] {
  return bundle?.flatMap((group) => (group.isIncluded ? group.receipts : [])) ?? [];
}
