/** A lenient parser for hand-written JSON. Unlike `JSON.parse`, it skips comments and trailing commas, gives the line and column of a
 *  mistake, reports duplicate keys, and returns integers that a double cannot hold as bigint. It only finds where strings and numbers
 *  begin and end; the runtime's parser reads them. */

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

/** Matches whitespace and comments. A no-break space, as in text copied from a web page, counts as a space. No pattern repeats a group,
 *  because each repetition uses the regex engine's stack, which a large file would overflow. */
const BLANK = /\s+|\/\/[^\r\n]*|\/\*.*?\*\//sy;
/** Matches the common case: a string without quotes, backslashes or control characters, which needs no unescaping. */
const PLAIN = /"[ !#-[\]-\uffff]*"/y;
/** What looks like a number or a word. */
const BARE = /[\w.+-]+/y;
/** No valid amount has more digits. */
const DIGITS = /^-?[0-9]{1,40}$/;

const [SPACE, SLASH, DELETE] = [0x20, 0x2f, 0x7f];

class Mistake extends Error {
  override readonly name = "Mistake";
}

export function readJson(text: string): JsonReading {
  const repeated: string[] = [];
  let at = 0;
  let valueCount = 0;

  function take(token: RegExp): string {
    token.lastIndex = at;
    if (!token.test(text)) return "";
    const start = at;
    at = token.lastIndex;
    return text.slice(start, at);
  }

  /** Consumes a string up to its closing quote, or to the end of the file. */
  function takeQuoted(): string {
    const start = at;
    for (at += 1; at < text.length && text[at] !== '"'; ) at += text[at] === "\\" ? 2 : 1;
    at += 1;
    return text.slice(start, at);
  }

  /** The next character that is neither whitespace nor in a comment; undefined at the end. */
  function peek(): string | undefined {
    const next = text.charCodeAt(at);
    if (!(next > SPACE && next < DELETE && next !== SLASH)) while (take(BLANK) !== "");
    return text[at];
  }

  function fail(what: string): never {
    const character = text.codePointAt(at);
    const found = character === undefined ? "the end of the file" : JSON.stringify(String.fromCodePoint(character));
    const { line, column } = positionOf(text, at);
    throw new Mistake(`line ${line}, column ${column}: ${what}, not ${found}`);
  }

  function scalar(needed: string): unknown {
    const start = at;
    const plain = text[at] === '"' ? take(PLAIN) : "";
    if (plain !== "") return plain.slice(1, -1);
    const token = text[at] === '"' ? takeQuoted() : take(BARE);
    const value = scalarOf(token);
    if (value !== undefined) return value;
    at = start;
    return fail(text[at] === '"' ? "a text in quotes ends on its own line, with \\ only before what JSON knows" : needed);
  }

  /** Reads the items between two brackets. The opening bracket is the next character. */
  function items(closing: "]" | "}", readItem: () => void): void {
    at += 1;
    while (peek() !== closing) {
      readItem();
      if (peek() === ",") at += 1;
      else if (peek() !== closing) fail(`a comma or ${closing} is needed here`);
    }
    at += 1;
  }

  function object(depth: number): object {
    const read: Record<string, unknown> = {};
    const names: string[] = [];
    const positions: number[] = [];
    items("}", () => {
      if (peek() !== '"') fail('a name in straight quotes (") is needed here');
      const position = at;
      const name = String(scalar("a name is needed here"));
      if (Object.hasOwn(read, name) && repeated.length < REPEATED_MAX) {
        repeated.push(repetition(name, [positions[names.lastIndexOf(name)] ?? 0, position]));
      }
      names.push(name);
      positions.push(position);
      if (peek() !== ":") fail("a colon is needed here");
      at += 1;
      const item = value(depth + 1);
      // Assigning to this key would set the prototype.
      if (name === "__proto__") Object.defineProperty(read, name, { value: item, enumerable: true, configurable: true, writable: true });
      else read[name] = item;
    });
    return read;
  }

  function list(depth: number): unknown[] {
    const values: unknown[] = [];
    items("]", () => values.push(value(depth + 1)));
    return values;
  }

  function value(depth: number): unknown {
    const next = peek();
    if (depth > DEPTH_MAX) return fail(`lists and objects go ${DEPTH_MAX} deep at most`);
    if (++valueCount > VALUES_MAX) return fail(`the file should have ended, since it may have ${VALUES_MAX} values at most`);
    if (next === "{") return object(depth);
    return next === "[" ? list(depth) : scalar("a value is needed here");
  }

  function repetition(name: string, positions: readonly number[]): string {
    const [first, second] = positions.map((position) => positionOf(text, position).line);
    return `${JSON.stringify(name)} stands twice, in lines ${first} and ${second}: the last one counts; remove the other`;
  }

  try {
    const whole = value(0);
    if (peek() !== undefined) fail("the file should end here");
    return { ok: true, value: whole, repeated };
  } catch (error) {
    if (error instanceof Mistake) return { ok: false, message: error.message };
    throw error;
  }
}

/** Undefined for a token that JSON does not know. */
function scalarOf(token: string): unknown {
  let value: unknown;
  try {
    value = JSON.parse(token);
  } catch {
    // The caller reports the position.
    return undefined;
  }
  const isRounded = typeof value === "number" && !Number.isSafeInteger(value) && DIGITS.test(token);
  return isRounded ? BigInt(token) : value;
}

/** Both count from 1. It makes no list of the lines, which could outgrow the heap. */
export function positionOf(text: string, at: number): { readonly line: number; readonly column: number } {
  let [line, start] = [1, 0];
  for (let index = 0; index < at; index++) {
    const isEnd = text[index] === "\n" || (text[index] === "\r" && text[index + 1] !== "\n");
    if (isEnd) [line, start] = [line + 1, index + 1];
  }
  return { line, column: at - start + 1 };
}
