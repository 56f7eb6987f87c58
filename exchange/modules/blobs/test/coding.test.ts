/** Layout, root, proofs and the erasure code. Cases with the real code are skipped where that optional dependency is missing. */

import { readFileSync } from "node:fs";
import { ByteVectorType, VectorCompositeType } from "@chainsafe/ssz";
import * as fc from "fast-check";
import t from "tap";
import { createStream } from "../../../../chaos/trace/streams.ts";
import { INSTALLERS } from "../../../../scripts/gate/installers.ts";
import { readVectors } from "../../../../test/support/vectors.ts";
import { bytesEqual, toHex } from "../../../../types/bytes.ts";
import { provenTreeOf, wholeTreeOf } from "../crypto/chunk_tree.ts";
import { encodeBlob, rebuildBlob } from "../crypto/coding.ts";
import { CODE_PACKAGE, CODE_VERSION } from "../crypto/reed_solomon.ts";
import { encodeRuns, isSampleOf, provenRunsOf } from "../crypto/runs.ts";
import { findErasureCode, loadErasureCode } from "../node/erasure_code.ts";
import { createIdealCode } from "../sim/ideal_code.ts";
import { blobOfEntry, blobSigningBytes, decodeCertificate, encodeAnnouncement, encodeCertificate } from "../wire/announcement.ts";
import { CHUNKS_MAX, chunkBytesOf, chunksOf, rangesOf, sampleCountOf } from "../wire/layout.ts";

const skip = findErasureCode() === undefined && `${CODE_PACKAGE} is not installed`;
const stream = createStream(17, "blobs");
const equals = (count) => new Array(count).fill({ weight: 1 });
const commitmentOf = (size, tree) => ({ size, pieces: tree.count, root: tree.root });

t.test("DA1: chunks have a power of two of bytes, and each of four validators holds half of the blob", async (t) => {
  t.same([1, 65_536, 65_537, 131_072, 524_289, 1_048_576].map(chunkBytesOf), [64, 64, 128, 128, 1_024, 1_024]);
  t.same(
    rangesOf(equals(4)),
    [0, 512, 1_024, 1_536].map((start) => ({ start, count: 512 })),
  );
  t.same(
    [5, 6, 7].map((count) => chunksOf(equals(count))),
    [1_710, 1_536, 2_394],
  );
});

t.test("DA1: whatever the weights, a quorum less a third holds 1,024 chunks", async (t) => {
  const weights = fc.array(fc.oneof(fc.integer({ min: 1, max: 3 }), fc.integer({ min: 1, max: 2 ** 32 - 1 })), {
    minLength: 4,
    maxLength: 128,
  });
  const holds = (all) => {
    const [ranges, total] = [rangesOf(all.map((weight) => ({ weight }))), all.reduce((sum, weight) => sum + BigInt(weight), 0n)];
    const honest = (2n * total) / 3n + 1n - (total - 1n) / 3n;
    const { start, count } = ranges.at(-1);
    return start + count <= CHUNKS_MAX && ranges.every((range, at) => BigInt(range.count) * honest >= 1_024n * BigInt(all[at]));
  };
  await t.resolves(fc.assert(fc.property(weights, holds), { seed: 17 }));
});

t.test("DA1: the root is SSZ's of the vector of all chunks", async (t) => {
  for (const [size, pieces] of [
    [10, 2_048],
    [70_000, 1_710],
    [10, 2_394],
  ]) {
    const [bytes, all] = [chunkBytesOf(size), stream.bytes(pieces * chunkBytesOf(size))];
    const vector = new VectorCompositeType(new ByteVectorType(bytes), pieces);
    t.equal(wholeTreeOf({ size, pieces }, all).root, toHex(vector.hashTreeRoot(vector.deserialize(all))));
  }
});

