/** RS19: the files `record/blocks-N`, with the blocks of the signer's votes. They lie beside the journal, so that it holds no bytes that
 *  a stranger chose, and stays readable for release 0.5.0. RS20: a file whose blocks are all dropped is written over, so that a sync
 *  rarely changes metadata. A drop is not stored: after a start, the signer's machine drops such blocks again.
 *
 *  frame = "SLB1" ‖ checksum (4) ‖ length of the block, sequence, epoch, view, height (8 each) ‖ its hash ‖ the block
 *
 *  The checksum is the CRC-32 of the record's token and of all that follows it. Without the token, a transaction could pose as a frame
 *  in a file that is half written over. */

import { crc32 } from "node:zlib";
import type { VotedBlock } from "../../engine/signer/interface.ts";
import type { Files, OpenFile } from "../../storage/files/files.ts";
import { asciiBytes, bytesEqual, fromHex, toHex } from "../../types/bytes.ts";
import { type BlockHash, Epoch, Height, View } from "../../types/ids.ts";

const MAGIC = asciiBytes("SLB1");
const CHECKED_FROM = 8;
const HASH_AT = CHECKED_FROM + 5 * 8;
const HEADER_BYTES = HASH_AT + 32;
const FILE_BYTES_MAX = 16 * 2 ** 20;
/** These zeros follow a block that has made its file grow, so that the next small ones do not. */
const SPARE = new Uint8Array(256 * 1_024);
const FREE_FILES_MAX = 8;
const NAME = /^blocks-\d+$/;

export interface BlocksPlace {
  readonly files: Files;
  readonly directory: string;
  readonly token: string;
}

/** Oldest first. A file counts up to its first frame that is torn, damaged, left over or of another record. */
export const readBlocks = (place: BlocksPlace): readonly VotedBlock[] => readFiles(place).flatMap(({ blocks }) => blocks);

/** The caller holds the folder's lock. Every method throws the system's errors. */
export class BlockFiles {
  readonly #place: BlocksPlace;
  /** Oldest first. `count`: its blocks that are not dropped. */
  readonly #used: { readonly path: string; count: number }[];
  readonly #free: string[];
  /** The last of `#used`. A start opens none, so that nothing follows a torn frame. */
  #open: { readonly file: OpenFile; end: number } | undefined;
  #sequence: number;

  private constructor(place: BlocksPlace, found: readonly ReadFile[]) {
    this.#place = place;
    this.#used = found.flatMap(({ path, blocks }) => (blocks.length === 0 ? [] : { path, count: blocks.length }));
    this.#free = found.flatMap(({ path, blocks }) => (blocks.length === 0 ? path : []));
    this.#sequence = found.at(-1)?.sequence ?? 0;
  }

  static open(place: BlocksPlace): { readonly files: BlockFiles; readonly blocks: readonly VotedBlock[] } {
    const found = readFiles(place);
    // A killed signer may have written a block without syncing it, and would not write it again.
    for (const { path } of found) {
      const file = place.files.open(path);
      try {
        file.sync();
      } finally {
        file.close();
      }
    }
    if (found.length > 0) place.files.syncDirectory(place.directory);
    return { files: new BlockFiles(place, found), blocks: found.flatMap(({ blocks }) => blocks) };
  }

