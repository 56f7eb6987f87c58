/** DM9 Draws an application's operations from what the run has seen: the rows of its tables, its events and earlier inputs. An operation
 *  starts from one of these, and takes the fields that it lacks from others with the same key. So it names a row that exists, with the
 *  values and the owner that belong to it. Echidna and Foundry keep such values in one dictionary by type, which loses that link. */

import type { WorkloadOperation } from "../../../ledger/modules/chaos_definition.ts";
import type { AccountId } from "../../../types/ids.ts";
import type { Fields, Layout, ModuleApi, TableApi, Values } from "../../../types/modules/declaration.ts";
import type { Field } from "../../../types/schema/index.ts";
import type { Stream } from "../../trace/streams.ts";
import { sampleField } from "../random_values.ts";
import { fieldsLike, fittedTo } from "./sql_state.ts";
import { type CopiedState, ownTablesOf, type Row } from "./state.ts";

export interface DrawRequest {
  readonly stream: Stream;
  readonly state: CopiedState;
  /** Left out, it is drawn too. */
  readonly sender?: string | undefined;
}

export interface Senders {
  /** An operation comes from one of these, or else from an account that the state names and that `canSend` accepts. */
  readonly accounts: readonly string[];
  readonly canSend: (account: string) => boolean;
}

/** A row, an event, or an input with its sender. */
interface Seen {
  readonly values: ReadonlyMap<string, { readonly type: string; readonly value: unknown }>;
  readonly accounts: readonly string[];
  readonly isRow: boolean;
  /** Of a row, the fields of its key. */
  readonly keys?: readonly { readonly type: string; readonly value: unknown }[];
}

/** What one operation is drawn from. `group` has the example, and all that shares its key. */
interface Context extends DrawRequest {
  readonly all: readonly Seen[];
  readonly example: Seen | undefined;
  readonly group: readonly Seen[];
}

const RECENT_MAX = 32;
/** Of each table, in one draw. */
const ROWS_MAX = 32;
const EXAMPLE_CHANCE = 0.85;
const ROW_CHANCE = 0.7;
const OWNER_CHANCE = 0.8;
const NAMED_CHANCE = 0.3;
const SAME_NAME_CHANCE = 0.9;
const KEY_CHANCE = 0.6;
const SAME_TYPE_CHANCE = 0.3;
const NEIGHBOUR_CHANCE = 0.08;
const TIME_CHANCE = 0.3;
/** They outlast some blocks of a cluster. */
const DURATIONS_MS = [1_000, 2_000, 5_000, 60_000];
const DEADLINE_MS_MAX = 10 * 365 * 86_400_000;

const seenRows = new WeakMap<Row, Seen>();

export class Draws {
  readonly #api: ModuleApi;
  readonly #accounts: readonly string[];
  readonly #canSend: Senders["canSend"];
  /** The names of all fields of keys. */
  readonly #keyNames: Set<string>;
  readonly #recent: Seen[] = [];

  constructor(api: ModuleApi, { accounts, canSend }: Senders) {
    this.#canSend = canSend;
    this.#api = api;
    this.#accounts = accounts;
    this.#keyNames = new Set(ownTablesOf(api).flatMap(({ key }) => Object.keys(key.fields)));
  }