t.test("DA6: each part of a proven run is proven, and no changed byte is", async (t) => {
  const whole = encodeBlob(createIdealCode(), stream.bytes(65_536), 1_710);
  const blob = commitmentOf(65_536, whole);
  for (const range of [{ start: 0, count: 1 }, { start: 1_709, count: 1 }, ...rangesOf(equals(5))]) {
    // At an odd offset, as in a buffer of the network.
    const bytes = Uint8Array.of(0, ...encodeRuns([whole.slice(range)])).subarray(1);
    const [tree] = provenRunsOf(blob, bytes);
    const start = stream.between(range.start, range.start + range.count - 1);
    const part = { start, count: stream.between(1, range.start + range.count - start) };
    t.ok(bytesEqual(encodeRuns([tree.slice(part)]), encodeRuns([whole.slice(part)])));
    const changed = [0, 2, 3, 4, bytes.length - 1].map((at) => bytes.with(at, bytes[at] ^ 1));
    for (const wrong of [...changed, bytes.subarray(0, -1), Uint8Array.of(...bytes, 0)]) t.equal(provenRunsOf(blob, wrong), undefined);
  }
  t.equal(provenTreeOf({ ...blob, pieces: 1_709 }, whole.slice({ start: 1_709, count: 1 })), undefined);
});

t.test("DA5: with any number of chunks, a blob that cannot be rebuilt passes at most once in 2^30 calls", async (t) => {
  const counts = Array.from({ length: CHUNKS_MAX - 1_024 }, (_, index) => 1_025 + index);
  // Any 1,024 chunks rebuild the blob, so at most 1,023 are served.
  t.same(
    counts.filter((count) => (1_023 / count) ** sampleCountOf(count) > 2 ** -30),
    [],
  );
});

t.test("DA5: 30 samples of a MiB take under 45 kB, and a chunk counts at its own index only", async (t) => {
  t.same([2_048, 1_536, 3_072].map(sampleCountOf), [30, 52, 19]);
  const whole = wholeTreeOf({ size: 2 ** 20, pieces: 2_048 }, new Uint8Array(2 ** 21).fill(1));
  const [blob, run] = [commitmentOf(2 ** 20, whole), whole.slice({ start: 7, count: 1 })];
  t.equal(30 * encodeRuns([run]).length, 41_400);
  t.same([isSampleOf(blob, 7, run), isSampleOf(blob, 8, run), isSampleOf(blob, 7, undefined)], [true, false, false]);
});

for (const [name, open, options] of [
  ["the stand-in", createIdealCode, {}],
  ["Reed-Solomon", loadErasureCode, { skip }],
]) {
  t.test(`DA4: with ${name}, any two of four runs give the blob, or all give void`, options, async (t) => {
    const [code, data] = [await open(), stream.bytes(60_000)];
    const good = encodeBlob(code, data, 2_048);
    const flipped = (at) => wholeTreeOf({ size: data.length, pieces: 2_048 }, good.data.with(at, good.data[at] ^ 1));
    const read = (whole, holders) => {
      const blob = commitmentOf(data.length, whole);
      const rebuilt = rebuildBlob(code, blob, provenRunsOf(blob, encodeRuns(holders.map((at) => whole.slice(rangesOf(equals(4))[at])))));
      return rebuilt.type === "blob" && bytesEqual(rebuilt.data, data) ? "same" : rebuilt.type;
    };
    const pairs = [
      [0, 1],
      [2, 0],
      [1, 3],
      [2, 3],
    ];
    t.same(
      [...pairs, [3, 2, 1], [2, 2]].map((holders) => read(good, holders)),
      [...new Array(5).fill("same"), "tooFewPieces"],
    );
    for (const bad of [flipped(good.data.length - 1), flipped(data.length)])
      t.same(
        pairs.map((pair) => read(bad, pair)),
        new Array(4).fill("void"),
      );
  });
}

