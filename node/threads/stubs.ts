/** TH6: lets one thread use an object of another through its ordinary interface. A table says how each member crosses, and the compiler
 *  checks that the table has them all. */

import { fewAtATime, withQuestion } from "./ask.ts";
import type { Calls } from "./calls.ts";

/** - `constant`: copied once.
 *  - `number`, `flag`: read from shared memory, which the owner refreshes. Free to read, and up to 100 ms old.
 *  - `value`: one blocking call reads all values of the object. They serve until the reader's task ends. */
type FieldCrossing = "constant" | "number" | "flag" | "value";
/** As in calls.ts. A `hint` is a notice that is dropped while too many wait. `large` is `blocking` with a result of up to megabytes. */
type MethodCrossing = "blocking" | "large" | "question" | "notice" | "hint";

export type Crossings<T> = { readonly [Key in keyof T]-?: CrossingOf<NonNullable<T[Key]>> };
type CrossingOf<Member> = [Member] extends [(...input: never[]) => unknown]
  ? MethodCrossing
  : FieldCrossing | ([Member] extends [object] ? Crossings<Member> : never);

/** TH2: so many questions of one `large` method are open at once, so that their responses cannot fill the port. */
const LARGE_OPEN_MAX = 8;

interface Table {
  readonly [key: string]: FieldCrossing | MethodCrossing | Table;
}

/** Plain data, from which the other thread makes its stub. */
export interface Shared<T> {
  readonly name: string;
  /** Without the methods and objects that the target lacks. */
  readonly table: Table;
  readonly constants: readonly unknown[];
  readonly cells: Float64Array;
  /** Never set. It keeps the type. */
  readonly target?: T;
}

export function share<T extends object>(calls: Calls, name: string, target: T, crossings: Crossings<T>): Shared<T> {
  const constants: unknown[] = [];
  const values: (() => unknown)[] = [];
  const numbers: (() => unknown)[] = [];

  function visit(path: string, object: object, table: Table): Table {
    const entries = Object.entries(table).flatMap(([key, crossing]): [string, Table[string]][] => {
      const read = (): unknown => Reflect.get(object, key);
      if (crossing === "constant") constants.push(read());
      else if (crossing === "value") values.push(read);
      else if (crossing === "number" || crossing === "flag") numbers.push(read);
      else if (read() === undefined) return [];
      else if (typeof crossing === "object") return [[key, visit(`${path}.${key}`, read() as object, crossing)]];
      else calls.functions.set(`${path}.${key}`, (read() as () => unknown).bind(object));
      return [[key, crossing]];
    });
    return Object.fromEntries(entries);
  }

  const table = visit(name, target, crossings as Table);
  const cells = new Float64Array(new SharedArrayBuffer(Float64Array.BYTES_PER_ELEMENT * Math.max(1, numbers.length)));
  const refresh = (): void => {
    for (const [index, read] of numbers.entries()) cells[index] = Number(read());
  };
  refresh();
  calls.refreshers.push(refresh);
  calls.functions.set(name, () => values.map((read) => read()));
  return { name, table, constants, cells };
}

export function stubOf<T>(calls: Calls, { name, table, constants, cells }: Shared<T>): T {
  const counts = { constants: 0, values: 0, cells: 0 };
  let cached: { readonly values: readonly unknown[]; readonly receivedCount: number } | undefined;

  function readValues(): readonly unknown[] {
    if (calls.isIntercepted) return calls.block(name, []) as unknown[];
    if (cached?.receivedCount === calls.receivedCount) return cached.values;
    cached = { values: calls.block(name, []) as unknown[], receivedCount: calls.receivedCount };
    queueMicrotask(() => {
      cached = undefined;
    });
    return cached.values;
  }

  function memberOf(path: string, crossing: Table[string]): PropertyDescriptor {
    const block = (...input: unknown[]) => calls.block(path, input);
    const question = (...input: unknown[]) => calls.ask(path, input);
    switch (crossing) {
      case "constant":
        return { value: constants[counts.constants++] };
      case "value": {
        const index = counts.values++;
        return { get: () => readValues()[index] };
      }
      case "number":
      case "flag": {
        const index = counts.cells++;
        return { get: crossing === "flag" ? () => cells[index] === 1 : () => (Number.isNaN(cells[index]) ? undefined : cells[index]) };
      }
      case "blocking":
        return { value: withQuestion(block, question) };
      case "large":
        return { value: withQuestion(block, fewAtATime(LARGE_OPEN_MAX, question)) };
      case "question":
        return { value: question };
      case "notice":
        return { value: (...input: unknown[]) => calls.notify(path, input) };
      case "hint":
        return { value: (...input: unknown[]) => calls.hint(path, input) };
      default:
        return { value: objectOf(path, crossing) };
    }
  }

  function objectOf(path: string, members: Table): object {
    const stub = {};
    for (const [key, crossing] of Object.entries(members))
      Object.defineProperty(stub, key, { ...memberOf(`${path}.${key}`, crossing), enumerable: true });
    return stub;
  }

  return objectOf(name, table) as T;
}

/** Like `{ ...base, ...added }`, but getters stay getters. */
export function extend<Base extends object, Added extends object>(base: Base, added: Added): Omit<Base, keyof Added> & Added {
  const members = { ...Object.getOwnPropertyDescriptors(base), ...Object.getOwnPropertyDescriptors(added) };
  return Object.defineProperties({}, members) as Omit<Base, keyof Added> & Added;
}
