/** TH7: the ledger's half on the main thread. Each request gets its reply within the step. */

import type { ReplicaInput } from "../../engine/replica/interface.ts";
import { LedgerClient } from "../../engine/replica/ledger/client.ts";
import { createLedgerView } from "../../engine/replica/ledger/view.ts";
import { modulesOfManifest } from "../../ledger/snapshot.ts";
import { replayingWith } from "../machine/recovery_start.ts";
import { type Cleanup, runCleanups } from "../shutdown.ts";
import { startLedgerHost } from "./host.ts";
import type { LedgerOptions, NodeLedger } from "./interface.ts";

export async function startLedger(options: LedgerOptions, cleanups: Cleanup[]): Promise<NodeLedger> {
  const failed = Promise.withResolvers<unknown>();
  let submit: ((input: ReplicaInput) => void) | undefined;
  const own: Cleanup[] = [];
  cleanups.push({ name: "ledger", run: () => runCleanups(own, options.log) });
  const host = await startLedgerHost(
    {
      ...options,
      onProofsVerified: () => submit?.({ type: "proofsVerified" }),
      onHeaderWanted: (height, how) => submit?.({ type: "headerRequest", from: { type: "self" }, height, ...how }),
      fail: failed.resolve,
    },
    own,
  );
  const { server, started } = host;
  return {
    host,
    client: new LedgerClient(createLedgerView(started.application.application, server.firstUpdate()), server.respond),
    replay: replayingWith(server, started.application.gate),
    declareModulesOf: (manifest) => started.application.catalog.declareDue(modulesOfManifest(manifest)),
    connect(given) {
      submit = given;
    },
    poll: () => undefined,
    failed: failed.promise,
    local: started,
  };
}
