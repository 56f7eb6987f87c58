/** State sync in simulated time (E30): drives the shipped state machine as node/state_sync/state_sync.ts does. It observes its
 *  validator's incoming messages, sends its own requests, and restarts the validator on the adopted store. */

import { blocksKeptOf } from "../../chaos/scenario/pruning.ts";
import type { WireMessage } from "../../chaos/trace/events.ts";
import { isBodyUnderRoot } from "../../engine/replica/blocks/block_flow.ts";
import type { ReplicaConfig } from "../../engine/replica/config.ts";
import {
  isAdoptable,
  type LoadedHistory,
  type OwnChain,
  type StateSync,
  type StateSyncEffect,
  type StateSyncInput,
} from "../../engine/replica/state_sync/interface.ts";
import { createStateSync } from "../../engine/replica/state_sync/state_sync.ts";
import { followStoredSets } from "../../engine/replica/state_sync/stored_sets.ts";
import { blockCodec } from "../../types/blocks/block.ts";
import { ValidatorIndex } from "../../types/ids.ts";
import { COMMON_HEIGHTS_APART } from "../../types/limits.ts";
import type { Host } from "./host.ts";
import type { SimulatedValidator } from "./simulated_validator.ts";

export interface SimulatedStateSync {
  /** A message has reached the validator. */
  observe(message: WireMessage, from: number): void;
  /** Whether the replica must not fetch blocks now. */
  readonly holdsBlocks: boolean;
}

const TICK_US = 500_000;
const DEADLINE_MS = 500;
/** A real node needs seconds to fetch enough blocks to justify a snapshot. Simulated gaps are small, so without this delay block sync
 *  would always finish first. */
const FAR_BLOCKS_US = 3_000_000;
/** State sync's request ids start here. */
export const FIRST_REQUEST_ID = 2 ** 40;

/** Starts state sync for each validator of a scenario with common heights. Their replicas get no blocks while state sync holds them back. */
export function startAllStateSync(parts: {
  readonly host: Host;
  readonly nodes: readonly SimulatedValidator[];
  readonly restart: (index: number, change: () => void) => void;
  /** What each node was last started with. */
  readonly configs: readonly ReplicaConfig[];
}): readonly SimulatedStateSync[] {
  const { host, nodes } = parts;
  const { weights, protocol } = host.fixture.scenario;
  if (protocol.commonHeightsApart === undefined) return [];
  const all = nodes.slice(0, weights.length).map((validator) => startSimulatedStateSync({ ...parts, validator }));
  host.hooks.intercept = (index, effect) => {
    const isBlocks = effect.type === "request" && (effect.request.type === "headers" || effect.request.type === "blocks");
    if (!isBlocks || all[index]?.holdsBlocks !== true) return false;
    host.scheduler.after(0, () => nodes[index]?.input({ type: "requestFailed", requestId: effect.requestId }));
    return true;
  };
  return all;
}

