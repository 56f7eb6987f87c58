/** HC6 Reads EDN as plain data. It is our own code, since `edn-data` misreads without an error: escapes such as \u0000, integers above
 *  2^53, and a file that is cut short. */

const SPACE = /(?:[\s,]|;[^\n\r]*)*/y;
const TOKEN = /[^\s,;()[\]{}"]+/y;
const CHARACTER = /\\(?:u[\da-fA-F]{4}|[a-z]+|.)/suy;
const TEXT_END = /["\\]/g;
const CLOSING: Readonly<Record<string, string>> = { "(": ")", "[": "]", "{": "}" };
const ESCAPES: Readonly<Record<string, string>> = { t: "\t", r: "\r", n: "\n", b: "\b", f: "\f", "\\": "\\", '"': '"' };
const CONSTANTS = new Map<string, unknown>([
  ["nil", null],
  ["true", true],
  ["false", false],
  ["##NaN", Number.NaN],
  ["##Inf", Number.POSITIVE_INFINITY],
  ["##-Inf", Number.NEGATIVE_INFINITY],
]);
const CHARACTERS = new Map(Object.entries({ newline: "\n", return: "\r", space: " ", tab: "\t" }));
const DEPTH_MAX = 64;

/** Its methods throw SyntaxError. */
export class EdnReader {
  /** Where the next value is looked for. */
  offset = 0;
  readonly #text: string;

  constructor(text: string) {
    this.#text = text;
  }

  /** Skips space, comments and discarded values. Returns the next character, or undefined at the end. */
  peek(depth = 0): string | undefined {
    for (this.#match(SPACE); this.#text.startsWith("#_", this.offset); this.#match(SPACE)) {
      this.offset += 2;
      this.read(depth + 1);
    }
    return this.#text[this.offset];
  }

  /** Keywords and symbols become texts, lists arrays, and a tagged value that value. A map becomes an object if all its keys are texts. */
  read(depth = 0): unknown {
    if (depth > DEPTH_MAX) throw new SyntaxError(`a value is nested more than ${DEPTH_MAX} deep`);
    const first = this.peek(depth);
    if (first === undefined) throw new SyntaxError("a value is missing or cut short");
    if (first === '"') return this.#readText();
    if (first === "\\") return characterOf(this.#match(CHARACTER)?.slice(1) ?? "");
    if (first === "{") return mapOf(this.#readMembers(depth));
    if (first === "[" || first === "(") return this.#readMembers(depth);
    const token = this.#match(TOKEN);
    if (token === undefined) throw new SyntaxError(`${first} closes nothing that is open`);
    if (token === "#" && this.#text[this.offset] === "{") return new Set(this.#readMembers(depth));
    if (CONSTANTS.has(token)) return CONSTANTS.get(token);
    if (token === ":") throw new SyntaxError("a colon stands alone, as in JSON; write keywords, such as :type :ok");
    if (first === "#") return this.read(depth + 1);
    return /^[-+]?\d/.test(token) ? numberOf(token) : first === ":" ? token.slice(1) : token;
  }

  #readMembers(depth: number): unknown[] {
    const closing = CLOSING[this.#text[this.offset++] as string];
    const members: unknown[] = [];
    while (this.peek(depth) !== closing) members.push(this.read(depth + 1));
    this.offset++;
    return members;
  }

  #readText(): string {
    let text = "";
    for (this.offset++; ;) {
      TEXT_END.lastIndex = this.offset;
      const end = TEXT_END.exec(this.#text);
      if (end === null) throw new SyntaxError("a string has no end");
      text += this.#text.slice(this.offset, end.index);
      this.offset = end.index + 1;
      if (end[0] === '"') return text;
      const code = this.#match(/u[\da-fA-F]{4}/y);
      const escaped = code === undefined ? ESCAPES[this.#text[this.offset++] ?? ""] : characterOf(code);
      if (escaped === undefined) throw new SyntaxError(`a string has the unknown escape ${this.#text.slice(end.index, this.offset)}`);
      text += escaped;
    }
  }

  #match(pattern: RegExp): string | undefined {
    pattern.lastIndex = this.offset;
    const found = pattern.exec(this.#text)?.[0];
    this.offset += found?.length ?? 0;
    return found;
  }
}

const characterOf = (name: string): string =>
  /^u[\da-fA-F]{4}$/.test(name) ? String.fromCharCode(Number.parseInt(name.slice(1), 16)) : (CHARACTERS.get(name) ?? name);

/** Clojure prints ratios, and the address in `#object[…]` in hex. */
function numberOf(token: string): number | bigint {
  if (/^[-+]?\d+N$/.test(token)) return BigInt(token.slice(0, -1));
  if (/^([-+]?(0|[1-9]\d*)|0x[\da-f]+)$/.test(token)) return Number.isSafeInteger(Number(token)) ? Number(token) : BigInt(token);
  if (/^[-+]?(0|[1-9]\d*)(\.\d*)?(e[-+]?\d+)?M?$/i.test(token)) return Number.parseFloat(token);
  const [, numerator, denominator] = /^([-+]?\d+)\/(\d+)$/.exec(token) ?? [];
  if (numerator === undefined) throw new SyntaxError(`${token.slice(0, 40)} is no number`);
  return Number(numerator) / Number(denominator);
}

function mapOf(members: readonly unknown[]): object {
  if (members.length % 2 === 1) throw new SyntaxError("a map has a key without a value");
  const map = new Map(members.flatMap((key, at) => (at % 2 === 0 ? [[key, members[at + 1]] as const] : [])));
  if (2 * map.size < members.length) throw new SyntaxError("a map has a key twice");
  return [...map.keys()].every((key) => typeof key === "string") ? Object.fromEntries(map) : map;
}
