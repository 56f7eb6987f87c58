/** DM1 Draws the inputs of a declared module's operations from their field types alone. Most values come from small pools, so that keys collide and
 *  one operation finds what another one wrote. The others are boundary values of the type, or uniformly random. */

import { unreachable } from "../../types/assert.ts";
import { toHex } from "../../types/bytes.ts";
import type { Layout, Values } from "../../types/modules/declaration.ts";
import type { FieldKind } from "../../types/schema/index.ts";
import type { Stream } from "../trace/streams.ts";

export interface ValueSource {
  readonly stream: Stream;
  /** The accounts that send. Fields of type `account` mostly name one of them. */
  readonly accounts: readonly string[];
  /** The chain's approximate height and time. Wide integers are sometimes a little above them, as deadlines are. */
  now(): { readonly height: number; readonly timeMs: number };
}

export type ValueSampler = (layout: Layout, sender?: string) => Values;

const BOUNDARY_CHANCE = 0.12;
const RANDOM_CHANCE = 0.06;
const DEADLINE_CHANCE = 0.15;
/** A follow-up takes its values from a recent operation, mostly of the same sender, where a field has the same name and type. */
const FOLLOW_UP_CHANCE = 0.55;
const OWN_CHANCE = 0.7;
const REPEAT_CHANCE = 0.9;
const RECENT_MAX = 32;

const NUMBERS = [0, 1, 1, 1, 2, 2, 2, 3, 4, 5, 10, 50, 100, 1_000];
const WORDS = ["ada", "bob", "eve", "max", "zoë", "a", "Ada", "https://example.org"];
/** Text that breaks code which uses it as a property name, trims it or ends it at a zero byte. */
const AWKWARD_WORDS = ["", " ", "\0", "a\0", "__proto__", "constructor", "0", "<b>"];
const INTEGER_MAX = { u8: 2 ** 8 - 1, u16: 2 ** 16 - 1, u32: 2 ** 32 - 1, u64: Number.MAX_SAFE_INTEGER } as const;
const AMOUNT_BOUNDARIES = [0n, 2n ** 32n, 2n ** 53n + 1n, 2n ** 64n, 2n ** 127n, 2n ** 128n - 1n];

export function createValueSampler(source: ValueSource): ValueSampler {
  const { stream } = source;
  const recent: { readonly sender: string | undefined; readonly values: ReadonlyMap<string, unknown> }[] = [];

  return ({ fields }, sender) => {
    const named = Object.entries(fields).map(([name, { kind }]) => ({ name, kind, key: `${name} ${JSON.stringify(kind)}` }));
    const isOwnOnly = stream.chance(OWN_CHANCE);
    const related = recent.filter((each) => (!isOwnOnly || each.sender === sender) && named.some(({ key }) => each.values.has(key)));
    const earlier = related.length > 0 && stream.chance(FOLLOW_UP_CHANCE) ? stream.pick(related).values : undefined;
    const values = new Map(
      named.map(({ key, kind }) => [key, earlier?.has(key) && stream.chance(REPEAT_CHANCE) ? earlier.get(key) : sampleField(kind, source)]),
    );
    if (earlier === undefined && recent.push({ sender, values }) > RECENT_MAX) recent.shift();
    return Object.fromEntries(named.map(({ name, key }) => [name, values.get(key)]));
  };
}

export function sampleField(kind: FieldKind, source: ValueSource): unknown {
  const roll = source.stream.real();
  const draw = roll < BOUNDARY_CHANCE ? boundaryValue : roll < BOUNDARY_CHANCE + RANDOM_CHANCE ? randomValue : pooledValue;
  return draw(kind, source);
}

function pooledValue(kind: FieldKind, source: ValueSource): unknown {
  const { stream } = source;
  switch (kind.type) {
    case "u8":
    case "u16":
    case "u32":
    case "u64":
      return Math.min(INTEGER_MAX[kind.type], pooledInteger(kind.type, source));
    case "u128":
      return BigInt(stream.pick(NUMBERS));
    case "account":
      return stream.pick(source.accounts);
    case "hash":
      return `${stream.between(1, 6)}`.repeat(64);
    case "text":
      return cut(stream.pick(WORDS), kind.bytesMax);
    case "bytes":
      return new Uint8Array(Math.min(kind.bytesMax, stream.between(1, 2))).fill(stream.between(1, 3));
    default:
      return randomValue(kind, source);
  }
}

function pooledInteger(type: keyof typeof INTEGER_MAX, { stream, now }: ValueSource): number {
  if (type === "u8" || type === "u16" || !stream.chance(DEADLINE_CHANCE)) return stream.pick(NUMBERS);
  return type === "u64" && stream.chance(0.5) ? now().timeMs + stream.below(3_000) : now().height + stream.below(20);
}

function boundaryValue(kind: FieldKind, source: ValueSource): unknown {
  const { stream } = source;
  switch (kind.type) {
    case "u8":
    case "u16":
    case "u32":
    case "u64": {
      const max = INTEGER_MAX[kind.type];
      return stream.pick([0, (max + 1) / 2, max - 1, max]);
    }
    case "u128":
      return stream.pick(AMOUNT_BOUNDARIES);
    case "account":
    case "hash":
      return stream.pick(["0", "f"]).repeat(64);
    case "text": {
      const longest = stream.pick(["z", "é", "€", "😀"]).repeat(kind.bytesMax);
      return cut(stream.chance(0.5) ? longest : stream.pick(AWKWARD_WORDS), kind.bytesMax);
    }
    case "bytes":
      return new Uint8Array(stream.pick([0, kind.bytesMax])).fill(stream.pick([0, 0xff]));
    default:
      return randomValue(kind, source);
  }
}

function randomValue(kind: FieldKind, { stream }: ValueSource): unknown {
  switch (kind.type) {
    case "bool":
      return stream.chance(0.5);
    case "enum":
      return stream.pick(kind.values);
    case "u8":
    case "u16":
    case "u32":
    case "u64":
      return stream.between(0, INTEGER_MAX[kind.type]);
    case "u128":
      return BigInt(`0x${toHex(stream.bytes(stream.between(1, 16)))}`);
    case "account":
    case "hash":
      return toHex(stream.bytes(32));
    case "text":
      return Array.from({ length: stream.between(0, kind.bytesMax) }, () => String.fromCharCode(stream.between(32, 126))).join("");
    case "bytes":
      return stream.bytes(stream.between(0, kind.bytesMax));
    default:
      return unreachable(kind);
  }
}

/** The longest prefix of whole characters that fits. */
const cut = (text: string, bytesMax: number): string => text.slice(0, new TextEncoder().encodeInto(text, new Uint8Array(bytesMax)).read);
