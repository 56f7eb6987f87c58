/** Text, JSON and amounts as people's programs write them. The JSON reader is compared with the runtime's own wherever that one reads at all. */

import * as fc from "fast-check";
import t from "tap";
import { readJson } from "../../../node/config/json_text.ts";
import { decodeText } from "../../../node/config/text_file.ts";
import { amountBelow, wholeNumberOf } from "../../../node/config/whole_number.ts";
import { concatBytes } from "../../../types/bytes.ts";
import { holds } from "../../support/property.ts";

const utf8 = (text: string): Uint8Array => new TextEncoder().encode(text);
const utf16 = (text: string, isLittleEndian: boolean): Uint8Array => {
  const view = new DataView(new ArrayBuffer(2 * text.length));
  for (let index = 0; index < text.length; index++) view.setUint16(2 * index, text.charCodeAt(index), isLittleEndian);
  return new Uint8Array(view.buffer);
};

t.test("decodeText: every encoding in which editors save text, the same text without its mark", async (t) => {
  const text = '{ "name": "Börse 東京 🚀" }\r\n';
  const saved: readonly (readonly [string, Uint8Array])[] = [
    ["UTF-8", utf8(text)],
    ["UTF-8 with a mark", utf8(`\uFEFF${text}`)],
    ["UTF-16 LE with a mark", utf16(`\uFEFF${text}`, true)],
    ["UTF-16 BE with a mark", utf16(`\uFEFF${text}`, false)],
  ];
  for (const [encoding, bytes] of saved) t.same(decodeText(bytes), { ok: true, text }, encoding);
  t.same(decodeText(new Uint8Array()), { ok: true, text: "" });
  t.same(decodeText(utf8("x")), { ok: true, text: "x" });
});

t.test("decodeText: bytes of a code page and of no text, what to do", async (t) => {
  const latin = concatBytes([utf8("version: 1\r\nname: caf"), new Uint8Array([0xe9]), utf8(" partition\r\n")]);
  t.same(decodeText(latin), { ok: false, message: "is not in UTF-8; save it as UTF-8" });
  t.match(decodeText(utf16("without a mark", true)), { ok: false, message: "save it as UTF-8" });
});

const rounded = (_: string, value: unknown): unknown => (typeof value === "bigint" ? Number(value) : value);

t.test("readJson: whatever JSON.parse reads, the same value; whatever it refuses for other reasons than ours, refused", async (t) => {
  const same = fc.property(fc.json(), fc.constantFrom("", " ", "\t", "\n  "), (json, space) => {
    const text = JSON.stringify(JSON.parse(json), undefined, space);
    const read = readJson(text);
    return read.ok && JSON.stringify(read.value, rounded) === JSON.stringify(JSON.parse(text));
  });
  await holds(t, same, 300);
  const broken = fc.property(fc.json(), fc.nat(), fc.constantFrom("", "]", "}", '"', ":", "x", "\\"), (json, place, character) => {
    const at = place % (json.length + 1);
    const text = json.slice(0, at) + character + json.slice(at + 1);
    const read = readJson(text);
    return read.ok || isRefused(text);
  });
  await holds(t, broken, 300);
});

function isRefused(text: string): boolean {
  try {
    JSON.parse(text);
    return false;
  } catch {
    // What is looked for.
    return true;
  }
}

t.test("readJson: comments, a last comma, no-break spaces and old line ends, read", async (t) => {
  const text = '// made by hand\r{\r\u00a0"a": [1, 2,], /* why\n not */ "b": "// no comment", # }'.replace(" # ", "\r\n");
  t.strictSame(readJson(text), { ok: true, value: { a: [1, 2], b: "// no comment" }, repeated: [] });
});

t.test("readJson: whole numbers that no double holds, exact; names of every kind are data", async (t) => {
  const numbers = readJson("[1000000000000000000001, -9007199254740993, 1e21, 9007199254740991, 1.5, 1e400]");
  t.strictSame(numbers, {
    ok: true,
    value: [10n ** 21n + 1n, -9_007_199_254_740_993n, 1e21, 9_007_199_254_740_991, 1.5, Number.POSITIVE_INFINITY],
    repeated: [],
  });
  const named = readJson('{"__proto__": {"x": 1}}');
  t.ok(named.ok && Object.hasOwn(named.value as object, "__proto__"));
});

