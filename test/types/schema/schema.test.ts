/** `t`: every field against its own bytes, JSON and text, and UTF-8 against the runtime's codec. */

import { Buffer } from "node:buffer";
import tap from "tap";
import { toHex } from "../../../types/bytes.ts";
import { fieldOfKind, select, t } from "../../../types/schema/index.ts";
import { decodeUtf8, encodeUtf8 } from "../../../types/schema/utf8.ts";
import { fc } from "../../support/seeded.ts";

const hex32 = fc.uint8Array({ minLength: 32, maxLength: 32 }).map((bytes) => toHex(bytes));
const unicode = (maxLength) => fc.string({ unit: "binary", maxLength });
const FIELDS = [
  [t.bool, fc.boolean()],
  [t.u8, fc.nat(255)],
  [t.u16, fc.nat(65_535)],
  [t.u32, fc.integer({ min: 0, max: 2 ** 32 - 1 })],
  [t.u64, fc.maxSafeNat()],
  [t.u128, fc.bigInt(0n, 2n ** 128n - 1n)],
  [t.account, hex32],
  [t.indexed(t.hash), hex32],
  [t.text(32), unicode(8)],
  [t.text(400), unicode(100)],
  [t.bytes(5), fc.uint8Array({ maxLength: 5 })],
  [t.enum("red", "green"), fc.constantFrom("red", "green")],
];
const viaJson = (value) => JSON.parse(JSON.stringify(value));
const same = (left, right) => fc.stringify(left) === fc.stringify(right);

function encoded(field, value) {
  const bytes = new Uint8Array(field.bytes).fill(0xee);
  field.encode(value, bytes, 0);
  return bytes;
}

for (const [field, values] of FIELDS) {
  tap.test(`${JSON.stringify(field.kind)}: values survive bytes, JSON and text, and each has one encoding`, async (test) => {
    const rebuilt = fieldOfKind(viaJson(field.kind));
    test.strictSame(rebuilt.kind, field.kind);
    const roundTrips = fc.property(values, (value) => {
      const framed = Uint8Array.of(7, ...encoded(field, value), 7);
      const copies = [rebuilt.decode(framed, 1), field.read(viaJson(field.write(value))), field.parse(field.format(value))];
      return field.check(value) === undefined && copies.every((copy) => same(copy, value));
    });
    const isCanonical = fc.property(values, fc.nat(field.bytes - 1), fc.nat(255), (value, at, byte) => {
      const bytes = encoded(field, value).with(at, byte);
      const decoded = field.decode(bytes, 0);
      return decoded === undefined || same(encoded(field, decoded), bytes);
    });
    const readsOnlyValid = fc.property(fc.anything({ withBigInt: true }), (json) => {
      const value = field.read(json);
      return value === undefined ? field.explain(json).startsWith("expected ") : field.check(value) === undefined;
    });
    for (const property of [roundTrips, isCanonical, readsOnlyValid]) await test.resolves(fc.assert(property));
    test.equal(field.decode(new Uint8Array(field.bytes), 1), undefined, "the source is too short");
  });
}

tap.test("fields: the encodings are pinned", async (test) => {
  const vectors = [
    [t.bool, true, "01"],
    [t.u16, 0x0102, "0201"],
    [t.u64, 2 ** 53 - 1, "ffffffffffff1f00"],
    [t.u128, 2n ** 127n + 2n ** 32n + 5n, "05000000010000000000000000000080"],
    [t.text(4), "é", "02c3a90000"],
    [t.bytes(256), Uint8Array.of(9), `010009${"00".repeat(255)}`],
    [t.enum("a", "b", "c"), "c", "02"],
  ];
  for (const [field, value, hex] of vectors) test.equal(toHex(encoded(field, value)), hex);
});

tap.test("fields: invalid values, bounds and kinds are refused", async (test) => {
  const invalid = [
    [t.u8, [256, -1, 1.5, "1", 1n]],
    [t.u64, [2 ** 53, Number.NaN]],
    [t.u128, [2n ** 128n, -1n, 1]],
    [t.account, ["AB".repeat(32), "ab"]],
    [t.text(4), ["\ud800", "a\udc00", "ééa", "abcde", 5]],
    [t.bytes(1), [new Uint8Array(2), "00"]],
  ];
  for (const [field, values] of invalid) {
    for (const value of values) {
      test.match(field.check(value), /^expected /);
      test.throws(() => encoded(field, value));
    }
  }
  for (const text of ["", " 1", "1e3", "0x1", "-0", "1.0"])
    test.strictSame([t.u32.parse(text), t.u128.parse(text)], [undefined, undefined]);
  for (const make of [() => t.text(0), () => t.text(), () => t.bytes(65_536), () => t.enum(), () => t.enum("a", "a")]) {
    test.throws(make, RangeError);
  }
  for (const kind of [null, 5, {}, { type: "text", bytesMax: -1 }, { type: "enum", values: [1] }]) test.equal(fieldOfKind(kind), undefined);
});

