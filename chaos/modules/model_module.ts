/** One active module in the kernel's model: its context, tables, events and root (MK13, MK15). Shares no code with `ledger/`. */

import { ContainerType, ListCompositeType, VectorCompositeType } from "@chainsafe/ssz";
import { sha256 } from "../../crypto/hashes.ts";
import type { BlockInfo, Handlers, ModuleContext, ModuleState, TableReader, WorkBounds } from "../../ledger/modules/interface.ts";
import { WORK_DEFAULTS } from "../../ledger/modules/limits.ts";
import { UNBOUNDED_BLOCK } from "../../ledger/work/interface.ts";
import { concatBytes, fromHex } from "../../types/bytes.ts";
import { costsIn } from "../../types/modules/costs.ts";
import type { Layout, ModuleApi, Named, TableApi, Values } from "../../types/modules/declaration.ts";
import { depositRowsMaxOf } from "../../types/modules/rows.ts";
import type { PlannedModule } from "../../types/modules/upgrade_plan.ts";
import type { Changes } from "../../types/revisions.ts";
import { OPERATION_CODES } from "../../types/transactions/result_codes.ts";
import { layOut, leaf } from "../workload/ledger_model_root.ts";
import type { ModelContext, Transfer } from "../workload/module_model.ts";
import { BANK_CODE_NAMES, createModelBank } from "./model_bank.ts";
import type { Call, ModelCalls } from "./model_calls.ts";
import type { ModelDeposits, ModelRow } from "./model_deposits.ts";
import type { ModelMembers } from "./model_members.ts";
import { modelPageTableOf } from "./model_page_table.ts";
import { ModelTable } from "./model_table.ts";
import { accessTable, bytesOfWords, encodeChecked, type RowHooks, wordsOfBytes } from "./model_table_access.ts";

/** What all modules of a chain share. */
export interface ModuleHost {
  readonly ledger: ModelContext;
  readonly calls: ModelCalls;
  readonly deposits: ModelDeposits;
  readonly members: ModelMembers;
  readonly block: BlockInfo;
  readonly onTransfer: (transfer: Transfer) => void;
  readonly chainId: string;
  readonly verifyEd25519: ModuleContext["verifyEd25519"] | undefined;
}

export interface Activation {
  readonly state: ModuleState;
  readonly planned: PlannedModule;
  readonly parameters: Values;
  /** Of the plan. */
  readonly height: number;
  readonly previous: ModelModule | undefined;
}

interface ModelEvent {
  readonly transaction: Uint8Array;
  /** Its hash. */
  readonly event: Uint8Array;
  readonly layout: Layout;
  readonly encoded: Uint8Array;
}

const ZERO = new Uint8Array(32);
const eventsType = new ListCompositeType(new ContainerType({ transaction: leaf, event: leaf }), 2 ** 32);
const historyType = new ListCompositeType(leaf, 2 ** 40);
const moduleType = new VectorCompositeType(leaf, 16);

export class ModelModule {
  readonly api: ModuleApi;
  readonly planned: PlannedModule;
  readonly tables: readonly ModelTable[];
  /** By name. */
  readonly codes: Named<number>;
  handlers: Partial<Handlers> = {};
  #isPriced = false;
  readonly #host: ModuleHost;
  readonly #activation: Activation;
  readonly #history: Uint8Array[];
  /** Of the current block. */
  readonly #events: ModelEvent[] = [];
  #closedEvents: readonly ModelEvent[] = [];

  constructor(host: ModuleHost, activation: Activation) {
    const { state, planned, previous } = activation;
    this.api = state.api;
    this.planned = planned;
    this.#host = host;
    this.#activation = { ...activation, previous: undefined };
    this.#history = previous === undefined ? [] : previous.#history;
    // A plan keeps each table whose declaration is unchanged (UP6).
    this.tables = Object.values(state.api.tables).map(
      (api) => previous?.tables.find((table) => describeTable(table.api) === describeTable(api)) ?? new ModelTable(api, host.ledger.onUndo),
    );
    this.codes = Object.fromEntries([
      ["ok", 0],
      ...BANK_CODE_NAMES.map((name) => [name, OPERATION_CODES[name]]),
      ...Object.keys(state.api.errors).map((name, number) => [name, 128 + number]),
    ]);
  }

