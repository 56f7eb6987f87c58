/** The runtime's own routines against the loops that run anywhere, on the runtime that runs this test. */

import t from "tap";
import { hashTransaction, sha256, useHashRoutines } from "../../../crypto/hashes.ts";
import { useNativeBytes } from "../../../node/machine/native_bytes.ts";
import { bytesEqual, compareBytes, toHex, tryFromHex, useByteRoutines } from "../../../types/bytes.ts";

const LENGTH_MAX = 300;

/** What `work` gives with the portable routines, and with the runtime's own. */
function both<T>(work: () => T): readonly [T, T] {
  useByteRoutines(undefined);
  useHashRoutines(undefined);
  const portable = work();
  useNativeBytes();
  return [portable, work()];
}

/** Different bytes for every length; as arrays, as views into larger ones, and in memory that threads share. */
function samples(length: number): readonly Uint8Array[] {
  const bytes = Uint8Array.from({ length }, (_, index) => (index * 89 + length * 7) % 256);
  const large = new Uint8Array(length + 9);
  large.set(bytes, 5);
  const shared = new Uint8Array(new SharedArrayBuffer(length + 9), 3, length);
  shared.set(bytes);
  return [bytes, large.subarray(5, 5 + length), shared];
}

t.test("Y2: hex, comparison and SHA-256 of all short lengths are those of the portable loops", async (t) => {
  const lengths = Array.from({ length: LENGTH_MAX + 1 }, (_, length) => length);
  const [portable, native] = both(() =>
    lengths.map((length) =>
      samples(length).map((bytes) => {
        const changed = Uint8Array.from(bytes);
        if (length > 0) changed[length - 1] = ((changed[length - 1] as number) + 1) % 256;
        return {
          hex: toHex(bytes),
          back: tryFromHex(toHex(bytes)),
          orders: [bytes, changed, changed.subarray(0, length >> 1)].map((other) => Math.sign(compareBytes(bytes, other))),
          equal: [bytes, Uint8Array.from(bytes), changed].map((other) => bytesEqual(bytes, other)),
          sha256: Array.from(sha256(bytes)),
          name: hashTransaction(bytes),
        };
      }),
    ),
  );
  t.strictSame(native, portable);
});

t.test("Y2: hex of long arrays is the same with both", async (t) => {
  const [portable, native] = both(() => [1_023, 1_024, 1_025, 2_048, 300_001].map((length) => samples(length).map(toHex)));
  t.strictSame(portable, native);
});

t.test("Y1: results are plain arrays with memory of their own", async (t) => {
  useNativeBytes();
  const long = new Uint8Array(1_000).fill(7);
  for (const bytes of [sha256(long), tryFromHex("00ff") as Uint8Array]) {
    t.equal(Object.getPrototypeOf(bytes), Uint8Array.prototype);
    t.equal(bytes.buffer.byteLength, bytes.length);
  }
});

t.test("Y2: text that is no lower-case hex is refused by both", async (t) => {
  const texts = ["0", "0G", "AB", "aB", "zz", " 0", "0 ", "é0", "0x", "00\n", "00\n\n", "šš", "", "ab"];
  const [portable, native] = both(() => texts.map(tryFromHex));
  t.strictSame(native, portable);
  t.strictSame(native.slice(0, 12), new Array(12).fill(undefined));
});
