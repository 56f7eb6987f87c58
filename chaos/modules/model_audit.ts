/** MK51 for applications on the kernel's model: checks their invariants and liabilities after each block. */

import type { Taking } from "../../ledger/bank/intake.ts";
import { Audit } from "../../ledger/modules/audit.ts";
import { moduleAccountOf } from "../../types/modules/table_layout.ts";
import type { ModelContext, Transfer } from "../workload/module_model.ts";
import type { ModelCalls } from "./model_calls.ts";
import type { ModelModule } from "./model_module.ts";

export class ModelAudit {
  /** The first violation, as a message. */
  finding: string | undefined;
  /** The blocks after which an application was checked. */
  blocks = 0;
  readonly #ledger: ModelContext;
  readonly #calls: ModelCalls;
  readonly #audit: Audit;
  readonly #takings: Taking[] = [];

  constructor(ledger: ModelContext, calls: ModelCalls) {
    this.#ledger = ledger;
    this.#calls = calls;
    this.#audit = new Audit(ledger.genesis.parameters.feeAsset);
  }

  /** For each transfer of a module's bank. */
  noteTransfer({ payer, payee, asset, amount }: Transfer): void {
    if (payer !== this.#calls.current?.sender) return;
    this.#takings.push({ account: payee, asset, amount });
    this.#ledger.onUndo(() => this.#takings.pop());
  }

  check(active: readonly ModelModule[], height: number): void {
    if (active.some(({ handlers }) => handlers.invariants !== undefined)) this.blocks++;
    const violation = this.#audit.check({
      modules: active.flatMap(({ api, handlers: { funds, invariants } }) =>
        invariants === undefined ? [] : [{ name: api.name, account: moduleAccountOf(api.id), funds, invariants }],
      ),
      takings: this.#takings.splice(0),
      postedOf: (account, asset) => this.#ledger.storage.account(account, asset),
      read: (body) => this.#calls.inspect(body),
    });
    if (violation !== undefined) this.finding ??= `At height ${height}, ${violation.detail}`;
  }
}