function startSimulatedStateSync(
  options: Parameters<typeof startAllStateSync>[0] & { readonly validator: SimulatedValidator },
): SimulatedStateSync {
  const { host, nodes, validator } = options;
  const { scenario, createApplication, chainId, bls } = host.fixture;
  const { commonHeightsApart = COMMON_HEIGHTS_APART, joiningLead } = scenario.protocol;
  const application = createApplication();
  let life = 0;
  let stateSync: StateSync | undefined;
  let farSinceUs: number | undefined;

  /** A restarted process knows nothing of the previous one's requests. */
  function current(): StateSync | undefined {
    if (validator.state !== "up") return undefined;
    if (stateSync !== undefined && life === validator.life) return stateSync;
    life = validator.life;
    farSinceUs = undefined;
    stateSync = createStateSync({
      planOf: (manifest, root) => application.planOf(manifest, root),
      chainId,
      bls,
      commonHeightsApart,
      vouchersWanted: Math.floor((scenario.weights.length - 1) / 3) + 1,
      validatorOf: (peer) => {
        const index = host.validatorOf(peer);
        return index === undefined || index >= scenario.weights.length ? undefined : ValidatorIndex.of(index);
      },
      leadMin: joiningLead,
      requestDeadlineMs: DEADLINE_MS,
      firstRequestId: FIRST_REQUEST_ID,
      checkpoint: options.configs[validator.index]?.checkpoint,
      recalledBlocks: blocksKeptOf(scenario.protocol),
      own: own(),
    });
    return stateSync;
  }

  function own(): OwnChain {
    const { executedHeight: finalHeight, checkpointPages } = validator.machineStatus;
    const reached = followStoredSets(host.fixture.validators, validator.disk.store)(finalHeight);
    return { ...reached, finalHeight, checkpointPages, timeMs: validator.clock.now().wallMs };
  }

  /** Goes by what other nodes have actually stored, not by what they claim. */
  function areBlocksSlow(): boolean {
    const lead = Math.max(...nodes.map(({ disk }) => disk.store.finalHeight)) - validator.disk.store.finalHeight;
    farSinceUs = lead >= (joiningLead ?? Number.POSITIVE_INFINITY) ? (farSinceUs ?? host.scheduler.nowUs) : undefined;
    return farSinceUs !== undefined && host.scheduler.nowUs - farSinceUs < FAR_BLOCKS_US;
  }

  function step(input: StateSyncInput): void {
    const effects = current()?.step(input, host.scheduler.nowUs / 1_000) ?? [];
    for (const effect of effects) perform(effect);
  }

  function penalize({ sender, reason }: Extract<StateSyncEffect, { readonly type: "penalize" }>): void {
    const relay = sender.type === "relay" ? host.validatorOf(sender.peer) : undefined;
    host.emit({ type: "penalized", atUs: host.scheduler.nowUs, validator: validator.index, sender, reason, relay });
  }

  function perform(effect: StateSyncEffect): void {
    const { snapshots } = validator.disk.store;
    switch (effect.type) {
      case "request": {
        const to = host.validatorOf(effect.candidates[0] ?? ("" as never));
        const { requestId, request } = effect;
        if (to !== undefined) host.transmit(validator.index, to, { type: "request", requestId, request }, 0);
        host.scheduler.after(DEADLINE_MS * 1_000, () => step({ type: "requestFailed", requestId }));
        return;
      }
      case "penalize":
        return penalize(effect);
      case "find":
        return step({ type: "found", names: new Set(effect.names.filter((name) => snapshots.part(name) !== undefined)) });
      case "keep":
        void snapshots.keepParts(effect.parts);
        return step({ type: "kept", bytes: effect.bytes });
      case "adopt":
        return adopt(effect.history);
    }
  }

  /** Checks the adopted history once more, since the node will not validate it again. A body that does not match its header is a bug. */
  function adopt(history: LoadedHistory): void {
    const { snapshots } = validator.disk.store;
    const wrong = history.blocks.find((blockHash) => {
      const decoded = blockCodec.decode(snapshots.part(blockHash) ?? new Uint8Array(0));
      return !decoded.ok || !isBodyUnderRoot(decoded.value);
    });
    const { nowUs: atUs } = host.scheduler;
    if (wrong !== undefined)
      host.emit({ type: "halted", atUs, validator: validator.index, error: `it begins with block ${wrong}, whose body is another one` });
    host.scheduler.after(0, () => {
      if (validator.state === "up" && isAdoptable(history, own())) options.restart(validator.index, () => validator.disk.adopt(history));
    });
  }

  function tick(): void {
    host.scheduler.after(TICK_US, tick);
    if (validator.state === "up") step({ type: "tick", own: own() });
  }

  host.scheduler.after(TICK_US + validator.index, tick);
  return {
    observe(message, from) {
      const peer = host.peerOf(from);
      if (message.type === "status") step({ type: "peerStatus", peer, status: message.status });
      if (message.type !== "response" || message.requestId < FIRST_REQUEST_ID) return;
      step({ type: "response", requestId: message.requestId, from: peer, response: message.response });
    },
    get holdsBlocks() {
      return current()?.holdsBlocks === true || areBlocksSlow();
    },
  };
}