  /** Returns when they are synced. */
  save(blocks: readonly VotedBlock[]): void {
    for (const block of blocks) {
      const length = HEADER_BYTES + block.bytes.length;
      const open = this.#open !== undefined && this.#open.end + length <= FILE_BYTES_MAX ? this.#open : this.#openNext();
      const { file, end } = open;
      const isGrowing = end + length > file.size;
      file.writeAt(headerOf(block, { sequence: ++this.#sequence, token: this.#place.token }), end);
      file.writeAt(block.bytes, end + HEADER_BYTES);
      open.end += length;
      if (isGrowing) file.append([SPARE.subarray(0, FILE_BYTES_MAX - open.end)]);
      for (const last of this.#used.slice(-1)) last.count += 1;
    }
    if (blocks.length > 0) this.#open?.file.sync();
  }

  /** The oldest `count` blocks may be written over. */
  drop(count: number): void {
    let left = count;
    for (const used of this.#used) {
      const dropped = Math.min(left, used.count);
      used.count -= dropped;
      left -= dropped;
    }
    for (let [first] = this.#used; first?.count === 0 && first.path !== this.#open?.file.path; [first] = this.#used) {
      this.#used.shift();
      this.#free.push(first.path);
    }
    for (const path of this.#free.splice(FREE_FILES_MAX)) this.#place.files.remove(path);
  }

  close(): void {
    this.#open?.file.close();
    this.#open = undefined;
  }

  #openNext(): { readonly file: OpenFile; end: number } {
    const { files, directory } = this.#place;
    this.#open?.file.sync();
    this.close();
    const free = this.#free.shift();
    const file = free === undefined ? files.create(this.#newPath()) : files.open(free);
    this.#open = { file, end: 0 };
    this.#used.push({ path: file.path, count: 0 });
    if (free === undefined) files.syncDirectory(directory);
    return this.#open;
  }

  #newPath(): string {
    const { files, directory } = this.#place;
    let number = 0;
    while (files.exists(`${directory}/blocks-${number}`)) number += 1;
    return `${directory}/blocks-${number}`;
  }
}

interface ReadFile {
  readonly path: string;
  readonly blocks: readonly VotedBlock[];
  /** That of its last block, or 0. */
  readonly sequence: number;
}

function readFiles({ files, directory, token }: BlocksPlace): readonly ReadFile[] {
  const paths = files.list(directory).flatMap((name) => (NAME.test(name) ? `${directory}/${name}` : []));
  const found = paths.map((path) => ({ path, ...framesOf(files.readAll(path) ?? new Uint8Array(0), token) }));
  return found.sort((left, right) => left.sequence - right.sequence);
}

function framesOf(file: Uint8Array, token: string): Omit<ReadFile, "path"> {
  const blocks: VotedBlock[] = [];
  let last = 0;
  for (let at = 0; at + HEADER_BYTES <= file.length && bytesEqual(file.subarray(at, at + MAGIC.length), MAGIC);) {
    const header = file.subarray(at, at + HEADER_BYTES);
    const numbers = new DataView(header.buffer, header.byteOffset);
    const field = (index: number): number => Number(numbers.getBigUint64(CHECKED_FROM + 8 * index, true));
    const bytes = file.subarray(at + HEADER_BYTES, at + HEADER_BYTES + field(0));
    if (field(1) <= last || numbers.getUint32(MAGIC.length, true) !== checksumOf({ token, header, bytes })) break;
    const position = { epoch: Epoch.of(field(2)), view: View.of(field(3)), height: Height.of(field(4)) };
    blocks.push({ ...position, blockHash: toHex<BlockHash>(header.subarray(HASH_AT)), bytes: new Uint8Array(bytes) });
    last = field(1);
    at += HEADER_BYTES + bytes.length;
  }
  return { blocks, sequence: last };
}

function headerOf(block: VotedBlock, { sequence, token }: { readonly sequence: number; readonly token: string }): Uint8Array {
  const { epoch, view, height, blockHash, bytes } = block;
  const header = new Uint8Array(HEADER_BYTES);
  const numbers = new DataView(header.buffer);
  header.set(MAGIC);
  for (const [index, value] of [bytes.length, sequence, epoch, view, height].entries())
    numbers.setBigUint64(CHECKED_FROM + 8 * index, BigInt(value), true);
  header.set(fromHex(blockHash), HASH_AT);
  numbers.setUint32(MAGIC.length, checksumOf({ token, header, bytes }), true);
  return header;
}

const checksumOf = ({
  token,
  header,
  bytes,
}: {
  readonly token: string;
  readonly header: Uint8Array;
  readonly bytes: Uint8Array;
}): number => crc32(bytes, crc32(header.subarray(CHECKED_FROM), crc32(fromHex(token))));