t.test("readJson: a name twice, the last one counts and both lines are named", async (t) => {
  const read = readJson('{\n "a": 1,\n "b": { "a": 2 },\n "a": 3 }');
  const repeated = ['"a" stands twice, in lines 2 and 4: the last one counts; remove the other'];
  t.strictSame(read, { ok: true, value: { a: 3, b: { a: 2 } }, repeated });
});

t.test("readJson: a mistake, its line, its column and what belongs there", async (t) => {
  const cases: readonly (readonly [string, string])[] = [
    ["", "line 1, column 1: a value is needed here, not the end of the file"],
    ['{\n  "a": 1\n  "b": 2 }', 'line 3, column 3: a comma is needed here, not "\\""'],
    ["{ \u201Ca\u201D: 1 }", 'line 1, column 3: a name in straight quotes (") is needed here, not "\u201C"'],
    ["{ 'a': 1 }", 'line 1, column 3: a name in straight quotes (") is needed here, not "\'"'],
    ['{ "a" 1 }', 'line 1, column 7: a colon is needed here, not "1"'],
    ['{ "a": tru }', 'line 1, column 8: a value is needed here, not "t"'],
    ['{ "a": 01 }', 'line 1, column 9: a comma is needed here, not "1"'],
    ['{ "a": "x\n" }', 'line 1, column 8: a text in quotes ends on its own line, with \\ only before what JSON knows, not "\\""'],
    ["```json\n{}\n```", 'line 1, column 1: a value is needed here, not "`"'],
    ["{}\n\n{}", 'line 3, column 1: the file should end here, not "{"'],
    ["[1,,2]", 'line 1, column 4: a value is needed here, not ","'],
    ["/* open", 'line 1, column 1: a value is needed here, not "/"'],
  ];
  for (const [text, message] of cases) t.strictSame(readJson(text), { ok: false, message }, JSON.stringify(text));
  t.match(readJson("[".repeat(100_000)), { ok: false, message: /go 100 deep at most/ });
});

t.test("wholeNumberOf: exact notations of a whole number, that number; everything else, nothing", async (t) => {
  const cases: readonly (readonly [string, bigint | undefined])[] = [
    ["1000000", 1_000_000n],
    ["1_000_000", 1_000_000n],
    ["1 000 000", 1_000_000n],
    ["1'000'000", 1_000_000n],
    ["1e21", 10n ** 21n],
    ["1.5E+6", 1_500_000n],
    ["1.50e1", 15n],
    [" 7 ", 7n],
    ["12.0", 12n],
    ["12.5", undefined],
    ["1,000", undefined],
    ["1e-1", undefined],
    ["-5", undefined],
    ["0x10", undefined],
    ["", undefined],
    ["1e9999", undefined],
  ];
  for (const [text, value] of cases) t.equal(wholeNumberOf(text), value, JSON.stringify(text));
});

t.test("amountBelow: digits or an exact whole number; else the digits that were meant", async (t) => {
  const amount = amountBelow(128);
  for (const given of ["1000000", 1_000_000, 1_000_000n]) t.equal(amount.parse(given), 1_000_000n);
  const rule = 'must be a decimal string below 2^128, in the smallest unit, such as "1000000"';
  const cases: readonly (readonly [unknown, string])[] = [
    ["1e21", `${rule}; write "1000000000000000000000" for "1e21"`],
    ["1_000", `${rule}; write "1000" for "1_000"`],
    ["1,000", rule],
    ["12.5", rule],
    [2 ** 53, `${rule}; write "9007199254740992" for 9007199254740992`],
    [1e21, `${rule}; write "1000000000000000000000" for 1e+21`],
    [-1, rule],
    [2n ** 128n, rule],
    [(2n ** 128n).toString(), rule],
    [undefined, rule],
  ];
  for (const [given, message] of cases) t.equal(amount.safeParse(given).error?.issues[0]?.message, message, String(given));
});

t.test("readJson: millions of comments or escapes are read, and overflow no stack", async (t) => {
  const count = 6_000_000;
  t.strictSame(readJson(`${"//\n".repeat(count)}1`), { ok: true, value: 1, repeated: [] });
  const read = readJson(`"${"\\n".repeat(count)}"`);
  t.ok(read.ok && read.value === "\n".repeat(count));
});
