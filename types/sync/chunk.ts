/** A part of a snapshot: its bytes, or a lazy source of them if copying the whole state at once would take too much memory. */

export type Chunk = Uint8Array | DeferredChunk;

export interface DeferredChunk {
  readonly length: number;
  /** Always writes the same bytes. `target` must have this length and start at a multiple of 8 in its buffer. */
  copyTo(target: Uint8Array): void;
}

export function bytesOfChunk(chunk: Chunk): Uint8Array {
  if (!("copyTo" in chunk)) return chunk;
  const bytes = new Uint8Array(chunk.length);
  chunk.copyTo(bytes);
  return bytes;
}

/** Reads groups of chunks into one reused buffer. A group's bytes are valid until the next call. */
export function createChunkReader(): (chunks: readonly Chunk[]) => readonly Uint8Array[] {
  let memory = new Uint8Array(0);
  const roomOf = (chunk: Chunk): number => ("copyTo" in chunk ? 8 * Math.ceil(chunk.length / 8) : 0);
  return (chunks) => {
    const room = chunks.reduce((sum, chunk) => sum + roomOf(chunk), 0);
    if (room > memory.length) memory = new Uint8Array(room);
    let at = 0;
    return chunks.map((chunk) => {
      if (!("copyTo" in chunk)) return chunk;
      const bytes = memory.subarray(at, at + chunk.length);
      chunk.copyTo(bytes);
      at += roomOf(chunk);
      return bytes;
    });
  };
}
