/** A part of a snapshot: its bytes, or a way to them where a copy of the whole state at once would be too much. */

export type Chunk = Uint8Array | DeferredChunk;

export interface DeferredChunk {
  readonly length: number;
  /** A fresh copy, the same at any time. */
  read(): Uint8Array;
}

export const bytesOfChunk = (chunk: Chunk): Uint8Array => ("read" in chunk ? chunk.read() : chunk);
