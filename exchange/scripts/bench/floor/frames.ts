/** The messages of the bare loop, between its validators and with its client: a length, a type, a view and a body. */

export const FRAME = { order: 1, proposal: 2, vote: 3, commit: 4, qc: 5, result: 6, peers: 7 } as const;

export interface Frame {
  readonly type: number;
  readonly view: number;
  readonly body: Buffer;
}

export const VALIDATORS = 4;
/** The client signs with the key after those of the validators. */
export const CLIENT = VALIDATORS;
const HEADER_BYTES = 9;

/** The keys are no secret: the loop listens on loopback, and holds nothing. */
export const seedOf = (index: number): Uint8Array => new Uint8Array(32).fill(index + 1);

export function encodeFrame(type: number, view: number, parts: readonly Uint8Array[]): Buffer {
  const bytes = Buffer.concat([Buffer.allocUnsafe(HEADER_BYTES), ...parts]);
  bytes.writeUInt32LE(bytes.length, 0);
  bytes.writeUInt8(type, 4);
  bytes.writeUInt32LE(view, 5);
  return bytes;
}

/** Returns a function that takes the chunks of one stream. */
export function createFrameReader(onFrame: (frame: Frame) => void): (chunk: Uint8Array) => void {
  let rest: Buffer = Buffer.alloc(0);
  return (chunk) => {
    rest = rest.length === 0 ? Buffer.from(chunk.buffer, chunk.byteOffset, chunk.length) : Buffer.concat([rest, chunk]);
    while (rest.length >= HEADER_BYTES && rest.readUInt32LE(0) <= rest.length) {
      const bytes = rest.subarray(0, Math.max(HEADER_BYTES, rest.readUInt32LE(0)));
      rest = rest.subarray(bytes.length);
      onFrame({ type: bytes.readUInt8(4), view: bytes.readUInt32LE(5), body: bytes.subarray(HEADER_BYTES) });
    }
  };
}
