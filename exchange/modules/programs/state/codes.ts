/** VM6: code, from its upload in chunks to the instrumented form that every node keeps in memory. */

import { assert } from "../../../../types/assert.ts";
import { concatBytes } from "../../../../types/bytes.ts";
import { createBoundedMap } from "../../../../types/collections/bounded_map.ts";
import type { AccountId } from "../../../../types/ids.ts";
import { codeHashOf } from "../crypto/program_ids.ts";
import { type Prepared, prepare } from "../vm/index.ts";
import { CHUNK_BYTES, CODE_BYTES_MAX, CODES_MAX } from "../wire/limits.ts";
import type { Context, ErrorName, Input } from "./context.ts";

type Stored = { readonly number: number; readonly size: number };

/** VM16: for each chunk that is written, deleted or hashed. */
const CHUNK_WORK = { put: 32, delete: 12, hash: 24 } as const;

/** Every upgrade plan builds the handlers anew, and should not compile all code again. No result depends on this. */
const recent = createBoundedMap<string, Prepared>(2 * CODES_MAX);

export class Codes {
  readonly #context: Context;
  /** All installed code. The table decides what exists, and a rollback removes from here what it takes back. */
  readonly #prepared = new Map<string, Prepared>();
  /** The hashes by the number of their upload, for `undo`. */
  readonly #added = new Map<number, string>();

  constructor(context: Context) {
    this.#context = context;
  }

  get(hash: string): Prepared | undefined {
    return this.#prepared.get(hash);
  }

  /** After a restart, a state sync or a plan. */
  rebuild(): void {
    for (const { key, value } of this.#context.tables.codes.list({ limit: CODES_MAX }).entries) {
      const program = preparedOf(key.hash, this.bytesOf(value));
      assert(program !== undefined, "VM6: installed code passes the validator of every later release");
      this.#prepared.set(key.hash, program);
    }
  }

  bytesOf({ number, size }: Stored): Uint8Array {
    const { chunks } = this.#context.tables;
    return concatBytes(indexesOf(size).map((index) => chunks.get({ number, index })?.bytes ?? new Uint8Array(0)));
  }

  upload({ offset, bytes }: Input<"upload">): "ok" | ErrorName {
    const { tables, bank, sender, parameters } = this.#context;
    const owner = sender.id;
    if (offset === 0) this.#discard(owner);
    if (offset === 0 && bytes.length === 0) return "ok";
    const upload = offset === 0 ? { number: this.#nextNumber(), size: 0, deposit: 0n } : tables.uploads.get({ owner });
    const size = offset + bytes.length;
    if (upload?.size !== offset || offset % CHUNK_BYTES !== 0 || size > CODE_BYTES_MAX) return "badPiece";
    const deposit = (offset === 0 ? parameters.deposit : 0n) + BigInt(bytes.length) * parameters.byteDeposit;
    if (deposit >= 2n ** 128n) return "depositAbove";
    bank.take({ amount: deposit });
    this.#charge("put", bytes.length);
    for (const index of indexesOf(bytes.length)) {
      const chunk = bytes.subarray(index * CHUNK_BYTES, (index + 1) * CHUNK_BYTES);
      tables.chunks.put({ number: upload.number, index: offset / CHUNK_BYTES + index }, { bytes: chunk });
    }
    tables.uploads.put({ owner }, { number: upload.number, size, deposit: upload.deposit + deposit });
    return "ok";
  }

  /** `beforeCompiling` is called once the cheap checks have passed. */
  install(hash: string, beforeCompiling: () => void): "ok" | ErrorName {
    const { tables, sender, emit, undo } = this.#context;
    const owner = sender.id;
    if (tables.codes.has({ hash })) return "codeExists";
    if (tables.codes.count >= CODES_MAX) return "tooManyCodes";
    const upload = tables.uploads.get({ owner });
    this.#charge("hash", upload?.size ?? 0);
    const bytes = upload && this.bytesOf(upload);
    if (upload === undefined || bytes === undefined || codeHashOf(bytes) !== hash) return "wrongHash";
    beforeCompiling();
    const program = preparedOf(hash, bytes);
    if (program === undefined) return "badCode";
    tables.uploads.delete({ owner });
    tables.codes.put({ hash }, { ...upload, owner });
    this.#prepared.set(hash, program);
    this.#added.set(upload.number, hash);
    undo.saveAction(this, 0, upload.number);
    emit.installed({ hash, owner, size: upload.size });
    return "ok";
  }

  undo(_: number, number: number): void {
    this.#prepared.delete(this.#added.get(number) as string);
    this.#added.delete(number);
  }

  #discard(owner: AccountId): void {
    const { tables, bank } = this.#context;
    const upload = tables.uploads.get({ owner });
    if (upload === undefined) return;
    this.#charge("delete", upload.size);
    for (const index of indexesOf(upload.size)) tables.chunks.delete({ number: upload.number, index });
    tables.uploads.delete({ owner });
    bank.pay({ to: owner, amount: upload.deposit });
  }

  #charge(action: keyof typeof CHUNK_WORK, size: number): void {
    this.#context.work.charge(CHUNK_WORK[action] * Math.ceil(size / CHUNK_BYTES));
  }

  #nextNumber(): number {
    const { sequence } = this.#context.tables;
    const number = (sequence.get({})?.number ?? 0) + 1;
    sequence.put({}, { number });
    return number;
  }
}

const indexesOf = (size: number): readonly number[] => Array.from({ length: Math.ceil(size / CHUNK_BYTES) }, (_, index) => index);

function preparedOf(hash: string, bytes: Uint8Array): Prepared | undefined {
  const known = recent.get(hash);
  if (known !== undefined) return known;
  const result = prepare(bytes);
  if (!result.ok) return undefined;
  recent.set(hash, result.program);
  return result.program;
}
