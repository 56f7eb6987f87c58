/** E30: the blocks that are loaded with a snapshot, until they go into the log. They are many and as a rule small, and a file costs more than they do: so
 *  those of one answer share a file, a pack. It holds their frames one after the other, each as it would stand in a file of its own. */

import { createHash } from "node:crypto";
import { fromHex, toHex } from "../types/bytes.ts";
import type { Files } from "./files.ts";
import { CHECKSUM_BYTES, decodeFrame, FRAME_HEADER_BYTES, FRAME_TYPES, frameHead, frameHeader, previousIn } from "./frame.ts";
import type { NamedPart } from "./interface.ts";

export const PACK_SUFFIX = ".pack";

interface Place {
  readonly path: string;
  readonly position: number;
  readonly length: number;
}

export class Packs {
  readonly #files: Files;
  readonly #directory: string;
  /** Two peers may send the same blocks. */
  readonly #writing = new Map<string, Promise<void>>();
  /** By mark, in hex. Undefined: the files were not looked at yet. */
  #known: Map<string, Place> | undefined;

  constructor(files: Files, directory: string) {
    this.#files = files;
    this.#directory = directory;
  }

  async keep(parts: readonly NamedPart[]): Promise<void> {
    // A pack that is whole never changes under its readers.
    if (parts.every(({ name }) => this.part(name) !== undefined)) return;
    const names = parts.map(({ name }) => name).join();
    const path = `${this.#directory}/${createHash("sha256").update(names).digest("hex")}${PACK_SUFFIX}`;
    const written = this.#writing.get(path) ?? this.#write(path, parts).finally(() => this.#writing.delete(path));
    this.#writing.set(path, written);
    return written;
  }

  /** Undefined: it is in no pack, or damaged. */
  part(name: string): Uint8Array | undefined {
    const place = this.#places.get(keyOf(name));
    if (place === undefined || !this.#files.exists(place.path)) return undefined;
    const file = this.#files.open(place.path);
    try {
      return partIn(file.read(place.position, place.length), name);
    } finally {
      file.close();
    }
  }

  discard(path: string): Promise<void> {
    this.#known = undefined;
    return this.#files.discard(path);
  }

  async #write(path: string, parts: readonly NamedPart[]): Promise<void> {
    await this.#files.replace(path, parts.flatMap(framedPart));
    let position = 0;
    for (const { name, bytes } of parts) {
      const length = FRAME_HEADER_BYTES + bytes.length;
      this.#places.set(keyOf(name), { path, position, length });
      position += length;
    }
  }

  get #places(): Map<string, Place> {
    this.#known ??= new Map(
      this.#files
        .list(this.#directory)
        .filter((name) => name.endsWith(PACK_SUFFIX))
        .flatMap((name) => placesIn(this.#files, `${this.#directory}/${name}`)),
    );
    return this.#known;
  }
}

export const framedPart = ({ name, bytes }: NamedPart): readonly Uint8Array[] => [
  frameHeader({ type: FRAME_TYPES.snapshot, previous: fromHex(keyOf(name)), parts: [bytes] }),
  bytes,
];

/** Undefined: `framed` is not the whole frame of this part. */
export function partIn(framed: Uint8Array, name: string): Uint8Array | undefined {
  const frame = decodeFrame(framed);
  return typeof frame !== "string" && frame.type === FRAME_TYPES.snapshot && toHex(frame.previous) === keyOf(name)
    ? frame.payload
    : undefined;
}

/** Where other frames name the one before them, a part names itself: under another name it is damage. */
const keyOf = (name: string): string => name.slice(0, 2 * CHECKSUM_BYTES);

/** By what the headers claim, up to the first that is none. */
function placesIn(files: Files, path: string): [key: string, place: Place][] {
  const places: [string, Place][] = [];
  const file = files.open(path);
  try {
    for (let position = 0; ; ) {
      const header = file.read(position, FRAME_HEADER_BYTES);
      const head = frameHead(header);
      if (head === undefined) return places;
      const length = FRAME_HEADER_BYTES + head.payloadLength;
      places.push([toHex(previousIn(header)), { path, position, length }]);
      position += length;
    }
  } finally {
    file.close();
  }
}
