/** Checks applications on the kernel's model after each block: their invariants and liabilities (MK51), what they throw (DM6), and their
 *  properties (DM12). */

import type { Taking } from "../../ledger/bank/intake.ts";
import { Audit } from "../../ledger/modules/audit.ts";
import type { BlockInfo } from "../../ledger/modules/interface.ts";
import { moduleAccountOf } from "../../types/modules/table_layout.ts";
import type { ModelContext, Transfer } from "../workload/module_model.ts";
import {
  ApplicationMonitor,
  describeHandlerThrow,
  describeHookAbort,
  describeSucceeded,
  type FollowedBlock,
  type HookAbort,
  isExcused,
  type MonitoredApplication,
} from "./application/monitor.ts";
import { rowsOfModel, WORKLOAD_ROWS_MAX } from "./application/state.ts";
import type { ModelCalls } from "./model_calls.ts";
import type { ModelModule } from "./model_module.ts";
import type { OperationLog } from "./operation_log.ts";
import { addReached, describeThrow, noteUpgrade } from "./tally.ts";

export interface AuditParts {
  readonly ledger: ModelContext;
  readonly calls: ModelCalls;
  readonly log: OperationLog;
  /** The current one. */
  readonly block: BlockInfo;
  /** With an entry for each version. */
  readonly applications: readonly MonitoredApplication[];
}

export class ModelAudit {
  /** The first violation, as a message. */
  finding: string | undefined;
  /** The blocks after which an application was checked. */
  blocks = 0;
  /** The last block, or genesis. Undefined until an application is active. */
  followed: FollowedBlock | undefined;
  readonly #parts: AuditParts;
  readonly #audit: Audit;
  readonly #monitors: readonly ApplicationMonitor[];
  readonly #takings: Taking[] = [];
  /** The version that was active after the last block. */
  #active: MonitoredApplication | undefined;
  #thrown: (Pick<MonitoredApplication, "api"> & Readonly<Record<"handler" | "stack", string>>) | undefined;

  constructor(parts: AuditParts) {
    this.#parts = parts;
    this.#audit = new Audit(parts.ledger.genesis.parameters.feeAsset);
    this.#monitors = parts.applications.map((application) => new ApplicationMonitor(application));
  }

  /** `call` is such as "names.claim". A built-in module's throw is no violation (MK8). */
  noteThrow(call: string, error: unknown): void {
    const [module, handler = ""] = call.split(".");
    const api = this.#parts.applications.find((each) => each.api.name === module)?.api;
    if (api !== undefined) this.#thrown ??= { api, handler, stack: describeThrow(error) };
  }

  /** For a hook that the kernel has ended, as after a failed payment. That is no violation in a built-in module (MK8). */
  noteAbort(api: MonitoredApplication["api"], abort: HookAbort): void {
    const application = this.#parts.applications.find((each) => each.api.name === api.name && each.api.version === api.version);
    if (application !== undefined && !isExcused(application, abort.hook))
      this.finding ??= `At height ${this.#parts.block.height}, ${describeHookAbort(api, abort)}`;
  }

  /** For each transfer of a module's bank. */
  noteTransfer({ payer, payee, asset, amount }: Transfer): void {
    if (payer !== this.#parts.calls.current?.sender) return;
    this.#takings.push({ account: payee, asset, amount });
    this.#parts.ledger.onUndo(() => this.#takings.pop());
  }

  /** After each block. */
  check(active: readonly ModelModule[]): void {
    const { ledger, calls, log } = this.#parts;
    if (active.some(({ handlers }) => handlers.invariants !== undefined)) this.blocks++;
    const violation = this.#audit.check({
      modules: active.flatMap(({ api, handlers: { funds, invariants } }) =>
        invariants === undefined ? [] : [{ name: api.name, account: moduleAccountOf(api.id), funds, invariants }],
      ),
      takings: this.#takings.splice(0),
      postedOf: (account, asset) => ledger.storage.account(account, asset),
      read: (body) => calls.inspect(body),
    });
    const name = this.#parts.applications[0]?.api.name ?? "";
    this.follow(active, violation && `${violation.detail}${describeSucceeded({ name }, log.operations)}`);
  }

  /** At genesis, and for `check`. A throw comes before `broken`, which it may have caused. */
  follow(active: readonly ModelModule[], broken?: string): void {
    const { ledger, calls, log, block } = this.#parts;
    const before = this.#active;
    this.#active = this.#parts.applications.find(({ api }) =>
      active.some((each) => each.api.id === api.id && each.api.version === api.version),
    );
    noteUpgrade(ledger.run?.tally, { before, after: this.#active });
    if (isExcused(this.#active, this.#thrown?.handler ?? "")) this.#thrown = undefined;
    let finding = this.#thrown === undefined ? broken : describeHandlerThrow(this.#thrown.api, this.#thrown, log.operations);
    for (const monitor of this.#monitors) {
      const { id, name, version } = monitor.application.api;
      const module = active.find(({ api }) => api.id === id && api.version === version);
      if (module === undefined) continue;
      this.followed = monitor.follow({
        ...block,
        operations: log.operations,
        events: module.events,
        rows: (rowsMax) => rowsOfModel(module, Math.max(rowsMax, WORKLOAD_ROWS_MAX)),
        query: (query, input) => calls.query(`${name}.${query}`, () => module.handlers.queries?.[query]?.(input)),
      });
      addReached(ledger.run?.tally, monitor.application, this.followed);
      finding ??= this.followed.finding;
    }
    if (finding !== undefined) this.finding ??= `At height ${block.height}, ${finding}`;
  }
}
