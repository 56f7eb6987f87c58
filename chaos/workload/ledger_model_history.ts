/** The receipt history in the ledger model (X59): one entry for each height, made of the roots of its events and receipts.
 *  Shares no code with `ledger/`. */

import { sha256 } from "../../crypto/hashes.ts";
import { concatBytes, fromHex } from "../../types/bytes.ts";
import type { ModelReceipt } from "./ledger_model_records.ts";

const EVENTS_DEPTH = 24;
const RECEIPTS_DEPTH = 15;
const DEPTH = 40;
const ZERO = new Uint8Array(32);

/** Hashes of a block's transactions, in execution order. */
export interface BlockHashes {
  readonly lane: readonly string[];
  readonly groups: readonly (readonly string[])[];
  readonly open: readonly string[];
}

export interface BlockReceipts {
  readonly lane: readonly ModelReceipt[];
  /** A group that was rolled back is undefined. */
  readonly groups: readonly (readonly ModelReceipt[] | undefined)[];
  readonly open: readonly ModelReceipt[];
}

export class ModelHistory {
  /** Nodes by level, from the entries up, and by position. Only the last two of a level are needed, and kept. */
  readonly #levels: Map<number, Uint8Array>[] = [new Map([[0, ZERO]])];
  #count = 1;

  /** Earlier heights than `fromHeight` have zero entries. */
  constructor(fromHeight = 1) {
    for (let height = 1; height < fromHeight; height++) this.#append(ZERO);
  }

  /** Appends the entry of the next height. */
  add(events: readonly Uint8Array[], { lane, groups, open }: BlockReceipts, hashes: BlockHashes | undefined): void {
    const leavesOf = (receipts: readonly ModelReceipt[] = [], names: readonly string[] = []): Uint8Array[] =>
      receipts.map((receipt, at) => pair(fromHex(names[at] ?? ""), outcomeOf(receipt)));
    const groupLeaves = groups.flatMap((group, at) => leavesOf(group, hashes?.groups[at]));
    const eventsRoot = rootOfList(
      events.map((event) => sha256(event)),
      EVENTS_DEPTH,
    );
    const receiptsRoot = rootOfList([...leavesOf(lane, hashes?.lane), ...groupLeaves, ...leavesOf(open, hashes?.open)], RECEIPTS_DEPTH);
    this.#append(pair(eventsRoot, receiptsRoot));
  }

  #append(entry: Uint8Array): void {
    let node = entry;
    for (let level = 0, at = this.#count++; ; level++, at = Math.floor(at / 2)) {
      const nodes = this.#levels[level] ?? new Map<number, Uint8Array>();
      this.#levels[level] = nodes.set(at, node);
      nodes.delete(at - 2);
      if (at === 0) return;
      node = at % 2 === 0 ? pair(node, emptyAt(level)) : pair(nodes.get(at - 1) as Uint8Array, node);
    }
  }

  root(): Uint8Array {
    const top = this.#levels.length - 1;
    return withLength(this.#levels[top]?.get(0) ?? ZERO, { from: top, depth: DEPTH, count: this.#count });
  }
}

/** The SSZ root of a list of leaves in a tree of this depth. */
function rootOfList(leaves: readonly Uint8Array[], depth: number): Uint8Array {
  let [level, from] = [leaves, 0];
  for (; level.length > 1; from++) {
    const below = level;
    level = Array.from({ length: Math.ceil(below.length / 2) }, (_, at) =>
      pair(below[2 * at] as Uint8Array, below[2 * at + 1] ?? emptyAt(from)),
    );
  }
  return withLength(level[0] ?? ZERO, { from, depth, count: leaves.length });
}

function withLength(
  root: Uint8Array,
  { from, depth, count }: { readonly from: number; readonly depth: number; readonly count: number },
): Uint8Array {
  let node = root;
  for (let level = from; level < depth; level++) node = pair(node, emptyAt(level));
  const length = new Uint8Array(32);
  new DataView(length.buffer).setBigUint64(0, BigInt(count), true);
  return pair(node, length);
}

/** SHA-256 of the code in two bytes and one byte for each operation's. */
function outcomeOf({ code, operationCodes }: ModelReceipt): Uint8Array {
  return sha256(Uint8Array.from([code % 256, code >> 8, ...operationCodes]));
}

const pair = (left: Uint8Array, right: Uint8Array): Uint8Array => sha256(concatBytes([left, right]));

const empty: Uint8Array[] = [ZERO];
function emptyAt(level: number): Uint8Array {
  for (let at = empty.length; at <= level; at++) empty.push(pair(empty[at - 1] as Uint8Array, empty[at - 1] as Uint8Array));
  return empty[level] as Uint8Array;
}
