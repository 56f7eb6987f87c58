/** What stands in for parts of libp2p, without a network: the cutting of noise's frames, and the cork on a socket. */

import { Writable } from "node:stream";
import type { Connection } from "@libp2p/interface";
import * as fc from "fast-check";
import t from "tap";
import { Uint8ArrayList } from "uint8arraylist";
import { createTurnEnd } from "../../p2p/links/turn_end.ts";
import { corkSocketPerTurn, cutFramesQuietly } from "../../p2p/transport/internals.ts";
import { concatBytes, toHex } from "../../types/bytes.ts";
import { holds } from "../support/property.ts";

t.test("cutFramesQuietly: wherever chunks end, the same frames but for empty ones, and nothing stays behind", async (t) => {
  await holds(
    t,
    fc.property(fc.array(fc.nat(600), { maxLength: 6 }), fc.integer({ min: 1, max: 700 }), (lengths, chunkBytes) => {
      const decoder = { buffer: new Uint8ArrayList(), decode: (_: Uint8Array): Iterable<Uint8Array> => [] };
      cutFramesQuietly({ decoder });
      const frames = lengths.map((length, index) => new Uint8Array(length).fill(index));
      const bytes = concatBytes(frames.flatMap((frame) => [Uint8Array.of(frame.length >> 8, frame.length), frame]));
      const found: Uint8Array[] = [];
      for (let at = 0; at < bytes.length; at += chunkBytes) found.push(...decoder.decode(bytes.subarray(at, at + chunkBytes)));
      const wanted = frames.filter(({ length }) => length > 0).map((frame) => toHex(frame));
      return found.map((frame) => toHex(frame.subarray())).join() === wanted.join() && decoder.buffer.byteLength === 0;
    }),
    200,
  );
  t.notOk(cutFramesQuietly({}));
});

t.test("Z7: cutFramesQuietly, a frame that comes byte by byte is whole, and is never held in many pieces", async (t) => {
  const decoder = { buffer: new Uint8ArrayList(), decode: (_: Uint8Array): Iterable<Uint8Array> => [] };
  cutFramesQuietly({ decoder });
  const frame = Uint8Array.from({ length: 0x20_00 }, (_, index) => index % 251);
  let piecesMax = 0;
  const found = [0x20, 0, ...frame].flatMap((byte, index) => {
    if (index % 64 === 0) piecesMax = Math.max(piecesMax, [...decoder.buffer].length);
    return [...decoder.decode(Uint8Array.of(byte))];
  });
  t.strictSame(
    found.map((each) => toHex(each.subarray())),
    [toHex(frame)],
  );
  t.ok(piecesMax <= 1_025);
});

t.test("corkSocketPerTurn: a turn writes more than the socket buffers while the system takes it, and no longer", async (t) => {
  let calls = 0;
  const socket = new Writable({ highWaterMark: 100, writev: (_, done) => (++calls < 3 ? done() : undefined) });
  corkSocketPerTurn({ maConn: { socket } } as unknown as Connection, createTurnEnd());
  t.strictSame(
    Array.from({ length: 6 }, () => socket.write(new Uint8Array(60))),
    [true, true, true, true, true, false],
  );
  t.equal(calls, 3);
});

t.test("corkSocketPerTurn: the same holds inside the cork that libp2p puts around each write", async (t) => {
  let calls = 0;
  const socket = new Writable({ highWaterMark: 100, writev: (_, done) => (++calls < 3 ? done() : undefined) });
  corkSocketPerTurn({ maConn: { socket } } as unknown as Connection, createTurnEnd());
  const accepted = Array.from({ length: 6 }, () => {
    socket.cork();
    const canWriteMore = socket.write(new Uint8Array(60));
    socket.uncork();
    return canWriteMore;
  });
  t.strictSame({ accepted, calls, corks: socket.writableCorked }, { accepted: [true, true, true, true, true, false], calls: 3, corks: 1 });
});