tap.test("text: kept as it is, and UTF-8 agrees with the runtime's strict codec", async (test) => {
  for (const text of ["\ufeffa", " a\n", "a\0", "e\u0301", "%41é"]) test.equal(t.text(8).decode(encoded(t.text(8), text), 0), text);
  const strict = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true });
  const reference = (bytes) => {
    try {
      return strict.decode(bytes);
    } catch {
      return undefined;
    }
  };
  const edges = fc.array(fc.constantFrom(0, 0x25, 0x80, 0x8f, 0x90, 0xa0, 0xbf, 0xc0, 0xc2, 0xe0, 0xed, 0xf0, 0xf4, 0xf5), {
    maxLength: 4,
  });
  const decodes = fc.property(edges, (bytes) => decodeUtf8(Uint8Array.from(bytes)) === reference(Uint8Array.from(bytes)));
  await test.resolves(fc.assert(decodes, { numRuns: 3_000 }));
  await test.resolves(fc.assert(fc.property(unicode(20), (text) => Buffer.from(text).equals(encodeUtf8(text)))));
});

tap.test("object, list, union: unknown fields are ignored, bounds hold, and a mismatch says where it is", async (test) => {
  const paid = t.object({ type: t.literal("paid"), amount: t.u128, to: t.nullable(t.u8), note: t.optional(t.string) });
  const page = t.object({ items: t.list(t.union("type", paid, t.object({ type: t.literal("none") })), 2) });
  const value = { items: [{ amount: 5n, type: "paid", to: null }, { type: "none" }] };
  const text = '{"items":[{"amount":"5","type":"paid","to":null},{"type":"none"}]}';
  test.equal(JSON.stringify(page.write({ ...value, undeclared: 1n })), text);
  test.strictSame(page.read({ ...JSON.parse(text), later: 1 }), value);
  test.equal(page.explain({ items: [{ type: "none" }, { type: "x" }] }), 'items.1.type: expected "paid" or "none"');
  test.equal(page.explain({ items: [{ type: "paid", amount: "1" }] }), "items.0.to: expected a whole number from 0 to 255");
  test.equal(page.explain({ items: [1, 2, 3] }), "items: expected a list of at most 2 items");
  test.strictSame(paid.jsonSchema.required, ["type", "amount", "to"]);
  test.equal(t.record(t.u8, 1).read({ a: 1, b: 2 }), undefined);
  test.strictSame(t.u8.describe("a byte").jsonSchema, { type: "integer", minimum: 0, maximum: 255, description: "a byte" });
  const neverThrows = fc.property(
    fc.jsonValue(),
    (items) => (page.read({ items }) === undefined) === (page.explain({ items }) !== undefined),
  );
  await test.resolves(fc.assert(neverThrows));
});

tap.test("select: reads the named fields only, and a tolerant one is undefined when it is missing, null or invalid", async (test) => {
  const peer = t.object({ id: t.u8, score: t.nullable(t.number), addresses: t.list(t.string, 1) });
  const status = t.object({ height: t.u32, version: t.string, peers: t.nullable(t.list(peer, 2)) });
  const reader = select(status, ["height", { "peers?": ["id", "score?"] }]);
  const rows = [
    [{ height: 1, version: 5 }, undefined],
    [{ height: 1, peers: null }, undefined],
    [{ height: 1, peers: [{ id: 1 }, { id: 2 }, { id: 3 }] }, undefined],
    [{ height: 1, peers: [{ score: 1 }] }, undefined],
    [{ height: 1, peers: [{ id: 1, score: "high", addresses: 7 }] }, [{ id: 1, score: undefined }]],
    [{ height: 1, peers: [{ id: 1, score: 0.5 }] }, [{ id: 1, score: 0.5 }]],
  ];
  for (const [json, peers] of rows) test.strictSame(reader.read(json), { height: 1, peers });
  test.match(reader.explain({ peers: [] }), /^height: expected /);
  const either = t.union("type", t.object({ type: t.literal("a"), x: t.u8 }), t.object({ type: t.literal("b"), y: t.u8 }));
  test.strictSame(select(either, ["type", "x", "y"]).read({ type: "b", x: 1, y: 2 }), { type: "b", y: 2 });
});

tap.test("either: a scalar, or else the other schema", async (test) => {
  const plan = t.either(t.literal("none"), t.object({ fee: t.u128 }));
  test.strictSame(["none", { fee: "1" }, "some"].map(plan.read), ["none", { fee: 1n }, undefined]);
  test.strictSame(["none", { fee: 1n }].map(plan.write), ["none", { fee: "1" }]);
});
