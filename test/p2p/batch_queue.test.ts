/** D7: batches for one peer, on a stream that the test plays. */

import type { Stream } from "@libp2p/interface";
import t from "tap";
import { createBatchQueue } from "../../p2p/links/batch_queue.ts";
import { createFrameParser } from "../../p2p/links/frame_parser.ts";
import { batchBytesMax, batchFrame } from "../../p2p/wire.ts";
import { batchCodec } from "../../types/transactions/batch.ts";

const limits = { batchQueueBytesMax: 100, writeBytesMax: 20, streamBufferBytesMax: 1_000 };

function fixture() {
  const turns: (() => void)[] = [];
  const written: number[] = [];
  const listeners = new Map<string, () => void>();
  const stream = {
    status: "open",
    writeStatus: "writable",
    abort() {
      stream.status = "aborted";
    },
    writableNeedsDrain: false,
    maxWriteBufferLength: 0,
    send: ([first = 0]: Uint8Array) => void written.push(first),
    addEventListener: (name: string, listener: () => void) => void listeners.set(name, listener),
  };
  const queue = createBatchQueue({
    limits,
    turnEnd: { flush: (task) => void turns.push(task), release: () => undefined, now: () => undefined },
  });
  const endTurn = (): void => {
    for (const task of turns.splice(0)) task();
  };
  return {
    queue,
    stream,
    written,
    endTurn,
    open: () => queue.attach(stream as unknown as Stream),
    drain: () => listeners.get("drain")?.(),
  };
}

const frame = (name: number, bytes = 10): Uint8Array => new Uint8Array(bytes).fill(name);

t.test("D7: createBatchQueue: a turn hands on so many bytes, the next turns the rest, in order", async (t) => {
  const { queue, written, endTurn, open } = fixture();
  t.equal(queue.isOpen, false);
  open();
  t.equal(queue.isOpen, true);
  for (const name of [1, 2, 3]) t.equal(queue.push(frame(name)), 0);
  t.same(written, []);
  endTurn();
  t.same(written, [1, 2]);
  endTurn();
  t.same(written, [1, 2, 3]);
  t.equal(queue.bytes, 0);
});

t.test("D7: createBatchQueue: a stream that ends before the turn does is given up, with what waited for it", async (t) => {
  for (const writeStatus of ["closing", "closed", "writable"]) {
    const { queue, stream, endTurn, open } = fixture();
    open();
    for (const name of [1, 2, 3]) queue.push(frame(name));
    stream.writeStatus = writeStatus;
    stream.send = () => {
      throw new Error("Cannot write to a stream that is closed");
    };
    t.doesNotThrow(endTurn, writeStatus);
    t.same([queue.isOpen, queue.bytes], [false, 0], writeStatus);
    t.equal(stream.status, writeStatus === "writable" ? "aborted" : "open", "one that ends in good order is left to it");
  }
});

t.test("D7: createBatchQueue: a stream that is full gets nothing until it has room; beyond the bound the oldest go", async (t) => {
  const { queue, stream, written, endTurn, open, drain } = fixture();
  open();
  stream.writableNeedsDrain = true;
  for (const name of [1, 2, 3]) t.equal(queue.push(frame(name, 30)), 0);
  endTurn();
  t.same(written, []);
  t.equal(queue.push(frame(4, 60)), 2);
  t.equal(queue.bytes, 90);
  stream.writableNeedsDrain = false;
  drain();
  await Promise.resolve();
  endTurn();
  endTurn();
  t.same(written, [3, 4]);
});

t.test("D4: batchFrame: a parser of batches gives the batch back, and refuses other versions and what is too long", async (t) => {
  const transactions = [Uint8Array.of(1, 2, 3), Uint8Array.of(4)];
  const bytes = batchFrame(transactions);
  const found: Uint8Array[] = [];
  const parser = createFrameParser(batchBytesMax);
  for (const half of [bytes.subarray(0, 9), bytes.subarray(9)])
    t.equal(
      parser.push(half, (batch) => found.push(batch)),
      undefined,
    );
  t.same(found, [batchCodec.encode(transactions)]);
  const other = bytes.slice();
  other[4] = 2;
  t.equal(
    createFrameParser(batchBytesMax).push(other, () => t.fail("no frame")),
    "unknownType",
  );
  const long = bytes.slice();
  new DataView(long.buffer).setUint32(0, batchCodec.bytesMax + 1, true);
  t.equal(
    createFrameParser(batchBytesMax).push(long, () => t.fail("no frame")),
    "oversize",
  );
});
