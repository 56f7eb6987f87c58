/** The short way to write and read pages, against the codec that defines their encoding. */

import t from "tap";
import { bytesEqual, concatBytes } from "../../types/bytes.ts";
import { partsIn } from "../../types/sync/parts_response.ts";
import { decodeResponseInPlace, encodeResponseInPlace, syncResponseCodec } from "../../types/sync/sync.ts";
import { holds } from "../support/property.ts";
import { fc } from "../support/seeded.ts";

const parts = fc.array(fc.uint8Array({ minLength: 1, maxLength: 6 }), { minLength: 1, maxLength: 5 });

t.test("partsIn: a response with pages, gives them as views of its bytes", async (t) => {
  const pages = [new Uint8Array(65_536).fill(1), Uint8Array.of(2)];
  const bytes = syncResponseCodec.encode({ type: "parts", parts: pages });
  const decoded = decodeResponseInPlace(bytes);
  t.same(decoded, { ok: true, value: { type: "parts", parts: pages } });
  t.ok(decoded.ok && decoded.value.type === "parts" && decoded.value.parts.every(({ buffer }) => buffer === bytes.buffer));
});

t.test("partsIn: any byte changed or the end cut, reads nothing that the codec does not read alike", async (t) => {
  let read = 0;
  const isAlike = (pages: Uint8Array[], place: number, value: number, cut: number): boolean => {
    const whole = syncResponseCodec.encode({ type: "parts", parts: pages });
    whole[place % whole.length] = value;
    const bytes = whole.subarray(0, whole.length - cut);
    const found = partsIn(bytes, syncResponseCodec.version);
    if (found === undefined) return true;
    read++;
    return JSON.stringify(syncResponseCodec.decode(bytes)) === JSON.stringify({ ok: true, value: { type: "parts", parts: found } });
  };
  await fc.assert(fc.property(parts, fc.nat(), fc.nat(40), fc.nat(3), isAlike), { numRuns: 2_000 });
  t.ok(read > 100, `${read} were read`);
});

t.test("encodeResponseInPlace: any pages or none, the bytes of the codec with the pages themselves among them", async (t) => {
  const isAlike = (pages: Uint8Array[]): boolean => {
    const pieces = encodeResponseInPlace({ type: "parts", parts: pages });
    const isEqual = bytesEqual(concatBytes(pieces), syncResponseCodec.encode({ type: "parts", parts: pages }));
    return isEqual && pages.every((page) => pieces.includes(page));
  };
  await holds(t, fc.property(fc.array(fc.uint8Array({ maxLength: 300 }), { maxLength: 64 }), isAlike), 100);
});
