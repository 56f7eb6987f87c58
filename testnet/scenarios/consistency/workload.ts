/** CF11, CF12 `workload.consistency`: clients of the shipped SDK write and read one register, and often lose their node. */

import { checkHistory } from "../../../chaos/history/checks.ts";
import { type Call, type ClientEvent, formatHistory, type HistoryEvent } from "../../../chaos/history/history.ts";
import type { Scenario } from "../../../chaos/scenario/manifest.ts";
import { createStream } from "../../../chaos/trace/streams.ts";
import type { Verdict } from "../../../chaos/verdict/verdict.ts";
import type { Actor } from "../../../chaos/workload/genesis.ts";
import type { RealNodes } from "../../../chaos/workload/module_workload.ts";
import { createClient } from "../../../client/modules/client.ts";
import { pause } from "../../../node/command/pause.ts";
import { loadBlsBackend } from "../../../node/machine/bls_backend.ts";
import type { ServingValidator } from "../../processes/cluster.ts";
import { ED25519 } from "../chain.ts";
import { actorsOf } from "./accounts.ts";
import { createFailover } from "./failover.ts";
import { callRegister } from "./register.ts";

export interface ConsistencyResult extends Omit<Verdict, "outcome"> {
  /** In Jepsen's format. */
  readonly history: string;
}

export interface ConsistencyOptions extends Pick<RealNodes, "chainId" | "signal" | "noteSubmitted"> {
  readonly scenario: Scenario;
  readonly serving: () => readonly ServingValidator[];
  readonly isHealed: () => boolean;
}

const PAUSE_MS_MAX = 400;
const FAILOVER_CHANCE = 0.5;
/** A write then expects the next value, which tests that it cannot take effect early. */
const AHEAD_CHANCE = 0.15;
/** However slow the machine was, each check then has something to look at. */
const ROUNDS_AFTER_HEAL = 2;

/** Resolves soon after the heal. */
export async function runConsistency(options: ConsistencyOptions): Promise<ConsistencyResult> {
  const { scenario } = options;
  const events: HistoryEvent[] = [];
  const actors = actorsOf({ scenario, ed25519: ED25519 });
  const startMs = performance.now();
  let healIndex = 0;
  const record: OneClient["record"] = (event) => {
    events.push({ ...event, atMs: performance.now() - startMs });
    if (!options.isHealed()) healIndex = events.length;
  };
  const failovers = await Promise.all(actors.map((actor, index) => runClient(options, { actor, index, record })));
  const effects = {
    path: "workload.consistency",
    fault: "clients lose their nodes",
    count: failovers.reduce((sum, count) => sum + count, 0),
    unit: "failovers",
    isOptional: scenario.weights.length === 1,
  };
  return { checks: checkHistory(events, healIndex), faults: [effects], history: formatHistory(events, actors.length) };
}

interface OneClient {
  readonly actor: Actor;
  readonly index: number;
  readonly record: (event: ClientEvent) => void;
}

/** Resolves with the number of its failovers. */
async function runClient(options: ConsistencyOptions, { actor, index, record }: OneClient): Promise<number> {
  const { scenario, chainId, serving, noteSubmitted, isHealed } = options;
  const signal = AbortSignal.any([options.signal]);
  const stream = createStream(scenario.seed, `consistency client ${index}`);
  const failover = createFailover({ validators: scenario.weights.length, first: index, serving });
  const { url, fetch } = failover;
  const { suite: bls } = await loadBlsBackend();
  const account = { id: actor.account, sign: actor.sign };
  const client = createClient({ url, fetch, orderLinks: false, chainId, checkpoint: "genesis", bls, account });
  let known = 0;

  async function perform(call: Call): Promise<void> {
    if (stream.chance(FAILOVER_CHANCE) || isHealed()) failover.cut();
    record({ ...call, type: "invoke", client: index });
    const completion = await callRegister(client, call, { signal, onSigned: ({ bytes }) => noteSubmitted(bytes) });
    record({ ...call, ...completion, client: index });
    known = completion.value ?? known;
    failover.restore();
  }

  // Every fourth client only reads, since a write of its own would hide a read that goes back.
  const isWriter = index % 4 !== 3;
  for (let left = ROUNDS_AFTER_HEAL; left > 0 && !signal.aborted; await pause(stream.between(1, PAUSE_MS_MAX), signal)) {
    if (isHealed()) left--;
    if (isWriter) await perform({ f: "cas", from: known + Number(!isHealed() && stream.chance(AHEAD_CHANCE)) });
    await perform({ f: "read" });
  }
  return failover.count;
}
