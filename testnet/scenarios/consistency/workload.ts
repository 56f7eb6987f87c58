/** CF11, CF12 `workload.consistency`: clients of the shipped SDK write and read one register, and often lose their node. */

import type { Scenario } from "../../../chaos/scenario/manifest.ts";
import type { RealNodes } from "../../../chaos/workload/module_workload.ts";
import { createClient } from "../../../client/modules/client.ts";
import { ClientError } from "../../../client/modules/errors.ts";
import { pause } from "../../../command/pause.ts";
import { loadBlsBackend } from "../../../node/machine/bls_backend.ts";
import type { ServingValidator } from "../../processes/cluster.ts";
import type { ClientContext, ClientSuite } from "../recorded/suite.ts";
import { CONSISTENCY_CHECKERS, registerFieldsOf } from "./checks.ts";
import { createFailover, type Failover } from "./failover.ts";
import { callRegister } from "./register.ts";

export interface ConsistencyOptions extends Pick<RealNodes, "noteSubmitted"> {
  readonly scenario: Scenario;
  readonly serving: () => readonly ServingValidator[];
}

const PAUSE_MS_MAX = 400;
/** Above the SDK's default deadlines for a node, a result and its proof together. */
const CALL_DEADLINE_MS = 120_000;
const FAILOVER_CHANCE = 0.5;
/** A write then expects the next value, which tests that it cannot take effect early. */
const AHEAD_CHANCE = 0.15;

/** Undefined unless the scenario has that workload. */
export function consistencySuiteOf({ scenario, serving, noteSubmitted }: ConsistencyOptions): ClientSuite | undefined {
  const { weights, workload } = scenario;
  if (workload.consistency === undefined) return undefined;
  const failovers = Array.from({ length: workload.consistency.clients }, (_, first) =>
    createFailover({ validators: weights.length, first, serving }),
  );
  return {
    clients: failovers.map((failover) => (context) => runClient(context, { failover, noteSubmitted })),
    checkers: CONSISTENCY_CHECKERS,
    // A client pauses between its rounds, and reads right after its write.
    pauseMsMax: 0,
    callDeadlineMs: CALL_DEADLINE_MS,
    fieldsOf: registerFieldsOf,
    countFaults: () => [
      {
        path: "workload.consistency",
        fault: "clients lose their nodes",
        count: failovers.reduce((sum, { count }) => sum + count, 0),
        unit: "failovers",
        isOptional: weights.length === 1,
      },
    ],
  };
}

async function runClient(
  { index, chainId, account, random, signal, isHealed, isRunning, call }: ClientContext,
  { failover, noteSubmitted }: Pick<RealNodes, "noteSubmitted"> & { readonly failover: Failover },
): Promise<void> {
  const { url, fetch } = failover;
  const { suite: bls } = await loadBlsBackend();
  const client = createClient({ url, fetch, orderLinks: false, chainId, checkpoint: "genesis", bls, account });
  let known = 0;

  /** Reads if `from` is undefined. */
  async function perform(from: number | undefined): Promise<void> {
    if (random.chance(FAILOVER_CHANCE) || isHealed()) failover.cut();
    const { output, thrown } = await call(from === undefined ? "read" : "cas", from, (signal) =>
      callRegister(client, from, { signal, onSigned: ({ bytes }) => noteSubmitted(bytes) }),
    );
    // The SDK promises to throw nothing else.
    if (thrown !== undefined && !(thrown instanceof ClientError)) throw thrown;
    known = output?.value ?? known;
    failover.restore();
  }

  // Every fourth client only reads, since a write of its own would hide a read that goes back.
  const isWriter = index % 4 !== 3;
  while (isRunning()) {
    if (isWriter) await perform(known + Number(!isHealed() && random.chance(AHEAD_CHANCE)));
    await perform(undefined);
    await pause(random.between(1, PAUSE_MS_MAX), signal);
  }
}
