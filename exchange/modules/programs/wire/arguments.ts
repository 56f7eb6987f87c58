/** VM23: the typed arguments and results of a program's methods, from and to the text that people write. The chain knows only bytes. */

import { formatUnits, InputError, parseUnits } from "../../../../types/assets/units.ts";
import { concatBytes, toHex, tryFromHex } from "../../../../types/bytes.ts";

/** The method whose output lists the others, one on each line, as in `withdraw(shares: u128) -> (paid: amount)`. */
export const DESCRIBE_METHOD = "describe";

export interface MethodField {
  readonly name: string;
  readonly type: string;
}

export interface MethodDescription {
  readonly input: readonly MethodField[];
  readonly output: readonly MethodField[];
}

export interface NamedAsset {
  readonly id: number;
  readonly symbol?: string | undefined;
  readonly decimals: number;
}

type Assets = readonly NamedAsset[];

interface FieldType {
  readonly bytes: number;
  parse(text: string, assets: Assets): Uint8Array;
  format(bytes: Uint8Array, assets: Assets): string;
}

/** The last time that ISO 8601 writes with four digits for the year. */
const TIME_MS_MAX = 253_402_300_799_999n;
const DAY_MS = 86_400_000;

/** Lines that it cannot read are left out, since anybody's program wrote them. */
export function parseMethods(text: string): Map<string, MethodDescription> {
  const methods = new Map<string, MethodDescription>();
  for (const line of text.split("\n")) {
    const [, name, given = "", returned = ""] = /^(\w+) ?\(([^()]*)\)(?: ?-> ?\(([^()]*)\))?$/.exec(line.trim().replace(/\s+/g, " ")) ?? [];
    const [input, output] = [parseFields(given), parseFields(returned)];
    if (name !== undefined && input !== undefined && output !== undefined) methods.set(name, { input, output });
  }
  return methods;
}

/** Throws an InputError that names the argument. */
export function encodeArguments(fields: readonly MethodField[], values: Readonly<Record<string, string>>, assets: Assets): Uint8Array {
  const expected = fields.length === 0 ? "it takes none" : `it takes ${formatFields(fields)}`;
  const unknown = Object.keys(values).find((name) => !fields.some((field) => field.name === name));
  if (unknown !== undefined) throw new InputError(`the method has no argument ${unknown}: ${expected}`);
  const encode = ({ name, type }: MethodField): Uint8Array => {
    if (!Object.hasOwn(values, name)) throw new InputError(`the argument ${name} is missing: ${expected}`);
    try {
      return requireType(type).parse(String(values[name]).trim(), assets);
    } catch (error) {
      throw error instanceof InputError ? new InputError(`${name}: ${error.message}`) : error;
    }
  };
  return concatBytes(fields.map(encode));
}

/** Throws an InputError if the bytes do not have the length of the fields. */
export function decodeResult(fields: readonly MethodField[], bytes: Uint8Array, assets: Assets): Record<string, string> {
  const length = fields.reduce((sum, { type }) => sum + requireType(type).bytes, 0);
  if (length !== bytes.length) throw new InputError(`the program returned ${bytes.length} bytes, and its description has ${length}`);
  let at = 0;
  return Object.fromEntries(
    fields.map(({ name, type }) => {
      const field = requireType(type);
      at += field.bytes;
      return [name, field.format(bytes.subarray(at - field.bytes, at), assets)];
    }),
  );
}

export const formatFields = (fields: readonly MethodField[]): string => fields.map(({ name, type }) => `${name}: ${type}`).join(", ");

function parseFields(text: string): MethodField[] | undefined {
  const fields = (text.trim() === "" ? [] : text.split(",")).map((item) => {
    const [, name = "", type = ""] = /^ ?(\w+) ?: ?(\w+) ?$/.exec(item) ?? [];
    return { name, type };
  });
  const isUnique = new Set(fields.map(({ name }) => name)).size === fields.length;
  return isUnique && fields.every(({ type }) => findType(type) !== undefined) ? fields : undefined;
}

function bytesOf(value: bigint, length: number): Uint8Array {
  if (value >> BigInt(8 * length) !== 0n) throw new InputError("the number is too large");
  return Uint8Array.from({ length }, (_, at) => Number((value >> BigInt(8 * at)) & 255n));
}

const integerOf = (bytes: Uint8Array): bigint => bytes.reduceRight((value, byte) => (value << 8n) | BigInt(byte), 0n);

const number = (bytes: number, decimals = 0): FieldType => ({
  bytes,
  parse: (text) => bytesOf(parseUnits(text, decimals), bytes),
  format: (value) => formatUnits(integerOf(value), decimals),
});

const thirtyTwoBytes: FieldType = {
  bytes: 32,
  parse: (text) => (text.length === 64 ? tryFromHex(text.toLowerCase()) : undefined) ?? refuse("give 64 hex digits"),
  format: (bytes) => toHex(bytes),
};

function findAsset(text: string, assets: Assets): NamedAsset {
  const found = assets.find(({ id, symbol }) => symbol === text.toUpperCase() || String(id) === text);
  return found ?? refuse(`no asset has the symbol or number ${text}`);
}

