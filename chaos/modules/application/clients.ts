/** DM11 Gives the clients of a scenario the next operation of an application, from the newest state that they can see. */

import type { ModuleApi } from "../../../types/modules/declaration.ts";
import type { Stream } from "../../trace/streams.ts";
import type { RealNodes, WorkloadContext } from "../../workload/module_workload.ts";
import { newestLedgerOf } from "../clients.ts";
import type { MonitoredApplication } from "./monitor.ts";
import { followRemoteState } from "./remote_state.ts";
import { type NextOperation, OperationSource, WorkloadError } from "./source.ts";
import { type CopiedState, copyOf, rowsOfLedger, WORKLOAD_ROWS_MAX } from "./state.ts";

export interface ApplicationClientsOptions {
  readonly accounts: readonly string[];
  readonly stream: Stream;
  /** Of the newest block. */
  readonly timeMs: () => number;
}

export class ApplicationClients {
  readonly #context: WorkloadContext;
  readonly #options: ApplicationClientsOptions;
  readonly #versions = new Map<ModuleApi, { readonly source: OperationSource; readonly stateOf: () => CopiedState }>();
  #nodes: RealNodes | undefined;
  #error: WorkloadError | undefined;

  constructor(context: WorkloadContext, options: ApplicationClientsOptions) {
    this.#context = context;
    this.#options = options;
  }

  /** Call it on real processes. */
  readNodes(nodes: RealNodes): void {
    this.#nodes = nodes;
  }

  /** In the simulator it throws WorkloadError. On real processes a timer calls it, so it fails the run and returns undefined from then on. */
  next(application: MonitoredApplication): NextOperation | undefined {
    if (this.#error !== undefined) return undefined;
    const { accounts, stream } = this.#options;
    const version = this.#versions.get(application.api) ?? {
      source: new OperationSource(application, { accounts }),
      stateOf: this.#follow(application),
    };
    this.#versions.set(application.api, version);
    try {
      return version.source.next({ stream, state: version.stateOf() });
    } catch (error) {
      if (this.#nodes === undefined || !(error instanceof WorkloadError)) throw error;
      this.#error = error;
      this.#nodes.fail(error);
      return undefined;
    }
  }

  #follow({ api, chaos }: MonitoredApplication): () => CopiedState {
    if (this.#context.nodes === undefined)
      return followRemoteState(api, { urls: () => this.#nodes?.urls() ?? [], hasWorkload: chaos?.workload !== undefined });
    let state = copyOf(api, { height: 0, timeMs: 0, rows: {} });
    return () => {
      const ledger = newestLedgerOf(this.#context);
      const active = ledger?.modules.active.find((each) => each.api.id === api.id && each.api.version === api.version);
      if (ledger !== undefined && active !== undefined && ledger.height > state.height)
        state = copyOf(api, { height: ledger.height, timeMs: 0, rows: rowsOfLedger(active, WORKLOAD_ROWS_MAX) });
      return { ...state, timeMs: this.#options.timeMs() };
    };
  }
}
