/** Reads hand-written JSON. Unlike `JSON.parse`, it skips comments and trailing commas, gives the line and column of a mistake, reports
 *  duplicate keys, and returns integers that a double cannot hold as bigint. */

import { printParseErrorCode, visit } from "jsonc-parser";

export type JsonReading =
  /** `repeated` has a message for each duplicate key in an object. The last value wins, as usual in JSON. */
  | { readonly ok: true; readonly value: unknown; readonly repeated: readonly string[] }
  /** `message` begins with the position: "line 3, column 5: …". */
  | { readonly ok: false; readonly message: string };

/** Nothing of ours nests deeper than 10. */
export const DEPTH_MAX = 100;
const REPEATED_MAX = 8;
/** A value takes far more memory than its text. The largest genesis has about 270,000. */
const VALUES_MAX = 500_000;
/** No valid amount has more digits. */
const DIGITS = /^-?[0-9]{1,40}$/;

const BAD_STRING = "a text in quotes ends on its own line, with \\ only before what JSON knows";
/** What belongs at a mistake, by the parser's name for it. Any other mistake lacks a value. */
const NEEDS: Partial<Record<ReturnType<typeof printParseErrorCode>, string>> = {
  PropertyNameExpected: 'a name in straight quotes (") is needed here',
  ColonExpected: "a colon is needed here",
  CommaExpected: "a comma is needed here",
  CloseBraceExpected: "a comma or } is needed here",
  CloseBracketExpected: "a comma or ] is needed here",
  EndOfFileExpected: "the file should end here",
  UnexpectedEndOfString: BAD_STRING,
  InvalidUnicode: BAD_STRING,
  InvalidEscapeCharacter: BAD_STRING,
  InvalidCharacter: BAD_STRING,
};

class Mistake extends Error {
  override readonly name = "Mistake";
}

/** An object or a list whose end has not been read. An object has the line of each name so far, and the latest name. */
type Open = unknown[] | { readonly object: object; readonly lines: Map<string, number>; name: string };

export function readJson(text: string): JsonReading {
  const repeated: string[] = [];
  const whole: unknown[] = [];
  const open: Open[] = [whole];
  let valueCount = 0;

  function fail(what: string, offset: number, line: number, column: number): never {
    const character = text.codePointAt(offset);
    const found = character === undefined ? "the end of the file" : JSON.stringify(String.fromCodePoint(character));
    throw new Mistake(`line ${line + 1}, column ${column + 1}: ${what}, not ${found}`);
  }

  function add(value: unknown, offset: number, line: number, column: number): void {
    if (open.length > DEPTH_MAX + 1) fail(`lists and objects go ${DEPTH_MAX} deep at most`, offset, line, column);
    if (++valueCount > VALUES_MAX) fail(`the file should have ended, since it may have ${VALUES_MAX} values at most`, offset, line, column);
    const parent = open.at(-1) ?? whole;
    if (Array.isArray(parent)) parent.push(value);
    // An assignment to the key `__proto__` would set the prototype.
    else Object.defineProperty(parent.object, parent.name, { value, enumerable: true, configurable: true, writable: true });
  }

  function begin(opened: Open, offset: number, line: number, column: number): void {
    add(Array.isArray(opened) ? opened : opened.object, offset, line, column);
    open.push(opened);
  }

  function setName(name: string, line: number): void {
    const parent = open.at(-1) as Exclude<Open, unknown[]>;
    const earlier = parent.lines.get(name);
    if (earlier !== undefined && repeated.length < REPEATED_MAX)
      repeated.push(`${JSON.stringify(name)} stands twice, in lines ${earlier} and ${line}: the last one counts; remove the other`);
    parent.lines.set(name, line);
    parent.name = name;
  }

  /** The parser calls whatever is not JSON an invalid symbol, also where a name in other quotes is meant. */
  function needOf(error: ReturnType<typeof printParseErrorCode>, offset: number): string {
    const isName = error === "InvalidSymbol" && !Array.isArray(open.at(-1)) && /[{,]$/.test(text.slice(0, offset).trimEnd().slice(-1));
    return NEEDS[isName ? "PropertyNameExpected" : error] ?? "a value is needed here";
  }

  try {
    visit(
      // Text that is copied from a web page is often indented with no-break spaces.
      text.replace(/^[ \u00a0]+/gm, (indent) => " ".repeat(indent.length)),
      {
        onObjectBegin: (offset, _, line, column) => begin({ object: {}, lines: new Map(), name: "" }, offset, line, column),
        onArrayBegin: (offset, _, line, column) => begin([], offset, line, column),
        onObjectProperty: (name, _offset, _length, line) => setName(name, line + 1),
        onLiteralValue: (value, offset, length, line, column) =>
          add(exactOf(value, text.slice(offset, offset + length)), offset, line, column),
        onObjectEnd: () => void open.pop(),
        onArrayEnd: () => void open.pop(),
        onError: (error, offset, _, line, column) => fail(needOf(printParseErrorCode(error), offset), offset, line, column),
      },
      { allowTrailingComma: true },
    );
    return { ok: true, value: whole[0], repeated };
  } catch (error) {
    if (error instanceof Mistake) return { ok: false, message: error.message };
    throw error;
  }
}

const exactOf = (value: unknown, token: string): unknown =>
  typeof value === "number" && !Number.isSafeInteger(value) && DIGITS.test(token) ? BigInt(token) : value;
