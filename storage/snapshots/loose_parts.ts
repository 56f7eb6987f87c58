/** Snapshot parts of store formats 3 and 4, with one file each. They are read until no snapshot names them, and never written. */

import { createHash } from "node:crypto";
import type { ChunkName } from "../../types/application.ts";
import { toHex } from "../../types/bytes.ts";
import type { Files } from "../files/files.ts";
import { CHECKSUM_BYTES, decodeFrame, FRAME_TYPES } from "../logs/frame.ts";

/** Format 3 stores the bare bytes, named by their SHA-256. Format 4 stores a frame in a `.part` file. */
export const LOOSE_NAME = /^[0-9a-f]{64}(\.part)?$/;

export const nameOfBytes = (bytes: Uint8Array): ChunkName => createHash("sha256").update(bytes).digest("hex") as ChunkName;
export const nameOfLoose = (file: string): string => file.slice(0, 64);

export class LooseParts {
  readonly #files: Files;
  readonly #directory: string;
  #present = new Set<string>();

  constructor(files: Files, directory: string) {
    this.#files = files;
    this.#directory = directory;
  }

  /** Updates the known files from a directory listing. */
  notice(listed: readonly string[]): void {
    this.#present = new Set(listed.filter((file) => LOOSE_NAME.test(file)));
  }

  /** Names of files. */
  get all(): readonly string[] {
    return [...this.#present];
  }

  has(name: string): boolean {
    return this.#present.size > 0 && this.#present.has(`${name}.part`);
  }

  /** Undefined: missing or damaged. */
  part(name: string): Uint8Array | undefined {
    const file = `${name}.part`;
    const bytes = this.has(name) ? this.#files.readAll(`${this.#directory}/${file}`) : undefined;
    const part = bytes && payloadOf(bytes, name);
    if (part !== undefined) return part;
    // The damaged part is removed, so that it is written or fetched again.
    this.#present.delete(file);
    if (bytes !== undefined) this.#files.remove(`${this.#directory}/${file}`);
    return undefined;
  }

  bareChunk(name: string): Uint8Array | undefined {
    const chunk = this.#files.readAll(`${this.#directory}/${name}`);
    return chunk !== undefined && nameOfBytes(chunk) === name ? chunk : undefined;
  }

  async discard(file: string): Promise<void> {
    const path = `${this.#directory}/${file}`;
    if (this.#present.delete(file) && this.#files.exists(path)) await this.#files.discard(path);
  }
}

/** A part's frame holds its own name in place of the previous checksum, so a part under the wrong name counts as damaged. */
function payloadOf(framed: Uint8Array, name: string): Uint8Array | undefined {
  const frame = decodeFrame(framed);
  if (typeof frame === "string" || frame.type !== FRAME_TYPES.snapshot) return undefined;
  return toHex(frame.previous) === name.slice(0, 2 * CHECKSUM_BYTES) ? frame.payload : undefined;
}
