/** The keeper of the entries of namespaces (SQ6). */

import { join } from "node:path";
import { keepRows, type RowKeeperKind } from "../../../node/history/block_recorder.ts";
import { ENTRY_FILE, type EntriesOfBlock, EntryFile } from "./entry_file.ts";

export type EntryReads = Pick<EntryFile, "read" | "firstFrom">;

export const history: RowKeeperKind<EntriesOfBlock["entries"][number], EntryReads> = {
  name: "namespaces",
  open: (chainId, { dataDirectory, store, log, fail }) =>
    keepRows({
      directory: dataDirectory,
      store,
      log,
      fail,
      history: "namespaces",
      open: () => EntryFile.open({ file: join(dataDirectory, ENTRY_FILE), chainId }),
      readsOf: (file): EntryReads => ({ read: (range) => file().read(range), firstFrom: (name, index) => file().firstFrom(name, index) }),
    }),
};
