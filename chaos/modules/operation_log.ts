/** DB1 Remembers the operations of an application that the kernel's model has executed, so that a violation can name them. */

import type { Layout, ModuleApi, Values } from "../../types/modules/declaration.ts";
import type { ModelContext } from "../workload/module_model.ts";
import { type Counterexample, describeOperation, COUNTEREXAMPLE_LIMITS as LIMITS } from "./counterexample.ts";

export interface ExecutedOperation {
  readonly api: ModuleApi;
  readonly layout: Layout;
  readonly sender: string;
  readonly input: Values;
  readonly isOk: boolean;
}

/** `isUndone`: it succeeded, and its linked chain or bundle was rolled back later. */
type Entry = ExecutedOperation & { isUndone: boolean };

interface Block {
  readonly timeMs: number;
  readonly entries: Entry[];
}

const SHOWN_MAX = 8;

export class OperationLog {
  readonly #ledger: ModelContext;
  #api: ModuleApi | undefined;
  /** Undefined once the chain has outgrown the limits of a counterexample. */
  #blocks: Block[] | undefined = [];
  #current: Block | undefined;
  #count = 0;
  #inputBytes = 0;

  constructor(ledger: ModelContext) {
    this.#ledger = ledger;
  }

  /** Call when a version of the application becomes active. The operations of an earlier one are forgotten. */
  follow(api: ModuleApi): void {
    this.#api = api;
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
      entry.isUndone = entry.isOk;
    });
    this.#inputBytes += operation.layout.bytes;
    if (++this.#count > LIMITS.operations || this.#inputBytes > LIMITS.inputBytes) this.#blocks = undefined;
  }

  /** The operations of the current block that took effect, each on a new line. */
  describeBlock(): string {
    const lines = (this.#current?.entries ?? [])
      .filter(({ isOk, isUndone }) => isOk && !isUndone)
      .map(({ api, layout, sender, input }) => describeOperation({ sender, name: `${api.name}.${layout.name}`, input }));
    if (lines.length === 0) return "\n  No operation of the application succeeded in that block.";
    const more = lines.length > SHOWN_MAX ? [`and ${lines.length - SHOWN_MAX} more`] : [];
    return ["\n  The operations that succeeded in that block:", ...lines.slice(0, SHOWN_MAX), ...more].join("\n    ");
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
    const named = new Set(JSON.stringify(blocks).match(/\b[0-9a-f]{64}\b/g));
    const accounts = [...new Set(this.#ledger.genesis.balances.map(({ account }) => account))].filter((account) => named.has(account));
    return { name: this.#api.name, version: this.#api.version, accounts, blocks };
  }
}
