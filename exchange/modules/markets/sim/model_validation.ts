/** The base for validating market operations in the model. It collects all conditions that fail. */

import type { ModelContext } from "../../../../chaos/workload/module_model.ts";
import { MARKET_CODES as CODES } from "../../../../types/markets/codes.ts";
import type { MarketsModel } from "./model.ts";
import type { ModelFields } from "./model_fields.ts";
import type { ModelMarket, ModelSubaccount } from "./model_records.ts";

/** What the markets' model uses of the ledger: accounts and transfers. */
export interface MarketsLedger extends Pick<ModelContext, "deposits" | "attempt"> {
  readonly feeAsset: number;
  readonly accountDeposit: bigint;
  hasAsset(asset: number): boolean;
  /** Returns undefined if the account is not open. */
  canPay(account: string, asset: number, amount: bigint): boolean | undefined;
  /** True if the transfer would overflow a balance. */
  overflows(way: Way, amount: bigint): boolean;
  move(way: Way, amount: bigint): void;
  open(account: string, asset: number): void;
}

export interface Way {
  readonly payer: string;
  readonly payee: string;
  readonly asset: number;
}

export interface Acting {
  readonly sender: string;
  readonly isSealed?: true;
  /** True in a linked chain or a group, where the operation may be rolled back. */
  readonly isUndoable?: boolean;
}

export class ModelValidation {
  protected readonly model: MarketsModel;
  protected acting: Acting = { sender: "" };
  /** The failing conditions of the current operation. */
  protected failing: number[] = [];
  /** True once a check has failed that comes before all later ones, whatever their codes. */
  protected isDecided = false;

  constructor(model: MarketsModel) {
    this.model = model;
  }

  protected failIf(condition: boolean, code: number): void {
    if (condition && !this.isDecided) this.failing.push(code);
  }

  /** For the checks of version 2 whose place in the order is not that of their code. */
  protected failHereIf(condition: boolean, code: number): void {
    if (!condition || !this.isFine) return;
    this.failing.push(code);
    this.isDecided = true;
  }

  /** X76: if nothing has failed so far, flushes the subaccount's deferred cancel. */
  protected flush(subaccount: ModelSubaccount | undefined): void {
    if (subaccount === undefined || !this.isFine) return;
    this.failHereIf(!this.model.massCancels.flush(subaccount.name, { isUndoable: this.acting.isUndoable === true }), CODES.cancelTooCostly);
  }

  protected get isFine(): boolean {
    return this.failing.length === 0;
  }

  /** The sender's own subaccount that the operation names. */
  protected own(fields: ModelFields): ModelSubaccount | undefined {
    const found = this.model.subaccounts.get(`${this.acting.sender}/${fields.value("subaccount")}`);
    this.failIf(found === undefined, CODES.subaccountNotFound);
    return found;
  }

  protected marketIn(fields: ModelFields): ModelMarket | undefined {
    const market = this.model.markets.get(String(fields.value("market")));
    this.failIf(market === undefined, CODES.marketNotFound);
    return market;
  }
}