  get parameters(): Values {
    return this.#activation.parameters;
  }

  get height(): number {
    return this.#activation.height;
  }

  /** Those of the last block that was closed. */
  get events(): readonly { readonly name: string; readonly fields: Values }[] {
    return this.#closedEvents.map(({ layout, encoded }) => ({ name: layout.name, fields: layout.decode(encoded, 0) as Values }));
  }

  /** RW4: returns the deposits of the tables that the next version drops, renumbers or frees of deposits. */
  releaseReplacedBy(next: ModelModule): void {
    for (const [number, table] of this.tables.entries()) {
      if (next.tables[number] === table && depositRowsMaxOf(next.api, table.api) !== undefined) continue;
      for (const position of table.entries.keys()) this.#host.deposits.release(this.#rowOf(table, position));
    }
  }

  #rowOf(table: ModelTable, position: number): ModelRow {
    return { module: this.api.id, table: this.tables.indexOf(table), position, records: table.recordsPerEntry };
  }

  /** Takes a row's deposit from the sender when it is added, and returns it when the row is removed (RW4, RW6). */
  #depositsOf(table: ModelTable): RowHooks {
    const { calls, deposits } = this.#host;
    const max = depositRowsMaxOf(this.api, table.api);
    return {
      add: (key) => {
        const payer = calls.current?.sender;
        if (max === undefined || payer === undefined || !deposits.isOn) return table.add(key);
        const inner = this.handlers.fullness?.[table.api.name]?.(table.api.key.decode(key, 0) as Values);
        const bounds = [{ used: table.count, max }, ...(inner === undefined ? [] : [inner])];
        const position = table.add(key);
        const code = deposits.lock(this.#rowOf(table, position), payer, bounds);
        return code === OPERATION_CODES.ok ? position : calls.abort(code);
      },
      remove: (position) => {
        table.remove(position);
        deposits.release(this.#rowOf(table, position));
      },
    };
  }

  /** Builds the handlers. `services`: of the modules that this one needs, by name. */
  create(services: Named<unknown>, changes: Changes): void {
    const { calls, block, ledger, onTransfer, chainId, verifyEd25519 } = this.#host;
    const { api } = this;
    this.#isPriced = changes.pricedWork;
    const work = this.#workOf();
    const byEvent = <Emit>(make: (layout: Layout) => Emit) =>
      Object.fromEntries(Object.values(api.events).map((each) => [each.name, make(each)]));
    const context = {
      ...services,
      api,
      tables: this.access(changes),
      pages: api.database === undefined ? undefined : modelPageTableOf(this.tables.at(-1) as ModelTable, calls),
      bank: createModelBank({ id: api.id, ledger, calls, onTransfer }),
      emit: byEvent((layout) => (event: Values) => this.#emit(layout, encodeChecked(layout, event, `event ${layout.name}`))),
      emitWords: byEvent((layout) => (words: Uint32Array, at: number) => this.#emit(layout, bytesOfWords(words, at, layout.words))),
      parameters: this.#activation.parameters,
      members: this.#host.members.contextFor(work.charge),
      ...(this.#activation.state.opensAccounts && { accounts: { open: (id: string) => this.#open(id) } }),
      codes: Object.setPrototypeOf({ ...this.codes }, null),
      block,
      chainId,
      changes,
      verifyEd25519: (publicKey: Uint8Array, message: Uint8Array, signature: Uint8Array) => {
        work.charge(64);
        return verifyEd25519?.(publicKey, message, signature);
      },
      sender: {
        get id() {
          return calls.current?.sender;
        },
        get slot() {
          return calls.current?.slot ?? 0;
        },
        get words() {
          return wordsOfBytes(fromHex(calls.current?.sender ?? ""));
        },
      },
      work,
      undo: { saveAction: (target, action, slot) => ledger.onUndo(() => target.undo(action, slot)) } satisfies ModuleContext["undo"],
    };
    this.handlers = this.#activation.state.create?.(context as unknown as ModuleContext) ?? {};
  }

  /** OG5. No run fills the table of accounts. */
  #open(id: string): boolean {
    const { storage, genesis } = this.#host.ledger;
    const asset = genesis.parameters.feeAsset;
    if (storage.account(id, asset) === undefined) storage.open({ id, asset });
    return true;
  }

  access(changes: Changes): Named<TableReader> {
    return Object.fromEntries(
      this.tables.map((table) => [table.api.name, accessTable(table, this.#host.calls, this.#depositsOf(table), changes)]),
    );
  }

  /** MK7, GW2, GW5, GW9: how the work of a call counts. */
  boundsOf(call: keyof WorkBounds): Pick<Call, "work" | "countsFor" | "hasCache"> {
    const work = this.handlers.work?.[call] ?? WORK_DEFAULTS[call];
    if (!this.#isPriced) return { work };
    const hasCache = isCaching(this.api);
    if (call === "operation") return { work: Number.POSITIVE_INFINITY, countsFor: "transaction", hasCache };
    const isOfBlock = call === "beginBlock" || call === "endBlock";
    return isOfBlock ? { work: work + (costsIn(this.api).hookWork ?? 0), countsFor: "hooks", hasCache } : { work, hasCache };
  }

  #workOf(): ModuleContext["work"] {
    const { calls } = this.#host;
    const [{ name }, isPriced] = [this.api, this.#isPriced];
    const { hookWork = Number.POSITIVE_INFINITY } = costsIn(this.api);
    const shared = (): number => {
      const countsFor = calls.current?.countsFor;
      if (countsFor === undefined) return Number.POSITIVE_INFINITY;
      return Math.max(0, countsFor === "transaction" ? calls.allowance : hookWork - (calls.hookWork.get(name) ?? 0));
    };
    return {
      get left() {
        return Math.min(calls.workLeft, shared());
      },
      get canStep() {
        return calls.current?.countsFor !== "hooks" || shared() > 0;
      },
      charge: (work) => (isPriced ? calls.charge(Math.ceil(work)) : undefined),
      chargeAfter: (work) => calls.chargeAfter(Math.ceil(work)),
      block: UNBOUNDED_BLOCK,
    };
  }

  /** MK13: appends the block's events to the history. */
  closeBlock(): void {
    this.#closedEvents = this.#events.splice(0);
    if (this.#closedEvents.length === 0) return;
    const height = layOut([[0, 8, this.#host.block.height]]).subarray(0, 32);
    this.#history.push(sha256(concatBytes([height, eventsType.hashTreeRoot([...this.#closedEvents])])));
  }

  root(): Uint8Array {
    const { version, declaration, parameters } = this.planned;
    const height = layOut([[0, 8, this.#activation.height]]).subarray(0, 8);
    const settings = sha256(concatBytes([Uint8Array.of(version % 256, version >> 8), height, parameters]));
    const own = [sha256(concatBytes([fromHex(declaration), settings])), historyType.hashTreeRoot(this.#history)];
    return moduleType.hashTreeRoot([...own, ...Array.from({ length: 14 }, (_, number) => this.tables[number]?.root() ?? ZERO)]);
  }

  #emit(layout: Layout, encoded: Uint8Array): void {
    const { calls, ledger } = this.#host;
    calls.requireWritable();
    calls.spend(1 + Math.floor(layout.bytes / 128));
    const transaction = calls.current?.transaction;
    const event = sha256(concatBytes([Uint8Array.of(layout.number), encoded.subarray(0, layout.bytes)]));
    this.#events.push({ transaction: transaction === undefined ? ZERO : fromHex(transaction), event, layout, encoded });
    ledger.onUndo(() => this.#events.pop());
  }
}

const isCaching = (api: ModuleApi): boolean => costsIn(api).hasCache || api.needs.some(isCaching);

function describeTable({ name, key, value, depth, ordered }: TableApi): string {
  const fieldsOf = ({ fields }: Layout) => Object.entries(fields).map(([field, { kind }]) => [field, kind]);
  return JSON.stringify([name, fieldsOf(key), fieldsOf(value), depth, ordered]);
}
