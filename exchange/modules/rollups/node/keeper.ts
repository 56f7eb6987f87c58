/** The keeper of the batches of rollups (OR21). */

import { join } from "node:path";
import { keepRows, type RowKeeperKind } from "../../../../node/history/block_recorder.ts";
import { BATCH_FILE, BatchFile, type BatchRow } from "./batch_file.ts";

export type BatchReads = Pick<BatchFile, "read">;

export const history: RowKeeperKind<BatchRow, BatchReads> = {
  name: "rollups",
  open: (chainId, { dataDirectory, store, log, fail }) =>
    keepRows({
      directory: dataDirectory,
      store,
      log,
      fail,
      history: "rollups",
      open: () => BatchFile.open({ file: join(dataDirectory, BATCH_FILE), chainId }),
      readsOf: (file): BatchReads => ({ read: (range) => file().read(range) }),
    }),
};
