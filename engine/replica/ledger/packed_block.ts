/** EL1: a block on its way to a ledger on another thread. Its transactions are copied into one buffer, since the pool's rings are reused
 *  (SP3), and the plain ones are executed where they lie (SP7). The simulator sends the same form (EL5). */

import type { ExecutableBlock, ExecutableTransactions, ParsedTransaction } from "../../../types/application.ts";
import type { ApplicationFormat } from "../../../types/application_view.ts";
import { assert } from "../../../types/assert.ts";
import { toHex } from "../../../types/bytes.ts";
import { HashColumn, hashesOf } from "../../../types/collections/hash_column.ts";
import { LazySequence } from "../../../types/collections/sequence.ts";
import type { TransactionHash } from "../../../types/ids.ts";
import { createPlainFields, NO_SENDER, type Span } from "../../../types/transactions/plain.ts";
import { isPlain } from "../../mempool/batch_rows.ts";
import type { ExecuteRequest, LaterRequest } from "./messages.ts";

interface PackedTransactions {
  readonly bytes: Uint8Array<ArrayBuffer>;
  readonly ends: Uint32Array;
  readonly hashes: Uint8Array;
  /** The positions of those that are not plain. */
  readonly others: readonly number[];
}

export interface PackedBlock extends Omit<ExecutableBlock, "transactions" | "bundle"> {
  readonly transactions: PackedTransactions;
  readonly bundle: readonly PackedTransactions[] | undefined;
}

export interface PackedRequest extends Omit<ExecuteRequest, "block" | "later"> {
  readonly block: PackedBlock;
  readonly later: readonly (Omit<LaterRequest, "block"> & { readonly block: PackedBlock })[];
}

type Parser = Pick<ApplicationFormat, "parse" | "plain">;

const SENDER_BYTES = 32;

export function packRequest(request: ExecuteRequest): PackedRequest {
  const later = request.later.map((each) => ({ ...each, block: packBlock(each.block) }));
  return { ...request, block: packBlock(request.block), later };
}

export function unpackRequest(request: PackedRequest, parser: Parser): ExecuteRequest {
  const later = request.later.map((each) => ({ ...each, block: unpackBlock(each.block, parser) }));
  return { ...request, block: unpackBlock(request.block, parser), later };
}

export function packBlock(block: ExecutableBlock): PackedBlock {
  return { ...block, transactions: pack(block.transactions), bundle: block.bundle?.map(pack) };
}

export function unpackBlock(block: PackedBlock, parser: Parser): ExecutableBlock {
  const bundle = block.bundle?.map((group) => new Unpacked(group, parser).slice());
  return { ...block, transactions: new Unpacked(block.transactions, parser), bundle };
}

function pack(transactions: ExecutableTransactions): PackedTransactions {
  const ends = new Uint32Array(transactions.length);
  const others: number[] = [];
  // Neighbours in a block mostly lie side by side in a ring, and are then copied at once.
  const runs: Span[] = [];
  const span: Span = { bytes: new Uint8Array(0), start: 0, end: 0 };
  let length = 0;
  for (let position = 0; position < ends.length; position++) {
    if (transactions.locate?.(position, span) !== true) {
      const transaction = transactions.at(position) as ParsedTransaction;
      if (!isPlain(transaction)) others.push(position);
      span.bytes = transaction.bytes;
      span.start = 0;
      span.end = transaction.bytes.length;
    }
    const run = runs.at(-1);
    if (run?.bytes === span.bytes && run.end === span.start) run.end = span.end;
    else runs.push({ bytes: span.bytes, start: span.start, end: span.end });
    length += span.end - span.start;
    ends[position] = length;
  }
  const bytes = new Uint8Array(length);
  let at = 0;
  for (const run of runs) {
    bytes.set(run.bytes.subarray(run.start, run.end), at);
    at += run.end - run.start;
  }
  return { bytes, ends, hashes: new Uint8Array(hashesOf(transactions).bytes), others };
}

class Unpacked extends LazySequence<ParsedTransaction> {
  readonly hashes: HashColumn;
  readonly #packed: PackedTransactions;
  readonly #parser: Parser;
  readonly #others: ReadonlyMap<number, ParsedTransaction>;
  readonly #fields = createPlainFields();

  constructor(packed: PackedTransactions, parser: Parser) {
    super();
    this.hashes = new HashColumn(packed.hashes);
    this.#packed = packed;
    this.#parser = parser;
    this.#others = new Map(packed.others.map((position) => [position, this.#parse(position)]));
  }

  get length(): number {
    return this.#packed.ends.length;
  }

  locate(position: number, into: Span): boolean {
    if (this.#others.size > 0 && this.#others.has(position)) return false;
    const { bytes, ends } = this.#packed;
    into.bytes = bytes;
    into.start = position === 0 ? 0 : (ends[position - 1] as number);
    into.end = ends[position] as number;
    return true;
  }

  protected itemAt(position: number): ParsedTransaction {
    const bytes = this.#bytesAt(position);
    if (this.#parser.plain?.read(bytes, 0, bytes.length, this.#fields) !== true) return this.#others.get(position) ?? this.#parse(position);
    const { senderAt, nonce, expiryHeight, operationCount } = this.#fields;
    const sender = senderAt === NO_SENDER ? "" : toHex(bytes.subarray(senderAt, senderAt + SENDER_BYTES));
    return { hash: this.hashes.at(position) as TransactionHash, bytes, sender, nonce, expiryHeight, operationCount };
  }

  #bytesAt(position: number): Uint8Array {
    const { bytes, ends } = this.#packed;
    return bytes.subarray(ends[position - 1] ?? 0, ends[position]);
  }

  #parse(position: number): ParsedTransaction {
    const parsed = this.#parser.parse(this.#bytesAt(position));
    assert(parsed.ok, "the engine has parsed the same bytes");
    return parsed.transaction;
  }
}
