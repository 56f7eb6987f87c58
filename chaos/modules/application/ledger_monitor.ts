/** DM6, DM12 for the applications of a real ledger: the auditor's (DM8), and the one with which a testnet executes its blocks again (TV5). */

import type { Ledger } from "../../../ledger/ledger.ts";
import type { BlockChange } from "../../../ledger/modules/chaos_definition.ts";
import type { ActiveModule } from "../../../ledger/modules/reader.ts";
import type { Genesis } from "../../../types/genesis.ts";
import type { Layout, ModuleApi, Values } from "../../../types/modules/declaration.ts";
import { decodePayload } from "../../../types/modules/layout.ts";
import { operationRunsOf } from "../../../types/modules/long_operation.ts";
import { type ExecutedBlock, operationsOf } from "../../combined/operations.ts";
import { OperationLog } from "../operation_log.ts";
import { addReached, describeStack, noteUpgrade, type Tally } from "../tally.ts";
import {
  ApplicationMonitor,
  describeHandlerThrow,
  describeHookAbort,
  isExcused,
  type MonitoredApplication,
  type MonitoredBlock,
} from "./monitor.ts";
import { rowsOfLedger } from "./state.ts";

const UNDONE = "linkedOperationFailed";

export class LedgerMonitor {
  /** The first violation, as a message. */
  finding: string | undefined;
  readonly log: OperationLog;
  readonly #ledger: Ledger;
  readonly #monitors: readonly ApplicationMonitor[];
  #logged: ModuleApi | undefined;
  /** The version that was active after the last block. */
  #version: MonitoredApplication | undefined;

  /** `ledger` is at its genesis. `applications` has an entry for each version. */
  constructor(ledger: Ledger, applications: readonly MonitoredApplication[], genesis: Genesis) {
    // The receipts already say what was rolled back.
    this.log = new OperationLog({ genesis, onUndo: () => undefined });
    this.#ledger = ledger;
    this.#monitors = applications.map((application) => new ApplicationMonitor(application));
    for (const [monitor, active] of this.#active()) this.#note(monitor.follow(this.#blockOf(active, genesis.timeMs)).finding);
    this.#version = this.#active()[0]?.[0].application;
  }

  /** Call after each block. */
  follow({ block, result }: Omit<ExecutedBlock, "ledger">, tally: Tally | undefined): void {
    this.log.beginBlock(block.timeMs);
    const blocks = this.#active().map(([monitor, active]) => {
      const layouts = Object.values(active.api.events);
      const events = (result.moduleEvents ?? [])
        .filter(({ module }) => module === active.api.id)
        .map(({ event, payload }) => ({ name: layouts[event]?.name as string, fields: layouts[event]?.decode(payload, 0) as Values }));
      const operations = ownOperationsOf(active, { ledger: this.#ledger, block, result });
      this.#record(active, operations);
      return { monitor, own: { ...this.#blockOf(active, block.timeMs), operations, events } };
    });
    const before = this.#version;
    this.#version = blocks[0]?.monitor.application;
    noteUpgrade(tally, { before, after: this.#version });
    for (const { module, handler, message, abort } of result.moduleFailures ?? []) {
      const api = this.#monitors.find(({ application }) => application.api.name === module)?.application.api;
      if (api === undefined || isExcused(this.#version, handler)) continue;
      if (abort?.part === "hook") this.#note(describeHookAbort(api, { hook: handler, reason: abort.result }));
      else this.#note(describeHandlerThrow(api, { handler, stack: describeStack(message) }, blocks[0]?.own.operations ?? []));
    }
    for (const { monitor, own } of blocks) {
      const followed = monitor.follow(own);
      addReached(tally, monitor.application, followed);
      this.#note(followed.finding);
    }
  }

  #record({ api, parameters }: { readonly api: ModuleApi; readonly parameters: Values }, operations: BlockChange["operations"]): void {
    if (api !== this.#logged) this.log.follow(api, parameters);
    this.#logged = api;
    for (const { operation, ...sent } of operations) this.log.add({ ...sent, api, layout: api.operations[operation] as Layout });
  }

  #note(finding: string | undefined): void {
    if (finding !== undefined) this.finding ??= `At height ${this.#ledger.height}, ${finding}`;
  }

  #active(): readonly (readonly [ApplicationMonitor, ActiveModule])[] {
    return this.#monitors.flatMap((monitor) => {
      const { id, version } = monitor.application.api;
      const active = this.#ledger.modules.active.find(({ api }) => api.id === id && api.version === version);
      return active === undefined ? [] : [[monitor, active] as const];
    });
  }

  #blockOf(active: ActiveModule, timeMs: number): MonitoredBlock {
    const query: MonitoredBlock["query"] = (name, input) => {
      const result = active.query(name, input);
      return result.ok ? result : { ok: false, message: describeStack(result.message) };
    };
    return { height: this.#ledger.height, timeMs, operations: [], events: [], rows: (rowsMax) => rowsOfLedger(active, rowsMax), query };
  }
}

function ownOperationsOf({ api }: ActiveModule, executed: ExecutedBlock): BlockChange["operations"] {
  return operationsOf(executed, []).flatMap(({ name, sender, slots, result }) => {
    const long = name.startsWith(`${api.name}.`) && result !== UNDONE ? operationRunsOf(slots)[0]?.long : undefined;
    if (long === undefined) return [];
    const layout = Object.values(api.operations)[long.operation] as Layout;
    const input = decodePayload(layout, long.payload);
    return input === undefined ? [] : [{ sender, operation: layout.name, input, result }];
  });
}