  /** Remembers an input or an event. */
  note({ fields }: Layout, values: Values, sender?: string): void {
    const seen = seenOf(fields, values);
    const accounts = sender === undefined ? seen.accounts : [sender, ...seen.accounts];
    if (this.#recent.push({ ...seen, accounts, isRow: false }) > RECENT_MAX) this.#recent.shift();
  }

  draw(layout: Layout, request: DrawRequest): WorkloadOperation {
    const { stream } = request;
    const all = [...this.#rowsOf(request), ...this.#recent];
    const example = stream.chance(EXAMPLE_CHANCE) ? this.#pickExample(layout, all, request) : undefined;
    const group = example === undefined ? [] : all.filter((other) => other === example || this.#sharesKey(example, other));
    const context = { ...request, all, example, group };
    const input = Object.fromEntries(Object.entries(layout.fields).map(([name, field]) => [name, this.#drawField(name, field, context)]));
    return { sender: (request.sender ?? this.#drawSender(context)) as AccountId, operation: layout.name, input };
  }

  /** The same operation with one field drawn anew, or from another sender. */
  vary(given: WorkloadOperation, { stream, state, sender }: DrawRequest): WorkloadOperation {
    const fields = Object.entries((this.#api.operations[given.operation] as Layout).fields);
    const [name, field] = fields[stream.below(fields.length + 1)] ?? [];
    if (name === undefined || field === undefined) return { ...given, sender: (sender ?? stream.pick(this.#accounts)) as AccountId };
    const value = sampleField(field.kind, { stream, accounts: this.#accounts, now: () => state });
    return { ...given, input: { ...given.input, [name]: value } };
  }

  #rowsOf({ stream, state }: DrawRequest): Seen[] {
    return Object.entries(state.rows).flatMap(([name, rows]) => {
      const table = this.#api.tables[name];
      for (const column of Object.keys(rows[0]?.key ?? {})) this.#keyNames.add(column);
      const start = rows.length > ROWS_MAX ? stream.below(rows.length - ROWS_MAX + 1) : 0;
      return rows.slice(start, start + ROWS_MAX).map((row) => {
        const seen = seenRows.get(row) ?? withKeys(seenOfRow(row, table), row);
        seenRows.set(row, seen);
        return seen;
      });
    });
  }

  #pickExample({ fields }: Layout, all: readonly Seen[], { stream, sender }: DrawRequest): Seen | undefined {
    const names = Object.keys(fields);
    const isNamed = ({ values }: Seen): boolean => names.some((name) => values.has(name));
    const types = all.some((seen) => seen.isRow && isNamed(seen)) ? [] : Object.values(fields).map(({ kind }) => kind.type as string);
    const related = preferring(all, (seen) => isNamed(seen) || (seen.keys ?? []).some(({ type }) => types.includes(type)));
    const isOwn = sender !== undefined && stream.chance(OWNER_CHANCE);
    return pickRowFirst(isOwn ? preferring(related, ({ accounts }) => accounts.includes(sender)) : related, stream);
  }

  #sharesKey(left: Seen, right: Seen): boolean {
    const shared = [...this.#keyNames].filter((name) => left.values.has(name) && right.values.has(name));
    return shared.length > 0 && shared.every((name) => String(left.values.get(name)?.value) === String(right.values.get(name)?.value));
  }

  #drawSender({ stream, all, example, group }: Context): string {
    const ownersOf = (seen: Seen | undefined) => seen?.accounts.filter(this.#canSend) ?? [];
    // An administrator's row shares no key with the rows that it may change.
    const named = all.flatMap((seen) => (seen.isRow ? ownersOf(seen) : [])).filter((account) => !this.#accounts.includes(account));
    if (named.length > 0 && stream.chance(NAMED_CHANCE)) return stream.pick(named);
    const owned = group.filter((seen) => ownersOf(seen).length > 0);
    const owners = ownersOf(owned.includes(example as Seen) && stream.chance(0.5) ? example : pickRowFirst(owned, stream));
    return stream.pick(owners.length > 0 && stream.chance(OWNER_CHANCE) ? owners : this.#accounts);
  }

  #drawField(name: string, field: Field<unknown>, context: Context): unknown {
    const { stream, state } = context;
    const found = reuse(name, field, context);
    const reused = this.#api.database === undefined ? found : fittedTo(field, found);
    const value = stream.chance(NEIGHBOUR_CHANCE) ? neighbourOf(reused, stream) : reused;
    if (value !== undefined && field.check(value) === undefined) return value;
    return sampleField(field.kind, { stream, accounts: this.#accounts, now: () => state });
  }
}

/** The values of `u64` fields that lie ahead of the block's time, and may be deadlines. */
export function deadlinesOf({ rows, timeMs }: CopiedState): readonly number[] {
  return numbersOf(rows).filter((value) => value > timeMs && value - timeMs <= DEADLINE_MS_MAX);
}

export const numbersOf = (rows: CopiedState["rows"]): readonly number[] =>
  Object.values(rows)
    .flatMap((table) => table.slice(0, ROWS_MAX).flatMap(({ key, value }) => [...Object.values(key), ...Object.values(value)]))
    .filter((value) => typeof value === "number");

/** Undefined: the field is drawn from its type. */
function reuse(name: string, { kind: { type } }: Field<unknown>, { stream, state, all, example, group }: Context): unknown {
  const named = group.filter(({ values }) => values.has(name));
  if (named.length > 0 && stream.chance(SAME_NAME_CHANCE))
    return (named.includes(example as Seen) ? example : pickRowFirst(named, stream))?.values.get(name)?.value;
  // An operation often calls a row's key by another name, as in `loanId` for `id`.
  const keys = named.length > 0 ? [] : (example?.keys ?? []).filter((each) => each.type === type);
  if (keys.length > 0 && stream.chance(KEY_CHANCE)) return stream.pick(keys).value;
  if (stream.chance(SAME_TYPE_CHANCE)) {
    const from = example !== undefined && stream.chance(0.7) ? [example] : all;
    const alike = from.flatMap(({ values }) => [...values.values()].filter((each) => each.type === type));
    if (alike.length > 0) return stream.pick(alike).value;
  }
  if ((type !== "u32" && type !== "u64") || !stream.chance(TIME_CHANCE)) return undefined;
  const deadlines = stream.chance(0.3) ? deadlinesOf(state) : [];
  const leftMs = deadlines.length > 0 ? stream.pick(deadlines) - state.timeMs + stream.between(-1, 1) : stream.pick(DURATIONS_MS);
  return type === "u64" && stream.chance(0.5) ? state.timeMs + leftMs : leftMs;
}

function neighbourOf(value: unknown, stream: Stream): unknown {
  const step = stream.pick([-1, 1]);
  return typeof value === "number" ? value + step : typeof value === "bigint" ? value + BigInt(step) : value;
}

/** An SQL table has no declaration. */
function seenOfRow({ key, value }: Row, table: TableApi | undefined): Seen {
  const values = { ...value, ...key };
  return seenOf(table === undefined ? fieldsLike(values) : { ...table.value.fields, ...table.key.fields }, values);
}

function seenOf(fields: Fields, given: Values): Seen {
  const values = new Map(Object.entries(fields).map(([name, { kind }]) => [name, { type: kind.type, value: given[name] }]));
  const accounts = [...values.values()].filter(({ type }) => type === "account").map(({ value }) => value as string);
  return { values, accounts, isRow: true };
}

const withKeys = (seen: Seen, { key }: Row): Seen => ({ ...seen, keys: Object.keys(key).flatMap((name) => seen.values.get(name) ?? []) });

function pickRowFirst(among: readonly Seen[], stream: Stream): Seen | undefined {
  const wantsRow = stream.chance(ROW_CHANCE);
  return stream.pick(preferring(among, ({ isRow }) => isRow === wantsRow));
}

/** The items that pass the test, or all if none does. */
function preferring<Item>(items: readonly Item[], isPreferred: (item: Item) => boolean): readonly Item[] {
  const preferred = items.filter(isPreferred);
  return preferred.length > 0 ? preferred : items;
}
