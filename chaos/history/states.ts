/** HC4 Gives equal states of a model one key, whatever the order of their sets, maps and objects.
 *
 *  Each object is numbered once, from the numbers of its members, and its hash is the sum of one term for each member. So a state that
 *  shares most members with the one before costs only the terms that differ. Objects with one hash are compared, so none is confused. */

import { messageOf } from "../../command/failure.ts";
import { type Container, containerOf } from "./plain_data.ts";

/** The first value that was equal to it. So equal states are the same key of a Map. */
export type KnownState = unknown;

/** The search subtracts what it uses, and ends below 0. */
export interface Budget {
  steps: number;
}

/** The members of an object, as they were when it was first seen. */
interface Members {
  readonly type: Container["type"];
  /** Of a map or an object. */
  readonly keys: readonly unknown[] | undefined;
  readonly values: readonly unknown[];
}

interface KnownObject extends Members {
  readonly object: object;
  readonly hash: number;
  /** Of all equal objects: their number, and the first of them. */
  readonly id: number;
  readonly first: object;
}

/** A state stays in memory, so these make the budget a limit of memory too. A step stands for about 32 bytes. */
const OBJECT_STEPS = 8;
const MEMBERS_PER_STEP = 4;
const CHARACTERS_PER_STEP = 32;
/** `checkUnchanged` reads so many members for each call on average, and so many more at first. */
const CHECKED_MEMBERS = 32;
const FIRST_CHECKED_MEMBERS = 100_000;

export class States {
  readonly #budget: Budget;
  readonly #primitiveIds = new Map<unknown, number>();
  readonly #objects = new Map<unknown, KnownObject>();
  readonly #byHash = new Map<number, KnownObject[]>();
  #count = 0;
  #credit = FIRST_CHECKED_MEMBERS;

  constructor(budget: Budget) {
    this.#budget = budget;
  }

  /** `before` is the state that the value was made from. Throws TypeError unless the value is plain data. */
  find(value: unknown, before?: KnownState): KnownState {
    if (typeof value === "string") this.#budget.steps -= Math.floor(value.length / CHARACTERS_PER_STEP);
    if (isPrimitive(value)) return value;
    try {
      return this.#objectOf(value, before, 0).first;
    } catch (cause) {
      throw new TypeError(`the model's state cannot be compared: ${messageOf(cause)}`, { cause });
    }
  }

  /** Call it after each step from this state. It reads a small state every time, and a large one now and then. Throws TypeError. */
  checkUnchanged(value: KnownState): void {
    if (typeof value !== "object") return;
    this.#credit += CHECKED_MEMBERS;
    if (this.#credit < 0) return;
    const reached = new Set<unknown>([value]);
    for (const each of reached) {
      const known = this.#objects.get(each);
      if (known === undefined) continue;
      checkMembers(known);
      this.#credit -= 1 + known.values.length;
      for (const member of known.values) if (typeof member === "object") reached.add(member);
    }
  }

  /** Call it before a result is used. Throws TypeError. */
  checkAllUnchanged(): void {
    for (const known of this.#objects.values()) checkMembers(known);
  }

  #idOf(value: unknown, before: unknown, depth: number): number {
    if (!isPrimitive(value)) return this.#objectOf(value, before, depth).id;
    if (typeof value === "string") this.#budget.steps -= Math.floor(value.length / CHARACTERS_PER_STEP);
    const id = this.#primitiveIds.get(value) ?? ++this.#count;
    this.#primitiveIds.set(value, id);
    return id;
  }

  #objectOf(value: unknown, before: unknown, depth: number): KnownObject {
    return this.#objects.get(value) ?? this.#addObject(value as object, this.#objects.get(before), depth);
  }

  #addObject(object: object, before: KnownObject | undefined, depth: number): KnownObject {
    const members = membersOf(object, depth);
    const { type, keys, values } = members;
    const like = before?.type === type ? before : undefined;
    this.#budget.steps -= OBJECT_STEPS + Math.floor((values.length + (keys?.length ?? 0)) / MEMBERS_PER_STEP);
    let hash = like?.hash ?? 0;
    for (const at of differencesOf(members, like)) {
      if (at < values.length) hash = (hash + mix(...this.#termOf(members, at, like?.values[at], depth))) | 0;
      if (like !== undefined && at < like.values.length) hash = (hash - mix(...this.#termOf(like, at))) | 0;
    }
    const others = this.#byHash.get(hash) ?? [];
    const equal = others.find((other) => this.#areEqual(members, other));
    // The search goes on with the equal state, but a member stays inside its own.
    if (equal !== undefined && depth === 0) return equal;
    const known = { type, keys, values, object, hash, id: equal?.id ?? ++this.#count, first: equal?.first ?? object };
    this.#objects.set(object, known);
    if (equal === undefined) this.#byHash.set(hash, [...others, known]);
    return known;
  }

  /** The numbers of a member's key or position, and of its value. */
  #termOf({ type, keys, values }: Members, at: number, before?: unknown, depth = 0): [number, number] {
    const key = keys === undefined ? (type === "set" ? 0 : at) : this.#idOf(keys[at], undefined, depth + 1);
    return [key, this.#idOf(values[at], before, depth + 1)];
  }

  #areEqual(left: Members, right: Members): boolean {
    if (left.type !== right.type || left.values.length !== right.values.length) return false;
    const positions = differencesOf(left, right);
    const termsOf = (members: Members) => positions.map((at) => this.#termOf(members, at)).sort((a, b) => a[0] - b[0] || a[1] - b[1]);
    const theirs = termsOf(right);
    return termsOf(left).every(([key, value], at) => key === theirs[at]?.[0] && value === theirs[at][1]);
  }
}

/** `containerOf` refuses functions and symbols. */
const isPrimitive = (value: unknown): boolean =>
  value === null || (typeof value !== "object" && typeof value !== "function" && typeof value !== "symbol");

function membersOf(object: object, depth: number): Members {
  const container = containerOf(object, depth);
  const { type } = container;
  if ("entries" in container)
    return { type, keys: container.entries.map(([key]) => key), values: container.entries.map(([, each]) => each) };
  return { type, keys: undefined, values: "bytes" in container ? Array.from(container.bytes) : container.members };
}

/** The positions at which the two do not hold the very same key and value. */
function differencesOf({ keys, values }: Members, other: Members | undefined): readonly number[] {
  const theirs = other?.values ?? [];
  const shared = Math.min(values.length, theirs.length);
  const positions: number[] = [];
  for (let at = 0; at < shared; at++)
    if (!isSame(values[at], theirs[at]) || (keys !== undefined && !isSame(keys[at], other?.keys?.[at]))) positions.push(at);
  for (let at = shared; at < Math.max(values.length, theirs.length); at++) positions.push(at);
  return positions;
}

/** The equality of the keys of a Map. */
export const isSame = (left: unknown, right: unknown): boolean => left === right || Object.is(left, right);

function checkMembers(known: KnownObject): void {
  if (differencesOf(membersOf(known.object, 0), known).length > 0)
    throw new TypeError("step has changed its state, which the search still needs; return a changed copy");
}

/** Murmur3's finalizer over both numbers. */
function mix(key: number, value: number): number {
  let word = Math.imul(key + 1, 0x9e37_79b1) ^ value;
  word = Math.imul(word ^ (word >>> 16), 0x85eb_ca6b);
  word = Math.imul(word ^ (word >>> 13), 0xc2b2_ae35);
  return word ^ (word >>> 16);
}