const assetAt = (bytes: Uint8Array, assets: Assets): NamedAsset => {
  const id = Number(integerOf(bytes.subarray(0, 4)));
  return assets.find((asset) => asset.id === id) ?? { id, decimals: 0 };
};

const nameOf = ({ id, symbol }: NamedAsset): string => symbol || String(id);

const TYPES: Readonly<Record<string, FieldType>> = {
  bool: {
    bytes: 1,
    parse: (text) => (/^(true|false)$/i.test(text) ? Uint8Array.of(Number(/true/i.test(text))) : refuse("give true or false")),
    format: ([byte]) => String(byte !== 0),
  },
  u8: number(1),
  u16: number(2),
  u32: number(4),
  u64: number(8),
  u128: number(16),
  account: thirtyTwoBytes,
  hash: thirtyTwoBytes,
  asset: {
    bytes: 4,
    parse: (text, assets) => bytesOf(BigInt(findAsset(text, assets).id), 4),
    format: (bytes, assets) => nameOf(assetAt(bytes, assets)),
  },
  amount: {
    bytes: 20,
    parse(text, assets) {
      const [, amount = "", symbol = ""] = /^(\S+)\s+(\S+)$/.exec(text) ?? refuse('give an amount and its asset, such as "12.5 USD"');
      const { id, decimals } = findAsset(symbol, assets);
      return concatBytes([bytesOf(BigInt(id), 4), bytesOf(parseUnits(amount, decimals), 16)]);
    },
    format(bytes, assets) {
      const asset = assetAt(bytes, assets);
      return `${formatUnits(integerOf(bytes.subarray(4)), asset.decimals)} ${nameOf(asset)}`;
    },
  },
  time: { bytes: 8, parse: (text) => bytesOf(parseTime(text), 8), format: (bytes) => formatTime(integerOf(bytes)) },
  symbol: {
    bytes: 32,
    parse: (text) =>
      /^[!-~]{1,32}$/.test(text)
        ? Uint8Array.from(text.padEnd(32, "\0"), (letter) => letter.charCodeAt(0))
        : refuse("give 1 to 32 ASCII characters without spaces"),
    format: (bytes) => String.fromCharCode(...bytes.filter((byte) => byte > 32 && byte < 127)),
  },
};

function findType(type: string): FieldType | undefined {
  const [, decimals] = /^decimal(1?\d)$/.exec(type) ?? [];
  if (decimals !== undefined) return number(8, Number(decimals));
  return Object.hasOwn(TYPES, type) ? TYPES[type] : undefined;
}

const requireType = (type: string): FieldType => findType(type) ?? refuse(`${type} is no type`);

/** Days from 1970 to the first of a month, which counts from 1 and may be 13. */
function daysBefore(year: number, month: number): number {
  const [years, months] = month > 2 ? [year, month - 3] : [year - 1, month + 9];
  const leapDays = Math.floor(years / 4) - Math.floor(years / 100) + Math.floor(years / 400);
  return 365 * years + leapDays + Math.floor((153 * months + 2) / 5) - 719_468;
}

/** Milliseconds, a day in UTC, or ISO 8601 with its zone. */
function parseTime(text: string): bigint {
  if (/^\d{1,20}$/.test(text)) return BigInt(text);
  const match = /^(\d{4})-(\d\d)-(\d\d)(?:[T ](\d\d):([0-5]\d)(?::([0-5]\d)(\.\d{1,3})?)?(?:Z|([+-])(\d\d):?([0-5]\d)))?$/i.exec(text);
  const part = (at: number): number => Number(match?.[at] ?? 0);
  const [year, month, day, hour] = [part(1), part(2), part(3), part(4)];
  const days = daysBefore(year, month) + day - 1;
  const zoneMinutes = (match?.[8] === "-" ? -1 : 1) * (60 * part(9) + part(10));
  const timeMs = days * DAY_MS + (60 * hour + part(5) - zoneMinutes) * 60_000 + Math.round(1_000 * (part(6) + part(7)));
  const isValid = month >= 1 && month <= 12 && day >= 1 && days < daysBefore(year, month + 1) && hour < 24 && timeMs >= 0;
  return isValid ? BigInt(timeMs) : refuse("give a time with its zone, such as 2030-01-31T12:00:00Z, or milliseconds since 1970");
}

function formatTime(timeMs: bigint): string {
  if (timeMs > TIME_MS_MAX) return String(timeMs);
  const [days, rest] = [Math.floor(Number(timeMs) / DAY_MS), Number(timeMs) % DAY_MS];
  let [year, month] = [1970 + Math.floor(days / 365), 12];
  while (daysBefore(year, 1) > days) year--;
  while (daysBefore(year, month) > days) month--;
  const digits = (value: number, length = 2): string => String(Math.floor(value)).padStart(length, "0");
  const clock = `${digits(rest / 3_600_000)}:${digits((rest / 60_000) % 60)}:${digits((rest / 1_000) % 60)}.${digits(rest % 1_000, 3)}`;
  return `${year}-${digits(month)}-${digits(days - daysBefore(year, month) + 1)}T${clock}Z`;
}

function refuse(message: string): never {
  throw new InputError(message);
}
