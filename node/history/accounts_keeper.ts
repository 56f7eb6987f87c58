/** The keeper of the history of accounts (I4). */

import type { ModuleApi } from "../../types/modules/declaration.ts";
import type { ReadContents } from "./contents.ts";
import { type HistoryIndexer, type IndexedStore, startHistory } from "./indexer.ts";
import type { KeeperContext, KeeperKind } from "./keeper.ts";

/** The modules whose declarations decode long operations. */
export type DecodingModules = readonly Pick<ModuleApi, "id" | "version">[] | undefined;

export interface AccountsKeeper extends Omit<HistoryIndexer, "noteFinal"> {
  noteFinal(modules: DecodingModules): void;
}

interface Context extends KeeperContext {
  readonly store: IndexedStore;
  readonly contents: ReadContents;
}

export const ACCOUNTS_KEEPER: KeeperKind<DecodingModules, AccountsKeeper, Context> = {
  name: "accounts",
  open(first, { dataDirectory: directory, store, contents, ledger, log, fail }) {
    const apisOf = (modules: DecodingModules) =>
      modules?.flatMap(({ id, version }) => ledger.modules.known.find((api) => api.id === id && api.version === version) ?? []);
    let apis = apisOf(first);
    const indexer = startHistory({ directory, store, contents, declarations: () => apis, log, fail });
    const { noteFinal } = indexer;
    return Object.assign(indexer, {
      noteFinal(modules: DecodingModules) {
        apis = apisOf(modules);
        noteFinal();
      },
    });
  },
};
