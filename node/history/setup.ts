/** Sets up the decoding of past transactions, and the history of accounts if the configuration enables it. */

import { messageOf } from "../command/failure.ts";
import type { NodeConfig } from "../config/config.ts";
import type { Machine } from "../machine/machine.ts";
import { sealingKeyInUse } from "../machine/sealing_setup.ts";
import { declarationsOf } from "../modules/declarations.ts";
import type { Logger } from "../operator/logger.ts";
import { createContents, type ReadContents, withAccounts } from "./contents.ts";
import { type HistoryIndexer, startHistory } from "./indexer.ts";

export interface NodeHistory {
  /** Undefined where the application has no accounts. */
  readonly contents: ReadContents | undefined;
  readonly indexer: HistoryIndexer | undefined;
}

export function startNodeHistory(options: {
  readonly config: Pick<NodeConfig, "dataDirectory" | "rpc">;
  readonly machine: Pick<Machine, "application" | "identity" | "keygen" | "store">;
  readonly log: Logger;
}): NodeHistory {
  const { config, machine, log } = options;
  const { genesis, chainId, sealing } = machine.identity;
  if (genesis.application !== "ledger") return { contents: undefined, indexer: undefined };
  const decode = createContents({
    chainId,
    sealing: sealing && {
      suite: sealing.suite,
      publicKey: (keyId) => sealingKeyInUse(machine.keygen, keyId)?.publicKey ?? machine.keygen?.custody?.retiredKey(keyId),
    },
  });
  const contents = withAccounts(decode, (key) => machine.application.ledger?.query("accountOfKey", key) ?? key);
  if (!config.rpc.history) return { contents, indexer: undefined };
  const { store } = machine;
  const declarations = () => declarationsOf(machine.application.ledger?.modules);
  try {
    return { contents, indexer: startHistory({ directory: config.dataDirectory, store, contents, declarations, log }) };
  } catch (error) {
    // A validator can run without this history.
    log.warn({ reason: messageOf(error) }, "no history of accounts is kept: its file cannot be made");
    return { contents, indexer: undefined };
  }
}
