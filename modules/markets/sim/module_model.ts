/** The markets as a part of the ledger's model: its accounts, what moves between them, and what a block does there. */

import { ModelHistory } from "../../../simulator/workload/ledger_model_history.ts";
import { isFunded, type ModelAccount, type ModelReceipt, type Parties } from "../../../simulator/workload/ledger_model_records.ts";
import type { ChainParameters } from "../../../types/genesis.ts";
import type { MarketParameters } from "../../../types/markets/markets.ts";
import type { Operation } from "../../../types/transactions/transaction.ts";
import { MarketsModel } from "./model.ts";
import { ModelMarketOperations } from "./model_operations.ts";
import type { ModelMarketLimits } from "./model_records.ts";
import { rootOfMarkets } from "./model_root.ts";
import type { Acting, MarketsLedger, Way } from "./model_validation.ts";

const RANGE = 2n ** 128n;

export interface LedgerSideOptions {
  readonly parameters: ChainParameters;
  readonly limits: ModelMarketLimits;
  readonly storage: {
    account(id: string, asset: number): ModelAccount | undefined;
    hasAsset(asset: number): boolean;
    open(account: { readonly id: string; readonly asset: number }): ModelAccount;
  };
  move(parties: Parties, amount: bigint): void;
  onUndo(takeBack: () => void): void;
}

/** Hashes of the transactions of a block, in the order in which they run. */
export interface BlockHashes {
  readonly lane: readonly string[];
  readonly groups: readonly (readonly string[])[];
  readonly open: readonly string[];
}

export interface BlockReceipts {
  readonly lane: readonly ModelReceipt[];
  /** Undefined: it left no trace. */
  readonly groups: readonly (readonly ModelReceipt[] | undefined)[];
  readonly open: readonly ModelReceipt[];
}

export class MarketsSide {
  readonly model: MarketsModel;
  readonly #operations: ModelMarketOperations;
  readonly #history = new ModelHistory();

  constructor(markets: MarketParameters, options: LedgerSideOptions) {
    this.model = new MarketsModel({ parameters: markets, limits: options.limits }, options.onUndo);
    this.#operations = new ModelMarketOperations(this.model, ledgerFor(options));
  }

  begin(block: { readonly height: number; readonly timeMs: number }): void {
    this.model.begin(block);
  }

  /** Undefined: no operation on markets. */
  run(operation: Operation, acting: Acting): readonly number[] | undefined {
    return this.#operations.run(operation, acting);
  }

  finish(receipts: BlockReceipts, hashes: BlockHashes): void {
    this.model.finish();
    const named = (list: readonly ModelReceipt[], names: readonly string[] = []) =>
      list.map((each, at) => ({ ...each, hash: names[at] ?? "" }));
    const groups = receipts.groups.flatMap((group, at) => named(group ?? [], hashes.groups[at]));
    this.#history.add(this.model.events, [...named(receipts.lane, hashes.lane), ...groups, ...named(receipts.open, hashes.open)]);
  }

  roots(): { readonly state: Uint8Array; readonly history: Uint8Array } {
    return { state: rootOfMarkets(this.model), history: this.#history.root() };
  }
}

function ledgerFor({ parameters, storage, move }: LedgerSideOptions): MarketsLedger {
  const { feeAsset, accountDeposit } = parameters;
  const partiesOf = ({ payer, payee, asset }: Way): Parties | undefined => {
    const [from, to] = [storage.account(payer, asset), storage.account(payee, asset)];
    return from && to && { payer: from, payee: to };
  };
  return {
    feeAsset,
    accountDeposit,
    hasAsset: (asset) => storage.hasAsset(asset),
    canPay(id, asset, amount) {
      const payer = storage.account(id, asset);
      return payer && isFunded(payer, amount);
    },
    overflows(way, amount) {
      const parties = partiesOf(way);
      if (parties === undefined) return false;
      const { debitsPosted, debitsPending } = parties.payer;
      const { creditsPosted, creditsPending } = parties.payee;
      return debitsPosted + debitsPending + amount >= RANGE || creditsPosted + creditsPending + amount >= RANGE;
    },
    move(way, amount) {
      const parties = partiesOf(way);
      if (parties !== undefined) move(parties, amount);
    },
    open: (id, asset) => void storage.open({ id, asset }),
  };
}