for (const [name, dataPieces] of [
  ["tiny-ec-100", 2],
  ["tiny-ec-4096", 2],
  ["full-ec-4104", 342],
]) {
  const file = readVectors(`scale/erasure/${name}.json`);
  t.test(`DA1: the code gives the parity of JAM's ${name}, and restores its data`, { skip: skip || file.missing }, async (t) => {
    const shards = file.vectors.shards.map((text) => Buffer.from(text.slice(2), "hex"));
    const pieceBytes = 64 * Math.ceil(shards[0].length / 64);
    // The vectors have the two bytes of a symbol side by side. The library has them 32 bytes apart, in blocks of 64.
    const all = new Uint8Array(shards.length * pieceBytes);
    for (const [index, shard] of shards.entries())
      for (const [at, byte] of shard.entries()) all[index * pieceBytes + 64 * (at >> 6) + ((at >> 1) % 32) + 32 * (at % 2)] = byte;
    const [code, shape, dataBytes] = [
      await loadErasureCode(),
      { pieceBytes, dataPieces, parityPieces: shards.length - dataPieces },
      dataPieces * pieceBytes,
    ];
    t.ok(bytesEqual(code.parityOf(shape, all.subarray(0, dataBytes)), all.subarray(dataBytes)));
    const indices = Uint16Array.from({ length: dataPieces }, (_, at) => shape.parityPieces + at);
    t.ok(bytesEqual(code.restore(shape, all.subarray(-dataBytes), indices), all.subarray(0, dataBytes)));
  });
}

t.test("DA1: the package and the long gate pin the version of the code", async (t) => {
  const read = (path) => readFileSync(new URL(`../../../../${path}`, import.meta.url), "utf8");
  t.equal(JSON.parse(read("package.json")).peerDependencies[CODE_PACKAGE], CODE_VERSION);
  t.ok(INSTALLERS.some(({ install }) => install.endsWith(` ${CODE_PACKAGE}@${CODE_VERSION}`)));
});

t.test("DA2, DA3: a signature covers the whole announcement, and only an entry with a zero bundle hash is a blob", async (t) => {
  const [zero, one] = ["00", "01"].map((byte) => byte.repeat(32));
  const blob = { number: 1, name: "a", sender: zero, root: zero, size: 1, pieces: 1, epoch: 1, validators: zero };
  const others = Object.entries(blob).map(([key, value]) => ({ ...blob, [key]: value === 1 ? 2 : value === zero ? one : "b" }));
  const messages = [blobSigningBytes(one, blob), ...[blob, ...others].map((each) => blobSigningBytes(zero, each))];
  t.equal(new Set(messages.map(toHex)).size, 10);
  t.same(
    [zero, one].map((bundleHash) => blobOfEntry({ bundleHash, data: encodeAnnouncement(blob) })),
    [blob, undefined],
  );
});

t.test("DA3: a certificate has at least 6 KiB, and one without its padding is malformed", async (t) => {
  const hash = "1".repeat(64);
  const announcement = { number: 7, name: "a", sender: hash, root: hash, size: 1, pieces: 2_048, epoch: 0, validators: hash };
  for (const count of [4, 128]) {
    const validators = Array.from({ length: count }, () => ({
      blsPublicKey: stream.bytes(48),
      blsPossession: stream.bytes(96),
      sealingPublicKey: stream.bytes(32),
      ed25519PublicKey: toHex(stream.bytes(32)),
      weight: 1,
    }));
    const parts = { message: blobSigningBytes(hash, announcement), signers: stream.bytes(16), signature: stream.bytes(96) };
    const bytes = encodeCertificate({ ...parts, set: { epoch: 0, validators } });
    t.has(decodeCertificate(bytes), { ...parts, number: 7, set: { validators: { length: count } } });
    t.ok(bytes.length >= 6 * 1_024);
    t.same([decodeCertificate(bytes.subarray(0, -1)), decodeCertificate(Uint8Array.of(...bytes, 0))], [undefined, undefined]);
  }
});
