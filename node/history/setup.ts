/** Sets up the decoding of past transactions, and the history of accounts if the configuration enables it. */

import { messageOf } from "../../command/failure.ts";
import type { SealingBackend } from "../../types/sealing/sealing.ts";
import type { NodeConfig } from "../config/config.ts";
import type { ChainAccess } from "../ledger/interface.ts";
import type { NodeApplication } from "../machine/application.ts";
import { declarationsOf } from "../modules/declarations.ts";
import type { Logger } from "../operator/logger.ts";
import { ACCOUNTS_KEEPER, type AccountsKeeper } from "./accounts_keeper.ts";
import { createContents, type ReadContents, withAccounts } from "./contents.ts";
import { type HistoryThread, type Kept, openKeeper } from "./keeper.ts";

export interface NodeHistory {
  /** Undefined where the application has no accounts. */
  readonly contents: ReadContents | undefined;
  readonly indexer: Kept<AccountsKeeper> | undefined;
  /** Call it when more blocks are stored. */
  readonly noteFinal?: () => void;
}

export function startNodeHistory(options: {
  readonly config: Pick<NodeConfig, "dataDirectory" | "rpc">;
  readonly application: Pick<NodeApplication, "ledger">;
  readonly access: ChainAccess;
  readonly suite: SealingBackend | undefined;
  readonly historyThread: HistoryThread | undefined;
  readonly log: Logger;
  readonly fail: (error: unknown) => void;
}): NodeHistory {
  const { config, access, suite, historyThread, log, fail } = options;
  const { ledger } = options.application;
  if (ledger === undefined) return { contents: undefined, indexer: undefined };
  const decode = createContents({ chainId: ledger.chainId, sealing: suite && { suite, publicKey: access.sealingPublicKey } });
  const contents = withAccounts(decode, (key) => ledger.query("accountOfKey", key));
  if (!config.rpc.history) return { contents, indexer: undefined };
  const context = { dataDirectory: config.dataDirectory, store: access.store, contents, ledger, historyThread, log, fail };
  const declarations = () => declarationsOf(ledger.modules)?.map(({ id, version }) => ({ id, version }));
  try {
    const indexer = openKeeper(ACCOUNTS_KEEPER, declarations(), context);
    return { contents, indexer, noteFinal: () => indexer.tell(0).noteFinal(declarations()) };
  } catch (error) {
    // A validator can run without this history.
    log.warn({ reason: messageOf(error) }, "no history of accounts is kept: its file cannot be made");
    return { contents, indexer: undefined };
  }
}
