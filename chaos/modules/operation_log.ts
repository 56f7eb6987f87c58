/** DB1 Remembers the operations of an application that the kernel's model or a real ledger has executed, so that a violation can name them. */

import { revisionOf } from "../../crypto/planned_revision.ts";
import type { BlockChange } from "../../ledger/modules/chaos_definition.ts";
import type { AccountId } from "../../types/ids.ts";
import type { Layout, ModuleApi, Values } from "../../types/modules/declaration.ts";
import { encodePayload } from "../../types/modules/layout.ts";
import type { ModelContext } from "../workload/module_model.ts";
import { type Counterexample, COUNTEREXAMPLE_LIMITS as LIMITS } from "./counterexample.ts";

export interface ExecutedOperation {
  readonly api: ModuleApi;
  readonly layout: Layout;
  readonly sender: string;
  readonly input: Values;
  /** "ok", or the name of the error. */
  readonly result: string;
}

/** `isUndone`: it succeeded, and its linked chain or bundle was rolled back later. */
type Entry = ExecutedOperation & { isUndone: boolean };

interface Block {
  readonly timeMs: number;
  readonly entries: Entry[];
}

type LoggedLedger = Pick<ModelContext, "genesis" | "onUndo">;

export class OperationLog {
  readonly #ledger: LoggedLedger;
  #api: ModuleApi | undefined;
  /** Undefined once the chain has outgrown the limits of a counterexample. */
  #blocks: Block[] | undefined = [];
  #current: Block | undefined;
  #parameters: Pick<Counterexample, "parameters"> = {};
  #count = 0;
  #inputBytes = 0;

  constructor(ledger: LoggedLedger) {
    this.#ledger = ledger;
  }

  /** The version that was last asked to become active. */
  get api(): ModuleApi | undefined {
    return this.#api;
  }

  /** Call when a version of the application becomes active. The operations of an earlier one are forgotten. */
  follow(api: ModuleApi, parameters: Values): void {
    this.#api = api;
    this.#parameters = api.parameters.bytes === 0 ? {} : { parameters: api.parameters.schema.write(parameters) as Values };
    for (const { entries } of this.#blocks ?? []) entries.length = 0;
  }

  beginBlock(timeMs: number): void {
    this.#current = { timeMs, entries: [] };
    if (this.#blocks?.length === LIMITS.blocks) this.#blocks = undefined;
    this.#blocks?.push(this.#current);
  }

  add(operation: ExecutedOperation): void {
    if (operation.api !== this.#api) return;
    const entry = { ...operation, isUndone: false };
    this.#current?.entries.push(entry);
    this.#ledger.onUndo(() => {
      entry.isUndone = entry.result === "ok";
    });
    this.#inputBytes += encodePayload(operation.layout, operation.input).length;
    if (++this.#count > LIMITS.operations || this.#inputBytes > LIMITS.inputBytes) this.#blocks = undefined;
  }

  /** Those of the current block, unless they were undone. */
  get operations(): BlockChange["operations"] {
    return (this.#current?.entries ?? [])
      .filter(({ isUndone }) => !isUndone)
      .map(({ layout, sender, input, result }) => ({ sender: sender as AccountId, operation: layout.name, input, result }));
  }

  /** The chain so far. Undefined without an application, and for a chain that is too long. */
  counterexample(): Counterexample | undefined {
    if (this.#api === undefined || this.#blocks === undefined) return undefined;
    const blocks = this.#blocks.map(({ timeMs, entries }) => ({
      timeMs,
      operations: entries
        .filter(({ isUndone }) => !isUndone)
        .map(({ sender, layout, input }) => ({ sender, operation: layout.name, input: layout.schema.write(input) as Values })),
    }));
    const named = new Set(JSON.stringify([this.#parameters, blocks]).match(/\b[0-9a-f]{64}\b/g));
    const accounts = [...new Set(this.#ledger.genesis.balances.map(({ account }) => account))].filter((account) => named.has(account));
    const { name, version } = this.#api;
    return { name, version, revision: revisionOf(this.#ledger.genesis), ...this.#parameters, accounts, blocks };
  }
}
