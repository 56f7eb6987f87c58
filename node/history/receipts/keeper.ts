/** The keeper of the receipt history on a node that has not loaded the markets. Their own keeper continues the same file. */

import { join } from "node:path";
import { openReceiptDatabase, RECEIPTS_FILE, ReceiptFile } from "../../../storage/indexes/receipt_file.ts";
import type { BlockEvents } from "../../../types/application.ts";
import { TimestampMs } from "../../../types/ids.ts";
import { keepRows, type RowKeeperKind, type RowsOfBlock } from "../block_recorder.ts";
import { noteEntry, noteResumption } from "./entry_trees.ts";
import { createReceiptProver, type ReceiptProver } from "./prover.ts";
import type { ReceiptReads } from "./route.ts";

/** A block has one. */
export interface Entry extends Pick<BlockEvents, "eventsRoot" | "receiptsRoot"> {
  /** The state's Merkle nodes that cover the earlier heights, which are needed after a gap. */
  readonly edge: readonly Uint8Array[] | undefined;
}

class EntryFile extends ReceiptFile {
  readonly prover: ReceiptProver = createReceiptProver(this, (height) => this.blockAt(height));

  write(rows: readonly RowsOfBlock<Entry>[]): void {
    // Blocks that are replayed at a start may be recorded already.
    const blocks = rows
      .filter(({ height }) => height > this.height)
      .flatMap(({ height, since, timeMs, entries }) =>
        entries.map((entry) => ({ ...entry, height, since, timeMs: TimestampMs.of(timeMs), events: NO_EVENTS })),
      );
    for (const [index, block] of blocks.entries()) {
      const known = blocks[index - 1]?.height ?? this.height;
      if (known === 0 || block.height > known + 1) noteResumption(this, block, block.edge);
    }
    this.writeEntries(blocks);
    // If this fails, a proof that needs the nodes computes them again.
    for (const { height } of blocks) noteEntry(this, height);
  }
}

const NO_EVENTS = new Uint8Array(0);

interface Reads extends Pick<ReceiptReads, "proveReceipt"> {
  firstHeight(): ReceiptReads["first"];
}

export const RECEIPTS_KEEPER: RowKeeperKind<Entry, Reads> = {
  name: "receipts",
  open: (chainId, { dataDirectory: directory, store, log, fail }) =>
    keepRows<Entry, EntryFile, Reads>({
      history: "receipts",
      directory,
      store,
      log,
      fail,
      open: () => new EntryFile(openReceiptDatabase({ file: join(directory, RECEIPTS_FILE), chainId })),
      readsOf: (file) => ({ proveReceipt: (...given) => file().prover.proveReceipt(...given), firstHeight: () => file().first }),
    }),
};
