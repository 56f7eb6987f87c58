/** One instance of the engine. QL3: every run begins by restoring an image of its memory, so nothing that ran before can show. A run may
 *  therefore be abandoned at any instruction, and frees nothing. */

import type { PageFile } from "../types/modules/database.ts";
import { type Exports, instantiate, isTrap, LAYOUT, STACK_MARGIN } from "./build.ts";
import { SqlError } from "./error.ts";
import { FileSystem } from "./file_system.ts";
import { DEPTH_AT, DEPTH_MAX, STACK_LOW_AT, TICKS_AT } from "./metering.ts";

/** QL5: a tick is about one instruction, and a unit of work about 1 µs. */
export const TICKS_PER_WORK = 4_096;
/** Memory that a run takes must be mapped, and cleared afterwards. */
const TICKS_PER_NEW_BYTE = 2;
const TICKS_MAX = 2 ** 52;
/** The system maps only the part that is used. */
const MEMORY_BYTES = 256 * 2 ** 20;

/** All that the engine can change: its variables, and its heap. */
export interface Image {
  readonly variables: Uint8Array;
  readonly lastVariables: Uint8Array;
  readonly heap: Uint8Array;
}

export interface Run {
  readonly image: Image;
  readonly file: PageFile | undefined;
  readonly workMax: number;
  readonly isSchemaOnly?: boolean;
}

/** `work` is infinite if the run has used up its work or its memory. */
export type Outcome<Value> = { readonly work: number } & (
  | { readonly value: Value; readonly error?: undefined }
  | { readonly error: SqlError }
);

const OUT_OF_MEMORY = new SqlError("tooBig", "the statement needs too much memory");
const decoder = new TextDecoder("utf-8", { ignoreBOM: true });
const encoder = new TextEncoder();

export class Machine {
  readonly exports: Exports;
  readonly bytes: Uint8Array;
  readonly words: Uint32Array;
  readonly files: FileSystem;
  /** A fault may have changed memory that no image covers. */
  isWorn = false;

  constructor() {
    const { exports, buffer } = instantiate(MEMORY_BYTES, (name) => this.#importOf(name));
    this.exports = exports;
    this.bytes = new Uint8Array(buffer);
    this.words = new Uint32Array(buffer);
    this.files = new FileSystem({ exports, bytes: this.bytes, words: this.words, countRead: () => this.spend(TICKS_PER_WORK) });
    this.words[STACK_LOW_AT >>> 2] = LAYOUT.heap;
  }

  /** The memory as it is now. */
  capture(): Image {
    return {
      variables: this.bytes.slice(LAYOUT.variables, LAYOUT.unused),
      lastVariables: this.bytes.slice(LAYOUT.lastVariables, LAYOUT.stack),
      heap: this.bytes.slice(LAYOUT.heap, this.#heapEnd),
    };
  }

  /** What the file throws passes through. */
  run<Value>({ image, file, workMax, isSchemaOnly = false }: Run, body: () => Value): Outcome<Value> {
    const ticks = Math.min(TICKS_MAX, workMax * TICKS_PER_WORK);
    this.#restore(image);
    this.#ticks = ticks;
    this.files.begin(file, isSchemaOnly);
    try {
      const value = body();
      return { value, work: this.#workSince(ticks) };
    } catch (thrown) {
      const error = isTrap(thrown) ? this.#explainTrap() : thrown;
      if (!(error instanceof SqlError)) throw error;
      return { error, work: error === OUT_OF_MEMORY ? Number.POSITIVE_INFINITY : this.#workSince(ticks) };
    }
  }

  /** Counts what the host does for a run. The engine's next instruction traps if that was too much. */
  spend(ticks: number): void {
    this.#ticks -= ticks;
  }

  /** Copies text into the heap, with a zero after it. Returns its address and its length in bytes. */
  addText(text: string): readonly [at: number, length: number] {
    const at = this.exports.malloc(3 * text.length + 1);
    const { written } = encoder.encodeInto(text, this.bytes.subarray(at, at + 3 * text.length));
    this.bytes[at + written] = 0;
    return [at, written];
  }

  /** Without `length`, it ends at a zero. */
  textAt(at: number, length = this.bytes.indexOf(0, at) - at): string {
    return at === 0 ? "" : decoder.decode(this.bytes.subarray(at, at + length));
  }

  get #heapEnd(): number {
    return this.words[LAYOUT.heapEndAt >>> 2] as number;
  }

  get #ticks(): number {
    return ((this.words[(TICKS_AT >>> 2) + 1] as number) | 0) * 2 ** 32 + (this.words[TICKS_AT >>> 2] as number);
  }

  set #ticks(ticks: number) {
    this.words[TICKS_AT >>> 2] = ticks;
    this.words[(TICKS_AT >>> 2) + 1] = Math.floor(ticks / 2 ** 32);
  }

  #workSince(ticks: number): number {
    if (this.#ticks < 0) return Number.POSITIVE_INFINITY;
    return Math.ceil((ticks - this.#ticks) / TICKS_PER_WORK);
  }

  /** C code may read memory that it has not written, so what the last run has left on the stack and the heap is cleared too. */
  #restore({ variables, lastVariables, heap }: Image): void {
    const { bytes, words } = this;
    bytes.fill(0, Math.max(LAYOUT.stack, (words[STACK_LOW_AT >>> 2] as number) - STACK_MARGIN), LAYOUT.heap);
    bytes.fill(0, LAYOUT.heap + heap.length, this.#heapEnd);
    bytes.set(variables, LAYOUT.variables);
    bytes.set(lastVariables, LAYOUT.lastVariables);
    bytes.set(heap, LAYOUT.heap);
    words[STACK_LOW_AT >>> 2] = LAYOUT.heap;
    words[DEPTH_AT >>> 2] = 0;
    this.#ticks = TICKS_PER_WORK;
    this.exports._emscripten_stack_restore(LAYOUT.heap);
  }

  /** A trap follows from the image and the inputs like any result, so it fails the statement on every node. */
  #explainTrap(): SqlError {
    if (this.#ticks < 0) return new SqlError("tooBig", "the statement needs too much work");
    const [depth, low] = [this.words[DEPTH_AT >>> 2] as number, this.words[STACK_LOW_AT >>> 2] as number];
    if (depth > DEPTH_MAX || low < LAYOUT.stack + STACK_MARGIN)
      return new SqlError("tooBig", "the statement or a value is nested too deeply");
    this.isWorn = true;
    return new SqlError("error", "the statement has met a fault in SQLite");
  }

  /** QL2: the environment is empty. Every other import leads to files, clocks or time zones. */
  #importOf(name: string): unknown {
    if (name === "emscripten_resize_heap")
      return (end: number) => {
        this.spend(TICKS_PER_NEW_BYTE * ((end >>> 0) - this.#heapEnd));
        if (this.#ticks < 0 || end >>> 0 > MEMORY_BYTES) throw OUT_OF_MEMORY;
        return 1;
      };
    if (name === "environ_get") return () => 0;
    if (name === "environ_sizes_get")
      return (countAt: number, bytesAt: number) => {
        this.words[countAt >>> 2] = 0;
        this.words[bytesAt >>> 2] = 0;
        return 0;
      };
    return () => {
      throw new SqlError("refused", "SQL cannot use the host's time zone, clock or files");
    };
  }
}
